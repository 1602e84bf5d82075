about: Adyen tells a deposed leader of captures that its successor has ordered.
expect: It acknowledges none of these notifications, so Adyen repeats them, and each capture ends.
seed: 2
cluster: {nodes: [eu, eu, eu], shards: 1, acquirers: [adyen], holds: 1h}
load:
  rate: 10/s
  duration: 5s
  webhooks: false
  mix: {holds: 100%, declines: 0%, refunds: 0%, replays: 0%}
steps:
  - {fault: partition, target: leader, at: 2s, for: 2s}
