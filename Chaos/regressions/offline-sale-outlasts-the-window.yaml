about: A restore loses a till's unanswered sales. An idle account makes no report for a week.
expect: The sales outlast their age while the window of doubt is open, and are charged once.
cluster: {nodes: [eu], shards: 1, holds: 7d, acquirers: [adyen, {kind: adyen, name: idle}]}
load: {rate: 0/s, duration: 5s, webhooks: false, workloads: [{kind: devices, size: 1}]}
steps:
  - {fault: restore, at: 0s, by: 4s}
  - {fault: notices-never, at: 0s, for: 4s}
  - {fault: acquirer-hanging-up, at: 0s, for: 4s}
