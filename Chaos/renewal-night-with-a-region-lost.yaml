# All subscriptions renew at one moment, twice. Each night a region loses its power while invoices
# are being charged; one of the two has the shard's leader in most runs. A period and its invoice
# are one entry, and so are an invoice and its payment, so the next leader goes on where the log
# ends. An attempt without an answer is reversed, and tried again later: the third night has no
# fault, and makes up for those.
about: A region loses its power while 100 subscriptions renew.
expect: Every period is billed once and charged at most once. Other customers are served meanwhile.

cluster:
  nodes: [eu/a, eu/b, us/a, us/b, ap]
  round_trips: [eu us 80ms, eu ap 160ms, us ap 120ms]

load: {rate: 2/s, duration: 50s, subscriptions: 100, webhooks: false}

steps:
  - {fault: day-end, at: 3s}
  - {fault: power-loss, target: region us, at: 4s, for: 6s}
  - {fault: day-end, at: 22s}
  - {fault: power-loss, target: region eu, at: 23s, for: 6s}
  - {fault: day-end, at: 45s}

hypothesis:
  - {probe: answered, at_least: 100%}
  - {probe: p99, when: during, at_most: 15s}

recovery: 50s
