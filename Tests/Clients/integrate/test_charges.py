"""What programs from before payment intents use: tokens, and charges of their own."""

import pytest
import stripe
from support import cards
from support.amounts import next_amount
from support.demo import Demo


def test_a_token_is_charged_captured_and_refunded(demo: Demo) -> None:
    token = demo.client.v1.tokens.create({"card": {**cards.card(), "name": "Ada"}})
    assert (token.object, token.type, token.card.brand, token.card.name) == (
        "token",
        "card",
        "Visa",
        "Ada",
    )
    assert demo.client.v1.tokens.retrieve(token.id).to_dict() == token.to_dict()
    amount = next_amount()
    charge = demo.client.v1.charges.create(
        {"amount": amount, "currency": "usd", "source": token.id, "capture": False}
    )
    assert (charge.object, charge.status, charge.captured) == ("charge", "succeeded", False)
    assert charge.billing_details.name == "Ada"
    captured = demo.client.v1.charges.capture(charge.id, {"amount": amount - 100})
    assert (captured.id, captured.captured, captured.amount_captured) == (
        charge.id,
        True,
        amount - 100,
    )
    refund = demo.client.v1.refunds.create({"charge": charge.id})
    assert refund.amount == amount - 100
    changed = demo.client.v1.charges.update(charge.id, {"metadata": {"order": "7"}})
    assert changed.metadata.to_dict() == {"order": "7"}
    assert demo.client.v1.charges.retrieve(charge.id).refunded


def test_a_test_token_declines_as_its_card_does(demo: Demo) -> None:
    with pytest.raises(stripe.CardError) as caught:
        demo.client.v1.charges.create(
            {"amount": next_amount(), "currency": "usd", "source": "tok_chargeDeclined"}
        )
    assert caught.value.code == "card_declined"
    assert demo.client.v1.charges.retrieve(caught.value.error.charge).status == "failed"


def test_a_customer_is_charged_by_its_source(demo: Demo) -> None:
    customer = demo.client.v1.customers.create({"email": "old@shop.example", "source": "tok_visa"})
    made = [
        demo.client.v1.charges.create(
            {"amount": next_amount(), "currency": "usd", "customer": customer.id}
        )
        for _ in range(5)
    ]
    assert {charge.customer for charge in made} == {customer.id}
    wanted = [charge.id for charge in reversed(made)]
    first = demo.client.v1.charges.list({"customer": customer.id, "limit": 2})
    assert [charge.id for charge in first.auto_paging_iter()] == wanted
    before = demo.client.v1.charges.list(
        {"customer": customer.id, "limit": 2, "ending_before": wanted[-1]}
    )
    assert ([charge.id for charge in before.data], before.has_more) == (wanted[2:4], True)
    of_one = demo.client.v1.charges.list({"payment_intent": made[0].payment_intent})
    assert [charge.id for charge in of_one.data] == [made[0].id]
    poor = demo.client.v1.customers.create()
    with pytest.raises(stripe.CardError) as caught:
        demo.client.v1.charges.create({"amount": 500, "currency": "usd", "customer": poor.id})
    assert caught.value.code == "missing"


@pytest.mark.parametrize(
    "parameters,param",
    [
        ({"source": "tok_none"}, "source"),
        ({"source": "tok_00000000000000000"}, "source"),
        ({}, None),
        ({"source": "tok_visa", "on_behalf_of": "acct_1"}, "on_behalf_of"),
    ],
)
def test_a_charge_without_a_card_says_so(
    demo: Demo, parameters: dict[str, str], param: str | None
) -> None:
    with pytest.raises(stripe.InvalidRequestError) as caught:
        demo.client.v1.charges.create({"amount": 500, "currency": "usd", **parameters})
    assert caught.value.param == param
