about: The shop takes a relayed cancellation, but Sunny cannot read that customer at Stripe.
expect: Sunny reads it again later, as Stripe does not repeat the event.

cluster:
  nodes: [eu]
  shards: 1
  acquirers: [{kind: stripe, payee: merchant, card_numbers: false, timeout: 1s}]

load:
  rate: 0/s
  duration: 5s
  webhooks: false
  workloads:
    - {kind: move, aimed: true, past: indian_card, force: failed_read}

hypothesis: []
cases: [read_failed_after_event]
