about: Payers pay twice just before a restore. In the copy, the shop refunds the first credit.
expect: The second credit is kept, and its break tells the operator that it may be the shop's.
cluster: {nodes: [eu], shards: 1, acquirers: [adyen]}
load:
  rate: 0/s
  duration: 9s
  webhooks: false
  workloads:
    - {kind: methods, method: upi, payers: twice, size: 16}
steps:
  - {fault: notices-late, by: 8s, at: 0s, for: 7s}
  - {fault: restore, at: 7s}
cases: [crossed_credit_kept]
