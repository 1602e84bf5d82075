about: A restore loses sales that their payers have disputed, and the shops repeat them.
expect: A break names each double, as the merchant may still win its dispute.
cluster: {nodes: [eu], shards: 1}
load: {rate: 0/s, duration: 5s, webhooks: false, workloads: [{kind: retries, size: 2}]}
steps:
  - {fault: restore, by: 4s, at: 1s}
  - {fault: acquirer-command, by: dispute count 30, at: 4900ms}
cases: [double_named]
