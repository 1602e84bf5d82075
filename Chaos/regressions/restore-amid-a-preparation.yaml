about: The archive ends between Stripe's preparation and its charge.
expect: The payment waits for Stripe's list, and succeeds with that charge.
cluster: {nodes: [eu], shards: 1, holds: 7d, acquirers: [stripe]}
load:
  rate: 0/s
  duration: 5s
  webhooks: false
  workloads: [{kind: retries, story: amid_preparation}]
