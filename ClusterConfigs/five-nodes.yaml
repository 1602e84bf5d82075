# One of five nodes in three regions: two may fail at a time, a whole region among them.
#
# demo.yaml explains a cluster's keys, single.yaml the others; here is what five nodes change.

cluster:
  name: five-nodes
  id: 2b7e151628aed2a6
  # No region has three of the five: with one region gone, a majority is left. A commit waits for
  # the third disk, which is in another region: put the two pairs close to each other.
  nodes:
    - {name: eu-1, id: 1, region: eu, address: "10.0.0.1:7001"}
    - {name: eu-2, id: 2, region: eu, address: "10.0.0.2:7001"}
    - {name: us-1, id: 3, region: us, address: "10.0.1.1:7001"}
    - {name: us-2, id: 4, region: us, address: "10.0.1.2:7001"}
    - {name: ap-1, id: 5, region: ap, address: "10.0.2.1:7001"}
  # Each shard is on all five. With 3, each is on one node of every region: commits wait for fewer
  # disks, and only one node may fail.
  replicas: 5
  # The three files by themselves, as an authority such as SPIRE puts them down. `authorities` may
  # hold several certificates: both, while one authority replaces another. There is no signer here:
  # SPIRE renews the files, and SIGHUP lets the node read them again.
  tls:
    certificate: ../data/us-2/svid.pem
    key: ../data/us-2/svid.key
    authorities: ../data/us-2/bundle.pem

environment: development

node:
  name: us-2
  # May be left out; where it stands, it has to be what cluster.nodes says.
  region: us
  jurisdiction: world
  data_directory: ../data/us-2
  # Some twenty for each node spread the load; more than a few hundred only cost memory.
  shards: 100

listen:
  http: 127.0.0.1:8080
  admin: 127.0.0.1:8081

firewall:
  mode: block

vault:
  software:
    key_file: ../data/shared-vault.key

links:
  - name: acquirer
    address: 10.0.9.1:8583
    mode: test
    # How long after a connection's end its messages may still arrive at the host. A node that was
    # cut off may have sent something just before its lease ended: what follows waits for this long.
    quiet_period: 1s

merchants:
  - id: acct_0000000000000demo
    name: Example shop
    mode: test
    secret_key_digests:
      - 75d2a205ea1ce216147f1f2f2b752639a8d1944fd8c73de937483af26800f5f3
