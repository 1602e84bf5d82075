"""Subscriptions, their items, and a customer's part in billing, as Stripe's programs use them."""

from typing import Any

import pytest
from support.billing import BASIL, BEFORE_BASIL, CLOVER, DAY, END, START, Club
from support.demo import Demo


@pytest.fixture(scope="module")
def club(demo: Demo) -> Club:
    return Club(demo)


def ids(page: Any) -> list[str]:
    return [it["id"] for it in page["data"]]


def test_each_version_has_its_shape(club: Club) -> None:
    coupon = club("POST coupons", percent_off=10, duration="forever")["id"]
    old = club.subscribe(
        version=BEFORE_BASIL,
        items=[{"plan": club.small, "quantity": 2}],
        coupon=coupon,
        expand=["latest_invoice.payment_intent", "items.data.price.product", "plan.product"],
    )
    [item] = old["items"]["data"]
    assert (old["current_period_start"], old["current_period_end"]) == (START, END)
    assert (old["status"], old["billing_mode"]["type"], old["quantity"]) == ("active", "classic", 2)
    assert old["latest_invoice"]["payment_intent"]["amount_received"] == 1800
    assert old["discount"]["coupon"]["id"] == coupon and "current_period_end" not in item
    assert item["price"]["product"]["name"] == old["plan"]["product"]["name"] == "Club"
    assert item["plan"]["id"] == item["price"]["id"] == club.small

    new = club(f"GET subscriptions/{old['id']}", expand=["discounts", "customer", "test_clock"])
    assert not {"discount", "current_period_end"} & new.keys()
    assert new["items"]["data"][0]["current_period_end"] == END
    assert new["discounts"][0]["source"]["coupon"] == coupon
    assert (new["customer"]["currency"], new["test_clock"]["frozen_time"]) == ("usd", START)
    modes = [club.subscribe(version=it)["billing_mode"]["type"] for it in (BASIL, CLOVER)]
    assert modes == ["classic", "flexible"]


def test_a_browser_pays_the_first_invoice(club: Club) -> None:
    made = club.subscribe(
        club.member(card=None),
        payment_behavior="default_incomplete",
        payment_settings={"save_default_payment_method": "on_subscription"},
        expand=["latest_invoice.confirmation_secret", "pending_setup_intent"],
    )
    assert (made["status"], made["pending_setup_intent"]) == ("incomplete", None)
    payment = made["latest_invoice"]["confirmation_secret"]["client_secret"].split("_secret")[0]
    paid = club(f"POST payment_intents/{payment}/confirm", payment_method="pm_card_visa")
    now = club(f"GET subscriptions/{made['id']}")
    assert (now["status"], now["default_payment_method"]) == ("active", paid["payment_method"])
    created, updated = club.events("customer.subscription.*", made["customer"])
    assert created["data"]["object"]["status"] == "incomplete"
    before = updated["data"]["previous_attributes"]
    assert before == {"status": "incomplete", "default_payment_method": None}


def test_a_trial_takes_its_card_from_the_pending_setup_intent(club: Club) -> None:
    made = club.subscribe(
        club.member(card=None),
        trial_period_days=7,
        payment_behavior="default_incomplete",
        payment_settings={"save_default_payment_method": "on_subscription"},
        expand=["pending_setup_intent"],
    )
    setup = made["pending_setup_intent"]
    assert (made["status"], setup["status"]) == ("trialing", "requires_payment_method")
    assert (setup["customer"], setup["usage"]) == (made["customer"], "off_session")
    confirm = f"POST setup_intents/{setup['id']}/confirm"
    assert club.send(confirm, payment_method="pm_card_chargeDeclined").status == 402
    assert club(f"GET subscriptions/{made['id']}")["pending_setup_intent"] == setup["id"]
    card = club(confirm, payment_method="pm_card_visa")["payment_method"]
    now = club.advance(made, START + 8 * DAY)
    assert (now["pending_setup_intent"], now["default_payment_method"]) == (None, card)
    assert (now["status"], now["latest_invoice"]["amount_paid"]) == ("active", 1000)
    assert club.subscribe(trial_period_days=7)["pending_setup_intent"] is None


def test_a_canceled_setup_intent_is_no_longer_pending(club: Club) -> None:
    made = club.subscribe(club.member(card=None), trial_period_days=7)
    club(f"POST setup_intents/{made['pending_setup_intent']}/cancel")
    _, updated = club.events("customer.subscription.*", made["customer"])
    assert updated["data"]["object"]["pending_setup_intent"] is None
    before = updated["data"]["previous_attributes"]
    assert before == {"pending_setup_intent": made["pending_setup_intent"]}


def test_a_trial_without_a_card_pauses_until_it_is_resumed(club: Club) -> None:
    ending = {"end_behavior": {"missing_payment_method": "pause"}}
    made = club.subscribe(club.member(card=None), trial_end=START + DAY, trial_settings=ending)
    paused = club.advance(made, START + 3 * DAY)
    assert paused["status"] == "paused"
    assert paused["status_details"]["paused"]["transitioned_at"] == START + DAY
    path, token = f"subscriptions/{made['id']}", "pm_card_mastercard"
    unattached = club.refusal(f"POST {path}", default_payment_method=token)
    assert unattached == (400, "default_payment_method")
    card = club(f"POST payment_methods/{token}/attach", customer=made["customer"])["id"]
    assert club(f"POST {path}", default_payment_method=token)["default_payment_method"] == card
    resumed = club(f"POST {path}/resume", billing_cycle_anchor={"type": "now"})
    assert (resumed["status"], resumed["billing_cycle_anchor"]) == ("active", START + 3 * DAY)


def test_items_are_added_changed_and_deleted(club: Club) -> None:
    made = club.subscribe()
    of, [first] = {"subscription": made["id"]}, ids(made["items"])
    added = club("POST subscription_items", **of, price=club.large, expand=["price.product"])
    assert (added["price"]["product"]["id"], added["quantity"]) == (club.product, 1)
    path = f"subscription_items/{added['id']}"
    changed = club(f"POST {path}", quantity=3, metadata={"seat": "a"})
    assert changed == club(f"GET {path}") and changed["quantity"] == 3
    assert ids(club("GET subscription_items", **of)) == [first, added["id"]]
    assert ids(club("GET subscription_items", **of, starting_after=first)) == [added["id"]]
    whole = club(f"GET subscriptions/{made['id']}")
    assert (whole["plan"], whole["quantity"]) == (None, None)
    assert club.refusal(f"POST subscriptions/{made['id']}", quantity=2) == (400, "quantity")
    assert club.refusal(f"POST {path}", price=club.price(900, currency="eur"))[0] == 400

    assert club(f"DELETE {path}")["deleted"] is True
    for method in ("GET", "POST", "DELETE"):
        assert club.refusal(f"{method} {path}") == (404, "id")
    assert club.refusal(f"DELETE subscription_items/{first}")[0] == 400
    older = club(f"POST subscriptions/{made['id']}", plan=club.large, quantity=2, prorate=False)
    assert (ids(older["items"]), older["plan"]["id"], older["quantity"]) == ([first], club.large, 2)


def test_an_item_shows_its_price_as_it_is_now(club: Club) -> None:
    price = club.price(700)
    made = club.subscribe(items=[{"price": price}])
    club(f"POST prices/{price}", active=False, nickname="Early")
    [listed] = club("GET subscriptions", price=price)["data"]
    [nested] = club(f"GET customers/{made['customer']}", expand=["subscriptions"])["subscriptions"][
        "data"
    ]
    for shown in (club(f"GET subscriptions/{made['id']}"), listed, nested):
        assert (shown["items"]["data"][0]["price"]["active"], shown["plan"]["nickname"]) == (
            False,
            "Early",
        )


def test_lists_and_searches_filter(club: Club) -> None:
    customer = club.member()
    first = club.subscribe(customer, metadata={"team": customer})
    trial = club.subscribe(customer, items=[{"price": club.large}], trial_period_days=3)["id"]
    gone = club.subscribe(customer)["id"]
    ended = club(f"DELETE subscriptions/{gone}", cancellation_details={"feedback": "unused"})
    assert (ended["canceled_at"], ended["ended_at"]) == (START, START)
    assert ended["cancellation_details"]["feedback"] == "unused"

    def listed(**filters: Any) -> list[str]:
        return ids(club("GET subscriptions", customer=customer, **filters))

    assert listed() == ids(club(f"GET customers/{customer}/subscriptions")) == [trial, first["id"]]
    assert listed(status="all", limit=1, starting_after=gone) == [trial]
    assert listed(status="ended") == listed(status="canceled") == [gone]
    assert listed(plan=club.large) == listed(current_period_end={"lt": END}) == [trial]
    assert ids(club("GET subscriptions", test_clock=first["test_clock"])) == listed()
    assert ids(club("GET customers", test_clock=first["test_clock"])) == [customer]
    query = f"status:'active' AND metadata['team']:'{customer}'"
    assert ids(club("GET subscriptions/search", query=query)) == [first["id"]]
    assert ids(club(f"GET customers/{customer}", "2020-03-02")["subscriptions"]) == listed()


def test_older_addresses_are_below_the_own_customer(club: Club) -> None:
    customer, other = club.member(), club.member()
    made = club(f"POST customers/{customer}/subscriptions", plan=club.small)["id"]
    for method in ("GET", "POST", "DELETE"):
        assert club.refusal(f"{method} customers/{other}/subscriptions/{made}") == (404, "id")
    path = f"customers/{customer}/subscriptions/{made}"
    ending = club(f"POST {path}", cancel_at_period_end=True)
    assert (ending["cancel_at"], ending["canceled_at"], ending["ended_at"]) == (END, START, None)
    assert club(f"DELETE {path}")["status"] == "canceled"


def test_discounts_are_told_and_deleted(club: Club) -> None:
    coupon = club("POST coupons", amount_off=100, currency="usd", duration="forever")["id"]
    customer = club.member(coupon=coupon)
    own = club(f"GET customers/{customer}/discount")
    assert club(f"GET customers/{customer}")["discount"] == own
    made = club.subscribe(customer, discounts=[{"coupon": coupon}])
    for path, discount in {
        f"customers/{customer}": own["id"],
        f"subscriptions/{made['id']}": made["discounts"][0],
    }.items():
        deleted = club(f"DELETE {path}/discount")
        assert (deleted["id"], deleted["deleted"]) == (discount, True)
        assert club.refusal(f"DELETE {path}/discount")[0] == 404
    told = club.events("customer.discount.*", customer)
    assert [(it["type"].split(".")[2], it["data"]["object"]["subscription"]) for it in told] == [
        ("created", None),
        ("created", made["id"]),
        ("deleted", None),
        ("deleted", made["id"]),
    ]


def test_a_customer_has_a_balance_and_terms_for_its_invoices(club: Club) -> None:
    texts = {"footer": "Thanks", "custom_fields": [{"name": "Order", "value": "7"}]}
    customer = club.member(balance=-300, tax_exempt="exempt", invoice_settings=dict(texts))
    path = f"customers/{customer}"
    shown = club(f"GET {path}")
    assert (shown["balance"], shown["tax_exempt"]) == (-300, "exempt")
    assert texts.items() <= shown["invoice_settings"].items()
    made = club.subscribe(customer, expand=["latest_invoice"])
    assert (made["latest_invoice"]["amount_paid"], made["latest_invoice"]["footer"]) == (
        700,
        "Thanks",
    )
    refused = club.send("POST payment_methods/pm_card_chargeDeclined/attach", customer=customer)
    assert (refused.status, refused.error["code"]) == (402, "card_declined")
    token = "pm_card_chargeCustomerFail"
    club(f"POST payment_methods/{token}/attach", customer=customer)
    settings = {"default_payment_method": token, "custom_fields": ""}
    club(f"POST {path}", invoice_settings=settings, tax_exempt="")
    assert club.advance(made, END + DAY)["status"] == "past_due"
    shown = club(f"GET {path}")
    assert (shown["balance"], shown["delinquent"], shown["tax_exempt"]) == (0, True, "none")
    assert shown["invoice_settings"]["custom_fields"] is None


def test_a_key_sees_only_what_it_may_read(club: Club) -> None:
    made = club.subscribe()
    path, customer = f"subscriptions/{made['id']}", f"customers/{made['customer']}"
    reader, clerk = club.key("subscriptions:read"), club.key("customers:read")
    assert club(f"GET {path}", key=reader, expand=["items.data.price"]) == made
    for hidden in ("customer", "latest_invoice", "plan.product", "default_payment_method"):
        assert club.refusal(f"GET {path}", key=reader, expand=[hidden]) == (403, "expand")
    assert club.refusal(f"DELETE {path}", key=reader)[0] == 403
    for version in ("2020-03-02", BASIL):
        shown = club(f"GET {customer}", version, clerk, expand=["subscriptions", "test_clock"])
        assert "subscriptions" not in shown and shown["test_clock"] == made["test_clock"]
    assert club.refusal(f"GET {customer}/subscriptions", key=clerk)[0] == 403
    assert club(f"GET customers/{club.member()}/subscriptions", key=clerk)["data"] == []

    # Keys could ask for these before there were subscriptions.
    paths = ["subscriptions.data.latest_invoice", "discount.promotion_code"]
    shown = club(f"GET customers/{club.member()}", key=clerk, expand=paths)
    assert (shown["subscriptions"]["data"], shown["discount"]) == ([], None)
    till, paths = club.key("checkout_sessions:read"), ["data.subscription", "data.invoice"]
    assert club("GET checkout/sessions", key=till, expand=paths)["object"] == "list"


def test_bad_input_names_its_parameter_and_makes_nothing(club: Club) -> None:
    customer, small = club.member(), {"price": club.small}
    once = club("POST prices", product=club.product, currency="usd", unit_amount=5)["id"]
    cases: list[tuple[dict[str, Any], str]] = [
        ({"items": ""}, "items"),
        ({"items": [{"price": "nothing"}]}, "items[0][price]"),
        ({"items": [{"price": once}]}, "items[0]"),
        ({"items": [{"quantity": 1}]}, "items[0][price]"),
        ({"items": [small | {"quantity": -1}]}, "items[0][quantity]"),
        ({"items": [small | {"quantity": 2**63 - 1}]}, "items"),
        ({"items": [small, {"price": club.price(900, currency="eur")}]}, "items"),
        ({"items": [small, {"price": club.price(900, "year")}]}, "items"),
        ({"trial_end": START - 1}, "trial_end"),
        ({"trial_end": 2**63 - 1}, "trial_end"),
        ({"trial_end": END, "trial_period_days": 3}, "trial_end"),
        ({"billing_cycle_anchor": START - 1}, "billing_cycle_anchor"),
        ({"discounts": [{"coupon": "nothing"}]}, "coupon"),
        ({"payment_behavior": "pending_if_incomplete"}, "payment_behavior"),
        ({"collection_method": "send_invoice"}, "collection_method"),
        ({"payment_settings": {"payment_method_types": ["link"]}}, "payment_settings"),
    ]
    wrong = []
    for changes, param in cases:
        form = {"customer": customer, "items": [small]} | changes
        status, named = club.refusal("POST subscriptions", **form)
        if status != 400 or not (named or "").startswith(param):
            wrong.append((changes, status, named))
    assert wrong == []
    assert club("GET subscriptions", customer=customer, status="all")["data"] == []
    answer = club.send("POST subscriptions", customer=club.member(card=None), items=[small])
    assert (answer.status, answer.error["code"]) == (400, "resource_missing")
