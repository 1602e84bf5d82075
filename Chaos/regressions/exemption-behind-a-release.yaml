about: An operator exempts a field while a release holds back the version that can.
expect: The field is exempt once the release has ended.
seed: 213841
cluster:
  nodes: [eu/a, eu/b, eu/a, eu/a, eu/b, eu/a]
  acquirers: [iso8583]
  shards: 1
  founders: 3
load:
  rate: 0/s
  duration: 5s
  merchants: 2
  webhooks: false
  workloads:
    - {kind: records, merchant: 2}
    - releases
steps:
  - {name: s3, fault: upgrade, target: every node, at: 2100ms}
hypothesis: []
recovery: 1h
require_effects: false
