# All nodes begin with the formats of the first release. The cluster writes the new ones only after
# the last node has been replaced, so old and new nodes read each other's entries meanwhile. The
# shop's webhooks, which need the new version, begin then.
about: Nodes of the first version are upgraded one after the other.
expect: >
  Payments go on throughout, and webhooks work afterwards.

cluster:
  nodes: [eu, us, ap]
  round_trips: [eu us 80ms, eu ap 160ms, us ap 120ms]

load:
  rate: 4/s
  duration: 50s

steps:
  - {fault: upgrade, target: every node, at: 5s}

hypothesis:
  - {probe: answered, at_least: 100%}
  - {probe: prompt, at_least: 85%}

recovery: 40s
