about: A shop repeats a lost sale and a lost hold, but not their refund and capture.
expect: Each order keeps one charge, and a payout whose order is lost is paid once.
cluster: {nodes: [eu], shards: 1, holds: 7d, acquirers: [{kind: iso8583, terminals: true}]}
load:
  rate: 0/s
  duration: 5s
  webhooks: false
  workloads: [{kind: retries, story: lost_follow_ups}]
cases: [double_with_lost_refund, twin_was_hold, paid_out]
