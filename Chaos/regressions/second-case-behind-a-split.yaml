about: The row of a second dispute is a break, and a split moves its payment before the notice.
expect: An operator books the row, and each dispute is taken once.
seed: 111138
cluster:
  nodes: [eu/b, us/a, ap/a, eu/b]
  round_trips: [ap eu 163ms, ap us 54ms, eu us 121ms]
  acquirers: [iso8583, adyen]
  shards: 1
  replicas: 3
  bounds: {batch: 5, cache: 64, split: 16, unwritten: 128}
  iso20022: true
  routing: weighted
load:
  rate: 0.5/s
  duration: 8s
  mix: {holds: 0%, refunds: 50%, declines: 0%, replays: 30%}
  webhooks: false
  workloads:
    - growth
    - controls
steps:
  - {name: s1, fault: acquirer-500, link: adyen, count: 4, at: 2150ms}
  - {name: s2, fault: restore, at: 2450ms}
  - {name: s3, fault: acquirer-unknown-status, link: adyen, count: 3, at: 2800ms}
  - {name: s5, fault: split, at: 3800ms}
  - {name: s8, fault: backup, at: 5250ms}
cases: [second_case_booked]
hypothesis: []
recovery: 1h
require_effects: false
