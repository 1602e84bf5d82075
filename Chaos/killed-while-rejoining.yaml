# A node with an empty disk asks for admission, dies, and asks again. Both requests wait for the
# same election of the topology's leader. If the dead process's request were granted last, it would
# take the seat from the living one. So a member that was just admitted keeps its name until it has
# had the time to connect.
about: A node loses its disk, and is killed while it asks to join again.
expect: >
  Its second process becomes a member, and stays one.

cluster:
  nodes: [eu, us, ap]
  round_trips: [eu us 80ms, eu ap 160ms, us ap 120ms]

load:
  rate: 2/s
  duration: 20s

steps:
  - {name: loss, fault: lost-disk, target: node 1, at: 5s, for: 300ms}
  - {fault: kill, target: node 1, after: loss, wait: 700ms, for: 200ms}

recovery: 15s
seed: 4
