about: A cluster is destroyed just after a split, while its archive lags.
expect: The copy has the postings of every payment that the new shard took over.
seed: 30065
cluster:
  nodes: [eu/b, us/a, eu/b]
  round_trips: [eu us 25ms]
  acquirers: [iso8583]
  shards: 1
  bounds: {cache: 64}
  routing: weighted
load:
  rate: 1/s
  duration: 11s
  mix: {holds: 30%, refunds: 0%, declines: 20%, replays: 0%}
  webhooks: false
  devices: 1
  workloads:
    - retries
    - controls
    - {kind: limits, case: refunds}
steps:
  - {name: s1, fault: disk-stall, target: leader, at: 750ms, for: 1700ms}
  - {name: s2, fault: jitter, target: topology leader, by: 670ms, at: 1350ms, for: 2400ms}
  - {name: s3, fault: devices-offline, at: 1550ms, for: 3600ms}
  - {name: s4, fault: pause, target: majority, at: 1600ms, for: 800ms}
  - {name: s5, fault: acquirer-refusing, at: 2900ms, for: 1200ms}
  - {name: s6, fault: archive-faulty, at: 3450ms, for: 4s}
  - {name: s7, fault: split, at: 4s}
  - {name: s8, fault: retry-storm, by: 3x, at: 4s, for: 600ms}
  - {name: s9, fault: key-rotation, at: 4150ms}
  - {name: s10, fault: partition, target: topology leader, direction: out, at: 5600ms, for: 1s}
  - {name: s11, fault: devices-offline, at: 6950ms, for: 8200ms}
  - {name: s12, fault: restore, by: 3s, at: 7350ms}
hypothesis: []
recovery: 1h
require_effects: false
