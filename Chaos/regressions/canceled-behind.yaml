about: Two subscriptions are canceled while a dark link keeps them several periods behind.
expect: Every period that began before a cancellation is invoiced.

cluster:
  nodes: [eu]
  shards: 1
  acquirers: [iso8583]

load:
  rate: 0/s
  duration: 5s
  webhooks: false
  workloads:
    - {kind: billing, aimed: true}

hypothesis: []
cases: [canceled_behind, canceled_later_behind]
