about: A restore holds a device's sale, and another merchant has been paid the same amount.
expect: The operator sends the held sale.
seed: 218038
cluster:
  nodes: [eu/a, us/a, ap/a, eu/b]
  round_trips: [ap eu 72ms, ap us 149ms, eu us 177ms]
  acquirers: [adyen, iso8583]
  shards: 2
  replicas: 3
  bounds: {batch: 2, cache: 64, unwritten: 128}
load:
  rate: 0/s
  duration: 8s
  merchants: 3
  webhooks: false
  workloads:
    - devices
    - {kind: acts, merchant: 2}
    - {kind: devices, merchant: 3}
steps:
  - {name: s5, fault: key-rotation, at: 3850ms}
  - {name: s6, fault: acquirer-502, link: adyen, at: 3950ms, for: 700ms}
  - {name: s7, fault: lost-disk, target: topology leader, at: 4350ms, for: 5700ms}
  - {name: s8, fault: acquirer-502, link: adyen, at: 4700ms, for: 4200ms}
  - {name: s9, fault: bank-killed, at: 5050ms, for: 400ms}
  - {name: s10, fault: restore, by: 4s, at: 5850ms}
hypothesis: []
recovery: 1h
require_effects: false
