"""Subscribers that 0.4.0 has moved from Stripe, in version 26: `make upgrade`."""

import os
from collections.abc import Iterator
from pathlib import Path

import pytest
from support.hooks import hook_server
from support.money import advance, operate
from support.processors import ProcessorDemo
from support.stripe_account import StripeAccount
from support.waiting import eventually

pytestmark = pytest.mark.long

RELEASED = os.environ.get("SUNNY_RELEASED")


@pytest.fixture
def hook_url() -> Iterator[str]:
    with hook_server() as hooks:
        yield hooks.url


@pytest.mark.skipif(RELEASED is None, reason="make upgrade RELEASE=0.4.0 builds the release")
def test_the_upgrade_corrects_a_price_and_keeps_an_indian_subscriber(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, hook_url: str
) -> None:
    def latest(one: str) -> tuple[int | None, str | None]:
        found = here.get(f"subscriptions/{one}", expand=["latest_invoice"])["latest_invoice"] or {}
        return found.get("total"), found.get("status")

    def reasons() -> set[str]:
        return {it["reason"] for it in here.all("moves/current/findings")}

    monkeypatch.setenv("SUNNY_BIN", str(RELEASED))
    demo = ProcessorDemo(tmp_path / "demo", "stripe:merchant")
    try:
        demo.start()
        eventually(lambda: demo.metric("sunny_cluster_version") == 25)
        # Only the present simulator has deleted plans and e-mandates.
        monkeypatch.undo()
        demo.restart_acquirer()
        there, here = (
            StripeAccount(demo.processor("stripe").base),
            StripeAccount(demo.base, demo.key),
        )
        plan = {"id": "gold", "currency": "usd", "interval": "month", "product": {"name": "Club"}}
        there.post("plans", amount=500, **plan)
        early = there.subscribe(items=[{"price": "gold"}])["id"]
        gone = there.subscribe(items=[{"price": "gold"}])
        chosen = there.subscribe(items=[{"price": "gold"}])["id"]
        there.post("plans", amount=800, **{**plan, "id": "silver"})
        there.call("DELETE", "plans/gold")
        there.post("plans", amount=1200, **plan)
        indian = there.subscribe(customer=there.new_customer("in")["id"])["id"]
        here.post("webhook_endpoints", url=hook_url, enabled_events=["*"])
        operate(demo, "move", "in")
        operate(demo, "move", "cut-over", "--yes")
        advance(demo, 32)
        eventually(lambda: latest(early) == (1200, "paid"), within=60)
        eventually(lambda: latest(gone["id"]) == (1200, "paid"), within=60)
        eventually(lambda: latest(chosen) == (1200, "paid"), within=60)
        item = here.get(f"subscriptions/{chosen}")["items"]["data"][0]["id"]
        for price in ("silver", "gold"):
            here.post(f"subscriptions/{chosen}", items=[{"id": item, "price": price}])
        there.call("DELETE", f"customers/{gone['customer']}")
        path = f"subscriptions/{indian}"
        eventually(lambda: here.get(path)["status"] == "past_due", within=60)
        owed = f"invoices/{here.get(path)['latest_invoice']}"

        demo.restart_node()
        eventually(lambda: demo.metric("sunny_cluster_version") == 26, within=60)
        eventually(lambda: reasons() == {"other_price", "needs_card"}, within=60)
        items = f"subscriptions/{gone['id']}"
        eventually(lambda: here.get(items)["items"]["data"][0]["price"]["unit_amount"] == 500)
        for count in (2, 3, 4):
            advance(demo, 8)
            eventually(lambda count=count: here.get(owed)["attempt_count"] >= count, within=60)
        assert here.get(path)["status"] == "past_due"
        advance(demo, 8)
        eventually(lambda: latest(early) == (500, "paid"), within=60)
        assert here.get(f"subscription_items/{item}")["price"]["unit_amount"] == 1200
    finally:
        demo.stop()
