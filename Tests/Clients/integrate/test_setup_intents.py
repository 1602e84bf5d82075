"""Cards that are set up to be charged later, without the cardholder."""

import pytest
import requests
import stripe
from support.amounts import next_amount
from support.demo import Demo


def charge_later(demo: Demo, customer: str, card: str) -> stripe.PaymentIntent:
    return demo.client.v1.payment_intents.create(
        {
            "amount": next_amount(),
            "currency": "usd",
            "customer": customer,
            "payment_method": card,
            "confirm": True,
            "off_session": True,
        }
    )


def test_a_card_is_set_up_and_charged_later(demo: Demo) -> None:
    customer = demo.client.v1.customers.create({"name": "Ada"})
    setup = demo.client.v1.setup_intents.create(
        {"customer": customer.id, "metadata": {"plan": "gold"}}
    )
    assert (setup.object, setup.status, setup.usage) == (
        "setup_intent",
        "requires_payment_method",
        "off_session",
    )
    done = demo.client.v1.setup_intents.confirm(setup.id, {"payment_method": "pm_card_visa"})
    assert done.status == "succeeded"
    assert demo.client.v1.setup_intents.retrieve(setup.id).to_dict() == done.to_dict()
    cards = demo.client.v1.customers.payment_methods.list(customer.id).data
    assert [card.id for card in cards] == [done.payment_method]
    assert charge_later(demo, customer.id, done.payment_method).status == "succeeded"
    told = [
        event.type
        for event in demo.client.v1.events.list(
            {"types": ["setup_intent.created", "setup_intent.succeeded", "payment_method.attached"]}
        ).data
    ]
    assert sorted(told[:3]) == [
        "payment_method.attached",
        "setup_intent.created",
        "setup_intent.succeeded",
    ]


def test_a_payment_leaves_its_card_with_the_customer(demo: Demo) -> None:
    customer = demo.client.v1.customers.create().id
    terms = {
        "amount": next_amount(),
        "currency": "usd",
        "customer": customer,
        "payment_method": "pm_card_authenticationRequiredOnSetup",
        "setup_future_usage": "off_session",
        "confirm": True,
        "return_url": "https://shop.example/",
    }
    payment = demo.client.v1.payment_intents.create(terms)
    assert payment.setup_future_usage == "off_session"
    # A card that was not charged is not kept.
    assert demo.client.v1.customers.payment_methods.list(customer).data == []
    requests.post(
        payment.next_action.redirect_to_url.url,
        data={"answer": "approve"},
        allow_redirects=False,
        timeout=30,
    )
    paid = demo.client.v1.payment_intents.retrieve(payment.id)
    assert paid.status == "succeeded"
    cards = demo.client.v1.customers.payment_methods.list(customer).data
    assert [card.id for card in cards] == [paid.payment_method]
    assert charge_later(demo, customer, paid.payment_method).status == "succeeded"


def test_a_payment_may_change_its_mind_about_its_card(demo: Demo) -> None:
    customer = demo.client.v1.customers.create().id
    payments = demo.client.v1.payment_intents
    terms = {"amount": next_amount(), "currency": "usd", "customer": customer}
    payment = payments.create(terms | {"setup_future_usage": "on_session"})
    assert payments.update(payment.id, {"setup_future_usage": ""}).setup_future_usage is None
    assert payments.confirm(payment.id, {"payment_method": "pm_card_visa"}).status == "succeeded"
    assert demo.client.v1.customers.payment_methods.list(customer).data == []


def test_a_card_that_needs_its_cardholder_once_does_not_later(demo: Demo) -> None:
    customer = demo.client.v1.customers.create().id
    setup = demo.client.v1.setup_intents.create(
        {
            "customer": customer,
            "payment_method": "pm_card_authenticationRequiredOnSetup",
            "confirm": True,
            "return_url": "https://shop.example/",
        }
    )
    assert setup.status == "requires_action"
    page = requests.post(
        setup.next_action.redirect_to_url.url,
        data={"answer": "approve"},
        allow_redirects=False,
        timeout=30,
    )
    assert page.headers["Location"] == (
        f"https://shop.example/?setup_intent={setup.id}"
        f"&setup_intent_client_secret={setup.client_secret}&redirect_status=succeeded"
    )
    done = demo.client.v1.setup_intents.retrieve(setup.id)
    assert done.status == "succeeded"
    assert charge_later(demo, customer, done.payment_method).status == "succeeded"


def test_a_declined_card_is_not_set_up(demo: Demo) -> None:
    with pytest.raises(stripe.CardError) as caught:
        demo.client.v1.setup_intents.create(
            {"payment_method": "pm_card_visa_chargeDeclinedLostCard", "confirm": True}
        )
    assert caught.value.error.decline_code == "lost_card"
    assert caught.value.error.advice_code == "do_not_try_again"
    setup = caught.value.error.setup_intent
    assert setup.status == "requires_payment_method"
    assert demo.client.v1.setup_intents.cancel(setup.id).status == "canceled"
    with pytest.raises(stripe.InvalidRequestError) as refused:
        demo.client.v1.setup_intents.confirm(setup.id, {"payment_method": "pm_card_visa"})
    assert refused.value.code == "setup_intent_unexpected_state"


def test_a_retry_is_the_same_setup(demo: Demo) -> None:
    terms = {"payment_method": "pm_card_visa", "confirm": True}
    options = {"idempotency_key": "setup once"}
    first = demo.client.v1.setup_intents.create(terms, options)
    again = demo.client.v1.setup_intents.create(terms, options)
    assert first.to_dict() == again.to_dict()
    changed = demo.client.v1.setup_intents.update(first.id, {"description": "for later"})
    assert changed.description == "for later"
    assert demo.client.v1.setup_intents.list({"limit": 1}).data[0].id == first.id
