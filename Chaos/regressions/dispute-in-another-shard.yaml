about: A restore loses disputed sales, and a split moves their shop. The host writes mapped files.
expect: Each dispute and chargeback reaches its payment in the new shard, and no break is left.
cluster:
  nodes: [eu]
  shards: 1
  acquirers: [{kind: iso8583, mapped: true}]
load:
  rate: 0/s
  duration: 5s
  webhooks: false
  workloads:
    - {kind: money, disputed: true}
steps:
  - {fault: restore, by: 3s, at: 1s}
  - {fault: split, at: 4500ms}
  - {fault: day-end, by: 25d, at: 4500ms}
cases: [adopted_and_disputed, early_line_booked, split]
