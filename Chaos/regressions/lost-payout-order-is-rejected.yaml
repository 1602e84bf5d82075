about: A payout's order in ISO 20022 is lost. An operator sends it again, and the bank rejects it.
expect: The operator fails the payout, and its money returns to the balance once.
cluster:
  nodes: [eu]
  shards: 1
  iso20022: true
load:
  rate: 0/s
  duration: 5s
  webhooks: false
  workloads:
    - {kind: money, lost_order: true}
cases: [order_resent, resent_order_failed]
