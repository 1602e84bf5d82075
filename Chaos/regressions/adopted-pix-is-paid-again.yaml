about: A restore loses a paid Pix, and only a batch shows its second credit.
expect: The first credit is adopted, and the second goes back to the payer.
seed: 200652
cluster:
  nodes: [eu/a, us/a, eu/b]
  acquirers: [adyen, pix]
  shards: 1
load:
  rate: 0/s
  duration: 5s
  webhooks: false
  workloads:
    - {kind: methods, aimed: true}
    - money
steps:
  - {name: s2, fault: restore, by: 1s, at: 1050ms}
  - {name: s3, fault: kill, target: leader, at: 1500ms, for: 1s}
hypothesis: []
recovery: 1h
require_effects: false
