about: A restore loses the notice with which Adyen has refused a refund.
expect: The refund stays pending, and a break reports it.
seed: 111462
cluster:
  nodes: [eu/b, us/a, ap/b]
  round_trips: [ap eu 21ms, ap us 27ms, eu us 80ms]
  acquirers: [adyen]
  shards: 1
  edges: 2
  routing: weighted
load:
  rate: 0.5/s
  duration: 8s
  mix: {holds: 0%, refunds: 100%, declines: 40%, replays: 0%}
  retries: 1
  webhooks: false
  subscriptions: 2
  workloads:
    - acts
    - retries
    - controls
steps:
  - {name: s1, fault: key-rotation, at: 1100ms}
  - {name: s2, fault: edge-killed, at: 1100ms, for: 700ms}
  - {name: s3, fault: edge-cut-off, at: 2600ms, for: 800ms}
  - {name: s4, fault: day-end, by: 3d, at: 3200ms}
  - {name: s5, fault: backup, at: 3350ms}
  - {name: s6, fault: reordering, target: acquirer, direction: out, by: 9%, at: 3850ms, for: 7300ms}
  - {name: s7, fault: acquirer-refusing, count: 2, at: 4150ms}
  - {name: s8, fault: reset, target: leader, direction: in, at: 4500ms}
  - {name: s9, fault: restore, at: 5350ms}
cases: [break_refusal_never_told]
hypothesis: []
recovery: 1h
require_effects: false
