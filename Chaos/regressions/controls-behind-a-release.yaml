about: The controls wait for a cluster version that an open release holds back.
expect: The release ends without waiting for them, and they follow.
cluster: {nodes: [eu, eu, eu, eu, eu, eu], founders: 3, shards: 1}
load: {rate: 0/s, duration: 5s, webhooks: false, workloads: [releases, controls]}
steps:
  - {fault: upgrade, target: every node, at: 1s}
