about: Payers pay twice before a restore, and the original returns the credit that pays in the copy.
expect: The other credit stays, and its break tells the operator that it may be the shop's.
seed: 3
cluster:
  nodes: [eu/a]
  acquirers: [adyen]
  shards: 1
load:
  rate: 0/s
  duration: 5s
  webhooks: false
  workloads:
    - {kind: methods, method: ideal, payers: twice, size: 2}
steps:
  - {fault: restore, by: 3s, at: 0s}
  - {fault: day-end, by: 1d, at: 2s}
cases: [crossed_credit_kept]
