about: A capture waits for Adyen's window until its key and its hold have expired.
expect: A break names it, and an operator can fail it.
cluster: {nodes: [eu], shards: 1, holds: 7d, acquirers: [adyen]}
load:
  rate: 0/s
  duration: 5s
  webhooks: false
  workloads: [{kind: retries, story: capture_outlives_key}]
cases: [capture_outlived_key]
