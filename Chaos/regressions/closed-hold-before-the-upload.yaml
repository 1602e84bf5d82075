about: A copy adopts holds that its original has closed, before the till uploads their sales again.
expect: Second payments keep the cards, and are charged once the holds' captures have failed.
cluster: {nodes: [eu], shards: 1, holds: 7d, acquirers: [adyen]}
load: {rate: 0/s, duration: 20s, webhooks: false, workloads: [devices]}
steps:
  - {fault: restore, at: 1s, by: 3s}
  - {fault: notices-late, messages: authorization, by: 12s, at: 1s, for: 3s}
  - {fault: acquirer-hanging-up, at: 1s, for: 3s}
  - {fault: devices-offline, at: 3500ms, for: 16s}
cases: [adopted_hold_ended]
