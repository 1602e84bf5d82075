about: Adyen captures, disputes and returns money, while its answers fail and its notices are lost.
expect: Each payment agrees with the processor's journal, or a break names the difference.
cluster:
  nodes: [eu]
  shards: 1
  holds: 7d
  acquirers: [adyen]
load:
  rate: 0/s
  duration: 5s
  webhooks: false
  workloads:
    - kind: acts
      stories: rival_capture untold_capture untold_close second_dispute early_return
cases: [rival_capture, untold_capture, untold_close, second_dispute, early_return]
