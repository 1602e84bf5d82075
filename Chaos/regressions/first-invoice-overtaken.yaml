about: The test clock jumps by days while a subscription's first invoice waits to be sent.
expect: That invoice gets its number before those of the renewals.
seed: 217984
cluster:
  nodes: [eu/a, eu/b, eu/b]
  acquirers: [iso8583]
  shards: 1
  edges: 1
  bounds: {batch: 2, entry: 600, page: 2, snapshot: 4096, split: 64}
  routing: weighted
load:
  rate: 2/s
  duration: 12s
  mix: {holds: 0%, refunds: 100%, declines: 40%, replays: 0%}
  retries: 0
  webhooks: true
  subscriptions: 1
  workloads:
    - {kind: billing, credits: true, taxed: true}
    - retries
steps:
  - {name: s1, fault: split, at: 3350ms}
  - {name: s3, fault: day-end, by: 3d, at: 7250ms}
hypothesis: []
recovery: 1h
