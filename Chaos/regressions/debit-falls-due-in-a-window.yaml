about: A debit falls due as a day of the window of doubt begins.
expect: The bank's statements close the window.
cluster: {nodes: [eu], shards: 1, holds: 7d, acquirers: [stripe, sepa]}
load:
  rate: 0/s
  duration: 5s
  webhooks: false
  workloads: [{kind: retries, story: debit_falls_due}]
