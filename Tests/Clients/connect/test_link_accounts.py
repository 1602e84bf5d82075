"""A credential belongs to one account at its processor."""

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from support.customer import RETURN, act
from support.demo import run
from support.processor_pages import ENTRIES
from support.processors import KINDS, ProcessorDemo, running_demo
from support.site import must
from support.stripe_account import StripeAccount
from support.waiting import eventually

pytestmark = pytest.mark.long


class Link:
    """A demo's only link, whose processor has a second account."""

    def __init__(self, demo: ProcessorDemo):
        self.demo, self.api = demo, StripeAccount(demo.base, demo.key)
        [self.processor] = demo.processors
        [self.own] = self.processor.accounts
        self.other = self.own | {"name": "acct_other", "api_key": self.own["api_key"] + "2"}
        self.processor.set_accounts([self.own, self.other])

    def set(self, account: dict[str, Any], *flags: str, code: int = 0) -> str:
        """The command's warnings or error."""
        file = self.demo.folder.parent / "secrets"
        lines = [f"{name}={account[name]}" for name in ("api_key", "notice_secret")]
        lines += [f"account={account['name']}"] if self.processor.kind == "adyen" else []
        file.write_text("\n".join(lines))
        where = [self.processor.id, "--file", file, "--dir", self.demo.folder]
        done = run("links", "credentials", "set", *where, *flags)
        assert done.returncode == code, done.stderr
        return done.stderr

    def listed(self) -> dict[str, Any]:
        return must("links", "credentials", "list", "--dir", self.demo.folder)["credentials"][0]

    def open_page(self) -> Any:
        terms: Any = {"amount": 900, "currency": "usd", "confirm": True, "return_url": RETURN}
        terms |= {"payment_method_data": {"type": "processor_page"}}
        terms |= {"customer": self.api.post("customers")["id"], "setup_future_usage": "off_session"}
        return self.demo.client.v1.payment_intents.create(terms)

    def subscribe(self, page: Any) -> str:
        """The path of a yearly subscription with the card that the page saves."""
        act(page, **ENTRIES, result="pay")
        [card] = eventually(lambda: self.api.all(f"customers/{page.customer}/payment_methods"))
        yearly = {"recurring": {"interval": "year"}, "product_data": {"name": "Tea"}}
        price = self.api.post("prices", currency="usd", unit_amount=700, **yearly)
        terms = {"customer": page.customer, "default_payment_method": card["id"]}
        made = self.api.post(
            "subscriptions", items=[{"price": price["id"]}], trial_period_days=1, **terms
        )
        return f"subscriptions/{made['id']}"

    def advance(self, subscription: str, time: str, status: str) -> dict[str, Any]:
        """The latest invoice, once the subscription has this status."""
        self.demo.tell("clock", "advance", time)
        eventually(lambda: self.api.get(subscription)["status"] == status, what=status)
        return self.api.get(f"invoices/{self.api.get(subscription)['latest_invoice']}")


@pytest.fixture(params=KINDS)
def link(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[Link]:
    with running_demo(ProcessorDemo(tmp_path / "demo", f"{request.param}:page")) as demo:
        yield Link(demo)


def test_another_accounts_key_is_refused_and_cancels_nothing(link: Link) -> None:
    link.set(link.other)
    link.set(link.own)
    assert link.listed()["processor_account"] == link.own["name"]
    page = link.open_page()
    assert "open payments depend" in link.set(link.other, code=64)
    subscription = link.subscribe(page)
    link.demo.tell("links", "credentials", "remove", link.processor.id)
    assert "saved cards depend" in link.set(link.other, code=64)

    link.set(link.other, "--other-account")
    invoice = link.advance(subscription, "2d", "past_due")
    assert invoice["attempt_count"] == 0
    assert invoice["collection_error"]["code"] == "payment_method_not_available"
    assert "or cancel the subscription" in invoice["collection_error"]["message"]
    # The timed retries end, and the next leader has to find the invoice.
    path = f"invoices/{invoice['id']}"
    link.demo.tell("clock", "advance", "29d")
    eventually(lambda: len(link.api.all("events", type="invoice.payment_failed")) == 2)
    assert link.api.get(path)["next_payment_attempt"] is None
    if link.processor.kind == "stripe":
        link.demo.restart_node()
    link.set(link.own, "--other-account")

    def is_paid() -> bool:
        link.demo.tell("clock", "advance", "1m")
        return link.api.get(path)["amount_paid"] == 700

    eventually(is_paid)
    # The month without a batch is a break, which the next day's batch ends.
    link.demo.tell("clock", "advance", "1d")
    eventually(lambda: link.demo.reconcile().returncode == 0)


@pytest.mark.parametrize("link", ["stripe"], indirect=True)
def test_a_key_tells_its_account_at_its_next_use(link: Link) -> None:
    subscription = link.subscribe(link.open_page())
    link.processor.await_notices()
    late = link.other | {"api_key": "sk_test_late"}
    assert "has not told this key's account" in link.set(late)
    link.processor.set_accounts([link.own, late])
    run("links", "check", link.processor.id, "--timeout", "0s", "--dir", link.demo.folder)
    eventually(lambda: link.listed().get("key_account") == "acct_other")
    assert "refused: the key is of acct_other" in link.demo.tell("links", "credentials", "list")

    # Back in its own account, a missing card is the subscriber's failure.
    link.set(late, "--other-account")
    link.set(link.own, "--other-account")
    link.processor.control("notices never")
    link.processor.control("remove-card")
    assert link.advance(subscription, "2d", "past_due")["attempt_count"] == 1
