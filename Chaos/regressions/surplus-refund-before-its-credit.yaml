about: After a restore, the notice of a surplus's refund comes before the credit is known.
expect: 'Every invariant holds, and everything settles.'
seed: 202613
cluster:
  nodes: [eu/a, eu/b, eu/a]
  acquirers: [adyen]
  shards: 1
load:
  rate: 0/s
  duration: 11s
  webhooks: false
  workloads:
    - methods
steps:
  - {name: s2, fault: notices-late, link: adyen, by: 6500ms, at: 950ms, for: 11900ms}
  - {name: s5, fault: restore, by: 1s, at: 7300ms}
hypothesis: []
recovery: 1h
