about: The leader finds a flipped bit of its store only amid the last charges of saved cards.
expect: Each card pays under the next leader.
seed: 13
cluster:
  nodes: [eu/b, eu/a, eu/a]
  acquirers: [iso8583, stripe, adyen, {kind: adyen, card_numbers: false, live: true, name: adyen-live}]
  shards: 1
load:
  rate: 0/s
  duration: 16s
  merchants: 3
  webhooks: false
  workloads:
    - card-files
    - saved-cards
steps:
  - {name: s4, fault: state-bit-flip, target: leader, at: 8550ms, for: 500ms}
hypothesis: []
recovery: 1h
require_effects: false
