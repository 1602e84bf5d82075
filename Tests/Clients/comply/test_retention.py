"""Retention periods and legal holds: what goes, what stays, and the books afterwards."""

from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import pytest
import requests
import stripe
from playwright.sync_api import expect
from support.browser import inspect, running_browser, visitor
from support.checkout import new_session, send_form
from support.demo import Demo, address, run
from support.jurisdictions import TwoJurisdictions
from support.lake import export, present
from support.money import PDF, Merchant, advance, operate
from support.operator_console import running_console
from support.processor_books import settle
from support.processors import ProcessorDemo, running_demo
from support.reports import BALANCE, rows_of
from support.retention import HOLDS, RETENTION, age, keep, stop_files, swept
from support.site import Site, SiteCluster, must, refused
from support.uploads import download, upload
from support.waiting import eventually

USAGE = 64


def funds(cluster: SiteCluster) -> int:
    found = cluster.v1.balance.retrieve()
    return sum(it.amount for it in found.pending + found.available)


def starting_balance(cluster: SiteCluster) -> int:
    """Of a report that begins at the present."""
    reporting = cluster.v1.reporting
    kind = reporting.report_types.retrieve(BALANCE)
    interval = {"interval_start": kind.data_available_start - 1}
    interval["interval_end"] = kind.data_available_end
    with pytest.raises(stripe.InvalidRequestError, match="retention period"):
        reporting.report_runs.create({"report_type": BALANCE, "parameters": interval})
    interval["interval_start"] = kind.data_available_end - 1
    run = reporting.report_runs.create({"report_type": BALANCE, "parameters": interval})
    file = eventually(lambda: reporting.report_runs.retrieve(run.id).result, within=60)
    url = f"{cluster.base}/v1/files/{file.id}/contents"
    first = rows_of(requests.get(url, auth=(cluster.key, ""), timeout=60).text)[0]
    return int(first["net_amount"].replace(".", ""))


@pytest.mark.long
def test_a_period_removes_old_payments_and_the_ledger_still_balances(site: Site) -> None:
    cluster = SiteCluster(site).start()
    v1, asked = cluster.v1, cluster.asked
    old, held = cluster.pay(1000), cluster.pay(2000)
    v1.refunds.create({"payment_intent": old.id, "amount": 300})
    with pytest.raises(stripe.CardError):
        cluster.pay(3000, "chargeDeclined")
    must("clock", "advance", "3d", *asked)
    eventually(lambda: [it.status for it in v1.payouts.list()] == ["paid"], within=60)
    cluster.pay(4000, "createDispute")
    eventually(lambda: v1.disputes.list().data)
    flows = must(*cluster.reconcile)["flows"]
    stop_files(site)
    balance = funds(cluster)
    assert len(v1.payment_intents.search({"query": "currency:'usd'"}).data) == 4

    age(*asked)

    def overdue() -> list[str]:
        return [it["id"] for it in must("settlement", "breaks", *asked)]

    # Without files, the disputed payment is never settled, and its dispute never decided.
    eventually(lambda: len(overdue()) == 2, within=60)
    for name in overdue():
        must("settlement", "resolve", name, "--note", "it stays open", *asked)
    must(*HOLDS, "place", held.id, "--matter", "case-1", *asked)
    # Two payments, their cards, and the payout.
    expected = {"removed": 5, "erased": 0, "open": 1, "held": 1}
    assert must(*RETENTION, "preview", "payments", 540, *asked) == expected
    assert "--yes" in refused(USAGE, *RETENTION, "set", "payments", 540, *asked)
    assert keep(cluster, "payments", 700)["removed"] == 0
    assert len(cluster.payments()) == 4
    day = datetime.fromtimestamp(old.created, UTC)
    month = ["--month", f"{day:%Y-%m}", "--mode", "test"]
    books = must("books", "balance", *month, *asked)
    assert books["has_ended"] and books["rows"]
    journal = ["books", "journal", *month, "--into", site.folder / "journal.csv"]
    written = must(*journal, *asked)
    keep(cluster, "payments", 540)
    assert 'sunny_retention_objects_total{outcome="removed"} 5' in cluster.read("/metrics")

    def check(it: SiteCluster) -> None:
        assert sorted(it.payments()) == [2000, 4000]
        assert sorted(charge.amount for charge in it.v1.charges.list()) == [2000, 4000]
        assert it.v1.refunds.list().data == it.v1.payouts.list().data == []
        eventually(lambda: len(it.v1.payment_intents.search({"query": "currency:'usd'"}).data) == 2)
        assert it.v1.events.list({"limit": 100}).object == "list"
        with pytest.raises(stripe.InvalidRequestError, match="No such"):
            it.v1.payment_methods.retrieve(old.payment_method)
        assert it.v1.payment_methods.retrieve(held.payment_method).card.fingerprint
        assert funds(it) == starting_balance(it) == balance
        assert must(*it.reconcile)["flows"] == flows
        assert must("books", "balance", *month, *it.asked) == books
        assert must(*journal, *it.asked) == written, "the hold keeps the journal"

    check(cluster)
    form = ["1099-k", 2024, "--test", "--into", site.folder / "forms.csv", *asked]
    assert "retention has removed" in refused(78, "compliance", "report", *form)

    # Acquirer and bank still know what was removed, which a restore must not book again.
    backup = cluster.back_up()
    must(*HOLDS, "place", held.id, "--matter", "case-2", *asked)
    must(*HOLDS, "release", held.id, "--matter", "case-1", *asked)
    keep(cluster, "payments", 541)
    cluster.back_up()
    cluster.kill(*cluster.names)
    copy = SiteCluster(site, like=cluster).restore("--backup", backup)
    report = must(*copy.reconcile, "--adopt")
    assert (report["payments"], report["payouts"]) == (0, 0)
    (hold,) = must(*HOLDS, "list", *copy.asked)["holds"]
    assert (hold["subject"], hold["matter"], hold["placed_by"]) == (held.id, "case-2", "anna")
    assert swept(*copy.asked)["periods"][0]["days"] == 541
    check(copy)

    must(*HOLDS, "release", held.id, "--matter", "case-2", *copy.asked)
    swept(*copy.asked)
    assert "retention has removed" in refused(USAGE, *journal, *copy.asked)
    assert must("books", "balance", *month, *copy.asked) == books


@pytest.mark.long
def test_each_kind_of_personal_data_goes_by_its_own_period(site: Site) -> None:
    cluster = SiteCluster(site).start()
    v1, asked = cluster.v1, cluster.asked
    gone, held, loyal = (v1.customers.create({"name": name}).id for name in ("Ada", "Bo", "Cy"))
    kept = {
        it: v1.payment_methods.attach("pm_card_visa", {"customer": it}).id
        for it in (gone, held, loyal)
    }
    for amount, it in enumerate(kept, 1000):
        cluster.pay(amount, customer=it, payment_method=kept[it], description="private")
    guest, reused = cluster.pay(2000, description="private"), cluster.pay(2001)
    setup = v1.setup_intents.create(
        {"payment_method": "pm_card_visa", "confirm": True, "description": "private"}
    )
    session = new_session(v1, 3000)
    send_form(session.url)
    must("clock", "advance", "1d", *asked)
    stop_files(site)
    age(*asked)
    later = {"amount": 4000, "currency": "usd", "description": "new"}
    v1.payment_intents.create({**later, "customer": loyal, "payment_method": reused.payment_method})
    must(*HOLDS, "place", held, "--matter", "case", *asked)

    def whole(*methods: Any) -> list[bool]:
        return [bool(v1.payment_methods.retrieve(it).card.fingerprint) for it in methods]

    def described() -> list[int]:
        return sorted(amount for amount, it in cluster.payments().items() if it.description)

    keep(cluster, "guest_cards", 4)
    assert whole(guest.payment_method, reused.payment_method, kept[gone]) == [False, True, True]
    assert described() == [1000, 1001, 1002, 2000, 4000]
    assert "@" in str(v1.checkout.sessions.retrieve(session.id))

    keep(cluster, "personal_data", 540)
    assert described() == [1001, 4000]
    assert v1.setup_intents.retrieve(setup.id).description is None
    assert "@" not in str(v1.checkout.sessions.retrieve(session.id))
    assert len(v1.customers.list().data) == 3

    keep(cluster, "customers", 540)
    assert {it.id for it in v1.customers.list()} == {held, loyal}
    assert whole(*kept.values()) == [False, True, True]

    keep(cluster, "payments", 540)
    assert sorted(cluster.payments()) == [1001, 4000]
    assert v1.setup_intents.list().data == []
    eventually(lambda: v1.checkout.sessions.list().data == [])
    with pytest.raises(stripe.InvalidRequestError, match="No such"):
        v1.customers.retrieve(gone)

    with running_console(*asked) as console, running_browser() as browser, visitor(browser) as page:
        page.goto(console.invite())
        page.get_by_role("link", name="Compliance").click()
        expect(page.get_by_role("row", name="guest_cards")).to_contain_text("4 days")
        expect(page.get_by_role("row", name=held)).to_contain_text("case")
        inspect(page, "retention")

    must(*HOLDS, "release", held, "--matter", "case", *asked)
    swept(*asked)
    assert (list(cluster.payments()), [it.id for it in v1.customers.list()]) == ([4000], [loyal])


@pytest.mark.long
def test_a_period_shorter_than_a_dispute_is_refused(site: Site) -> None:
    cluster = SiteCluster(site).start()
    asked = cluster.asked
    must(*RETENTION, "set", "payments", 600, *asked)
    stranger = "cus_" + cluster.pay(1000).id.removeprefix("pi_")
    for reason, *command in [
        ("540 days (a dispute", *RETENTION, "set", "payments", 539, "--yes"),
        ("540 days (a dispute", *RETENTION, "preview", "personal_data", 30),
        ("at least 1 days", *RETENTION, "set", "guest_cards", 0),
        ("up to 36500", *RETENTION, "set", "payments", 2**62),
        ("cannot exceed that of payments", *RETENTION, "set", "customers", 601),
        ("the kinds of data are", *RETENTION, "unset", "<b>"),
        ("one of the jurisdictions", *RETENTION, "unset", "payments", "--jurisdiction", "moon"),
        ("name a merchant", *HOLDS, "place", "pm_1", "--matter", "a"),
        ("name the matter", *HOLDS, "place", stranger, "--matter", "a b"),
        ("there is no", *HOLDS, "place", stranger, "--matter", "a"),
        ("is not held", *HOLDS, "release", stranger, "--matter", "a"),
    ]:
        assert reason in refused(USAGE, *command, *asked)
    unsigned = address(cluster.nodes[0]["admin"]) + "/admin/retention/unset?kind=payments"
    assert requests.post(unsigned, timeout=60).status_code == 401

    # A pack's minimum also overrides a period that was set before it.
    for step in ("install", "promote"):
        must("compliance", "packs", step, "eea", *asked)
    assert "2015/2366" in refused(USAGE, *RETENTION, "set", "payments", 600, *asked)
    must("clock", "advance", "1d", *asked)
    stop_files(site)
    for _ in range(2):
        age(*asked)
    assert "at least 1827 days" in swept(*asked)["periods"][0]["problem"]
    assert len(cluster.payments()) == 1
    must(*RETENTION, "unset", "payments", *asked)
    assert "1827" in run(*RETENTION, "show", *asked).stdout
    assert "days" not in swept(*asked)["periods"][0]


@pytest.mark.long
def test_a_processors_books_reconcile_without_removed_payments(tmp_path: Path) -> None:
    demo = ProcessorDemo(tmp_path / "demo", "stripe")
    with running_demo(demo):
        asked = ("--dir", demo.folder)
        shop, held = Merchant(demo, "manual"), Merchant(demo, "manual")
        lake = (*asked, "--to", tmp_path / "lake")
        export(*lake)
        shop.pay(1000)
        kept = held.pay(2000)
        settle(demo, demo.processor("stripe"))
        demo.assert_reconciled()
        eventually(lambda: operate(demo, *HOLDS, "place", held.id, "--matter", "case"), within=60)
        operate(demo, *RETENTION, "set", "payments", 540)
        assert run("demo", "kill", demo.description["bank"]["id"], *asked).returncode == 0
        age(*asked)
        swept(*asked)
        assert [len(it.v1.payment_intents.list().data) for it in (shop, held)] == [0, 1]
        assert shop.balance() == (0, 970)
        # The log of changes still names the removed payment.
        assert list(present(export(*lake) / "charges")) == [kept.latest_charge]
        demo.assert_reconciled()


@pytest.mark.long
def test_a_period_holds_in_its_own_jurisdiction(tmp_path: Path) -> None:
    cluster = TwoJurisdictions(tmp_path)
    try:
        cluster.start()
        asked = ["--config", cluster.shop / cluster.abroad / "node.yaml"]
        asked += ["--operator", cluster.reader()]
        eventually(lambda: must("cluster", "version", "--raise", *asked))
        eventually(lambda: must(*RETENTION, "show", *asked)["jurisdictions"], within=60)
        payments = cluster.client(cluster.home).v1.payment_intents
        payments.create({"amount": 1000, "currency": "usd"})
        age(*asked)
        order = [*RETENTION, "set", "payments", 540, "--yes", *asked]
        assert "eu, world" in refused(USAGE, *order)

        def is_at_rest() -> bool:
            places = must(*RETENTION, "show", *asked)["jurisdictions"]
            return not any(it["is_sweeping"] for it in places)

        for node, left in [(cluster.abroad, 1), (cluster.home, 0)]:
            must(*order, "--jurisdiction", "eu" if node == "eu-1" else "world")
            eventually(is_at_rest, within=60)
            assert len(payments.list().data) == left
    finally:
        cluster.stop()


def test_a_hold_keeps_the_evidence_of_a_closed_dispute(tmp_path: Path) -> None:
    demo = Demo(tmp_path / "demo").start()
    try:
        shop = Merchant(demo, "manual")
        dispute, file = shop.disputed(2000), upload(shop, PDF)
        hold = (dispute.payment_intent, "--matter", "case")
        eventually(lambda: operate(demo, *HOLDS, "place", *hold), within=60)
        shop.v1.disputes.update(dispute.id, {"evidence": {"receipt": file.id}, "submit": False})
        shop.answer(dispute, "winning_evidence", "won")
        advance(demo, 2)
        assert download(shop, file).status == 200
        operate(demo, *HOLDS, "release", *hold)
        advance(demo, 2)
        eventually(lambda: download(shop, file).status == 404)
    finally:
        demo.stop()
