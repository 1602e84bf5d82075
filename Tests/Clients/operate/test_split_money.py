"""Notices, reports and files find the payments that a split has moved."""

from pathlib import Path

import pytest
from support.demo import Demo
from support.money import advance, breaks
from support.pix import FEE, Code, close_the_day
from support.processors import ProcessorDemo, running_demo
from support.settlement import listing, sums
from support.splits import move_twice, moving_merchant
from support.waiting import eventually

pytestmark = pytest.mark.long


def test_a_payer_pays_after_the_split(tmp_path: Path) -> None:
    with running_demo(ProcessorDemo(tmp_path / "demo", "pix")) as demo:
        shop, bank = moving_merchant(demo), demo.processor("pix")
        paid, waiting, canceled = Code(shop, bank).paid(), Code(shop, bank), Code(shop, bank)
        shop.v1.payment_intents.cancel(canceled.intent.id)
        move_twice(demo, shop)

        waiting.paid()
        paid.refund(500, "succeeded")
        # No leader polls a canceled payment: only its notice tells of this money.
        eventually(lambda: canceled.moved("cancel"), what="the removal")
        canceled.act("pay")
        eventually(lambda: canceled.moved("refund"), what="the late money goes back")
        close_the_day(demo)
        total = paid.amount + waiting.amount - 2 * FEE - 500
        eventually(lambda: shop.balance("brl") == (0, total))


def test_a_hosts_own_files_count_each_line_once(tmp_path: Path) -> None:
    demo = Demo(tmp_path / "demo")
    demo.shape += ["--settlement", "csv", "--dialect", "iso1987-bcd"]
    try:
        shop = moving_merchant(demo.start())
        settled = shop.pay(10_000)
        advance(demo, 1)
        shop.pay(3000)
        held = shop.pay(4000, capture_method="manual")
        move_twice(demo, shop)

        shop.v1.payment_intents.capture(held.id, {"amount_to_capture": 2000})
        shop.v1.refunds.create({"payment_intent": settled.id, "amount": 500})
        shop.pay(1000)
        eventually(lambda: shop.v1.refunds.list().data[0].status == "succeeded")
        advance(demo, 1)
        assert shop.balance() == (0, 15_500 - 4 * FEE)
        assert sums(demo, "usd")["payments"] == 15_500
        # The bank's file may be half read.
        eventually(lambda: all(it["applied"] == it["lines"] for it in listing(demo)["files"]))
        assert breaks(demo) == []
        demo.assert_reconciled()
    finally:
        demo.stop()
