about: A leader with a damaged row makes the backup from which the cluster is restored.
expect: The backup finds the damage, and takes a sound replica's rows.
seed: 1

cluster:
  nodes: [eu/a, eu/b, eu/c]
  shards: 1

load:
  rate: 0.1/s
  duration: 46s
  webhooks: false
  retries: 0

steps:
  # A payment would read the row, and have it repaired.
  - {fault: acquirer-killed, at: 20s, for: 25s}
  - {fault: state-bit-flip, target: node 1, at: 41s, for: 200ms}
  - {fault: transfer, target: node 1, at: 43s}
  - {fault: backup, at: 43300ms}
  - {fault: restore, at: 44s}

hypothesis: []
recovery: 1h
