about: A restore loses the erasure of a payer whose mail is deferred.
expect: Every other mail ends as it should.
seed: 221484
cluster:
  nodes: [eu/b, eu/b, eu/a, eu/a]
  acquirers: [stripe]
  shards: 1
  replace_after: 6s
  iso20022: true
load:
  rate: 0/s
  duration: 11s
  webhooks: true
  workloads:
    - devices
    - {kind: limits, case: refunds}
    - mail
steps:
  - {name: s2, fault: acquirer-truncating, count: 3, at: 1150ms}
  - {name: s4, fault: restore, by: 4s, at: 3s}
  - {name: s5, fault: acquirer-truncating, at: 4600ms, for: 8200ms}
  - {name: s6, fault: bandwidth, target: link owner, direction: out, by: 49KB/s, at: 6500ms, for: 1100ms}
cases: [mail_erasure_lost]
hypothesis: []
recovery: 1h
