# All payments of a merchant are in one shard, so a sale of one merchant meets a single leader. It
# gathers the changes that arrive while it waits for its disk, and writes them as one. More
# customers make larger batches, and not more syncs.
about: Ten times as many customers come for six seconds, all to one of four merchants.
expect: >
  All of them are served as quickly as before, and so are the other merchants' customers.

cluster:
  nodes: [eu, us, ap]
  round_trips: [eu us 80ms, eu ap 160ms, us ap 120ms]

load:
  rate: 4/s
  duration: 20s
  merchants: 4

steps:
  - fault: spike
    by: 10x
    at: 8s
    for: 6s

hypothesis:
  - {probe: answered, at_least: 100%}
  - {probe: prompt, when: during, at_least: 99%}
  - {probe: p99, when: during, at_most: 1s}
  - {probe: prompt, when: after, at_least: 95%}

recovery: 5s
