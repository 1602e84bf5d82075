"""Declines, blocks, subscriptions and credentials of 0.4.0 in version 26: `make upgrade`."""

import os
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from support.collection import Member, give_mandate
from support.debits import IBAN, intercepted, play
from support.demo import Demo
from support.links import Link
from support.money import Merchant, advance, operate
from support.processors import KINDS, ProcessorDemo, running_demo
from support.radar import COUNTRIES, attempt, rules
from support.waiting import eventually

pytestmark = pytest.mark.long

RELEASED = os.environ.get("SUNNY_RELEASED")


@pytest.fixture
def released(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Demo]:
    """Commands are the release's too, until `monkeypatch.undo()`."""
    monkeypatch.setenv("SUNNY_BIN", str(RELEASED))
    demo = Demo(tmp_path / "demo")
    try:
        yield demo.start()
    finally:
        demo.stop()


@pytest.mark.skipif(RELEASED is None, reason="make upgrade RELEASE=0.4.0 builds the release")
def test_refusals_and_renewals_outlast_the_upgrade(
    released: Demo, monkeypatch: pytest.MonkeyPatch
) -> None:
    def notices(customer: str) -> int:
        events = v1.events.list({"type": "invoice.upcoming", "limit": 100})
        return [it.data.object.customer for it in events].count(customer)

    def outcome(card: str, amount: int = 2500, **terms: Any) -> str:
        return attempt(store, amount, card, **terms).outcome.type

    eventually(lambda: released.metric("sunny_cluster_version") == 25)
    club, store = Merchant(released), Merchant(released)
    v1 = club.v1
    stolen, taken, poor, blocked, steady = members = [Member(v1, "visa") for _ in range(5)]
    for member in members:
        member.subscribe()
    # The release plans a retry after 04, and none after 43.
    for member, code in ((stolen, "43"), (taken, "04"), (poor, "51")):
        released.control(f"decline {code} count 1")
        assert member.renew().status == "open"
    rule = rules(club, "add", f"Block if :customer: = '{blocked.id}'")["id"]
    assert blocked.renew().status == "open"
    owed = [it.invoice().id for it in (poor, blocked)]
    # Without a test clock, and past the middle of its period.
    near = v1.customers.create({"source": "tok_visa"}).id
    v1.subscriptions.create({"customer": near, "items": [{"price": steady.price}]})
    operate(released, "clock", "advance", "13h")

    assert outcome("mastercard") == "authorized"
    fraud = store.pay(2500, COUNTRIES[21]).latest_charge
    store.v1.charges.update(fraud, {"fraud_details": {"user_report": "fraudulent"}})
    eventually(lambda: outcome(COUNTRIES[21]) == "blocked")
    tester, office = ({"radar_options": {"ip_address": it}} for it in ("203.0.113.5", "192.0.2.7"))
    released.control("decline 05 count 19")
    assert [outcome(it, **tester) for it in COUNTRIES[:20]][-2:] == ["issuer_declined", "blocked"]
    for country in COUNTRIES[:19]:
        club.pay(100, country, **office)
    assert attempt(club, 2500, COUNTRIES[19], **office).outcome.type == "blocked"

    monkeypatch.undo()
    released.restart_node()
    eventually(lambda: released.metric("sunny_cluster_version") == 26, within=60)
    stolen.renew()

    eventually(lambda: attempt(store, 2500, "visa").outcome.risk_level != "unknown")
    assert (outcome(COUNTRIES[21]), outcome(COUNTRIES[20], **tester)) == ("blocked", "blocked")
    assert club.pay(2500, COUNTRIES[20], **office).status == "succeeded"
    rules(store, "add", "Block if is_missing(:seconds_since_card_first_seen:)")
    assert (outcome("mastercard", **tester), outcome("discover")) == ("authorized", "blocked")

    eventually(lambda: notices(near), within=60)
    steady.renew()
    assert notices(steady.id) == 1
    rules(club, "remove", rule)
    # Each new leader looks for subscriptions without a notice.
    released.restart_node()
    for _ in range(3):
        for member in (stolen, taken, poor, blocked):
            member.renew()
    assert notices(near) == 1
    assert [v1.invoices.retrieve(it).status for it in owed] == ["paid", "paid"]
    assert [len(v1.charges.list({"customer": it.id}).data) for it in (stolen, taken)] == [2, 2]
    assert [it.invoice().collection_error.code for it in (stolen, taken)] == ["card_stopped"] * 2
    released.assert_reconciled()


@pytest.mark.skipif(RELEASED is None, reason="make upgrade RELEASE=0.4.0 builds the release")
def test_a_returned_debit_takes_back_the_releases_credit(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("SUNNY_BIN", str(RELEASED))
    demo = Demo(tmp_path / "demo")
    demo.shape += ["--processors", "sepa"]
    try:
        demo.start()
        eventually(lambda: demo.metric("sunny_cluster_version") == 25)
        v1 = Merchant(demo).v1
        member = Member(v1, currency="eur")
        give_mandate(member, IBAN)
        with intercepted(demo) as orders:
            member.subscribe()
        advance(demo, 8)
        eventually(lambda: member.invoice().status == "paid")
        item = member.read()["items"].data[0].id
        change = {"items": [{"id": item, "quantity": 0}], "proration_behavior": "always_invoice"}
        v1.subscriptions.update(member.subscription, change)
        # The credit is on an invoice far from the newest.
        member.renew()
        for _ in range(300):
            v1.invoices.create({"customer": member.id})
        assert v1.customers.retrieve(member.id).balance == -7700

        monkeypatch.undo()
        demo.restart_node()
        eventually(lambda: demo.metric("sunny_cluster_version") == 26, within=60)
        play(demo, orders[0], "decline")
        eventually(lambda: v1.customers.retrieve(member.id).balance == 0)
    finally:
        demo.stop()


@pytest.mark.skipif(RELEASED is None, reason="make upgrade RELEASE=0.4.0 builds the release")
@pytest.mark.parametrize("kind", KINDS)
def test_the_releases_credential_learns_its_account(
    kind: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("SUNNY_BIN", str(RELEASED))
    with running_demo(ProcessorDemo(tmp_path / "demo", f"{kind}:page")) as demo:
        eventually(lambda: demo.metric("sunny_cluster_version") == 25)
        link = Link(demo)
        subscription = link.subscribe(link.open_page())
        stored = link.listed()

        monkeypatch.undo()
        demo.restart_node()
        eventually(lambda: demo.metric("sunny_cluster_version") == 26, within=60)
        link.advance(subscription, "2d", "active")
        eventually(lambda: link.listed().get("processor_account") == link.own["name"])
        assert link.listed().items() >= stored.items()
        assert "saved cards depend" in link.set(link.other, code=64)
