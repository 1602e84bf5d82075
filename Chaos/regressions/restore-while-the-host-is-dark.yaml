about: A copy opens while its host is dark, so retries of lost sales are deferred or fail.
expect: Each order keeps one charge.
cluster: {nodes: [eu, us, ap], shards: 1, holds: 7d, acquirers: [iso8583]}
load:
  rate: 0/s
  duration: 5s
  webhooks: false
  workloads: [{kind: retries, aimed: true, size: 2, with: dark_at_opening longest_lag}]
cases: [retry_deferred]
