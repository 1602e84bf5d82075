about: A node that is cut off still holds an operator's order while the next one is given.
expect: 'Every invariant holds, and everything settles.'
seed: 204365
cluster:
  nodes: [eu/a, us/b, ap/a, sa/b, eu/a, us/b]
  round_trips: [ap eu 13ms, ap sa 2ms, eu sa 20ms, ap us 5ms, eu us 18ms, sa us 10ms]
  acquirers: [stripe]
  shards: 1
load:
  rate: 0/s
  duration: 8s
  webhooks: false
  workloads:
    - retries
    - records
steps:
  - {name: s1, fault: partition, target: any node, direction: in, at: 1250ms, for: ever}
hypothesis: []
recovery: 1h
