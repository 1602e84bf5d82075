about: A restore loses a moved payer's credit. Then Stripe sends no event for that payer's new card.
expect: The next copy books the credit, and a failed renewal finds the card.

cluster:
  nodes: [eu]
  shards: 1
  acquirers: [{kind: stripe, payee: merchant, card_numbers: false, timeout: 1s}]

load:
  rate: 0/s
  duration: 5s
  webhooks: false
  workloads:
    - {kind: move, aimed: true, force: lost_events}

hypothesis: []
cases: [credit_lost_by_restore, card_replaced_at_stripe]
