# The connection between the leader and one follower comes and goes twice a second. TCP sends again
# what was lost, and the other follower is enough for a majority, so no election is needed.
# The kernel doubles its pause after each lost retransmission, so a request that crosses this
# connection may miss several of the times in which it works.
about: The network between the leader and a follower fails and recovers, again and again.
expect: >
  The leader stays. Only requests at that follower may take more than a second.

cluster:
  nodes: [eu, us, ap]
  round_trips: [eu us 80ms, eu ap 160ms, us ap 120ms]

load:
  rate: 5/s
  duration: 25s

steps:
  - fault: flapping
    target: leader
    from: follower
    by: 500ms
    at: 8s
    for: 10s

hypothesis:
  - {probe: answered, at_least: 100%}
  - {probe: prompt, when: during, at_least: 80%}
  - {probe: p99, when: during, at_most: 8s}
  - {probe: prompt, when: after, at_least: 95%}

recovery: 5s
