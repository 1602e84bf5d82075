about: Stripe gives each kind of bad answer, or none, to one hold, capture or refund.
expect: >-
  A sale falls back only after the proven close of its hold. Captures and refunds are repeated, and
  act once.
cluster:
  nodes: [eu]
  shards: 1
  acquirers: [stripe, adyen]
load:
  rate: 0/s
  duration: 5s
  webhooks: false
  workloads:
    - {kind: fallbacks, each_fault: true}
cases: [each_fault_met]
