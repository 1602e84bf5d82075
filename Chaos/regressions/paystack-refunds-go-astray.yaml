about: Paystack refunds a late payer by hand, loses such a refund, and fails a confirmed one.
expect: Each payment agrees with the processor's journal, or a break names the difference.
cluster:
  nodes: [eu]
  shards: 1
  holds: 7d
  acquirers: [stripe, paystack]
load:
  rate: 0/s
  duration: 5s
  webhooks: false
  workloads:
    - kind: acts
      stories: surplus_by_hand lost_surplus_refund undeducted_refund early_surplus_refund
cases: [surplus_by_hand, lost_surplus_refund, undeducted_refund, early_surplus_refund]
