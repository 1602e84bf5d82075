about: The original's last entries are stamped by a clock that is a second ahead.
expect: The copy starts once the archive's silence has begun by that clock.
seed: 122312
cluster:
  nodes: [eu/a, us/a, eu/b]
  round_trips: [eu us 175ms]
  acquirers: [stripe]
  shards: 1
  edges: 2
  bounds: {batch: 1, cache: 8, unwritten: 16}
  iso20022: true
  routing: weighted
load:
  rate: 0/s
  duration: 13s
  webhooks: false
  workloads:
    - money
    - controls
steps:
  - {name: s2, fault: split, at: 6350ms}
  - {name: s3, fault: clock-jump, target: any node, by: 1s, at: 6350ms}
  - {name: s4, fault: reordering, target: topology leader, direction: in, by: 37%, at: 6850ms, for: 8200ms}
  - {name: s5, fault: day-end, by: 1d, at: 7100ms}
  - {name: s6, fault: reordering, target: any node, direction: out, by: 27%, at: 8850ms, for: 700ms}
  - {name: s7, fault: restore, at: 9100ms}
hypothesis: []
recovery: 1h
require_effects: false
