about: Seed 192 of the mixed world.
expect: 'Every invariant holds, and everything settles.'
seed: 192
cluster:
  nodes: [eu/b, eu/a, eu/a]
  acquirers: [adyen, iso8583]
  shards: 1
  iso20022: true
load:
  rate: 0/s
  duration: 14s
  merchants: 2
  webhooks: false
  subscriptions: 1
  workloads:
    - devices
    - {kind: contention, merchant: 2}
steps:
  - {name: s1, fault: acquirer-hanging-up, link: adyen, at: 1800ms, for: 1s}
  - {name: s2, fault: devices-offline, at: 2550ms, for: 300ms}
  - {name: s3, fault: devices-offline, at: 4500ms, for: 3600ms}
  - {name: s4, fault: day-end, by: 2d, at: 4950ms}
  - {name: s5, fault: restore, by: 5s, at: 5050ms}
  - {name: s6, fault: acquirer-refusing, link: adyen, count: 4, at: 5100ms}
  - {name: s7, fault: reset, target: minority, at: 6550ms}
  - {name: s8, fault: key-rotation, at: 6950ms}
  - {name: s9, fault: backup, at: 7100ms}
  - {name: s10, fault: corruption, target: bridge, by: 18%, at: 8050ms, for: 3900ms}
  - {name: s11, fault: partition, target: follower, direction: in, at: 8650ms, for: ever}
  - {name: s12, fault: acquirer-hanging-up, link: iso8583, at: 9600ms, for: 3500ms}
  - {name: s13, fault: bank-killed, at: 9750ms, for: 2600ms}
hypothesis: []
recovery: 1h
