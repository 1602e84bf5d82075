about: A distant member returns late, and gets a snapshot in small pieces.
expect: It ends with the same rows as the others.
seed: 7
cluster:
  nodes: [eu/b, us/b, ap/b]
  round_trips: [ap eu 13ms, ap us 141ms, eu us 123ms]
  acquirers: [adyen]
  shards: 1
  bounds: {snapshot: 4096}
load:
  rate: 0/s
  duration: 10s
  webhooks: false
  workloads:
    - limits
steps:
  - {name: s2, fault: day-end, at: 9s}
  - {name: s4, fault: latency, target: follower, by: 360ms, at: 1900ms, for: 3900ms}
  - {name: s7, fault: partition, target: leader, at: 6300ms, for: ever}
hypothesis: []
recovery: 1h
require_effects: false
