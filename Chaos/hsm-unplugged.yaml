# A node notices within a second that its HSM is gone. It wipes the keys of cards, answers requests
# with cards by 503 vault_unavailable, says so in /readyz, and gives its leaderships and its links to
# other nodes. Without any HSM no card is charged, while captures, refunds and looks go on. No node
# is restarted.
about: The link owner loses its HSM for six seconds, and later every node for four.
expect: >
  Other nodes take over from the first. During the second, payments wait in their clients' retries;
  within five seconds of the HSMs' return all are served again.

cluster:
  nodes: [eu, eu, eu]

load:
  rate: 5/s
  duration: 40s

steps:
  - {fault: hsm-unplugged, target: link owner, at: 8s, for: 6s}
  - {fault: hsm-unplugged, target: every node, at: 20s, for: 4s}

hypothesis:
  - {probe: answered, at_least: 100%}
  - {probe: served, when: during, at_least: 60%}
  - {probe: served, when: after, at_least: 95%}

recovery: 5s
