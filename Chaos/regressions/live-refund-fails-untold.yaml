about: Refunds of saved cards come back at a live Stripe, which loses those notices.
expect: The link's books tell of them.
cluster:
  nodes: [eu]
  shards: 1
  acquirers: [{kind: stripe, live: true, card_numbers: false}]
load:
  rate: 0/s
  duration: 17s
  webhooks: false
  workloads:
    - {kind: saved-cards, size: 4, refunds: true}
steps:
  - {fault: notices-never, at: 14s, for: 2s}
  - {fault: acquirer-command, by: return, at: 15s}
cases: [live_refund_failed]
