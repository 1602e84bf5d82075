about: Payments wait for a link amid splits, and the archive is restored to such a moment.
expect: The copy has exactly the payments that were committed by then.
cluster: {nodes: [eu, eu, eu], shards: 1}
load:
  rate: 3/s
  duration: 7s
  webhooks: false
  mix: {holds: 0%, refunds: 0%}
  workloads: [{kind: growth, case: backup}]
steps:
  - {fault: backup, at: 1ms}
  - {fault: kill, target: link owner, at: 4s, for: 1s}
hypothesis: []
cases: [restored_amid_wait]
