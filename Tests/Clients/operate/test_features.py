"""Feature flags: their rules hold at every node, are audited, and outlast restarts."""

import base64
import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat
from playwright.sync_api import Browser, expect
from support import wire
from support.amounts import next_amount
from support.browser import inspect, visitor
from support.cluster import Cluster
from support.demo import START_SECONDS, Demo, address, run
from support.operator_console import running_console
from support.site import must, refused
from support.waiting import eventually


def features(demo: Demo, *words: object) -> Any:
    return must("features", *words, "--dir", demo.folder)


class Merchant:
    def __init__(self, demo: Demo, name: str):
        made = must("merchants", "create", "--name", name, "--dir", demo.folder)
        self.demo, self.key = demo, made["secret_key"]
        self.id = self.send("GET", "/v1/account").json["id"]
        notes = {f"metadata[{number}]": "long " * 99 for number in range(5)}
        assert self.send("POST", "/v1/customers", notes).status == 200

    def send(self, method: str, path: str, form: Any = None, node: int = 0) -> wire.Answer:
        coding = "gzip" if path == "/v1/customers" else "identity"
        headers = {"Authorization": f"Bearer {self.key}", "Accept-Encoding": coding}
        return wire.send(address(self.demo.nodes[node]["http"]), method, path, form, headers)

    @property
    def compressing(self) -> list[bool]:
        """By node."""
        answers = [self.send("GET", "/v1/customers", node=node) for node in range(3)]
        assert {answer.status for answer in answers} == {200}
        return ["content-encoding" in answer.headers for answer in answers]

    def expect_compression(self, is_on: bool) -> None:
        eventually(lambda: self.compressing == [is_on] * 3)


@pytest.fixture(scope="module")
def cluster(module_path: Path) -> Iterator[Cluster]:
    cluster = Cluster(module_path / "demo")
    try:
        cluster.start()
        eventually(lambda: features(cluster, "reset", "compression"), within=START_SECONDS)
        yield cluster
    finally:
        cluster.stop()


@pytest.fixture
def shop(cluster: Cluster) -> Iterator[Merchant]:
    yield Merchant(cluster, "Shop")
    features(cluster, "reset", "compression")


def test_the_narrowest_rule_decides_at_every_node(cluster: Cluster, shop: Merchant) -> None:
    other = Merchant(cluster, "Other")
    shop.expect_compression(True)
    features(cluster, "set", "compression", "on", "--merchant", other.id)
    assert "1 narrower rule" in features(cluster, "set", "compression", "off")["warning"]
    shop.expect_compression(False)
    other.expect_compression(True)

    verdict = features(cluster, "list", "--merchant", shop.id)[0]["verdict"]
    features(cluster, "set", "compression", f"{verdict['from_percent']}%")
    shop.expect_compression(True)
    features(cluster, "set", "compression", f"{verdict['from_percent'] - 1}%")
    shop.expect_compression(False)

    # The demo's shards have no home, so each node goes by its own region.
    features(cluster, "set", "compression", "on", "--region", cluster.nodes[1]["region"])
    eventually(lambda: shop.compressing == [False, True, False])
    features(cluster, "unset", "compression", "--region", cluster.nodes[1]["region"])
    shop.expect_compression(False)
    assert other.id in run("features", "--dir", cluster.folder).stdout
    log = json.dumps(must("audit", "--dir", cluster.folder))
    assert f"compression is set to on for {other.id}" in log


def test_a_node_that_was_down_learns_a_change(cluster: Cluster, shop: Merchant) -> None:
    cluster.kill(cluster.names[2])
    eventually(lambda: features(cluster, "set", "compression", "off"), within=START_SECONDS)
    cluster.restart_all(cluster.names[2])
    shop.expect_compression(False)


def test_mistakes_are_named_and_change_nothing(cluster: Cluster, shop: Merchant) -> None:
    before = features(cluster)
    for words, message in [
        (["gzip", "on"], "they are compression, deferral"),
        (["devices", "1"], "such as 25%"),
        (["devices", "101%"], "such as 25%"),
        (["devices", "off", "--region", "moon"], "no such region"),
        (["devices", "off", "--merchant", ""], "begins with acct_"),
        (["devices", "off", "--merchant", shop.id[:-6] + "absent"], "there is no merchant"),
        (["devices", "5%", "--merchant", shop.id], "on or off"),
        (["devices", "off", "--merchant", shop.id, "--region", "eu"], "not both"),
    ]:
        assert message in refused(64, "features", "set", *words, "--dir", cluster.folder)
    unsigned = "/admin/features/set?flag=devices&value=off"
    assert wire.send(address(cluster.node["admin"]), "POST", unsigned).status in (401, 403)
    assert features(cluster) == before


@pytest.mark.long
def test_the_console_sets_and_removes_a_rule(
    browser: Browser, cluster: Cluster, shop: Merchant
) -> None:
    with running_console("--dir", cluster.folder) as console, visitor(browser) as page:

        def confirm(verb: str) -> None:
            for name in (verb, "Close"):
                page.get_by_role("dialog").get_by_text(name, exact=True).click()

        page.goto(console.invite())
        page.get_by_role("link", name="Feature flags").click()
        page.get_by_label("For", exact=True).select_option("One merchant")
        page.get_by_label("Merchant", exact=True).fill(shop.id)
        page.get_by_label("Value").fill("Off")
        page.get_by_role("button", name="Set…").click()
        confirm("Set")
        shop.expect_compression(False)
        page.get_by_label("Account").fill(shop.id)
        page.get_by_role("button", name="Look up").click()
        expect(page.get_by_role("row").filter(has_text=shop.id)).to_contain_text(["Off", "Off"])
        inspect(page, "operator-features")
        page.get_by_role("button", name="Remove the rule of compression").click()
        confirm("Remove")
        shop.expect_compression(True)


@pytest.mark.long
def test_flags_gate_new_devices_and_deferrals(new_demo: Demo) -> None:
    demo = new_demo
    terms = {"enabled": "true", "accept_liability": "true"}
    terms |= {"limits[usd][max_amount]": "1000000", "limits[usd][max_sum]": "1000000"}
    eventually(lambda: demo.post("/v1/offline_settings", terms).status == 200)
    key = ec.generate_private_key(ec.SECP256R1()).public_key()
    point = key.public_bytes(Encoding.X962, PublicFormat.UncompressedPoint)
    device = {"public_key": base64.urlsafe_b64encode(point).rstrip(b"=")}
    features(demo, "set", "devices", "off")
    assert demo.post("/v1/devices", device).error["code"] == "feature_not_enabled"
    features(demo, "unset", "devices")
    assert demo.post("/v1/devices", device).status == 200

    sale = {"currency": "usd", "payment_method": "pm_card_visa", "confirm": "true"}
    demo.kill_acquirer()
    eventually(lambda: demo.metric("sunny_link_up") == 0)
    deferred = demo.post("/v1/payment_intents", {**sale, "amount": next_amount()}).json
    assert deferred["status"] == "processing"
    features(demo, "set", "deferral", "off")
    assert demo.post("/v1/payment_intents", {**sale, "amount": next_amount()}).status == 503
    demo.restart_acquirer()
    eventually(lambda: demo.journal.movements(deferred["amount"]))
