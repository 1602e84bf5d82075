about: The clock jumps by months between an acquirer's file and the bank's booking of its transfer.
expect: The two sides are matched, and no break is left.
cluster: {nodes: [eu], shards: 1, iso20022: true}
load: {rate: 1/s, duration: 6s, webhooks: false, workloads: [devices]}
steps:
  - {fault: bank-killed, at: 1s, for: 5s}
  - {fault: day-end, at: 2s}
  - {fault: day-end, by: 92d, at: 4s}
