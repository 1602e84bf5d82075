"""Two jurisdictions in one cluster: card numbers stay in theirs, everything else goes anywhere."""

import json
import socket
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml
from playwright.sync_api import Browser
from support import cards, checkout, wire
from support.amounts import next_amount
from support.cluster import pay
from support.demo import run
from support.device import Device
from support.edges import card_payment, issued_edge
from support.jurisdictions import PLACES, TwoJurisdictions
from support.operator_console import running_console
from support.shop_page import shop_page
from support.vault import must
from support.waiting import eventually

PAYMENTS = "/v1/payment_intents"


@pytest.fixture(scope="module")
def cluster(module_path: Path) -> Iterator[TwoJurisdictions]:
    cluster = TwoJurisdictions(module_path)
    try:
        yield cluster.start()
        cluster.assert_reconciled()
    finally:
        cluster.stop()


def refused(cluster: TwoJurisdictions, path: str, parameters: dict[str, Any]) -> wire.Answer:
    headers = {"Authorization": f"Bearer {cluster.key}"}
    return wire.send(cluster.base(cluster.abroad), "POST", path, parameters, headers)


def test_a_card_is_refused_abroad_with_the_address_of_home(cluster: TwoJurisdictions) -> None:
    parameters = {"amount": next_amount(), "currency": "usd"}
    for path in (PAYMENTS, "/v1/payment_methods", f"{PAYMENTS}/pi_00000000000000000/confirm"):
        answer = refused(cluster, path, parameters)
        assert answer.status == 421, answer
        error = json.loads(answer.body)["error"]
        assert error["type"] == "invalid_request_error"
        assert cluster.base(cluster.home) in error["message"]
        assert answer.headers["location"] == cluster.base(cluster.home) + path


def test_a_browser_reads_abroad_and_sends_its_card_home(cluster: TwoJurisdictions) -> None:
    home, abroad = cluster.base(cluster.home), cluster.base(cluster.abroad)
    secret = {"Authorization": f"Bearer {cluster.key}"}
    eventually(lambda: wire.send(abroad, "GET", "/v1/publishable_keys", None, secret).status == 200)
    [key] = wire.send(abroad, "GET", "/v1/publishable_keys", None, secret).json["data"]
    public = {"Authorization": f"Bearer {key['key']}"}
    answer = wire.send(abroad, "POST", "/v1/tokens", cards.flat_card(), public)
    assert (answer.status, answer.headers["location"]) == (421, f"{home}/v1/tokens")
    assert wire.send(abroad, "GET", "/v1/elements/sessions", None, public).status == 200


def test_a_device_uploads_at_home(cluster: TwoJurisdictions) -> None:
    device = Device(cluster.base(cluster.home), cluster.key)
    answer = device.send([device.sale()], cluster.base(cluster.abroad))
    assert (answer.status, answer.json["error"]["code"]) == (421, "other_jurisdiction")
    assert answer.headers["location"].endswith(device.path)
    assert device.shown()["last_number"] == 0


def test_charts_are_drawn_at_home(cluster: TwoJurisdictions) -> None:
    files = [cluster.shop / name / "node.yaml" for name in cluster.ports]
    account = next(word for word in files[0].read_text().split() if word.startswith("acct_"))
    nodes = [f"--config={file}" for file in files]
    with running_console(*nodes, "--operator", cluster.reader()) as console:
        session = console.sign_in()
        at_home, abroad = sorted(
            session.call(f"chart?account={account}&jurisdiction={law}")["unavailable"]
            for law in PLACES.values()
        )
    assert "are not enabled" in at_home and cluster.base(cluster.home) in abroad


def test_the_body_is_not_waited_for(cluster: TwoJurisdictions) -> None:
    """The answer comes while the client has sent nothing but the head."""
    host, port = cluster.base(cluster.abroad).removeprefix("http://").split(":")
    with socket.create_connection((host, int(port)), timeout=30) as stream:
        head = (
            f"POST {PAYMENTS} HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer {cluster.key}\r\n"
            "Content-Type: application/x-www-form-urlencoded\r\nContent-Length: 1000\r\n\r\n"
        )
        stream.sendall(head.encode())
        assert stream.recv(4096).startswith(b"HTTP/1.1 421 ")


def test_an_edge_takes_only_the_cards_of_home(cluster: TwoJurisdictions, tmp_path: Path) -> None:
    headers, authority = {"Authorization": f"Bearer {cluster.key}"}, cluster.shop / "authority"
    home, abroad = (cluster.shop / name / "node.yaml" for name in (cluster.home, cluster.abroad))
    with issued_edge(tmp_path / "abroad", authority, abroad) as edge:
        edge.await_members(1)
        assert wire.send(edge.base, "GET", PAYMENTS, None, headers).status == 200
        # The body never comes.
        answer = wire.send(edge.base, "POST", PAYMENTS, b"", headers | {"Content-Length": "100"})
        assert answer.status == 421
        assert answer.headers["location"] == cluster.base(cluster.home) + PAYMENTS
        console = wire.send(edge.base, "GET", "/console/")
        assert console.headers["location"] == cluster.base(cluster.abroad) + "/console/"
    with issued_edge(tmp_path / "home", authority, home) as edge:
        edge.await_members(1)
        for _ in range(3):
            assert wire.send(edge.base, "POST", PAYMENTS, card_payment(), headers).status == 200
        # Only the first head needs a check.
        assert edge.counts("sunny_edge_calls_total") == {cluster.home: 4}


def test_without_a_card_any_node_serves(cluster: TwoJurisdictions) -> None:
    home, abroad = cluster.client(cluster.home), cluster.client(cluster.abroad)
    method = home.v1.payment_methods.create({"type": "card", "card": cards.card()})
    held = pay(home, payment_method=method.id, capture_method="manual")
    assert held.status == "requires_capture"
    seen = abroad.v1.payment_intents.retrieve(held.id)
    assert seen.to_dict() == home.v1.payment_intents.retrieve(held.id).to_dict()
    shown = abroad.v1.payment_methods.retrieve(method.id)
    assert shown.to_dict() == home.v1.payment_methods.retrieve(method.id).to_dict()
    assert abroad.v1.payment_intents.capture(held.id).status == "succeeded"
    assert abroad.v1.refunds.create({"payment_intent": held.id, "amount": 100}).amount == 100
    other = pay(home, capture_method="manual")
    assert abroad.v1.payment_intents.cancel(other.id).status == "canceled"
    listed = abroad.v1.payment_intents.list({"limit": 100}).data
    assert {held.id, other.id} <= {item.id for item in listed}


def test_a_retry_abroad_is_the_same_request(cluster: TwoJurisdictions) -> None:
    """Each jurisdiction has its own key for the digests of idempotency keys."""
    refund = {"payment_intent": pay(cluster.client(cluster.home)).id, "amount": 100}
    first, second = (
        cluster.client(name).v1.refunds.create(refund, {"idempotency_key": "here and there"})
        for name in (cluster.home, cluster.abroad)
    )
    assert first.id == second.id


def test_the_key_does_not_leave_its_jurisdiction(cluster: TwoJurisdictions) -> None:
    """A node's file may claim any jurisdiction; its certificate names its region."""
    own = cluster.shop / "us-1"
    text = (own / "node.yaml").read_text().replace("jurisdiction: world", "jurisdiction: eu")
    (own / "other.yaml").write_text(text.replace("folder: vault", "folder: other-vault"))
    done = run("vault", "enroll", "--config", own / "other.yaml")
    assert done.returncode == 69
    assert "the key of eu does not leave" in done.stderr


def test_shards_and_links_are_in_their_jurisdictions(cluster: TwoJurisdictions) -> None:
    def page() -> dict[str, Any]:
        admin = cluster.node_called(cluster.home)["admin"]
        done = run("cluster", "status", "--admin", admin, "--output", "json")
        assert done.returncode == 0, done.stderr
        return json.loads(done.stdout)

    eventually(
        lambda: (
            len([row for row in page()["link_shards"] if row.get("leader")]) == 1
            and len(page()["link_shards"]) == 2
        ),
        within=60,
        what="each region has its link shard",
    )
    found = page()
    assert [row["replicas"] for row in found["shards"]] == [["eu-1"]] * 2 + [["us-1"]] * 2
    places = {row["region"]: row["replicas"] for row in found["link_shards"]}
    assert places == {"eu": ["eu-1"], "us": ["us-1"]}


def test_a_decoy_card_from_abroad_is_known_at_home(cluster: TwoJurisdictions) -> None:
    admin = cluster.node_called(cluster.abroad)["admin"]
    asked = ["--admin", admin, "--operator", cluster.reader(), "-o", "json"]
    # Refused until the new cluster's version has risen.
    planting = ["firewall", "decoys", "plant", "card", "--place", "backup", *asked]
    number = json.loads(eventually(lambda: must(*planting), within=30))["text"]

    def is_touched() -> bool:
        key = {"Authorization": f"Bearer {cluster.key}"}
        wire.send(cluster.base(cluster.home), "POST", "/v1/tokens", cards.flat_card(number), key)
        return any(it["touches"] for it in json.loads(must("firewall", "decoys", "list", *asked)))

    eventually(is_touched)


def test_the_evidence_of_one_jurisdiction_looks_for_its_shards_abroad(
    cluster: TwoJurisdictions,
) -> None:
    admin = cluster.node_called("us-1")["admin"]
    done = run("compliance", "evidence", "--jurisdiction", "eu", "--admin", admin, "-o", "json")
    report = json.loads(done.stdout)
    [residency] = [it for it in report["checks"] if it["check"] == "residency"]
    assert (report["nodes"], residency["verdict"]) == (["eu-1"], "passed")
    assert [it["subjects"] for it in residency["observations"]] == [["eu-1"], ["us-1"]]
    page = wire.send(f"http://{admin}", "GET", "/admin/safeguards").json
    assert page["held_jurisdictions"] == ["world"]


def test_flags_are_the_clusters(cluster: TwoJurisdictions) -> None:
    def flags(name: str) -> dict[str, bool]:
        admin = cluster.node_called(name)["admin"]
        done = run("cluster", "flags", "list", "--admin", admin, "--output", "json")
        assert done.returncode == 0, done.stderr
        return {flag["name"]: flag["is_on"] for flag in json.loads(done.stdout)}

    admin = cluster.node_called("eu-1")["admin"]
    done = run("cluster", "flags", "set", "rebalancing", "off", "--admin", admin)
    assert done.returncode == 0, done.stderr
    for name in cluster.names:
        eventually(
            lambda name=name: flags(name)["rebalancing"] is False, within=30, what="it is off"
        )
    done = run("cluster", "flags", "unset", "rebalancing", "--admin", admin)
    assert done.returncode == 0, done.stderr
    eventually(lambda: flags("us-1")["rebalancing"] is True, within=30, what="it is on again")
    done = run("cluster", "flags", "set", "rebalancin", "off", "--admin", admin)
    assert done.returncode == 64
    assert "did you mean rebalancing?" in done.stderr


def test_an_impossible_goal_is_refused(cluster: TwoJurisdictions, tmp_path: Path) -> None:
    text = (cluster.shop / "eu-1" / "node.yaml").read_text()
    file = tmp_path / "node.yaml"
    file.write_text(text.replace("home: eu}", "home: eu, survive: region}"))
    done = run("config", "check", file, "--without-certificate")
    assert done.returncode != 0
    assert "could not lose one" in done.stderr


def test_the_payment_page_is_shown_and_sent_only_at_home(cluster: TwoJurisdictions) -> None:
    home, abroad = cluster.base(cluster.home), cluster.base(cluster.abroad)
    v1 = cluster.client(cluster.abroad).v1
    session = eventually(lambda: checkout.new_session(v1, next_amount()))
    there = session.url.replace(abroad, home)
    assert checkout.fetch(session.url).headers["location"] == there
    form = checkout.new_form(there)
    assert checkout.send_form(session.url, form) == f"{there}?problem=retry"
    assert v1.checkout.sessions.retrieve(session.id).payment_intent is None
    checkout.send_form(there, form)
    assert v1.checkout.sessions.retrieve(session.id).payment_status == "paid"
    receipt = v1.charges.list().data[0].receipt_url
    assert checkout.fetch(receipt).headers["location"] == receipt.replace(abroad, home)
    assert checkout.fetch(receipt, base=home).status == 200
    portal = v1.billing_portal.sessions.create({"customer": v1.customers.create().id}).url
    card_page = f"{portal.replace(abroad, home)}/card"
    assert checkout.send_form(f"{portal}/card", checkout.new_form(card_page)) == (
        f"{card_page}?problem=retry"
    )


@pytest.mark.long
def test_the_scripts_frames_come_from_home(cluster: TwoJurisdictions, browser: Browser) -> None:
    file = yaml.safe_load((cluster.shop / cluster.home / "node.yaml").read_text())
    abroad, key = cluster.base(cluster.abroad), file["merchants"][0]["publishable_key"]
    with shop_page(browser, abroad, key) as (shop, _):
        shop.open().mount("card")
        shop.fill("card")
        assert shop.run("stripe.createToken(card)")["token"]["card"]["last4"] == "4242"
        homes = [frame.url.split("/v3/")[0] for frame in shop.page.frames[1:]]
        assert homes == [cluster.base(cluster.home)] * 2
    # Without a merchant there is no home, and so no field.
    with shop_page(browser, abroad, "pk_test_unknown") as (shop, _):
        assert "Invalid API Key" in shop.open().mount("card")["error"]["message"]


def test_card_files_are_refused_abroad(cluster: TwoJurisdictions, tmp_path: Path) -> None:
    file = yaml.safe_load((cluster.shop / cluster.home / "node.yaml").read_text())
    admin = cluster.node_called(cluster.abroad)["admin"]
    asked = ["--merchant", file["merchants"][0]["id"], "--admin", admin]
    message = tmp_path / "cards.asc"
    message.write_text("-----BEGIN PGP MESSAGE-----\n")
    for command in [
        ("key", "create"),
        ("import", message, "--dry-run"),
        ("export", "--key", message, "--out", tmp_path / "out"),
    ]:
        words = ["cards", *command, *asked, "--operator", cluster.reader()]
        # A new cluster has its version after a moment.
        eventually(lambda words=words: "stay in the jurisdiction" in run(*words).stderr, within=30)
