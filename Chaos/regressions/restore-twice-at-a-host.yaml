about: Two restores lose a host's sales and their retries. The first copy archives nothing.
expect: Each order keeps one charge.
cluster: {nodes: [eu, us, ap], shards: 1, holds: 7d, acquirers: [iso8583]}
load:
  rate: 0/s
  duration: 5s
  webhooks: false
  workloads: [{kind: retries, aimed: true, size: 2, with: second_restore longest_lag}]
cases: [two_lost_halves, device_sale_lost, retry_unheard]
