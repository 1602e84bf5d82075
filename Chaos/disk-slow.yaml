# A slow disk is worse than a dead one if everything waits for it. A commit needs a majority of the
# disks, and changes that arrive during a sync share the next one: the queue does not grow.
about: Each sync of the leader's disk takes 100 ms longer.
expect: >
  Answers take a little longer, and all payments go through.

cluster:
  nodes: [eu, us, ap]
  round_trips: [eu us 80ms, eu ap 160ms, us ap 120ms]

load:
  rate: 4/s
  duration: 30s

steps:
  - {fault: disk-slow, by: 100ms, target: leader, at: 5s, for: 10s}

hypothesis:
  - {probe: answered, at_least: 100%}
  - {probe: p99, when: continuous, at_most: 4s}
  - {probe: served, when: after, at_least: 90%}

recovery: 10s
