about: The leader and the first processor never come back.
expect: The other nodes take payments through the second link.
cluster: {nodes: [eu, us, ap], shards: 1, acquirers: [adyen, iso8583]}
load: {rate: 1/s, duration: 6s, webhooks: false}
steps:
  - {fault: power-loss, target: leader, at: 1s, for: ever}
  - {fault: acquirer-killed, at: 1s, for: ever}
recovery: 1h
cases: [paid_under_lasting_faults]
