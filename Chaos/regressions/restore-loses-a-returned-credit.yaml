about: A payer pays a canceled Pix, and the original returns that ahead of its archive.
expect: The merchant pays no fee for it.
cluster: {nodes: [eu, us, ap], shards: 1, holds: 7d, acquirers: [stripe, pix]}
load:
  rate: 0/s
  duration: 5s
  webhooks: false
  workloads: [{kind: retries, aimed: true, with: returned_credit}]
cases: [fee_returned]
