about: A restore loses the invoices that have collected a balance and a pending item.
expect: The renewals that bill them again are held, and no other.
cluster: {nodes: [eu], shards: 1, acquirers: [stripe]}
load: {rate: 0/s, duration: 5s, webhooks: false, workloads: [{kind: billing, loses_debts: true}]}
cases: [lost_debt_held]
