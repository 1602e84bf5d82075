"""Processors that answer badly, or not at all: each case has its outcome, and no money moves twice.

The outcome of each single fault is checked in virtual time, by
`Chaos/regressions/*-answers-badly.yaml`.
"""

import json
from collections.abc import Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pytest
import stripe
from support.amounts import next_amount
from support.cluster import pay
from support.processors import (
    ACCOUNTS,
    FIRST,
    KINDS,
    ONLY,
    POLICY,
    Processor,
    ProcessorDemo,
    running_demo,
)
from support.waiting import eventually
from support.wire import Answer

pytestmark = pytest.mark.long

# The promise is a minute.
RESOLVED_SECONDS = 60

BAD_ANSWERS = ["502", "500", "503", "cut", "endless", "other-amount", "unknown-status"]

Started = dict[tuple[str, str], tuple[int, Future[Answer]]]


@pytest.fixture(scope="module")
def shop(module_path: Path) -> Iterator[ProcessorDemo]:
    """Fallbacks go to two further processors, where they cannot meet another case's fault."""
    policy = POLICY.replace("1, acquirer-2]", "1, acquirer-4]")
    policy = policy.replace("2, acquirer-1]", "2, acquirer-3]")
    demo = ProcessorDemo(module_path / "demo", "stripe,adyen,stripe,adyen").steered(policy)
    with running_demo(demo):
        yield demo


@pytest.fixture(params=KINDS)
def processor(request: pytest.FixtureRequest, shop: ProcessorDemo) -> Iterator[Processor]:
    found = shop.processor(request.param)
    yield found
    found.control("reset")
    eventually(lambda: pays(shop, found), within=RESOLVED_SECONDS, what="the link is used again")


def sale(currency: str, **changes: object) -> dict[str, Any]:
    return {
        "amount": next_amount(),
        "currency": currency,
        "payment_method": "pm_card_visa",
        "confirm": "true",
        **changes,
    }


def pays(shop: ProcessorDemo, processor: Processor) -> bool:
    return shop.post("/v1/payment_intents", sale(ONLY[processor.kind])).status == 200


def kinds(processor: Processor, amount: int) -> list[str]:
    return [line.kind for line in processor.lines(amount)]


def await_kinds(processor: Processor, amount: int, *expected: str) -> None:
    def are_there() -> bool:
        assert kinds(processor, amount) == list(expected)
        return True

    eventually(are_there, within=RESOLVED_SECONDS)


def outcome(shop: ProcessorDemo, answer: Answer) -> dict[str, Any]:
    """The payment, once it is decided."""
    told = answer.json if answer.status == 200 else answer.error["payment_intent"]

    def decided() -> Any:
        payment = shop.get(f"/v1/payment_intents/{told['id']}").json
        return payment["status"] != "processing" and payment

    return eventually(decided, within=RESOLVED_SECONDS)


# It comes first: together with the refusals of other tests, its faults would open a breaker.
@pytest.fixture(scope="module", autouse=True)
def unknown(shop: ProcessorDemo) -> Started:
    """A sale for each kind and fault. Notices would tell the outcome, and are left out."""
    started: Started = {}
    with ThreadPoolExecutor(32) as threads:
        for fault in BAD_ANSWERS:
            for processor in map(shop.processor, KINDS):
                processor.control("notices never authorization")
                processor.control(f"{fault} authorization count 1")
                parameters = sale(FIRST[processor.kind])
                answer = threads.submit(shop.post, "/v1/payment_intents", parameters)
                started[processor.kind, fault] = (parameters["amount"], answer)
                eventually(lambda one=processor: len(one.status("fault")) == 1, what=fault)
                processor.control("reset")
                # They keep the breakers closed.
                assert pays(shop, processor) and pays(shop, processor)
    return started


def test_an_approval_that_crosses_its_close_still_allows_the_fallback(shop: ProcessorDemo) -> None:
    adyen, parameters = shop.processor("adyen"), sale(FIRST["adyen"])
    adyen.control("notices late authorization 2500 count 1")
    adyen.control("disconnect after authorization count 1")
    payment = outcome(shop, shop.post("/v1/payment_intents", parameters))
    assert payment["status"] == "succeeded"
    assert kinds(adyen, parameters["amount"]) == ["hold", "cancel"]
    await_kinds(shop.other("adyen"), parameters["amount"], "hold", "capture")
    failures = shop.get("/v1/events?type=payment_intent.payment_failed").json["data"]
    assert payment["id"] not in [event["data"]["object"]["id"] for event in failures]


def trouble(shop: ProcessorDemo, processor: Processor) -> str | None:
    [region] = json.loads(shop.tell("links", "list", "--output", "json"))["regions"]
    return next(link for link in region["links"] if link["name"] == processor.id).get("trouble")


def refusals_wait_or_fall_back(shop: ProcessorDemo, processor: Processor, name: str) -> None:
    """A sale goes to the other processor at once, and the link names its trouble."""
    payment = pay(shop.client, currency=FIRST[processor.kind])
    await_kinds(shop.other(processor.kind), payment.amount, "hold", "capture")
    assert kinds(processor, payment.amount) == []
    with pytest.raises(stripe.StripeError):
        pay(shop.client, currency=ONLY[processor.kind])
    eventually(lambda: trouble(shop, processor) == name, what=name)


def test_a_capture_waits_for_the_end_of_429(shop: ProcessorDemo, processor: Processor) -> None:
    held = pay(shop.client, currency=ONLY[processor.kind], capture_method="manual")
    processor.control("429")
    assert shop.client.v1.payment_intents.capture(held.id).status == "succeeded"
    refusals_wait_or_fall_back(shop, processor, "rate_limited")
    assert kinds(processor, held.amount) == ["hold"]
    processor.control("reset")
    await_kinds(processor, held.amount, "hold", "capture")


def test_a_capture_waits_for_the_key_that_replaces_a_revoked_one(
    shop: ProcessorDemo, processor: Processor, tmp_path: Path
) -> None:
    held = pay(shop.client, currency=ONLY[processor.kind], capture_method="manual")
    [account] = processor.accounts
    key = account["api_key"] + "2"
    processor.set_accounts([{**account, "api_key": key}])
    assert shop.client.v1.payment_intents.capture(held.id).status == "succeeded"
    refusals_wait_or_fall_back(shop, processor, "key_refused")
    (tmp_path / "key").write_text(f"api_key={key}\n")
    shop.tell("links", "credentials", "roll", processor.id, "--file", tmp_path / "key")
    await_kinds(processor, held.amount, "hold", "capture")
    eventually(lambda: trouble(shop, processor) is None, what="the trouble ends")


def test_no_body_reaches_a_log_or_a_merchant(shop: ProcessorDemo, unknown: Started) -> None:
    told = [json.dumps(outcome(shop, answer.result())) for _, answer in unknown.values()]
    told += [answer.result().body.decode() for _, answer in unknown.values()]
    logs = [log.read_text() for log in (shop.folder / "logs").iterdir()]
    secrets = [one[name] for one in ACCOUNTS.values() for name in ("api_key", "notice_secret")]
    for part in ["Bad Gateway", "<html", "pspReference", "merchantAccount", "card%5B", *secrets]:
        assert not any(part in text for text in told + logs), part
    assert not any("_secret_" in text for text in logs)
