about: A restore loses two sales that Adyen settles elsewhere, and the shop repeats them.
expect: The daily reports pay the retry with the same key, and name the other as a double.
cluster:
  nodes: [eu]
  shards: 3
  holds: 7d
  acquirers: [{kind: adyen, external_settlement: true}]
load:
  rate: 0/s
  duration: 5s
  webhooks: false
  workloads: [{kind: retries, story: charged_elsewhere}]
cases: [charge_adopted, double_refunded]
