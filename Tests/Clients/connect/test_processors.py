"""The life of payments at the simulated Stripe and Adyen, by a shop's unchanged SDK."""

import re
import uuid
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import stripe
from support.advice import check_advice
from support.amounts import next_amount
from support.cards import DECLINES, MEMORY_PROBE, card, written
from support.cluster import pay
from support.demo import run
from support.memory import find_in_memory
from support.processors import ACCOUNTS, FIRST, KINDS, ONLY, Processor, ProcessorDemo, running_demo
from support.waiting import eventually


@pytest.fixture(scope="module")
def shop(module_path: Path) -> Iterator[ProcessorDemo]:
    with running_demo(ProcessorDemo(module_path / "demo").steered()) as demo:
        yield demo


@pytest.fixture(params=KINDS)
def processor(request: pytest.FixtureRequest, shop: ProcessorDemo) -> Iterator[Processor]:
    found = shop.processor(request.param)
    yield found
    found.control("reset")


def pay_at(shop: ProcessorDemo, processor: Processor, **changes: Any) -> stripe.PaymentIntent:
    return pay(shop.client, **{"currency": ONLY[processor.kind], **changes})


def await_story(processor: Processor, *story: tuple[str, int]) -> None:
    def is_told() -> bool:
        assert processor.story(story[0][1]) == list(story)
        return True

    eventually(is_told)


def await_booked(shop: ProcessorDemo, payment: stripe.PaymentIntent) -> None:
    """A charge gets its balance transaction when the processor has confirmed its capture."""
    charge = str(payment.latest_charge)
    eventually(lambda: shop.client.v1.charges.retrieve(charge).balance_transaction, what="booked")


def test_a_sale_is_a_hold_and_one_capture(shop: ProcessorDemo, processor: Processor) -> None:
    parameters: Any = {
        "amount": next_amount(),
        "currency": ONLY[processor.kind],
        "payment_method_data": {"type": "card", "card": card()},
        "confirm": True,
    }
    options: Any = {"idempotency_key": str(uuid.uuid4())}
    payment = shop.client.v1.payment_intents.create(parameters, options)
    assert (payment.status, payment.amount_received) == ("succeeded", payment.amount)
    assert shop.client.v1.payment_intents.create(parameters, options).id == payment.id
    await_booked(shop, payment)
    assert processor.story(payment.amount) == [
        ("hold", payment.amount),
        ("capture", payment.amount),
    ]
    assert {line.currency for line in processor.lines(payment.amount)} == {payment.currency.upper()}
    assert shop.other(processor.kind).lines(payment.amount) == []
    charge = shop.get(f"/v1/charges/{payment.latest_charge}").json
    assert charge["payment_method_details"]["card"]["checks"]["cvc_check"] == "pass"


def test_a_decline_has_the_issuers_advice(shop: ProcessorDemo, processor: Processor) -> None:
    check_advice(shop.client.v1, ONLY[processor.kind])


def test_a_card_number_does_not_stay_in_memory(shop: ProcessorDemo, processor: Processor) -> None:
    data = {"type": "card", "card": card(MEMORY_PROBE)}
    paid = shop.client.v1.payment_intents.create(
        {"amount": next_amount(), "currency": ONLY[processor.kind], "confirm": True}
        | {"payment_method_data": data}
    )
    await_story(processor, ("hold", paid.amount), ("capture", paid.amount))
    assert find_in_memory(shop.node["pid"], {"control": paid.id[3:].encode()})
    assert find_in_memory(shop.node["pid"], written(MEMORY_PROBE)) == []


def test_a_part_of_a_hold_is_captured(shop: ProcessorDemo, processor: Processor) -> None:
    held = pay_at(shop, processor, capture_method="manual")
    assert (held.status, held.amount_capturable) == ("requires_capture", held.amount)
    assert processor.story(held.amount) == [("hold", held.amount)]
    payment = shop.client.v1.payment_intents.capture(held.id, {"amount_to_capture": 7000})
    assert (payment.status, payment.amount_received) == ("succeeded", 7000)
    await_booked(shop, payment)
    assert [amount for kind, amount in processor.story(held.amount) if kind == "capture"] == [7000]


def test_a_hold_is_canceled(shop: ProcessorDemo, processor: Processor) -> None:
    held = pay_at(shop, processor, capture_method="manual")
    assert shop.client.v1.payment_intents.cancel(held.id).status == "canceled"
    await_story(processor, ("hold", held.amount), ("cancel", held.amount))


def test_a_sale_is_refunded_in_two_parts(shop: ProcessorDemo, processor: Processor) -> None:
    payment = pay_at(shop, processor)
    refunds = shop.client.v1.refunds
    made = [
        refunds.create({"payment_intent": payment.id, "amount": 500}),
        refunds.create({"payment_intent": payment.id}),
    ]
    eventually(lambda: all(refunds.retrieve(one.id).status == "succeeded" for one in made))
    whole = payment.amount
    assert processor.story(whole) == [
        *(("hold", whole), ("capture", whole)),
        *(("refund", 500), ("refund", whole - 500)),
    ]


def test_declines_have_our_codes(shop: ProcessorDemo, processor: Processor) -> None:
    for token, _, code, decline_code in {row[1]: row for row in DECLINES}.values():
        amount = next_amount()
        with pytest.raises(stripe.CardError) as raised:
            pay_at(shop, processor, amount=amount, payment_method=token)
        error = raised.value.error
        assert error is not None
        assert (token, error.code, error.decline_code) == (token, code, decline_code)
        assert processor.story(amount) == [("decline", amount)]


def test_a_processing_error_falls_back(shop: ProcessorDemo, processor: Processor) -> None:
    line = ("demo", "control", processor.id, "decline", "96", "count", "1")
    assert shop.tell(*line).startswith("ok decline")
    payment = pay(shop.client, currency=FIRST[processor.kind])
    assert payment.status == "succeeded"
    assert processor.story(payment.amount) == [("decline", payment.amount)]
    await_story(shop.other(processor.kind), ("hold", payment.amount), ("capture", payment.amount))


@pytest.mark.parametrize("by", ["payment", "setup"])
def test_a_card_saved_at_one_pays_at_the_other(
    shop: ProcessorDemo, processor: Processor, by: str
) -> None:
    customer, other = shop.client.v1.customers.create().id, shop.other(processor.kind)
    token = {"stripe": "pm_card_visa", "adyen": "pm_card_mastercard"}[processor.kind]
    first: Any = {"customer": customer, "payment_method": token}
    before = len(processor.traffic("call"))
    saved = (
        pay_at(shop, processor, setup_future_usage="off_session", **first)
        if by == "payment"
        else shop.client.v1.setup_intents.create({**first, "confirm": True})
    )
    assert saved.status == "succeeded"
    answers = "".join(call.response or "" for call in processor.traffic("call")[before:])
    scheme_id = re.search(r'"(?:network_transaction_id|networkTxReference)":"(\w+)"', answers)
    # Stripe shows it only on charges.
    assert bool(scheme_id) == ((processor.kind, by) != ("stripe", "setup"))

    later = pay_at(
        shop, other, customer=customer, payment_method=saved.payment_method, off_session=True
    )
    assert later.status == "succeeded"
    await_story(other, ("hold", later.amount), ("capture", later.amount))
    if scheme_id:
        assert sum(scheme_id[1] in call.request for call in other.traffic("call")) == 1


def test_adyen_gets_its_own_units(shop: ProcessorDemo) -> None:
    """It counts krónur in hundredths, as Stripe's API does."""
    amount = next_amount() * 100
    await_booked(shop, pay(shop.client, currency="isk", amount=amount))
    assert shop.processor("adyen").story(amount) == [("hold", amount), ("capture", amount)]


@pytest.mark.parametrize("fault", ["early", "twice", "late 300"])
def test_notices_come_in_any_order(shop: ProcessorDemo, processor: Processor, fault: str) -> None:
    processor.control(f"notices {fault}")
    payment = pay_at(shop, processor)
    refund = shop.client.v1.refunds.create({"payment_intent": payment.id, "amount": 700})
    eventually(lambda: shop.client.v1.refunds.retrieve(refund.id).status == "succeeded")
    processor.await_notices()
    whole = payment.amount
    assert processor.story(whole) == [("hold", whole), ("capture", whole), ("refund", 700)]
    for source in (payment.latest_charge, refund.id):
        assert len(shop.client.v1.balance_transactions.list({"source": str(source)}).data) == 1


@pytest.mark.long
def test_a_killed_processor_remembers_its_holds(shop: ProcessorDemo, processor: Processor) -> None:
    held = pay_at(shop, processor, capture_method="manual")
    shop.kill(processor.id)
    payment = shop.client.v1.payment_intents.capture(held.id)
    shop.restart({"id": processor.id})
    await_booked(shop, payment)
    assert processor.story(held.amount) == [("hold", held.amount), ("capture", held.amount)]


def test_a_live_key_is_refused_for_a_test_link(shop: ProcessorDemo, tmp_path: Path) -> None:
    file = tmp_path / "live.env"
    file.write_text(f"api_key=sk_live_1\nnotice_secret={ACCOUNTS['stripe']['notice_secret']}\n")
    done = run("links", "credentials", "set", "acquirer-1", "--file", file, "--dir", shop.folder)
    assert done.returncode != 0
    assert "sk_test_" in done.stderr
    assert pay(shop.client, currency=ONLY["stripe"]).status == "succeeded"


def test_a_demo_keeps_its_processors(shop: ProcessorDemo, tmp_path: Path) -> None:
    for kinds in ("paypal", "stripe,", "stripe:x", "iso8583:page", ",".join(["adyen"] * 9)):
        assert run("demo", "--dir", tmp_path, "--processors", kinds).returncode == 64
    (tmp_path / "settings.json").write_bytes((shop.folder / "settings.json").read_bytes())
    done = run("demo", "--dir", tmp_path, "--processors", "adyen,stripe", "--detach")
    assert (done.returncode, "other processors" in done.stderr) == (64, True)
