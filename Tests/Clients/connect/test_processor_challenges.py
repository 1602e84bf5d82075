"""Customers at the simulated processors: their challenges and payment pages, and the way back."""

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import requests
import stripe
from playwright.sync_api import Browser, expect
from support import cards, checkout, sdk_types
from support.amounts import next_amount
from support.browser import inspect, visitor
from support.customer import RETURN, act
from support.processors import KINDS, ONLY, ProcessorDemo, running_demo
from support.waiting import eventually

CARD = {"number": cards.VISA, "exp_month": "12", "exp_year": "2034", "cvc": "123"}
CRYPTOGRAM = "M6Ih3hbTQLCj7nYVfWxPzkgUqAo="

each_kind = pytest.mark.parametrize("kind", KINDS)


@pytest.fixture(scope="module")
def cleared(module_path: Path) -> Iterator[ProcessorDemo]:
    with running_demo(ProcessorDemo(module_path / "cleared").steered()) as demo:
        yield demo


@pytest.fixture(scope="module")
def uncleared(module_path: Path) -> Iterator[ProcessorDemo]:
    shape = ProcessorDemo(module_path / "uncleared", "stripe:page,adyen:page")
    with running_demo(shape.steered()) as demo:
        yield demo


def confirm(demo: ProcessorDemo, kind: str, **more: Any) -> stripe.PaymentIntent:
    terms = {"amount": next_amount(), "currency": ONLY[kind], "confirm": True, "return_url": RETURN}
    return demo.client.v1.payment_intents.create({**terms, **more})


def ended(demo: ProcessorDemo, id: str, status: str) -> stripe.PaymentIntent:
    def read() -> stripe.PaymentIntent:
        return demo.client.v1.payment_intents.retrieve(id, {"expand": ["latest_charge"]})

    eventually(lambda: read().status == status, what=status)
    return read()


def assert_charged_once(demo: ProcessorDemo, kind: str, amount: int) -> None:
    def captures() -> list[tuple[str, int]]:
        return [line for line in demo.processor(kind).story(amount) if line[0] == "capture"]

    assert eventually(captures) == [("capture", amount)]


@each_kind
@pytest.mark.parametrize("card", ["pm_card_visa", "pm_card_mastercard"])
def test_a_requested_challenge_is_the_processors(
    cleared: ProcessorDemo, kind: str, card: str
) -> None:
    options = {"card": {"request_three_d_secure": "challenge"}}
    payment = confirm(cleared, kind, payment_method=card, payment_method_options=options)
    assert payment.payment_method_options.card.request_three_d_secure == "challenge"
    query = {"query": f"status:'requires_action' AND amount={payment.amount}"}
    eventually(lambda: cleared.client.v1.payment_intents.search(query).data, what="the search")
    assert act(payment, result="pass") == "succeeded"
    paid = ended(cleared, payment.id, "succeeded")
    details = paid.latest_charge.payment_method_details.card
    assert details.three_d_secure.result == "authenticated"
    assert details.network_transaction_id
    assert sdk_types.faults(cleared.get(f"/v1/charges/{paid.latest_charge.id}").json) == []
    assert_charged_once(cleared, kind, payment.amount)
    events = cleared.client.v1.events.list({"type": "payment_intent.requires_action"}).data
    assert events[0].data.object.next_action.to_dict() == payment.next_action.to_dict()


@each_kind
def test_after_a_failed_challenge_another_card_pays(cleared: ProcessorDemo, kind: str) -> None:
    payment = confirm(cleared, kind, payment_method="pm_card_threeDSecure2Required")
    assert act(payment, result="fail") == "failed"
    failed = ended(cleared, payment.id, "requires_payment_method")
    assert failed.last_payment_error.code == "payment_intent_authentication_failure"
    again = cleared.client.v1.payment_intents.confirm(
        payment.id, {"payment_method": "pm_card_visa"}
    )
    assert again.status == "succeeded"
    assert_charged_once(cleared, kind, payment.amount)


@each_kind
def test_a_card_is_saved_with_the_schemes_id(cleared: ProcessorDemo, kind: str) -> None:
    customer = cleared.client.v1.customers.create().id
    card = "pm_card_authenticationRequiredOnSetup"
    first = confirm(
        cleared, kind, payment_method=card, customer=customer, setup_future_usage="off_session"
    )
    assert act(first, result="pass") == "succeeded"
    charge = ended(cleared, first.id, "succeeded").latest_charge
    other = cleared.other(kind)
    later = confirm(
        cleared,
        other.kind,
        payment_method=first.payment_method,
        customer=customer,
        off_session=True,
    )
    assert later.status == "succeeded"
    scheme_id = charge.payment_method_details.card.network_transaction_id
    assert any(scheme_id in call.request for call in other.traffic("call"))


@each_kind
def test_an_imported_result_needs_no_challenge(cleared: ProcessorDemo, kind: str) -> None:
    result = {
        "version": "2.2.0",
        "cryptogram": CRYPTOGRAM,
        "transaction_id": "5a1c7e0b-9d42-4f6e-8b3a-c1d2e3f4a5b6",
        "electronic_commerce_indicator": "05",
        "ares_trans_status": "Y",
    }
    payment = confirm(
        cleared,
        kind,
        payment_method="pm_card_threeDSecure2Required",
        payment_method_options={"card": {"three_d_secure": result}},
        expand=["latest_charge"],
    )
    shown = payment.latest_charge.payment_method_details.card.three_d_secure
    assert (payment.status, shown.authentication_flow) == ("succeeded", "frictionless")
    assert shown.transaction_id == result["transaction_id"]
    assert CRYPTOGRAM not in str(payment)


@each_kind
def test_a_customer_pays_on_the_processors_page(uncleared: ProcessorDemo, kind: str) -> None:
    v1 = uncleared.client.v1
    payment = confirm(uncleared, kind, payment_method_data={"type": "processor_page"})
    assert act(payment, result="pay", **CARD) in ("succeeded", "pending")
    paid = ended(uncleared, payment.id, "succeeded")
    assert paid.latest_charge.payment_method_details.processor_page.reference
    assert_charged_once(uncleared, kind, payment.amount)
    refund = v1.refunds.create({"payment_intent": payment.id})
    assert refund.destination_details.type == "processor_page"
    with pytest.raises(stripe.InvalidRequestError):
        confirm(uncleared, kind, payment_method=paid.payment_method)


@pytest.mark.long
@each_kind
def test_the_payment_page_leads_through_a_challenge(
    cleared: ProcessorDemo, browser: Browser, kind: str
) -> None:
    amount = next_amount()
    session = checkout.new_session(cleared.client.v1, amount, ONLY[kind])
    with visitor(browser) as page:
        page.goto(session.url)
        checkout.submit(page, checkout.ASKS_CARDHOLDER)
        page.click("button[value=fail]")
        expect(page.locator("#alert")).to_contain_text("not confirmed with your bank")
        checkout.submit(page, checkout.ASKS_CARDHOLDER)
        page.click("button[value=pass]")
        expect(page.locator("h1")).to_have_text("Payment received")
    assert_charged_once(cleared, kind, amount)


def test_the_browser_posts_the_form_of_a_challenge(
    cleared: ProcessorDemo, browser: Browser
) -> None:
    # The simulated Adyen has a form for a Mastercard.
    options = {"card": {"request_three_d_secure": "any"}}
    payment = confirm(
        cleared, "adyen", payment_method="pm_card_mastercard", payment_method_options=options
    )
    url = payment.next_action.redirect_to_url.url
    assert url.startswith(f"{cleared.base}/processor_action/test/")
    with visitor(browser) as page:
        page.context.route("http://127.0.0.1/thanks*", lambda route: route.fulfill(body="Thanks"))
        page.goto(url, wait_until="commit")
        page.click("button[value=pass]", no_wait_after=True)
        ended(cleared, payment.id, "succeeded")


@pytest.mark.long
@each_kind
def test_the_payment_page_has_no_card_form_without_clearance(
    uncleared: ProcessorDemo, browser: Browser, kind: str
) -> None:
    v1, amount = uncleared.client.v1, next_amount()
    lines = [checkout.line(amount, ONLY[kind])]
    link = v1.payment_links.create({"line_items": lines, **checkout.QUESTIONS})
    with visitor(browser) as page:
        page.goto(link.url)
        expect(page.locator("#number")).to_have_count(0)
        inspect(page, "checkout-without-card")
        page.fill("#email", checkout.EMAIL)
        checkout.answer_questions(page)
        page.click("#pay")
        for name, value in CARD.items():
            page.fill(f"input[name={name}]", value)
        page.click("button[value=pay]")
        expect(page.locator("h1")).to_have_text("Payment received")
    [session] = v1.checkout.sessions.list({"payment_link": link.id}).data
    assert (session.status, session.customer_details.email) == ("complete", checkout.EMAIL)
    payment = ended(uncleared, session.payment_intent, "succeeded")
    for shown in (
        session.customer_details,
        payment.shipping,
        payment.latest_charge.billing_details,
    ):
        assert (shown.name, shown.address.to_dict()) == ("Grace Hopper", checkout.ADDRESS)
    assert_charged_once(uncleared, kind, amount)


@each_kind
def test_an_attempt_is_closed_when_it_is_given_up_or_its_session_expires(
    uncleared: ProcessorDemo, kind: str
) -> None:
    v1, amount = uncleared.client.v1, next_amount()
    session = checkout.new_session(v1, amount, ONLY[kind])

    def leave() -> str:
        """Sends the page's form, and returns the address of the processor's page."""
        return checkout.fetch(checkout.send_form(session.url)).headers["refresh"].split("url=")[1]

    def assert_closed(url: str) -> None:
        eventually(lambda: requests.get(url, timeout=30).status_code == 410, what="the close")

    first = leave()
    checkout.send_form(session.url, abandon="1")
    assert_closed(first)
    eventually(lambda: b'id="payer"' in checkout.fetch(session.url).body, what="the form")
    second = leave()
    expired = v1.checkout.sessions.expire(session.id)
    assert_closed(second)
    assert ended(uncleared, expired.payment_intent, "canceled").amount_received == 0
    assert uncleared.processor(kind).story(amount) == []
