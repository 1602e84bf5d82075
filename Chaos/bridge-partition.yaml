# Two halves cannot reach each other, and one node reaches both, so each half could form a majority
# with it. The bridge has promised its support to one leader, and votes for no other while that
# lasts.
about: Five nodes are cut into two halves, and one node that reaches both.
expect: >
  The leadership does not go back and forth, and no payment is lost.

cluster:
  nodes: [eu, eu, us, us, ap]
  round_trips: [eu us 40ms, eu ap 80ms, us ap 60ms]

load:
  rate: 4/s
  duration: 40s

steps:
  - {fault: partition, target: bridge, at: 6s, for: 8s}

hypothesis:
  - {probe: answered, at_least: 100%}
  - {probe: served, when: after, at_least: 90%}

recovery: 20s
