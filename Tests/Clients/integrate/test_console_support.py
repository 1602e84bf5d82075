"""The work of support in the console: finding a buyer, reviews, and rules."""

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timedelta
from typing import Any
from zoneinfo import ZoneInfo

import pytest
import stripe
from playwright.sync_api import Browser, Locator, expect
from support import cards
from support.browser import running_browser, visitor
from support.checkout import fetch, line, new_session, send_form
from support.console import join
from support.console_pages import DESK, PHONE, Tab
from support.demo import Demo
from support.money import Merchant, advance, operate
from support.waiting import eventually

# Its day is another than that of UTC for more than half of the time.
ZONE = "Pacific/Kiritimati"


@pytest.fixture(scope="module")
def browser() -> Iterator[Browser]:
    with running_browser() as browser:
        yield browser


@pytest.fixture
def shop(own_demo: Demo) -> Merchant:
    return Merchant(own_demo, schedule="manual")


@pytest.fixture
def tab(browser: Browser, own_demo: Demo) -> Iterator[Tab]:
    with visitor(browser, viewport=DESK, locale="en-US", timezone_id=ZONE) as page:
        yield Tab(page, own_demo)


def amounts(service: Any, query: str, limit: int = 2) -> list[int]:
    return [it.amount for it in service.search({"query": query, "limit": limit}).auto_paging_iter()]


def sell_to_one_buyer(shop: Merchant) -> tuple[stripe.Customer, stripe.checkout.Session]:
    """Payments of 1.01 to 4.04, which each know the buyer in another way."""
    v1 = shop.v1
    shop.pay(101, receipt_email="mira@receipt.example", description="Order #A-1042: shirts")
    billing = {"name": "Mira Øst", "email": "mira@card.example"}
    card = {"type": "card", "card": cards.card(), "billing_details": billing}
    shop.pay(202, payment_method=v1.payment_methods.create(card).id, metadata={"cart": "C77"})
    customer = v1.customers.create({"name": "Mira K. Øst", "email": "mira@customer.example"})
    shop.pay(303, customer=customer.id)
    session = new_session(
        v1,
        0,
        line_items=[line(102, quantity=2), line(200, name="Tea pot")],
        client_reference_id="ticket-9",
        metadata={"event": "Gala"},
        custom_fields=[{"key": "s", "type": "text", "label": {"type": "custom", "custom": "Seat"}}],
    )
    send_form(session.url, email="mira@page.example", name="M. Øst", custom_0="Row F")
    eventually(lambda: v1.checkout.sessions.retrieve(session.id).status == "complete")
    return customer, session


@pytest.mark.long
def test_the_index_finds_a_buyer_among_many_and_forgets_her(shop: Merchant) -> None:
    operate(shop.demo, "merchants", "update", shop.id, "--key-requests", 60_000)
    v1, payments = shop.v1, shop.v1.payment_intents
    customer, session = sell_to_one_buyer(shop)

    def add(number: int) -> None:
        other = v1.customers.create({"name": f"Common Name{number}"})
        payments.create({"amount": 1000 + number, "currency": "usd", "customer": other.id})

    # More customers of one name than the index looks for.
    with ThreadPoolExecutor(4) as threads:
        list(threads.map(add, range(260)))
    expected = {
        "MIRA@receipt.example": [101],
        "mira@card.example": [202],
        "mira@customer.example": [303],
        "mira@page.example": [404],
        "øst": [404, 303, 202],
        "Øst, Mira": [303, 202],
        "1042": [101],
        "c77": [202],
        "ticket-9": [404],
        "gala": [404],
        "ira@card.example": [],
        "?": [],
    }
    for _ in ["while the indexes are made", "with them"]:
        for text, found in expected.items():
            assert amounts(payments, f"text:'{text}'") == found, text
            assert amounts(v1.charges, f"text:'{text}'") == found, text
        eventually(lambda: shop.demo.metric("sunny_search_indexes_warming") == 0)
    assert sorted(amounts(payments, "text:'common'", 100)) == list(range(1000, 1260))
    assert amounts(payments, "text:'øst' AND -text:'gala' AND amount>202") == [303]
    assert amounts(payments, "text:'name7' OR text:'gala' OR amount:101") == [1007, 404, 101]
    assert amounts(Merchant(shop.demo).v1.payment_intents, "text:'øst'") == []
    for query in ["text~'mira'", "text:null", "text>1"]:
        with pytest.raises(stripe.InvalidRequestError, match="Invalid query"):
            amounts(payments, query)

    v1.customers.update(customer.id, {"email": "mira@moved.example"})
    assert amounts(payments, "text:'mira@moved.example'") == [303]
    assert amounts(payments, "text:'mira@customer.example'") == []
    operate(shop.demo, "vault", "erase", customer.id)
    operate(shop.demo, "vault", "erase", session.id)
    for text in ["mira@moved.example", "Mira K", "mira@page.example", "ticket-9", "gala"]:
        assert amounts(payments, f"text:'{text}'") == [], text


def test_a_buyer_who_failed_the_challenge_is_found(shop: Merchant) -> None:
    payments, query = shop.v1.payment_intents, "text:'noor@page.example'"
    # A challenge that a rule requests comes before any attempt.
    rule = {"rule": "Request 3D Secure if :amount_in_usd: > 7"}
    join(shop.demo, shop.id).must("POST", "/v1/radar/rules", rule)
    session = new_session(shop.v1, 707)
    challenge = send_form(session.url, email="noor@page.example")
    assert amounts(payments, query) == [707]
    assert fetch(challenge, {"answer": "refuse"}).status == 303
    assert payments.list().data[0].status == "requires_payment_method"
    assert amounts(payments, query) == [707]
    operate(shop.demo, "vault", "erase", session.id)
    assert amounts(payments, query) == []


def test_a_key_searches_only_the_texts_that_it_may_read(shop: Merchant) -> None:
    access = ["--access", "charges:read,checkout_sessions:read"]
    shop.key = operate(shop.demo, "keys", "create", shop.id, *access)["secret_key"]
    assert amounts(shop.at(0).charges, "amount:1") == []
    with pytest.raises(stripe.PermissionError, match="may read customers"):
        amounts(shop.at(0).charges, "text:'mira'")


def test_a_search_from_a_date_finds_the_new_charge_of_an_old_payment(shop: Merchant) -> None:
    operate(shop.demo, "merchants", "update", shop.id, "--key-requests", 60_000)
    payments = shop.v1.payment_intents
    old = payments.create({"amount": 505, "currency": "usd"})
    with ThreadPoolExecutor(4) as threads:
        list(threads.map(lambda _: payments.create({"amount": 99, "currency": "usd"}), range(140)))
    advance(shop.demo, 2)
    since = f"created>={shop.pay(606).created} AND status:'succeeded'"
    payments.confirm(old.id, {"payment_method": "pm_card_visa"})
    for _ in ["while the index is made", "with it"]:
        assert amounts(shop.v1.charges, since) == [606, 505]
        eventually(lambda: shop.demo.metric("sunny_search_indexes_warming") == 0)


def test_a_payment_is_found_by_a_whole_reference(shop: Merchant) -> None:
    shop.pay(101)
    payment = shop.pay(202)
    refund = shop.v1.refunds.create({"payment_intent": payment.id})
    reference = refund.destination_details.card.reference
    expected = {payment.payment_method: [202], reference: [202], "pm": [], reference[:-1]: []}
    for _ in ["while the index is made", "with it"]:
        for text, found in expected.items():
            assert amounts(shop.v1.payment_intents, f"text:'{text}'") == found, text
        eventually(lambda: shop.demo.metric("sunny_search_indexes_warming") == 0)


def test_names_and_payouts_of_rows_are_only_the_merchants_own(own_demo: Demo) -> None:
    shop = Merchant(own_demo)
    ada, gone = (shop.v1.customers.create({"name": name}).id for name in ["Ada", "Gone"])
    shop.v1.customers.delete(gone)
    shop.pay(5000)
    advance(own_demo, 2)
    payout = eventually(shop.payouts)[0].id
    shop.pay(700)
    eventually(lambda: len(shop.transactions(type="charge")) == 2)
    unpaid, paid = (it.id for it in shop.transactions(type="charge"))
    names = f"/customer_names?ids[]={ada}&ids[]={gone}&ids[]=cus_"
    payouts = f"/transaction_payouts?ids[]=txn_&ids[]={unpaid}&ids[]={paid}"
    viewer, stranger = join(own_demo, shop.id, "viewer"), join(own_demo, Merchant(own_demo).id)
    assert viewer.must("GET", names)["data"] == [{"id": ada, "name": "Ada", "email": None}]
    found = viewer.must("GET", payouts)["data"]
    assert [(it["id"], it["payout"]) for it in found] == [(paid, payout)]
    viewer.mode = "live"
    for target in [names, payouts]:
        assert viewer.must("GET", target)["data"] == stranger.must("GET", target)["data"] == []
        assert viewer.get(target + "&ids[]=x" * 98).status == 400


@pytest.mark.long
def test_support_finds_an_order_on_a_phone(shop: Merchant, tab: Tab) -> None:
    sell_to_one_buyer(shop)
    newest, _, partly, whole = shop.v1.payment_intents.list().data
    shop.v1.refunds.create({"payment_intent": partly.id, "amount": 2})
    shop.v1.refunds.create({"payment_intent": whole.id})
    tab.adopt(join(shop.demo, shop.id, "support"))
    tab.page.set_viewport_size(PHONE)
    tab.open("payments")
    found, field = tab.main.locator(".row-link"), tab.page.get_by_role("searchbox")
    tab.button("Refunded").click()
    expect(found).to_have_text(["$2.02", "$1.01"])
    for text, shown in {
        "mira@customer.example": ["$3.03"],
        "1042": ["$1.01"],
        "ticket-9": ["$4.04"],
        "Mira Øst": ["$3.03", "$2.02"],
    }.items():
        field.fill(text)
        field.press("Enter")
        expect(found, text).to_have_text(shown)
    tab.button("Refunded").click()
    expect(found).to_have_text(["$2.02"])

    day = datetime.fromtimestamp(partly.created, ZoneInfo(ZONE)).date()
    tab.fill({"From": str(day + timedelta(1))})
    expect(tab.main).to_contain_text("No payment matches")
    tab.fill({"From": str(day), "To": str(day)})
    expect(found).to_have_text(["$2.02"])
    tab.page.set_viewport_size(DESK)
    tab.review("buyer")
    tab.open(f"payments?to={day - timedelta(1)}&from=nonsense")
    expect(tab.main).to_contain_text("No payment matches")

    tab.open(f"payments/{newest.id}")
    expect(tab.row("Green tea").get_by_role("cell")).to_have_text(["Green tea", "2", "$2.04"])
    expect(tab.main).to_contain_text("ticket-9")
    expect(tab.main).to_contain_text("Row F")
    expect(tab.main).to_contain_text("No risk model is installed")
    tab.review("order")


def entry(tab: Tab, text: str) -> Locator:
    return tab.main.get_by_role("listitem").filter(has_text=text)


@pytest.mark.long
def test_support_works_off_the_reviews(shop: Merchant, tab: Tab) -> None:
    owner, rule = join(shop.demo, shop.id), "Review if :amount_in_usd: > 500"
    owner.must("POST", "/v1/radar/rules", {"rule": rule})
    elevated = shop.pay(1100, "riskLevelElevated", receipt_email="lee@example.com")
    large = shop.pay(60_000, description="Order 7: a watch")
    held = shop.pay(70_000, capture_method="manual")
    assert join(shop.demo, Merchant(shop.demo).id).get(f"/payment_risk/{large.id}").status == 404

    tab.adopt(join(shop.demo, shop.id, "viewer"))
    tab.open("reviews")
    expect(entry(tab, "$11.00")).to_contain_text("elevated risk")
    expect(entry(tab, "$600.00")).to_contain_text(rule)
    expect(tab.main.get_by_role("button")).to_have_count(0)

    tab.adopt(join(shop.demo, shop.id, "support"))
    tab.open("reviews")
    tab.review("reviews-open")
    tab.act("Approve", within=entry(tab, "$11.00"))
    tab.act("Cancel as fraud", within=entry(tab, "$700.00"))
    tab.main.get_by_role("link", name="$600.00").click()
    expect(tab.main).to_contain_text(rule)
    tab.await_data()
    tab.review("payment-in-review")
    tab.act("Refund as fraud")
    expect(tab.button("Approve")).to_have_count(0)
    tab.open("reviews")
    expect(tab.main).to_contain_text("No open reviews")
    closings = [shop.v1.reviews.retrieve(it.review).closed_reason for it in (elevated, large, held)]
    assert closings == ["approved", "refunded_as_fraud", "canceled"]
    lines = [(it["action"], it["actor"]) for it in owner.must("GET", "/audit")["data"][:3]]
    actions = ["refund.create", "payment_intent.cancel", "review.approve"]
    assert lines == [(action, tab.email) for action in actions]


@pytest.mark.long
def test_thresholds_are_previewed_before_they_are_saved(shop: Merchant, tab: Tab) -> None:
    shop.pay(1200, "riskLevelElevated")
    owner = join(shop.demo, shop.id)
    tab.adopt(owner)
    tab.open("rules")
    tab.button("Change thresholds").click()
    tab.button("Preview").click()
    expect(tab.row("Reviewed")).to_contain_text("1 ($12.00)")
    tab.fill({"Block from": "70"})
    expect(tab.button("Save")).to_have_count(0)
    tab.button("Preview").click()
    expect(tab.row("Blocked")).to_contain_text("1 ($12.00)")
    tab.review("thresholds")
    tab.button("Save").click()
    expect(tab.main).to_contain_text("block from 70")
    line = owner.must("GET", "/audit")["data"][0]
    assert line["action"] == "radar.thresholds.update" and "block from 70" in line["detail"]


@pytest.mark.long
def test_a_rule_is_tested_before_it_is_saved(shop: Merchant, tab: Tab) -> None:
    shop.pay(1000)
    large = shop.pay(20_000)
    owner = join(shop.demo, shop.id)
    tab.adopt(owner)
    tab.open("rules")
    tab.button("Add rule").click()
    tab.fill({"Rule": "Block if :email: = '😀' or :amount_usd: > 100"})
    tab.button("Test on past payments").click()
    expect(tab.main.locator("mark")).to_have_text(":amount_usd:")
    tab.main.get_by_text("Attributes that a rule can name").click()
    expect(entry(tab, ":amount_in_usd: number")).to_be_visible()
    tab.review("rule-mistake")
    tab.main.get_by_text("Attributes that a rule can name").click()

    tab.fill({"Rule": "Block if :amount_in_usd: > 100"})
    expect(tab.button("Save")).to_have_count(0)
    tab.button("Test on past payments").click()
    expect(tab.main).to_contain_text("It matches 1 of your 2 charges")
    expect(tab.main.get_by_role("link", name=large.latest_charge)).to_be_visible()
    tab.review("rule-test")
    assert owner.must("GET", "/v1/radar/rules")["data"] == []
    tab.button("Save").click()
    expect(entry(tab, "> 100")).to_be_visible()
    with pytest.raises(stripe.CardError):
        shop.pay(20_000)

    tab.button("Edit").click()
    tab.fill({"Rule": "Review if :risk_score: > 50"})
    tab.button("Test on past payments").click()
    tab.button("Save").click()
    expect(tab.main.locator(".items .rule")).to_have_text(["Review if :risk_score: > 50"])
    tab.review("rules-with-warning")
    [saved] = owner.must("GET", "/v1/radar/rules")["data"]
    tab.act("Remove")
    expect(tab.main).to_contain_text("No rules")
    lines = owner.must("GET", "/audit")["data"][:4]
    verbs = ["delete", "delete", "create", "test"]
    assert [it["action"] for it in lines] == [f"radar.rule.{verb}" for verb in verbs]
    assert lines[0]["object"] == saved["id"] and saved["id"] in lines[2]["detail"]

    owner.must("POST", "/v1/radar/rules", {"rule": "Allow if :amount_in_usd: < 2"})
    tab.adopt(join(shop.demo, shop.id, "support"))
    tab.open("rules")
    expect(entry(tab, "Allow if")).to_be_visible()
    expect(tab.main.get_by_role("button")).to_have_count(0)
