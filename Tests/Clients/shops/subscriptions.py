"""billing-e2e and dj-stripe as their makers ship them, with subscriptions. See `test_shops.py`."""

from cases import finish, start
from support.money import Merchant


def test_the_scenarios_of_billing_e2e_pass(own_demo):
    assert finish(start("billing_e2e", Merchant(own_demo), "run")) == {
        "Cancellation at period end": True,
        "Card problems at signup": True,
        "Failed renewal": True,
        "Plan change with proration": True,
        "Renewal": True,
    }


def test_djstripe_follows_a_subscription_to_its_end(own_demo):
    paid = [["paid", 0], ["paid", 1350], ["paid", 1350]]
    assert finish(start("djstripe", Merchant(own_demo), "subscribe")) == [
        ["trialing", paid[:1]],
        ["active", paid[:2]],
        ["active", paid],
        ["past_due", [*paid, ["open", 1350]]],
        ["canceled", [*paid, ["open", 1350]]],
    ]
