about: The notifications of Adyen's inquiries are lost, and only their ends arrive.
expect: No inquiry becomes a dispute, or costs its merchant a fee.
cluster: {nodes: [eu], shards: 1, acquirers: [adyen]}
load:
  rate: 0/s
  duration: 7s
  webhooks: false
  workloads: [{kind: money, disputed: true}]
steps:
  - {fault: notices-never, at: 1ms, for: 5s}
  - {fault: day-end, by: 25d, at: 6s}
cases: [inquiry_closed]
