about: A restore loses direct debits, and a split moves their merchant before the bank credits them.
expect: The merchant's new shard adopts them, by the records of their orders.
seed: 4
cluster: {nodes: [eu], shards: 1, acquirers: [iso8583, sepa]}
load: {rate: 0/s, duration: 5s, webhooks: false, workloads: [methods]}
steps: [{fault: restore, at: 100ms, by: 2s}, {fault: split, at: 3s}]
