about: A restore loses the close of an attempt of a device's sale, and Adyen tells the copy of it.
expect: The sale is sent again and charged once, as no issuer has declined it.
seed: 31468
cluster:
  nodes: [eu/b, us/a, ap/b]
  round_trips: [ap eu 153ms, ap us 112ms, eu us 52ms]
  acquirers: [adyen]
  shards: 1
  bounds: {batch: 5, page: 1, snapshot: 65536, split: 16, unwritten: 16}
  iso20022: true
load:
  rate: 2/s
  duration: 10s
  mix: {holds: 30%, refunds: 0%, declines: 0%, replays: 0%}
  retries: 2
  webhooks: false
  devices: 1
  subscriptions: 1
  workloads:
    - devices
steps:
  - {name: s1, fault: loss, target: any node, direction: in, by: 28%, at: 1950ms, for: 700ms}
  - {name: s2, fault: flapping, target: topology leader, direction: in, by: 980ms, at: 2s, for: 11900ms}
  - {name: s3, fault: devices-offline, at: 2450ms, for: 5s}
  - {name: s4, fault: acquirer-other-amount, at: 5200ms, for: 11100ms}
  - {name: s5, fault: day-end, by: 1d, at: 5550ms}
  - {name: s6, fault: acquirer-500, at: 6100ms, for: 700ms}
  - {name: s7, fault: upgrade, target: every node, at: 6200ms}
  - {name: s8, fault: restore, at: 8200ms}
hypothesis: []
recovery: 1h
require_effects: false
