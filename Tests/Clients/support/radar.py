"""Payments under a merchant's fraud rules."""

import re
from typing import Any

import stripe

from support.demo import run
from support.money import Merchant, operate
from support.paths import ROOT

TEST_CARDS = ROOT / "Sources/Core/Payments/Instruments/TestCards.swift"
# 24 different cards: the ends of their tokens, and their numbers.
COUNTRY_TABLE = TEST_CARDS.read_text().partition("static let countries")[2]
COUNTRIES, NUMBERS = zip(
    *re.findall(r'\("([a-z]{2})", "(\d{16})"\)', COUNTRY_TABLE)[1:25], strict=True
)


def attempt(shop: Merchant, amount: int, card: str = "visa", **changes: Any) -> stripe.Charge:
    """The charge of a payment, also of one that has failed."""
    try:
        charge = shop.pay(amount, card, **changes).latest_charge
    except stripe.CardError as error:
        charge = error.error.charge
    return shop.v1.charges.retrieve(charge, {"expand": ["outcome.rule"]})


def rules(shop: Merchant, *arguments: object) -> Any:
    return operate(shop.demo, "rules", *arguments, "--key", shop.key)


def explain(shop: Merchant, subject: str) -> str:
    done = run("payments", "explain", subject, "--dir", shop.demo.folder)
    assert done.returncode == 0, done.stderr
    return done.stdout
