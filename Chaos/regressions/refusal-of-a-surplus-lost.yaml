about: Payers pay twice. Adyen refuses to return the second payment, and loses that notice.
expect: An operator can send it again only once it has its break, and it goes back once.
cluster:
  nodes: [eu]
  shards: 1
  acquirers: [adyen]
load:
  rate: 0/s
  duration: 5s
  webhooks: false
  workloads:
    - {kind: methods, method: upi, payers: twice}
steps:
  - {fault: acquirer-refusing, at: 1ms, count: 2}
  - {fault: notices-never, messages: advice, at: 1ms, count: 2}
cases: [surplus_left_to_wait, surplus_unconfirmed, sent_back_again]
