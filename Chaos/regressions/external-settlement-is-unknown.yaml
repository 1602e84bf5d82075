about: A restore loses two sales that Adyen settles elsewhere, and nothing has told of such sales.
expect: No batch closes the window, and the daily reports pay the retry once they are generated.
cluster:
  nodes: [eu]
  shards: 3
  holds: 7d
  acquirers: [{kind: adyen, external_settlement: unknown}]
load:
  rate: 0/s
  duration: 5s
  webhooks: false
  workloads: [{kind: retries, story: charged_elsewhere}]
cases: [charge_adopted, double_refunded]
