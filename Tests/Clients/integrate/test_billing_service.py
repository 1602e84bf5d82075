"""The shard's side of billing: numbers, keys, lists, test clocks and the order of events."""

import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import pytest
import stripe
from support.demo import Demo
from support.hooks import hook_server
from support.money import Merchant
from support.waiting import eventually

DAY = 86_400


@pytest.fixture(scope="module")
def shop(demo: Demo) -> Merchant:
    return Merchant(demo)


def customer(shop: Merchant, card: str = "visa", **more: Any) -> str:
    method = f"pm_card_{card}"
    terms = {"payment_method": method, "invoice_settings": {"default_payment_method": method}}
    return shop.v1.customers.create(terms | more).id


def daily(shop: Merchant, buyer: str, **more: Any) -> dict[str, Any]:
    price = {"currency": "usd", "unit_amount": 700, "recurring": {"interval": "day"}}
    made = shop.v1.prices.create(price | {"product_data": {"name": "News"}})
    return {"customer": buyer, "items": [{"price": made.id}], **more}


def draft(shop: Merchant, buyer: str) -> str:
    invoice = shop.v1.invoices.create({"customer": buyer, "currency": "usd"}).id
    shop.v1.invoice_items.create({"customer": buyer, "invoice": invoice, "amount": 900})
    return invoice


def advance(shop: Merchant, clock: str, to: int) -> None:
    clocks = shop.v1.test_helpers.test_clocks
    clocks.advance(clock, {"frozen_time": to})
    eventually(lambda: clocks.retrieve(clock).status == "ready")


def test_numbers_have_no_gaps_when_invoices_are_finalized_at_once(demo: Demo):
    shop = Merchant(demo)
    drafts = [draft(shop, customer(shop)) for _ in range(6)]
    shop.v1.invoices.delete(drafts.pop())
    with pytest.raises(stripe.CardError):
        terms = daily(shop, customer(shop, "chargeCustomerFail"))
        shop.v1.subscriptions.create(terms | {"payment_behavior": "error_if_incomplete"})
    with ThreadPoolExecutor(5) as pool:
        numbers = {it.id: it.number for it in pool.map(shop.v1.invoices.finalize_invoice, drafts)}
    assert sorted(it[-5:] for it in numbers.values()) == [f"-000{n}" for n in range(1, 6)]
    assert {it.id: it.number for it in shop.v1.invoices.list()} == numbers
    told = [it.data.object for it in shop.v1.events.list({"type": "invoice.finalized"})]
    assert {it.id: it.number for it in told} == numbers


def test_a_retry_gets_the_answer_from_after_the_payment(shop: Merchant):
    buyer = customer(shop)
    terms, key = daily(shop, buyer), {"idempotency_key": f"subscribe-{buyer}"}
    first, again = (shop.v1.subscriptions.create(terms, key) for _ in range(2))
    assert (first.status, again.status, again.id) == ("active", "active", first.id)
    assert [it.amount for it in shop.v1.charges.list({"customer": buyer})] == [700]


def test_a_declined_payment_is_stored_under_its_key(shop: Merchant):
    buyer = customer(shop, "chargeCustomerFail")
    invoice = draft(shop, buyer)
    for _ in range(2):
        with pytest.raises(stripe.CardError) as declined:
            shop.v1.invoices.pay(invoice, options={"idempotency_key": f"pay-{invoice}"})
        assert (declined.value.http_status, declined.value.code) == (402, "card_declined")
    assert len(shop.v1.charges.list({"customer": buyer}).data) == 1
    assert shop.v1.invoices.retrieve(invoice).status == "open"


def test_two_requests_at_once_pay_an_invoice_once(shop: Merchant):
    buyer = customer(shop)
    invoice = draft(shop, buyer)

    def pay(_: int) -> int:
        try:
            return shop.v1.invoices.pay(invoice).last_response.code
        except stripe.StripeError as error:
            return error.http_status

    with ThreadPoolExecutor(4) as pool:
        statuses = list(pool.map(pay, range(4)))
    assert 200 in statuses and set(statuses) <= {200, 400, 429}
    assert [it.amount for it in shop.v1.charges.list({"customer": buyer})] == [900]


def test_a_clock_bills_each_period_in_order_and_ends_its_customers(shop: Merchant):
    start = int(time.time())
    clock = shop.v1.test_helpers.test_clocks.create({"frozen_time": start}).id
    buyer = customer(shop, test_clock=clock)
    subscription = shop.v1.subscriptions.create(daily(shop, buyer)).id
    advance(shop, clock, start + 2 * DAY)
    invoices = shop.v1.invoices.list({"subscription": subscription}).data
    assert [it.status for it in invoices] == ["draft", "paid", "paid"]
    assert [it.lines.data[0].period.start - start for it in invoices] == [2 * DAY, DAY, 0]
    assert invoices[1].status_transitions.paid_at == start + DAY + 3600
    page = shop.v1.invoices.list({"customer": buyer, "limit": 1, "starting_after": invoices[0].id})
    assert (page.data[0].id, page.has_more) == (invoices[1].id, True)
    assert len(shop.v1.invoices.list({"customer": buyer, "status": "paid"}).data) == 2

    shop.v1.test_helpers.test_clocks.delete(clock)
    eventually(lambda: shop.v1.subscriptions.retrieve(subscription).status == "canceled")
    assert shop.v1.customers.retrieve(buyer).deleted


def test_a_deleted_customer_is_not_billed(shop: Merchant):
    buyer = customer(shop, "chargeCustomerFail")
    subscription = shop.v1.subscriptions.create(daily(shop, buyer, trial_period_days=5)).id
    invoice = shop.v1.invoices.finalize_invoice(draft(shop, buyer), {"auto_advance": True}).id
    shop.v1.customers.delete(buyer)
    assert shop.v1.subscriptions.retrieve(subscription).status == "canceled"
    assert shop.v1.invoices.retrieve(invoice).next_payment_attempt is None
    intent = shop.v1.invoice_payments.list({"invoice": invoice}).data[0].payment.payment_intent
    with pytest.raises(stripe.InvalidRequestError, match="takes no payment"):
        shop.v1.payment_intents.confirm(intent, {"payment_method": "pm_card_visa"})


def test_first_deliveries_about_a_subscription_go_one_after_the_other(demo: Demo):
    shop = Merchant(demo)
    wanted = ["customer.subscription.created", "customer.subscription.updated", "customer.created"]
    subscriptions = shop.v1.subscriptions
    buyer = customer(shop)
    with hook_server() as server:
        secret = shop.v1.webhook_endpoints.create({"url": server.url, "enabled_events": wanted})
        server.may_answer.clear()
        one = subscriptions.create(daily(shop, buyer)).id
        for mark in "ab":
            subscriptions.update(one, {"metadata": {"mark": mark}})
        # A later event about something else overtakes them.
        customer(shop)
        eventually(lambda: "customer.created" in server.types(secret.secret))
        assert server.types(secret.secret) == [wanted[0], wanted[2]]
        server.may_answer.set()
        eventually(lambda: len(server.received) == 4)
        assert [it.data.object.metadata.mark for it in server.events(secret.secret)[2:]] == list(
            "ab"
        )
