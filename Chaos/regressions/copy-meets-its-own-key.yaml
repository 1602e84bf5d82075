about: A copy loses the answers to new payments, and their clients confirm again.
expect: The attempt goes under the next key without waiting for the window.
seed: 2
cluster: {nodes: [eu], shards: 1, acquirers: [adyen]}
load: {rate: 0/s, duration: 5s, webhooks: false, workloads: [contention]}
steps:
  - {fault: restore, at: 1s}
  - {fault: acquirer-hanging-up, count: 3, at: 3s}
cases: [sent_under_next_key]
