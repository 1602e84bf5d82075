# Rows of the state are sealed, so a changed bit is found when the row is opened. The node does not
# guess: it fetches the shard from a peer, and leaves the leadership to others meanwhile.
about: A follower is killed, and a bit in the shop's stored books flips while it is down.
expect: >
  The node repairs itself, and has the same state as the others at the end.

cluster:
  nodes: [eu, us, ap]
  round_trips: [eu us 80ms, eu ap 160ms, us ap 120ms]

load:
  rate: 4/s
  duration: 40s

steps:
  - {fault: state-bit-flip, target: follower, at: 10s, for: 3s}

hypothesis:
  - {probe: answered, at_least: 100%}
  - {probe: prompt, when: during, at_least: 80%}
  - {probe: served, when: after, at_least: 90%}

recovery: 20s
