about: A restore loses ten daily renewals at Stripe. The next renewal has their amount and card.
expect: No break names them as doubles, so the operator refunds none.

cluster:
  nodes: [eu]
  shards: 1
  acquirers: [{kind: stripe, timeout: 1s}]

load:
  rate: 0/s
  duration: 5s
  webhooks: false
  workloads:
    - {kind: billing, aimed: true, size: 4}

hypothesis: []
cases: [charge_adopted]
