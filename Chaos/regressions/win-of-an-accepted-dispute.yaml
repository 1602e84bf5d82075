about: A restore loses a dispute's winning evidence, and the shop then accepts the loss.
expect: The win of the host is a break for an operator.
seed: 222831
cluster:
  nodes: [eu/b, us/a, eu/b]
  round_trips: [eu us 121ms]
  acquirers: [iso8583, adyen]
  shards: 1
  bounds: {batch: 1, cache: 1, entry: 8000, split: 16}
  iso20022: true
load:
  rate: 0/s
  duration: 8s
  webhooks: false
  workloads:
    - money
steps:
  - {name: s2, fault: restore, by: 2s, at: 1100ms}
  - {name: s4, fault: power-loss, target: link owner, at: 2600ms, for: 700ms}
  - {name: s5, fault: restore, at: 3650ms}
cases: [break_win_of_an_accepted_dispute]
hypothesis: []
recovery: 1h
