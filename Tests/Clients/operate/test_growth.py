"""A cluster grows and heals under payments. `make growth` runs the large cases."""

import itertools
import os
import signal
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest
import stripe
from support.amounts import next_amount
from support.balancer import Balancer
from support.demo import START_SECONDS, binary
from support.made_cluster import MadeCluster
from support.site import must
from support.waiting import eventually

pytestmark = pytest.mark.long

RELEASED = os.environ.get("SUNNY_RELEASED")
REGIONS = ("north", "south", "west")
large = pytest.mark.skipif(RELEASED is None, reason="make growth runs it")


def places(numbers: range) -> list[str]:
    return [f"n-{number}@{REGIONS[number % 3]}" for number in numbers]


def operate(cluster: MadeCluster, *arguments: object) -> Any:
    operator = cluster.folder / "anna"
    if not operator.exists():
        authority = cluster.shop / "authority"
        must("cluster", "operator", "create", "anna", "--folder", authority, "--into", operator)
    return must(*arguments, "--admin", cluster.nodes[0]["admin"], "--operator", operator)


@dataclass(frozen=True)
class Sale:
    shop: stripe.StripeClient
    amount: int

    def send(self) -> str:
        """The id of its charge."""
        sale = {"amount": self.amount, "currency": "usd", "payment_method": "pm_card_visa"}
        payment = self.shop.v1.payment_intents.create(
            {**sale, "confirm": True}, {"idempotency_key": f"order-{self.amount}"}
        )
        assert payment.status == "succeeded"
        return str(payment.latest_charge)


class Shops:
    """Merchants in many slots, whose SDKs retry twice, as they do by default."""

    def __init__(self, cluster: MadeCluster, count: int):
        def create() -> str:
            return operate(cluster, "merchants", "create", "--name", "Shop")["secret_key"]

        # A new cluster has its version after a moment.
        keys = [cluster.key, *(eventually(create, within=START_SECONDS) for _ in range(count))]
        self.cluster = cluster
        self.balancer = Balancer(node["http"] for node in cluster.nodes)
        bases = {"api": self.balancer.base}
        self.clients = [
            stripe.StripeClient(key, base_addresses=bases, max_network_retries=2) for key in keys
        ]
        self.answers: dict[Sale, str] = {}
        self.failures: list[Exception] = []

    @contextmanager
    def selling(self) -> Iterator[None]:
        """No request may fail meanwhile, and each has to move its money once."""
        closing = threading.Event()

        def sell(clients: list[stripe.StripeClient]) -> None:
            for client in itertools.cycle(clients):
                if closing.wait(0.1):
                    return
                sale = Sale(client, next_amount())
                try:
                    self.answers[sale] = sale.send()
                except (stripe.StripeError, AssertionError) as error:
                    self.failures.append(error)

        with ThreadPoolExecutor(3) as threads:
            runs = [threads.submit(sell, self.clients[first::3]) for first in range(3)]
            try:
                self.await_round()
                yield
                self.await_round()
            finally:
                closing.set()
        for run in runs:
            run.result()
        assert self.failures == []
        self.check()
        self.balancer.close()

    def await_round(self) -> None:
        """Returns once every shop has sold again."""
        before = len(self.answers)

        def have_all_sold() -> bool:
            return {sale.shop for sale in list(self.answers)[before:]} == set(self.clients)

        eventually(lambda: self.failures or have_all_sold(), within=120)
        assert self.failures == []

    def check(self) -> None:
        for sale, answer in self.answers.items():
            assert sale.send() == answer
            moved = sum(row["captured_amount"] for row in self.cluster.movements(sale.amount))
            assert moved == sale.amount
        for client in self.clients:
            events = client.v1.events.list({"type": "payment_intent.succeeded", "limit": 100})
            told = sorted(event.data.object["amount"] for event in events.auto_paging_iter())
            assert told == sorted(sale.amount for sale in self.answers if sale.shop is client)
        self.cluster.assert_reconciled()


def upgrade(cluster: MadeCluster, name: str) -> None:
    cluster.processes[name].send_signal(signal.SIGTERM)
    assert cluster.processes[name].wait(START_SECONDS) == 0
    cluster.start_node(name)
    cluster.await_all_ready()


def replace_sooner(cluster: MadeCluster) -> None:
    for file in cluster.shop.glob("*/node.yaml"):
        file.write_text(
            file.read_text().replace("cluster:\n", "cluster:\n  replace_after: 10\n", 1)
        )


def await_whole(cluster: MadeCluster, shard_count: int, replica_count: int) -> None:
    def is_whole() -> bool:
        page = cluster.page(cluster.names[0])
        assert page["whole"], page["health"]
        assert len(page["shards"]) == shard_count
        for shard in page["shards"] + page["link_shards"]:
            assert len(set(shard["replicas"]) & set(cluster.names)) == replica_count, shard
        return True

    eventually(is_whole, within=240)


def grow(shops: Shops, node_count: int, shard_count: int) -> None:
    cluster = shops.cluster
    for place in places(range(len(cluster.names), node_count)):
        cluster.join(place)
    cluster.await_all_ready()
    shops.balancer.nodes = [node["http"] for node in cluster.nodes]
    assert operate(cluster, "cluster", "split", "--to", shard_count)["shards"] == shard_count


def await_newest_version(cluster: MadeCluster) -> None:
    admin = cluster.nodes[0]["admin"]
    eventually(lambda: must("cluster", "version", "--admin", admin)["version"] >= 13, within=60)


def test_a_cluster_grows_splits_and_replaces_a_dead_node(tmp_path: Path) -> None:
    cluster = MadeCluster(tmp_path, *places(range(3)), replicas=3)
    replace_sooner(cluster)
    try:
        await_newest_version(cluster.start())
        shops = Shops(cluster, 11)
        with shops.selling():
            grow(shops, node_count=4, shard_count=8)
            await_whole(cluster, shard_count=8, replica_count=3)
            cluster.kill("n-0")
            await_whole(cluster, shard_count=8, replica_count=3)
    finally:
        cluster.stop()


@large
def test_the_last_release_grows_to_nine_nodes_and_32_shards_and_loses_two(tmp_path: Path) -> None:
    cluster = MadeCluster(tmp_path, *places(range(3)), program=RELEASED)
    try:
        shops = Shops(cluster.start(), 35)
        with shops.selling():
            cluster.program = binary()
            replace_sooner(cluster)
            for name in cluster.names:
                upgrade(cluster, name)
            await_newest_version(cluster)
            grow(shops, node_count=9, shard_count=32)
            await_whole(cluster, shard_count=32, replica_count=5)
            shops.await_round()
            cluster.kill("n-0", "n-4")
            await_whole(cluster, shard_count=32, replica_count=5)
    finally:
        cluster.stop()


@large
def test_24_nodes_pay_and_lose_a_region(tmp_path: Path) -> None:
    cluster = MadeCluster(tmp_path, *places(range(6)), replicas=3)
    try:
        await_newest_version(cluster.start())
        shops = Shops(cluster, 23)
        with shops.selling():
            grow(shops, node_count=24, shard_count=16)
            await_whole(cluster, shard_count=16, replica_count=3)
            shops.await_round()
            cluster.kill(*cluster.names[::3])
    finally:
        cluster.stop()
