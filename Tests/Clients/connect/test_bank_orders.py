"""Payouts in ISO 20022 reach the bank at most once, and a month of them adds up."""

import random
from pathlib import Path
from typing import Any

import pytest
from support.demo import Demo, run
from support.money import Merchant, advance, breaks, operate
from support.silent_bank import IBAN, SilentBank
from support.site import Site, SiteCluster, must, refused
from support.waiting import eventually

pytestmark = pytest.mark.long


@pytest.fixture
def bank(site: Site) -> SilentBank:
    made = SilentBank(site)
    made.fund()
    return made


def test_only_an_operator_sends_an_order_again(bank: SilentBank) -> None:
    payout = bank.payout()
    # A folder that cannot be written has certainly got no order.
    bank.folder.mkdir(exist_ok=True)
    (bank.folder / "sent").write_text("")
    bank.advance(1)
    assert bank.breaks() == {f"{payout}:order-0": "state"}
    assert bank.cluster.v1.payouts.retrieve(payout).status == "pending"
    assert "no such break" in refused(64, *bank.resend(f"{payout}:order-0"))

    # The write fails after the commit.
    (bank.folder / "sent").unlink()
    (obstacle := bank.folder / f"out/{payout}.xml").mkdir(parents=True)
    bank.advance(1)
    assert bank.breaks() == {f"{payout}:order-1": "unproven"}
    assert bank.cluster.v1.payouts.retrieve(payout).status == "in_transit"
    obstacle.rmdir()
    bank.advance(1)
    assert bank.take() == []

    must(*bank.resend(f"{payout}:order-1"))
    assert eventually(bank.take) == [payout]
    assert "nothing is sent" in must(*bank.resend(f"{payout}:order-1"))["result"]
    assert "no such break" in refused(64, *bank.resend(f"{payout}:order-2"))

    bank.cluster.kill("eu-1")
    bank.cluster.start()
    bank.advance(6)
    assert (bank.take(), bank.breaks()) == ([], {f"{payout}:order-2": "missing_with_them"})
    assert "the bank has none" in str(must("audit", *bank.cluster.asked))


def test_only_an_operator_fails_a_payout_that_was_sent_again(bank: SilentBank) -> None:
    payout = bank.payout()
    bank.advance(1)
    order = bank.folder / f"out/{payout}.xml"
    eventually(order.exists)
    reference = order.read_text().split("<MsgId>")[1].split("<")[0]
    bank.advance(6)
    must(*bank.resend(f"{payout}:order-1"))
    assert "no such break" in refused(64, *bank.fail(f"{payout}:bank"))

    (bank.folder / "in").mkdir(exist_ok=True)
    (bank.folder / "in/status.xml").write_text(
        f"<Document><CstmrPmtStsRpt><OrgnlGrpInfAndSts><OrgnlMsgId>{reference}</OrgnlMsgId>"
        "<GrpSts>RJCT</GrpSts></OrgnlGrpInfAndSts></CstmrPmtStsRpt></Document>"
    )
    eventually(lambda: f"{payout}:bank" in str(must("settlement", "breaks", *bank.cluster.asked)))
    assert bank.cluster.v1.payouts.retrieve(payout).status == "in_transit"
    assert "no such break" in refused(64, *bank.resend(f"{payout}:bank"))
    must(*bank.fail(f"{payout}:bank"))
    assert bank.cluster.v1.payouts.retrieve(payout).status == "failed"


def test_a_restored_cluster_orders_no_payout_again(site: Site, bank: SilentBank) -> None:
    original = bank.cluster
    known = bank.payout()
    backup = original.back_up()
    lost = bank.payout()
    bank.advance(1)
    assert bank.take() == sorted([known, lost])
    original.kill("eu-1")

    bank.cluster = SiteCluster(site, like=original).restore("--backup", backup)
    # A real bank has no journal to name.
    report = must(*bank.cluster.reconcile[:-2], "--adopt")
    assert report["conflicts"] == []
    bank.cluster.await_all_ready()
    # The folder's records may be those of an older copy of it.
    assert [it["source"] for it in report["doubts"]] == ["bank"]
    must("backup", "close-window", "bank", "--note", "it has both", *bank.cluster.asked)
    bank.advance(2)
    states = {it.id: it.status for it in bank.cluster.v1.payouts.list()}
    assert (states, bank.take()) == ({known: "in_transit", lost: "in_transit"}, [])


def test_a_month_settles_and_pays_out(tmp_path: Path) -> None:
    demo = Demo(tmp_path / "demo")
    demo.shape += ["--bank", "iso20022", "--settlement", "csv", "--dialect", "iso1993"]
    demo.start()
    try:
        daily, weekly = Merchant(demo), Merchant(demo, "weekly")
        daily.plan("--account", IBAN, "--holder", "Müller & Söhne", "--currency", "eur")
        options: Any = ["--account", IBAN, "--holder", "東京商店", "--dir", demo.folder]
        assert run("payouts", daily.id, *options).returncode == 64
        chance = random.Random(37)
        for day in range(30):
            for shop, currency in ((daily, "eur"), (weekly, "usd")):
                sale = shop.pay(chance.randrange(5000, 9000), currency=currency)
                if day % 4 == 0:
                    shop.v1.refunds.create({"payment_intent": sale.id, "amount": 700})
            if day == 12:
                demo.kill_node()
                demo.restart_node()
            advance(demo, 1)
        advance(demo, 9)

        assert breaks(demo) == []
        flows = {it["currency"]: it for it in operate(demo, "reconcile")["flows"]}
        for shop, currency, count in ((daily, "eur", 29), (weekly, "usd", 4)):
            payouts = shop.payouts()
            assert {it.status for it in payouts} == {"paid"} and len(payouts) >= count
            assert shop.balance(currency) == (0, 0)
            assert flows[currency]["paid_out_by_bank"] == sum(it.amount for it in payouts)
    finally:
        demo.stop()
