# After a restart of all nodes, a credential may be only in the log of a shard without a leader. The
# leaders of other shards must not take its absence for final, and answer 400.
about: All nodes start again just after the processor's credential was set.
expect: The waiting payments of all shards succeed.
seed: 3
cluster: {nodes: [eu, eu], acquirers: [adyen], shards: 4}
load: {rate: 4/s, duration: 5s, merchants: 4, webhooks: false, mix: {holds: 0%, refunds: 0%}}
steps:
  - {fault: kill, target: every node, at: 100ms, for: 1s}
recovery: 1h
