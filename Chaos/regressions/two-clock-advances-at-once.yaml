about: Two advances of the test clock at once left the bank a day behind.
expect: 'Every invariant holds, and everything settles.'
seed: 10831
cluster:
  nodes: [eu/b, eu/b, eu/a]
  acquirers: [adyen, {kind: iso8583, terminals: true}]
  shards: 1
  bounds: {cache: 1, snapshot: 65536, unwritten: 16}
load:
  rate: 0/s
  duration: 12s
  merchants: 3
  webhooks: false
  workloads:
    - {kind: billing, merchant: 2}
    - billing
steps:
  - {name: s1, fault: slow-close, target: leader, from: acquirer, direction: out, link: adyen, by: 1480ms, at: 950ms, for: 100ms}
  - {name: s2, fault: folders-faulty, at: 1400ms, for: 8500ms}
  - {name: s3, fault: day-end, by: 31d, at: 2s}
  - {name: s4, fault: partition, target: leader, from: acquirer, direction: out, at: 4s, for: ever}
  - {name: s5, fault: kill, target: leader, at: 5200ms, for: 200ms}
  - {name: s6, fault: acquirer-twice, link: iso8583, at: 5500ms, for: 900ms}
  - {name: s7, fault: restore, by: 2s, at: 6400ms}
  - {name: s8, fault: kill, target: leader, at: 7700ms, for: 3s}
  - {name: s9, fault: partition, target: minority, at: 8450ms, for: 2800ms}
hypothesis: []
recovery: 1h
require_effects: false
