# With one of three nodes left there is no majority. The last node cannot know whether the others
# have gone on without it, so it must not accept payments. Requests wait, for up to the 25 seconds
# that a request may take, and are answered once a second node is back. The slowest one waits
# for the outage, an election, and the six seconds after which a lost ask is repeated.
about: Two of three nodes are killed at the same time.
expect: >
  Payments stop until one of them is back, and go on some seconds later. Nothing is lost.

cluster:
  nodes: [eu, us, ap]
  round_trips: [eu us 80ms, eu ap 160ms, us ap 120ms]

load:
  rate: 5/s
  duration: 40s

steps:
  - fault: kill
    target: majority
    at: 10s
    for: 5s

hypothesis:
  - {probe: answered, at_least: 100%}
  - {probe: prompt, when: before, at_least: 90%}
  - {probe: p99, when: during, at_most: 15s}
  - {probe: prompt, when: after, at_least: 95%}

recovery: 20s
