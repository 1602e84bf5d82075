about: A move changes subscriptions at Stripe while stamps are still ahead of every clock.
expect: 'Every invariant holds, and everything settles.'
seed: 202294
cluster:
  nodes: [eu/a, eu/b, eu/a]
  acquirers: [{kind: stripe, name: own, payee: merchant}]
  shards: 1
load:
  rate: 0/s
  duration: 15700ms
  webhooks: false
  workloads:
    - move
steps:
  - {name: s5, fault: clock-jump, target: leader, by: 1s, at: 6650ms}
  - {name: s6, fault: day-end, by: 31d, at: 7200ms}
hypothesis: []
recovery: 1h
