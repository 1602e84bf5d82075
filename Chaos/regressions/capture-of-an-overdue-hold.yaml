# A hold's timer may be late. The refusal of its capture must not show it as still capturable.
about: Eight days pass while a crowd is about to capture its holds, and a slow disk delays the timers.
expect: Each refused capture shows a canceled payment.
cluster: {nodes: [eu], acquirers: [adyen], shards: 1, bounds: {batch: 1}}
load: {rate: 3/s, duration: 5s, webhooks: false, mix: {holds: 100%, refunds: 0%, declines: 0%}}
steps:
  - {fault: spike, by: 20x, at: 100ms, for: 900ms}
  - {fault: disk-slow, target: every node, by: 200ms, at: 1100ms, for: 2s}
  - {fault: day-end, by: 8d, at: 1100ms}
recovery: 1h
