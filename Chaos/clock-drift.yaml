# A time daemon gone wrong lets the wall clock run fast. Leases use the boot clock, so they stay
# right. Once the node is more than two seconds from its peers it hands its shards over, and dates
# nothing until its clock is set.
about: The leader's wall clock runs 40 % fast for twelve seconds.
expect: >
  Another node takes over in order, and no hold ends before its time.

cluster:
  nodes: [eu, us, ap]
  round_trips: [eu us 80ms, eu ap 160ms, us ap 120ms]

load:
  rate: 4/s
  duration: 40s

steps:
  - {fault: clock-drift, by: 40%, target: leader, at: 4s, for: 12s}

hypothesis:
  - {probe: answered, at_least: 100%}
  - {probe: prompt, when: during, at_least: 80%}
  - {probe: served, when: after, at_least: 90%}

recovery: 20s
