about: Adyen answers renewals with 500, which it replays under their keys. A restore loses them.
expect: After the window of doubt and a further day, the invoices are paid under new keys.
cluster: {nodes: [eu], acquirers: [adyen], shards: 1}
load: {rate: 0/s, duration: 5s, webhooks: false, subscriptions: 1}
steps:
  - {fault: acquirer-500, at: 500ms, for: 4s}
  - {fault: restore, by: 3s, at: 1s}
  - {fault: day-end, by: 2d, at: 1500ms}
