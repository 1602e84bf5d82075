about: Stripe captures and refunds unasked, replays errors, and names a wrong amount.
expect: Each payment agrees with the processor's journal, or a break names the difference.
cluster:
  nodes: [eu]
  shards: 1
  holds: 7d
  acquirers: [stripe]
load:
  rate: 0/s
  duration: 5s
  webhooks: false
  workloads:
    - kind: acts
      stories: hidden_capture second_dispute rival_refund early_return other_amount
cases: [hidden_capture, second_dispute, rival_refund, early_return, other_amount]
