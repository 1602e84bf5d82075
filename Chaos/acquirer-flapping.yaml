# The line to the acquirer comes and goes. Each cut is shorter than the ten seconds for which a link
# waits, so answers are late and not lost.
about: The connections to the acquirer are cut and mended every two seconds.
expect: >
  Payments take up to some seconds longer, and each is charged once.

cluster:
  nodes: [eu, us, ap]
  round_trips: [eu us 80ms, eu ap 160ms, us ap 120ms]

load:
  rate: 4/s
  duration: 30s

steps:
  - {fault: flapping, by: 2s, target: acquirer, at: 5s, for: 10s}

hypothesis:
  - {probe: answered, at_least: 100%}
  - {probe: p99, when: during, at_most: 11s}
  - {probe: served, when: after, at_least: 90%}

recovery: 10s
