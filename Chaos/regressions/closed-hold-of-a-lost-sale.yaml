about: A restore loses a till's sales whose holds the original has closed. Their approvals come late.
expect: The sales take no such hold. They outlast the window of doubt, and are charged once.
cluster: {nodes: [eu], shards: 1, holds: 7d, acquirers: [adyen]}
load: {rate: 0/s, duration: 6s, webhooks: false, devices: 1, workloads: [{kind: devices, size: 1}]}
steps:
  - {fault: restore, at: 1s, by: 3s}
  - {fault: notices-late, by: 16s, at: 1s, for: 3s}
  - {fault: acquirer-hanging-up, at: 1s, for: 3s}
