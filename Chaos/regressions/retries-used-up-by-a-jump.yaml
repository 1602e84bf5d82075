about: A jump of days uses up a debt's retries just before its payer sets a new default.
expect: The next invoice is tried with the new card.
seed: 220589
cluster:
  nodes: [eu/b, us/a, eu/b]
  round_trips: [eu us 16ms]
  acquirers: [iso8583, sepa]
  shards: 1
  edges: 1
  iso20022: true
load:
  rate: 0/s
  duration: 12s
  webhooks: false
  workloads:
    - {kind: refusals, code: 57}
steps:
  - {name: s3, fault: edge-cut-off, at: 2400ms, for: 7100ms}
  - {name: s5, fault: bandwidth, target: any node, by: 57KB/s, at: 4800ms, for: 2500ms}
  - {name: s6, fault: sync-failure, target: any node, at: 5750ms}
  - {name: s7, fault: day-end, by: 92d, at: 7850ms}
  - {name: s9, fault: key-rotation, at: 8s}
cases: [retries_used_up]
hypothesis: []
recovery: 1h
