"""Who has the money after disputes, refused captures and released holds, and who is told."""

import json
from typing import Any

import pytest
import stripe
from support.demo import Demo
from support.hooks import hook_server
from support.money import DISPUTE_FEE, Merchant, advance, breaks, operate
from support.waiting import eventually

OLD = "2025-02-24.acacia"
MULTICAPTURE = {
    "capture_method": "manual",
    "payment_method_options": {"card": {"request_multicapture": "if_available"}},
}


@pytest.fixture
def shop(own_demo: Demo) -> Merchant:
    return Merchant(own_demo, "manual")


def refusal(shop: Merchant, **refund: Any) -> stripe.InvalidRequestError:
    with pytest.raises(stripe.InvalidRequestError) as caught:
        shop.v1.refunds.create(refund)
    return caught.value


def losses(demo: Demo) -> dict[str, int]:
    report = json.loads(demo.reconcile("--output", "json").stdout)
    return {it["payment"]: it["amount"] for it in report["losses"]}


def test_a_lost_second_dispute_takes_the_money_that_the_first_gave_back(shop: Merchant) -> None:
    payment = shop.pay(5000, "createMultipleDisputes")
    second, first = eventually(
        lambda: (
            len(found := shop.v1.disputes.list().data) == 2
            and sorted(found, key=lambda it: it.id, reverse=True)
        )
    )
    assert losses(shop.demo)[payment.id] == 5000
    shop.answer(first, "winning_evidence", "won")
    lost = shop.answer(second, "losing_evidence", "lost")
    assert [it.amount for it in lost.balance_transactions] == [0, -5000]
    assert shop.balance() == (4970, -5000 - 2 * DISPUTE_FEE)
    assert refusal(shop, payment_intent=payment.id).code == "charge_disputed"
    assert payment.id not in losses(shop.demo)
    done = operate(shop.demo, "settlement", "correct", payment.id, "--note", "looked at it")
    assert done["result"] == f"{payment.id} needs no correction"


def test_a_refused_capture_fails_the_charge_and_is_a_break(shop: Merchant) -> None:
    payment = shop.pay(4000, capture_method="manual")
    shop.demo.control("refuse advice 05 count 1")
    with pytest.raises(stripe.CardError) as caught:
        shop.v1.payment_intents.capture(payment.id)
    assert caught.value.code == "processing_error"
    ended = shop.v1.payment_intents.retrieve(payment.id, {"expand": ["latest_charge"]})
    assert (ended.status, ended.amount_received) == ("canceled", 0)
    charge = ended.latest_charge
    assert (charge.status, charge.paid, charge.amount_captured) == ("failed", False, 0)
    told = ["charge.failed", "payment_intent.payment_failed", "payment_intent.canceled"]
    assert shop.events("*")[-3:] == told
    assert "has failed" in refusal(shop, charge=charge.id).user_message
    with pytest.raises(stripe.InvalidRequestError):
        shop.v1.payment_intents.confirm(payment.id, {"payment_method": "pm_card_visa"})
    assert shop.balance() == (0, 0)

    [found] = breaks(shop.demo)
    assert (found["subject"], found["owner"]) == (payment.id, "operator")
    done = shop.demo.reconcile("--wait", 0, "--output", "json")
    assert done.returncode == 1, done.stdout
    assert [it["payment"] for it in json.loads(done.stdout)["breaks"]] == [payment.id]
    operate(shop.demo, "settlement", "resolve", found["id"], "--note", "the merchant knows")
    shop.demo.assert_reconciled()


def test_captures_are_refunded_while_the_hold_is_open(shop: Merchant) -> None:
    payment = shop.pay(10_000, **MULTICAPTURE)
    assert "requires_capture" in refusal(shop, charge=payment.latest_charge).user_message
    shop.v1.payment_intents.capture(payment.id, {"amount_to_capture": 4000, "final_capture": False})
    assert refusal(shop, payment_intent=payment.id, amount=4001).code == "amount_too_large"
    refund = shop.v1.refunds.create({"charge": payment.latest_charge, "expand": ["charge"]})
    assert (refund.amount, refund.status) == (4000, "succeeded")
    assert (refund.charge.amount_refunded, refund.charge.refunded) == (4000, False)
    assert "charge.captured" not in shop.events("charge.*")
    assert shop.v1.payment_intents.cancel(payment.id).status == "succeeded"
    assert shop.events("charge.*")[-1] == "charge.captured"
    assert shop.v1.charges.retrieve(payment.latest_charge).refunded


def test_a_released_hold_is_a_refund_only_in_older_versions(shop: Merchant) -> None:
    def shown(payment: stripe.PaymentIntent, **options: Any) -> tuple[int, bool]:
        charge = shop.v1.charges.retrieve(payment.latest_charge, {}, options)
        return charge.amount_refunded, charge.refunded

    def listed(**options: Any) -> list[str]:
        pages = shop.v1.events.list({"limit": 1, "type": "charge.*"}, options)
        return [it.type for it in pages.auto_paging_iter()]

    with hook_server() as old, hook_server() as new:
        types = {"enabled_events": ["charge.refunded", "payment_intent.canceled"]}
        old_secret, new_secret = (
            shop.v1.webhook_endpoints.create({**types, **more}).secret
            for more in ({"url": old.url, "api_version": OLD}, {"url": new.url})
        )
        partial, canceled = (shop.pay(1000, capture_method="manual") for _ in range(2))
        shop.v1.payment_intents.capture(partial.id, {"amount_to_capture": 600})
        shop.v1.payment_intents.cancel(canceled.id)
        eventually(lambda: len(old.events(old_secret)) == 2 and new.events(new_secret))
        assert new.types(new_secret) == ["payment_intent.canceled"]
        first = min(old.events(old_secret), key=lambda it: it.id)
        assert (first.type, first.data.object.amount_refunded) == ("charge.refunded", 1000)
    assert [shown(it) for it in (partial, canceled)] == [(0, False), (0, False)]
    assert [shown(it, stripe_version=OLD) for it in (partial, canceled)] == [
        (400, False),
        (1000, True),
    ]
    assert listed(stripe_version=OLD) == ["charge.refunded", *listed()]

    expired = shop.pay(1000, capture_method="manual")
    advance(shop.demo, 8)
    reasons = [
        shop.v1.payment_intents.retrieve(expired.id, {}, options).cancellation_reason
        for options in ({}, {"stripe_version": OLD})
    ]
    assert reasons == ["expired", "automatic"]


def test_a_change_of_a_charge_is_told(shop: Merchant) -> None:
    shop.v1.charges.update(shop.pay(1000).latest_charge, {"metadata": {"order": "7"}})
    [event] = shop.v1.events.list({"type": "charge.updated"}).data
    assert event.data.previous_attributes.to_dict() == {"metadata": {"order": None}}
