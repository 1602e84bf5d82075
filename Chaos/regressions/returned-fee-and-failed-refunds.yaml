about: A copy gives back the fee of an adopted charge whose refund then fails twice.
expect: The merchant keeps that fee, once.
seed: 221802
cluster:
  nodes: [eu/b, us/b, ap/b]
  round_trips: [ap eu 66ms, ap us 119ms, eu us 197ms]
  acquirers: [adyen]
  shards: 2
  bounds: {batch: 5, cache: 8, page: 2, split: 16}
  iso20022: true
load:
  rate: 0/s
  duration: 8s
  webhooks: true
  devices: 1
  workloads:
    - {kind: money, sanctions: true}
steps:
  - {name: s2, fault: restore, at: 1600ms}
  - {name: s3, fault: backup, at: 1650ms}
  - {name: s4, fault: devices-offline, at: 2400ms, for: 700ms}
  - {name: s6, fault: restore, by: 3s, at: 3650ms}
  - {name: s7, fault: day-end, by: 1d, at: 4250ms}
  - {name: s8, fault: sync-failure, target: any node, at: 4500ms}
  - {name: s9, fault: power-loss, target: leader, at: 4900ms, for: ever}
cases: [returned_credit_refunded_again]
hypothesis: []
recovery: 1h
