"""An issuer's advice on retries, from the acquirer's answer to the API and to renewals."""

import pytest
from support.advice import advised_amount, check_advice
from support.collection import Member
from support.demo import Demo
from support.money import Merchant


@pytest.fixture(scope="module")
def shop(demo: Demo) -> Merchant:
    return Merchant(demo)


def test_a_decline_has_the_issuers_advice(shop: Merchant) -> None:
    check_advice(shop.v1, "usd")


@pytest.mark.parametrize(
    ("code", "counts"), [("02", [1, 2, 2]), ("27", [1, 1, 2]), ("03", [1, 1, 1])]
)
def test_a_renewal_is_retried_as_advised(shop: Merchant, code: str, counts: list[int]) -> None:
    """The first retry is due after three days; code 27 asks for four."""
    v1, member = shop.v1, Member(shop.v1, "mastercard")
    price = {"currency": "usd", "unit_amount": advised_amount(code)}
    price |= {"recurring": {"interval": "month"}, "product_data": {"name": "Fleet"}}
    member.price = v1.prices.create(price).id
    member.subscribe(trial_period_days=1)
    for days, count in zip((1, 3, 1), counts, strict=True):
        assert member.renew(days).status == "open"
        charges = v1.charges.list({"customer": member.id}).data
        assert [it.outcome.network_advice_code for it in charges] == [code] * count
