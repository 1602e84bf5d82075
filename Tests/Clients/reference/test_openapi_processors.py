"""The API's answers about payments at processors are as the OpenAPI document says."""

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import stripe
from support import cards
from support.customer import RETURN, act
from support.money import breaks, operate
from support.openapi import (
    PAY,
    Caller,
    sale,
    served,  # noqa: F401
)
from support.processors import KINDS, ONLY, ProcessorDemo, running_demo
from support.waiting import eventually

CARD = {"number": cards.VISA, "exp_month": "12", "exp_year": "2034", "cvc": "123"}
RESULT = {
    "version": "2.2.0",
    "cryptogram": "M6Ih3hbTQLCj7nYVfWxPzkgUqAo=",
    "transaction_id": "5a1c7e0b-9d42-4f6e-8b3a-c1d2e3f4a5b6",
    "electronic_commerce_indicator": "05",
    "ares_trans_status": "Y",
}
PAGE = {"payment_method_data": {"type": "processor_page"}}
CHALLENGE = {
    "payment_method": "pm_card_mastercard",
    "payment_method_options": {"card": {"request_three_d_secure": "challenge"}},
}
# The parameters of a payment, and the entries of its customer.
WAYS: dict[str, tuple[dict[str, Any], dict[str, str] | None]] = {
    "sale": ({"payment_method": "pm_card_visa"}, None),
    "imported": (
        {
            "payment_method": "pm_card_threeDSecure2Required",
            "payment_method_options": {"card": {"three_d_secure": RESULT}},
        },
        None,
    ),
    "challenge": (CHALLENGE, {"result": "pass"}),
    "page": (PAGE, {"result": "pay", **CARD}),
}


@pytest.fixture(scope="module")
def own_demo(module_path: Path) -> Iterator[ProcessorDemo]:
    with running_demo(ProcessorDemo(module_path / "demo").steered()) as demo:
        yield demo


@pytest.fixture
def call(own_demo: ProcessorDemo) -> Caller:
    return Caller(own_demo)


def ended(
    call: Caller, kind: str, status: str, terms: dict[str, Any], entries: dict[str, str] | None
) -> Any:
    common = {"amount": sale()["amount"], "currency": ONLY[kind], "confirm": True}
    payment = call(PAY, **common, return_url=RETURN, **terms)
    if entries:
        act(stripe.PaymentIntent.construct_from(payment, None), **entries)

    def read() -> Any:
        paths = ["latest_charge", "payment_method"]
        return call("GET /v1/payment_intents/{id}", payment["id"], expand=paths)

    eventually(lambda: read()["status"] == status, what=status)
    return read()


@pytest.mark.parametrize("way", WAYS)
@pytest.mark.parametrize("kind", KINDS)
def test_a_payment_and_its_refund(call: Caller, kind: str, way: str) -> None:
    payment = ended(call, kind, "succeeded", *WAYS[way])
    call("GET /v1/payment_methods/{id}", payment["payment_method"]["id"])
    token = "tok_" + payment["payment_method"]["id"].removeprefix("pm_")
    call("GET /v1/tokens/{id}", token, status=404 if way == "page" else 200)
    call("POST /v1/refunds", payment_intent=payment["id"], amount=10, expand=["payment_method"])
    call("GET /v1/events", limit=15)


@pytest.mark.parametrize("kind", KINDS)
def test_failed_payments(call: Caller, kind: str) -> None:
    call(PAY, status=402, **sale(currency=ONLY[kind], payment_method="pm_card_chargeDeclined"))
    ended(call, kind, "requires_payment_method", CHALLENGE, {"result": "fail"})
    call("GET /v1/events", limit=15)


@pytest.mark.parametrize("kind", KINDS)
def test_a_dispute_without_a_card(call: Caller, own_demo: ProcessorDemo, kind: str) -> None:
    payment = ended(call, kind, "succeeded", *WAYS["page"])
    processor = own_demo.processor(kind)
    eventually(lambda: ("capture", payment["amount"]) in processor.story(payment["amount"]))
    processor.control("dispute")
    eventually(lambda: call("GET /v1/disputes", payment_intent=payment["id"])["data"])


def test_a_result_that_says_no_is_not_shown_as_authenticated(call: Caller) -> None:
    options = {"card": {"three_d_secure": RESULT | {"ares_trans_status": "N"}}}
    terms = {"payment_method": "pm_card_visa", "payment_method_options": options}
    charge = ended(call, "stripe", "succeeded", terms, None)["latest_charge"]
    assert charge["payment_method_details"]["card"]["three_d_secure"]["result"] is None


def test_a_capture_that_is_booked_back(call: Caller, own_demo: ProcessorDemo) -> None:
    charge = ended(call, "adyen", "succeeded", *WAYS["sale"])["latest_charge"]["id"]
    eventually(lambda: call("GET /v1/charges/{id}", charge)["balance_transaction"])
    own_demo.processor("adyen").control("fail-captures")

    def types() -> list[str]:
        return [it["type"] for it in call("GET /v1/balance_transactions")["data"]]

    eventually(lambda: "payment_failure_refund" in types())
    for found in eventually(lambda: breaks(own_demo)):
        operate(own_demo, "settlement", "resolve", found["id"], "--note", "the shop knows")
