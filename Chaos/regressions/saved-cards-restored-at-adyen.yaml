about: A restore loses saved cards and charges at a live Adyen, whose window stays open for days.
expect: No order is charged twice, and the captures that wait for the window end.
cluster:
  nodes: [eu]
  shards: 1
  acquirers: [{kind: adyen, live: true, card_numbers: false}]
load:
  rate: 0/s
  duration: 5s
  webhooks: false
  workloads:
    - {kind: saved-cards, restores: true}
cases: [restored, hold, lost_charge_repeated]
