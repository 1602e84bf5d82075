"""Payment methods and payments from the token of a card."""

from typing import Any

import pytest
import stripe
from support import cards
from support.demo import Demo
from support.money import Merchant, operate


def test_a_token_becomes_one_payment_method(demo: Demo) -> None:
    shop, stranger = Merchant(demo), Merchant(demo)
    key = operate(demo, "keys", "create", shop.id, "--publishable")["publishable_key"]

    def redeem(token: str, api_key: str = shop.key) -> stripe.PaymentMethod:
        terms = {"type": "card", "card": {"token": token}, "metadata": {"order": "7"}}
        terms["billing_details"] = {"email": "ada@example.com"}
        return shop.v1.payment_methods.create(terms, {"api_key": api_key})

    own, public, saved, unused = (
        shop.v1.tokens.create({"card": cards.card() | {"name": "Ada"}}).id for _ in range(4)
    )
    made = [redeem(own), redeem(public, key), redeem("tok_visa")]
    assert [it.billing_details.name for it in made] == ["Ada", "Ada", None]
    assert "fingerprint" not in made[1].card and not shop.v1.events.list().data
    sale = {"amount": 900, "currency": "usd", "confirm": True, "payment_method_types": ["card"]}
    for method in (shop.v1.payment_methods.retrieve(it.id) for it in made):
        assert (method.billing_details.email, method.metadata["order"]) == ("ada@example.com", "7")
        paid = shop.v1.payment_intents.create(sale | {"payment_method": method.id})
        assert paid.status == "succeeded"

    shop.v1.customers.create({"source": saved})
    for token, api_key in [(own, shop.key), (saved, key), (unused, stranger.key)]:
        with pytest.raises(stripe.InvalidRequestError, match="No such token"):
            redeem(token, api_key)
    data = {"payment_method_data": {"type": "card", "card": {"token": unused}}}
    assert shop.v1.payment_intents.create(sale | data).status == "succeeded"


def test_an_intent_takes_details_beside_a_token(demo: Demo) -> None:
    shop = Merchant(demo)
    key = operate(demo, "keys", "create", shop.id, "--publishable")["publishable_key"]
    v1, sale = shop.v1, {"amount": 900, "currency": "usd", "payment_method_types": ["card"]}

    def data(token: str, name: str = "Ada") -> dict[str, Any]:
        details = {"billing_details": {"name": name}, "metadata": {"order": "7"}}
        return {"payment_method_data": {"type": "card", "card": {"token": token}, **details}}

    def pay(token: str, **more: str) -> stripe.PaymentIntent:
        terms = sale | data(token) | more | {"confirm": True}
        return v1.payment_intents.create(terms, {"idempotency_key": f"{token} {len(more)}"})

    own, public, saved = (v1.tokens.create({"card": cards.card()}).id for _ in range(3))
    gone = v1.customers.delete(v1.customers.create().id).id
    with pytest.raises(stripe.InvalidRequestError, match="customer"):
        pay(own, customer=gone)
    intent = v1.payment_intents.create(sale)
    secret = {"client_secret": intent.client_secret}
    saving = {"customer": v1.customers.create().id, "setup_future_usage": "off_session"}
    made = [
        pay(own, **saving),
        pay("tok_visa"),
        v1.payment_intents.confirm(intent.id, data(public) | secret, {"api_key": key}),
        v1.setup_intents.create(data(saved) | {"confirm": True, "payment_method_types": ["card"]}),
    ]
    for method in (v1.payment_methods.retrieve(it.payment_method) for it in made):
        assert (method.billing_details.name, method.metadata["order"]) == ("Ada", "7")

    other = sale | data(own, "Eve") | {"confirm": True}
    with pytest.raises(stripe.InvalidRequestError, match="No such token"):
        v1.payment_intents.create(other)
    v1.payment_methods.update(made[0].payment_method, {"metadata": {"order": "8"}})
    assert pay(own, **saving).id == made[0].id
    assert [(it.paid, it.billing_details.name) for it in v1.charges.list()] == [(True, "Ada")] * 3
