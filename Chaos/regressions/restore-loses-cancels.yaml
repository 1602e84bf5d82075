about: The archive has a deferred payment and a payout, and lacks their cancels.
expect: The copy holds both orders, and no money moves.
cluster: {nodes: [eu, us, ap], shards: 1, holds: 7d, acquirers: [iso8583]}
load:
  rate: 0/s
  duration: 5s
  webhooks: false
  workloads: [{kind: retries, aimed: true, with: lost_cancels}]
cases: [lost_cancel_repeated]
