about: A stalled disk ends a subscriber's first debit before it reaches the bank.
expect: 'Every invariant holds, and everything settles.'
seed: 206425
cluster:
  nodes: [eu/a, us/b, ap/a]
  round_trips: [ap eu 130ms, ap us 191ms, eu us 150ms]
  acquirers: [iso8583, sepa]
  shards: 1
  edges: 2
load:
  rate: 0/s
  duration: 5s
  webhooks: false
  workloads:
    - refusals
    - devices
steps:
  - {name: s2, fault: disk-stall, target: any node, at: 3650ms, for: 1s}
hypothesis: []
recovery: 1h
