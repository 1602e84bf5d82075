about: Leadership moves while commands wait, and one transfer fails as its target falls silent.
expect: Each command has one answer, and none is dropped.
cluster: {nodes: [eu, us, ap], shards: 1, round_trips: [eu us 80ms, eu ap 160ms, us ap 120ms]}
load:
  rate: 0/s
  duration: 14s
  webhooks: false
  workloads: [{kind: contention, size: 3, clients: 8, rivals: false}]
steps:
  - {fault: acquirer-late, by: 2s, at: 1ms, for: 12s}
  - {fault: transfer, target: follower, at: 1s}
  - {fault: disk-stall, target: leader, at: 5s, for: 3s}
  - {fault: pause, target: followers, at: 5500ms, for: 1s}
  - {fault: partition, target: leader, direction: in, at: 10s, for: 3s}
cases: [contended_payment]
