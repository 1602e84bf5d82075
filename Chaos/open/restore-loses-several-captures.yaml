about: A restore loses holds with several captures.
expect: The copy adopts every capture.
cluster: {shards: 1, nodes: [eu]}
load: {webhooks: false, duration: 8s, rate: 10/s, mix: {holds: 100%, declines: 0%}}
steps: [{fault: restore, at: 3s, by: 4s}]
hypothesis: []
recovery: 1h
seed: 3
