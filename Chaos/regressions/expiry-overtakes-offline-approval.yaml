about: Adyen tells of an offline sale's expired hold before it tells of the approval.
expect: The sale ends without an operator.
seed: 216442
cluster:
  nodes: [eu/b, eu/b, eu/b]
  acquirers: [adyen]
  shards: 1
load:
  rate: 0/s
  duration: 8s
  webhooks: false
  devices: 1
steps:
  - {name: s3, fault: acquirer-slow, by: 4500ms, at: 2500ms, for: 1s}
  - {name: s9, fault: day-end, by: 8d, at: 5650ms}
hypothesis: []
recovery: 1h
require_effects: false
