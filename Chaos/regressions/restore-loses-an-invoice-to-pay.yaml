about: A restore loses the invoice that a payer is about to pay on its page.
expect: 'Every invariant holds, and everything settles.'
seed: 204148
cluster:
  nodes: [eu/b, us/b, eu/b]
  round_trips: [eu us 109ms]
  acquirers: [iso8583, adyen, sepa]
  shards: 1
load:
  rate: 0/s
  duration: 7s
  webhooks: false
  workloads:
    - refusals
steps:
  - {name: s2, fault: restore, by: 5s, at: 3250ms}
  - {name: s3, fault: split, at: 5300ms}
  - {name: s4, fault: hsm-unplugged, target: every node, at: 6250ms, for: 900ms}
hypothesis: []
recovery: 1h
