about: A restore loses a paid Pix, and the new code of its retry expires.
expect: The lost credit is adopted, and a late credit for the new code goes back.
seed: 113942
cluster:
  nodes: [eu/a, eu/b, eu/b]
  acquirers: [stripe, pix]
  shards: 1
  bounds: {cache: 8, snapshot: 65536, unwritten: 128}
load:
  rate: 0.5/s
  duration: 12s
  mix: {holds: 0%, refunds: 100%, declines: 20%, replays: 0%}
  webhooks: false
  devices: 1
  workloads:
    - retries
    - controls
    - {kind: methods, converts: true}
steps:
  - {name: s1, fault: devices-offline, at: 1700ms, for: 1600ms}
  - {name: s2, fault: new-addresses, target: every node, at: 2800ms}
  - {name: s3, fault: restore, by: 4s, at: 3350ms}
  - {name: s7, fault: new-addresses, target: every node, at: 8s}
hypothesis: []
recovery: 1h
require_effects: false
