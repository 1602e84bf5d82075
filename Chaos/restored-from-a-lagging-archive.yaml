# The host is down for a while, so sales are deferred, and go out while the archive is down too.
# The copy lacks the last eight seconds. Shops and devices repeat their requests, and a host cannot
# recognize a repetition: its daily file names each double charge, which an operator refunds.
about: The cluster is destroyed ahead of its archive, with deferred payments and devices' sales.
expect: Each order keeps one charge, and a break names every double. No event is missed.

load: {rate: 2/s, duration: 30s, webhooks: false, devices: 1}

steps:
  - {fault: acquirer-killed, at: 1s, for: 5s}
  - {fault: devices-offline, at: 2s, for: 6s}
  - {fault: restore, at: 6s, by: 8s}

recovery: 2min
