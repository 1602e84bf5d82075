# Failed with: P3 a fault of the gateway counts for in_kj7uJk1po0UHgCdHm: ["generic_decline", "-"]
about: Seed 213 of the mixed world.
expect: 'Every invariant holds, and everything settles.'
seed: 213
cluster:
  nodes: [eu/b, us/b, ap/b]
  round_trips: [ap eu 21ms, ap us 130ms, eu us 61ms]
  acquirers: [stripe, {kind: iso8583, mapped: true}]
  shards: 1
load:
  rate: 2/s
  duration: 16s
  mix: {holds: 30%, refunds: 100%, declines: 40%, replays: 0%}
  merchants: 2
  webhooks: false
  workloads:
    - {kind: billing, merchant: 2}
    - billing
steps:
  - {name: s2, fault: stop, target: majority, at: 2200ms, for: 10300ms}
  - {name: s6, fault: restore, at: 8s}
hypothesis: []
recovery: 1h
