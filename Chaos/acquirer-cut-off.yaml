# Nothing passes between the acquirer and the node that holds the connection. Nothing has ended, so
# messages wait in the connection. The network is back before the link would move to another node,
# and they are answered as if nothing had happened.
about: The network between the acquirer and its link is interrupted for six seconds.
expect: >
  Payments wait and are then answered. None of them fails.

cluster:
  nodes: [eu, us, ap]
  round_trips: [eu us 80ms, eu ap 160ms, us ap 120ms]

load:
  rate: 5/s
  duration: 30s

steps:
  - fault: partition
    target: link owner
    from: acquirer
    at: 8s
    for: 6s

hypothesis:
  - {probe: answered, at_least: 100%}
  - {probe: p99, when: during, at_most: 8s}
  - {probe: prompt, when: after, at_least: 95%}

recovery: 5s
