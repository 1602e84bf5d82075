about: The holds of renewals expire at Stripe before their approvals arrive.
expect: No issuer has declined, so the subscribers lose none of their retries.
cluster: {nodes: [eu], shards: 1, acquirers: [stripe]}
load: {rate: 0/s, duration: 8s, webhooks: false, subscriptions: 1}
steps:
  - {fault: notices-never, at: 100ms, for: 3s}
  - {fault: acquirer-silent, at: 100ms, for: 3s}
  - {fault: day-end, at: 500ms}
  - {fault: day-end, by: 8d, at: 3500ms}
hypothesis: []
recovery: 1h
