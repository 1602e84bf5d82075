about: Large refunds, holds and payouts pile up, and events for an endpoint that fails.
expect: Each backlog is worked off.
cluster: {nodes: [eu], shards: 1}
load:
  rate: 0/s
  duration: 5s
  webhooks: false
  workloads: [{kind: limits, case: refunds holds payouts events}]
cases: [limit_refunds, limit_holds, limit_payouts, limit_events]
