# Calls get no answer, and the owner can open no new connection while a peer can. So it hands the
# links over. The new owner closes the attempts that were in flight, after the quiet period.
about: The links' owner loses its route to Stripe for a minute.
expect: >
  Another node owns the links within 15 seconds, and payments succeed while the route stays lost.

cluster:
  nodes: [eu, eu, eu]
  acquirers: [stripe]

load:
  rate: 1/s
  duration: 80s

steps:
  - {fault: partition, target: link owner, from: acquirer, at: 8s, for: 1min}

hypothesis:
  - {probe: answered, at_least: 100%}
  - {probe: served, when: during, at_least: 70%}

recovery: 5s
