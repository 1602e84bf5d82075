about: A release replaces all replicas before the archive has their last entries.
expect: The former replicas archive them, so that a restore reaches the end of the archive.
cluster: {nodes: [eu, eu, eu, eu, eu, eu], shards: 1, founders: 3}
load: {rate: 0/s, duration: 19s, webhooks: false, workloads: [{kind: releases, case: finish}]}
steps:
  - {fault: archive-down, at: 1s, for: 12s}
  - {fault: restore, at: 18s}
