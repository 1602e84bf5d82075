"""Live mode at the simulated processors, with and without clearance for card numbers."""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

import pytest
import stripe
from support.customer import RETURN, act
from support.processors import ACCOUNTS, KINDS, Processor, running_processor
from support.site import Site, SiteCluster, must
from support.waiting import eventually

# Invented: live mode rejects the published test numbers.
CARD = {"number": "4000001234567899", "exp_month": "12", "exp_year": "2034", "cvc": "123"}
SALE = {"currency": "eur", "confirm": True, "return_url": RETURN}
WITH_CARD = {**SALE, "payment_method_data": {"type": "card", "card": CARD}}


@contextmanager
def live_shop(site: Site, kind: str, is_cleared: bool) -> Iterator[tuple[Any, Processor]]:
    """The payment intents of a live key, whose only link is the processor."""
    account = ACCOUNTS[kind] | {"live": True, "card_numbers": is_cleared}
    account["api_key"] = account["api_key"].replace("_test_", "_live_")
    with running_processor(kind, site.folder / kind, [account]) as processor:
        link = {"name": kind, "kind": kind, "mode": "live", "address": processor.base}
        link["card_numbers"] = str(is_cleared).lower()
        cluster = SiteCluster(site, links=[link], banks=None, merchants=[]).start()
        processor.set_accounts([account | {"notice_urls": [f"{cluster.base}/notices/{kind}"]}])
        lines = [f"{name}={account[name]}" for name in ("api_key", "notice_secret")]
        lines += [f"account={account['name']}"] if kind == "adyen" else []
        (site.folder / "secrets").write_text("\n".join(lines))
        must("links", "credentials", "set", kind, "--file", site.folder / "secrets", *cluster.asked)
        merchant = must("merchants", "create", "--name", "Shop", *cluster.asked)["merchant"]["id"]
        cluster.key = must("keys", "create", merchant, "--live", *cluster.asked)["secret_key"]
        yield cluster.v1.payment_intents, processor


def assert_charged(intents: Any, payment: stripe.PaymentIntent, processor: Processor) -> None:
    eventually(lambda: intents.retrieve(payment.id).status == "succeeded")
    story = [("hold", payment.amount), ("capture", payment.amount)]
    eventually(lambda: processor.story(payment.amount) == story)


@pytest.mark.long
@pytest.mark.parametrize("kind", KINDS)
def test_a_cleared_account_takes_cards_and_challenges(site: Site, kind: str) -> None:
    with live_shop(site, kind, is_cleared=True) as (intents, processor):
        sale = intents.create({**WITH_CARD, "amount": 1100})
        assert sale.livemode
        assert_charged(intents, sale, processor)

        options = {"card": {"request_three_d_secure": "challenge"}}
        asked = intents.create({**WITH_CARD, "amount": 1200, "payment_method_options": options})
        assert asked.next_action.redirect_to_url.url.startswith(processor.base)
        assert act(asked, result="pass") == "succeeded"
        assert_charged(intents, asked, processor)


@pytest.mark.parametrize("kind", KINDS)
def test_another_account_takes_payments_only_on_the_processors_page(site: Site, kind: str) -> None:
    with live_shop(site, kind, is_cleared=False) as (intents, processor):
        with pytest.raises(stripe.InvalidRequestError, match="processor_page"):
            intents.create({**WITH_CARD, "amount": 1300})
        assert processor.lines() == []

        method = {"type": "processor_page"}
        payment = intents.create({**SALE, "amount": 1400, "payment_method_data": method})
        assert act(payment, result="pay", **CARD) in ("succeeded", "pending")
        assert_charged(intents, payment, processor)

        saving = {"payment_method_data": method, "setup_future_usage": "off_session"}
        first = intents.create({**SALE, "amount": 1500, **saving})
        assert act(first, result="pay", **CARD) in ("succeeded", "pending")
        assert_charged(intents, first, processor)
        saved = {**SALE, "payment_method": first.payment_method}
        later = intents.create({**saved, "amount": 1600, "off_session": True})
        assert_charged(intents, later, processor)
        options = {"card": {"request_three_d_secure": "challenge"}}
        asked = intents.create({**saved, "amount": 1700, "payment_method_options": options})
        assert act(asked, result="pass") == "succeeded"
        assert_charged(intents, asked, processor)
