"""Cards that a payment saves on a processor's page, and later payments by their reference."""

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import requests
import stripe
from support import checkout, sdk_types
from support.amounts import next_amount
from support.customer import RETURN, act
from support.processor_pages import ENTRIES
from support.processors import KINDS, ProcessorDemo, running_demo
from support.waiting import eventually

ALWAYS_CHALLENGED = "4000002760003184"
# The simulated Adyen lists it two seconds after its approval.
LISTED_LATE = "4111111145551142"

# A page in these currencies goes to that kind. In francs only Stripe is permitted, and in pounds
# the first link that can take the payment.
PAGE = {"stripe": "usd", "adyen": "eur"}
POLICY = """
routing:
  strategy: ordered
  rules:
    - {name: stripe, currency: [usd, chf], links: [acquirer-1]}
    - {name: adyen, currency: [eur], links: [acquirer-2]}
"""

each_kind = pytest.mark.parametrize("kind", KINDS)


@pytest.fixture(scope="module")
def demo(module_path: Path) -> Iterator[ProcessorDemo]:
    shape = ProcessorDemo(module_path / "demo", "stripe:page,adyen:page")
    with running_demo(shape.steered(POLICY)) as running:
        yield running


def open_page(demo: ProcessorDemo, kind: str, **more: Any) -> stripe.PaymentIntent:
    terms = {"amount": next_amount(), "currency": PAGE[kind], "confirm": True, "return_url": RETURN}
    method = {"payment_method_data": {"type": "processor_page"}}
    return demo.client.v1.payment_intents.create(terms | method | more)


def paid(demo: ProcessorDemo, id: str) -> stripe.PaymentIntent:
    def read() -> Any:
        found = demo.client.v1.payment_intents.retrieve(id, {"expand": ["latest_charge"]})
        return found if found.status == "succeeded" else None

    return eventually(read, what="the approval")


def attached(demo: ProcessorDemo, customer: str) -> stripe.PaymentMethod:
    [method] = eventually(lambda: demo.client.v1.customers.payment_methods.list(customer).data)
    return method


def save(demo: ProcessorDemo, kind: str, **entries: str) -> stripe.PaymentMethod:
    customer = demo.client.v1.customers.create().id
    payment = open_page(demo, kind, customer=customer, setup_future_usage="off_session")
    act(payment, **(ENTRIES | {"result": "pay"} | entries))
    paid(demo, payment.id)
    method = attached(demo, customer)
    assert method.id == payment.payment_method
    return method


def charge(demo: ProcessorDemo, method: stripe.PaymentMethod, **more: Any) -> stripe.PaymentIntent:
    terms = {"amount": next_amount(), "currency": "gbp", "confirm": True, "off_session": True}
    card = {"payment_method": method.id, "customer": method.customer}
    return demo.client.v1.payment_intents.create(terms | card | more)


def newest_card(demo: ProcessorDemo, kind: str) -> dict[str, Any]:
    control = demo.processor(kind).control
    return json.loads(control("cards")[-1])


@each_kind
def test_a_saved_card_pays_off_session_at_its_own_link(demo: ProcessorDemo, kind: str) -> None:
    v1, processor = demo.client.v1, demo.processor(kind)
    method = save(demo, kind)
    card = method.card
    assert (method.type, card.brand, card.last4, card.exp_year) == ("card", "visa", "4242", 2034)
    assert card.fingerprint
    # The link's account is shared, so its names stay the operator's.
    reference = {"customer": None, "link": processor.id, "payment_method": None}
    assert card.processor.to_dict() == reference
    events = v1.events.list({"type": "payment_method.attached"}).data
    assert [it.data.object.id for it in events].count(method.id) == 1

    sale = paid(demo, charge(demo, method).id)
    details = sale.latest_charge.payment_method_details
    assert (details.type, details.card.fingerprint) == ("card", card.fingerprint)
    assert sdk_types.faults(demo.get(f"/v1/charges/{sale.latest_charge.id}").json) == []
    story = [("hold", sale.amount), ("capture", sale.amount)]
    eventually(lambda: processor.story(sale.amount) == story)
    assert newest_card(demo, kind)["payments"][-1] == processor.lines(sale.amount)[0].payment
    told = demo.tell("payments", "explain", sale.id)
    assert f"it pays only at {processor.id}" in told
    assert told.count("the processor calls attempt 0") == 1
    assert f"{demo.other(kind).id}: does not have the card" in told

    processor.control("dispute")
    [dispute] = eventually(lambda: v1.disputes.list({"payment_intent": sale.id}).data)
    assert dispute.payment_method_details.card.brand == "visa"

    hold = charge(demo, method, capture_method="manual")
    assert hold.status == "requires_capture"
    v1.payment_intents.capture(hold.id, {"amount_to_capture": 500})
    v1.refunds.create({"payment_intent": hold.id, "amount": 200})
    eventually(lambda: ("refund", 200) in processor.story(hold.amount))

    with pytest.raises(stripe.InvalidRequestError):
        charge(demo, method, customer=v1.customers.create().id)


@each_kind
def test_a_wallet_is_shown_and_an_unsaved_card_never_pays(demo: ProcessorDemo, kind: str) -> None:
    payment = open_page(demo, kind)
    act(payment, result="apple_pay", **ENTRIES)
    shown = paid(demo, payment.id).latest_charge
    method = demo.client.v1.payment_methods.retrieve(payment.payment_method)
    for one in (shown.payment_method_details, method):
        assert (one.type, one.card.last4) == ("processor_page", "4242")
        assert one.card.wallet.to_dict() == {
            "apple_pay": {},
            "dynamic_last4": None,
            "type": "apple_pay",
        }
    with pytest.raises(stripe.InvalidRequestError, match=r"one payment.*setup_future_usage"):
        charge(demo, method, customer="")


@each_kind
def test_the_payer_passes_a_challenge_after_authentication_required(
    demo: ProcessorDemo, kind: str
) -> None:
    v1 = demo.client.v1
    method = save(demo, kind, number=ALWAYS_CHALLENGED)
    with pytest.raises(stripe.CardError) as caught:
        charge(demo, method)
    error = caught.value.error
    assert (error.code, error.payment_method.id) == ("authentication_required", method.id)
    assert error.payment_intent.status == "requires_payment_method"
    again = v1.payment_intents.confirm(
        error.payment_intent.id, {"payment_method": method.id, "return_url": RETURN}
    )
    # The declined charge stays the latest one, and `act` expects none.
    assert again.latest_charge == error.charge
    again.latest_charge = None
    assert act(again, result="pass") == "succeeded"
    secure = paid(demo, again.id).latest_charge.payment_method_details.card.three_d_secure
    assert secure.result == "authenticated"
    story = demo.processor(kind).story
    eventually(lambda: story(again.amount).count(("capture", again.amount)) == 1)


@each_kind
def test_a_card_that_the_processor_has_lost_has_no_fallback(demo: ProcessorDemo, kind: str) -> None:
    method, processor, amount = save(demo, kind), demo.processor(kind), next_amount()
    # With its notification, the gateway would detach the card first.
    processor.await_notices()
    processor.control("notices never count 1")
    processor.control("remove-card")
    with pytest.raises(stripe.CardError) as caught:
        charge(demo, method, amount=amount)
    error = caught.value.error
    assert (error.code, error.param) == ("payment_method_not_available", "payment_method")
    assert demo.other(kind).story(amount) == []


def test_a_rule_that_excludes_the_cards_link_is_a_clear_refusal(demo: ProcessorDemo) -> None:
    method, amount = save(demo, "adyen"), next_amount()
    with pytest.raises(stripe.InvalidRequestError, match="routing rule") as caught:
        charge(demo, method, currency="chf", amount=amount)
    assert caught.value.code == "payment_method_not_available"
    assert [one.story(amount) for one in demo.processors] == [[], []]


def test_a_card_that_adyen_lists_late_is_still_saved(demo: ProcessorDemo) -> None:
    method = save(demo, "adyen", number=LISTED_LATE)
    assert method.card.last4 == LISTED_LATE[-4:]
    assert charge(demo, method).status == "succeeded"


@each_kind
def test_a_card_without_a_customer_is_attached_later(demo: ProcessorDemo, kind: str) -> None:
    v1 = demo.client.v1
    payment = open_page(demo, kind, setup_future_usage="off_session")
    act(payment, result="pay", **ENTRIES)
    paid(demo, payment.id)
    found = v1.payment_methods.retrieve(payment.payment_method)
    assert (found.type, found.customer) == ("card", None)
    public = {"Authorization": f"Bearer {demo.description['publishable_key']}"}
    query = {"client_secret": payment.client_secret, "expand[]": "payment_method"}
    url = f"{demo.base}/v1/payment_intents/{payment.id}"
    card = requests.get(url, query, headers=public, timeout=30).json()["payment_method"]["card"]
    assert card["last4"] == "4242" and "processor" not in card
    method = v1.payment_methods.attach(found.id, {"customer": v1.customers.create().id})
    assert charge(demo, method).status == "succeeded"


@each_kind
def test_the_card_of_a_deleted_customer_is_removed(demo: ProcessorDemo, kind: str) -> None:
    v1 = demo.client.v1
    customer = v1.customers.create().id
    payment = open_page(demo, kind, customer=customer, setup_future_usage="off_session")
    v1.customers.delete(customer)
    act(payment, result="pay", **ENTRIES)
    paid(demo, payment.id)
    assert v1.payment_methods.retrieve(payment.payment_method).customer is None
    eventually(lambda: newest_card(demo, kind)["removed"], what="the removal")


@each_kind
def test_a_checkout_session_saves_the_card_for_its_customer(demo: ProcessorDemo, kind: str) -> None:
    v1 = demo.client.v1
    saving = {"payment_intent_data": {"setup_future_usage": "off_session"}}
    session = checkout.new_session(
        v1, next_amount(), PAGE[kind], customer_creation="always", **saving
    )
    page = checkout.fetch(checkout.send_form(session.url)).headers["refresh"].split("url=")[1]
    requests.post(page, ENTRIES | {"result": "pay"}, allow_redirects=False, timeout=30)
    eventually(lambda: v1.checkout.sessions.retrieve(session.id).status == "complete")
    method = attached(demo, v1.checkout.sessions.retrieve(session.id).customer)
    assert charge(demo, method).status == "succeeded"


@pytest.mark.long
def test_a_new_leader_goes_on_with_the_search_for_a_card(tmp_path: Path) -> None:
    with running_demo(ProcessorDemo(tmp_path / "demo", "adyen:page")) as demo:
        customer = demo.client.v1.customers.create().id
        payment = open_page(demo, "adyen", customer=customer, setup_future_usage="off_session")
        page = payment.next_action.redirect_to_url.url
        form = ENTRIES | {"result": "pay", "number": LISTED_LATE}
        requests.post(page, form, allow_redirects=False, timeout=30)
        # Adyen tells the approval, and answers no call from before it lists the card.
        demo.processor("adyen").control("503")
        assert paid(demo, payment.id).latest_charge.payment_method_details.card.last4 == "1142"
        assert demo.client.v1.customers.payment_methods.list(customer).data == []
        demo.kill(*demo.names)
        demo.processor("adyen").control("reset")
        demo.restart_all(*demo.names)
        assert charge(demo, attached(demo, customer)).status == "succeeded"
        assert "the search for the saved card" in demo.tell("payments", "explain", payment.id)
