"""The basics with the Stripe SDK of Debian 12, version 5.0.0, which `make setup` installs.

Two versions of one package do not fit in one process: each story here runs in a Python of its own,
which this file is the program of.
"""

import os
import subprocess
import sys
import uuid
from collections.abc import Callable
from pathlib import Path
from typing import TYPE_CHECKING

import pytest
import stripe
from support import cards
from support.amounts import next_amount
from support.hooks import hook_server
from support.paths import CLIENTS
from support.waiting import eventually

if TYPE_CHECKING:
    # It needs the SDK of today.
    from support.demo import Demo

OLD_STRIPE = Path(sys.prefix) / "old-stripe"


def sale(amount: int, **terms: object) -> stripe.PaymentIntent:
    return stripe.PaymentIntent.create(
        **{"amount": amount, "currency": "usd", "payment_method": "pm_card_visa", **terms}
    )


def create_confirm_capture_and_refund(amount: int) -> None:
    payment = sale(amount, capture_method="manual", metadata={"order": "1"})
    assert (payment.status, payment.metadata.order) == ("requires_confirmation", "1")
    payment = payment.confirm()
    assert (payment.status, payment.amount_capturable) == ("requires_capture", amount)
    payment = payment.capture(amount_to_capture=amount - 100)
    assert (payment.status, payment.amount_received) == ("succeeded", amount - 100)
    refund = stripe.Refund.create(payment_intent=payment.id, amount=500)
    assert (refund.amount, refund.charge) == (500, payment.latest_charge)
    charge = stripe.Charge.retrieve(payment.latest_charge, expand=["refunds", "payment_intent"])
    assert [one.id for one in charge.refunds] == [refund.id]
    assert charge.payment_intent.amount_received == amount - 100


def list_page_by_page(amount: int) -> None:
    customer = stripe.Customer.create(name="Ada", email="ada@example.com")
    card = stripe.PaymentMethod.create(type="card", card=cards.card())
    card.attach(customer=customer.id)
    made = [sale(amount, customer=customer.id, payment_method=card.id).id for _ in range(5)]
    page = stripe.PaymentIntent.list(customer=customer.id, limit=2)
    assert (len(page.data), page.has_more) == (2, True)
    assert [payment.id for payment in page.auto_paging_iter()] == made[::-1]
    customer.name = "Ada King"
    customer.save()
    assert stripe.Customer.retrieve(customer.id).name == "Ada King"
    assert customer.delete().deleted


def raise_errors(amount: int) -> None:
    with pytest.raises(stripe.error.CardError) as declined:
        sale(amount, payment_method="pm_card_visa_chargeDeclined", confirm=True)
    assert (declined.value.code, declined.value.http_status) == ("card_declined", 402)
    assert declined.value.error.decline_code == "generic_decline"
    assert declined.value.error.payment_intent.status == "requires_payment_method"
    with pytest.raises(stripe.error.InvalidRequestError) as missing:
        stripe.PaymentIntent.retrieve("pi_unknown")
    assert missing.value.code == "resource_missing"
    with pytest.raises(stripe.error.AuthenticationError):
        stripe.PaymentIntent.list(api_key="sk_test_unknown")


def retry_with_the_same_key(amount: int) -> None:
    key = str(uuid.uuid4())
    first, again = (sale(amount, confirm=True, idempotency_key=key) for _ in range(2))
    assert first.status == "succeeded"
    assert first.last_response.body == again.last_response.body
    assert again.last_response.headers["Idempotent-Replayed"] == "true"
    with pytest.raises(stripe.error.IdempotencyError):
        sale(amount, confirm=False, idempotency_key=key)


def verify_a_webhook(amount: int) -> None:
    with hook_server() as hooks:
        endpoint = stripe.WebhookEndpoint.create(
            url=hooks.url, enabled_events=["payment_intent.succeeded"]
        )
        payment = sale(amount, confirm=True)
        eventually(lambda: hooks.received)
        headers, body = hooks.received[0]
        signature = headers["Stripe-Signature"]
        event = stripe.Webhook.construct_event(body, signature, endpoint.secret)
        assert (event.type, event.data.object) == ("payment_intent.succeeded", payment)
        with pytest.raises(stripe.error.SignatureVerificationError):
            stripe.Webhook.construct_event(body + b" ", signature, endpoint.secret)
        assert endpoint.delete().deleted


def get_the_objects_of_its_version(amount: int) -> None:
    stripe.api_version = "2022-08-01"
    with hook_server() as hooks:
        endpoint = stripe.WebhookEndpoint.create(url=hooks.url, enabled_events=["charge.refunded"])
        [charge] = sale(amount, confirm=True).charges
        refund = stripe.Refund.create(charge=charge.id)
        [event] = eventually(lambda: hooks.events(endpoint.secret))
        assert endpoint.delete().deleted
    assert event.api_version == stripe.api_version
    assert [one.id for one in event.data.object.refunds] == [refund.id]


STORIES: list[Callable[[int], None]] = [
    create_confirm_capture_and_refund,
    list_page_by_page,
    raise_errors,
    retry_with_the_same_key,
    verify_a_webhook,
    get_the_objects_of_its_version,
]


@pytest.mark.parametrize("story", [story.__name__ for story in STORIES])
def test_the_sdk_of_debian_12_can(demo: "Demo", story: str) -> None:
    assert OLD_STRIPE.is_dir(), f"{OLD_STRIPE} is missing: run `make setup`"
    done = subprocess.run(
        [sys.executable, __file__, story, demo.base, demo.key, str(next_amount())],
        env={**os.environ, "PYTHONPATH": f"{OLD_STRIPE}:{CLIENTS}"},
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )
    assert done.returncode == 0, done.stderr


if __name__ == "__main__":
    assert stripe.version.VERSION == "5.0.0"
    _, name, stripe.api_base, stripe.api_key, amount = sys.argv
    [run] = [story for story in STORIES if story.__name__ == name]
    run(int(amount))
