"""An operator ends breaks: by command, and in the console."""

import json
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from playwright.sync_api import Browser, expect
from support.browser import inspect, visitor
from support.cluster import pay
from support.deadlines import skip_time, started
from support.demo import Demo, run
from support.money import DISPUTE_FEE, Merchant, breaks, operate
from support.operator_console import running_console
from support.processor_books import cluster_at, settle
from support.processors import ProcessorDemo, notify, running_processor
from support.settlement import Clerk
from support.silent_bank import SilentBank
from support.site import Site, SiteCluster, must
from support.splits import move_twice, moving_merchant
from support.waiting import eventually

pytestmark = pytest.mark.long


@pytest.fixture
def demo(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Demo]:
    """Its books are made to differ from the acquirer's."""
    made = Demo(tmp_path_factory.mktemp("breaks") / "demo").start()
    yield made
    made.stop()


def end(demo: Demo, action: str, found: dict[str, Any], *options: object) -> str:
    arguments = ("settlement", action, found["id"], "--note", "asked", *options)
    first = operate(demo, *arguments)["result"]
    assert operate(demo, *arguments)["result"] == first
    return str(first)


def refusal(demo: Demo, action: str, found: dict[str, Any], *options: object) -> str:
    done = run("settlement", action, found["id"], "--note", "x", *options, "--dir", demo.folder)
    assert done.returncode != 0, done.stdout
    return str(done.stderr)


def test_each_action_books_once_and_a_late_line_takes_it_back(demo: Demo) -> None:
    shops = [Merchant(demo, "manual") for _ in range(2)]
    shop, other = shops
    named, charged, lost, abroad = (shop.pay(it) for it in (1030, 2030, 3030, 4030))
    own = other.pay(5030)
    clerk = Clerk(demo)
    lines = [
        f"{it},ZZZ00000000{place},T-1,{amount},usd"
        for place, (it, amount) in enumerate([("sale", 1030), ("refund", 700), ("sale", 5)])
    ]
    clerk.deliver(clerk.text(clerk.line(own), *lines))
    sale, refund, small = sorted(breaks(demo), key=lambda it: it["id"])
    assert (refund["difference"], refund["actions"]) == (-700, ["book", "charge", "write-off"])

    assert "awaits no 1030" in refusal(demo, "book", sale, "--payment", charged.id)
    assert "name the merchant" in refusal(demo, "charge", refund)
    assert "ends by" in refusal(demo, "elsewhere", small)
    end(demo, "book", sale, "--payment", named.id)
    assert "is charged 700 usd" in end(demo, "charge", refund, "--merchant", other.id)
    assert "has ended" in refusal(demo, "write-off", refund)
    operate(demo, "settlement", "resolve", small["id"], "--note", "later")
    assert "keeps 5 usd" in end(demo, "write-off", small)
    assert (shop.balance(), other.balance()) == ((9000, 1000), (0, 4300))
    [seen] = other.transactions(type="adjustment")
    assert (seen.net, seen.source) == (-700, None)
    assert other.v1.balance_transactions.retrieve(seen.id).status == "available"

    run("clock", "advance", "2d", "--wait", 0, "--dir", demo.folder)
    clerk.deliver(clerk.text(days=1, cut_over=int(time.time()) + 1))
    eventually(lambda: len(breaks(demo)) == 3)
    overdue = {it["subject"]: it for it in breaks(demo)}
    assert sum(it["difference"] for it in overdue.values()) == -9090
    for action, payment in [("charge", charged), ("write-off", lost), ("elsewhere", abroad)]:
        end(demo, action, overdue[payment.id])
    assert (shop.balance(), breaks(demo)) == ((0, 10_000 - 2030), [])

    clerk.deliver(clerk.text(*map(clerk.line, (charged, charged, lost, abroad)), days=2))
    eventually(lambda: shop.balance() == (0, 10_000))
    assert sorted(it["difference"] for it in breaks(demo)) == [2030, 4030]
    assert sum(it.net for it in shop.transactions()) == 10_000

    def reconciled(*options: str) -> Any:
        return json.loads(demo.reconcile("--wait", 0, "--output", "json", *options).stdout)

    eventually(lambda: reconciled()["flows"][0]["written_off"] == 5)
    assert reconciled("--from", "2001-01-01")["payments"] == 5
    assert reconciled("--to", "2001-01-01")["transactions"] == 0

    clerk.count += 1
    clerk.put(clerk.text(days=2))
    eventually(lambda: any(it["actions"] == ["skip"] for it in breaks(demo)))
    operate(demo, "settlement", "skip", "acquirer-1", "--through", clerk.count - 1)
    eventually(lambda: clerk.show(f"acquirer-1:{clerk.count - 1}")["file"]["is_read"])


def test_a_late_win_gives_each_party_the_part_that_it_has_borne(demo: Demo) -> None:
    shop = Merchant(demo, "manual")
    sale = shop.pay(1030)
    refund = shop.v1.refunds.create({"payment_intent": sale.id, "amount": 400})
    eventually(lambda: shop.v1.refunds.retrieve(refund.id).status == "succeeded")
    before = sum(shop.balance())
    clerk = Clerk(demo)
    case = f"{clerk.line(sale).split(',')[1]},CASE-1,1030,usd,fraudulent,2099-01-01"
    clerk.deliver(clerk.text(f"dispute,{case}"))
    [dispute] = shop.v1.disputes.list().data
    assert shop.v1.disputes.close(dispute.id).status == "lost"
    assert sum(shop.balance()) == before - 630 - DISPUTE_FEE

    clerk.deliver(clerk.text(*[f"dispute_closed,{case}"] * 2))
    win, repeated = breaks(demo)
    assert (win["amount"], win["actions"]) == (1030, ["charge", "resolve"])
    assert "the dispute of 1030 usd is won" in end(demo, "charge", win)
    assert "no such dispute is lost" in refusal(demo, "charge", repeated)
    assert shop.v1.disputes.retrieve(dispute.id).status == "won"
    assert sum(shop.balance()) == sum(it.net for it in shop.transactions()) == before - DISPUTE_FEE
    assert shop.events("charge.dispute.funds_*")[-1] == "charge.dispute.funds_reinstated"
    by_hand = ("--amount", 5, "--currency", "usd")
    assert "has got money back" in refusal(demo, "charge", repeated, *by_hand)
    assert "is credited 5 usd" in end(demo, "charge", repeated, *by_hand, "--again")


def test_a_late_win_that_is_credited_by_hand_is_paid_once(demo: Demo) -> None:
    shop = Merchant(demo, "manual")
    sales = [shop.pay(1030), shop.pay(1030)]
    clerk = Clerk(demo)
    credited, other = (
        f"{clerk.line(it).split(',')[1]},CASE-{place},1030,usd,fraudulent,2099-01-01"
        for place, it in enumerate(sales)
    )
    clerk.deliver(clerk.text(f"dispute,{credited}", f"dispute,{other}"))
    for dispute in shop.v1.disputes.list().data:
        shop.v1.disputes.close(dispute.id)
    before = sum(shop.balance())

    clerk.deliver(clerk.text(*[f"dispute_closed,{it}" for it in (credited, credited, other)]))
    first, repeated, own = sorted(breaks(demo), key=lambda it: it["id"])
    by_hand = ("--amount", 1030, "--currency", "usd")
    assert "is credited 1030 usd" in end(demo, "charge", first, *by_hand)
    named = ("--merchant", shop.id)
    for options in (by_hand, (), named, by_hand + named):
        assert "has got money back" in refusal(demo, "charge", repeated, *options)
    assert "the dispute of 1030 usd is won" in end(demo, "charge", own)
    assert sum(shop.balance()) == before + 2 * 1030

    # A break of another kind is not about the win.
    clerk.deliver(clerk.text(*[clerk.line(sales[0])] * 2))
    [duplicate] = [it for it in breaks(demo) if it["kind"] == "duplicate"]
    assert "is credited 1030 usd" in end(demo, "charge", duplicate)
    assert "is won" in end(demo, "charge", repeated, "--again")


def test_a_late_win_is_credited_once_behind_a_split(demo: Demo) -> None:
    shop = moving_merchant(demo)
    sale = shop.pay(1030)
    clerk = Clerk(demo)
    case = f"{clerk.line(sale).split(',')[1]},CASE-1,1030,usd,fraudulent,2099-01-01"
    clerk.deliver(clerk.text(f"dispute,{case}"))
    shop.v1.disputes.close(shop.v1.disputes.list().data[0].id)
    before = sum(shop.balance())
    clerk.deliver(clerk.text(*[f"dispute_closed,{case}"] * 2))
    move_twice(demo, shop)

    first, repeated = breaks(demo)
    by_hand = ("--amount", 1030, "--currency", "usd", "--merchant", shop.id)
    end(demo, "charge", first, *by_hand)
    for options in (by_hand, ()):
        assert "has got money back" in refusal(demo, "charge", repeated, *options)
    assert sum(shop.balance()) == before + 1030
    end(demo, "charge", repeated, *by_hand, "--again")
    assert sum(shop.balance()) == before + 2 * 1030


def test_the_console_pays_a_late_win_again_only_on_request(browser: Browser, demo: Demo) -> None:
    shop = Merchant(demo, "manual")
    sale = shop.pay(1030)
    clerk = Clerk(demo)
    case = f"{clerk.line(sale).split(',')[1]},CASE-1,1030,usd,fraudulent,2099-01-01"
    clerk.deliver(clerk.text(f"dispute,{case}"))
    dispute = shop.v1.disputes.close(shop.v1.disputes.list().data[0].id)
    clerk.deliver(clerk.text(*[f"dispute_closed,{case}"] * 2))
    end(demo, "charge", breaks(demo)[0], "--amount", 5, "--currency", "usd")
    with running_console("--dir", demo.folder) as console, visitor(browser) as page:
        page.goto(console.invite())
        page.get_by_role("link", name="Breaks").click()
        dialog = page.get_by_role("dialog")
        for is_again, plan in ((False, "has got money back"), (True, "1030 usd is won")):
            page.get_by_role("button", name="End acquirer-1").click()
            dialog.get_by_label("Note").fill("withdrawn")
            dialog.get_by_label("Pay a late win again").set_checked(is_again)
            dialog.get_by_role("button", name="Continue").click()
            expect(dialog).to_contain_text(plan)
            if not is_again:
                page.keyboard.press("Escape")
        for name in ("Charge the merchant", "Close"):
            dialog.get_by_role("button", name=name, exact=True).click()
    assert shop.v1.disputes.retrieve(dispute.id).status == "won"


def test_the_console_charges_a_merchant(browser: Browser, demo: Demo) -> None:
    shop = Merchant(demo, "manual")
    sale = shop.pay(1030)
    clerk = Clerk(demo)
    clerk.deliver(clerk.text(clerk.line(sale), "refund,ZZZ000000001,T-1,700,usd"))
    with running_console("--dir", demo.folder) as console, visitor(browser) as page:
        page.goto(console.invite())
        page.get_by_role("link", name="Breaks").click()
        expect(page.get_by_role("row").filter(has_text="ZZZ000000001")).to_contain_text("7.00")
        inspect(page, "operator-breaks")
        page.get_by_role("button", name="End acquirer-1").click()
        dialog = page.get_by_role("dialog")
        dialog.get_by_label("Action").select_option("Charge the merchant")
        dialog.get_by_label("Merchant", exact=True).fill(shop.id)
        dialog.get_by_label("Note").fill("refunded by phone")
        inspect(page, "operator-break-form")
        dialog.get_by_role("button", name="Continue").click()
        expect(dialog).to_contain_text("is charged 700 usd")
        assert shop.balance() == (0, 1000)
        for name in ("Charge the merchant", "Close"):
            dialog.get_by_role("button", name=name, exact=True).click()
        expect(page.get_by_text("No breaks")).to_be_visible()
    assert shop.balance() == (0, 300)
    assert "refunded" in json.dumps(operate(demo, "audit"))


def test_a_merchant_in_another_shard_is_charged_and_paid_the_rest(demo: Demo) -> None:
    shop = moving_merchant(demo)
    first, named = shop.pay(5030), shop.pay(1030)
    move_twice(demo, shop)
    clerk = Clerk(demo)
    lines = ["refund,ZZZ000000001,T-1,700,usd", "sale,ZZZ000000002,T-1,1030,usd"]
    clerk.deliver(clerk.text(clerk.line(first), *lines))
    refund, sale = sorted(breaks(demo), key=lambda it: it["id"])
    end(demo, "charge", refund, "--merchant", shop.id)
    end(demo, "book", sale, "--payment", named.id)
    assert (shop.balance(), breaks(demo)) == ((0, 5300), [])

    shop.plan("--schedule", "daily")
    run("clock", "advance", "1d", "--wait", 0, "--dir", demo.folder)
    clerk.deliver(clerk.text(days=1, cut_over=int(time.time()) + 86_400))
    run("clock", "advance", "2h", "--wait", 0, "--dir", demo.folder)
    [payout] = eventually(shop.payouts)
    parts = [it.net for it in shop.transactions(payout=payout.id) if it.type != "payout"]
    assert (payout.amount, sorted(parts)) == (5300, [-700, 1000, 5000])


def test_actions_at_a_processor(tmp_path: Path) -> None:
    with started(ProcessorDemo(tmp_path / "demo", "adyen")) as demo:
        adyen, shop = demo.processor("adyen"), Merchant(demo, "manual")
        disputed = shop.pay(3030)
        eventually(lambda: shop.balance() == (3000, 0))
        adyen.control("dispute")
        eventually(lambda: shop.v1.disputes.list().data)
        settle(demo, adyen)
        for option, count in [("--from", 1), ("--to", 0)]:
            done = demo.reconcile("--output", "json", option, "2001-01-01")
            assert (done.returncode, json.loads(done.stdout)["payments"]) == (0, count)

        def overdue(payment: str) -> Any:
            return eventually(lambda: [it for it in breaks(demo) if it["subject"] == payment])[0]

        hold = shop.pay(1030, capture_method="manual")
        adyen.control("notices never")
        adyen.control("503 all")
        shop.v1.payment_intents.capture(hold.id)
        skip_time(demo, "130d")
        capture = overdue(hold.id)
        operate(demo, "settlement", "resolve", capture["id"], "--note", "it has failed: they say")
        assert shop.v1.payment_intents.retrieve(hold.id).status == "succeeded"
        end(demo, "fail", capture)
        assert shop.v1.payment_intents.retrieve(hold.id).status == "canceled"
        end(demo, "fail", overdue(disputed.id))
        assert shop.v1.disputes.list().data[0].status == "lost"
        adyen.control("reset")

        other = Merchant(demo, "manual")
        charged = other.pay(2030)
        eventually(lambda: other.balance() == (2000, 0))
        adyen.control("503 all")
        skip_time(demo, "15d")

        end(demo, "charge", overdue(charged.id))
        assert other.balance() == (0, -30)
        adyen.control("fail-captures")
        eventually(lambda: other.v1.payment_intents.retrieve(charged.id).status == "canceled")
        eventually(lambda: other.balance() == (0, 0))

        def moved(payment: str) -> list[int]:
            own = [it for it in breaks(demo) if it["subject"] == payment]
            return [it["difference"] for it in own if it.get("difference")]

        assert moved(charged.id) == []
        adyen.control("reset")
        settle(demo, adyen)
        # The two lines may be in two batches, and a chore then ends their breaks.
        eventually(lambda: (moved(charged.id), other.balance()) == ([], (0, 0)))

        settled = other.pay(4030)
        eventually(lambda: other.balance() == (4000, 0))
        settle(demo, adyen)
        adyen.control("fail-captures")
        eventually(lambda: moved(settled.id) == [4030])
        settle(demo, adyen)
        eventually(lambda: (moved(settled.id), other.balance()) == ([], (0, 0)))


def test_a_notice_of_another_account_is_a_break_and_moves_nothing(tmp_path: Path) -> None:
    with started(ProcessorDemo(tmp_path / "demo", "stripe:merchant")) as demo:
        v1, link, other = demo.client.v1, demo.processor("stripe"), Merchant(demo)
        secrets = tmp_path / "other.env"
        secrets.write_text("api_key=sk_test_other\nnotice_secret=whsec_other")
        demo.tell("links", "credentials", "set", link.id, "--merchant", other.id, "--file", secrets)
        hold = pay(demo.client, amount=2000, capture_method="manual")
        [held] = link.lines(2000)
        intent = {"object": "payment_intent", "id": held.payment, "status": "succeeded"}
        intent |= {"amount": 2000, "amount_received": 2000, "currency": "usd"}
        intent |= {"metadata": {"sunny_reference": held.reference}}
        event = {"object": "event", "type": "payment_intent.succeeded", "livemode": False}
        body = json.dumps(event | {"data": {"object": intent}}).encode()

        for _ in range(2):
            assert notify(demo.node, body, "whsec_other", f"{link.id}/{other.id}") == (200, None)
        [found] = [it for it in breaks(demo) if it["subject"] == hold.id]
        assert (found["id"], found["kind"]) == (f"{hold.id}:other-account", "other_acquirer")
        assert (found["amount"], found.get("difference")) == (2000, None)
        assert v1.payment_intents.retrieve(hold.id).status == "requires_capture"
        assert "it ends by resolve" in refusal(demo, "charge", found)
        assert "a later line books it" in demo.tell("settlement", "breaks")
        assert "a later line books it" in end(demo, "resolve", found)

        # The same words count when the payment's own account says them.
        own = f"{link.id}/{v1.accounts.retrieve_current().id}"
        assert notify(demo.node, body, link.accounts[0]["notice_secret"], own) == (200, None)
        assert v1.payment_intents.retrieve(hold.id).status == "succeeded"


def test_each_wait_of_a_payout_is_a_break_at_which_it_can_be_failed(site: Site) -> None:
    bank = SilentBank(site)
    bank.fund()
    cluster = bank.cluster

    def available() -> int:
        return int(cluster.v1.balance.retrieve().available[0].amount)

    def kinds() -> dict[str, str]:
        listed = must("settlement", "breaks", *cluster.asked)
        return {it["id"]: it["kind"] for it in listed if it["id"].startswith("po_")}

    before = available()
    silent, resent, accepted = (bank.payout() for _ in range(3))
    bank.advance(1)
    order = bank.folder / f"out/{accepted}.xml"
    eventually(order.exists)
    reference = order.read_text().split("<MsgId>")[1].split("<")[0]
    (bank.folder / "in").mkdir(exist_ok=True)
    (bank.folder / "in/status.xml").write_text(
        f"<Document><CstmrPmtStsRpt><OrgnlGrpInfAndSts><OrgnlMsgId>{reference}</OrgnlMsgId>"
        "<GrpSts>ACCP</GrpSts></OrgnlGrpInfAndSts></CstmrPmtStsRpt></Document>"
    )
    eventually(
        lambda: any(
            it.get("name") == "status.xml" and it["is_read"]
            for it in must("settlement", "list", *cluster.asked)["files"]
        )
    )
    bank.advance(5)
    assert kinds() == {}
    bank.advance(1)
    orders = {f"{it}:order-1": "missing_with_them" for it in (silent, resent)}
    assert kinds() == orders | {accepted: "late"}

    must(*bank.resend(f"{resent}:order-1"))
    assert "it has ended" in run(*bank.fail(f"{resent}:order-1")).stderr
    for found in (f"{silent}:order-1", accepted):
        hidden = must("settlement", "resolve", found, "--note", "later", *cluster.asked)
        assert "goes on waiting" in hidden["result"]
        for _ in range(2):
            must(*bank.fail(found))
    assert (kinds(), available()) == ({}, before - 1000)

    unsent = bank.payout()
    cluster.kill(*cluster.names)
    cluster.configure(cluster.files[0], banks=None)
    cluster.start()
    eventually(lambda: kinds() == {unsent: "state", resent: "state"})
    for _ in range(2):
        must(*bank.fail(unsent))
    statuses = [cluster.v1.payouts.retrieve(it).status for it in (silent, accepted, resent, unsent)]
    assert statuses == ["failed", "failed", "in_transit", "canceled"]
    assert (kinds(), available()) == ({resent: "state"}, before - 1000)


def differences(cluster: SiteCluster) -> list[dict[str, Any]]:
    return [it for it in must("settlement", "breaks", *cluster.asked) if it.get("difference")]


def test_a_processors_line_is_booked_to_a_payment(site: Site, tmp_path: Path) -> None:
    with running_processor("adyen", tmp_path / "adyen") as adyen:
        # Another cluster's sale at the same account is a line that names no payment here.
        stranger = cluster_at(site, adyen)
        stranger.pay(7000)
        eventually(lambda: "capture" in [it.kind for it in adyen.lines()])
        stranger.kill(*stranger.names)
        cluster = cluster_at(site, adyen)
        adyen.control("settle")
        [foreign] = eventually(lambda: differences(cluster))
        sale = cluster.pay(foreign["difference"])
        assert cluster.v1.charges.retrieve(str(sale.latest_charge)).balance_transaction is None
        must(
            "settlement",
            "book",
            foreign["id"],
            "--payment",
            sale.id,
            "--note",
            "its",
            *cluster.asked,
        )
        newest = cluster.v1.balance_transactions.list().data[0]
        assert (newest.source, newest.status) == (sale.latest_charge, "available")
        assert differences(cluster) == []


def test_a_restore_keeps_an_operators_failures_and_charges(site: Site, tmp_path: Path) -> None:
    with running_processor("adyen", tmp_path / "adyen") as adyen:
        original = cluster_at(site, adyen)
        sales = [original.pay(amount) for amount in (5000, 6000)]
        adyen.control("settle")
        eventually(lambda: len(original.v1.balance_transactions.list().data) == 2)
        for sale in sales:
            original.v1.refunds.create({"payment_intent": sale.id, "amount": sale.amount // 10})
        eventually(lambda: [it.kind for it in adyen.lines()].count("refund") == 2)
        adyen.control("503 all")
        run("clock", "advance", "6d", "--wait", 0, *original.asked)

        def decide(action: str, found: str) -> None:
            eventually(lambda: must("settlement", action, found, "--note", "x", *original.asked))

        def lines() -> list[str]:
            return [it["id"] for it in differences(original) if it["kind"] == "duplicate"]

        def total(cluster: SiteCluster) -> tuple[int, int]:
            found = cluster.v1.balance.retrieve()
            return found.pending[0].amount, found.available[0].amount

        decide("fail", f"{sales[0].id}:unconfirmed-0")
        backup = original.back_up()
        decide("fail", f"{sales[1].id}:unconfirmed-0")
        adyen.control("reset")
        adyen.control("settle")
        eventually(lambda: len(lines()) == 2)
        for found in lines():
            decide("charge", found)
        before = total(original)
        original.back_up()
        original.kill(*original.names)

        copy = SiteCluster(site, like=original).restore("--backup", backup)
        must("reconcile", *copy.asked, "--adopt", "--accept-conflicts", "--original-is-off")
        eventually(lambda: (total(copy), differences(copy)) == (before, []))
        adjustments = copy.v1.balance_transactions.list({"type": "adjustment"})
        assert sorted(it.net for it in adjustments) == [-600, -500]
