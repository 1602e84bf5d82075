#!/bin/sh
# Drops the packets of peer connections that reach a node from one address.
#
#   nftables.sh drop NODE TABLE ADDRESS [PERCENT]
#   nftables.sh undo NODE TABLE
#
# Each fault has a table of its own, so your firewall's rules stay as they are. A drop is final,
# whatever they accept. `nft -f` applies all of its input or nothing.
set -eu
peer_port=7001

case $1 in
  drop)
    case $4 in *:*) family=ip6 ;; *) family=ip ;; esac
    share=${5:+numgen random mod 100 < $5}
    ssh "$2" nft -f - <<END
table inet $3 {
  chain input {
    type filter hook input priority filter; policy accept;
    $family saddr $4 tcp dport $peer_port $share drop
    $family saddr $4 tcp sport $peer_port $share drop
  }
}
END
    ;;
  # Adding it first makes a missing table no error.
  undo) printf '%s table inet %s\n' add "$3" delete "$3" | ssh "$2" nft -f - ;;
  *) echo "usage: $0 drop|undo NODE TABLE [ADDRESS [PERCENT]]" >&2; exit 64 ;;
esac
