# The split used to finish at once. The copy then lacked the shard that the lost references named.
about: A split is ordered while the archive is down, and the cluster is then destroyed.
expect: The split waits for the archive, and the copy adopts every lost charge.
cluster: {nodes: [eu/a, eu/b, eu/c], shards: 1}
load: {rate: 0/s, duration: 8s, webhooks: false, workloads: [{kind: retries, size: 2}]}
steps:
  - {fault: restore, at: 500ms, by: 7s}
  - {fault: split, at: 1s}
cases: [split, charge_adopted]
