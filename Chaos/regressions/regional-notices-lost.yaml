about: Stripe loses all notices about payers, also late ones, and about their refunds.
expect: Its books make up for them, and all money is booked or goes back once.
cluster:
  nodes: [eu]
  shards: 1
  acquirers: [stripe]
load:
  rate: 0/s
  duration: 8s
  webhooks: false
  workloads:
    - {kind: methods, size: 6}
steps:
  - {fault: notices-never, at: 1ms, count: 200}
cases: [refund, expired]
