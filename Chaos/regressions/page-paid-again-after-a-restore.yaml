about: A restore loses two payments on invoice pages at a host, and their payers pay again.
expect: Their cards are only authorized, and each invoice is charged once.
seed: 211354
cluster:
  nodes: [eu/b, eu/b, eu/b]
  acquirers: [{kind: iso8583, terminals: true}, sepa]
  shards: 1
  edges: 2
  bounds: {cache: 64, snapshot: 65536}
load:
  rate: 2/s
  duration: 14s
  mix: {holds: 0%, refunds: 0%, declines: 0%, replays: 30%}
  merchants: 2
  webhooks: true
  devices: 1
  workloads:
    - {kind: methods, converts: true}
    - billing
    - {kind: refusals, merchant: 2, code: 43}
steps:
  - {name: s1, fault: jitter, target: acquirer, link: iso8583, by: 230ms, at: 1800ms, for: 700ms}
  - {name: s2, fault: devices-offline, at: 3300ms, for: 3200ms}
  - {name: s3, fault: bit-flip, target: follower, at: 4050ms, for: 2100ms}
  - {name: s4, fault: disk-full, target: link owner, at: 5200ms, for: 500ms}
  - {name: s5, fault: bank-killed, at: 6150ms, for: 11600ms}
  - {name: s6, fault: restore, at: 6550ms}
  - {name: s9, fault: edge-killed, at: 9400ms, for: 9100ms}
  - {name: s10, fault: day-end, by: 31d, at: 9850ms}
hypothesis: []
recovery: 1h
require_effects: false
