# The host is down for a while, so sales are deferred, and go out while the archive is down too.
# The copy lacks the last eight seconds. Shops and devices repeat their requests, and a host cannot
# recognize a repetition: its daily file names each double charge, which an operator refunds.
about: The cluster is destroyed ahead of its archive, with deferred payments and devices' sales.
expect: Each order keeps one charge, and a break names every double. No event is missed.

cluster: {nodes: [eu, us, ap], holds: 7d}
load: {rate: 0/s, duration: 16s, webhooks: false, workloads: [{kind: retries, size: 4}]}

steps:
  - {fault: acquirer-killed, at: 1s, for: 5s}
  - {fault: restore, at: 6s, by: 8s}

cases: [deferred, charge_adopted, double_refunded]
