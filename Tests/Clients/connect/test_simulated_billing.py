"""The billing of the simulated Stripe, held to Stripe's SDK, description and recordings."""

import json
import os
import time
from collections.abc import Iterator
from datetime import UTC, datetime
from itertools import pairwise
from pathlib import Path
from typing import Any

import pytest
from support import sdk_parameters, sdk_types
from support.hooks import hook_server
from support.processors import ACCOUNTS, Processor, running_processor
from support.stripe_account import STATES, StripeAccount
from support.waiting import eventually

DAY = 86_400
PREVIEW = "invoices/create_preview"
LISTS = ("customers", "products", "prices", "plans", "coupons", "promotion_codes", "tax_rates")


@pytest.fixture(scope="module")
def processor(module_path: Path) -> Iterator[Processor]:
    with running_processor("stripe", module_path / "billing") as running:
        yield running
        for one in running.traffic():
            if one.direction == "notice":
                assert sdk_types.faults(json.loads(one.request)) == []
            elif one.status == 200:
                assert sdk_types.faults(json.loads(one.response or "")) == [], one.target
                assert sdk_parameters.faults(one.method, one.target, one.request) == []


@pytest.fixture
def account(processor: Processor) -> StripeAccount:
    return StripeAccount(processor.base)


def move_clock(processor: Processor, to: int) -> None:
    draft = processor.journal.with_name("clock.new")
    draft.write_text(str((to - int(time.time())) * 1000))
    draft.replace(draft.with_name("clock"))
    account = StripeAccount(processor.base)
    eventually(lambda: account.post("products", name="Time")["created"] >= to, what="the clock")


def objects(value: Any) -> Iterator[dict[str, Any]]:
    if isinstance(value, dict) and "id" in value and "object" in value:
        yield value
    if isinstance(value, dict | list):
        for inner in value.values() if isinstance(value, dict) else value:
            yield from objects(inner)


def test_an_account_has_every_state_and_the_members_that_stripe_has(account: StripeAccount) -> None:
    made = account.fill(14)
    assert {one["status"] for one in made} == set(STATES) - {"ending"}
    totals = [account.get(f"invoices/{one['latest_invoice']}")["total"] for one in made[9:]]
    assert totals == [1350, 1300, 1613, 2700, 1500]
    customer = made[13]["customer"]
    account.post("invoiceitems", customer=customer, amount=300, currency="usd")
    mandate = account.get(f"mandates/{account.add_debit(customer)['mandate']}")
    methods = account.all(f"customers/{customer}/payment_methods")
    assert [one["type"] for one in methods] == ["sepa_debit", "card"]
    assert mandate["payment_method"] == methods[0]["id"]
    shown = [
        *(account.all(path) for path in (*LISTS, "invoiceitems")),
        account.all("subscriptions", status="all", expand=["data.discounts.source.coupon"]),
        account.all("invoices", expand=["data.payments"]),
        account.get(f"customers/{customer}", expand=["subscriptions"]),
        account.all(f"customers/{customer}/balance_transactions"),
    ]
    ours = {one["object"]: set(one) for one in objects(shown)}
    assert len(ours) == 15
    if "SUNNY_OUTSIDE_DATA" not in os.environ:
        return
    folder = Path(os.environ["SUNNY_OUTSIDE_DATA"]) / "billing"
    schemas = json.loads(next(folder.glob("*.json")).read_text())["components"]["schemas"]
    recorded: dict[str, list[set[str]]] = {}
    for file in folder.glob("recorded/*.json"):
        for exchange in json.loads(file.read_text()):
            for one in objects(exchange["answer"]) if exchange["version"] > "2025-09" else ():
                recorded.setdefault(one["object"], []).append(set(one))
    for kind, names in ours.items():
        known = set(schemas[kind]["properties"]).union(*recorded.get(kind, []))
        # The SDK's version is later than the description's.
        known |= set(sdk_types.members(sdk_types.class_of(kind)))
        assert names <= known | {"trial_period_days"}, kind
    for kind in ("customer", "price", "plan", "coupon", "discount", "subscription"):
        assert set.intersection(*recorded[kind]) <= ours[kind], kind


def test_an_endpoint_gets_its_events_while_it_is_enabled(
    processor: Processor, account: StripeAccount
) -> None:
    one = account.subscribe()
    path = f"subscriptions/{one['id']}"
    with hook_server() as hooks:
        types = ["customer.subscription.updated", "customer.subscription.deleted"]
        endpoint = account.post("webhook_endpoints", url=hooks.url, enabled_events=types)
        own = f"webhook_endpoints/{endpoint['id']}"
        assert "secret" not in account.get(own)
        account.post(path, cancel_at_period_end=True, metadata={"mark": "1"})
        eventually(lambda: hooks.received, what="the event")
        account.post(own, disabled=True)
        assert account.post(path, metadata={"mark": ""})["metadata"] == {}
        account.post(own, disabled=False)
        account.call("DELETE", path)
        eventually(lambda: hooks.types(endpoint["secret"]) == types, what="the second event")
        account.call("DELETE", own)
    assert json.loads(hooks.received[0][1])["data"]["previous_attributes"] == {
        "cancel_at": None,
        "cancel_at_period_end": False,
        "canceled_at": None,
        "cancellation_details": {"reason": None},
        "metadata": {"mark": None},
    }
    error = account.send("POST", path, cancel_at_period_end=False).error
    assert error["code"] == "invalid_canceled_subscription_fields"


def test_months_are_billed_from_the_anchor_and_survive_a_kill(tmp_path: Path) -> None:
    def day(month: int, number: int) -> int:
        return int(datetime(datetime.now(UTC).year + 2, month, number, tzinfo=UTC).timestamp())

    with running_processor("stripe", tmp_path) as processor:
        account = StripeAccount(processor.base)
        move_clock(processor, day(3, 31))
        made = account.fill(14)
        previews = {
            one["id"]: account.post(PREVIEW, subscription=one["id"]) for one in made[:2] + made[9:]
        }
        move_clock(processor, day(7, 2))
        for name, preview in previews.items():
            renewal = account.all("invoices", subscription=name)[-2]
            for member in ("created", "total", "amount_due", "ending_balance"):
                assert preview[member] == renewal[member], member
        invoices = account.all("invoices")
    with running_processor("stripe", tmp_path) as processor:
        account = StripeAccount(processor.base)
        assert account.all("invoices") == invoices
        periods = account.periods(made[0]["id"])
        assert [start - start % DAY for start, _ in periods] == [
            *(day(3, 31), day(4, 30), day(5, 31), day(6, 30))
        ]
        assert all(one[1] == following[0] for one, following in pairwise(periods))
        now = [account.get(f"subscriptions/{one['id']}") for one in made[:9]]
        assert [one["status"] for one in now] == [
            *("active", "active", "canceled", "unpaid", "unpaid", "paused", "canceled"),
            *("incomplete_expired", "incomplete_expired"),
        ]
        assert account.periods(now[2]["id"]) == [(now[2]["created"], now[2]["ended_at"])]

        def paid(one: dict[str, Any]) -> list[int]:
            return [it["amount_paid"] for it in account.all("invoices", subscription=one["id"])]

        assert paid(made[9]) == [1500, 1500, 1350, 1350]
        assert paid(made[13]) == [1500, 1500, 800, 1500]
        taken = sum(line.amount for line in processor.lines() if line.kind == "capture")
        assert taken == sum(one["amount_paid"] for one in invoices)


def test_a_subscriber_keeps_a_plan_whose_id_is_used_again(account: StripeAccount) -> None:
    plan = {"id": "old", "currency": "usd", "interval": "month", "product": {"name": "Old"}}
    account.post("plans", amount=500, **plan)
    one = account.subscribe(items=[{"price": "old"}])
    account.call("DELETE", "plans/old")
    account.post("plans", amount=1200, **plan)
    account.post("prices/old", nickname="New")
    account.post("invoiceitems", customer=one["customer"], amount=30, currency="usd")
    for _ in range(2):
        assert account.post(PREVIEW, subscription=one["id"])["total"] == 530
    assert len(account.all("invoices", customer=one["customer"])) == 1
    for state in ("ending", "canceled", "paused"):
        answer = account.send("POST", PREVIEW, subscription=account.subscribe(state)["id"])
        assert answer.json["error"]["code"] == "invoice_upcoming_none"


def test_the_things_that_stay_in_a_move_have_stripes_forms(account: StripeAccount) -> None:
    one = account.subscribe(customer=account.new_customer("in")["id"])
    assert one["status"] == "active"
    payer = {"customer": one["customer"]}
    account.post("billing/meter_events", event_name="calls", payload={"value": 2})
    schedule = account.post("subscription_schedules", from_subscription=one["id"])
    assert account.post(f"subscription_schedules/{schedule['id']}/release")["status"] == "released"
    note = account.post("credit_notes", invoice=one["latest_invoice"], amount=100)
    assert account.all("credit_notes", **payer) == [note]
    account.post("payment_methods/pm_usBankAccount/attach", **payer)
    sale = {"amount": 700, "currency": "usd", "confirm": True, "off_session": True, **payer}
    assert {
        it["type"]: account.send("POST", "payment_intents", payment_method=it["id"], **sale).status
        for it in account.all("payment_methods", **payer)
    } == {"us_bank_account": 200, "card": 402}


def test_an_account_has_settings_and_loses_its_events(tmp_path: Path) -> None:
    settings = {
        "managed_payments": True,
        "restricted_keys": {"rk_test_a": ["account", "customers:write"]},
        "differences": [
            {"call": "POST /v1/customers", "if": "name=Bob", "status": 400, "body": {}},
            {"call": "GET /customers/*", "member": "invoice_settings.footer", "value": 7},
        ],
    }
    slow = {**ACCOUNTS["stripe"], "name": "acct_slow", "api_key": "sk_test_b", "endpoint_rate": 1}
    with running_processor("stripe", tmp_path, [ACCOUNTS["stripe"] | settings, slow]) as processor:
        account = StripeAccount(processor.base)
        page = {"mode": "setup", "currency": "usd", "success_url": "https://shop.example"}
        assert account.send("POST", "checkout/sessions", **page).status == 400
        account.post("checkout/sessions", managed_payments={"enabled": False}, **page)
        hook = {"url": f"{processor.base}/hook", "enabled_events": ["sku.created"]}
        assert account.send("POST", "webhook_endpoints", **hook).status == 400
        account.post("webhook_endpoints", simulated={"past": True}, **hook)
        assert account.send("POST", "customers", name="Bob").status == 400
        made = account.send("POST", "customers", name="Ada")
        path = f"customers/{made.json['id']}"
        restricted, other = (StripeAccount(processor.base, it) for it in ("rk_test_a", "sk_test_b"))
        assert restricted.get(path)["invoice_settings"]["footer"] == 7
        assert (
            restricted.send("POST", path).status == restricted.send("GET", "account").status == 403
        )
        assert other.send("GET", path).status == 404
        eventually(lambda: 429 in [other.send("GET", path).status for _ in range(2)])
        assert other.get("account")["id"] == "acct_slow"
        (event,) = account.all("events", type="customer.*")
        assert event["request"]["id"] == made.headers["request-id"]
        move_clock(processor, event["created"] + 31 * DAY)
        assert account.all("events", type="customer.*") == []
        assert account.send("GET", f"events/{event['id']}").status == 404
