# The copy lacks the last five seconds. A repeated sale has the same idempotency key at Adyen, which
# refuses a second charge. Refunds of older payments wait until a report has closed the window.
about: The cluster is destroyed ahead of its archive, and its payments go to Adyen.
expect: No order is charged or refunded twice. No event is missed.

cluster: {nodes: [eu, us, ap], acquirers: [adyen]}
load: {rate: 2/s, duration: 25s, webhooks: false, devices: 1}

steps:
  - {fault: restore, at: 4s, by: 5s}

recovery: 2min
