about: The test clock moves at one shard, which renews. The cluster dies before the other answers.
expect: The copy knows of the advance, and charges no renewal again.
# With this seed, the follower leads the other shard.
seed: 1
cluster: {nodes: [eu, eu, eu], shards: 2}
load:
  rate: 0/s
  duration: 5s
  webhooks: false
  subscriptions: 4
  workloads: [{kind: contention, size: 1}]
steps:
  - {fault: restore, by: 1s, at: 700ms}
  - {fault: partition, target: follower, at: 1400ms, for: 1s}
  - {fault: day-end, by: 1d, at: 1400ms}
