"""Three countries pay one shop of the default demo, while its leader dies."""

import datetime
import json
from collections.abc import Iterator
from pathlib import Path

import pytest
from support import payers
from support.cluster import Cluster
from support.demo import address
from support.money import advance, breaks, operate
from support.waiting import eventually

pytestmark = pytest.mark.long

# Each is worth 100 euros.
SALES = {"pix": (62_000, "brl"), "sepa_debit": (10_000, "eur"), "mobile_money": (1_400_000, "kes")}


@pytest.fixture
def cluster(tmp_path: Path) -> Iterator[Cluster]:
    demo = Cluster(tmp_path / "demo")
    # Only the links that compete need a price.
    policy = tmp_path / "policy.yaml"
    policy.write_text("routing: {costs: [{link: acquirer-1}, {link: acquirer-2}]}")
    demo.shape = ["--routing", policy]
    try:
        demo.start()
        yield demo
    finally:
        demo.stop()


def test_three_links_are_paid_while_a_node_dies_and_paid_out_in_euros(
    cluster: Cluster, tmp_path: Path
) -> None:
    today = datetime.datetime.now(datetime.UTC)
    (tmp_path / "ecb.csv").write_text(f"Date, USD, BRL, \n{today:%d %B %Y}, 1.1, 6.2, \n")
    pack = tmp_path / "rates.pack"
    operate(cluster, "rates", "pack", tmp_path / "ecb.csv", "--rate", "kes=140", "--to", pack)
    operate(cluster, "packs", "install", pack)
    merchant = cluster.client.v1.accounts.retrieve_current().id
    eventually(
        lambda: operate(cluster, "merchants", "update", merchant, "--settlement-currencies", "eur")
    )
    pages = []
    for method, (amount, currency) in SALES.items():
        price = ["--name", "Tea", "--amount", amount, "--currency", currency]
        link = operate(cluster, "payment-links", "create", *price)
        pages.append(payers.begin(link["url"], method))

    leader = cluster.leader()
    other = next(address(node["http"]) for node in cluster.nodes if node["id"] != leader)
    cluster.kill(leader)
    for page in pages:
        payers.play(page, "pay", other)
    eventually(
        lambda: all("Payment received" in payers.shown(page, other) for page in pages), within=60
    )
    cluster.restart_all(leader)

    v1 = cluster.client.v1
    advance(cluster, 2)
    eventually(lambda: not any(it.amount for it in v1.balance.retrieve().pending))
    advance(cluster, 3)
    for charge in v1.charges.list({"expand": ["data.balance_transaction"]}):
        booked = charge.balance_transaction
        if charge.payment_method_details.type != "card":
            assert (charge.amount, charge.currency) == SALES[charge.payment_method_details.type]
            assert (booked.amount, booked.currency) == (10_000, "eur")
    earned = [it.net for it in v1.balance_transactions.list() if it.type != "payout"]
    payouts = v1.payouts.list().data
    # The fourth is the card by which the leader was found.
    assert len(earned) == 4
    assert {(it.currency, it.status) for it in payouts} == {("eur", "paid")}
    assert sum(it.amount for it in payouts) == sum(earned)

    done = cluster.reconcile("--output", "json", timeout=90)
    assert done.returncode == 0, done.stdout
    flows = {it["currency"]: it for it in json.loads(done.stdout)["flows"]}
    for amount, currency in SALES.values():
        assert flows[currency]["settled_in_ledger"] == amount
        assert flows[currency]["settled_by_acquirers"] == amount
    assert (flows["brl"]["converted"], flows["kes"]["converted"]) == (62_000, 1_400_000)
    assert breaks(cluster) == []
