about: A release takes the founders' replicas away. The new leader is removed while the key rotates.
expect: The former replicas keep no log for the removed node, so the old key is retired.
cluster: {nodes: [eu, eu, eu, eu, eu, eu], founders: 3, shards: 1}
load: {rate: 0/s, duration: 12s, webhooks: false, workloads: [releases]}
steps:
  - {fault: key-rotation, at: 5500ms}
  - {fault: remove, target: leader, at: 7750ms}
