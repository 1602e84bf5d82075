"""Answers and events in the versions that docs/reference/api/versions.md lists."""

import json
from typing import Any

import pytest
from stripe._encode import _api_encode
from support import cards, wire
from support.amounts import next_amount
from support.checkout import ADDRESS, DECLINED, EMAIL, ENTRIES, fetch, line, new_form, send_form
from support.demo import Demo
from support.hooks import hook_server
from support.money import Merchant
from support.waiting import eventually

NEWEST = "2026-10-28.endive"
# Each with the members that it has, and the next one has not.
LAST_WITH = {
    "2020-03-02": {
        *("customer.sources", "customer.subscriptions", "customer.tax_ids"),
        "checkout.session.display_items",
    },
    "2020-08-27": {"checkout.session.shipping", "checkout.session.shipping_rate"},
    "2022-08-01": {"payment_intent.charges", "charge.refunds"},
    "2022-11-15": set(),
    "2023-10-16": {"product.features"},
    "2024-04-10": set(),
    "2025-02-24.acacia": {
        *("payment_intent.invoice", "charge.invoice"),
        "checkout.session.shipping_details",
    },
    "2025-03-31.basil": set(),
}
PAYMENTS, SESSIONS = "/v1/payment_intents", "/v1/checkout/sessions"
CARD = {"payment_method": "pm_card_visa"}


class Caller:
    """A merchant's program that names one version, or none."""

    def __init__(self, shop: Merchant, version: str | None):
        self.demo = shop.demo
        self.headers = {"Authorization": f"Bearer {shop.key}"}
        if version:
            self.headers["Stripe-Version"] = version

    def send(self, path: str, key: str | None = None, **parameters: Any) -> wire.Answer:
        return self.demo.send("POST", path, dict(_api_encode(parameters)), key, self.headers)

    def post(self, path: str, **parameters: Any) -> Any:
        answer = self.send(path, **parameters)
        assert answer.status == 200, answer.body
        return answer.json

    def get(self, path: str) -> Any:
        return self.demo.send("GET", path, headers=self.headers).json

    def session(self, **changes: Any) -> Any:
        order = {"mode": "payment", "line_items": [line(next_amount())]}
        return self.post(SESSIONS, **order | changes)


@pytest.fixture(scope="module")
def shop(demo: Demo) -> Merchant:
    eventually(lambda: demo.get("/v1/products").status == 200)
    return Merchant(demo)


def sale(card: str = "visa", **changes: Any) -> dict[str, Any]:
    terms = {"amount": next_amount(), "currency": "usd", "payment_method": f"pm_card_{card}"}
    return {**terms, "confirm": "true", **changes}


def test_older_versions_add_members_and_keep_all_others(shop: Merchant) -> None:
    new = Caller(shop, NEWEST)
    payment = new.post(PAYMENTS, **sale())
    paths = [
        f"{PAYMENTS}/{payment['id']}",
        f"/v1/charges/{payment['latest_charge']}",
        f"/v1/customers/{new.post('/v1/customers')['id']}",
        f"/v1/products/{new.post('/v1/products', name='Tea')['id']}",
        f"{SESSIONS}/{new.session()['id']}",
    ]

    def members(version: str) -> dict[str, Any]:
        found = [Caller(shop, version).get(path) for path in paths]
        return {f"{it['object']}.{name}": value for it in found for name, value in it.items()}

    newest, added = members(NEWEST), set()
    assert members("2026-03-25.dahlia") == members("2031-01-01.oak") == members("new") == newest
    for version in reversed(LAST_WITH):
        added |= LAST_WITH[version]
        old = members(version)
        assert old.keys() - newest.keys() == added, version
        changed = {name: old[name] for name in newest if old[name] != newest[name]}
        assert changed == {"checkout.session.ui_mode": "hosted"}, version


def test_an_intent_lists_its_latest_charge_with_its_refunds(shop: Merchant) -> None:
    old = Caller(shop, "2022-08-01")
    unpaid = old.post(PAYMENTS, amount=next_amount(), currency="usd")
    assert (unpaid["charges"]["data"], unpaid["charges"]["total_count"]) == ([], 0)
    path = f"{PAYMENTS}/{unpaid['id']}"
    declined = old.send(f"{path}/confirm", payment_method="pm_card_visa_chargeDeclined")
    assert [it["status"] for it in declined.error["payment_intent"]["charges"]["data"]] == [
        "failed"
    ]
    paid = old.post(f"{path}/confirm", payment_method="pm_card_visa")
    refund = old.post("/v1/refunds", payment_intent=paid["id"], amount=100)
    expanded = f"{path}?expand[]=charges.data.payment_intent"
    [charge] = old.get(expanded)["charges"]["data"]
    assert (charge["id"], charge["payment_intent"]["id"]) == (paid["latest_charge"], paid["id"])
    assert [it["id"] for it in charge["refunds"]["data"]] == [refund["id"]]
    assert len(old.get(paid["charges"]["url"])["data"]) == 2
    assert "cannot be expanded" in Caller(shop, "2022-11-15").get(expanded)["error"]["message"]


@pytest.mark.parametrize(
    ("version", "capture", "has_methods"),
    [
        (None, "automatic", False),
        ("2022-11-15", "automatic", False),
        ("2023-08-16", "automatic", True),
        ("2024-04-10", "automatic_async", True),
    ],
)
def test_the_creating_request_decides_the_defaults(
    shop: Merchant, version: str | None, capture: str, has_methods: bool
) -> None:
    caller = Caller(shop, version)
    payment = shop.v1.payment_intents.retrieve(caller.post(PAYMENTS, **sale())["id"])
    assert (payment.status, payment.capture_method) == ("succeeded", capture)
    assert (payment.automatic_payment_methods is not None) == has_methods
    named = caller.post(PAYMENTS, **sale(capture_method="automatic", payment_method_types=["card"]))
    assert (named["capture_method"], named["automatic_payment_methods"]) == ("automatic", None)


def test_a_challenge_and_a_review_have_their_older_words(shop: Merchant) -> None:
    old = Caller(shop, "2020-03-02")
    asked = old.post(PAYMENTS, **sale("threeDSecure2Required"))
    fetch(asked["next_action"]["redirect_to_url"]["url"], {"answer": "approve"})
    [charge] = eventually(lambda: old.get(f"{PAYMENTS}/{asked['id']}")["charges"]["data"])
    result = charge["payment_method_details"]["card"]["three_d_secure"]
    assert (result["authenticated"], result["succeeded"]) == (True, True)

    held = old.post(PAYMENTS, **sale("riskLevelElevated", capture_method="manual"))
    old.post(f"{PAYMENTS}/{held['id']}/cancel")
    assert old.get(f"/v1/reviews/{held['review']}")["closed_reason"] == "refunded"
    assert shop.v1.reviews.retrieve(held["review"]).closed_reason == "canceled"


@pytest.mark.parametrize("card", ["visa", "visa_chargeDeclined"])
@pytest.mark.parametrize("first", ["2020-08-27", "2025-02-24.acacia", NEWEST, None])
def test_a_replay_has_the_first_bytes_in_any_version(
    shop: Merchant, first: str | None, card: str
) -> None:
    key, terms = f"{first}-{card}", sale(card)
    answer = Caller(shop, first).send(PAYMENTS, key, **terms)
    for version in (first, "2020-03-02", NEWEST):
        again = Caller(shop, version).send(PAYMENTS, key, **terms)
        assert (again.status, again.body) == (answer.status, answer.body)
        assert again.headers["original-request"] == answer.headers["request-id"]


@pytest.mark.parametrize(
    ("request_version", "given", "stored", "sent"),
    [
        (NEWEST, "2022-08-01", "2022-08-01", "2022-08-01"),
        ("2020-08-27", "2025-08-27.basil", "2025-08-27.basil", "2025-08-27.basil"),
        ("2022-08-01; orders_beta=v4", None, "2022-08-01", "2022-08-01"),
        (NEWEST, None, None, NEWEST),
        (None, '"latest"', '"latest"', NEWEST),
    ],
)
def test_an_event_has_the_version_of_its_endpoint(
    shop: Merchant, request_version: str | None, given: str | None, stored: str | None, sent: str
) -> None:
    with hook_server() as hooks:
        wanted = {"url": hooks.url, "enabled_events": ["payment_intent.succeeded"]}
        endpoint = Caller(shop, request_version).post(
            "/v1/webhook_endpoints", **wanted, **({"api_version": given} if given else {})
        )
        shop.pay(next_amount())
        [(_, body)] = eventually(lambda: hooks.received)
        shop.v1.webhook_endpoints.delete(endpoint["id"])
    event = json.loads(body)
    assert (endpoint["api_version"], event["api_version"]) == (stored, sent)
    assert ("charges" in event["data"]["object"]) == (sent == "2022-08-01")
    assert Caller(shop, sent).get(f"/v1/events/{event['id']}") == event


def test_an_older_session_begins_with_its_intent_and_makes_a_customer(shop: Merchant) -> None:
    old, amount = Caller(shop, "2020-03-02"), next_amount()
    tea = {"name": "Tea", "description": "100 g", "images": ["https://shop.example/tea.png"]}
    session = old.session(
        line_items=[{"amount": amount, "currency": "usd", "quantity": 2, **tea}],
        shipping_address_collection={"allowed_countries": ["DE"]},
    )
    assert session["display_items"] == [
        {"amount": amount, "currency": "usd", "custom": tea, "quantity": 2, "type": "custom"}
    ]
    path = f"{PAYMENTS}/{session['payment_intent']}"
    payment = old.post(path, metadata={"order": "7"})
    assert (payment["status"], payment["amount"]) == ("requires_payment_method", 2 * amount)
    assert "only its page" in old.send(f"{path}/confirm", **CARD).error["message"]

    shipping = {name: value for name, value in ENTRIES.items() if name.startswith("shipping")}
    for number in (DECLINED, cards.VISA):
        send_form(session["url"], new_form(session["url"], number) | shipping)
    paid, payment = old.get(f"{SESSIONS}/{session['id']}"), old.get(path)
    assert (paid["payment_status"], paid["payment_intent"]) == ("paid", payment["id"])
    assert (payment["status"], payment["metadata"]) == ("succeeded", {"order": "7"})
    assert payment["customer"] == paid["customer"]
    assert old.get(f"/v1/customers/{paid['customer']}")["email"] == EMAIL
    assert payment["charges"]["data"][0]["receipt_url"]
    address = paid["collected_information"]["shipping_details"]
    assert paid["shipping"] == paid["shipping_details"] == address
    assert payment["shipping"]["address"] == address["address"] == ADDRESS
    events = old.get("/v1/events?type=payment_intent.created")["data"]
    assert [it["data"]["object"]["id"] for it in events].count(payment["id"]) == 1


def test_an_older_session_follows_its_parameters_and_cancels_its_intent(shop: Merchant) -> None:
    old, later = Caller(shop, "2020-08-27"), Caller(shop, "2022-08-01").session()
    assert (later["payment_intent"], later["customer_creation"]) == (None, "if_required")
    assert old.session(customer_creation="if_required")["customer_creation"] == "if_required"
    assert old.session(line_items=[line(0)])["payment_intent"] is None
    assert old.post(SESSIONS, mode="setup")["customer_creation"] == "if_required"

    customer = old.post("/v1/customers")["id"]
    product = old.post("/v1/products", name="Tea", features=[{"name": "Green"}])
    assert product["features"] == product["marketing_features"] == [{"name": "Green"}]
    price = old.post("/v1/prices", product=product["id"], unit_amount=700, currency="usd")
    session = old.session(customer=customer, line_items=[{"price": price["id"], "quantity": 1}])
    assert session["customer_creation"] is None
    old.post(f"{SESSIONS}/{session['id']}/expire")
    payment = old.get(f"{PAYMENTS}/{session['payment_intent']}")
    assert (payment["status"], payment["amount"], payment["customer"]) == (
        "canceled",
        700,
        customer,
    )


@pytest.mark.parametrize(
    ("version", "changes", "param"),
    [
        ("2022-08-01", {}, "price_data"),
        ("2020-08-27", {"name": None}, "name"),
        ("2020-08-27", {"currency": "xyz"}, "currency"),
        ("2020-08-27", {"amount": -1}, "amount"),
        ("2020-08-27", {"amount": 2**63 - 1}, "amount"),
        ("2020-08-27", {"images": ["https://shop.example/"] * 9}, "images"),
        ("2020-08-27", line(500), "amount"),
    ],
)
def test_a_wrong_line_with_an_amount_is_named(
    shop: Merchant, version: str, changes: dict[str, Any], param: str
) -> None:
    item = {"amount": 500, "currency": "usd", "name": "Tea", "quantity": 1, **changes}
    answer = Caller(shop, version).send(SESSIONS, mode="payment", line_items=[item])
    assert (answer.status, answer.error["param"]) == (400, f"line_items[0][{param}]")
