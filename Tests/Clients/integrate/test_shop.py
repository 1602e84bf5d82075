"""A shop has a bad day, and its books are held against the ledger."""

import json
import os
import socket
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import stripe
from support.amounts import next_amount
from support.demo import Demo, binary
from support.made_cluster import free_ports
from support.paths import CLIENTS
from support.waiting import eventually

pytestmark = pytest.mark.long

PROGRAM = f"{sys.executable} {CLIENTS / 'support' / 'shop.py'}"


class Shop:
    def __init__(self, demo: Demo, folder: Path, mistake: str):
        self.demo = demo
        self.variables = os.environ | {
            "SHOP_FOLDER": str(folder),
            "SHOP_MISTAKE": mistake,
            "SHOP_KEY": demo.key,
        }
        [self.port] = free_ports(1)
        self.server = subprocess.Popen(
            [*PROGRAM.split(), "serve", str(self.port)], env=self.variables
        )

    def listens(self) -> bool:
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", self.port)) == 0

    def has_a_bad_day(self, scenario: str, events: int) -> list[dict[str, Any]]:
        """Its books are checked once it has handled so many events of succeeded payments."""
        eventually(self.listens, within=60, what="the shop listens")
        arguments = ["--order", f"{PROGRAM} order", "--check", f"{PROGRAM} orders {events}"]
        done = subprocess.run(
            [binary(), "chaos", "shop", scenario, *arguments, "--wait", "0", "--webhook"]
            + [f"http://127.0.0.1:{self.port}/", "--dir", self.demo.folder, "--output", "json"],
            env=self.variables,
            capture_output=True,
            text=True,
            timeout=300,
            check=False,
        )
        assert done.stdout, done.stderr
        endpoints = self.demo.client.v1.webhook_endpoints.list({"limit": 100})
        assert f"http://127.0.0.1:{self.port}/" not in [it.url for it in endpoints]
        report = json.loads(done.stdout)
        assert done.returncode == (1 if report["findings"] else 0)
        return report["findings"]


@pytest.fixture
def shop(demo: Demo, tmp_path: Path, request: pytest.FixtureRequest) -> Iterator[Shop]:
    shop = Shop(demo, tmp_path, request.param)
    yield shop
    shop.server.kill()
    shop.server.wait()


@pytest.mark.parametrize(
    "shop,scenario,events,finding",
    [
        ("no-key", "answer-lost", 0, "charged twice"),
        ("deaf", "answer-500", 0, "paid and not delivered"),
        ("delivers-each-time", "webhook-twice", 2, "delivered twice"),
        ("delivers-before-payment", "bank-asks-cardholder", 0, "delivered and not paid"),
    ],
    indirect=["shop"],
)
def test_a_mistake_is_found(shop: Shop, scenario: str, events: int, finding: str) -> None:
    found = shop.has_a_bad_day(scenario, events)
    assert [one["kind"] for one in found] == [finding]
    assert all(one["fault"] == scenario for one in found)


@pytest.mark.parametrize("shop", [""], indirect=True)
def test_a_careful_shop_has_right_books(shop: Shop) -> None:
    # All with a right signature but the two that take half a minute: the second of a replay, and
    # the late one.
    assert shop.has_a_bad_day("webhooks", events=12) == []


def test_a_fault_is_ordered_by_a_header(demo: Demo) -> None:
    terms = {
        "amount": next_amount(),
        "currency": "usd",
        "payment_method": "pm_card_visa",
        "confirm": True,
    }

    def pay(fault: str) -> stripe.PaymentIntent:
        options = {"idempotency_key": f"ordered {fault}", "headers": {"Sunny-Fault": fault}}
        return demo.client.v1.payment_intents.create(terms, options)

    with pytest.raises(stripe.APIError) as failed:
        pay("request-500")
    assert failed.value.http_status == 500
    # Nothing was done, and the retry goes well.
    assert pay("request-500").status == "succeeded"
    with pytest.raises(stripe.CardError):
        pay("bank-declines")
    assert pay("bank-asks-cardholder").status == "requires_action"
    with pytest.raises(stripe.InvalidRequestError) as misspelt:
        pay("webhook-twise")
    assert "webhook-twice" in str(misspelt.value)


def test_a_fault_is_ordered_for_a_key(demo: Demo) -> None:
    def payments(key: str):
        return stripe.StripeClient(key, base_addresses={"api": demo.base}).v1.payment_intents

    terms = {"currency": "usd", "payment_method": "pm_card_visa", "confirm": True}
    for _ in range(2):
        with pytest.raises(stripe.CardError):
            payments(f"{demo.key}+fault=bank-declines").create(terms | {"amount": next_amount()})
    made = payments(demo.key).create(terms | {"amount": next_amount()})
    assert payments(f"{demo.key}+fault=request-500").retrieve(made.id).status == "succeeded"
    with pytest.raises(stripe.InvalidRequestError, match="webhook-twice"):
        payments(f"{demo.key}+fault=webhook-twise").list()
    with pytest.raises(stripe.AuthenticationError):
        payments(f"{demo.key}x+fault=bank-declines").list()
