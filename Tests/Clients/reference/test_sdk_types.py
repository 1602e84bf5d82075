"""Every kind of object and event as typed SDKs read it, its references, and its addresses."""

import io
import json
import re
from collections.abc import Iterator
from typing import Any
from urllib.parse import urlencode, urlsplit

import pytest
import stripe
from support import cards, checkout, sdk_types, wire
from support.demo import Demo
from support.money import PDF, Merchant, advance, operate
from support.waiting import eventually

EVENTS = {
    "balance": "available",
    "charge": "captured expired failed refund.updated refunded succeeded updated",
    "charge.dispute": "closed created funds_reinstated funds_withdrawn updated",
    "checkout.session": "completed expired",
    "customer": "created deleted updated",
    "file": "created",
    "payment_intent": "amount_capturable_updated canceled created payment_failed requires_action "
    "succeeded",
    "payment_link": "created updated",
    "payment_method": "attached detached updated",
    "payout": "canceled created failed paid reconciliation_completed updated",
    "price": "created updated",
    "product": "created deleted updated",
    "radar.early_fraud_warning": "created",
    "refund": "created failed updated",
    "review": "closed opened",
    "setup_intent": "canceled created requires_action setup_failed succeeded",
}

# The lists, and the kinds of their objects.
LISTS = {
    "balance_transactions": "balance_transaction",
    "charges": "charge",
    "checkout/sessions": "checkout.session",
    "customers": "customer",
    "disputes": "dispute",
    "files": "file",
    "payment_intents": "payment_intent",
    "payment_links": "payment_link",
    "payouts": "payout",
    "prices": "price",
    "products": "product",
    "radar/early_fraud_warnings": "radar.early_fraud_warning",
    "refunds": "refund",
    "reviews": "review",
    "setup_intents": "setup_intent",
}
OTHER_KINDS = ["bank_account", "item", "payment_method"]
ENTERED = {sdk_types.class_of(kind) for kind in [*LISTS.values(), *OTHER_KINDS]}


def use_cards(shop: Merchant) -> None:
    v1 = shop.v1
    gone = v1.customers.create({"source": "tok_visa"})
    v1.payment_methods.detach(gone.invoice_settings.default_payment_method)
    v1.customers.delete(gone.id)
    customer = v1.customers.create({"source": "tok_visa"})
    card = customer.invoice_settings.default_payment_method
    v1.payment_methods.update(card, {"metadata": {"a": "b"}})
    stored = {"customer": customer.id, "payment_method": card}
    v1.setup_intents.create({**stored, "confirm": True})
    v1.setup_intents.cancel(v1.setup_intents.create().id)
    asking = {"payment_method": "pm_card_threeDSecure2Required", "confirm": True}
    v1.setup_intents.create(asking)
    with pytest.raises(stripe.CardError):
        v1.setup_intents.create({**asking, "payment_method": "pm_card_chargeDeclined"})
    with pytest.raises(stripe.CardError):
        shop.pay(1000, "chargeDeclined")
    held = shop.pay(1000, capture_method="manual", **stored)
    v1.payment_intents.capture(held.id)
    v1.charges.update(held.latest_charge, {"metadata": {"a": "b"}})
    refund = v1.refunds.create({"payment_intent": held.id, "amount": 100})
    v1.refunds.update(refund.id, {"metadata": {"a": "b"}})
    v1.refunds.create({"payment_intent": shop.pay(1000, "refundFail").id})
    shop.pay(1000, capture_method="manual")


def use_checkout(shop: Merchant) -> None:
    v1 = shop.v1
    order = {"line_items": [checkout.line(1000)], "customer_creation": "always"}
    link = v1.payment_links.create(order)
    checkout.send_form(link.url)
    v1.payment_links.update(link.id, {"metadata": {"a": "b"}})
    setup = v1.checkout.sessions.create({"mode": "setup", "customer_creation": "always"})
    checkout.send_form(setup.url)
    v1.checkout.sessions.expire(checkout.new_session(v1, 1000).id)


def use_catalog(shop: Merchant) -> None:
    v1, price = shop.v1, {"currency": "usd", "unit_amount": 1000}
    product = v1.products.create({"name": "Mug", "default_price_data": price})
    v1.products.update(product.id, {"description": "Blue"})
    v1.prices.update(product.default_price, {"nickname": "Retail"})
    v1.products.delete(v1.products.create({"name": "Cup"}).id)


def use_money(shop: Merchant) -> None:
    v1 = shop.v1
    file = v1.files.create({"purpose": "dispute_evidence", "file": io.BytesIO(PDF)})
    dispute = shop.disputed(1000)
    v1.disputes.update(dispute.id, {"evidence": {"receipt": file.id}, "submit": False})
    shop.answer(dispute, "winning_evidence", "won")
    shop.pay(1000, "createIssuerFraudRecord")
    assert send(shop, "POST", "/v1/radar/rules", rule="Review if ::watch:: = 'yes'").status == 200
    v1.reviews.approve(shop.pay(1000, metadata={"watch": "yes"}).review)
    shop.pay(50_000, "bypassPending")
    shop.pay(50_000, currency="eur")
    shop.plan("--account", "110000000/000111111116", "--holder", "Shop", "--currency", "eur")
    eventually(lambda: shop.balance()[1] > 1000)
    v1.payouts.cancel(v1.payouts.create({"amount": 100, "currency": "usd"}).id)


@pytest.fixture(scope="module")
def shop(own_demo: Demo) -> Merchant:
    """A merchant with every kind of object and event."""
    shop = Merchant(own_demo)
    use_cards(shop)
    use_checkout(shop)
    use_catalog(shop)
    use_money(shop)
    for days in (1, 3, 4):
        advance(own_demo, days)
    # Open ones: time has ended the others.
    shop.v1.files.create({"purpose": "dispute_evidence", "file": io.BytesIO(PDF)})
    shop.pay(1000, metadata={"watch": "yes"})
    shop.pay(1000, "threeDSecure2Required")
    checkout.new_session(shop.v1, 1000)
    return shop


def send(shop: Merchant, method: str, path: str, key: str = "", **form: Any) -> wire.Answer:
    headers = {"Authorization": f"Bearer {key or shop.key}"}
    return shop.demo.send(method, path, form or None, headers=headers)


def get(shop: Merchant, path: str, *expand: str, **query: Any) -> Any:
    """An answer that fits the SDK's types."""
    pairs = [*query.items(), *(("expand[]", it) for it in expand)]
    answer = send(shop, "GET", f"/v1/{path}?{urlencode(pairs)}")
    assert answer.status == 200, answer.body
    assert sdk_types.faults(answer.json) == []
    return answer.json


def reach(value: Any, path: list[str]) -> Iterator[Any]:
    """The values at the end of a path, without nulls."""
    if isinstance(value, list):
        for item in value:
            yield from reach(item, path)
    elif path and isinstance(value, dict):
        yield from reach(value.get(path[0]), path[1:])
    elif value is not None:
        yield value


def test_the_check_finds_missing_members_and_wrong_types(shop: Merchant) -> None:
    account = get(shop, "account")
    del account["settings"]["branding"]
    assert sdk_types.faults({**account, "external_accounts": [], "created": "now"}) == [
        "account.created cannot be 'now'",
        "account.external_accounts cannot be []",
        "account.settings.branding is missing",
    ]


def test_every_event_fits_the_types(shop: Merchant) -> None:
    wanted = {f"{kind}.{name}" for kind, names in EVENTS.items() for name in names.split()}
    seen: set[str] = set()

    def read() -> bool:
        page = get(shop, "events", limit=100)
        events = page["data"]
        while page["has_more"]:
            page = get(shop, "events", limit=100, starting_after=events[-1]["id"])
            events += page["data"]
        seen.update(event["type"] for event in events)
        return seen >= wanted

    try:
        eventually(read)
    finally:
        assert wanted - seen == set()


def test_an_automatic_payout_is_told_as_reconciled(shop: Merchant) -> None:
    events = shop.v1.events.list({"type": "payout.*", "limit": 100}).data[::-1]
    payouts = shop.payouts()
    assert {it.automatic for it in payouts} == {True, False}
    for payout in payouts:
        told = [it.type for it in events if it.data.object.id == payout.id]
        second = "payout.reconciliation_completed" if payout.automatic else "payout.canceled"
        assert told[:2] == ["payout.created", second]


def assert_expands(shop: Merchant, route: str, paths: set[str], **query: Any) -> set[str]:
    """Asks for all paths, and returns those that led to an object."""
    filled = set()
    ordered = sorted(paths)
    for start in range(0, len(ordered), 60):
        some = ordered[start : start + 60]
        answer = get(shop, route, *some, **query)
        for path in some:
            *above, name = path.split(".")
            # A source may be a charge, whose payment method is never expanded, or a refund.
            parents = [
                it
                for it in reach(answer, above)
                if isinstance(it, dict) and (it.get("object"), name) != ("charge", "payment_method")
            ]
            for value in reach(parents, [name]):
                assert isinstance(value, dict), f"{route}: {path} is {value}"
                filled.add(path)
    return filled


@pytest.mark.parametrize("route", LISTS)
def test_every_path_of_stripe_is_expanded(shop: Merchant, route: str) -> None:
    kind = sdk_types.class_of(LISTS[route])
    listed = get(shop, route, limit=100)["data"]
    assert_expands(shop, f"{route}/{listed[-1]['id']}", sdk_types.expandable_paths(kind, ENTERED))
    paths = {f"data.{it}" for it in sdk_types.expandable_paths(kind, ENTERED, 3)}
    filled = assert_expands(shop, route, paths, limit=100)
    assert filled >= {f"data.{it}" for it in FILLED.get(route, "").split()}


# References that some object of the shop has: a null passes the other assertions.
FILLED = {
    "checkout/sessions": "setup_intent.payment_method.customer payment_link.line_items",
    "customers": "invoice_settings.default_payment_method.customer subscriptions",
    "disputes": "evidence.receipt balance_transactions.source",
    "payment_intents": "customer.invoice_settings.default_payment_method",
    "payouts": "destination.account",
    "prices": "product.default_price",
    "products": "default_price.product",
    "refunds": "customer payment_method.customer failure_balance_transaction",
    "setup_intents": "customer payment_method",
}


def test_objects_without_a_list_are_expanded(shop: Merchant) -> None:
    customer = get(shop, "customers", limit=100)["data"][-1]
    link = get(shop, "payment_links")["data"][0]["id"]
    routes = {
        "account": "account",
        f"payment_methods/{customer['invoice_settings']['default_payment_method']}": (
            "payment_method"
        ),
        f"tokens/{shop.v1.tokens.create({'card': cards.card()}).id}": "token",
    }
    for route, kind in routes.items():
        assert_expands(shop, route, sdk_types.expandable_paths(sdk_types.class_of(kind), ENTERED))
    get(shop, "balance", "instant_available.net_available")
    paths = ["data.price.product", "data.price.currency_options", "data.taxes"]
    [line] = get(shop, f"payment_links/{link}/line_items", *paths)["data"]
    assert line["price"]["currency_options"]["usd"]["unit_amount"] == 1000
    assert (line["price"]["product"]["name"], line["taxes"]) == ("Green tea", [])
    session = get(shop, "checkout/sessions", "data.total_details.breakdown")["data"][0]
    assert session["total_details"]["breakdown"] == {"discounts": [], "taxes": []}


def test_commands_and_searches_expand_too(shop: Merchant) -> None:
    v1, default = shop.v1, "invoice_settings.default_payment_method"
    customer = v1.customers.create({"source": "tok_amex", "name": "Zed", "expand": [default]})
    card = customer.invoice_settings.default_payment_method
    assert card.card.brand == "amex"
    stored = {"customer": customer.id, "payment_method": card.id, "confirm": True}
    setup = v1.setup_intents.create({**stored, "expand": ["payment_method", "latest_attempt"]})
    assert (setup.payment_method.id, setup.latest_attempt) == (card.id, None)
    [found] = get(shop, "customers/search", f"data.{default}", query="name:'Zed'")["data"]
    assert found["invoice_settings"]["default_payment_method"]["id"] == card.id
    for kind in ("charges", "customers", "payment_intents"):
        counted = get(shop, f"{kind}/search", "total_count", query="created>1", limit=1)
        assert counted["total_count"] == len(get(shop, kind, limit=100)["data"]) > 1


def test_every_url_can_be_fetched(shop: Merchant) -> None:
    lists = {
        "charges": ["data.refunds"],
        "checkout/sessions": ["data.line_items"],
        "customers": ["data.sources", "data.subscriptions", "data.tax_ids"],
        "payment_links": ["data.line_items"],
    }
    routes = [*LISTS, "accounts", "events", "radar/rules", "webhook_endpoints"]
    answers = [get(shop, "account"), *(get(shop, it, *lists.get(it, [])) for it in routes)]
    # Events have the pages of their time.
    answers = [{**it, "data": []} if it.get("url") == "/v1/events" else it for it in answers]
    urls = set(re.findall(r'"url": "([^"]+)"', json.dumps(answers)))
    words = {word for url in urls for word in urlsplit(url).path.split("/")}
    assert words >= {"3ds", "external_accounts", "line_items", "pay", "refunds", "tax_ids"}
    for url in urls:
        if url.startswith("/v1/"):
            assert get(shop, url.removeprefix("/v1/"))["url"] == url
        else:
            assert url.startswith(shop.demo.base)
            assert checkout.fetch(url).status == 200, url


def test_a_charge_is_refunded_at_the_address_of_its_refunds(shop: Merchant) -> None:
    url = f"/v1/charges/{shop.pay(1000).latest_charge}/refunds"
    keys = {
        name: operate(shop.demo, "keys", "create", shop.id, "--access", f"{name}:write")[
            "secret_key"
        ]
        for name in ("charges", "refunds")
    }
    assert send(shop, "POST", url, keys["charges"], amount=100).status == 403
    refund = send(shop, "POST", url, keys["refunds"], amount=100).json
    assert [it["id"] for it in send(shop, "GET", url).json["data"]] == [refund["id"]]
    assert refund["amount"] == 100
    assert send(shop, "POST", "/v1/charges/ch_x/refunds").status == 404
