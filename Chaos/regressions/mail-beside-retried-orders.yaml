about: The mailing shop's sales are not taken for another workload's orders.
expect: 'Every invariant holds, and everything settles.'
seed: 202168
cluster:
  nodes: [eu/a, eu/b, eu/b]
  acquirers: [iso8583]
  shards: 1
load:
  rate: 0/s
  duration: 5s
  webhooks: false
  workloads:
    - retries
    - mail
hypothesis: []
recovery: 1h
