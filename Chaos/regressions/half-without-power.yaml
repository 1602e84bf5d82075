about: Half of the nodes lose power amid a split, so that their connections stay open.
expect: They count as down, and the other half replaces none of them.
cluster: {nodes: [eu, eu, eu, eu], shards: 1, replicas: 3, replace_after: 5s}
load:
  rate: 0/s
  duration: 5s
  webhooks: false
  workloads: [{kind: growth, case: half, power_loss: true}]
cases: [half_dead_amid_split]
