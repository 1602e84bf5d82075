"""Merchants that the next splits move to another shard."""

from typing import Any

import stripe

from support.demo import Demo, address
from support.money import Merchant, operate
from support.site import SiteCluster, must
from support.waiting import eventually


def client(cluster: SiteCluster, key: str) -> Any:
    bases = {"api": address(cluster.nodes[0]["http"])}
    return stripe.StripeClient(key, base_addresses=bases, max_network_retries=5).v1


def movable_merchant(cluster: SiteCluster) -> tuple[str, str, list[object]]:
    """Its id, its key, and the arguments of a split that takes it to a new shard."""
    while True:
        made = must("merchants", "create", "--name", "Shop", *cluster.asked)
        slot = int(made["merchant"]["id"].removeprefix("acct_")[:3], 32)
        for shard in cluster.page(cluster.names[0])["shards"]:
            first, last = map(int, shard["slots"].split("-"))
            if first < slot <= last:
                return made["merchant"]["id"], made["secret_key"], [shard["shard"], "--at", slot]


def moving_merchant(demo: Demo) -> Merchant:
    """One that is not in the first slots of its shard."""
    while slot_of(shop := Merchant(demo, "manual")) % 1024 < 2:
        pass
    return shop


def slot_of(shop: Merchant) -> int:
    return int(shop.id.removeprefix("acct_")[:3], 32)


def move_twice(demo: Demo, shop: Merchant) -> None:
    """Takes the merchant to a grandchild of its founding shard."""
    status = eventually(lambda: operate(demo, "cluster", "status"))
    count, slot = len(status["shards"]), slot_of(shop)
    operate(demo, "cluster", "split", slot * count // 32_768, "--at", slot - 1)
    operate(demo, "cluster", "split", count, "--at", slot)
