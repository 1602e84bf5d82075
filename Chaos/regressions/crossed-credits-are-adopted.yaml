about: Payers pay twice before a restore. One credit goes back, and the shop refunds parts.
expect: In the copy the other credit pays, whatever their order in the records.
seed: 3
cluster: {nodes: [eu/a], shards: 1, acquirers: [pix]}
load:
  rate: 0/s
  duration: 9s
  webhooks: false
  workloads:
    - {kind: methods, payers: twice, size: 2}
steps:
  - {fault: restore, by: 4s, at: 0s}
