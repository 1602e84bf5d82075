about: A restore loses direct debits, and the shops repeat them.
expect: The link's folder recognizes each repetition, and no debit is collected twice.
cluster: {nodes: [eu, us, ap], shards: 1, holds: 7d, acquirers: [stripe, sepa]}
load: {rate: 0/s, duration: 7s, webhooks: false, merchants: 2, workloads: [{kind: retries, size: 3}]}
steps: [{fault: restore, at: 1s, by: 6s}]
cases: [debit_recognized]
