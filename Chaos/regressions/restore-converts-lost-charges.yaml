about: A restore loses a processor's charges of a merchant that settles in euros.
expect: The adopted charges are converted like all others.
cluster: {nodes: [eu], shards: 1, acquirers: [stripe]}
load:
  rate: 1/s
  duration: 9s
  webhooks: false
  devices: 1
  workloads:
    - {kind: methods, converts: true}
steps:
  - {fault: restore, at: 4s, by: 4s}
cases: [adopted_converted]
