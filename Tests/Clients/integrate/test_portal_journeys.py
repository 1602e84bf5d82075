"""The portal and an invoice's page in a browser, over time, and with a processor's page."""

import os
import re
from pathlib import Path

import pytest
from playwright.sync_api import Browser, expect
from support import cards, checkout
from support.browser import inspect, visitor
from support.demo import Demo
from support.money import Merchant, advance
from support.portal import Club, Member, Visitor, card
from support.processor_pages import ENTRIES, without_numbers
from support.processors import KINDS, running_demo
from support.waiting import eventually

pytestmark = pytest.mark.long

PHONE = {"width": 320, "height": 640}


def new_club(demo: Demo) -> Club:
    eventually(lambda: demo.get("/v1/billing_portal/configurations").status == 200)
    return Club(Merchant(demo).v1)


def test_a_customer_subscribes_changes_the_price_and_cancels(browser: Browser, demo: Demo) -> None:
    club = new_club(demo)
    v1, lines = club.v1, [{"price": club.small, "quantity": 1}]
    order = v1.checkout.sessions.create({"mode": "subscription", "line_items": lines})
    reasons = {"enabled": True, "options": ["too_expensive", "unused", "other"]}
    portal = club.configuration(
        subscription_cancel={"enabled": True, "cancellation_reason": reasons},
        customer_update={"enabled": True, "allowed_updates": ["name", "email", "address"]},
    )
    with visitor(browser) as page:
        checkout.pay(page, order.url)
        order = v1.checkout.sessions.retrieve(order.id)
        visit = {"customer": order.customer, "return_url": "https://shop.example/account"}
        url = v1.billing_portal.sessions.create({**visit, "configuration": portal}).url
        page.goto(url)
        inspect(page, "portal")
        page.click("text=Change plan")
        page.check(f"[value={club.large}]")
        inspect(page, "portal-change")
        page.click("#confirm")
        due = int(re.sub(r"\D", "", page.inner_text("#due")))
        inspect(page, "portal-confirm")
        page.click("#confirm")
        expect(page.locator("#subscriptions")).to_contain_text("$30.00 per month")

        page.click("text=Edit")
        inspect(page, "portal-details")
        page.click(".back")
        page.click("text=Use another card")
        for name, text in {"expiry": "1234", "code": "123", "name": checkout.NAME}.items():
            page.fill(f"#{name}", text)
        page.fill("#number", checkout.DECLINED)
        page.click("#pay")
        expect(page.locator("#alert")).to_contain_text("declined")
        inspect(page, "portal-card")
        page.fill("#number", checkout.ASKS_CARDHOLDER)
        page.click("#pay")
        page.click("button[value=approve]")
        expect(page.locator("#methods")).to_contain_text("3220")

        page.click("text=Cancel subscription")
        page.check("[value=too_expensive]")
        inspect(page, "portal-cancel")
        page.click("#confirm")
        expect(page.locator("#subscriptions")).to_contain_text("Ends on")
    with visitor(browser, locale="ar", viewport=PHONE, color_scheme="dark") as page:
        page.goto(url)
        inspect(page, "portal-arabic")
        assert page.evaluate("document.documentElement.scrollWidth") <= PHONE["width"]
    made = v1.subscriptions.retrieve(order.subscription)
    [item] = made["items"].data
    assert (item.price.id, made.cancel_at) == (club.large, item.current_period_end)
    assert made.cancellation_details.feedback == "too_expensive"
    assert [it.amount for it in v1.charges.list({"customer": order.customer})] == [due, 1000]


def test_a_payer_passes_a_renewals_challenge_without_a_script(browser: Browser, demo: Demo) -> None:
    club = new_club(demo)
    rate = club.v1.tax_rates.create({"display_name": "VAT", "percentage": 19, "inclusive": False})
    coupon = club.v1.coupons.create({"percent_off": 10, "duration": "forever", "name": "Friends"})
    member = Member(club, default_tax_rates=[rate.id], discounts=[{"coupon": coupon.id}])
    address = {name: value for name, value in checkout.ADDRESS.items() if value}
    club.v1.customers.update(member.id, {"address": address})
    member.use("pm_card_authenticationRequired")
    member.advance(31)
    url = member.invoice.hosted_invoice_url
    with visitor(browser) as page:
        page.goto(url)
        inspect(page, "invoice")
        page.emulate_media(media="print")
        expect(page.locator("#payment")).to_be_hidden()
        inspect(page, "invoice-printed")
        if folder := os.environ.get("SUNNY_SCREENSHOTS"):
            page.pdf(path=Path(folder) / "invoice.pdf")
    with visitor(browser, locale="he", viewport=PHONE) as page:
        page.goto(url)
        inspect(page, "invoice-hebrew")
        assert page.evaluate("document.documentElement.scrollWidth") <= PHONE["width"]
    with visitor(browser, java_script_enabled=False) as page:
        page.goto(url)
        page.click("#payment .button, #pay")
        page.click("button[value=approve]")
        expect(page.locator("#status")).to_have_text("Paid")
    assert (member.subscription.status, member.charged) == ("active", [1071, 1071])


def test_a_session_tries_few_cards_expires_and_stays_out_of_the_logs(own_demo: Demo) -> None:
    member = Member(new_club(own_demo))
    page = member.visit()
    home = page.url
    cancellation = page.click("Cancel subscription").form()
    invoice = page.open(home).click("Paid").url
    page.open(f"{home}/card")
    for _ in range(10):
        page.send(**card(checkout.DECLINED))
    assert "too many attempts" in page.words and "<form" not in page.source

    advance(own_demo, 1)
    assert "no longer available" in page.post(*cancellation).words
    assert member.subscription.cancel_at is None and "Paid" in page.open(invoice).words
    told = own_demo.page("/metrics")[2] + "".join(
        it.read_text() for it in own_demo.folder.rglob("*.log")
    )
    assert "/pay/portal/:mode" in told
    for url in (home, invoice.partition("?")[0]):
        assert url.rsplit("/", 1)[1] not in told
    assert cards.find_card_numbers(own_demo.folder) == []


@pytest.mark.parametrize("kind", KINDS)
def test_cards_are_entered_on_the_processors_page(tmp_path: Path, kind: str) -> None:
    def enter(page: Visitor, result: str) -> None:
        assert "card[number]" not in page.source
        page.send().post(page.url, {**ENTRIES, "result": "pay"})
        eventually(lambda: result in page.open(page.url).words)

    with running_demo(without_numbers(tmp_path / kind, kind)) as demo:
        v1 = demo.client.v1
        eventually(lambda: demo.get("/v1/billing_portal/configurations").status == 200)
        customer = v1.customers.create({"email": checkout.EMAIL}).id
        order = {"items": [{"price": Club(v1).small}], "payment_behavior": "default_incomplete"}
        made = v1.subscriptions.create({"customer": customer, **order})
        page = Visitor(v1.billing_portal.sessions.create({"customer": customer}).url)
        enter(page.click("Open"), "Amount paid $10.00")
        enter(page.click("Continue").click("Save a card"), "Visa •••• 4242")
        assert v1.subscriptions.retrieve(made.id).status == "active"
        assert v1.customers.retrieve(customer).invoice_settings.default_payment_method
