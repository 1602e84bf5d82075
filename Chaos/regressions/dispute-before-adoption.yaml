about: A restore loses sales whose disputes the copy reads before the sales are adopted.
expect: Each dispute reaches its payment after the adoption, and no break is left.
cluster:
  nodes: [eu, eu, eu]
  shards: 1
load:
  rate: 0/s
  duration: 5s
  webhooks: false
  workloads:
    - {kind: money, disputed: true}
steps:
  - {fault: restore, by: 3s, at: 1s}
cases: [adopted_and_disputed]
