about: A restore loses renewals. The last is only a hold, which ends before its invoice's turn.
expect: That invoice gets a second payment, and each period is charged once.

cluster:
  nodes: [eu]
  shards: 1
  acquirers: [adyen]
  holds: 5s

load:
  rate: 0/s
  duration: 8s
  webhooks: false
  subscriptions: 1
  # Cheaper than the workload that a restore would get.
  workloads: [card-files]

steps:
  # The archive has the days, and lacks the later renewals.
  - {fault: acquirer-slow, by: 400ms, at: 100ms, for: 4900ms}
  - {fault: day-end, by: 20d, at: 200ms}
  - {fault: restore, by: 4s, at: 3s}
  - {fault: acquirer-silent, at: 5100ms, for: 2s}
  - {fault: notices-late, by: 12s, at: 5100ms, for: 2s}

hypothesis: []
cases: [lost_hold_ended]
