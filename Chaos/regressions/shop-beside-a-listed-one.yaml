about: A sanctions list names one of two shops, and the other changes its account.
expect: The payouts of both end.
seed: 213472
cluster:
  nodes: [eu/b, us/b, ap/b, eu/b, us/b, ap/b]
  round_trips: [ap eu 78ms, ap us 15ms, eu us 104ms]
  acquirers: [iso8583]
  shards: 1
load:
  rate: 0/s
  duration: 5s
  merchants: 2
  webhooks: false
  workloads:
    - {kind: money, merchant: 2, sanctions: true}
    - money
hypothesis: []
recovery: 1h
require_effects: false
