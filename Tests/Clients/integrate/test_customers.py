"""Customers and the cards that they come back with, through the SDK."""

import pytest
import stripe
from support import cards
from support.amounts import next_amount
from support.demo import Demo


def pay(demo: Demo, **terms: object) -> stripe.PaymentIntent:
    return demo.client.v1.payment_intents.create(
        {"amount": next_amount(), "currency": "usd", "confirm": True, **terms}
    )


def test_a_customer_is_made_changed_and_deleted(demo: Demo) -> None:
    customers = demo.client.v1.customers
    made = customers.create(
        {
            "name": "Ada Lovelace",
            "email": "ada@example.com",
            "address": {"city": "London", "country": "GB"},
            "metadata": {"a": "1", "b": "2"},
        }
    )
    assert made.id.startswith("cus_")
    assert customers.retrieve(made.id).to_dict() == made.to_dict()
    changed = customers.update(
        made.id, {"name": "Ada King", "email": "", "metadata": {"a": "", "c": "3"}}
    )
    assert (changed.name, changed.email, changed.address.city) == ("Ada King", None, "London")
    assert changed.metadata.to_dict() == {"b": "2", "c": "3"}
    assert customers.delete(made.id).deleted
    assert customers.retrieve(made.id).deleted
    with pytest.raises(stripe.InvalidRequestError) as caught:
        customers.update(made.id, {"name": "Nobody"})
    assert caught.value.code == "resource_missing"


def test_customers_are_listed_newest_first_by_the_sdk(demo: Demo) -> None:
    made = [demo.client.v1.customers.create({"name": f"Customer {n}"}).id for n in range(5)]
    first = demo.client.v1.customers.list({"limit": 2})
    found = [customer.id for customer, _ in zip(first.auto_paging_iter(), range(5), strict=False)]
    assert found == made[::-1]


def test_an_attached_card_pays_for_its_customer_until_it_is_detached(demo: Demo) -> None:
    customer = demo.client.v1.customers.create({"name": "Ada"})
    methods = demo.client.v1.payment_methods
    card = methods.create({"type": "card", "card": cards.card()})
    assert methods.attach(card.id, {"customer": customer.id}).customer == customer.id
    listed = demo.client.v1.customers.payment_methods.list(customer.id)
    assert [method.id for method in listed.data] == [card.id]

    payment = pay(demo, customer=customer.id, payment_method=card.id, expand=["customer"])
    assert (payment.status, payment.customer.name) == ("succeeded", "Ada")
    paid = demo.client.v1.payment_intents.list({"customer": customer.id})
    assert [found.id for found in paid.data] == [payment.id]
    # A card of a customer pays for that customer only.
    for terms in ({}, {"customer": demo.client.v1.customers.create().id}):
        with pytest.raises(stripe.InvalidRequestError):
            pay(demo, payment_method=card.id, **terms)

    assert methods.detach(card.id).customer is None
    assert demo.client.v1.customers.payment_methods.list(customer.id).data == []
    with pytest.raises(stripe.InvalidRequestError) as caught:
        pay(demo, payment_method=card.id)
    assert "may not be used again" in str(caught.value)
    with pytest.raises(stripe.InvalidRequestError):
        methods.attach(card.id, {"customer": customer.id})


def test_a_deleted_customers_cards_do_not_pay(demo: Demo) -> None:
    customer = demo.client.v1.customers.create({"payment_method": "pm_card_visa"})
    card = demo.client.v1.customers.payment_methods.list(customer.id).data[0]
    demo.client.v1.customers.delete(customer.id)
    for terms in ({}, {"customer": customer.id}):
        with pytest.raises(stripe.InvalidRequestError):
            pay(demo, payment_method=card.id, **terms)


def test_a_payment_is_changed_before_it_is_confirmed(demo: Demo) -> None:
    payments = demo.client.v1.payment_intents
    made = payments.create({"amount": next_amount(), "currency": "usd"})
    amount = next_amount()
    changed = payments.update(
        made.id, {"amount": amount, "currency": "usd", "payment_method": "pm_card_visa"}
    )
    assert (changed.amount, changed.status) == (amount, "requires_confirmation")
    assert payments.confirm(made.id).amount_received == amount
    with pytest.raises(stripe.InvalidRequestError) as caught:
        payments.update(made.id, {"amount": next_amount(), "currency": "usd"})
    assert caught.value.code == "payment_intent_unexpected_state"
    assert payments.update(made.id, {"metadata": {"order": "17"}}).metadata["order"] == "17"


def test_each_change_of_a_stored_card_is_told_once_and_in_order(demo: Demo) -> None:
    v1 = demo.client.v1
    customer = v1.customers.create({"source": "tok_visa"})
    card = customer.invoice_settings.default_payment_method
    for _ in range(2):
        v1.payment_methods.update(card, {"billing_details": {"name": "Ada"}})
    setup = v1.setup_intents.create(
        {"customer": customer.id, "payment_method": card, "confirm": True}
    )
    v1.payment_methods.detach(card)
    assert v1.customers.retrieve(customer.id).invoice_settings.default_payment_method is None
    events = v1.events.list({"limit": 100}).data[::-1]
    own = [
        it for it in events if it.data.object.to_dict().get("id") in (customer.id, card, setup.id)
    ]
    assert [it.type for it in own] == [
        "customer.created",
        "payment_method.attached",
        "payment_method.updated",
        "setup_intent.created",
        "setup_intent.succeeded",
        "payment_method.detached",
        "customer.updated",
    ]
    assert own[3].data.object.status == "requires_confirmation"
    assert own[-1].data.previous_attributes["invoice_settings"]["default_payment_method"] == card
