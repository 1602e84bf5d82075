about: A batch of the merchant's own account has a capture before its answer arrives.
expect: Each payment agrees with the processor's journal, or a break names the difference.
cluster:
  nodes: [eu]
  shards: 1
  holds: 7d
  acquirers: [{kind: stripe, payee: merchant}]
load:
  rate: 0/s
  duration: 5s
  webhooks: false
  workloads:
    - kind: acts
      stories: early_line
cases: [early_line]
