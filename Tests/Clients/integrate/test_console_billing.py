"""Subscriptions and invoices in the console, and their charts."""

import re
import time
from pathlib import Path
from typing import Any

import pytest
from playwright.sync_api import Route, expect
from support.browser import running_browser, visitor
from support.charts import chart, lake_demo
from support.console import join
from support.console_pages import DESK, Tab
from support.money import Merchant, operate
from support.waiting import eventually

pytestmark = pytest.mark.long

DAY = 86_400


def subscribe_three(shop: Merchant) -> list[Any]:
    """They began 40 days ago. Ada's renewal is paid, and those of Bob and Cyd have failed."""
    v1, clocks, now = shop.v1, shop.v1.test_helpers.test_clocks, int(time.time())
    clock = clocks.create({"frozen_time": now - 40 * DAY}).id
    terms = {"currency": "usd", "unit_amount": 2000, "recurring": {"interval": "month"}}
    price = v1.prices.create(terms | {"product_data": {"name": "Tea club"}}).id
    coupon = v1.coupons.create({"percent_off": 25, "duration": "forever", "name": "Friends"}).id
    tax = v1.tax_rates.create({"display_name": "VAT", "percentage": 10, "inclusive": False}).id
    friend = {"discounts": [{"coupon": coupon}], "default_tax_rates": [tax]}
    made = []
    for name, more in {"Ada": friend, "Bob": {}, "Cyd": {}}.items():
        payer = v1.customers.create({"name": name, "test_clock": clock, "source": "tok_visa"}).id
        made.append(
            v1.subscriptions.create({"customer": payer, "items": [{"price": price}]} | more)
        )
        if not more:
            card = v1.payment_methods.attach("pm_card_chargeCustomerFail", {"customer": payer})
            v1.subscriptions.update(made[-1].id, {"default_payment_method": card.id})
    clocks.advance(clock, {"frozen_time": now - 7 * DAY})
    eventually(lambda: clocks.retrieve(clock).status == "ready")
    return [v1.subscriptions.retrieve(it.id) for it in made]


def show_as_held(route: Route) -> None:
    """Only a restore holds an invoice, so the browser is told that the open ones are held."""
    answer = route.fetch(url=route.request.url.replace("held=true", "status=open")).json()
    for invoice in answer.get("data", [answer]):
        if invoice["status"] == "open":
            invoice["collection_hold"] = {"reason": "may_be_charged"}
    route.fulfill(json=answer)


def show_as_authorized(route: Route) -> None:
    """The same for a delayed capture."""
    shown = {"status": "processing", "processing": {"type": "card"}}
    route.fulfill(json=route.fetch().json() | shown)


def test_a_team_refunds_retries_voids_and_cancels_and_sees_it_in_the_charts(tmp_path: Path) -> None:
    with (
        lake_demo(tmp_path / "demo") as demo,
        running_browser() as browser,
        visitor(browser, viewport=DESK, locale="en-US") as page,
    ):
        shop = Merchant(demo)
        eventually(lambda: demo.get("/v1/coupons").status == 200)
        ada, bob, cyd = subscribe_three(shop)
        owner, tab = join(demo, shop.id), Tab(page, demo)
        tab.adopt(owner)

        tab.open("subscriptions")
        expect(tab.row("Past due")).to_have_count(2)
        tab.review("subscriptions")
        tab.row("Ada").get_by_role("link").click()
        expect(tab.main).to_contain_text("Friends: 25 % off, forever")
        expect(tab.row("$16.50")).to_have_count(2)
        tab.review("subscription")
        tab.act("Cancel subscription")
        assert shop.v1.subscriptions.retrieve(ada.id).cancel_at_period_end
        tab.act("Keep subscription")
        assert shop.v1.subscriptions.retrieve(ada.id).cancel_at is None

        tab.open(f"invoices/{ada.latest_invoice}")
        tab.act("Refund", {"Amount in USD": "5"})
        expect(tab.main).to_contain_text("Refunded$5.00")
        tab.review("invoice")

        tab.open(f"invoices/{bob.latest_invoice}")
        tab.begin("Retry payment", {})
        tab.send()
        expect(tab.dialog.get_by_role("alert")).to_contain_text("declined")

        def change_card(route: Route) -> None:
            """A slow click would come after the automatic attempt with the new default."""
            shop.v1.subscriptions.update(bob.id, {"default_payment_method": ""})
            route.fallback()

        page.route(re.compile(r"/pay\b"), change_card, times=1)
        tab.send()
        expect(tab.button("Refund")).to_be_visible()
        assert shop.v1.subscriptions.retrieve(bob.id).status == "active"

        page.route(re.compile("/v1/invoices"), show_as_held)
        tab.open("invoices")
        tab.review("invoices")
        tab.main.get_by_role("link", name="Show held invoices").click()
        tab.row("Held").get_by_role("link").click()
        expect(tab.main).to_contain_text("restored from a backup")
        tab.begin("Retry payment", {})
        expect(tab.dialog.get_by_role("checkbox")).to_have_attribute("required", "")
        page.route(re.compile("/v1/payment_intents/"), show_as_authorized)
        page.reload()
        expect(tab.main).to_contain_text("A card is authorized for it")
        tab.begin("Retry payment", {})
        expect(tab.dialog).to_contain_text("already authorized")
        page.unroute_all(behavior="ignoreErrors")

        tab.open(f"customers/{cyd.customer}")
        tab.row("Retrying").get_by_role("link").click()
        tab.act("Void")
        tab.open(f"subscriptions/{cyd.id}")
        tab.act("Cancel subscription", {"When": ("Now",)})
        expect(tab.button("Cancel subscription")).to_have_count(0)
        tab.open("invoices?status=void")
        expect(tab.row("Cyd")).to_have_count(1)

        tab.open("billing-settings")
        tab.act("Edit", {"Days between attempts": "1, 2", "Prefix of invoice numbers": "tea"})
        expect(tab.main).to_contain_text("TEA")
        logged = [it["action"] for it in owner.must("GET", "/audit?limit=100")["data"]]
        assert {
            "invoice.pay",
            "invoice.void",
            "subscription.delete",
            "billing_settings.update",
        } <= set(logged), logged

        operate(demo, "lake", "export", "--once")
        revenue = [it["value"] for it in chart(owner, "recurring_revenue", days=60)["data"]]
        assert list(dict.fromkeys(revenue)) == [0, 5500, 3500]
        for measure, expected in {
            "churn": {"new": 3, "ended": 1},
            "failed_renewals": {"renewals": 3, "failed": 2, "recovered": 1},
        }.items():
            rows = chart(owner, measure, days=60)["data"]
            assert {name: sum(it[name] for it in rows) for name in expected} == expected
        for measure in ("recurring_revenue", "churn", "failed_renewals"):
            tab.open(f"charts?measure={measure}&days=90")
            expect(tab.main.locator(".stat")).to_have_count(2)
            tab.review(f"chart-{measure}")
