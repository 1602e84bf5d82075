# A switch in a loop delivers packets twice. TCP drops the copies, so no message reaches a node or
# the acquirer twice. Only the back-end host has packets.
about: Half of the packets between nodes, and to the acquirer, arrive twice.
expect: >
  Customers notice nothing.

cluster:
  nodes: [eu, us, ap]
  round_trips: [eu us 80ms, eu ap 160ms, us ap 120ms]

load:
  rate: 4/s
  duration: 15s

steps:
  - {fault: duplication, by: 50%, target: leader, at: 3s, for: 10s}
  - {fault: duplication, by: 50%, target: acquirer, at: 3s, for: 10s}

hypothesis:
  - {probe: answered, at_least: 100%}
  - {probe: served, at_least: 90%}

recovery: 5s
