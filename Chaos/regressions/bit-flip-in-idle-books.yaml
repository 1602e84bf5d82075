about: A bit flips in books that no later payment needs. Their next read repairs them.
expect: 'Every invariant holds, and everything settles.'
seed: 202109
cluster:
  nodes: [eu/b, us/a, ap/a]
  acquirers: [iso8583]
  shards: 1
load:
  rate: 0/s
  duration: 14s
  webhooks: false
  workloads:
    - controls
steps:
  - {name: s2, fault: state-bit-flip, target: topology leader, at: 9600ms, for: 1s}
hypothesis: []
recovery: 1h
