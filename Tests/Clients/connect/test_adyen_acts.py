"""Sunny follows what the simulated Adyen does without an order."""

import contextlib
import json
import os
from collections.abc import Iterator
from pathlib import Path

import pytest
import requests
import stripe
from support.adyen_spec import AdyenSpec
from support.customer import RETURN
from support.money import DISPUTE_FEE, Merchant, breaks, operate
from support.processor_books import settle
from support.processors import ProcessorDemo, running_demo
from support.waiting import eventually

EVENTS = {
    "refund": "REFUND",
    "capture": "CAPTURE",
    "fail-captures": "CAPTURE_FAILED",
    "cancel": "CANCELLATION",
    "expire": "EXPIRE",
    "dispute": "CHARGEBACK",
    "reverse-dispute": "CHARGEBACK_REVERSED",
    "dispute-again": "SECOND_CHARGEBACK",
}


@pytest.fixture(scope="module")
def own_demo(module_path: Path) -> Iterator[ProcessorDemo]:
    """In the end no break is open, and every message fits Adyen's files."""
    with running_demo(ProcessorDemo(module_path / "demo", "adyen")) as demo:
        yield demo
        assert breaks(demo) == []
        if "SUNNY_OUTSIDE_DATA" in os.environ:
            spec = AdyenSpec()
            for one in demo.processors[0].traffic():
                assert spec.faults(one) == [], one.target


@pytest.fixture
def shop(own_demo: ProcessorDemo) -> Iterator[Merchant]:
    yield Merchant(own_demo, "manual")
    own_demo.processors[0].control("reset")


def act(demo: ProcessorDemo, line: str, *, is_notified: bool = True) -> None:
    """Acts on the newest payment that allows it, and waits until Sunny has taken the event."""
    adyen, code = demo.processors[0], f'"eventCode":"{EVENTS[line.split()[0]]}"'

    def count() -> int:
        return sum(one.status == 202 and code in one.request for one in adyen.traffic("notice"))

    before = count()
    assert adyen.control(line)[0].endswith("count 1")
    eventually(lambda: not is_notified or count() > before, what=code)


@pytest.mark.parametrize("is_notified", [True, False])
def test_a_refund_in_the_customer_area_is_booked_once(
    own_demo: ProcessorDemo, shop: Merchant, is_notified: bool
) -> None:
    adyen, sale = own_demo.processors[0], shop.pay(10_000)
    eventually(lambda: shop.balance() == (9970, 0))
    if not is_notified:
        adyen.control("notices never")
    act(own_demo, "refund 4000", is_notified=is_notified)
    assert shop.balance() == (5970 if is_notified else 9970, 0)
    settle(own_demo, adyen)
    assert shop.balance() == (0, 5970)
    [refund] = shop.v1.refunds.list({"payment_intent": sale.id}).data
    assert (refund.amount, refund.status) == (4000, "succeeded")
    assert shop.events("charge.refunded") == ["charge.refunded"]
    with pytest.raises(stripe.InvalidRequestError):
        shop.v1.refunds.create({"payment_intent": sale.id, "amount": 6001})


@pytest.mark.parametrize("line", ["expire", "cancel"])
def test_a_hold_that_adyen_has_ended_cannot_be_captured(
    own_demo: ProcessorDemo, shop: Merchant, line: str
) -> None:
    hold = shop.pay(2000, capture_method="manual")
    act(own_demo, line)
    assert shop.v1.payment_intents.retrieve(hold.id).status == "canceled"
    with pytest.raises(stripe.InvalidRequestError):
        shop.v1.payment_intents.capture(hold.id)
    assert shop.events("payment_intent.canceled") == ["payment_intent.canceled"]
    assert shop.events("payment_intent.succeeded") == []


def test_a_capture_in_the_customer_area_is_booked(own_demo: ProcessorDemo, shop: Merchant) -> None:
    hold = shop.pay(2000, capture_method="manual")
    act(own_demo, "capture 1500")
    paid = shop.v1.payment_intents.retrieve(hold.id)
    assert (paid.status, paid.amount_received) == ("succeeded", 1500)
    settle(own_demo, own_demo.processors[0])
    assert shop.balance() == (0, 1470)


@pytest.mark.parametrize("amount", [2000, 1500])
def test_a_payment_whose_capture_is_refused_for_one_in_the_customer_area_succeeds(
    own_demo: ProcessorDemo, shop: Merchant, amount: int
) -> None:
    adyen, intents = own_demo.processors[0], shop.v1.payment_intents
    hold = shop.pay(2000, capture_method="manual")
    adyen.control("notices never count 1")
    act(own_demo, f"capture {amount}", is_notified=False)
    # The refusal may overtake the answer.
    with contextlib.suppress(stripe.CardError):
        intents.capture(hold.id)
    eventually(lambda: intents.retrieve(hold.id).status == "canceled")
    assert len(breaks(own_demo)) == 1
    settle(own_demo, adyen)
    paid = intents.retrieve(hold.id)
    assert (paid.status, paid.amount_received) == ("succeeded", amount)
    assert (paid.last_payment_error, paid.canceled_at) == (None, None)
    assert shop.balance() == (0, amount - 30)
    assert shop.events("payment_intent.*")[-2:] == [
        "payment_intent.canceled",
        "payment_intent.succeeded",
    ]
    assert breaks(own_demo) == []


def test_a_capture_whose_failure_is_told_first_does_not_revive_a_canceled_payment(
    own_demo: ProcessorDemo, shop: Merchant
) -> None:
    adyen, intents = own_demo.processors[0], shop.v1.payment_intents
    hold = shop.pay(2000, capture_method="manual")
    adyen.control("notices never count 1")
    act(own_demo, "capture 1500", is_notified=False)
    intents.cancel(hold.id)
    eventually(lambda: breaks(own_demo), what="the refusal of the cancel")
    [close] = breaks(own_demo)
    operate(own_demo, "settlement", "resolve", close["id"], "--note", "it was captured")
    act(own_demo, "fail-captures")
    settle(own_demo, adyen)
    assert intents.retrieve(hold.id).status == "canceled"
    assert shop.events("payment_intent.succeeded") == []
    assert shop.balance() == (0, 0)
    eventually(lambda: breaks(own_demo) == [], what="the two lines cancel out")


def test_a_dispute_that_overtakes_its_capture_leaves_no_break(
    own_demo: ProcessorDemo, shop: Merchant
) -> None:
    adyen = own_demo.processors[0]
    shop.pay(2000, capture_method="manual")
    adyen.control("notices never count 1")
    act(own_demo, "capture", is_notified=False)
    act(own_demo, "dispute")
    assert len(breaks(own_demo)) == 1
    settle(own_demo, adyen)
    assert shop.balance() == (0, -30 - DISPUTE_FEE)
    eventually(lambda: breaks(own_demo) == [], what="the end of the break")


@pytest.mark.parametrize("notices", ["twice", "early"])
def test_a_visa_hold_that_the_merchant_initiates_lasts_five_days(
    own_demo: ProcessorDemo, shop: Merchant, notices: str
) -> None:
    own_demo.processors[0].control(f"notices {notices}")
    hold = shop.pay(2000, capture_method="manual", off_session=True)

    def hours() -> int:
        charge = shop.v1.charges.retrieve(str(hold.latest_charge))
        return round((charge.payment_method_details.card.capture_before - charge.created) / 3600)

    eventually(lambda: hours() == 5 * 24)
    shop.v1.payment_intents.cancel(hold.id)


@pytest.mark.parametrize("members", ["on", "off"])
@pytest.mark.parametrize("has_batches_between", [True, False])
def test_a_second_chargeback_is_lost_once(
    own_demo: ProcessorDemo, shop: Merchant, members: str, has_batches_between: bool
) -> None:
    adyen = own_demo.processors[0]
    adyen.control(f"optional-members {members}")
    shop.pay(10_000)
    eventually(lambda: shop.balance() == (9970, 0))
    for line in ("dispute", "reverse-dispute", "dispute-again"):
        act(own_demo, line)
        if has_batches_between or line == "dispute-again":
            settle(own_demo, adyen)
    statuses = sorted(one.status for one in shop.v1.disputes.list().data)
    assert statuses == ["lost", "won"]
    assert shop.balance() == (0, -30 - DISPUTE_FEE * len(statuses))
    assert breaks(own_demo) == []


def test_adyen_gets_the_customers_email_for_3d_secure(
    own_demo: ProcessorDemo, shop: Merchant
) -> None:
    customer = shop.v1.customers.create({"email": "ada@example.com"}).id
    shop.pay(2100, customer=customer, return_url=RETURN)
    shop.pay(2200, customer=customer, return_url=RETURN, receipt_email="bills@example.com")
    calls = [one for one in own_demo.processors[0].traffic("call") if one.target == "/v72/payments"]
    sent = [json.loads(one.request)["shopperEmail"] for one in calls[-2:]]
    assert sent == ["ada@example.com", "bills@example.com"]


def test_the_longest_result_of_a_challenge_reaches_adyen(
    own_demo: ProcessorDemo, shop: Merchant
) -> None:
    adyen = own_demo.processors[0]
    payment = shop.pay(2300, "threeDSecure2Required", return_url=RETURN)
    assert payment.status == "requires_action"
    back = next(
        json.loads(one.request)["returnUrl"]
        for one in reversed(adyen.traffic("call"))
        if one.target == "/v72/payments"
    )

    def visit(url: str, result: str) -> int:
        query = {"redirectResult": result}
        return requests.get(url, query, allow_redirects=False, timeout=30).status_code

    result = ("Ab" * 9 + "+/") * 1000
    assert visit(back, result) == 303
    [asked] = [one for one in adyen.traffic("call") if one.target == "/v72/payments/details"]
    assert json.loads(asked.request)["details"] == {"redirectResult": result}
    assert visit(back, result * 2) == 431
    assert visit(back.replace("processor_return", "processor_action"), result) == 431
    shop.v1.payment_intents.cancel(payment.id)
