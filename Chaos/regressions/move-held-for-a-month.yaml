about: A restore loses a cut-over, and a cancellation just before its mark. Then a month passes.
expect: The canceled subscription ends, and a change spares the periods that are still to be billed.

cluster:
  nodes: [eu]
  shards: 1
  acquirers: [{kind: stripe, payee: merchant, card_numbers: false, timeout: 1s}]

load:
  rate: 0/s
  duration: 5s
  webhooks: false
  workloads:
    - {kind: move, aimed: true, restore: outlasting, force: canceled_before_mark change_behind}

hypothesis: []
cases: [canceled_one_unmarked, changed_behind]
