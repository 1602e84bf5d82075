"""A running cluster gets a jurisdiction, other rules and machines, and replaces a dead node."""

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml
from support import wire
from support.amounts import next_amount
from support.demo import read_page, run
from support.made_cluster import MadeCluster
from support.site import must, refused
from support.waiting import eventually


class Operated(MadeCluster):
    """Three nodes with three replicas, and an operator."""

    def __init__(self, folder: Path):
        super().__init__(folder, "a@eu", "b@eu", "c@eu", replicas=3)
        for name in self.ports:
            file = self.shop / name / "node.yaml"
            text = file.read_text().replace("  replicas: 3", "  replicas: 3\n  replace_after: 2s")
            file.write_text(text)
        authority, anna = self.shop / "authority", folder / "anna"
        must("cluster", "operator", "create", "anna", "--folder", authority, "--into", anna)
        self.unsigned = ["--admin", self.node_called("a")["admin"]]
        self.asked = [*self.unsigned, "--operator", str(anna)]

    def add(self, place: str, *options: str) -> None:
        name = must("cluster", "join", self.shop, "--node", self._node(place), *options)["node"]
        self._set_listeners(name)
        file = self.shop / name / "node.yaml"
        settings = yaml.load(file.read_text(), yaml.BaseLoader)
        settings["cluster"]["nodes"][-1]["url"] = self.base(name)
        file.write_text(yaml.safe_dump(settings))
        self.start_node(name)
        self.await_all_ready()

    def base(self, name: str) -> str:
        return f"http://127.0.0.1:{self.ports[name][1]}"

    def seen(self) -> dict[str, Any]:
        page: dict[str, Any] = json.loads(read_page(f"http://{self.unsigned[1]}/admin/cluster")[2])
        return page

    def member(self, name: str) -> dict[str, Any]:
        return next((one for one in self.seen()["members"] if one["name"] == name), {})

    def pay(self, name: str, key: str) -> wire.Answer:
        form = {"amount": next_amount(), "currency": "usd", "confirm": "true"}
        return wire.send(
            self.base(name),
            "POST",
            "/v1/payment_intents",
            form | {"payment_method": "pm_card_visa"},
            {"Authorization": f"Bearer {key}"},
        )

    def status_of(self, payment: wire.Answer, name: str, key: str) -> str:
        assert payment.status == 200, payment
        path = "/v1/payment_intents/" + json.loads(payment.body)["id"]
        answer = wire.send(self.base(name), "GET", path, {}, {"Authorization": f"Bearer {key}"})
        assert answer.status == 200, answer
        return str(json.loads(answer.body)["status"])


@pytest.fixture(scope="module")
def cluster(module_path: Path) -> Iterator[Operated]:
    cluster = Operated(module_path)
    try:
        cluster.start()
        eventually(lambda: cluster.seen()["version"] >= 13, within=60)
        yield cluster
        cluster.assert_reconciled()
    finally:
        cluster.stop()


def test_wrong_requests_change_nothing(cluster: Operated) -> None:
    count = len(cluster.seen()["shards"])
    for code, words, text in [
        (64, "split", "name a shard"),
        (64, "split 99", "there is no shard 99"),
        (64, "split --to 2", "never merge"),
        (64, "split 0 --at 40000", "--at takes"),
        (75, "split 0 --at 9000", "does not divide"),
        (75, "split 0 --jurisdiction moon", "no node is in that jurisdiction"),
        (75, "place 0 --home moon", "in that region"),
        (75, "place 0 --survive region", "could not lose one"),
    ]:
        assert text in refused(code, "cluster", *words.split(), *cluster.asked)
    assert "operator" in refused(78, "cluster", "split", 0, *cluster.unsigned)
    assert len(cluster.seen()["shards"]) == count


def test_a_split_is_done_once_inherits_its_rule_and_is_audited(cluster: Operated) -> None:
    must("cluster", "place", 1, "--home", "eu", *cluster.asked)
    first, again = (must("cluster", "split", 1, "--at", 9000, *cluster.asked) for _ in range(2))
    assert first == again
    child = cluster.seen()["shards"][first["splits"][0]["child"]]
    assert (child["slots"], child["home"]) == ("9000-16383", "eu")
    assert "anna  cluster split" in run("audit", *cluster.asked).stdout


def test_a_jurisdiction_is_added(cluster: Operated) -> None:
    cluster.add("br@sa", "--jurisdiction", "br")
    assert len({(cluster.shop / name / "vault.key").read_bytes() for name in ("a", "br")}) == 2
    [shop] = eventually(lambda: must("merchants", "list", *cluster.asked), within=60)
    slot = int(shop["id"][5:8], 32)
    parent = 2 if slot // 8192 == 3 else 3
    # A node that starts slowly counts as dead for a moment, and gets no shard then.
    command = ["cluster", "split", parent, "--jurisdiction", "br", *cluster.asked]
    [split] = eventually(lambda: must(*command), within=60)["splits"]
    eventually(
        lambda: all(
            cluster.page(name)["shards"][-1].get("slots") == split["slots"]
            for name in cluster.names
        )
    )
    assert cluster.seen()["shards"][split["child"]]["replicas"] == ["br"]
    made = must("merchants", "create", "--name", "Loja", "--jurisdiction", "br", *cluster.asked)
    key = made["secret_key"]
    abroad = cluster.pay("a", key)
    assert abroad.status == 421
    assert abroad.headers["location"].startswith(cluster.base("br"))
    assert cluster.pay("br", cluster.key).status == 421
    cluster.await_all_ready()
    assert cluster.status_of(cluster.pay("br", key), "b", key) == "succeeded"
    # Its slot cannot go back.
    back = ["--at", int(made["merchant"]["id"][5:8], 32), "--jurisdiction", "world"]
    said = refused(75, "cluster", "split", split["child"], *back, *cluster.asked)
    assert "never changes its jurisdiction" in said


@pytest.mark.long
def test_a_dead_node_is_replaced_and_returns(cluster: Operated) -> None:
    cluster.add("d@eu", "--machine", "host-4")
    eventually(
        lambda: cluster.member("d").get("machine") == "host-4" and cluster.seen()["whole"],
        within=60,
    )
    cluster.kill("c")
    eventually(lambda: cluster.member("c")["replicas"] == 0, within=60)
    eventually(lambda: cluster.seen()["whole"], within=60)
    assert cluster.member("c")["health"] == "replaced"
    cluster.await_all_ready()
    payment = cluster.pay("a", cluster.key)
    cluster.start_node("c")
    eventually(lambda: cluster.member("c")["replicas"] > 0 and cluster.seen()["whole"], within=60)
    cluster.await_all_ready()
    assert cluster.status_of(payment, "c", cluster.key) == "succeeded"
