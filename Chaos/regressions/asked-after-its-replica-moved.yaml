about: The leader is paused until its replica is rebuilt elsewhere. Leadership then moves twice.
expect: Without a replica it finds each next leader, so all its requests have an answer.
cluster: {nodes: [eu, eu, eu, eu], shards: 1, replicas: 3, replace_after: 5s}
load: {rate: 2/s, duration: 22s, webhooks: false}
steps:
  - {fault: pause, target: leader, at: 1s, for: 14s, name: away}
  - {fault: transfer, target: follower, when: new replicas}
  - {fault: transfer, target: follower, after: away, wait: 2s}
hypothesis: [{probe: prompt, when: after, at_least: 100%}]
recovery: 2s
