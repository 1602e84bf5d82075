"""The books of Stripe and Adyen: settlement, disputes, who gets the money, and a restore."""

import io
import json
import os
import re
import threading
from collections.abc import Iterator
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

import pytest
import stripe
from support.cluster import pay
from support.demo import binary, run
from support.money import DISPUTE_FEE, PDF, Merchant, advance, breaks, operate
from support.processor_books import account, cluster_at, settle
from support.processors import (
    ACCOUNTS,
    KINDS,
    ONLY,
    Processor,
    ProcessorDemo,
    notify,
    running_demo,
    running_processor,
)
from support.site import Site, SiteCluster, must, refused
from support.waiting import eventually

RELEASED = os.environ.get("SUNNY_RELEASED")

POLICY = """
routing:
  strategy: ordered
  rules:
    - {name: stripe, currency: [usd], links: [acquirer-1]}
    - {name: adyen, currency: [eur], links: [acquirer-2]}
    - {name: own, currency: [chf], links: [acquirer-3]}
"""


@pytest.fixture(scope="module")
def demo(tmp_path_factory: pytest.TempPathFactory) -> Iterator[ProcessorDemo]:
    folder = tmp_path_factory.mktemp("books")
    (folder / "policy.yaml").write_text(POLICY)
    made = ProcessorDemo(folder / "demo", "stripe,adyen,stripe:merchant", nodes=3)
    made.shape += ["--routing", folder / "policy.yaml"]
    with running_demo(made):
        yield made


@pytest.mark.parametrize("kind", KINDS)
def test_a_batch_settles_its_payments_and_accounts_for_the_rest(
    demo: ProcessorDemo, kind: str
) -> None:
    shop, processor, currency = Merchant(demo, "manual"), demo.processor(kind), ONLY[kind]
    sale = shop.pay(10_000, currency=currency)
    refund = shop.v1.refunds.create({"payment_intent": sale.id, "amount": 2000})
    eventually(lambda: shop.v1.refunds.retrieve(refund.id).status == "succeeded")
    assert shop.balance(currency) == (7970, 0)

    [sums] = settle(demo, processor)["sums"]
    assert shop.balance(currency) == (0, 7970)
    assert sums["fees"] >= 160 and sums["unexplained"] == 0
    assert sums["payments"] == sums["fees"] + sums["reserve"] + sums["carried"] + sums["paid_out"]
    assert processor.id in demo.tell("settlement", "list")
    demo.assert_reconciled()


@pytest.mark.parametrize("notices", ["reset", "notices never"])
@pytest.mark.parametrize("kind", KINDS)
def test_a_capture_and_two_refunds_in_the_dashboard_are_adopted(
    demo: ProcessorDemo, kind: str, notices: str
) -> None:
    shop, processor, currency = Merchant(demo, "manual"), demo.processor(kind), ONLY[kind]
    hold = shop.pay(9000, currency=currency, capture_method="manual")
    processor.control(notices)
    try:
        processor.control("capture 8000")
        for _ in range(2):
            processor.control("refund 1500")
        if notices == "reset":
            eventually(lambda: len(shop.v1.refunds.list().data) == 2, what="the notices are taken")
        settle(demo, processor)
    finally:
        processor.control("reset")
    assert shop.balance(currency) == (0, 4970)
    assert shop.v1.payment_intents.retrieve(hold.id).amount_received == 8000
    assert [(it.amount, it.status) for it in shop.v1.refunds.list()] == [(1500, "succeeded")] * 2
    assert shop.events("payment_intent.succeeded") == ["payment_intent.succeeded"]
    assert shop.events("charge.refunded") == ["charge.refunded"] * 2
    eventually(lambda: all(it["subject"] != hold.id for it in breaks(demo)))


@pytest.mark.parametrize("kind, act", [("stripe", "expire"), ("adyen", "cancel")])
def test_a_hold_that_the_processor_ends_is_not_captured(
    demo: ProcessorDemo, kind: str, act: str
) -> None:
    shop = Merchant(demo, "manual")
    hold = shop.pay(9100, currency=ONLY[kind], capture_method="manual")
    demo.processor(kind).control(act)
    eventually(lambda: shop.events("payment_intent.canceled"))
    with pytest.raises(stripe.InvalidRequestError, match="canceled"):
        shop.v1.payment_intents.capture(hold.id)
    assert shop.events("payment_intent.succeeded") == []


def test_a_refund_that_overtakes_its_capture_is_adopted_with_it(demo: ProcessorDemo) -> None:
    shop, processor = Merchant(demo, "manual"), demo.processor("stripe")
    hold = shop.pay(9300, capture_method="manual")
    # In one write, so that the fault always ends before the capture is journaled.
    processor.control("notices never\ncapture\nreset")
    processor.control("refund 700")
    [found] = eventually(lambda: [it for it in breaks(demo) if it["subject"] == hold.id])
    assert found["amount"] == -700
    held = processor.lines(9300)[0]
    intent = {
        "id": held.payment,
        "object": "payment_intent",
        "status": "succeeded",
        "capture_method": "manual",
        "amount_received": 9300,
        "currency": "usd",
        "metadata": {"sunny_reference": held.reference},
    }
    event = {"type": "payment_intent.succeeded", "livemode": False, "data": {"object": intent}}
    secret = processor.accounts[0]["notice_secret"]
    assert notify(demo.node, json.dumps(event).encode(), secret) == (200, None)
    eventually(lambda: [it.amount for it in shop.v1.refunds.list()] == [700])
    eventually(lambda: all(it["subject"] != hold.id for it in breaks(demo)))
    settle(demo, processor)
    assert shop.balance() == (0, 8570)


def test_a_line_that_comes_too_early_is_booked_later(demo: ProcessorDemo) -> None:
    shop, adyen = Merchant(demo, "manual"), demo.processor("adyen")
    sale = shop.pay(9200, currency="eur")
    eventually(lambda: shop.balance("eur") == (9170, 0))
    adyen.control("notices never")
    try:
        # The first refund has come back, and its return is read after the second refund.
        for act in ("refund", "return", "refund"):
            adyen.control(act)
        settle(demo, adyen)
    finally:
        adyen.control("reset")
    eventually(lambda: shop.balance("eur") == (0, -30), what="the second refund is booked")
    assert [it.status for it in shop.v1.refunds.list()] == ["succeeded", "failed"]
    assert all(it["subject"] != sale.id for it in breaks(demo))
    ended = [it["id"] for it in breaks(demo, "--all")]
    assert any(it.startswith(f"{sale.id}:refunded-") for it in ended)
    assert [it["unexplained"] for it in account(demo, adyen.id)["sums"]] == [0]


def test_reconcile_does_not_call_different_sums_the_same(demo: ProcessorDemo) -> None:
    Merchant(demo, "manual").pay(2700, currency="eur")
    said = demo.tell("reconcile", "--wait", "60")
    assert re.search(r"eur +captured: theirs - ours +-2700 +in no file or batch yet", said)
    assert "The sums differ as listed above" in said
    settle(demo, demo.processor("adyen"))


def test_the_report_covers_lost_notifications(demo: ProcessorDemo) -> None:
    shop, adyen = Merchant(demo, "manual"), demo.processor("adyen")
    adyen.control("notices never")
    try:
        sale = shop.pay(3100, currency="eur")
        refund = shop.v1.refunds.create({"payment_intent": sale.id, "amount": 1000})
        settle(demo, adyen)
        # The refund has waited behind the capture.
        eventually(lambda: ("refund", 1000) in adyen.story(3100))
        assert shop.v1.refunds.retrieve(refund.id).status == "pending"
        settle(demo, adyen)
    finally:
        adyen.control("reset")
    assert shop.v1.refunds.retrieve(refund.id).status == "succeeded"
    assert shop.balance("eur") == (0, 2070)


def test_a_capture_that_nothing_confirms_becomes_a_break(tmp_path: Path) -> None:
    demo = ProcessorDemo(tmp_path / "demo", "adyen")
    try:
        demo.start()
        demo.processor("adyen").control("notices never")
        demo.processor("adyen").control("refuse advice 05")
        sale = Merchant(demo, "manual").pay(3200, currency="eur")
        assert breaks(demo) == []
        advance(demo, 6)
        [found] = eventually(lambda: breaks(demo))
        assert (found["kind"], found["subject"]) == ("missing_with_them", sale.id)
    finally:
        demo.stop()


@pytest.mark.parametrize("faults", [["503 advice"], ["notices never", "refuse advice 05"]])
def test_a_refund_that_nothing_confirms_becomes_a_break(tmp_path: Path, faults: list[str]) -> None:
    demo = ProcessorDemo(tmp_path / "demo", "adyen")
    try:
        demo.start()
        shop, adyen = Merchant(demo, "manual"), demo.processor("adyen")
        sale = shop.pay(3300, currency="eur")
        eventually(lambda: shop.balance("eur") == (3270, 0))
        for fault in faults:
            adyen.control(fault)
        shop.v1.refunds.create({"payment_intent": sale.id, "amount": 700})
        assert breaks(demo) == []
        demo.tell("clock", "advance", "6d")
        [found] = eventually(lambda: breaks(demo))
        assert (found["kind"], found["subject"]) == ("missing_with_them", sale.id)
        assert "refund of 700" in found["detail"]

        assert (found["difference"], found["actions"][0]) == (700, "fail")
        for _ in range(2):
            operate(demo, "settlement", "fail", found["id"], "--note", "they have none")
        assert [it.status for it in shop.v1.refunds.list()] == ["failed"]
        assert sum(shop.balance("eur")) == 3270
        assert found["id"] not in [it["id"] for it in breaks(demo)]
    finally:
        demo.stop()


def test_a_merchants_own_secret_does_not_reach_the_link_of_a_fallback(tmp_path: Path) -> None:
    policy = "routing: {strategy: ordered}\n"
    demo = ProcessorDemo(tmp_path / "demo", "stripe:merchant,stripe").steered(policy)
    with running_demo(demo):
        v1, (own, gateways) = demo.client.v1, demo.processors
        own.control("decline 96 count 1")
        sale = pay(demo.client)
        refund = v1.refunds.create({"payment_intent": sale.id})
        assert refund.status == "succeeded"

        def reference(processor: Processor, target: str) -> str:
            [call] = [it for it in processor.traffic("call") if it.target == target and it.request]
            return re.findall(r"reference%5D=(\w{26})", call.request)[0]

        declined, paid_back = (
            reference(own, "/v1/payment_intents"),
            reference(gateways, "/v1/refunds"),
        )
        forged = {"sunny_reference": declined[:12] + paid_back[12:]}
        failed = {"object": "refund", "status": "failed", "metadata": forged}
        body = {
            "object": "event",
            "type": "refund.failed",
            "livemode": False,
            "data": {"object": failed},
        }
        path = f"{own.id}/{v1.accounts.retrieve_current().id}"
        secret = own.accounts[0]["notice_secret"]
        assert notify(demo.node, json.dumps(body).encode(), secret, path) == (200, None)
        assert v1.refunds.retrieve(refund.id).status == "succeeded"


@pytest.mark.long
def test_an_unused_copy_of_a_merchants_key_is_not_read_as_the_gateways(tmp_path: Path) -> None:
    with running_demo(ProcessorDemo(tmp_path / "demo", "stripe:merchant")) as demo:
        processor, secrets = demo.processor("stripe"), tmp_path / "stripe.env"
        secrets.write_text(f"api_key={processor.accounts[0]['api_key']}")
        demo.tell("links", "credentials", "set", processor.id, "--file", secrets)
        pay(demo.client)
        demo.assert_reconciled()
        settle(demo, processor, f"{processor.id}/{demo.client.v1.accounts.retrieve_current().id}")
        assert (account(demo, processor.id)["read_through"], breaks(demo)) == (0, [])


@pytest.mark.long
def test_an_account_that_changes_its_payee_settles_each_payment_once(
    site: Site, tmp_path: Path
) -> None:
    with running_processor("stripe", tmp_path / "stripe") as processor:
        cluster = cluster_at(site, processor)
        merchant = cluster.v1.accounts.retrieve_current().id
        own = ["--merchant", merchant, "--file", site.folder / "stripe.env"]
        must("links", "credentials", "set", "stripe", *own, *cluster.asked)

        def sell(amount: int) -> None:
            """A sale is answered before its capture, and a batch has only what is captured."""
            cluster.pay(amount)
            eventually(lambda: "capture" in [line.kind for line in processor.lines(amount)])

        sell(5000)
        [file], [link] = cluster.files, cluster.sections["links"]
        cluster.kill(*cluster.names)
        cluster.configure(file, links=[link | {"paid_to": "merchant"}])
        cluster.start()
        sell(7000)
        processor.control("settle")

        def settled() -> dict[str, int]:
            listed = must("settlement", "list", *cluster.asked).get("accounts", [])
            return {it["name"]: sums["payments"] for it in listed for sums in it["sums"]}

        eventually(lambda: settled() == {"stripe": 5000, f"stripe/{merchant}": 7000})
        processor.control("dispute")
        eventually(lambda: cluster.v1.disputes.list().data)
        sell(20_000)
        processor.control("settle")
        listing = partial(must, "settlement", "list", *cluster.asked)
        eventually(lambda: [it["read_through"] for it in listing()["accounts"]] == [2, 2])
        both = [sums for it in listing()["accounts"] for sums in it["sums"]]
        assert sum(it["fees"] + it["paid_out"] for it in both) == sum(settled().values()), both
        assert [sum(it[name] for it in both) for name in ("carried", "unexplained")] == [0, 0]
        assert must("settlement", "breaks", *cluster.asked) == []
        must("reconcile", *cluster.asked)


def test_reconcile_names_the_payments_that_it_cannot_compare(tmp_path: Path) -> None:
    demo = ProcessorDemo(tmp_path / "demo", "stripe")
    try:
        sale = pay(demo.start().client)
        demo.tell("links", "credentials", "remove", "acquirer-1")
        said = refused(75, "reconcile", "--dir", demo.folder, "--wait", 0)
        assert sale.id in said and "acquirer-1 has no credential" in said
    finally:
        demo.stop()


@pytest.mark.parametrize("kind", KINDS)
def test_a_dispute_comes_in_and_its_evidence_goes_out(demo: ProcessorDemo, kind: str) -> None:
    shop, processor, currency = Merchant(demo, "manual"), demo.processor(kind), ONLY[kind]
    sale = shop.pay(5000, currency=currency)
    eventually(lambda: shop.balance(currency) == (4970, 0))
    processor.control("dispute")
    [dispute] = eventually(lambda: shop.v1.disputes.list({"payment_intent": sale.id}).data)
    assert shop.balance(currency) == (4970, -5000 - DISPUTE_FEE)

    # Larger than an order on the peer wire.
    receipt = io.BytesIO(PDF + b"x" * 200_000)
    receipt.name = "receipt.pdf"
    file = shop.v1.files.create({"purpose": "dispute_evidence", "file": receipt})
    evidence = {"uncategorized_text": "winning_evidence", "receipt": file.id}
    shop.v1.disputes.update(dispute.id, {"evidence": evidence})
    eventually(lambda: shop.v1.disputes.retrieve(dispute.id).status == "won")
    settle(demo, processor)
    assert len(shop.v1.disputes.list().data) == 1
    assert shop.balance(currency) == (0, 4970 - DISPUTE_FEE)
    assert breaks(demo) == []


@pytest.mark.long
@pytest.mark.parametrize("kind", ["stripe", "stripe:merchant", "adyen"])
def test_an_operator_wins_an_accepted_dispute_by_its_line(tmp_path: Path, kind: str) -> None:
    with running_demo(ProcessorDemo(tmp_path / "demo", kind)) as demo:
        v1, [processor] = demo.client.v1, demo.processors
        name = processor.id + (f"/{v1.accounts.retrieve_current().id}" if ":" in kind else "")

        def balance() -> int:
            funds = v1.balance.retrieve()
            return sum(it.amount for it in funds.available + funds.pending)

        pay(demo.client, amount=5000)
        processor.await_lines("capture", 5000)
        processor.control("dispute")
        [dispute] = eventually(lambda: v1.disputes.list().data)
        assert v1.disputes.close(dispute.id).status == "lost"
        before = balance()
        assert processor.control("reverse-dispute")[0].endswith("count 1")
        processor.await_notices()
        # Only its report tells of Adyen's win.
        notices = breaks(demo)
        assert [it["actions"] for it in notices] == ([] if kind == "adyen" else [["resolve"]])
        for notice in notices:
            operate(demo, "settlement", "resolve", notice["id"], "--note", "see its line")
        settle(demo, processor, name)
        [line] = breaks(demo)
        operate(demo, "settlement", "charge", line["id"], "--note", "withdrawn")
        assert v1.disputes.retrieve(dispute.id).status == "won"
        assert (balance() - before, breaks(demo)) == (0 if ":" in kind else 5000, [])
        operate(demo, "reconcile")


def test_a_capture_that_fails_late_is_booked_back(demo: ProcessorDemo) -> None:
    shop, adyen = Merchant(demo, "manual"), demo.processor("adyen")
    sale = shop.pay(4200, currency="eur")
    eventually(lambda: shop.balance("eur") == (4170, 0))
    adyen.control("fail-captures")
    eventually(lambda: shop.v1.payment_intents.retrieve(sale.id).status == "canceled")
    assert shop.balance("eur") == (0, 0)
    assert [it.net for it in shop.transactions()] == [-4170, 4170]
    assert "charge.failed" in shop.events("charge.*")
    [found] = breaks(demo)
    assert (found["kind"], found["subject"]) == ("state", sale.id)
    operate(demo, "settlement", "resolve", found["id"], "--note", "the shop knows")


def test_the_customer_owes_an_invoice_whose_capture_fails_late(demo: ProcessorDemo) -> None:
    shop = Merchant(demo, "manual")
    v1, customer = shop.v1, shop.v1.customers.create().id
    card = v1.payment_methods.attach("pm_card_visa", {"customer": customer}).id
    form = {"customer": customer, "currency": "eur", "default_payment_method": card}
    first = v1.invoices.create(form).id
    item = {"customer": customer, "currency": "eur", "amount": 4200, "invoice": first}
    v1.invoice_items.create(item)
    number = v1.invoices.pay(first).number
    eventually(lambda: shop.balance("eur") == (4170, 0))
    demo.processor("adyen").control("fail-captures")
    [found] = eventually(lambda: breaks(demo))
    operate(demo, "settlement", "resolve", found["id"], "--note", "the shop knows")
    [debt] = v1.customers.balance_transactions.list(customer).data
    assert (debt.type, debt.amount, debt.invoice) == ("adjustment", 4200, first)
    assert debt.description == f"Failed payment of invoice {number}"
    assert v1.invoices.retrieve(first).status == "paid"
    assert v1.invoices.pay(v1.invoices.create(form).id).amount_paid == 4200
    assert v1.customers.retrieve(customer).balance == 0
    eventually(lambda: shop.balance("eur") == (4170, 0))


def test_money_that_the_processor_pays_the_merchant_is_never_paid_again(
    demo: ProcessorDemo,
) -> None:
    v1, own = demo.clients()[0].v1, demo.processors[2]
    sale = {"amount": 9000, "currency": "chf", "payment_method": "pm_card_visa", "confirm": True}
    payment = v1.payment_intents.create(sale)
    assert v1.refunds.create({"payment_intent": payment.id, "amount": 1000}).status == "succeeded"
    [sums] = settle(demo, own, f"{own.id}/{v1.accounts.retrieve_current().id}")["sums"]
    assert sums["payments"] == 8000
    advance(demo, 1)
    balance = v1.balance.retrieve()
    assert not any(funds.amount for funds in balance.available + balance.pending)
    assert v1.balance_transactions.list().data == v1.payouts.list().data == []
    with pytest.raises(stripe.InvalidRequestError, match="Insufficient funds"):
        v1.payouts.create({"amount": 100, "currency": "chf"})
    hold = ("hold", "--merchant", v1.accounts.retrieve_current().id, "--reason", "a review")
    [beyond] = operate(demo, "controls", "set", *hold)["out_of_reach"]
    operate(demo, "controls", "lift", *hold)
    assert (beyond["link"], beyond["amounts"]) == (own.id, [{"amount": 8000, "currency": "chf"}])


@pytest.fixture
def reports(tmp_path: Path) -> Iterator[tuple[str, Path]]:
    """The address of a server of reports, and the folder of the simulated account's."""
    folder = tmp_path / "reports" / "all" / ACCOUNTS["adyen"]["name"]
    folder.mkdir(parents=True)
    handler = partial(SimpleHTTPRequestHandler, directory=tmp_path / "reports")
    with ThreadingHTTPServer(("127.0.0.1", 0), handler) as server:
        threading.Thread(target=server.serve_forever, args=[0.02]).start()
        yield f"http://127.0.0.1:{server.server_port}/all", folder
        server.shutdown()


COLUMNS = (
    "Merchant Account,Psp Reference,Creation Date,Batch Number,Type,Merchant Reference,"
    "Modification Reference,Modification Merchant Reference,Gross Currency,Gross Debit (GC),"
    "Gross Credit (GC),Net Currency,Net Debit (NC),Net Credit (NC),Commission (NC)"
)


@pytest.mark.long
@pytest.mark.skipif(RELEASED is None, reason="make upgrade RELEASE=0.3.0 builds the release")
@pytest.mark.parametrize("version", [17, 26])
def test_a_batch_that_the_release_has_begun_is_booked_once(
    site: Site, tmp_path: Path, reports: tuple[str, Path], version: int
) -> None:
    def put(number: int, fee_count: int) -> None:
        rows = ["Fee,,,,,,,EUR,0.01,,"] * fee_count + ["SettleCost,,S1,,,,,EUR,0.05,,"]
        rows.append(f"Balancetransfer,,,,,,,EUR,,{(fee_count + 5) / 100:.2f},")
        lines = [f"Shop,P1,2026-12-2{number} 18:00:00,{number},{row}" for row in rows]
        (folder / "draft").write_text("\n".join([COLUMNS, *lines]))
        (folder / "draft").rename(folder / f"settlement_detail_report_batch_{number}.csv")

    def sums() -> tuple[int, int]:
        [found] = must("settlement", "list", *cluster.asked)["accounts"][0]["sums"]
        return found["fees"], found["unexplained"]

    def await_batch(number: int) -> None:
        def listed() -> Any:
            return must("settlement", "list", *cluster.asked)["accounts"][0]

        eventually(lambda: listed()["read_through"] == number, within=90)

    address, folder = reports
    with running_processor("adyen", tmp_path / "adyen") as processor:
        link = {"name": "adyen", "kind": "adyen", "mode": "test", "address": processor.base}
        link |= {"card_numbers": "true", "addresses": {"reports": address}}
        cluster = SiteCluster(site, links=[link], banks=None, backup=None)
        [name], [file] = cluster.ports, cluster.files
        cluster.program = str(RELEASED)
        cluster.start_node(name)
        eventually(lambda: "\nsunny_cluster_version 17\n" in cluster.read("/metrics"))
        keys = ACCOUNTS["adyen"]
        secrets = tmp_path / "adyen.env"
        secrets.write_text(
            f"api_key={keys['api_key']}\nnotice_secret={keys['notice_secret']}\n"
            f"account={keys['name']}"
        )
        must("links", "credentials", "set", "adyen", "--file", secrets, *cluster.asked)
        put(1, 9000)
        eventually(lambda: '"fees"' in cluster.read("/admin/settlement"))
        assert sums()[0] < 9000
        cluster.kill(name)

        if version == 17:
            file.write_text(file.read_text().replace("cluster:\n", "cluster:\n  upgrade: manual\n"))
        cluster.program = binary()
        cluster.start_node(name)
        await_batch(1)
        # The release does not know SettleCost.
        assert sums() == (9000, -5)
        assert f"\nsunny_cluster_version {version}\n" in cluster.read("/metrics")
        put(2, 10)
        await_batch(2)
        assert sums() == ((9010, -10) if version == 17 else (9015, -5))
        assert {it["kind"] for it in must("settlement", "breaks", *cluster.asked)} == {
            "missing_with_us"
        }


def test_a_skip_before_a_payout_that_was_read_is_taken_back(demo: ProcessorDemo) -> None:
    shop, processor = Merchant(demo, "manual"), demo.processor("stripe")
    read = []
    for amount in (9400, 9500):
        shop.pay(amount)
        read.append(settle(demo, processor))
    operate(demo, "settlement", "skip", processor.id, "--through", read[0]["last_batch"])
    eventually(lambda: account(demo, processor.id) == read[1])
    shop.pay(9600)
    found = settle(demo, processor)
    assert found["sums"][0]["payments"] == read[1]["sums"][0]["payments"] + 9600
    assert found["sums"][0]["unexplained"] == read[1]["sums"][0]["unexplained"]


@pytest.mark.long
def test_a_wrong_report_moves_no_money(
    site: Site, tmp_path: Path, reports: tuple[str, Path]
) -> None:
    def put(number: int, *rows: str, columns: str = COLUMNS) -> None:
        lines = [columns, *(f"Shop,P1,2026-12-24 18:00:00,{number},{row}" for row in rows)]
        (folder / "draft").write_text("\n".join(lines))
        (folder / "draft").rename(folder / f"settlement_detail_report_batch_{number}.csv")

    def found() -> list[tuple[str, str]]:
        listed = must("settlement", "breaks", *cluster.asked)
        return [(it["kind"], it["detail"]) for it in listed]

    def await_refusal(reason: str) -> None:
        eventually(lambda: [kind for kind, text in found() if reason in text] == ["file"])

    def await_batch(name: str) -> dict[str, Any]:
        def read() -> list[dict[str, Any]]:
            accounts = must("settlement", "list", *cluster.asked)["accounts"]
            return [it for it in accounts if it.get("last_batch") == name]

        return {sums.pop("currency"): sums for sums in eventually(read)[0]["sums"]}

    def available() -> int:
        return sum(funds.amount for funds in cluster.v1.balance.retrieve().available)

    address, folder = reports
    with running_processor("adyen", tmp_path / "adyen") as processor:
        cluster = cluster_at(site, processor, addresses={"reports": address})
        cluster.pay(10_000)
        reference = processor.lines(10_000)[0].reference
        sale = f"Settled,{reference},M1,,USD,,100.00,EUR,,90.00,2.00"
        payout = "MerchantPayout,,TX1,,,,,EUR,90.00,,"

        put(2, sale, payout)
        await_refusal("batch 1 is missing")
        put(2, sale, payout, columns=COLUMNS.replace("Net Credit", "Credit"))
        must("settlement", "skip", "adyen", "--through", 1, *cluster.asked)
        await_refusal("lacks the columns Net Credit (NC)")
        put(2, sale)
        await_refusal("do not add up")
        assert available() == 0

        put(2, sale, payout)
        sums = await_batch("2")
        assert (sums["usd"]["payments"], sums["usd"]["converted"]) == (10_000, 10_000)
        assert [sums["eur"][it] for it in ("converted", "fees", "paid_out")] == [-9200, 200, 9000]
        assert found() == []
        settled = available()
        assert settled > 9000
        assert must("reconcile", *cluster.asked)["status"] == "balanced"

        put(3, sale, payout)
        await_refusal("a copy of the batch before it")
        put(3, sale, sale.replace(reference, "order-7"), payout.replace("90.00", "180.00"))
        assert await_batch("3")["eur"]["unexplained"] == 18_400
        assert sorted(kind for kind, _ in found()) == ["duplicate", "missing_with_us"]
        assert available() == settled


def restored_behind(site: Site, processor: Processor) -> SiteCluster:
    """A copy whose archive lacks a refund of 100, a capture of 4,000 and a sale of 7,000."""
    original = cluster_at(site, processor)
    sale, hold = original.pay(5000), original.pay(6000, capture_method="manual")
    processor.await_lines("capture", 5000)
    if processor.kind == "adyen":
        # A refund waits for its capture, which without notifications only a report confirms.
        processor.control("settle")
        charge = partial(original.v1.charges.retrieve, str(sale.latest_charge))
        eventually(lambda: charge().balance_transaction, what="the report is read")
    backup = original.back_up()

    with site.without_archive():
        original.pay(7000)
        original.v1.refunds.create({"payment_intent": sale.id, "amount": 100})
        original.v1.payment_intents.capture(hold.id, {"amount_to_capture": 4000})
        processor.await_lines("capture", 7000, 4000)
        processor.await_lines("refund", 100)
        processor.control("settle")
        original.kill(*original.names)
    return SiteCluster(site, like=original).restore("--backup", backup)


def received(cluster: SiteCluster) -> dict[int, int]:
    cluster.await_all_ready()
    return {amount: it.amount_received for amount, it in cluster.payments().items()}


@pytest.mark.long
def test_a_restored_cluster_adopts_from_stripes_listing(site: Site, tmp_path: Path) -> None:
    with running_processor("stripe", tmp_path / "stripe") as processor:
        copy = restored_behind(site, processor)
        report = must("reconcile", *copy.asked, "--adopt")
        assert (report["payments"], report["conflicts"]) == (3, [])
        assert received(copy) == {5000: 5000, 6000: 4000, 7000: 7000}
        adopted = copy.payments()[7000]
        refund = copy.v1.refunds.create({"payment_intent": adopted.id})
        eventually(lambda: copy.v1.refunds.retrieve(refund.id).status == "succeeded")
        [flow] = must("reconcile", *copy.asked)["flows"]
        assert flow["settled_in_ledger"] == flow["settled_by_acquirers"] == 15_900


@pytest.mark.long
def test_a_restore_books_an_operators_decision_again(site: Site, tmp_path: Path) -> None:
    with running_processor("stripe", tmp_path / "stripe") as processor:
        original = cluster_at(site, processor)
        sale = original.pay(5000)
        eventually(lambda: original.v1.balance_transactions.list().data)
        processor.control("settle-elsewhere")
        run("clock", "advance", "20d", "--wait", 0, *original.asked)

        def overdue(cluster: SiteCluster) -> list[dict[str, Any]]:
            found = must("settlement", "breaks", *cluster.asked)
            return [it for it in found if it["subject"] == sale.id]

        [found] = eventually(lambda: overdue(original))
        backup = original.back_up()
        must("settlement", "charge", found["id"], "--note", "paid to the shop", *original.asked)
        booked = [(it.id, it.net) for it in original.v1.balance_transactions.list()]
        assert booked[0][1] == -5000
        original.back_up()
        original.kill(*original.names)

        copy = SiteCluster(site, like=original).restore("--backup", backup)
        must("reconcile", *copy.asked, "--adopt")
        eventually(
            lambda: [(it.id, it.net) for it in copy.v1.balance_transactions.list()] == booked
        )
        assert (overdue(copy), copy.v1.balance.retrieve().pending[0].amount) == ([], 0)
        report = json.loads(run("reconcile", *copy.asked, "--wait", 0, "-o", "json").stdout)
        assert report["flows"][0]["adjusted"] == -5000
        assert sale.id not in [it.get("payment") for it in report["breaks"]]


@pytest.mark.long
def test_a_restored_cluster_adopts_from_adyens_report(site: Site, tmp_path: Path) -> None:
    with running_processor("adyen", tmp_path / "adyen") as processor:
        copy = restored_behind(site, processor)
        adopt = ["reconcile", *copy.asked, "--adopt", "--original-is-off"]
        assert "generate a new API key" in refused(64, *adopt[:-1])
        assert must(*adopt)["conflicts"] == []
        assert received(copy) == {5000: 5000, 6000: 4000, 7000: 7000}
        assert [refund.amount for refund in copy.v1.refunds.list()] == [100]
