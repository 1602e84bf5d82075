# Minimal files of nodes. configuration.py puts an unknown key into them, and asks for their
# defaults. The program has to get as far as each section in one of them. Leave each key with a
# default out of one, and write "sample" into each name or path from which a default follows.
cluster: {name: sample, id: 1, nodes: [{name: eu-1, id: 1, region: eu, address: "127.0.0.1:7001"}],
  tls: {folder: sample}}
environment: development
node: {name: eu-1, jurisdiction: eu, data_directory: data}
listen: {http: "127.0.0.1:8080", admin: "127.0.0.1:8081"}
vault: {software: {key_file: key}}
links:
  - {name: host, address: "127.0.0.1:8583", mode: test, folder: host}
  - {name: stripe, kind: stripe, address: "http://127.0.0.1:8584", mode: test}
  - {name: debits, kind: sepa, mode: test, folder: debits, creditor: {id: DE98ZZZ09999999999},
    account: {name: sample, iban: DE89370400440532013000}}
banks:
  - {name: bank, mode: test, folder: bank, format: iso20022,
    account: {name: sample, iban: DE89370400440532013000}}
merchants:
  - {id: acct_0000000000000demo, mode: test,
    secret_key_digests: [75d2a205ea1ce216147f1f2f2b752639a8d1944fd8c73de937483af26800f5f3]}
---
cluster: {name: sample}
environment: development
node: {name: eu-1, region: eu, jurisdiction: eu, data_directory: data}
listen: {http: "127.0.0.1:8080", admin: "127.0.0.1:8081", https: "127.0.0.1:8443",
  certificate: api.crt, key: api.key}
vault: {pkcs11: {folder: sample}}
links: [{name: host, address: "127.0.0.1:8583", mode: test, folder: host}]
banks: [{name: bank, mode: test, folder: bank}]
merchants:
  - {id: acct_0000000000000demo, mode: test,
    secret_key_digests: [75d2a205ea1ce216147f1f2f2b752639a8d1944fd8c73de937483af26800f5f3]}
backup: {destination: "s3://sample/backups", keyring: {destination: "s3://keys"}}
lake: {destination: "s3://sample/lake"}
traces: {endpoint: "http://127.0.0.1:4318"}
firewall: {countries: countries.mmdb}
pack_feeds: [{pack: eea, url: "https://127.0.0.1/eea"}]
