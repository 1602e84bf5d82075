# Each node reaches its two neighbours in a ring and no others: every node sees a majority, and no
# two see the same one. A design in which each node decides for itself who is alive elects several
# leaders here. A shard's leader needs a majority of its own replicas, and nodes without a way to it
# ask by way of a neighbour.
about: Five nodes are cut into a ring of overlapping majorities.
expect: >
  Requests may wait, and no shard ever has two leaders.

cluster:
  nodes: [eu, eu, us, us, ap]
  round_trips: [eu us 40ms, eu ap 80ms, us ap 60ms]

load:
  rate: 4/s
  duration: 40s

steps:
  - {fault: partition, target: ring, at: 6s, for: 8s}

hypothesis:
  - {probe: answered, at_least: 100%}
  - {probe: served, when: after, at_least: 90%}

recovery: 20s
