about: A subscriber is deleted 90 periods behind. A split and a restore meet its late drafts.
expect: Each period gets one draft, and none is charged.

cluster:
  nodes: [eu]
  shards: 1
  acquirers: [iso8583]

load:
  rate: 0/s
  duration: 20s
  webhooks: false
  workloads:
    - {kind: billing, late_drafts: 90}

steps:
  # Makes the drafts outlast both operations.
  - {fault: disk-slow, target: every node, by: 100ms, at: 500ms, for: 18s}

hypothesis: []
cases: [late_drafts_split, late_drafts_restored]
