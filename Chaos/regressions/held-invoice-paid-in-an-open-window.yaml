about: A held invoice is paid while another link's window leaves its attempt in doubt.
expect: 'Every invariant holds, and everything settles.'
seed: 205316
cluster:
  nodes: [eu/a, eu/a, eu/a]
  acquirers: [stripe, adyen]
  shards: 1
load:
  rate: 0/s
  duration: 15s
  webhooks: false
  workloads:
    - billing
    - controls
steps:
  - {name: s4, fault: restore, at: 6350ms}
hypothesis: []
recovery: 1h
