"""A merchant's risk thresholds, their preview, and the warning about blocked renewals."""

from contextlib import suppress
from typing import Any

import pytest
import requests
import stripe
from support.counters import growth
from support.demo import Demo
from support.money import Merchant, operate


@pytest.fixture
def shop(demo: Demo) -> Merchant:
    return Merchant(demo)


def rules(shop: Merchant, *arguments: object) -> Any:
    return operate(shop.demo, "rules", *arguments, "--key", shop.key)


def post(shop: Merchant, path: str, **form: object) -> Any:
    url = f"{shop.demo.base}/v1/radar/{path}"
    return requests.post(url, form, auth=(shop.key, ""), timeout=30).json()


def column(preview: Any, name: str) -> dict[str, tuple[int, int]]:
    sums = {f"{it['currency']} {it['action']}": it[name] for it in preview["totals"]}
    return {key: (it["count"], it["amount"]) for key, it in sums.items() if it["count"]}


def test_a_preview_says_what_the_thresholds_then_do(shop: Merchant) -> None:
    def trade() -> None:
        names = ["visa", "riskLevelElevated", "riskLevelHighest", "radarBlock", "cvcCheckFail"]
        for place, card in enumerate(names):
            with suppress(stripe.CardError):
                shop.pay(1000 << place, card)

    rules(shop, "add", "Block if :cvc_check: = 'fail'")
    trade()
    scores = ["--review", "80", "--block", "100"]
    before = rules(shop, "thresholds", *scores, "--preview")
    was = {"usd allowed": (1, 1000), "usd reviewed": (1, 2000), "usd blocked": (3, 28_000)}
    will = {"usd allowed": (2, 3000), "usd reviewed": (1, 4000), "usd blocked": (2, 24_000)}
    assert (column(before, "actual"), column(before, "proposed")) == (was, will)
    assert column(before, "succeeded") == {"usd allowed": (2, 3000)}
    assert column(rules(shop, "thresholds", "--preview"), "proposed") == was

    assert "No risk model" in rules(shop, "thresholds", *scores)["warnings"][0]
    # So many rules make pages of five payments.
    idle = {f"rules[{it}]": f"Review if ::order:: = {it}" for it in range(1, 200)}
    post(shop, "rules/replace", **{"rules[0]": "Block if :cvc_check: = 'fail'"}, **idle)
    trade()
    both = {key: (was[key][0] + it[0], was[key][1] + it[1]) for key, it in will.items()}
    assert column(rules(shop, "thresholds", "--preview"), "actual") == both
    assert rules(Merchant(shop.demo), "thresholds")["block_score"] == 75


def test_a_preview_keeps_currencies_and_fraud_apart(shop: Merchant) -> None:
    shop.pay(700, currency="eur")
    fraud = shop.pay(900)
    shop.v1.charges.update(fraud.latest_charge, {"fraud_details": {"user_report": "fraudulent"}})
    rules(shop, "add", "Request 3D Secure if :amount_in_usd: > 5")
    scores = {"review_score": 65, "block_score": 75}
    whole = post(shop, "thresholds/preview", **scores)
    assert column(whole, "fraudulent") == {"usd challenged": (1, 900)}
    older = post(shop, "thresholds/preview", **scores, starting_after=fraud.id)
    assert column(whole, "succeeded") == column(older, "actual") == {"eur allowed": (1, 700)}


def test_blocks_challenges_and_reviews_are_counted(shop: Merchant) -> None:
    def counts() -> list[float]:
        name, outcomes = "sunny_screening_actions_total", ("blocked", "challenged", "reviewed")
        actions = [shop.demo.metric(name, outcome=it) for it in outcomes]
        return [shop.demo.metric("sunny_screenings_total"), *actions]

    def trade() -> None:
        for card in ("visa", "riskLevelElevated", "riskLevelHighest", "cvcCheckFail"):
            with suppress(stripe.CardError):
                shop.pay(1000, card)
        assert shop.pay(9000, return_url="https://shop.example").status == "requires_action"

    post(shop, "rules", rule="Block if :cvc_check: = 'fail'")
    post(shop, "rules", rule="Request 3D Secure if :amount_in_usd: > 50")
    assert growth(counts, trade) == [5, 2, 1, 1]


def test_wrong_thresholds_are_refused(shop: Merchant) -> None:
    for review, block, wrong in [(0, 75, "review"), (76, 75, "review"), (1, 101, "block")]:
        for path in ("thresholds", "thresholds/preview"):
            error = post(shop, path, review_score=review, block_score=block)["error"]
            assert error["param"] == f"{wrong}_score"
    assert post(shop, "thresholds", review_score=5)["error"]["param"] == "block_score"


def test_a_rule_that_would_block_renewals_is_saved_with_a_warning(shop: Merchant) -> None:
    plan = {"recurring": {"interval": "month"}, "product_data": {"name": "Tea"}}
    price = shop.v1.prices.create({"currency": "usd", "unit_amount": 6000, **plan}).id
    customer = shop.v1.customers.create({"source": "tok_visa"}).id
    shop.v1.subscriptions.create({"customer": customer, "items": [{"price": price}]})
    shop.pay(9000)
    for rule, warns in [
        ("Block if :cvc_check: != 'pass'", True),
        ("Review if :cvc_check: != 'pass'", False),
        (f"Block if :customer: = '{customer}'", True),
        ("Block if :amount_in_usd: > 50", True),
        ("Block if :amount_in_usd: > 70", False),
        ("Block if not :is_off_session: and (:amount_in_usd: > 50)", False),
    ]:
        for path in ("rules/test", "rules"):
            assert ("block renewals" in str(post(shop, path, rule=rule)["warnings"])) == warns, rule
