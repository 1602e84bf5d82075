about: A restore loses payments on invoice pages, and their payers return after over two weeks.
expect: The unclaimed sales still keep their cards from being charged.
seed: 13
cluster:
  nodes: [eu/b, eu/b, eu/b]
  acquirers: [iso8583, sepa, stripe]
  shards: 1
load:
  rate: 1/s
  duration: 20s
  merchants: 2
  webhooks: false
  workloads:
    - billing
    - {kind: refusals, merchant: 2, code: 43}
steps:
  - {name: s1, fault: restore, at: 5700ms}
hypothesis: []
recovery: 1h
require_effects: false
