# A proxy between the nodes keeps connections open after their process has died. Peers do not rely
# on the end of a connection: the promises to the leader run out by time, and a new connection of a
# node replaces its old one.
about: The leader is killed, and the ends of its connections arrive five seconds late.
expect: >
  Another node leads as soon as after any other kill.

cluster:
  nodes: [eu, us, ap]
  round_trips: [eu us 80ms, eu ap 160ms, us ap 120ms]

load:
  rate: 4/s
  duration: 40s

steps:
  - {fault: slow-close, by: 5s, target: leader, at: 7s, for: 8s}
  - {fault: kill, target: leader, at: 8s, for: 3s}

hypothesis:
  - {probe: answered, at_least: 100%}
  - {probe: p99, when: during, at_most: 10s}
  - {probe: served, when: after, at_least: 90%}

recovery: 20s
