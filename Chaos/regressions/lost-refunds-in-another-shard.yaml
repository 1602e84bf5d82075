about: A restore loses a sale and two refunds, and a split moves their shop. One node reads the last refund before the sale is adopted, and another one after that.
expect: Both refunds reach the payment in the new shard, without an operator.
cluster:
  nodes: [eu, us, ap]
  shards: 1
  acquirers: [{kind: iso8583, terminals: true}]
load:
  rate: 0/s
  duration: 5s
  webhooks: false
  workloads: [{kind: retries, story: adopted_between_readers}]
cases: [charge_adopted, split]
