"""Mobile money through a simulated Paystack, with every message held to its OpenAPI file."""

import hmac
import json
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from support import wire
from support.demo import address
from support.money import Merchant, breaks, operate
from support.paths import ROOT
from support.paystack_spec import PaystackSpec
from support.processors import Processor, ProcessorDemo, running_demo
from support.waiting import eventually


@pytest.fixture(scope="module")
def own_demo(module_path: Path) -> Iterator[ProcessorDemo]:
    with running_demo(ProcessorDemo(module_path / "demo", "paystack")) as demo:
        yield demo


@pytest.fixture(scope="module")
def shop(own_demo: ProcessorDemo) -> Merchant:
    return Merchant(own_demo, "manual")


@pytest.fixture
def paystack(own_demo: ProcessorDemo) -> Iterator[Processor]:
    yield own_demo.processor("paystack")
    own_demo.processor("paystack").control("reset")


def prompt(shop: Merchant, amount: int, currency: str = "kes", **wallet: str) -> Any:
    wallet = wallet or {"phone": "0712 345 678", "provider": "mpesa"}
    payment = shop.v1.payment_intents.create(
        {
            "amount": amount,
            "currency": currency,
            "confirm": True,
            "payment_method_types": ["mobile_money"],
            "payment_method_data": {"type": "mobile_money", "mobile_money": wallet},
        }
    )
    assert payment.status == "processing"
    return payment


def pay(paystack: Processor, payment: Any) -> None:
    path = f"/payer/{paystack.lines(payment.amount)[0].reference}"
    assert wire.send(paystack.base, "POST", path, b"act=pay", {}).status == 200


def reaches(service: Any, item: Any, status: str) -> Any:
    eventually(lambda: service.retrieve(item.id).status == status, what=status)
    return service.retrieve(item.id)


def test_a_refund_whose_answer_is_lost_is_made_once(shop: Merchant, paystack: Processor) -> None:
    payment = prompt(shop, 51_000, "ghs", phone="055 123 4987", provider="mtn")
    pay(paystack, payment)
    reaches(shop.v1.payment_intents, payment, "succeeded")
    paystack.control("disconnect after advice count 1")
    refund = shop.v1.refunds.create({"payment_intent": payment.id, "amount": 1000})
    reaches(shop.v1.refunds, refund, "succeeded")
    assert paystack.story(51_000) == [("request", 51_000), ("credit", 51_000), ("refund", 1000)]
    paystack.control("settle")
    eventually(lambda: shop.balance("ghs") == (0, 51_000 - 30 - 1000))


def test_a_refund_in_the_dashboard_is_adopted(own_demo: ProcessorDemo, paystack: Processor) -> None:
    shop = Merchant(own_demo, "manual")
    payment = prompt(shop, 55_000)
    pay(paystack, payment)
    reaches(shop.v1.payment_intents, payment, "succeeded")
    paystack.control("refund 2000")
    eventually(lambda: [it.status for it in shop.v1.refunds.list().data] == ["succeeded"])
    paystack.control("settle")
    eventually(lambda: shop.balance("kes") == (0, 55_000 - 30 - 2000))
    assert (len(shop.v1.refunds.list().data), breaks(own_demo)) == (1, [])


def test_the_manual_has_every_type_of_the_specification() -> None:
    file = PaystackSpec().file
    # With them, the events that the connector lists would have to be held to the file too.
    assert "webhooks" not in file and "'callbacks':" not in str(file)
    parameters = file["paths"]["/transaction"]["get"]["parameters"]
    (status,) = (it for it in parameters if it.get("name") == "status")
    manual = (ROOT / "docs/reference/links/paystack.md").read_text()
    table = manual.partition("## Events and statuses")[2].partition("\n## ")[0]
    assert [it for it in status["schema"]["enum"] if f"`{it}`" not in table] == []


def test_a_forged_webhook_pays_nothing(
    own_demo: ProcessorDemo, shop: Merchant, paystack: Processor
) -> None:
    payment = prompt(shop, 52_000)
    line = paystack.lines(52_000)[0]
    data = {"id": int(line.payment), "reference": line.reference, "amount": 52_000}
    data |= {"currency": "KES", "status": "success", "domain": "test"}
    body = json.dumps({"event": "charge.success", "data": data}).encode()

    def notify(key: bytes) -> tuple[int, str]:
        headers = {"x-paystack-signature": hmac.new(key, body, "sha512").hexdigest()}
        base = address(own_demo.nodes[0]["http"])
        answer = wire.send(base, "POST", f"/notices/{paystack.id}", body, headers)
        return answer.status, shop.v1.payment_intents.retrieve(payment.id).status

    assert notify(b"sk_test_another") == (401, "processing")
    assert notify(b"sk_test_simulated") == (200, "succeeded")
    pay(paystack, payment)
    paystack.await_notices()
    assert paystack.story(52_000) == [("request", 52_000), ("credit", 52_000)]


def late_payment(demo: ProcessorDemo, shop: Merchant, paystack: Processor, amount: int) -> Any:
    payment = prompt(shop, amount)
    operate(demo, "clock", "advance", "1h")
    reaches(shop.v1.payment_intents, payment, "requires_payment_method")
    pay(paystack, payment)
    paystack.control("settle")
    eventually(lambda: paystack.story(amount)[-1] == ("refund", amount))
    return shop.v1.payment_intents.retrieve(payment.id)


def test_late_money_goes_back_even_without_a_webhook(
    own_demo: ProcessorDemo, shop: Merchant, paystack: Processor
) -> None:
    paystack.control("notices never")
    assert late_payment(own_demo, shop, paystack, 5300).amount_received == 0
    assert [kind for kind, _ in paystack.story(5300)] == ["request", "expiry", "credit", "refund"]
    assert breaks(own_demo) == []


def test_every_message_is_as_specified(
    own_demo: ProcessorDemo, shop: Merchant, paystack: Processor
) -> None:
    spec = PaystackSpec()
    late_payment(own_demo, shop, paystack, 5400)

    def is_read() -> bool:
        answers = {it.target.split("?")[0]: it.response or "" for it in paystack.traffic("call")}
        return sum('"amount":5400' in answers[it] for it in answers if "verify" not in it) == 2

    eventually(is_read, what="the refund and the settlement are listed")
    traffic = paystack.traffic()
    assert {fault for it in traffic for fault in spec.faults(it)} == set()
    assert spec.seen >= {
        *("POST /charge", "GET /transaction/verify/{reference}", "charge.success"),
        *("POST /refund", "GET /refund", "GET /settlement", "GET /settlement/{id}/transactions"),
    }
    refund = next(it for it in traffic if it.target == "/refund")
    assert spec.faults(replace(refund, request=refund.request.replace("merchant_note", "note")))
    assert spec.faults(replace(refund, response='{"status": true, "message": "", "data": {}}'))
    assert not any("712345678" in it.request for it in traffic)
