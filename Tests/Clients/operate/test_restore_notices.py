"""The merchants' part of a restore: the notice, and renewals that wait for its confirmation."""

import time
from typing import Any

import pytest
import stripe
import yaml
from playwright.sync_api import expect
from support import checkout, openapi, wire
from support.browser import running_browser, visitor
from support.console import Person
from support.console_pages import DESK, Tab
from support.restores import lost_after
from support.site import Site, SiteCluster, must, refused
from support.splits import client
from support.waiting import eventually

NOTICES = "/v1/restore_notices"


def subscribe(v1: Any, amount: int, interval: str = "day", **more: int) -> str:
    terms = {"currency": "usd", "unit_amount": amount, "recurring": {"interval": interval}}
    price = eventually(lambda: v1.prices.create(terms | {"product_data": {"name": "News"}})).id
    payer = v1.customers.create({"source": "tok_visa"}).id
    return v1.subscriptions.create({"customer": payer, "items": [{"price": price}]} | more).id


def renewals(v1: Any, subscription: str) -> list[str]:
    """Their statuses, or the reasons for which they are held."""
    invoices = v1.invoices.list({"subscription": subscription}).data[:-1]
    return [it.collection_hold.reason if "collection_hold" in it else it.status for it in invoices]


def new_merchant(cluster: SiteCluster) -> tuple[str, str]:
    made = eventually(lambda: must("merchants", "create", "--name", "Paper", *cluster.asked))
    return made["merchant"]["id"], made["secret_key"]


def test_renewals_wait_for_the_merchant_the_operator_or_three_days(site: Site) -> None:
    original = SiteCluster(site).start()
    (lifted_id, lifted_key), (_, silent_key) = new_merchant(original), new_merchant(original)
    keys = [original.key, original.key, lifted_key, silent_key]
    sold = [subscribe(client(original, key), 700 + place) for place, key in enumerate(keys)]
    credited = {key: subscribe(client(original, key), 800) for key in (original.key, silent_key)}
    for key, it in credited.items():
        v1 = client(original, key)
        book(v1, v1.subscriptions.retrieve(it).customer, -300)
    begun, ended = int(time.time()), []
    copy = lost_after(original, lambda: ended.append(original.v1.subscriptions.cancel(sold[0])))
    copy.adopt()
    served = wire.send(copy.base, "GET", "/openapi.yaml").body
    openapi.SERVED.update(yaml.load(served, yaml.CSafeLoader))

    def call(route: str, notice: str = "", key: str = copy.key) -> Any:
        method, path = route.format(id=notice).split()
        form = {} if method == "POST" else None
        answer = wire.send(copy.base, method, path, form, {"Authorization": f"Bearer {key}"})
        openapi.assert_documented(route, answer)
        return answer.json

    def states() -> list[list[str]]:
        return [renewals(client(copy, key), it) for key, it in zip(keys, sold, strict=True)]

    [notice], event = call(f"GET {NOTICES}")["data"], call("GET /v1/events")["data"][0]
    assert (event["type"], event["data"]["object"]) == ("restore_notice.created", notice)
    lost = notice["lost_period"]
    assert begun <= lost["start"] <= ended[0].canceled_at <= lost["end"]
    assert notice["renewals_resume_at"] == lost["end"] + 3 * 86_400
    confirm = f"POST {NOTICES}/{{id}}/confirm"
    for route in (f"GET {NOTICES}/{{id}}", confirm):
        assert call(route, notice["id"], silent_key)["error"]["code"] == "resource_missing"

    must("clock", "advance", "1h", "--wait", 0, *copy.asked)
    new = subscribe(copy.v1, 900)
    must("clock", "advance", "26h", "--wait", 0, *copy.asked)
    eventually(lambda: renewals(copy.v1, new) == ["paid"])
    eventually(lambda: states() == [["open"]] * 4)
    eventually(lambda: renewals(copy.v1, credited[original.key]) == ["draft"])

    copy.v1.subscriptions.cancel(sold[0])
    confirmed = call(confirm, notice["id"])
    assert confirmed["confirmed_at"] == confirmed["renewals_resume_at"]
    assert call(confirm, notice["id"]) == confirmed
    eventually(lambda: states() == [["may_be_canceled"], ["paid"], ["open"], ["open"]])
    assert refused(1, "restore", "status", *copy.asked).count("held_invoice in_") == 1
    must("restore", "resume-renewals", "--merchant", lifted_id, "--note", "asked", *copy.asked)
    eventually(lambda: states() == [["may_be_canceled"], ["paid"], ["paid"], ["open"]])
    must("clock", "advance", "2d", "--wait", 0, *copy.asked)
    eventually(lambda: states() == [["may_be_canceled"], *[["paid"] * 3] * 3])

    def amounts(key: str) -> list[int]:
        invoices = client(copy, key).invoices.list({"subscription": credited[key]})
        return sorted(it.amount_paid for it in invoices)

    # Only a confirmation frees an old credit.
    eventually(lambda: [amounts(key) for key in credited] == [[500, 800, 800, 800], [800] * 4])


def test_no_end_of_the_wait_releases_an_invoice_that_a_lost_sale_may_have_paid(site: Site) -> None:
    original = SiteCluster(site).start()
    merchants = [new_merchant(original) for _ in ("confirms", "is lifted", "is silent")]
    soon = int(time.time()) + 120
    sold = {
        key: subscribe(client(original, key), 700, "month", trial_end=soon) for _, key in merchants
    }
    sale = {"amount": 350, "currency": "usd", "payment_method": "pm_card_amex", "confirm": True}
    copy = lost_after(
        original, lambda: [client(original, key).payment_intents.create(sale) for key in sold]
    )
    copy.adopt()

    def states_after(span: str) -> list[list[str]]:
        must("clock", "advance", span, "--wait", 0, *copy.asked)
        return [renewals(client(copy, key), it) for key, it in sold.items()]

    own = {"Authorization": f"Bearer {merchants[0][1]}"}
    [notice] = wire.send(copy.base, "GET", NOTICES, None, own).json["data"]
    assert wire.send(copy.base, "POST", f"{NOTICES}/{notice['id']}/confirm", {}, own).status == 200
    must("restore", "resume-renewals", "--merchant", merchants[1][0], "--note", "ok", *copy.asked)
    states_after("4d")
    # The sale may be claimed for ten minutes.
    eventually(lambda: states_after("1h") == [["may_be_charged"]] * 3)
    assert states_after("4d") == [["may_be_charged"]] * 3


def draft(v1: Any, payer: str) -> str:
    invoice = v1.invoices.create({"customer": payer, "currency": "usd"}).id
    item = {"customer": payer, "invoice": invoice, "amount": 1000, "currency": "usd"}
    v1.invoice_items.create(item)
    return invoice


def book(v1: Any, payer: str, amount: int) -> None:
    v1.customers.balance_transactions.create(payer, {"amount": amount, "currency": "usd"})


def test_the_debt_and_the_credit_of_lost_invoices_count_once(site: Site) -> None:
    original = SiteCluster(site).start()
    v1 = original.v1
    debtor, creditor = (v1.customers.create({"source": "tok_visa"}).id for _ in range(2))
    balances, paid = {debtor: 500, creditor: -300}, {debtor: [], creditor: []}
    for payer, amount in balances.items():
        book(v1, payer, amount)

    def pay(payer: str, card: str) -> None:
        method = v1.payment_methods.attach(card, {"customer": payer}).id
        done = v1.invoices.pay(draft(v1, payer), {"payment_method": method})
        paid[payer].append(done.amount_paid)

    retrier = v1.customers.create({"source": "tok_mastercard", "balance": -200}).id

    def lost() -> None:
        for payer in paid:
            pay(payer, "pm_card_amex")
        v1.invoices.pay(draft(v1, retrier))

    copy = lost_after(original, lost)
    copy.adopt()
    v1 = copy.v1

    def listed() -> str:
        must("clock", "advance", "1h", "--wait", 0, *copy.asked)
        return " ".join(refused(1, "restore", "status", *copy.asked).split())

    adopted = {it.id for it in v1.payment_intents.list()}
    retried = v1.invoices.pay(draft(v1, retrier), {"expand": ["payments"]})
    assert retried.amount_paid == 800
    assert retried.payments.data[0].payment.payment_intent in adopted
    eventually(lambda: "correct the customer's balance" in listed())
    price = {"currency": "usd", "unit_amount": 700, "recurring": {"interval": "month"}}
    line = {"price_data": price | {"product_data": {"name": "News"}}, "quantity": 1}
    order = {"mode": "subscription", "success_url": "https://shop.example", "line_items": [line]}
    for payer in paid:
        page = v1.checkout.sessions.create(order | {"customer": payer}).url
        assert "problem=unavailable" in checkout.send_form(page)
    again = v1.invoices.finalize_invoice(draft(v1, debtor), {"expand": ["payments"]})
    assert "problem=unavailable" in checkout.send_form(again.hosted_invoice_url)
    intent = again.payments.data[0].payment.payment_intent
    for request in (
        lambda: v1.invoices.pay(again.id),
        lambda: v1.invoices.pay(draft(v1, creditor)),
        lambda: v1.payment_intents.confirm(intent, {"payment_method": "pm_card_visa"}),
    ):
        with pytest.raises(stripe.InvalidRequestError) as refusal:
            request()
        assert refusal.value.code == "restore_unconfirmed"
    assert v1.invoices.retrieve(again.id).attempt_count == 0

    # No request is a retry any more. Only the new credit is used.
    must("clock", "advance", "3d", "--wait", 0, *copy.asked)
    book(v1, creditor, -100)
    pay(creditor, "pm_card_visa")
    session = v1.checkout.sessions.create(order | {"customer": creditor})
    assert "problem" not in checkout.send_form(session.url)
    eventually(lambda: v1.invoices.list({"customer": creditor}).data[0].amount_paid == 700)
    assert v1.customers.retrieve(creditor).balance == -300

    v1.invoices.void_invoice(again.id)
    for payer, amount in balances.items():
        book(v1, payer, -amount)
    own = {"Authorization": f"Bearer {copy.key}"}
    [notice] = wire.send(copy.base, "GET", NOTICES, None, own).json["data"]
    assert wire.send(copy.base, "POST", f"{NOTICES}/{notice['id']}/confirm", {}, own).status == 200
    for payer in paid:
        pay(payer, "pm_card_visa")
    assert paid == {debtor: [1500, 1000], creditor: [700, 900, 1000]}


@pytest.mark.long
def test_the_console_shows_the_lost_period_until_it_is_confirmed(site: Site) -> None:
    original = SiteCluster(site).start()
    merchant, key = new_merchant(original)
    subscribe(client(original, key), 700)
    copy = lost_after(original, lambda: None)
    copy.adopt()
    member = ["a@shop.example", "--role", "owner", "--url", copy.base]
    owner = Person(copy, must("team", "invite", merchant, *member, *copy.asked)["invitation_url"])
    with running_browser() as browser, visitor(browser, viewport=DESK, locale="en-US") as page:
        tab = Tab(page, copy)
        tab.adopt(owner)
        tab.open("subscriptions")
        expect(tab.main).to_contain_text("renewals wait until")
        tab.review("restore-notice")
        page.get_by_role("button", name="Confirm the restore").click()
        page.get_by_label("I have repeated").check()
        page.get_by_role("button", name="Confirm", exact=True).click()
        expect(tab.main).not_to_contain_text("may be lost")
    assert owner.must("GET", NOTICES)["data"][0]["confirmed_at"]
