# A node that starts with an empty folder has forgotten its votes and acknowledgements. So it is not
# the old member any more: it asks for admission, joins as a new member, gets copies of the shards,
# and counts for no majority before it has caught up. Then it takes the places of the old one.
about: A follower loses its disk, and comes back with an empty one.
expect: >
  Customers notice nothing. At the end the new member has the same state as the others.

cluster:
  nodes: [eu, us, ap]
  round_trips: [eu us 80ms, eu ap 160ms, us ap 120ms]

load:
  rate: 5/s
  duration: 30s
  stored: 2MB

steps:
  - fault: lost-disk
    target: follower
    at: 8s
    for: 3s

hypothesis:
  - {probe: answered, at_least: 100%}
  - {probe: prompt, when: during, at_least: 90%}
  - {probe: p99, when: during, at_most: 4s}
  - {probe: prompt, when: after, at_least: 95%}

recovery: 10s
