about: Adyen refuses refunds of debits, and loses those notices. Payers claim debits back.
expect: The refunds get breaks, which an operator fails. Each payer gets its money back once.
cluster:
  nodes: [eu]
  shards: 1
  acquirers: [adyen]
load:
  rate: 0/s
  duration: 8s
  webhooks: false
  workloads:
    - {kind: methods, size: 3, method: sepa_debit, payers: once}
steps:
  - {fault: acquirer-refusing, at: 1ms, count: 2}
  - {fault: notices-never, messages: advice, at: 1ms, count: 2}
cases: [refund_unconfirmed, reclaimed]
