# One node on one machine, with one acquirer: the smallest gateway that takes payments.
#
#   sunny config check ClusterConfigs/single.yaml     reads this file and starts nothing
#   sunny acquirer --journal acquirer.sqlite          an acquirer to try it with
#   sunny node --config ClusterConfigs/single.yaml    the node
#
# Relative paths count from this file's folder. A key that the node does not know is an error, with
# the line and the nearest key that it knows. Times are written as 500ms, 10s, 2min or 1h.

# What the cluster is called: it tells the logs of two clusters apart.
cluster:
  name: single

# development or production. Production wants card numbers under the keys of a hardware module, so
# it refuses the software vault below.
environment: development

node:
  # Unique in the cluster; for people and logs.
  name: node-1
  # Where the machine stands. Leaders of a merchant's shard prefer the merchant's region.
  region: eu-1
  # Where the card data of this node's merchants has to stay. Cards are sealed for it: sealed in one
  # jurisdiction, a card opens in no other.
  jurisdiction: eu
  # Journal and state. One process at a time; copy it only while the node is stopped.
  data_directory: ../data/node-1
  # How many parts the data has, 1 to 16384: each has its own log, and a merchant lives in one of
  # them. Never changed once the folder is made: sunny cluster split adds more.
  shards: 4

listen:
  # Where merchants connect without TLS: the Stripe SDKs take this as their api_base. Port 0 lets
  # the system choose; --ports-file tells what it chose.
  http: 127.0.0.1:8080
  # With TLS, over HTTP/1.1 and HTTP/2, at any address. SIGHUP reads certificate and key again.
  # minimum_tls: 1.2 also takes clients without TLS 1.3.
  # https: 0.0.0.0:443
  # certificate: https.crt
  # key: https.key
  # Behind a balancer of TCP: every connection to http and https begins with a PROXY header.
  # proxy_protocol: true
  # /livez, /readyz, /metrics for Prometheus, and the pages that commands ask. It has no
  # authentication, so it takes a loopback address only.
  admin: 127.0.0.1:8081

# listen.http has no TLS, and requests carry card numbers. An address other than the loopback is
# refused there unless this says true, which only a network that is trusted on every hop deserves.
insecure_listen: false

# The load balancers that may name their clients, by X-Forwarded-For or in the PROXY header. Limits
# and fraud screening go by that address (docs/reference/cluster/network.md).
# trusted_proxies: [10.0.0.0/24]

# See docs/operate/firewall.md.
firewall:
  # off, report or block, until sunny firewall mode sets it for the whole cluster.
  mode: block
  # core_rule_set: /usr/share/modsecurity-crs/rules
  # countries: countries.mmdb
  # networks: networks.mmdb
  # crowdsec: {url: "http://127.0.0.1:8080", key_file: crowdsec.key}

vault:
  software:
    # The master key that cards, journal and state are sealed under; made, for its owner's eyes
    # only, when it is not there. Whoever has it opens them, and without it nobody does: keep a copy
    # of it, and not where the copies of the data are.
    key_file: ../data/node-1.key
  # In its place, an HSM; `sunny vault init` makes the keys (docs/reference/cluster/vault.md).
  # pkcs11:
  #   folder: ../data/node-1.vault
  #   module: /usr/lib/softhsm/libsofthsm2.so
  #   token: sunny
  #   pin_file: ../data/node-1.pin    # or pin_variable: SUNNY_PIN
  #   key: shop                       # only for your own key (docs/reference/cluster/hsm.md)
  #   probe_interval: 1s
  #   timeout: 2s
  # The age at which the data key is replaced, and how long backups need the old one.
  rotation_days: 30
  backup_days: 35

# Acquirers, in the order in which they are preferred. What follows an authorization always goes to
# the acquirer that gave it.
links:
  - name: acquirer
    address: 127.0.0.1:8583
    # test or live: keys of one mode never reach a link of the other.
    mode: test
    # The host's ISO 8583: a shipped dialect's name, or a file (docs/reference/links/dialects.md).
    # dialect: iso1987
    # How long an answer may take. Then the outcome is unknown, and the payment is reversed.
    answer_timeout: 10s
    # How long after a connection's end its messages may still arrive at the host: a reversal waits
    # for so long, that it does not overtake what it reverses.
    quiet_period: 1s
    connect_timeout: 5s
    # How often an idle link asks whether the host is there.
    echo_interval: 20s
    # Whether attempts, captures and refunds are archived before they are sent
    # (docs/reference/cluster/backups.md).
    # archive_first: true
    # How the host counts amounts, where it differs from ISO 4217: how many digits stand behind the
    # point, by currency. An attempt is captured and refunded as it was sent.
    # currency_exponents: {isk: 2}
    # The acquirer's number, 1 to 11 digits, for hosts that want it (DE 32 and DE 90).
    # acquirer_id: 123456
    # Whether captures, refunds and reversals carry the card's number as well (DE 2).
    card_in_advices: false
    # What the acquirer has assigned (docs/reference/links/identities.md). A merchant without a
    # number, a category and a terminal is not sent here; sunny merchants assign enters them at run
    # time.
    # identity:
    #   category: "5999"
    #   terminals: T0000001..T0000004
    #   # The largest STAN that the host takes.
    #   stan_max: 999999
    #   merchants:
    #     - {id: acct_0000000000000demo, merchant_number: "4711000001"}
    # Further addresses of the same host, tried in order when `address` fails.
    # spare_addresses: [auth2.acquirer.example:5000]
    # TLS with a client certificate (docs/reference/links/iso8583.md). Renewed files are read
    # without a restart.
    # tls:
    #   authorities: acquirer/ca.crt
    #   server_name: auth.acquirer.example
    #   certificate: acquirer/link.crt
    #   key: acquirer/link.key
    # Lets a live link with a dialect go without TLS, where a tunnel protects it.
    # insecure_plaintext: true
    # For a dialect with a MAC: the key's label in the HSM (sunny links mac-key import), and while
    # it changes that of the old one. In development, a file with the key's digits instead.
    # mac_key: acquirer-2027
    # previous_mac_key: acquirer-2026
    # mac_key_file: acquirer.mac
  # A processor over HTTPS. Its key is in no file: sunny links credentials set stripe
  # - name: stripe
  #   # iso8583, stripe, adyen, pix, paystack or sepa.
  #   kind: stripe
  #   mode: test
  #   # In place of the processor's own servers, and of the system's authorities.
  #   address: https://proxy.example
  #   addresses: {files: https://files.proxy.example}
  #   authority: proxy.crt
  #   # gateway, or merchant: each has its own account there, and is paid by the processor.
  #   paid_to: gateway
  #   # Whether the processor has cleared the account for card numbers.
  #   card_numbers: false
  #   # Parameters that the processor opens only on request, and has not opened for the account.
  #   omit_parameters: [mit_exemption]
  #   # The processor's limit for one account.
  #   requests_per_second: 25

# These become accounts, which follow this file until an operator changes their settings. Others
# are made by `sunny merchants create` and stand in no file: merchants: [] is enough for them.
merchants:
  - # The first three characters of the account decide its shard.
    id: acct_0000000000000demo
    name: Example shop
    # country: DE
    # address: {line1: Hauptstraße 1, postal_code: "50667", city: Köln, state: NRW}
    # tax_id: DE123456789
    mode: test
    # SHA-256 of each secret key, so that this file cannot pay. This one is of
    # sk_test_single_do_not_use_elsewhere:
    #   printf %s sk_test_single_do_not_use_elsewhere | sha256sum
    secret_key_digests:
      - 75d2a205ea1ce216147f1f2f2b752639a8d1944fd8c73de937483af26800f5f3
    publishable_key: pk_test_single_do_not_use_elsewhere
    # How far refunds may take the merchant's balance below zero: a number of the smallest unit for
    # every currency, or {usd: 50000, jpy: 80000} and nothing in others. A refund beyond it is
    # refused. Without this line there is no limit. The same on every node.
    negative_balance_limit: 100000

# What these merchants, and new ones, pay for a charge: hundredths of a per cent, and a fixed sum in
# the smallest unit of the charge's currency.
fees:
  basis_points: 290
  fixed_minor_units: 30

# Where events may be sent: to public addresses only, unless this allows private ones. authorities:
# names a file with further certificates to trust.
# webhooks:
#   allow_private_addresses: true

# An HTTP proxy for links, webhooks, buckets and feeds. The file has one line, USER:PASSWORD.
# proxy:
#   address: http://proxy.example:3128
#   credentials_file: proxy.credentials
#   bypass: [acquirer.example, 10.1.2.3]

# Who may change merchants and keys: operators with a certificate of these authorities. In a cluster
# they are those of cluster.tls. required: true demands a certificate for all other changes too.
# signed_reads: true demands one for the admin pages that show payments.
# operators:
#   authorities: authority.crt

# The domain under which browsers reach the console, for passkeys: docs/reference/api/console.md.
# console:
#   passkey_domain: localhost

# The test world, where slow rules can be watched.
test_mode:
  # How long a hold lasts that nobody captures, 1s to 60min. Without this line seven days, as in the
  # live world.
  hold_period: 60min

# Backups, and the log between them: docs/operate/backups.md.
# backup:
#   # A folder that all nodes of the jurisdiction share, or s3://BUCKET/PREFIX.
#   destination: /mnt/backups
#   every_hours: 24
#   # Apart from the backups. Without it, key rotations wait for sunny backup keyring.
#   keyring: {destination: /mnt/keyring}

# /livez, /readyz and /metrics for the network: docs/operate/monitoring.md.
# monitoring:
#   listen: 0.0.0.0:9464
#   token_file: monitoring.token

# Traces of all failed and slow requests, and of a share of the others.
# traces:
#   endpoint: http://127.0.0.1:4318
#   percent: 1
#   slower_than: 1s
