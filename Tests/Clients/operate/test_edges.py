"""Edges in front of three members. Public addresses are only named in a header."""

import gzip
import io
import os
import random
import re
import signal
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pytest
from playwright.sync_api import Browser
from support import cards, checkout, slow_link, wire
from support.amounts import next_amount
from support.cluster import while_shopping
from support.demo import read_page, run
from support.edges import (
    Edge,
    EdgeCluster,
    Settings,
    card_payment,
    distant_edge,
    first_payment_seconds,
    issued_edge,
    port_of,
)
from support.memory import find_in_memory
from support.shop_page import shop_page
from support.site import must
from support.waiting import eventually

PAYMENTS = "/v1/payment_intents"
CALLS, ANSWERS = "sunny_edge_calls_total", "sunny_edge_answers_total"

needs_link = pytest.mark.skipif(not slow_link.is_available(), reason="needs a tun device")


@pytest.fixture(scope="module")
def cluster(module_path: Path) -> Iterator[EdgeCluster]:
    cluster = EdgeCluster(module_path / "demo", edges=2)
    try:
        cluster.start()
        cluster.await_settled("eu-1")
        yield cluster
        cluster.assert_reconciled()
    finally:
        cluster.stop()


@pytest.fixture(scope="module")
def lisbon(cluster: EdgeCluster, module_path: Path) -> Iterator[Edge]:
    """An edge behind a proxy, whose file has one member and one that is gone."""

    def adjust(settings: Settings) -> None:
        settings["cluster"]["nodes"][1:] = [{"name": "gone", "address": "127.0.0.1:1"}]
        settings["trusted_proxies"] = ["127.0.0.1"]

    authority, member = cluster.folder / "authority", cluster.folder / "eu-1.yaml"
    with issued_edge(module_path / "lisbon", authority, member, adjust) as edge:
        edge.await_members(3)
        yield edge


def ask(
    cluster: EdgeCluster, edge: Edge, path: str, form: Any = None, **headers: str
) -> wire.Answer:
    named = {name.replace("_", "-"): value for name, value in headers.items()}
    named = {"Authorization": f"Bearer {cluster.key}"} | named
    return wire.send(edge.base, "GET" if form is None else "POST", path, form, named)


def test_an_edge_and_a_member_give_the_same_answer(cluster: EdgeCluster) -> None:
    form = card_payment()
    first = ask(cluster, cluster.edge, PAYMENTS, form, Idempotency_Key="same")
    assert first.json["status"] == "succeeded"
    again = cluster.post(PAYMENTS, form, key="same")
    assert (again.body, again.headers["idempotent-replayed"]) == (first.body, "true")
    assert cluster.movement(form["amount"])["captured_amount"] == form["amount"]
    packed = ask(cluster, cluster.edge, "/v1/charges", Accept_Encoding="gzip")
    assert gzip.decompress(packed.body) == cluster.get("/v1/charges").body
    assert ask(cluster, cluster.edge, PAYMENTS, Authorization="Bearer sk_test_\xff").status == 401
    assert ask(cluster, cluster.edge, PAYMENTS, "a" * (65 << 10)).status == 413


def test_no_card_stays_in_an_edges_memory(cluster: EdgeCluster) -> None:
    edge = cluster.edge
    assert ask(cluster, edge, PAYMENTS, card_payment(cards.MEMORY_PROBE)).status == 200
    assert find_in_memory(edge.pid, {"control": b"edge-1.tls"})
    eventually(lambda: not find_in_memory(edge.pid, cards.written(cards.MEMORY_PROBE)))


def test_a_large_file_passes_both_ways(cluster: EdgeCluster) -> None:
    content = b"%PDF-1.4\n" + random.Random(1).randbytes(2_500_000)
    stream = io.BytesIO()
    for name, value in [('purpose"', b"dispute_evidence"), ('file"; filename="a.pdf"', content)]:
        stream.write(f'--edge\r\nContent-Disposition: form-data; name="{name}\r\n\r\n'.encode())
        stream.write(value + b"\r\n")
    body, kind = stream.getvalue() + b"--edge--\r\n", "multipart/form-data; boundary=edge"
    file = ask(cluster, cluster.edge, "/v1/files", body, Content_Type=kind).json
    assert ask(cluster, cluster.edge, f"/v1/files/{file['id']}/contents").body == content
    # The refusal comes although the body never does.
    stranger = {"Authorization": "Bearer sk_test_x", "Content_Length": "1000"}
    assert ask(cluster, cluster.edge, "/v1/files", b"", **stranger).status == 401


def test_script_and_frames_come_from_the_edge_itself(cluster: EdgeCluster) -> None:
    edge = cluster.edge
    before = edge.counts(CALLS)
    assets = re.findall(r'"(/assets/[^"]+)"', ask(cluster, edge, "/v3/field").body.decode())
    assert assets
    for path in ["/v3/", "/v3/controller", "/v3/texts?locale=de", *assets]:
        assert ask(cluster, edge, path).body == cluster.get(path).body
    assert ask(cluster, edge, "/console/").error["code"] == "edge_no_console"
    assert edge.counts(CALLS) == before
    assert ask(cluster, edge, "/assets/fields.js?v=another").status == 200
    assert edge.counts(CALLS) != before
    assert ask(cluster, edge, "/docs").body == cluster.get("/docs").body


@pytest.mark.long
def test_customers_pay_on_the_page_and_in_the_field(cluster: EdgeCluster, browser: Browser) -> None:
    base, amount = cluster.edge.base, next_amount()
    v1 = cluster.client_at(base, retries=2).v1
    session = checkout.new_session(v1, amount)
    assert session.url.startswith(base)
    checkout.send_form(session.url)
    eventually(lambda: v1.checkout.sessions.retrieve(session.id).payment_status == "paid")
    assert cluster.movement(amount)["captured_amount"] == amount
    secret = v1.payment_intents.create({"amount": next_amount(), "currency": "usd"}).client_secret
    with shop_page(browser, base, cluster.description["publishable_key"]) as (shop, _):
        shop.open().mount("card")
        shop.fill("card")
        result = shop.run("stripe.confirmCardPayment(it, {payment_method: {card}})", secret)
    assert result["paymentIntent"]["status"] == "succeeded"


def test_requests_go_to_the_leader(cluster: EdgeCluster, lisbon: Edge) -> None:
    def reaches_leader() -> bool:
        leader, before = cluster.leader(), lisbon.counts(CALLS)
        for _ in range(5):
            ask(cluster, lisbon, "/v1/balance")
        return lisbon.counts(CALLS) == before | {leader: before.get(leader, 0) + 5}

    eventually(reaches_leader)
    shard = cluster.merchant_shard()
    other = next(name for name in cluster.names if name != shard["leader"])
    transfer = ["cluster", "transfer", shard["shard"], "--to", other]
    eventually(lambda: run(*transfer, "--dir", cluster.folder).returncode == 0)
    eventually(reaches_leader)


def test_the_front_door_refuses_strangers_at_the_edge(cluster: EdgeCluster, lisbon: Edge) -> None:
    def firewall(*arguments: object) -> Any:
        return must("firewall", *arguments, "--dir", cluster.folder)

    def refusal_here(source: str, path: str = PAYMENTS) -> int | None:
        before = lisbon.counts(ANSWERS).get("blocked")
        answer = wire.send(lisbon.base, "GET", path, None, {"X-Forwarded-For": source})
        return answer.status if lisbon.counts(ANSWERS).get("blocked") != before else None

    firewall("decoys", "plant", "path", "/old-admin", "--place", "wiki")
    rule = firewall("rules", "add", "Block if :ip_address: = '203.0.113.2'")["id"]
    firewall("rules", "enforce", rule)
    eventually(lambda: refusal_here("203.0.113.1", "/old-admin") == 403)
    assert ask(cluster, lisbon, "/v1/balance", X_Forwarded_For="203.0.113.1").status == 200
    eventually(lambda: refusal_here("203.0.113.2", "/v3/") == 403)
    firewall("lift", "203.0.113.1")
    eventually(lambda: refusal_here("203.0.113.1") is None)
    firewall("limits", "set", "address", 1)
    eventually(lambda: refusal_here("203.0.113.3") == 429)


@needs_link
def test_a_first_payment_saves_two_round_trips(cluster: EdgeCluster, tmp_path: Path) -> None:
    with slow_link.SlowLink(0.15) as link, distant_edge(cluster, tmp_path / "far", link) as edge:

        def round_trips(port: int) -> float:
            return first_payment_seconds(cluster, port) // link.round_trip

        assert round_trips(link.to(port_of(cluster.node["https"]))) >= 3
        # A busy machine can only add to the count.
        eventually(lambda: round_trips(port_of(edge.https)) == 1)


@needs_link
def test_a_lost_answer_repeats_a_read_and_no_change(cluster: EdgeCluster, tmp_path: Path) -> None:
    bare, keyed = card_payment(), card_payment()
    with (
        slow_link.SlowLink(0.002) as link,
        distant_edge(cluster, tmp_path / "cut", link) as edge,
        ThreadPoolExecutor() as threads,
    ):
        link.swallows_answers = lambda: True
        read = threads.submit(ask, cluster, edge, "/v1/balance")
        changes = {
            "false": threads.submit(ask, cluster, edge, PAYMENTS, bare),
            "true": threads.submit(ask, cluster, edge, PAYMENTS, keyed, Idempotency_Key="cut"),
        }
        eventually(lambda: cluster.movements(bare["amount"]) and cluster.movements(keyed["amount"]))
        link.drop_connections()
        link.swallows_answers = lambda: False
        for should_retry, change in changes.items():
            assert change.result().error["code"] == "edge_outcome_unknown"
            assert change.result().headers["stripe-should-retry"] == should_retry
        assert read.result().status == 200 or read.result().error["code"] == "edge_disconnected"
        eventually(lambda: ask(cluster, edge, PAYMENTS, keyed, Idempotency_Key="cut").status == 200)
    assert [len(cluster.movements(form["amount"])) for form in (bare, keyed)] == [1, 1]


def test_a_request_outlives_a_new_certificate_and_a_stop(
    cluster: EdgeCluster, tmp_path: Path
) -> None:
    authority, member = cluster.folder / "authority", cluster.folder / "eu-1.yaml"
    form, folder = card_payment(), tmp_path / "brief"
    with ThreadPoolExecutor() as threads, issued_edge(folder, authority, member) as edge:
        edge.await_members(3)
        must("edge", "issue", "brief", "--folder", authority, "--into", folder, "--renew")
        slow = threads.submit(ask, cluster, edge, PAYMENTS, form, Sunny_Fault="webhook-first")
        eventually(lambda: cluster.movements(form["amount"]))
        os.kill(edge.pid, signal.SIGHUP)
        eventually(lambda: (folder / "edge.log").read_text().count("member connected") >= 6)
    assert slow.result().json["status"] == "succeeded"


@pytest.mark.long
def test_shoppers_outlive_an_edge_and_a_member(cluster: EdgeCluster, lisbon: Edge) -> None:
    def strike() -> None:
        cluster.kill("edge-1", "eu-1")
        # Its file has no other living member.
        eventually(lambda: ask(cluster, lisbon, "/v1/balance").status == 200)

    while_shopping(
        cluster, ["edge-1", "edge-2"], strike, lambda: cluster.restart_all("eu-1", "edge-1")
    )
    lisbon.await_members(3)


def test_an_edge_without_members_says_so(cluster: EdgeCluster, tmp_path: Path) -> None:
    def adjust(settings: Settings) -> None:
        settings["cluster"]["nodes"] = [{"name": "gone", "address": "127.0.0.1:1"}]

    authority, member = cluster.folder / "authority", cluster.folder / "eu-1.yaml"
    with issued_edge(tmp_path / "alone", authority, member, adjust) as edge:
        answer = ask(cluster, edge, PAYMENTS, card_payment())
        assert (answer.status, answer.error["code"]) == (503, "edge_disconnected")
        status, _, text = read_page(edge.admin + "/healthz")
        assert status == 503 and "gone: the connection failed: refused" in text
        assert read_page(edge.admin + "/livez")[0] == read_page(edge.base + "/v3/")[0] == 200
    file = tmp_path / "alone/node.yaml"
    assert must("config", "check", file)["role"] == "edge"
    file.write_text(file.read_text().replace("jurisdiction: world", "jurisdiction: eu"))
    done = run("node", "--config", file)
    assert done.returncode == 78 and "jurisdiction/world" in done.stderr
