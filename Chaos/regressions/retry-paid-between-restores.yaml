about: The retry of a lost Pix is paid during a second restore.
expect: A break names the double.
cluster: {nodes: [eu], shards: 1, holds: 7d, acquirers: [stripe, pix]}
load:
  rate: 0/s
  duration: 5s
  webhooks: false
  workloads: [{kind: retries, story: paid_between_restores}]
cases: [double_refunded]
