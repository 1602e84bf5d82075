about: A payment gets updates until it has 8 MiB of them.
expect: It refuses further updates, and is still refunded.
cluster: {nodes: [eu], shards: 1}
load:
  rate: 0/s
  duration: 5s
  webhooks: false
  workloads: [{kind: limits, case: updates}]
cases: [limit_updates]
