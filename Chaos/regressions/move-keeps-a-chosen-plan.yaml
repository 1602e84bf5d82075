about: Before an upgrade, three moved subscribers have the plan that took the id of their own.
expect: The upgrade corrects the one that release 0.4.0 left so, and keeps the two that the shop has changed.

cluster:
  nodes: [eu]
  shards: 1
  acquirers: [{kind: stripe, payee: merchant, card_numbers: false, timeout: 1s}]

load:
  rate: 0/s
  duration: 5s
  webhooks: false
  workloads:
    - {kind: move, reused_plan: true}

steps:
  - {fault: upgrade, target: every node, at: 1s}

hypothesis: []
cases: [moved_price_corrected]
