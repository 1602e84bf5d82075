# TCP hands data over in order, so a packet that is overtaken holds up those behind it. The promises
# between regions last two seconds, far longer than these delays: there is no election.
about: The leader's packets take uneven times, and some are overtaken.
expect: >
  Answers take a little longer, and the leader stays.

cluster:
  nodes: [eu, us, ap]
  round_trips: [eu us 80ms, eu ap 160ms, us ap 120ms]

load:
  rate: 4/s
  duration: 25s

steps:
  - {fault: jitter, by: 40ms, target: leader, at: 5s, for: 10s}
  - {fault: reordering, by: 20%, target: leader, at: 5s, for: 10s}

hypothesis:
  - {probe: answered, at_least: 100%}
  - {probe: p99, when: continuous, at_most: 3s}
  - {probe: served, when: after, at_least: 90%}

recovery: 5s
