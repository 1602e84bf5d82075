# All nodes and their disks are lost. In virtual time the archive lags by its usual interval. With
# real processes the copy returns to a backup, and its adoption replays the archive's later log, so
# every payment keeps its id and every retry gets its first answer. The host gives no journal:
# refunds and captures of older payments wait for its daily file. Before the customers return, the
# original is started again, and has to end without sending.
about: The cluster is destroyed, and a copy is restored from its backups and opened.
expect: Customers wait for about a minute. Nothing is lost, and no money moves twice.

load: {rate: 3/s, duration: 30s, webhooks: false}

steps:
  - {fault: restore, at: 2s}

recovery: 2min
