about: A sanctions list names two shops, and then goes missing.
expect: The payouts of both wait until the list is back.
seed: 200451
cluster:
  nodes: [eu/a, eu/a, eu/a]
  acquirers: [{kind: iso8583, mapped: true, terminals: true}]
  shards: 1
load:
  rate: 0/s
  duration: 12s
  merchants: 3
  webhooks: true
  workloads:
    - {kind: money, merchant: 2, sanctions: true}
    - {kind: money, sanctions: true}
steps:
  - {name: s3, fault: pause, target: follower, at: 6650ms, for: 1s}
  - {name: s5, fault: disk-full, target: leader, at: 8050ms, for: 1s}
hypothesis: []
recovery: 1h
require_effects: false
