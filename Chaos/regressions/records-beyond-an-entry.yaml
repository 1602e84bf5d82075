about: Subscriptions end with more invoices than a log entry holds, by a timer and by a request.
expect: All invoices stop, and no node traps.
cluster: {nodes: [eu], shards: 1}
load:
  rate: 0/s
  duration: 5s
  webhooks: false
  workloads: [{kind: limits, case: invoices cancellation}]
cases: [limit_invoices, limit_cancellation]
