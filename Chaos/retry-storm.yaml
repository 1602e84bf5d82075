# A slow acquirer at the busiest moment: five times as many customers come, and each payment takes
# two seconds longer. Requests pile up, and clients try again. A retry has the idempotency key of
# the first try, so it makes no second payment: it gets 409, and waits up to 2.5 s more.
about: The acquirer becomes slow under a crowd of customers, who send each request four times.
expect: >
  Payments take two seconds longer for as long as the acquirer is slow, and none is charged twice.

cluster:
  nodes: [eu, us, ap]
  round_trips: [eu us 80ms, eu ap 160ms, us ap 120ms]

load:
  rate: 3/s
  duration: 25s

steps:
  - name: crowd
    fault: spike
    by: 5x
    at: 6s
    for: 10s
  - name: impatience
    fault: retry-storm
    by: 4x
    at: 8s
    for: 6s
  - name: slowness
    fault: acquirer-slow
    by: 2s
    at: 8s
    for: 6s

hypothesis:
  - {probe: answered, at_least: 100%}
  - {probe: median, when: during, at_most: 1500ms}
  - {probe: p99, when: during, at_most: 6s}
  - {probe: prompt, when: after, at_least: 95%}

recovery: 5s
