about: A replica that came by a snapshot leads, and lacks entries that are not archived yet.
expect: Its followers archive them, so that a restore reaches the end of the archive.
seed: 2
cluster: {nodes: [eu, eu, eu], shards: 1, bounds: {unwritten: 16}}
load: {rate: 0/s, duration: 24s, webhooks: false, workloads: [{kind: retries, size: 2}]}
steps:
  - {fault: archive-down, at: 10s, for: 7s}
  - {fault: lost-disk, target: node 3, at: 13s, for: 1s}
  - {fault: transfer, target: node 3, at: 16500ms}
  - {fault: restore, at: 23s}
