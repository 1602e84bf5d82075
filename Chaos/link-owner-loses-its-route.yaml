# The owner still reaches its peers, but its packets to the acquirer vanish. Its echo test and its
# probe fail while a peer's probe succeeds, so it hands the links over. The acquirer takes one
# session, and frees it after ten seconds of silence. The links stay away from their home region,
# as a probe from there could end the new session.
about: The node that holds the connection loses its route to the acquirer for a minute.
expect: >
  Another node owns the links within 15 seconds, and payments succeed while the route stays lost.

cluster:
  nodes: [eu, us, ap]
  round_trips: [eu us 80ms, eu ap 160ms, us ap 120ms]

load:
  rate: 1/s
  duration: 80s

steps:
  - {fault: partition, target: link owner, from: acquirer, at: 8s, for: 1min}

hypothesis:
  - {probe: answered, at_least: 100%}
  - {probe: served, when: during, at_least: 70%}

recovery: 5s
