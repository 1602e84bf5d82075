about: All nodes restart before they have stored that the cluster records events.
expect: A restarted leader goes on with the events of its shard.
cluster: {nodes: [eu, us, ap], shards: 1}
load:
  rate: 0/s
  duration: 6s
  workloads: [{kind: contention, size: 2, clients: 8}]
steps:
  - {fault: power-loss, target: every node, at: 100ms, for: 100ms}
  - {fault: kill, target: every node, at: 4s, for: 100ms}
cases: [contended_payment]
