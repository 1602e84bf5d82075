# Entries queue up on the way to one follower. The leader commits with the other one, and the slow
# follower catches up afterwards. Only requests that arrive at the slow node wait.
about: The connections of a follower carry 8 KB a second.
expect: >
  Most customers notice nothing, and the follower has the same state at the end.

cluster:
  nodes: [eu, us, ap]
  round_trips: [eu us 80ms, eu ap 160ms, us ap 120ms]

load:
  rate: 4/s
  duration: 30s

steps:
  - {fault: bandwidth, by: 8KB/s, target: follower, at: 5s, for: 10s}

hypothesis:
  - {probe: answered, at_least: 100%}
  - {probe: prompt, when: during, at_least: 60%}
  - {probe: served, when: after, at_least: 90%}

recovery: 10s
