"""What a cluster tells before it has a model: the anomaly score, countries and the page's entry."""

import random
import re
from pathlib import Path
from typing import Any

import pytest
import stripe
from playwright.sync_api import Browser
from support import cards, checkout
from support.browser import visitor
from support.console import join
from support.demo import Demo, run
from support.money import Merchant, operate


@pytest.fixture
def shop(demo: Demo) -> Merchant:
    return Merchant(demo)


def charge(shop: Merchant, amount: int, card: str = "visa", **changes: Any) -> Any:
    try:
        made = shop.pay(amount, card, **changes).latest_charge
    except stripe.CardError as error:
        made = error.error.charge
    return shop.v1.charges.retrieve(made)


def explain(shop: Merchant, subject: str) -> str:
    done = run("payments", "explain", subject, "--dir", shop.demo.folder)
    assert done.returncode == 0, done.stderr
    return done.stdout


def features(shop: Merchant, session: str) -> dict[str, str]:
    payment = shop.v1.checkout.sessions.retrieve(session).payment_intent
    return dict(re.findall(r"(\w+)=(\w+)", explain(shop, payment)))


def test_an_unusual_payment_is_scored_and_only_a_rule_acts_on_it(shop: Merchant) -> None:
    operate(shop.demo, "rules", "add", "Block if :risk_score: > 10", "--key", shop.key)
    usual = [charge(shop, 2000 + 10 * number).outcome.anomaly_score for number in range(6)]
    assert usual[0] == 0 and max(usual) < 20
    large = charge(shop, 90_000)
    score = large.outcome.anomaly_score
    assert score >= 80 and (large.outcome.type, large.review) == ("authorized", None)
    assert f"anomaly score {score}" in explain(shop, large.id)
    shown = join(shop.demo, shop.id).must("GET", f"/payment_risk/{large.payment_intent}")
    assert shown["decision"]["anomaly_score"] == score

    operate(shop.demo, "rules", "add", "Review if :anomaly_score: >= 80", "--key", shop.key)
    assert charge(shop, 2000).outcome.type == "authorized"
    assert charge(shop, 90_000).outcome.type == "manual_review"


def test_a_model_learns_that_fraud_differs_by_country(shop: Merchant, tmp_path: Path) -> None:
    chance = random.Random(1)
    lines = ["TX_DATETIME,CUSTOMER_ID,TERMINAL_ID,TX_AMOUNT,TX_FRAUD,CARD_COUNTRY,SHIPPING_COUNTRY"]
    for _ in range(2000):
        card, to = chance.choices(["US", "BR", "DE", "JP", "NZ"], k=2)
        lines.append(f"2026-01-01,,,20.00,{card == 'NZ' and to != card:d},{card},{to}")
    (tmp_path / "payments.csv").write_text("\n".join(lines))
    operate(shop.demo, "risk", "train", tmp_path / "payments.csv", "--to", tmp_path / "model")
    operate(shop.demo, "risk", "install", tmp_path / "model", "--champion")

    def sent(card: str, to: str) -> Any:
        shipping = {"name": "Ada", "address": {"line1": "1 Main Street", "country": to}}
        return charge(shop, 2000, card, shipping=shipping)

    try:
        assert sent("nz", "NZ").paid and sent("de", "US").paid
        blocked = sent("nz", "US")
        assert blocked.outcome.type == "blocked"
        assert "card_place=NZ shipping_abroad=2" in explain(shop, blocked.id)
    finally:
        operate(shop.demo, "risk", "rollback")


@pytest.mark.long
def test_pasting_and_filling_in_are_no_fast_typing(shop: Merchant, browser: Browser) -> None:
    session = checkout.new_session(shop.v1, 1500)
    with visitor(browser) as page:
        page.goto(session.url)
        checkout.fill(page)
        checkout.fill(page)
        for keys in ("Control+a", "Control+x", "Control+v"):
            page.press("#number", keys)
        page.click("#pay")
        checkout.persist(page)
    found = features(shop, session.id)
    assert (found["fields_pasted"], found["fields_filled"]) == ("1", "10")
    assert "robot_likeness" not in found


def test_a_recording_of_a_hand_shows_with_its_second_card(shop: Merchant) -> None:
    hand = "80,90,110,120,120,140,160,180,190,210,240,290,330,410,800;;0,0"
    for number, repeats in [(cards.VISA, "0"), (cards.VISA, "0"), (cards.MASTERCARD, "1")]:
        session = checkout.new_session(shop.v1, 1500)
        checkout.send_form(session.url, number, rhythm=hand)
        found = features(shop, session.id)
        assert (found["robot_likeness"], found["trace_repeats"]) == ("0", repeats)
