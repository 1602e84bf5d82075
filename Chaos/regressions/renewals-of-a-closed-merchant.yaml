about: A merchant is closed for three days, in which the node dies. Another one goes on billing.
expect: The closure's periods stay drafts until the merchant pays one. All others are billed in order.

cluster:
  nodes: [eu]
  shards: 1
  acquirers: [iso8583]

load:
  rate: 0/s
  duration: 5s
  webhooks: false
  workloads:
    - {kind: billing, closure: true}

hypothesis: []
cases: [merchant_reopened, period]
