about: A subscriber is deleted 370 periods behind. A split and a restore meet its late drafts.
expect: Each period gets one draft, and none is charged.

cluster:
  nodes: [eu]
  shards: 1
  acquirers: [iso8583]

load:
  rate: 0/s
  duration: 40s
  webhooks: false
  workloads:
    - {kind: billing, late_drafts: 370}

steps:
  # Makes the drafts outlast both operations.
  - {fault: disk-slow, target: every node, by: 20ms, at: 500ms, for: 38s}

hypothesis: []
cases: [late_drafts_split, late_drafts_restored]
