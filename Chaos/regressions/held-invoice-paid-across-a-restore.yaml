about: A second restore loses the payment of a held invoice, which its merchant retries.
expect: 'Every invariant holds, and everything settles.'
seed: 204724
cluster:
  nodes: [eu/b, us/b, ap/b]
  round_trips: [ap eu 117ms, ap us 28ms, eu us 186ms]
  acquirers: [{kind: iso8583, mapped: true}]
  shards: 1
load:
  rate: 1/s
  duration: 16s
  mix: {holds: 90%, refunds: 100%, declines: 40%, replays: 0%}
  merchants: 2
  webhooks: true
  workloads:
    - {kind: billing, merchant: 2}
steps:
  - {name: s2, fault: restore, by: 4s, at: 2200ms}
  - {name: s3, fault: flapping, target: leader, from: follower, by: 880ms, at: 2950ms, for: 3s}
  - {name: s4, fault: reordering, target: minority, by: 37%, at: 4150ms, for: 1800ms}
  - {name: s5, fault: upgrade, target: every node, at: 4600ms}
  - {name: s6, fault: split, at: 8400ms}
  - {name: s7, fault: restore, by: 3s, at: 10400ms}
hypothesis: []
recovery: 1h
