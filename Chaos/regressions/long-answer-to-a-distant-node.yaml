# A peer is not silent while a long frame of it arrives. Otherwise the ask is repeated without end.
about: A page of payments is so long that it takes seconds to reach a distant node.
expect: Every node answers with the page.
cluster: {nodes: [eu, eu, ap], round_trips: [ap eu 350ms], shards: 1, holds: 5s}
load:
  rate: 0.2/s
  duration: 5s
  webhooks: false
  workloads: [{kind: limits, case: holds}]
cases: [limit_holds]
