about: An operator adopts a mapped file's lost rows while the copy adopts their refunds itself.
expect: Each refund is adopted once, and each dispute opens before it ends.
seed: 10
cluster: {nodes: [eu], shards: 1, acquirers: [{kind: iso8583, mapped: true}]}
load: {rate: 0/s, duration: 6s, merchants: 2, webhooks: false, workloads: [{kind: money, size: 2}]}
steps:
  - {fault: restore, by: 3s, at: 1500ms}
  - {fault: acquirer-command, by: return count 3, at: 3s}
hypothesis: []
recovery: 1h
cases: [line_given_to_its_merchant]
