about: A restore loses the refund of a sale that Adyen settles elsewhere, and the shop repeats it.
expect: No report shows the lost refund, so its repetition waits for an operator.
cluster: {nodes: [eu], shards: 1, holds: 7d, acquirers: [adyen]}
load:
  rate: 0/s
  duration: 5s
  webhooks: false
  workloads: [{kind: retries, story: settled_elsewhere}]
cases: [held_order_failed]
