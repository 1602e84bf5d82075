about: A second restore loses a host's sale that has the amount of earlier renewals at Stripe.
expect: The operator refunds none of them as a double.
seed: 215838
cluster:
  nodes: [eu/b, us/b, ap/a]
  round_trips: [ap eu 11ms, ap us 18ms, eu us 6ms]
  acquirers: [{kind: iso8583, terminals: true}, stripe]
  shards: 2
  bounds: {split: 64}
  routing: weighted
load:
  rate: 0/s
  duration: 16s
  webhooks: false
  subscriptions: 4
  workloads:
    - {kind: billing, taxed: true}
    - card-files
steps:
  - {name: s3, fault: restore, by: 4s, at: 5300ms}
  - {name: s5, fault: restore, at: 8500ms}
hypothesis: []
recovery: 1h
require_effects: false
