about: A payer's new card gets no answer, and only the host's settlement file shows its sale.
expect: The card is attached all the same, and pays the next renewals.
cluster: {nodes: [eu], shards: 1, acquirers: [iso8583, sepa]}
load: {rate: 0/s, duration: 16s, webhooks: false, workloads: [refusals]}
steps:
  - {fault: acquirer-hanging-up, at: 3s, for: 10s}
cases: [card_kept_by_file]
hypothesis: []
recovery: 1h
