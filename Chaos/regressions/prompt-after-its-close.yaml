about: A stalled request reaches Paystack after its payment has failed, and the payer pays.
expect: The money goes back.
seed: 218349
cluster:
  nodes: [eu/b, eu/a, eu/a]
  acquirers: [adyen, iso8583, paystack]
  shards: 2
  bounds: {cache: 8, entry: 600}
  iso20022: true
load:
  rate: 0/s
  duration: 8s
  merchants: 2
  webhooks: false
  workloads:
    - retries
    - {kind: methods, merchant: 2}
steps:
  - {name: s4, fault: acquirer-stalling, link: paystack, by: 7800ms, at: 4150ms, for: 1s}
hypothesis: []
recovery: 1h
require_effects: false
