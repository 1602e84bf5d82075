# One of nine nodes: three regions with three zones each, in two jurisdictions. Cards of European
# merchants stay in Europe, those of the others in America and Asia.
#
# demo.yaml explains a cluster's keys, single.yaml the others; here is what regions, zones and
# jurisdictions change.

cluster:
  name: three-regions
  id: 60ac3f1e77d04b15

  # Whose law holds where. A shard's replicas, and so the cards in it, are only on nodes of its
  # jurisdiction, whatever fails. Without this list all regions are in node.jurisdiction.
  regions:
    - {name: eu, jurisdiction: eu}
    - {name: us, jurisdiction: world}
    - {name: ap, jurisdiction: world}

  # A zone is what fails together within a region: a rack, a data hall.
  #
  # url is where merchants reach the node. A request that may carry a card number and comes to a
  # node outside the merchant's jurisdiction is refused with 421 before its body is read; the answer
  # names the url of a node that may read it.
  nodes:
    - {name: eu-1, id: 1, region: eu, zone: a, address: "10.0.0.1:7001", url: "https://eu1.example"}
    - {name: eu-2, id: 2, region: eu, zone: b, address: "10.0.0.2:7001", url: "https://eu2.example"}
    - {name: eu-3, id: 3, region: eu, zone: c, address: "10.0.0.3:7001", url: "https://eu3.example"}
    - {name: us-1, id: 4, region: us, zone: a, address: "10.0.1.1:7001", url: "https://us1.example"}
    - {name: us-2, id: 5, region: us, zone: b, address: "10.0.1.2:7001", url: "https://us2.example"}
    - {name: us-3, id: 6, region: us, zone: c, address: "10.0.1.3:7001", url: "https://us3.example"}
    - {name: ap-1, id: 7, region: ap, zone: a, address: "10.0.2.1:7001", url: "https://ap1.example"}
    - {name: ap-2, id: 8, region: ap, zone: b, address: "10.0.2.2:7001", url: "https://ap2.example"}
    - {name: ap-3, id: 9, region: ap, zone: c, address: "10.0.2.3:7001", url: "https://ap3.example"}

  # Which shards are where, by rising number, when the cluster begins. Never changed here:
  # sunny cluster split and place change the running cluster.
  #
  #   jurisdiction   a replica is nowhere else
  #   home           the region where a shard is led if it can be; a replica is there at least
  #   survive        what may fail as a whole and leave a majority: a zone or a region. What the
  #                  nodes cannot keep is refused. Left out, replicas are spread as they can be, and
  #                  nothing is promised.
  #
  # With `survive: zone` all replicas are at home, so that a commit waits for no other region. To
  # survive a region, a jurisdiction has to have nodes in three.
  placements:
    - {shards: 30, jurisdiction: eu, home: eu, survive: zone}
    # Two regions: the loss of one could take two replicas of three. So a zone it is.
    - {shards: 30, jurisdiction: world, home: us, survive: zone}
    - {shards: 30, jurisdiction: world, home: ap, survive: zone}

  # Of each shard: one in each zone of its home.
  replicas: 3
  # Certificates of a day, which sunny cluster signer renews on a machine of its own.
  tls:
    folder: ../data/us-2.tls
    signer: 10.0.8.1:7100

environment: development

node:
  # Its region, jurisdiction and shards stand above; here they may be left out.
  name: us-2
  data_directory: ../data/us-2

listen:
  http: 127.0.0.1:8080
  admin: 127.0.0.1:8081

firewall:
  mode: block

vault:
  software:
    # One key for each jurisdiction: what was sealed in one opens in no other.
    key_file: ../data/world-vault.key

links:
  - name: acquirer
    address: 10.0.9.1:8583
    mode: test

# The first three characters of an account, in digits of base 32 (0 to v), say in which shard it is:
# here 000 to ala are European, alb to vvv are not. With several jurisdictions each merchant says
# its own, and it has to be that of its account.
merchants:
  - id: acct_0000000000000demo
    name: Example shop
    mode: test
    jurisdiction: eu
    secret_key_digests:
      - 75d2a205ea1ce216147f1f2f2b752639a8d1944fd8c73de937483af26800f5f3
  - id: acct_vvv0000000000demo
    name: Example shop overseas
    mode: test
    jurisdiction: world
    secret_key_digests:
      - 0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
