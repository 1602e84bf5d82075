"""Offline payments whose first attempt meets a failure at Stripe or Adyen."""

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from support.amounts import next_amount
from support.demo import run
from support.money import operate
from support.processors import KINDS, ONLY, ProcessorDemo, running_demo
from support.waiting import eventually

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def shop(module_path: Path) -> Iterator[ProcessorDemo]:
    with running_demo(ProcessorDemo(module_path / "demo").steered()) as demo:
        terms: dict[str, Any] = {"enabled": "true", "accept_liability": "true"}
        for currency in ONLY.values():
            terms[f"limits[{currency}][max_amount]"] = 900_000
            terms[f"limits[{currency}][max_sum]"] = 9_000_000
        eventually(lambda: demo.post("/v1/offline_settings", terms).status == 200)
        yield demo


def defer(shop: ProcessorDemo, kind: str, fault: str) -> Any:
    """A deferred payment, whose first attempt meets the fault."""
    processor = shop.processor(kind)
    operate(shop, "links", "drain", processor.id)
    sale = {"amount": next_amount(), "currency": ONLY[kind], "payment_method": "pm_card_visa"}
    payment = shop.post("/v1/payment_intents", sale | {"confirm": "true"}).json
    assert payment["offline"]["needs_attention"] is False
    processor.control(f"{fault} authorization count 1")
    operate(shop, "links", "undrain", processor.id)
    return payment


def present(shop: ProcessorDemo, payment: Any) -> Any:
    return shop.get(f"/v1/payment_intents/{payment['id']}").json


def await_story(shop: ProcessorDemo, kind: str, payment: Any, expected: list[str]) -> None:
    """The payment succeeds, and the processor has done just this with its money."""

    def story() -> list[str]:
        lines = shop.processor(kind).story(payment["amount"])
        return [name for name, _ in lines if name in ("hold", "cancel", "capture")]

    eventually(lambda: present(shop, payment)["status"] != "processing", within=60)
    assert present(shop, payment)["status"] == "succeeded"
    eventually(lambda: story() == expected)


def breaks(shop: ProcessorDemo, payment: Any) -> list[Any]:
    return [it for it in operate(shop, "settlement", "breaks") if it["subject"] == payment["id"]]


@pytest.mark.parametrize("kind", KINDS)
def test_a_hold_behind_a_502_is_canceled_before_the_next(shop: ProcessorDemo, kind: str) -> None:
    payment = defer(shop, kind, "502")
    await_story(shop, kind, payment, ["hold", "cancel", "hold", "capture"])
    assert breaks(shop, payment) == []


def test_without_a_proof_a_payment_waits_for_an_operator(shop: ProcessorDemo) -> None:
    payment = defer(shop, "adyen", "503")
    eventually(lambda: present(shop, payment)["offline"]["needs_attention"], within=60)
    assert present(shop, payment)["status"] == "processing"
    [found] = breaks(shop, payment)
    assert found["kind"] == "unproven" and f"settlement resend {found['id']}" in found["detail"]
    assert shop.processor("adyen").story(payment["amount"]) == []

    first_end = present(shop, payment)["offline"]["expires_at"]
    shop.tell("clock", "advance", "2d")
    eventually(lambda: present(shop, payment)["offline"]["expires_at"] != first_end)
    assert present(shop, payment)["offline"]["needs_attention"]

    note = ["--note", "not in the Customer Area"]
    other = run("settlement", "resend", f"{payment['id']}:close-9", *note, "--dir", shop.folder)
    assert other.returncode != 0 and "no such break" in other.stderr
    assert "is sent again" in shop.tell("settlement", "resend", found["id"], *note)
    assert "nothing is sent" in shop.tell("settlement", "resend", found["id"], *note)
    await_story(shop, "adyen", payment, ["hold", "capture"])
    assert breaks(shop, payment) == []
    assert "an operator has waived" in shop.tell("payments", "explain", payment["id"])
