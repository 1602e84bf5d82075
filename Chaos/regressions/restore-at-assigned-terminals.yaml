# An adopted sale used to keep its line's terminal, padded with zeros, which the host refused.
# An adopted hold got any terminal, so that its capture's line did not fit.
about: A restore loses sales at terminals that the host has assigned, and the shop repeats them.
expect: The host accepts the refund of each double.
cluster: {nodes: [eu, us, ap], shards: 1, acquirers: [{kind: iso8583, terminals: true}]}
load: {rate: 0/s, duration: 5s, webhooks: false, workloads: [{kind: retries, size: 2}]}
steps: [{fault: restore, at: 500ms, by: 5s}]
cases: [double_refunded]
