"""Holds of payouts, the defaults for new merchants, and the commands of all controls."""

import json
from typing import Any

import pytest
import stripe
from support.console import join
from support.demo import Demo, run
from support.money import Merchant, advance, operate
from support.site import refused
from support.waiting import eventually

REASON = "a tip from the acquirer"


def control(shop: Merchant, *words: object) -> Any:
    return operate(shop.demo, "controls", *words, "--merchant", shop.id, "--reason", REASON)


def funded(demo: Demo, schedule: str) -> Merchant:
    shop = Merchant(demo, schedule)
    shop.pay(10_030, "bypassPending")
    eventually(lambda: shop.balance() == (0, 10_000))
    return shop


def payouts(shop: Merchant) -> list[tuple[int, str]]:
    return sorted((it.amount, it.status) for it in shop.payouts())


def test_a_hold_names_the_begun_order_and_keeps_the_rest(own_demo: Demo) -> None:
    shop = funded(own_demo, "manual")
    begun = shop.v1.payouts.create({"amount": 1000, "currency": "usd"})
    advance(own_demo, 1)
    shop.v1.payouts.create({"amount": 2000, "currency": "usd"})

    page = control(shop, "set", "hold")
    assert [(it["id"], it["status"]) for it in page["begun_orders"]] == [(begun.id, "in_transit")]
    assert [(it["control"], it["reason"]) for it in page["controls"]] == [("hold", REASON)]
    assert begun.id in operate(own_demo, "audit")["lines"][-1]["result"]
    with pytest.raises(stripe.InvalidRequestError) as held:
        shop.v1.payouts.create({"amount": 100, "currency": "usd"})
    assert held.value.code == "payouts_not_allowed"
    account = shop.v1.accounts.retrieve_current()
    assert not account.payouts_enabled
    seen = json.dumps(join(own_demo, shop.id).must("GET", "/audit")) + str(account)
    assert "acquirer" not in seen

    shop.plan("--schedule", "daily")
    advance(own_demo, 1)
    assert payouts(shop) == [(1000, "paid"), (2000, "pending")]
    assert [(it["amount"], it["reason"]) for it in shop.plan()["held_back"]] == [(9000, "review")]

    # The month's payout is made up for.
    shop.plan("--schedule", "monthly")
    assert control(shop, "lift", "hold")["controls"] == []
    eventually(lambda: (2000, "in_transit") in payouts(shop))
    advance(own_demo, 1)
    assert (7000, "in_transit") in payouts(shop)


def test_a_pending_payout_yields_to_a_later_reserve_or_debt(own_demo: Demo) -> None:
    shop, debtor = funded(own_demo, "daily"), funded(own_demo, "manual")
    shop.plan("--account", "DE89370400440532013000", "--holder", "Shop")
    debtor.v1.payouts.create({"amount": 10_000, "currency": "usd"})
    debtor.v1.refunds.create({"charge": debtor.v1.charges.list().data[0].id, "amount": 4000})
    advance(own_demo, 1)
    assert (payouts(debtor), sum(debtor.balance())) == ([(10_000, "canceled")], 6000)
    assert payouts(shop) == [(10_000, "pending")]

    control(shop, "set", "fixed-reserve", "--amount", "usd:3000")
    advance(own_demo, 2)
    eventually(lambda: payouts(shop) == [(7000, "in_transit"), (10_000, "canceled")])
    for payout in shop.payouts():
        assert sum(it.net for it in shop.transactions(payout=payout.id)) == payout.amount


def test_only_new_merchants_get_the_defaults(own_demo: Demo) -> None:
    default = ("rolling-reserve", "--defaults", "--reason", "new")
    before = Merchant(own_demo)
    operate(own_demo, "controls", "set", *default, "--basis-points", 1250, "--period", "90d")
    during = Merchant(own_demo)
    created = run("merchants", "create", "--name", "New", "--dir", own_demo.folder)
    assert operate(own_demo, "controls", "lift", *default)["controls"] == []
    assert "controls: rolling-reserve" in created.stdout
    shown = [
        [it["words"] for it in operate(own_demo, "controls", "show", "--merchant", id)["controls"]]
        for id in (before.id, during.id, Merchant(own_demo).id)
    ]
    assert shown == [[], ["12.5 % of sales is reserved for 90 days"], []]


def test_no_amount_is_dropped_and_an_idle_lift_says_so(own_demo: Demo) -> None:
    shop = Merchant(own_demo)
    page = control(shop, "set", "fixed-reserve", "--amount", "usd:5000", "--amount", "eur:100")
    assert all(it in page["controls"][0]["words"] for it in ("$50.00", "€1.00"))
    lift = ("controls", "lift", "pause", "--merchant", shop.id, "--reason", REASON)
    assert "no pause is set" in run(*lift, "--dir", own_demo.folder).stdout


def test_wrong_terms_are_refused_with_their_remedy(own_demo: Demo) -> None:
    shop = Merchant(own_demo)
    at = ("--merchant", shop.id, "--dir", own_demo.folder)
    for words, said in [
        ("freeze", "one of hold, pause"),
        ("hold --period 3d", "hold takes only"),
        ("hold --defaults", "either --merchant or --defaults"),
        ("delay", "needs a period, of 1 to 540 days"),
        ("daily-volume --amount usd:1 --amount eur:2", "needs one amount"),
        ("delay --period 36h", "in steps of 1d"),
        ("rolling-reserve --period 9d --basis-points 10001", "1 to 10000 basis points"),
        ("fixed-reserve --amount usd:1,usd:2", "one for each currency"),
        ("fixed-reserve --amount isk:150", "multiples of 100"),
        ("daily-volume --amount 500", "usd:50000 for $500.00"),
        ("daily-volume --amount usd:" + "9" * 30, "usd:50000 for $500.00"),
    ]:
        assert said in refused(64, "controls", "set", *words.split(), "--reason", "a", *at)
    assert "give the reason" in refused(64, "controls", "set", "hold", "--reason", " ", *at)
    assert operate(own_demo, "controls", "show", "--merchant", shop.id)["controls"] == []
