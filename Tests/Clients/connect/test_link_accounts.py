"""A credential belongs to one account at its processor."""

from collections.abc import Iterator
from pathlib import Path

import pytest
from support.demo import run
from support.links import Link
from support.processors import KINDS, ProcessorDemo, running_demo
from support.waiting import eventually

pytestmark = pytest.mark.long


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
