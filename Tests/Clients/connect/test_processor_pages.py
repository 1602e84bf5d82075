"""Checkout, payment links and the script in a cluster that takes no card numbers."""

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import requests
import stripe
from playwright.sync_api import Browser, expect
from support import checkout
from support.amounts import next_amount
from support.browser import inspect, visitor
from support.console import join
from support.console_pages import Tab
from support.money import Merchant
from support.operator_console import first_view, running_console
from support.processor_pages import ENTRIES, fill_card, without_numbers
from support.processors import KINDS, ProcessorDemo, running_demo
from support.shop_page import ShopPage, shop_page
from support.waiting import eventually

pytestmark = pytest.mark.long

ALWAYS_ASKS = "4000002760003184"


@pytest.fixture(scope="module", params=KINDS)
def demo(request: pytest.FixtureRequest, module_path: Path) -> Iterator[ProcessorDemo]:
    with running_demo(without_numbers(module_path / request.param, request.param)) as demo:
        yield demo


@pytest.fixture
def v1(demo: ProcessorDemo) -> Any:
    return demo.client.v1


@pytest.fixture
def shop(browser: Browser, demo: ProcessorDemo) -> Iterator[ShopPage]:
    with shop_page(browser, demo.base, demo.description["publishable_key"]) as (shop, _):
        yield shop.open()


def leave(url: str) -> str:
    """Sends the form of a session or a link, and returns the address of the processor's page."""
    page = checkout.fetch(url).body.decode()
    assert "on the next page" in page and "card[number]" not in page
    form = {name: value for name, value in checkout.new_form(url).items() if "card[" not in name}
    return checkout.fetch(checkout.send_form(url, form)).headers["refresh"].split("url=")[1]


def pay(url: str, result: str = "pay") -> str:
    """Sends the processor's form, and returns the address to which that leads back."""
    form = {**ENTRIES, "result": result}
    return requests.post(url, form, allow_redirects=False, timeout=30).headers["Location"]


def await_text(url: str, text: str) -> str:
    def read() -> str:
        page = requests.get(url, timeout=30).text
        assert text in page
        return page

    return eventually(read)


def saved_card(v1: Any, customer: str) -> Any:
    [card] = eventually(lambda: v1.customers.payment_methods.list(customer).data)
    assert card.type == "card"
    return card


def charge_later(v1: Any, customer: str) -> Any:
    sale = {"amount": next_amount(), "currency": "usd", "confirm": True, "off_session": True}
    card = saved_card(v1, customer)
    return v1.payment_intents.create({**sale, "customer": customer, "payment_method": card.id})


def test_checkout_saves_a_card_after_an_attempt_was_given_up(v1: Any) -> None:
    customer = v1.customers.create().id
    session = v1.checkout.sessions.create(
        {"mode": "setup", "currency": "usd", "customer": customer}
    )
    first = leave(session.url)
    # The browser's back button.
    assert b"Use another card" in checkout.fetch(session.url).body
    checkout.send_form(session.url, {"form": checkout.new_form(session.url)["form"]}, abandon="1")
    eventually(lambda: requests.get(first, timeout=30).status_code == 410, what="the close")
    await_text(session.url, 'id="payer"')

    back = pay(leave(session.url))
    for _ in range(2):
        assert "Visa •••• 4242" in await_text(back, "Card saved")
    assert v1.checkout.sessions.retrieve(session.id).status == "complete"
    assert charge_later(v1, customer).status == "succeeded"


def test_an_expired_session_cancels_its_setup_and_closes_the_page(v1: Any) -> None:
    session = v1.checkout.sessions.create({"mode": "setup", "currency": "usd"})
    url = leave(session.url)
    v1.checkout.sessions.expire(session.id)
    assert v1.setup_intents.retrieve(session.setup_intent).status == "canceled"
    eventually(lambda: requests.get(url, timeout=30).status_code == 410, what="the close")


def test_a_link_saves_the_card_of_a_wallet(v1: Any) -> None:
    link = v1.payment_links.create(
        {
            "line_items": [checkout.line(next_amount())],
            "customer_creation": "always",
            "payment_intent_data": {"setup_future_usage": "off_session"},
        }
    )
    await_text(pay(leave(link.url), "apple_pay"), "Payment received")
    [session] = v1.checkout.sessions.list({"payment_link": link.id}).data
    assert charge_later(v1, session.customer).status == "succeeded"
    [charge] = v1.charges.list({"payment_intent": session.payment_intent}).data
    await_text(charge.receipt_url, "Visa •••• 4242 (Apple Pay)")


def test_a_session_is_paid_without_the_customers_return(v1: Any) -> None:
    session = checkout.new_session(v1, next_amount())
    back = pay(leave(session.url))
    eventually(lambda: v1.checkout.sessions.retrieve(session.id).payment_status == "paid")
    await_text(back, "Payment received")
    intent = v1.checkout.sessions.retrieve(session.id).payment_intent
    [charge] = v1.charges.list({"payment_intent": intent}).data
    await_text(charge.receipt_url, "Visa •••• 4242")


def test_the_element_saves_a_card_whose_issuer_asks_again(shop: ShopPage, v1: Any) -> None:
    customer = v1.customers.create().id
    setup = v1.setup_intents.create({"customer": customer})
    confirm = "stripe.confirmSetup({elements, clientSecret: it[0], confirmParams: it[1]})"
    # The customer comes back by the browser's button, and tries again.
    for goes_back in (True, False):
        shop.mount("payment", {"mode": "setup", "currency": "usd"})
        expect(shop.frame("payment").locator(".note").first).to_contain_text("keep this card")
        shop.begin(confirm, [setup.client_secret, {"return_url": shop.thanks}])
        fill_card(shop.page, ALWAYS_ASKS)
        if goes_back:
            shop.page.go_back()
    shop.page.click("button[value=pay]")
    shop.page.click("button[value=pass]")
    assert shop.returned()["setup_intent"] == setup.id

    with pytest.raises(stripe.CardError) as asked:
        charge_later(v1, customer)
    error = asked.value.error
    assert error.code == "authentication_required"
    again = "stripe.confirmCardPayment(it[0], {payment_method: it[1]})"
    shop.open().begin(again, [error.payment_intent.client_secret, error.payment_method.id])
    shop.answer("pass")
    assert shop.result["paymentIntent"]["status"] == "succeeded"


def test_the_script_leads_to_a_page_that_the_server_has_asked_for(shop: ShopPage, v1: Any) -> None:
    page = {"payment_method_data": {"type": "processor_page"}, "return_url": shop.thanks}
    setup = v1.setup_intents.create({**page, "confirm": True})
    for button, status in (("cancel", "pending"), ("google_pay", "succeeded")):
        shop.open().begin("stripe.handleNextAction({clientSecret: it})", setup.client_secret)
        shop.page.click(f"button[value={button}]")
        assert shop.returned()["redirect_status"] == status


def test_a_shop_without_a_return_url_gets_its_result_and_a_saved_card(
    shop: ShopPage, v1: Any
) -> None:
    customer = v1.customers.create().id
    features = {
        "payment_method_save": "enabled",
        "payment_method_save_usage": "off_session",
        "payment_method_redisplay": "enabled",
    }
    components = {"payment_element": {"enabled": True, "features": features}}
    session = v1.customer_sessions.create({"customer": customer, "components": components})
    confirm = "stripe.confirmPayment({elements, redirect: 'if_required'})"

    def mount() -> None:
        sale = {"amount": next_amount(), "currency": "usd", "customer": customer}
        secret = v1.payment_intents.create(sale).client_secret
        shared = {"clientSecret": secret, "customerSessionClientSecret": session.client_secret}
        shop.open().mount("payment", shared)

    mount()
    shop.frame("payment").locator("#save").check()
    inspect(shop.page, "element-without-card")
    shop.begin(confirm)
    shop.dialog.locator("#cancel").click()
    assert "error" in shop.result
    shop.begin(confirm)
    onward = shop.dialog.get_by_role("link", name="Continue")
    expect(onward).to_be_visible()
    inspect(shop.page, "element-opens-a-window")
    with shop.page.context.expect_page() as opened:
        onward.click()
    fill_card(opened.value)
    with opened.value.expect_event("close"):
        opened.value.click("button[value=pay]", no_wait_after=True)
    assert shop.result["paymentIntent"]["status"] == "succeeded"

    card = saved_card(v1, customer)
    mount()
    expect(shop.frame("payment").get_by_role("radio", name="4242")).to_be_checked()
    assert "processor" not in shop.last("change")["value"]["payment_method"]["card"]
    paid = shop.run(confirm)["paymentIntent"]
    assert (paid["status"], paid["payment_method"]) == ("succeeded", card.id)


def test_the_consoles_show_the_wallet_and_the_link(browser: Browser, demo: ProcessorDemo) -> None:
    shop = Merchant(demo)
    customer = shop.v1.customers.create().id
    usage = {"setup_future_usage": "off_session"}
    session = checkout.new_session(shop.v1, 1850, customer=customer, payment_intent_data=usage)
    await_text(pay(leave(session.url), "google_pay"), "Payment received")
    payment = charge_later(shop.v1, customer)
    with visitor(browser) as page, running_console("--dir", demo.folder) as operator:
        tab = Tab(page, demo)
        tab.adopt(join(demo, shop.id))
        for name, id in (("customers", customer), ("payments", payment.id)):
            tab.open(f"{name}/{id}")
            for text in ("Visa ···· 4242", "Google Pay", "acquirer-1"):
                expect(tab.main).to_contain_text(text)
            inspect(page, f"console-{name}-by-reference")
        first_view(page, operator)
        page.goto(f"{operator.base}/payments/one?name={payment.id}")
        expect(page.locator(".facts")).to_contain_text("4242 from google_pay, kept at acquirer-1")
        inspect(page, "operator-payment-by-reference")


def test_a_card_field_names_the_remedy(shop: ShopPage) -> None:
    logged: list[str] = []
    shop.page.on("console", lambda message: logged.append(f"{message.type} {message.text}"))
    for kind in ("cardCvc", "cardNumber", "card"):
        error = shop.mount(kind)["error"]
        assert error["code"] == "card_numbers_not_accepted"
        assert "payment Element" in error["message"]
        expect(shop.frame(kind).locator("input")).to_have_count(0)
        assert f"error The {kind} Element cannot be used. {error['message']}" in logged
    expect(shop.frame("card").locator("body")).to_contain_text(error["message"])
    inspect(shop.page, "card-field-refused")
    assert shop.run("stripe.createToken(card)")["error"] == error
    assert shop.run("stripe.createPaymentMethod({type: 'card', card})")["error"] == error
    shop.mount("payment", {"mode": "setup", "currency": "usd"})
    for call in ("createPaymentMethod({elements})", "createToken(payment)"):
        assert error["message"] in shop.thrown(f"stripe.{call}")
