about: The bank's statement with a debit's return overtakes the one with its credit.
expect: The debit fails, and a break names the late credit.
cluster:
  nodes: [eu]
  shards: 1
  acquirers: [sepa]
load:
  rate: 0/s
  duration: 40s
  webhooks: false
  workloads:
    - {kind: methods, size: 16, payers: reclaim}
steps:
  - {fault: folders-faulty, at: 1ms, for: 40s}
cases: [debit_returned_first]
