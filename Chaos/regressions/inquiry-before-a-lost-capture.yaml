about: An inquiry at Stripe arrives before the list has brought the lost capture of its payment.
expect: The notice is repeated, and the payment takes the inquiry.
seed: 214746
cluster:
  nodes: [eu/b, us/b, eu/a]
  round_trips: [eu us 63ms]
  acquirers: [stripe, iso8583]
  shards: 1
  bounds: {batch: 1, split: 16}
  routing: weighted
load:
  rate: 0.5/s
  duration: 16s
  mix: {holds: 90%, refunds: 50%, declines: 40%, replays: 30%}
  webhooks: true
  workloads:
    - money
    - acts
steps:
  - {name: s2, fault: restore, at: 3250ms}
  - {name: s3, fault: flapping, target: leader, from: follower, by: 470ms, at: 4150ms, for: 5200ms}
  - {name: s7, fault: acquirer-429, link: stripe, at: 10s, for: 11200ms}
hypothesis: []
recovery: 1h
require_effects: false
