"""Coupons, invoices, subscriptions, addresses and restricted keys, made in the console."""

import re
import time
from collections.abc import Iterator
from datetime import UTC, datetime
from typing import Any

import pytest
from playwright.sync_api import Browser, Route, expect
from support import wire
from support.browser import running_browser, visitor
from support.console import join
from support.console_pages import DESK, Tab
from support.demo import Demo
from support.money import Merchant
from support.waiting import eventually

pytestmark = pytest.mark.long

DAY = 86_400
MARKUP = "<b>Tea</b> & more"


@pytest.fixture(scope="module")
def browser() -> Iterator[Browser]:
    with running_browser() as browser:
        yield browser


@pytest.fixture
def shop(demo: Demo) -> Merchant:
    eventually(lambda: demo.get("/v1/coupons").status == 200)
    return Merchant(demo)


@pytest.fixture
def tab(browser: Browser, shop: Merchant) -> Iterator[Tab]:
    with visitor(browser, viewport=DESK, locale="en-US", timezone_id="UTC") as page:
        tab = Tab(page, shop.demo)
        tab.adopt(join(shop.demo, shop.id, "developer"))
        yield tab


def plan(shop: Merchant, name: str, yen: int) -> Any:
    terms = {"currency": "jpy", "unit_amount": yen, "recurring": {"interval": "week"}}
    return shop.v1.prices.create(terms | {"product_data": {"name": name}}).id


def charged(shop: Merchant) -> list[int]:
    return sorted(it.amount for it in shop.v1.charges.list() if it.paid)


def send_through_trouble(tab: Tab, path: str) -> None:
    """The first answer is lost, the retry is turned away, and a double click follows."""

    def lose(route: Route) -> None:
        route.fetch()
        route.abort()

    troubles = [lose, lambda route: route.fulfill(status=429)]
    tab.page.route(
        f"**{path}", lambda route: troubles.pop(0)(route) if troubles else route.fallback()
    )
    for text in ["may still have been made", "429"]:
        tab.send()
        expect(tab.dialog.get_by_role("alert")).to_contain_text(text)
    tab.dialog.locator("button[type=submit]").evaluate("it => { it.click(); it.click(); }")
    expect(tab.page.get_by_role("dialog")).to_have_count(0)


def test_an_invoice_with_a_coupon_is_written_charged_and_found(shop: Merchant, tab: Tab) -> None:
    shop.v1.customers.create({"name": "Ada", "email": "a@x.example", "source": "tok_visa"})
    others = [shop.v1.customers.create().id for _ in range(25)]
    tab.open("coupons")
    fixed = {"Takes off": ("A fixed amount",), "Amount": "500", "Currency": "JPY"}
    tab.act("Create coupon", {"Name": MARKUP} | fixed)
    tab.act("Add code", {"Code": "SPRING"})
    expect(tab.row("SPRING")).to_contain_text("Active")
    tab.review("coupon")

    tab.open("invoices")
    payer = {"Find a customer": "ada", "Customer": ("Ada · a@x.example",)}
    terms = {"Payment method": ("The customer's default",), "Currency": "JPY"}
    tab.act("Create invoice", payer | terms | {"Coupon": (f"{MARKUP}: ¥500 off, once",)})
    tab.begin("Add line", {"Description": MARKUP, "Quantity": "3", "Unit price in JPY": "1,200"})
    send_through_trouble(tab, "/v1/invoiceitems")
    tab.act("Add line", {"Description": "Mistake", "Unit price in JPY": "7"})
    tab.act("Remove", within=tab.row("Mistake"))
    expect(tab.heading).to_have_text("¥3,100")
    tab.review("draft")

    # The draft gets its number when it is no longer new, and the index has it without one.
    [draft] = shop.v1.invoices.list()
    for other in others:
        shop.v1.invoices.create({"customer": other, "currency": "usd"})
    assert not shop.v1.invoices.search({"query": "number:'NONE-0001'"}).data
    tab.act("Finalize")
    tab.act("Charge now")
    assert charged(shop) == [3100]
    number = shop.v1.invoices.retrieve(draft.id).number
    day = datetime.fromtimestamp(draft.created, UTC)
    for page, text in [("balance", f"#{number.lower()}"), ("invoices?status=void", "1")]:
        tab.open(page)
        tab.search(text)
        expect(tab.row(number)).to_contain_text(f"{day:%b} {day.day}, {day.year}")

    tab.open("invoices")
    tab.begin("Create invoice", payer)
    expect(tab.dialog.get_by_label("Currency")).to_have_value("JPY")


def test_a_subscription_and_its_change_charge_their_previews_once(shop: Merchant, tab: Tab) -> None:
    v1, clocks, start = shop.v1, shop.v1.test_helpers.test_clocks, int(time.time()) - 90 * DAY
    clock = clocks.create({"frozen_time": start}).id
    ada = v1.customers.create({"name": "Ada", "test_clock": clock, "source": "tok_visa"}).id
    plan(shop, "Small", 700)
    plan(shop, "Large", 2100)
    preview = tab.page.get_by_role("region", name="Preview")

    def move_to(day: int) -> None:
        clocks.advance(clock, {"frozen_time": start + day * DAY})
        eventually(lambda: clocks.retrieve(clock).status == "ready")

    tab.open(f"customers/{ada}")
    method = {"Payment method": ("The customer's default",)}
    tab.begin("Create subscription", method | {"Price": ("Small · ¥700 / week",), "Quantity": "2"})
    expect(preview).to_contain_text("Due now¥1,400")
    tab.review("new-subscription")
    send_through_trouble(tab, "/v1/subscriptions")
    [made] = v1.subscriptions.list()

    move_to(2)
    later = {"Proration": ("Add the difference to the next invoice",)}
    tab.begin("Change plan", {"Price": ("Large · ¥2,100 / week",)} | later)
    expect(preview).to_contain_text(re.compile(r"after \w+ \d+, \d{4}.*Due on .*¥6,200"))
    tab.fill({"Proration": ("Bill the difference now",)}, tab.dialog)
    expect(preview).to_contain_text("Due now¥2,000")
    v1.customers.update(ada, {"balance": 50})
    tab.send()
    expect(tab.dialog.get_by_role("alert")).to_contain_text("out of date")
    expect(preview).to_contain_text("Due now¥2,050")
    tab.review("change-plan")
    move_to(3)
    send_through_trouble(tab, f"/v1/subscriptions/{made.id}")
    assert charged(shop) == [1400, 2050]


def test_a_declined_card_starts_nothing_and_the_customer_may_pay(shop: Merchant, tab: Tab) -> None:
    bob = shop.v1.customers.create({"payment_method": "pm_card_chargeCustomerFail"}).id
    plan(shop, "Small", 700)
    tab.open(f"customers/{bob}")
    tab.begin("Create subscription", {"Price": ("Small · ¥700 / week",)})
    expect(tab.dialog).to_contain_text(re.compile("0341.*Due now¥700"))
    tab.send()
    expect(tab.dialog.get_by_role("alert")).to_contain_text("declined")
    tab.fill({"Payment method": ("The customer pays on the invoice's page",)}, tab.dialog)
    tab.send()
    expect(tab.main).to_contain_text("Customer's page")
    assert [it.status for it in shop.v1.subscriptions.list({"status": "all"})] == ["incomplete"]


def test_support_edits_an_address_and_is_offered_no_billing(shop: Merchant, tab: Tab) -> None:
    old = {"line1": "Old Road 1", "line2": "Attic"}
    ada = shop.v1.customers.create({"address": old, "source": "tok_visa"}).id
    items = [{"price": plan(shop, "Small", 700)}]
    made = shop.v1.subscriptions.create({"customer": ada, "items": items}).id
    tab.adopt(join(shop.demo, shop.id, "support"))
    for path in ["coupons", "invoices", f"subscriptions/{made}", f"customers/{ada}"]:
        tab.open(path)
        expect(tab.main.get_by_role("button", name=re.compile("Create|Change"))).to_have_count(0)
    tab.act("Edit address", {"Line 2": "", "City": "Köln", "Country": "de"})
    expect(tab.main).to_contain_text("Old Road 1, Köln, DE")
    tab.act("Edit shipping", {"Recipient": "Bob", "Line 1": "Pier 2"})
    expect(tab.main).to_contain_text("Bob, Pier 2")
    tab.act("Edit shipping", {"Recipient": "", "Line 1": ""})
    assert shop.v1.customers.retrieve(ada).shipping is None


def test_a_restricted_key_has_only_its_permissions(shop: Merchant, tab: Tab) -> None:
    tab.open("keys")
    tab.begin("Create restricted key", {"Name": "Books", "Customers": ("Read",)})
    tab.review("restricted-key")
    tab.send()
    secret = tab.dialog.locator(".secret code").inner_text()
    assert secret.startswith("rk_test_")
    key = {"Authorization": f"Bearer {secret}"}
    asked = [("GET", "/v1/customers"), ("POST", "/v1/customers"), ("GET", "/v1/charges")]
    assert [wire.send(shop.demo.base, *it, None, key).status for it in asked] == [200, 403, 403]

    owner, form = join(shop.demo, shop.id), {"name": "Books", "scope": "charges:read"}
    for bad in [{"scope": ""}, {"scope": " "}, {"scope": "charges"}, {"publishable": "true"}]:
        assert owner.post("/keys", form | bad).status == 400, bad
    first, again, wider = (
        owner.send("POST", "/keys", form | more, {"Idempotency-Key": "dialog"}).json
        for more in [{}, {}, {"scope": "charges:write"}]
    )
    assert first == again and wider["key"]["access"] == "charges:write"
