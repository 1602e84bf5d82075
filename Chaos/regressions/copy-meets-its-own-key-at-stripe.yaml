about: A copy loses the answers to new payments, and their clients confirm again.
expect: The attempt goes under the next key without waiting for the window.
seed: 2
# The host keeps a window open.
cluster: {nodes: [eu], shards: 1, acquirers: [stripe, iso8583]}
load: {rate: 0/s, duration: 5s, webhooks: false, workloads: [contention]}
steps:
  - {fault: restore, at: 1s}
  - {fault: acquirer-hanging-up, link: stripe, count: 3, at: 3s}
cases: [sent_under_next_key]
