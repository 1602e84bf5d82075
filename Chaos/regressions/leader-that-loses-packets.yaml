about: The leader loses a quarter of its packets, and mostly keeps its leases.
expect: It hands its groups over, and leaves the balancer.
cluster: {nodes: [eu, us, ap], shards: 1, round_trips: [eu us 80ms, eu ap 160ms, us ap 120ms]}
load: {rate: 1/s, duration: 40s, webhooks: false, mix: {holds: 0%, refunds: 0%, declines: 0%}}
steps:
  - {fault: loss, by: 25%, target: leader, at: 3s, for: 37s}
hypothesis: [{probe: served, when: during, at_least: 70%}]
recovery: 40s
