# One of three nodes in three regions: the node in Europe. A majority of the nodes, here two, goes
# on without the rest, and any node takes any request.
#
#   sunny cluster init ./shop --node eu-1@eu=10.0.0.1:7001 \
#     --node us-1@us=10.0.1.1:7001 --node ap-1@ap=10.0.2.1:7001
#
# makes a folder with such a file, a certificate and keys for each of them. `make demo` starts three
# nodes like these on one machine.
#
#   sunny config check ClusterConfigs/demo.yaml --without-certificate    reads this file alone
#   sunny config show ClusterConfigs/demo.yaml                           prints it with defaults
#
# What is not about several nodes is explained in single.yaml.

# The same on every node, but for tls.
cluster:
  # In the certificates of all nodes: a node takes no certificate of another cluster's.
  name: demo
  # Made once and never changed: 1 to 16 hexadecimal digits. Messages that nodes store or forward
  # carry it, so that two clusters that were mixed up take nothing of each other's.
  id: 5d1c6f0b2a9e4730

  # Nodes of the cluster, this one among them. Those with an id are there from the beginning; a node
  # without one joins a cluster that runs, and gets its id there. Once the cluster has begun it
  # knows its nodes itself (`sunny cluster members`), and this list names the peers to ask first.
  nodes:
    - name: eu-1
      # The member's number, from 1. It stays with the data folder: a folder that was lost comes
      # back under a new number, so that no disk votes twice.
      id: 1
      # In the node's certificate, together with the name.
      region: eu
      # Where the other nodes reach this one: links between nodes, not merchants. Of two nodes the
      # one with the lower number dials.
      address: 10.0.0.1:7001
    - name: us-1
      id: 2
      region: us
      address: 10.0.1.1:7001
    - name: ap-1
      id: 3
      region: ap
      address: 10.0.2.1:7001

  # How many nodes hold each shard, as far as there are so many: 1, 3, 5 or 7. A majority of them
  # has to agree, so that four lose no more of them than three do, and wait for one more disk.
  replicas: 5

  # auto: what is new in a release is used as soon as every node runs it, and no older release can
  # run a node from then on. manual: `sunny cluster version --raise` says when.
  upgrade: auto

  # Links between nodes are TLS 1.3, and both sides show a certificate. The folder has three files
  # in PEM: node.crt, node.key (for its owner only) and authority.crt, which this node trusts. With
  # certificate:, key: and authorities: instead of folder:, each may be anywhere.
  #
  # The certificate's one URI is spiffe://demo/region/eu/node/eu-1. SIGHUP reads the files again; a
  # node warns in its log when its certificate ends within 30 days.
  #
  # signer: HOST:PORT is where `sunny cluster signer` listens, on a machine of its own: the node
  # then has its certificate renewed when two thirds of its validity are over, and writes the new
  # key and certificate into these files, whose folder it may write to. It warns when half of the
  # rest is over. A certificate that is over is not renewed like this, but by sunny cluster renew.
  tls:
    folder: ../data/eu-1.tls
    # signer: 10.0.8.1:7100

environment: development

node:
  # Which of cluster.nodes this is. Its region stands there.
  name: eu-1
  # All nodes are in one jurisdiction. For several, see three-regions.yaml.
  jurisdiction: world
  # A node that the cluster begins with may start with an empty folder once, which a file
  # first-start in it allows: `sunny cluster init` puts it there. Any other empty folder has lost its
  # votes: the node joins as a new member, and takes the place of the one that had its name.
  data_directory: ../data/eu-1
  # The same on every node. Each shard elects a leader of its own.
  shards: 4

listen:
  http: 127.0.0.1:8080
  # Also /admin/cluster, which `sunny cluster status` asks.
  admin: 127.0.0.1:8081

firewall:
  mode: block

vault:
  software:
    # The same file on every node of the jurisdiction: the cards and entries that one has sealed are
    # opened at the others. A node with another key is kept out by them.
    key_file: ../data/shared-vault.key

# The same on every node: the one that owns the links of its region talks to the acquirers.
links:
  - name: acquirer-1
    address: 10.0.9.1:8583
    mode: test
  - name: acquirer-2
    address: 10.0.9.2:8583
    mode: test

# Without this part the first usable link takes every payment.
# docs/reference/links/routing.md has its keys.
# routing:
#   strategy: best

# The same on every node: `sunny cluster status` warns where they differ, and accounts follow these
# settings only while they agree.
merchants:
  - id: acct_0000000000000demo
    name: Example shop
    mode: test
    # Of sk_test_single_do_not_use_elsewhere.
    secret_key_digests:
      - 75d2a205ea1ce216147f1f2f2b752639a8d1944fd8c73de937483af26800f5f3
    publishable_key: pk_test_single_do_not_use_elsewhere

fees:
  basis_points: 290
  fixed_minor_units: 30
