about: A copy adopts a charge, and hears of its full refund only by the failure of that refund.
expect: The merchant has the money, and pays the usual fee.
seed: 122033
cluster:
  nodes: [eu/b, us/a, ap/b]
  round_trips: [ap eu 169ms, ap us 132ms, eu us 24ms]
  acquirers: [adyen, iso8583]
  shards: 1
  routing: weighted
load:
  rate: 0/s
  duration: 14s
  webhooks: false
  workloads:
    - fallbacks
    - controls
steps:
  - {name: s1, fault: bit-flip, target: leader, at: 2700ms, for: 100ms}
  - {name: s2, fault: reset, target: topology leader, direction: in, at: 2950ms}
  - {name: s3, fault: keyring-down, at: 3400ms, for: 400ms}
  - {name: s4, fault: notices-early, link: adyen, count: 2, at: 6250ms}
  - {name: s5, fault: restore, by: 2s, at: 7s}
  - {name: s6, fault: day-end, by: 31d, at: 7900ms}
  - {name: s7, fault: notices-early, link: adyen, messages: all, count: 4, at: 8450ms}
  - {name: s8, fault: new-addresses, target: every node, at: 8850ms}
  - {name: s9, fault: notices-early, link: adyen, messages: all, count: 3, at: 9650ms}
hypothesis: []
recovery: 1h
require_effects: false
