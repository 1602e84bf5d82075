about: A restore loses refunds, and the copy reads their payments' disputes first.
expect: The copy adopts each refund, and the gateway bears the money that a payer has twice.
cluster: {nodes: [eu], shards: 1}
load:
  rate: 3/s
  duration: 5s
  webhooks: false
  mix: {holds: 0%, refunds: 100%, declines: 0%}
  workloads: [money]
steps:
  - {fault: acquirer-slow, by: 2s, at: 1ms, for: 2s}
  - {fault: restore, by: 3s, at: 2s}
  - {fault: acquirer-command, by: dispute count 30, at: 4900ms}
cases: [share_lowered]
