about: Each sync of the leader takes 400 ms, which is too short for a stall.
expect: It hands its groups over, and gets none back while its disk is slow.
cluster: {nodes: [eu, us, ap], shards: 1}
load: {rate: 1/s, duration: 25s, webhooks: false, mix: {holds: 0%, refunds: 0%, declines: 0%}}
steps:
  - {fault: disk-slow, by: 400ms, target: leader, at: 3s, for: 22s}
hypothesis: [{probe: served, when: during, at_least: 60%}]
recovery: 25s
