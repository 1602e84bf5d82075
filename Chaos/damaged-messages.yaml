# Messages between nodes are encrypted and authenticated, so a damaged one is noticed before it is
# read. The receiver ends the connection, since nothing behind the damage can be trusted, and the
# nodes connect again.
about: A faulty switch damages messages between the leader and the other nodes.
expect: >
  Connections end and are made again. Requests are delayed, and no wrong byte has an effect.

cluster:
  nodes: [eu, us, ap]
  round_trips: [eu us 80ms, eu ap 160ms, us ap 120ms]

load:
  rate: 5/s
  duration: 30s

steps:
  - fault: corruption
    target: leader
    by: 1%
    at: 8s
    for: 10s

hypothesis:
  - {probe: answered, at_least: 100%}
  - {probe: prompt, when: during, at_least: 70%}
  - {probe: p99, when: during, at_most: 6s}
  - {probe: prompt, when: after, at_least: 95%}

recovery: 5s
