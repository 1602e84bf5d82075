# The new member needs a snapshot of 5 GB while the leader goes on taking payments. The leader has
# to keep its log for as long as the transfer takes, or the member would need the next snapshot at
# once. It takes real processes, and about 50 GB of disk.
about: A follower loses its disk with 5 GB in the shop's shard, under load.
expect: >
  Payments go on, and the new member has the same state as the others at the end.

cluster:
  nodes: [eu, us, ap]

load:
  rate: 50/s
  duration: 3min
  stored: 5GB

steps:
  - {fault: lost-disk, target: follower, at: 20s, for: 20s}

hypothesis:
  - {probe: answered, at_least: 100%}
  - {probe: served, at_least: 90%}

recovery: 2min
