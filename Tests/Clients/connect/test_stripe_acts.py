"""Refunds, captures and expiries that happen at Stripe without an order of the gateway."""

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import stripe
from support import sdk_types
from support.money import Merchant, breaks
from support.processors import Processor, ProcessorDemo, running_demo
from support.waiting import eventually


@pytest.fixture(scope="module")
def shop(module_path: Path) -> Iterator[ProcessorDemo]:
    with running_demo(ProcessorDemo(module_path / "demo", "stripe")) as demo:
        yield demo
        for notice in demo.processor("stripe").traffic("notice"):
            assert sdk_types.faults(json.loads(notice.request)) == []
        assert breaks(demo) == []


@pytest.fixture
def processor(shop: ProcessorDemo) -> Iterator[Processor]:
    found = shop.processor("stripe")
    yield found
    found.control("reset")


def act(processor: Processor, line: str, payment: Any) -> None:
    """Acts on a payment, as soon as its state at Stripe allows that."""
    command = f"{line} payment {processor.lines(payment.amount)[0].payment}"
    eventually(lambda: processor.control(command)[0].endswith("count 1"), what=line)


def count_events(merchant: Merchant, kind: str) -> int:
    return len(merchant.v1.events.list({"type": kind}).data)


def await_settled(merchant: Merchant, processor: Processor, available: int) -> None:
    processor.control("settle")
    eventually(lambda: merchant.balance("usd") == (0, available), what="the payout is read")


@pytest.mark.parametrize(("notices", "amount"), [("twice", 10_001), ("never", 10_002)])
def test_a_dashboard_refund_is_booked_once(
    shop: ProcessorDemo, processor: Processor, notices: str, amount: int
) -> None:
    merchant = Merchant(shop, "manual")
    sale = merchant.pay(amount, currency="usd")
    net = eventually(lambda: merchant.balance("usd")[0])
    processor.control(f"notices {notices}")
    act(processor, "refund 4000", sale)
    if notices == "twice":
        eventually(lambda: merchant.balance("usd") == (net - 4000, 0), what="the event is taken")
    await_settled(merchant, processor, net - 4000)
    (refund,) = merchant.v1.refunds.list({"payment_intent": sale.id})
    assert (refund.amount, refund.status) == (4000, "succeeded")
    assert merchant.v1.charges.retrieve(sale.latest_charge).amount_refunded == 4000
    assert count_events(merchant, "refund.created") == 1
    with pytest.raises(stripe.InvalidRequestError):
        merchant.v1.refunds.create({"payment_intent": sale.id, "amount": amount - 3999})


@pytest.mark.parametrize(("notices", "amount"), [("twice", 10_003), ("never", 10_004)])
def test_a_dashboard_capture_is_booked_once(
    shop: ProcessorDemo, processor: Processor, notices: str, amount: int
) -> None:
    merchant = Merchant(shop, "manual")
    held = merchant.pay(amount, currency="usd", capture_method="manual")
    processor.control(f"notices {notices}")
    act(processor, "capture 7000", held)
    if notices == "never":
        processor.control("settle")
    eventually(lambda: merchant.v1.payment_intents.retrieve(held.id).status == "succeeded")
    assert merchant.v1.payment_intents.retrieve(held.id).amount_received == 7000
    (line,) = eventually(lambda: merchant.v1.balance_transactions.list().data)
    await_settled(merchant, processor, line.net)
    assert (line.amount, count_events(merchant, "payment_intent.succeeded")) == (7000, 1)
    assert processor.story(amount) == [("hold", amount), ("capture", 7000)]


@pytest.mark.parametrize(("order", "amount"), [("capture", 10_021), ("cancel", 10_022)])
def test_stripes_refusal_tells_the_capture_that_has_overtaken_an_order(
    shop: ProcessorDemo, processor: Processor, order: str, amount: int
) -> None:
    merchant = Merchant(shop, "manual")
    held = merchant.pay(amount, currency="usd", capture_method="manual")
    processor.control("notices never")
    act(processor, "capture 7000", held)
    # The look-up before the order would find the capture. A counted fault could meet a fetch of the
    # books instead, so all reads are stalled, and the narrower faults let the order pass.
    processor.control("stall advice 1\nstall reversal 1\nstall all 6000")
    answer = getattr(merchant.v1.payment_intents, order)(held.id)
    processor.control("reset")
    if order == "capture":
        assert (answer.status, answer.amount_received) == ("succeeded", 7000)
    eventually(lambda: merchant.v1.payment_intents.retrieve(held.id).amount_received == 7000)
    assert breaks(shop) == []
    await_settled(merchant, processor, 6970)
    assert count_events(merchant, "payment_intent.canceled") == (order == "cancel")
    assert count_events(merchant, "payment_intent.succeeded") == 1


@pytest.mark.parametrize(("verb", "amount"), [("expire", 10_005), ("cancel", 10_006)])
def test_a_hold_that_stripe_ends_early_is_canceled(
    shop: ProcessorDemo, processor: Processor, verb: str, amount: int
) -> None:
    merchant = Merchant(shop, "manual")
    held = merchant.pay(amount, currency="usd", capture_method="manual")
    act(processor, verb, held)
    eventually(lambda: merchant.v1.payment_intents.retrieve(held.id).status == "canceled")
    assert merchant.v1.payment_intents.retrieve(held.id).amount_capturable == 0
    assert count_events(merchant, "payment_intent.canceled") == 1


@pytest.mark.parametrize(
    ("verb", "order", "status", "amount"),
    [
        ("expire", "capture", "canceled", 10_011),
        ("cancel", "capture", "canceled", 10_012),
        ("capture 7000", "capture", "succeeded", 10_013),
        ("capture 7000", "cancel", "succeeded", 10_014),
    ],
)
def test_a_hold_is_looked_up_before_the_shop_ends_it(
    shop: ProcessorDemo, processor: Processor, verb: str, order: str, status: str, amount: int
) -> None:
    merchant = Merchant(shop, "manual")
    held = merchant.pay(amount, currency="usd", capture_method="manual")
    processor.control("notices never")
    act(processor, verb, held)
    for _ in range(2):
        with pytest.raises(stripe.InvalidRequestError) as refusal:
            getattr(merchant.v1.payment_intents, order)(held.id, {}, {"idempotency_key": held.id})
        assert refusal.value.code == "payment_intent_unexpected_state"
    found, is_paid = merchant.v1.payment_intents.retrieve(held.id), status == "succeeded"
    assert (found.status, found.amount_received) == (status, 7000 * is_paid)
    assert count_events(merchant, "payment_intent.succeeded") == is_paid
    assert count_events(merchant, "payment_intent.canceled") == (not is_paid)


@pytest.mark.long
def test_a_capture_goes_on_without_the_answer_of_its_look_up(tmp_path: Path) -> None:
    with running_demo(ProcessorDemo(tmp_path / "demo", "stripe")) as demo:
        merchant, processor = Merchant(demo, "manual"), demo.processor("stripe")
        held = merchant.pay(10_015, currency="usd", capture_method="manual")
        # The narrower fault lets the capture pass. All reads outlast the request's deadline.
        processor.control("stall advice 1\nstall all 60000")
        assert merchant.v1.payment_intents.capture(held.id).status == "succeeded"
        processor.control("reset")
        eventually(lambda: processor.story(10_015) == [("hold", 10_015), ("capture", 10_015)])


def test_a_hold_has_the_deadline_of_stripe(shop: ProcessorDemo) -> None:
    merchant = Merchant(shop, "manual")
    held = merchant.pay(10_007, currency="usd", capture_method="manual", off_session=True)
    charge = merchant.v1.charges.retrieve(held.latest_charge)
    seconds = charge.payment_method_details.card.capture_before - charge.created
    assert round(seconds / 3600) == 114


def test_a_second_dispute_takes_the_money_once_more(
    shop: ProcessorDemo, processor: Processor
) -> None:
    merchant = Merchant(shop, "manual")
    sale = merchant.pay(10_008, currency="usd")
    for verb in ("dispute", "reverse-dispute", "dispute-again"):
        act(processor, verb, sale)
    expected = [("needs_response", 10_008), ("won", 10_008)]
    disputes = merchant.v1.disputes
    eventually(lambda: sorted((it.status, it.amount) for it in disputes.list()) == expected)
    # Stripe pays out only a positive balance.
    Merchant(shop, "manual").pay(50_000, currency="usd")
    eventually(lambda: processor.lines()[-1].kind == "capture")
    processor.control("settle")
    eventually(lambda: merchant.balance("usd")[0] == 0, what="the payout is read")
    lines = merchant.v1.balance_transactions.list({"type": "adjustment"})
    assert sum(it.amount for it in lines) == -10_008
