about: Seed 7007 of the mixed world.
expect: 'Every invariant holds, and everything settles.'
seed: 7007
cluster:
  nodes: [eu/b, us/b, ap/b]
  round_trips: [ap eu 71ms, ap us 124ms, eu us 121ms]
  acquirers: [adyen, {kind: adyen, card_numbers: false, live: true, name: adyen-live}]
  shards: 1
load:
  rate: 1/s
  duration: 11s
  mix: {holds: 0%, refunds: 50%, declines: 20%, replays: 0%}
  merchants: 3
  webhooks: true
  workloads:
    - {kind: growth, merchant: 2, lake: true}
    - saved-cards
steps:
  - {name: s1, fault: acquirer-refusing, link: adyen, count: 2, at: 750ms}
  - {name: s2, fault: spike, by: 3x, at: 1s, for: 100ms}
  - {name: s3, fault: hsm-unplugged, target: leader, at: 1050ms, for: 1s}
  - {name: s4, fault: bandwidth, target: bridge, by: 43KB/s, at: 2200ms, for: 3900ms}
  - {name: s5, fault: key-rotation, at: 2350ms}
  - {name: s6, fault: bandwidth, target: leader, from: follower, direction: in, by: 39KB/s, at: 4700ms, for: 600ms}
  - {name: s7, fault: latency, target: leader, by: 1290ms, at: 5150ms, for: 200ms}
  - {name: s8, fault: restore, by: 2s, at: 6150ms}
  - {name: s9, fault: pause, target: leader, at: 6450ms, for: ever}
hypothesis: []
recovery: 1h
