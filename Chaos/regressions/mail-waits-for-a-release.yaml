about: Mail waits for the new version, which a release holds back.
expect: 'Every invariant holds, and everything settles.'
seed: 725326465
cluster:
  nodes: [eu/b, eu/a, eu/b, eu/b, eu/a, eu/b]
  acquirers: [stripe]
  shards: 1
  founders: 3
load:
  rate: 0/s
  duration: 5s
  webhooks: false
  workloads:
    - releases
    - mail
steps:
  - {name: s4, fault: upgrade, target: every node, at: 4800ms}
hypothesis: []
recovery: 1h
