about: A restore loses a till's sales before their captures, and adopts their holds.
expect: The till uploads its sales again, and each is charged once.
cluster: {nodes: [eu], shards: 1, holds: 7d, acquirers: [stripe]}
load: {rate: 0/s, duration: 20s, webhooks: false, workloads: [devices]}
steps:
  - {fault: restore, at: 1s, by: 3s}
  - {fault: notices-late, by: 12s, at: 1s, for: 3s}
  - {fault: acquirer-dark, messages: advice, at: 1s, for: 4s}
  - {fault: devices-offline, at: 3500ms, for: 16s}
cases: [adopted_hold_captured]
