about: A lost refund settles a day after the opening, and the shop repeats it.
expect: The payer gets one refund.
cluster: {nodes: [eu], shards: 1, holds: 7d, acquirers: [stripe, pix]}
load:
  rate: 0/s
  duration: 5s
  webhooks: false
  workloads: [{kind: retries, story: refund_settles_late}]
cases: [refund_was_repeated]
