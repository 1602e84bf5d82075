"""Parameters that shop programs send, and what each of them does."""

from typing import Any

import pytest
import stripe
from support import cards, checkout, wire
from support.amounts import next_amount
from support.demo import Demo
from support.waiting import eventually

SHIPPING = {"name": "Ada", "address": {"line1": "1 Main Street", "country": "US"}}
DEBIT = {
    "type": "sepa_debit",
    "sepa_debit": {"iban": "AT611904300234573201"},
    "billing_details": {"name": "Ada", "email": "ada@example.com"},
}
MANDATE = {"customer_acceptance": {"type": "offline"}}


@pytest.fixture
def v1(regional_demo: Demo) -> Any:
    return regional_demo.client.v1


def refusal(call: Any, *arguments: Any) -> stripe.InvalidRequestError:
    with pytest.raises(stripe.InvalidRequestError) as caught:
        call(*arguments)
    return caught.value


def test_a_customer_keeps_languages_and_names_until_they_are_changed(v1: Any) -> None:
    made = v1.customers.create({"preferred_locales": ["de-CH", "", "fr"], "business_name": "Mugs"})
    kept = v1.customers.update(made.id, {"individual_name": "Ada"})
    assert (kept.preferred_locales, kept.business_name) == (["de-CH", "fr"], "Mugs")
    assert v1.customers.update(made.id, {"preferred_locales": ["it"]}).preferred_locales == ["it"]
    cleared = v1.customers.update(made.id, {"preferred_locales": "", "business_name": ""})
    assert (cleared.preferred_locales, cleared.individual_name) == ([], "Ada")
    assert "business_name" not in cleared
    for wrong in (["x" * 36], ["en"] * 51, "en"):
        assert refusal(v1.customers.create, {"preferred_locales": wrong}).param == (
            "preferred_locales"
        )


def test_a_token_takes_the_buyers_address(regional_demo: Demo, v1: Any) -> None:
    card = {"number": cards.VISA, "exp_month": 12, "exp_year": 2040, "email": "ada@example.com"}
    key = {"Authorization": f"Bearer {regional_demo.description['publishable_key']}"}
    sent = {f"card[{name}]": value for name, value in card.items()}
    token = wire.send(regional_demo.base, "POST", "/v1/tokens", sent, key).json
    charge = v1.charges.create({"amount": next_amount(), "currency": "usd", "source": token["id"]})
    assert charge.billing_details.email == "ada@example.com"


def test_a_statement_descriptor_is_for_all_methods_but_cards(v1: Any) -> None:
    def shown(payment: str, **method: Any) -> str:
        paid = v1.payment_intents.confirm(payment, {**method, "expand": ["latest_charge"]})
        return paid.latest_charge.calculated_statement_descriptor

    sale = {"amount": next_amount(), "currency": "eur", "statement_descriptor": "FEST-A7"}
    either = {**sale, "payment_method_types": ["card", "sepa_debit"]}
    first, second = (v1.payment_intents.create(either) for _ in range(2))
    assert first.statement_descriptor == "FEST-A7"
    changed = {"statement_descriptor": "FEST-B8", "statement_descriptor_suffix": "B8"}
    for payment in (first, second):
        v1.payment_intents.update(payment.id, changed)
    assert shown(first.id, payment_method_data=DEBIT, mandate_data=MANDATE) == "FEST-B8"
    assert shown(second.id, payment_method="pm_card_visa").endswith("* B8")
    late = refusal(v1.payment_intents.update, second.id, {"statement_descriptor_suffix": "C9"})
    assert late.code == "payment_intent_unexpected_state"
    for wrong in (
        {**sale, "payment_method_types": ["card"]},
        {**either, "statement_descriptor": "12345"},
        {**either, "statement_descriptor": "A*B"},
        {**either, "statement_descriptor": "x" * 23},
    ):
        assert refusal(v1.payment_intents.create, wrong).param == "statement_descriptor"
    charge = v1.charges.create({**sale, "source": "tok_visa"})
    assert charge.calculated_statement_descriptor.endswith("* FEST-A7")


def test_a_session_passes_its_statement_descriptor_on(v1: Any) -> None:
    terms = {"payment_intent_data": {"statement_descriptor": "FEST-A7"}}
    with pytest.raises(stripe.InvalidRequestError, match="cannot be used with cards"):
        checkout.new_session(v1, next_amount(), "eur", payment_method_types=["card"], **terms)
    kinds = ["card", "ideal"]
    session = checkout.new_session(v1, next_amount(), "eur", payment_method_types=kinds, **terms)
    checkout.send_form(session.url)
    paid = v1.checkout.sessions.retrieve(session.id, {"expand": ["payment_intent"]})
    assert paid.payment_intent.statement_descriptor == "FEST-A7"


def test_a_confirmation_and_a_capture_change_the_terms_with_them(v1: Any) -> None:
    intents, customer = v1.payment_intents, v1.customers.create().id
    payment = intents.create({"amount": next_amount(), "currency": "usd", "customer": customer})
    terms = {"capture_method": "manual", "setup_future_usage": "off_session", "shipping": SHIPPING}
    held = intents.confirm(payment.id, {**terms, "payment_method": "pm_card_visa"})
    assert (held.status, held.capture_method) == ("requires_capture", "manual")
    assert held.shipping.name == "Ada"
    eventually(lambda: v1.payment_methods.retrieve(held.payment_method).customer == customer)
    intents.update(held.id, {"metadata": {f"k{number}": "v" for number in range(50)}})
    # Neither half of a refused request is done.
    refusal(intents.capture, held.id, {"metadata": {"one": "too many"}})
    refusal(intents.capture, held.id, {"metadata": {"k0": ""}, "amount_to_capture": 10**7})
    refusal(intents.confirm, held.id, {"capture_method": "automatic", "shipping": ""})
    same = intents.retrieve(held.id)
    assert (same.status, same.metadata.k0, same.shipping.name) == ("requires_capture", "v", "Ada")
    paid = intents.capture(held.id, {"metadata": {"k0": "sent"}})
    assert (paid.status, paid.metadata.k0) == ("succeeded", "sent")
    sale = {"amount": next_amount(), "currency": "usd", "source": "tok_visa", "capture": False}
    charge = v1.charges.capture(v1.charges.create(sale).id, {"receipt_email": "ada@example.com"})
    assert (charge.captured, charge.receipt_email) == (True, "ada@example.com")


def test_a_method_without_holds_is_never_held(v1: Any) -> None:
    intents, manual = v1.payment_intents, {"capture_method": "manual"}
    sale = {"amount": next_amount(), "currency": "eur"}
    debit = intents.create({**sale, "payment_method_types": ["sepa_debit"]})
    refusal(intents.update, debit.id, manual)
    refusal(
        intents.confirm, debit.id, {**manual, "payment_method_data": DEBIT, "mandate_data": MANDATE}
    )
    assert intents.retrieve(debit.id).status == "requires_payment_method"
    card = intents.create({**sale, "payment_method_types": ["card"]})
    for word in ("manual", "automatic_async", "automatic"):
        assert intents.update(card.id, {"capture_method": word}).capture_method == word


def test_a_session_updates_the_parts_of_its_customer_that_it_names(v1: Any) -> None:
    def after(asks: dict[str, Any], entries: dict[str, str], **parts: str) -> Any:
        known = {"name": "Old", "phone": "1", "address": {"city": "Ulm"}, "shipping": SHIPPING}
        customer = v1.customers.create(known).id
        session = checkout.new_session(
            v1, next_amount(), customer=customer, customer_update=parts, **asks
        )
        checkout.send_form(session.url, **entries)
        found = v1.customers.retrieve(customer)
        return found.name, found.phone, found.address.city, found.shipping.name

    asked = (checkout.QUESTIONS, checkout.ENTRIES)
    assert after(*asked, address="auto", name="never") == ("Old", "1", "Köln", "Ada")
    assert after(*asked, name="auto", shipping="auto") == (
        checkout.NAME,
        "1",
        "Ulm",
        "Grace Hopper",
    )
    assert after({}, {}, address="auto", shipping="auto") == ("Old", "1", "Ulm", "Ada")
    with pytest.raises(stripe.InvalidRequestError, match="only be used with customer"):
        checkout.new_session(v1, next_amount(), customer_update={"name": "auto"})
