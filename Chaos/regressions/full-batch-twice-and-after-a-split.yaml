about: A device uploads 50 sales twice at once, and once more after its merchant has moved.
expect: All uploads have the same results, and each sale is charged once.
cluster: {shards: 1}
load: {rate: 0/s, duration: 54s, devices: 1, webhooks: false}
steps:
  - {fault: devices-offline, at: 1ms, for: 51s}
  - {fault: devices-twice, at: 50s, for: 4s}
  - {fault: split, at: 53s}
cases: [full_batch_twice, charged_sale]
