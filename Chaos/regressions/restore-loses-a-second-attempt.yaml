about: A regional payment expires, and a restore loses its second attempt, which is paid.
expect: The copy adopts that attempt into the payment.
seed: 32050
cluster:
  nodes: [eu/b, eu/a, eu/b]
  acquirers: [stripe, adyen]
  shards: 1
  edges: 2
load:
  rate: 0/s
  duration: 15s
  merchants: 3
  webhooks: false
  workloads:
    - methods
    - acts
steps:
  - {name: s1, fault: restore, by: 5s, at: 2650ms}
  - {name: s2, fault: archive-faulty, at: 3500ms, for: 3500ms}
  - {name: s3, fault: latency, target: any node, direction: out, by: 270ms, at: 5s, for: 4200ms}
  - {name: s4, fault: backup, at: 8150ms}
hypothesis: []
recovery: 1h
require_effects: false
