# A node reads its links' credentials once a second. One that leads sooner after its start must not
# tell a merchant, with a final 400, that no link can take the payment.
about: All nodes start again before their states have stored the processor's credential.
expect: The waiting payments succeed.
seed: 2
cluster: {nodes: [eu, eu, eu], acquirers: [stripe], shards: 1}
load: {rate: 8/s, duration: 5s, webhooks: false, mix: {holds: 0%, refunds: 0%, declines: 0%}}
steps:
  - {fault: kill, target: every node, at: 100ms, for: 1s}
