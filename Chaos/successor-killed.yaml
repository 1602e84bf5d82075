# A new leader first takes over the open work of the last one: it reverses authorizations with an
# unknown outcome, and repeats captures. Here it dies in the middle of that. Each of these steps is
# in the log before it is done, so the third leader finishes them, once.
about: The leader is killed, and so is its successor as soon as it leads.
expect: >
  Requests wait until two nodes run again. Nothing is done twice.

cluster:
  nodes: [eu, us, ap]
  round_trips: [eu us 80ms, eu ap 160ms, us ap 120ms]

load:
  rate: 4/s
  duration: 40s

steps:
  - {fault: kill, target: leader, at: 5s, for: 4s}
  - {fault: kill, target: leader, when: new leader, for: 4s}

hypothesis:
  - {probe: answered, at_least: 100%}
  - {probe: p99, when: during, at_most: 15s}
  - {probe: served, when: after, at_least: 90%}

recovery: 20s
