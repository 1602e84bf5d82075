"""Habits of shop programs that Stripe allows, although its newest SDKs have none of them."""

from typing import Any

import pytest
import stripe
from support import checkout
from support.amounts import next_amount
from support.demo import Demo
from support.money import Merchant, operate

CHALLENGED = {"payment_method": "pm_card_threeDSecure2Required", "confirm": True}


def test_the_form_of_a_get_counts_as_its_query(demo: Demo) -> None:
    sale = {"amount": next_amount(), "currency": "usd", "payment_method": "pm_card_visa"}
    target = "/v1/payment_intents/" + demo.post("/v1/payment_intents", sale).json["id"]
    form = "expand[]=payment_method"
    assert demo.send("GET", target, form).json["payment_method"]["card"]["last4"] == "4242"
    assert demo.send("GET", f"{target}?client_secret=other", form).error["param"] == "client_secret"
    assert (
        demo.send("GET", target, "{}", headers={"Content-Type": "application/json"}).status == 400
    )


@pytest.mark.parametrize("kind", ["payment_intents", "setup_intents"])
def test_a_challenge_without_a_way_back_is_for_the_script(demo: Demo, kind: str) -> None:
    intents = getattr(demo.client.v1, kind)
    terms = {"amount": next_amount(), "currency": "usd"} if kind == "payment_intents" else {}
    back = intents.create({**terms, **CHALLENGED, "return_url": "https://shop.example/"})
    assert sorted(back.next_action.to_dict()) == ["redirect_to_url", "type"]
    assert back.next_action.type == "redirect_to_url"

    intent = intents.create({**terms, **CHALLENGED})
    action = intent.next_action
    assert action.type == "use_stripe_sdk"
    assert action.use_stripe_sdk["url"] == action.redirect_to_url.url
    checkout.fetch(action.redirect_to_url.url, {"answer": "approve"})
    assert intents.retrieve(intent.id).status == "succeeded"


def test_each_reading_of_a_test_token_makes_a_card(demo: Demo) -> None:
    v1, options = demo.client.v1, {"idempotency_key": f"reading-{next_amount()}"}
    first, second = (v1.payment_methods.retrieve("pm_card_visa", {}, options) for _ in range(2))
    assert first.id != second.id and first.card.last4 == "4242"
    customer = v1.customers.create({}, options).id
    assert v1.payment_methods.attach(first.id, {"customer": customer}).id == first.id

    token = v1.tokens.retrieve("tok_mastercard")
    assert v1.payment_methods.retrieve(token.card.id).card.last4 == "4444"
    assert v1.charges.create({"amount": next_amount(), "currency": "usd", "source": token.id}).paid
    for target in ("payment_methods/pm_card_nothing", "tokens/tok_nothing", "tokens/pm_card_visa"):
        assert demo.get(f"/v1/{target}").status == 404


def test_a_key_that_only_reads_makes_no_test_card(demo: Demo) -> None:
    access = ("--access", "payment_methods:read,tokens:read")
    key = operate(demo, "keys", "create", Merchant(demo).id, *access)["secret_key"]
    for target in ("payment_methods/pm_card_visa", "tokens/tok_visa"):
        answer = demo.send("GET", f"/v1/{target}", headers={"Authorization": f"Bearer {key}"})
        assert answer.status == 403 and "need to write" in answer.error["message"]


def test_the_price_and_product_of_a_line_can_be_retrieved(demo: Demo) -> None:
    v1 = Merchant(demo).v1
    stored = v1.products.create({"name": "Mug"})
    of_stored = {"currency": "usd", "unit_amount": 700, "product": stored.id}
    lines = [checkout.line(900, metadata={"sku": "7"}), {"quantity": 1, "price_data": of_stored}]
    sessions, links = v1.checkout.sessions, v1.payment_links
    unpaid, paid, changed = (
        sessions.create({"mode": "payment", "line_items": lines[:1] * count + lines[1:]})
        for count in (1, 1, 2)
    )
    checkout.send_form(paid.url)
    sessions.update(changed.id, {"line_items": lines})
    link = links.create({"line_items": lines})

    def prices(service: Any, id: str) -> list[Any]:
        shown = service.line_items.list(id, {"expand": ["data.price.product"]})
        return [line.price for line in shown]

    found = [prices(sessions, it.id) for it in (unpaid, paid, changed)] + [prices(links, link.id)]
    for own, other in found:
        assert v1.products.retrieve(own.product.id).to_dict() == own.product.to_dict()
        assert (own.product.metadata.to_dict(), other.product.id) == ({"sku": "7"}, stored.id)
        for price in (own, other):
            assert (
                v1.prices.retrieve(price.id, {"expand": ["product"]}).to_dict() == price.to_dict()
            )
        # Of another merchant, of no line, and of a line whose product is a stored one.
        assert demo.get(f"/v1/prices/{own.id}").status == 404
        for wrong in (own.product.id[:-1] + "Z", other.id.replace("price_", "prod_")):
            with pytest.raises(stripe.InvalidRequestError, match="No such product"):
                v1.products.retrieve(wrong)
    assert v1.prices.list({"active": False}).data == []
