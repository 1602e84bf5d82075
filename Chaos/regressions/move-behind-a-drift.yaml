about: A move changes Stripe's endpoints just after its leader's clock has stopped drifting.
expect: The audit log has each change before it is made.
seed: 218494
cluster:
  nodes: [eu/a, us/b, ap/a]
  round_trips: [ap eu 31ms, ap us 53ms, eu us 92ms]
  acquirers: [adyen, {kind: stripe, card_numbers: false, name: own, payee: merchant}]
  shards: 1
  routing: weighted
load:
  rate: 0.5/s
  duration: 14s
  mix: {holds: 0%, refunds: 50%, declines: 40%, replays: 0%}
  merchants: 3
  webhooks: false
  devices: 1
  workloads:
    - {kind: move, back: some}
    - {kind: controls, merchant: 3}
steps:
  - {name: s1, fault: acquirer-late, link: adyen, by: 19s, at: 2900ms, for: 7700ms}
  - {name: s3, fault: acquirer-late, link: own, by: 19s, at: 4050ms, for: 4s}
  - {name: s4, fault: partition, target: link owner, from: acquirer, direction: in, link: adyen, at: 4850ms, for: 10300ms}
  - {name: s5, fault: day-end, by: 1d, at: 7100ms}
  - {name: s7, fault: partition, target: acquirer, link: adyen, at: 7900ms, for: 7300ms}
  - {name: s8, fault: acquirer-declining, link: own, count: 2, at: 8050ms}
  - {name: s9, fault: clock-drift, target: leader, by: 78%, at: 9250ms, for: 600ms}
hypothesis: []
recovery: 1h
