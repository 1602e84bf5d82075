"""`sunny get`, `post` and `delete`."""

import json
import subprocess

import pytest
from support.demo import Demo, binary, run
from support.money import Merchant
from support.site import must, refused


@pytest.fixture
def shop(demo: Demo, monkeypatch: pytest.MonkeyPatch) -> Merchant:
    merchant = Merchant(demo)
    monkeypatch.setenv("SUNNY_API", demo.base)
    monkeypatch.setenv("SUNNY_API_KEY", merchant.key)
    return merchant


def test_a_customer_is_created_listed_changed_and_deleted(shop: Merchant) -> None:
    name = "Zoë & Co = 100% #1+"
    create = ["post", "/v1/customers", "-d", f"name={name}", "-d", "metadata[a]=b"]
    first = must(*create, "-i", "once")
    assert (first["name"], first["metadata"]) == (name, {"a": "b"})
    assert must(*create, "--idempotency", "once") == first
    second = must(*create)
    newest = must("get", "customers", "-l", 1)["data"]
    oldest = must("get", "v1/customers?limit=5", "-a", newest[0]["id"])["data"]
    assert newest + oldest in ([first, second], [second, first])
    assert must("get", "/customers", "-b", oldest[0]["id"])["data"] == newest
    assert must("post", first["id"], "-d", "metadata[a]=")["metadata"] == {}

    assert "nothing was deleted" in refused(64, "delete", first["id"])
    assert "not for live mode" in refused(64, "delete", first["id"], "-c", "--live")
    assert must("delete", first["id"], "-c", "--api-key", shop.key)["deleted"]
    subprocess.run([binary(), "delete", second["id"]], input=b"yes\n", check=True)
    assert shop.v1.customers.list().data == []


def test_expansions_headers_and_refusals_are_printed(shop: Merchant) -> None:
    done = run("get", shop.pay(1200).id, "-e", "latest_charge", "-s", "-v", "2024-06-20")
    assert json.loads(done.stdout)["latest_charge"]["amount"] == 1200
    assert "< HTTP 200\n" in done.stderr and "< stripe-version: 2024-06-20" in done.stderr.lower()
    done = run("post", "payment_intents", "-d", "currency=usd")
    assert (done.returncode, json.loads(done.stdout)["error"]["param"]) == (64, "amount")


def test_mistakes_get_their_remedies(demo: Demo) -> None:
    post = ["post", "--dir", demo.folder]
    said = refused(64, *post, "tokens", "-d", "4242424242424242")
    assert "a name and a value" in said and "4242" not in said
    assert "printable ASCII" in refused(64, *post, "customers", "-i", "a\r\nb: c")
    assert "POST: /v1/file_links" in refused(64, *post, "file_links", "-c")
    assert "give a path" in refused(64, *post, f"{demo.base}/v1/customers")
