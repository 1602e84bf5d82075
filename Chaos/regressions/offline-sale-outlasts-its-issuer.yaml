about: The issuer is unavailable for longer than the five quick attempts of offline sales.
expect: Later attempts charge every sale.
cluster: {nodes: [eu], shards: 1}
load: {rate: 0/s, duration: 100s, webhooks: false, workloads: [devices]}
steps:
  - {fault: acquirer-declining, code: 91, at: 1ms, for: 99s}
cases: [sale_charged_late]
