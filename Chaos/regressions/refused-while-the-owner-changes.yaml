about: Adyen refuses a payment with 429 while the link changes its owner.
expect: The new owner does not send it again.
seed: 6
cluster:
  nodes: [eu/b, us/b, eu/a]
  round_trips: [eu us 6ms]
  acquirers: [adyen, {kind: iso8583, terminals: true}]
  shards: 1
  iso20022: true
load:
  rate: 0.5/s
  duration: 14s
  mix: {holds: 0%, refunds: 100%, declines: 40%, replays: 30%}
  merchants: 2
  webhooks: false
  subscriptions: 3
  workloads:
    - controls
steps:
  - {name: s2, fault: transfer, target: leader, at: 2400ms}
  - {name: s3, fault: acquirer-429, link: adyen, count: 3, at: 2800ms}
  - {name: s4, fault: acquirer-429, link: adyen, at: 2900ms, for: 700ms}
  - {name: s5, fault: partition, target: leader, direction: out, at: 5800ms, for: 300ms}
  - {name: s6, fault: new-addresses, target: every node, at: 5850ms}
  - {name: s7, fault: day-end, by: 3d, at: 6s}
  - {name: s8, fault: partition, target: topology leader, from: acquirer, link: adyen, at: 8s, for: 4200ms}
  - {name: s9, fault: jitter, target: leader, from: follower, direction: out, by: 1240ms, at: 8150ms, for: 3300ms}
  - {name: s10, fault: transfer, target: leader, at: 8850ms}
  - {name: s11, fault: key-rotation, at: 9200ms}
  - {name: s12, fault: acquirer-429, link: adyen, at: 9700ms, for: 3900ms}
  - {name: s13, fault: spike, by: 2x, at: 9800ms, for: 11100ms}
hypothesis: []
recovery: 1h
require_effects: false
