about: A restore loses a sale and a confirmation, which only Adyen's report shows.
expect: The sale's retry waits for the report, and a break names the order that was paid anew.
cluster: {nodes: [eu, us, ap], shards: 1, holds: 7d, acquirers: [adyen]}
load:
  rate: 0/s
  duration: 5s
  webhooks: false
  workloads: [{kind: retries, aimed: true, with: unreported_charges}]
cases: [unreported_charges, double_refunded]
