"""`sunny move` against the simulated Stripe, and its bad input."""

import itertools
import json
import os
import pty
import re
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import jsonschema_rs
import pytest
import yaml
from playwright.sync_api import Browser, expect
from support.apps import App
from support.browser import visitor
from support.card_imports import importer
from support.cards import VISA
from support.console import join
from support.console_pages import DESK, Tab
from support.demo import Demo, binary, run
from support.hooks import HookServer, hook_server
from support.machines import commands
from support.made_cluster import free_ports
from support.money import Merchant, advance, operate
from support.openpgp import stripe_cards
from support.paths import ROOT
from support.processors import ACCOUNTS, ProcessorDemo
from support.stripe_account import IBAN, StripeAccount
from support.waiting import eventually

# Without a link to Stripe


@pytest.fixture(scope="module")
def unlinked(demo: Demo) -> StripeAccount:
    eventually(lambda: demo.get("/v1/moves/current").status == 200)
    return StripeAccount(demo.base, demo.key)


@pytest.mark.parametrize(
    ("form", "param"),
    [
        ({}, "kind"),
        ({"kind": "out"}, "kind"),
        ({"kind": "cut_over"}, "confirm"),
        ({"kind": "back", "confirm": True, "dry_run": True}, "confirm"),
        ({"kind": "copy", "share": {"percent": 5}}, "share"),
        ({"kind": "copy", "old_endpoint": "we_1"}, "old_endpoint"),
        ({"kind": "cut_over", "confirm": True, "share": ""}, "share"),
        ({"kind": "cut_over", "confirm": True, "share": {"customers": ""}}, "share"),
        ({"kind": "cut_over", "confirm": True, "share": {"percent": 0}}, "share"),
        (
            {"kind": "back", "confirm": True, "share": {"percent": 5, "customers": ["cus_1"]}},
            "share",
        ),
        (
            {"kind": "back", "confirm": True, "share": {"customers": ["cus_/.."]}},
            "share[customers]",
        ),
        ({"kind": "cut_over", "confirm": True, "old_endpoint": "we_1?a"}, "old_endpoint"),
        ({"kind": "cut_over", "confirm": True, "endpoint": "we_1"}, "endpoint"),
    ],
)
def test_a_wrong_order_names_its_parameter(
    unlinked: StripeAccount, form: dict[str, Any], param: str
) -> None:
    answer = unlinked.send("POST", "moves", **form)
    assert (answer.status, answer.error["param"]) == (400, param)


@pytest.mark.parametrize(
    ("words", "message"),
    [
        ("in", "no such link to Stripe"),
        ("cut-over", "confirm it with --yes"),
        ("back --percent 5 --customer cus_1", "either --percent or --customer"),
        ("cut-over --percent 0", "--percent takes 1 to 100"),
        ("stop", "No move has begun"),
    ],
)
def test_a_command_says_what_is_missing(
    demo: Demo, unlinked: StripeAccount, words: str, message: str
) -> None:
    done = run("move", *words.split(), "--dir", demo.folder)
    assert done.returncode == 64 and message in done.stderr, done.stderr
    assert unlinked.get("moves/current")["run"] is None


def test_an_app_cannot_move_and_a_narrow_key_cannot_redirect_events(demo: Demo) -> None:
    shop = Merchant(demo)
    key = operate(demo, "keys", "create", shop.id, "--access", "moves:write")["secret_key"]
    answer = StripeAccount(demo.base, key).send("POST", "moves", kind="cut_over", confirm=True)
    assert answer.status == 403 and "events:read" in answer.error["message"]
    token = App(demo, Merchant(demo).id).tokens(join(demo, shop.id))["access_token"]
    answer = StripeAccount(demo.base, token).send("POST", "moves", kind="copy")
    assert answer.status == 403 and "An app cannot move" in answer.error["message"]


# With the simulated Stripe

_numbers = itertools.count()


class Shop(Merchant):
    """A merchant with an account of its own at the simulated Stripe, and an endpoint here."""

    def __init__(self, demo: ProcessorDemo, hooks: HookServer):
        super().__init__(demo)
        self.stripe, self.hooks = demo.processor("stripe"), hooks
        self.account = f"acct_shop{next(_numbers)}"
        self.there = StripeAccount(self.stripe.base, self.roll_key())
        self.store_key()
        self.here = StripeAccount(demo.base, self.key)
        self.endpoint = self.here.post("webhook_endpoints", url=hooks.url, enabled_events=["*"])

    def roll_key(self) -> str:
        """Stripe refuses the one before."""
        key = f"sk_test_shop{next(_numbers)}"
        others = [it for it in self.stripe.accounts if it["name"] != self.account]
        self.stripe.set_accounts(
            [*others, ACCOUNTS["stripe"] | {"name": self.account, "api_key": key}]
        )
        return key

    def store_key(self) -> None:
        file = self.demo.folder.parent / "stripe.env"
        file.write_text(f"api_key={self.there.key}\nnotice_secret=whsec_simulated\n")
        where = [self.stripe.id, "--merchant", self.id, "--file", file]
        operate(self.demo, "links", "credentials", "set", *where)

    def old_endpoint(self) -> str:
        return self.there.post("webhook_endpoints", url=self.hooks.url, enabled_events=["*"])["id"]

    def command(self, *words: object) -> list[str]:
        return ["move", *map(str, words), "--api", self.demo.base, "--key", self.key]

    def move(self, *words: object) -> dict[str, dict[str, Any]]:
        """The report of a run that has to end, by type."""
        done = run(*self.command(*words), "-o", "json")
        assert done.returncode == 0, done.stdout + done.stderr
        return {it["type"]: it for it in json.loads(done.stdout)["run"]["report"]}

    def findings(self) -> dict[str, str]:
        return {it["stripe_id"]: it["reason"] for it in self.here.all("moves/current/findings")}

    def run(self) -> dict[str, Any]:
        return self.here.get("moves/current")["run"]

    def is_marked(self, subscription: dict[str, Any]) -> bool:
        found = self.there.get(f"subscriptions/{subscription['id']}")
        return found["cancel_at_period_end"] and "sunny_move" in found["metadata"]


@pytest.fixture(scope="module")
def linked(module_path: Path) -> Iterator[ProcessorDemo]:
    demo = ProcessorDemo(module_path / "demo", "stripe:merchant")
    try:
        yield demo.start()
    finally:
        demo.stop()


@pytest.fixture
def shop(linked: ProcessorDemo) -> Iterator[Shop]:
    with hook_server() as hooks:
        yield Shop(linked, hooks)
    linked.processor("stripe").control("reset")


def assert_documented(demo: Demo, name: str, value: Any) -> None:
    components = yaml.load(demo.get("/openapi.yaml").body, yaml.CSafeLoader)["components"]
    schema = {"$ref": f"#/components/schemas/{name}", "components": components}
    jsonschema_rs.Draft202012Validator(schema).validate(value)


@pytest.mark.long
def test_a_dry_run_foretells_the_copy_and_a_second_copy_takes_only_changes(shop: Shop) -> None:
    made = shop.there.fill(14)
    taxed = shop.there.subscribe(automatic_tax={"enabled": True})
    calls = len(shop.stripe.traffic("call"))
    foretold = shop.move("in", "--dry-run")
    assert shop.here.all("customers") == shop.here.all("products") == []
    assert (foretold["subscription"]["new"], shop.findings()[taxed["id"]]) == (14, "unsupported")
    assert_documented(shop.demo, "MoveFindingList", shop.here.get("moves/current/findings"))

    assert shop.move("in") == foretold
    assert {it.method for it in shop.stripe.traffic("call")[calls:]} == {"GET"}
    assert_documented(shop.demo, "Move", shop.here.get("moves/current"))
    copies = {it["id"]: it["status"] for it in shop.here.all("subscriptions", status="all")}
    assert copies == {it["id"]: it["status"] for it in made}

    shop.there.post(f"customers/{made[0]['customer']}", name="Grace")
    again = shop.move("in")
    assert {name: it["changed"] for name, it in again.items() if it["changed"]} == {"customer": 1}
    assert not any(it["new"] for it in again.values())
    assert shop.here.get(f"customers/{made[0]['customer']}")["name"] == "Grace"
    assert shop.here.all("events") == shop.hooks.received == []

    for account, status in {shop.account: 200, "acct_connected": 400}.items():
        headers = {"Authorization": f"Bearer {shop.key}", "Stripe-Account": account}
        assert shop.demo.send("GET", "/v1/customers", headers=headers).status == status


@pytest.mark.long
def test_a_second_copy_follows_deletions_cards_balances_and_lookup_keys(shop: Shop) -> None:
    there, here = shop.there, shop.here
    ada, bob, gone = (there.subscribe() for _ in range(3))
    old, new = there.price, there.new_price(900)
    there.post(f"prices/{old}", lookup_key="tea")
    there.post("coupons", id="SPRING", percent_off=5, duration="once")
    credit = {"amount": -700, "currency": "usd"}
    there.post(f"customers/{ada['customer']}/balance_transactions", **credit)
    [card] = there.all(f"customers/{ada['customer']}/payment_methods")
    shop.move("in")

    there.post(f"prices/{old}", lookup_key="old tea")
    there.post(f"prices/{new}", lookup_key="tea")
    there.call("DELETE", "coupons/SPRING")
    there.call("DELETE", f"customers/{gone['customer']}")
    there.call("DELETE", f"subscriptions/{bob['id']}")
    there.post(f"payment_methods/{card['id']}/detach")
    there.post(f"customers/{ada['customer']}/balance_transactions", **credit)
    shop.move("in")
    assert [it["id"] for it in here.all("prices", lookup_keys=["tea"])] == [new]
    assert here.all("coupons") == here.all(f"customers/{ada['customer']}/payment_methods") == []
    balances = {it["id"]: it["balance"] for it in here.all("customers")}
    assert balances == {ada["customer"]: -1400, bob["customer"]: 0}
    assert [it["id"] for it in here.all("subscriptions")] == [ada["id"]]
    assert not any(it["new"] or it["changed"] for it in shop.move("in").values())
    assert here.all("events") == []


@pytest.mark.long
def test_a_mandate_comes_without_its_iban_and_keeps_its_customer_at_stripe(shop: Shop) -> None:
    customer = shop.there.new_customer(None)["id"]
    setup = shop.there.add_debit(customer)
    shop.move("in")
    assert shop.findings() == {setup["mandate"]: "needs_account_number"}
    mandates = [it.get(f"mandates/{setup['mandate']}") for it in (shop.there, shop.here)]
    assert len({it["payment_method_details"]["sepa_debit"]["reference"] for it in mandates}) == 1
    assert mandates[1]["payment_method"] == setup["payment_method"]
    terms = {"amount": 900, "currency": "eur", "payment_method_types": ["sepa_debit"]}
    payer = {"customer": customer, "payment_method": setup["payment_method"]}
    # Only Stripe can debit it.
    passed, direct = (
        it.send("POST", "payment_intents", confirm=True, **terms, **payer)
        for it in (shop.here, shop.there)
    )
    assert (passed.status, passed.json.get("error")) == (direct.status, direct.json.get("error"))
    own = shop.here.post("payment_intents", customer=customer, **terms)["id"]
    method = {"payment_method": setup["payment_method"]}
    refused = shop.here.send("POST", f"payment_intents/{own}/confirm", **method)
    assert refused.status == 400 and "needs the IBAN" in refused.error["message"]
    shop.move("cut-over", "--yes")
    assert shop.findings() == {customer: "needs_account_number"}


@pytest.mark.long
def test_stripes_preview_judges_customers_with_a_past(shop: Shop) -> None:
    there, here = shop.there, shop.here
    plan = {"currency": "usd", "interval": "month"}
    plan["product"] = there.post("products", name="Club")["id"]
    early = []
    for name in ("gold", "gone"):
        there.post("plans", id=name, amount=500, **plan)
        early.append(there.subscribe(items=[{"price": name}]))
        there.call("DELETE", f"plans/{name}")
    there.post("plans", id="gold", amount=1200, **plan)
    named = there.subscribe(customer=there.new_customer(id="ada@example.com")["id"])
    path = "customers/ada%40example.com"
    card = there.get(path)["invoice_settings"]["default_payment_method"]
    there.add_debit(named["customer"])
    there.post(path, invoice_settings={"default_payment_method": card})
    ending = {"end_behavior": {"missing_payment_method": "cancel"}}
    cardless = there.new_customer(None)["id"]
    trial = there.subscribe("trialing", customer=cardless, trial_settings=ending)
    dearer = there.subscribe(simulated={"surcharge": 1})
    indian = there.subscribe(customer=there.new_customer("in")["id"])
    shop.move("in")
    here.post(path, name="Grace")
    assert there.get(path)["name"] == "Grace"
    assert shop.move("cut-over", "--customer", named["customer"], "--yes")["customer"]["changed"]

    reasons = {dearer["customer"]: "invoice_differs", indian["customer"]: "card_mandate"}
    for word in ("--dry-run", "--yes"):
        shown = run(*shop.command("cut-over", word)).stdout
        assert re.search(r"at Sunny: \$15.00 on .*; at Stripe: \$15.01 on", shown), shown
        assert shop.findings() == reasons
    assert all(map(shop.is_marked, [*early, named, trial]))
    assert not any(map(shop.is_marked, [dearer, indian]))
    for one in early:
        [item] = here.get(f"subscriptions/{one['id']}")["items"]["data"]
        assert item["price"]["unit_amount"] == 500
        assert here.post("invoices/create_preview", subscription=one["id"])["total"] == 500
    assert here.get("prices/gold")["unit_amount"] == 1200 and not here.get("prices/gone")["active"]


@pytest.mark.long
def test_files_and_the_copy_meet_in_either_order_and_an_erasure_lasts(
    shop: Shop, tmp_path: Path
) -> None:
    early, late = shop.there.subscribe(), shop.there.subscribe()
    debtor, erased = (shop.there.new_customer(None)["id"] for _ in range(2))
    setup = shop.there.add_debit(debtor)
    imported = importer(shop.demo, shop.id, tmp_path)

    def import_card(customer: str) -> str:
        [card] = shop.there.all(f"customers/{customer}/payment_methods")
        row = {"id": customer, "card.id": card["id"], "card.number": VISA}
        expiry = {f"card.{name}": card["card"][name] for name in ("exp_month", "exp_year")}
        [line] = imported(stripe_cards([row | expiry]))
        assert (line["customer"], line["payment_method"]) == (customer, card["id"])
        return line["outcome"]

    assert import_card(early["customer"]) == "created"
    shop.move("in")
    assert import_card(late["customer"]) == "joined"
    mandate = shop.there.get(f"mandates/{setup['mandate']}")["payment_method_details"]
    cells = [debtor, setup["payment_method"], IBAN, mandate["sepa_debit"]["reference"]]
    text = "customer_id,payment_method_id,iban,mandate_reference\n" + ",".join(cells)
    [line] = imported(text.encode(), "--creditor", "DE98ZZZ09999999999")
    assert line["outcome"] == "joined"
    operate(shop.demo, "vault", "erase", erased, "--merchant", shop.id, "--mode", "test")

    shop.move("in")
    assert shop.findings() == {erased: "deleted_here"}
    assert "Ada" not in shop.here.send("GET", f"customers/{erased}").body.decode()
    assert shop.move("cut-over", "--yes")["customer"]["changed"] == 3
    for one in (early, late):
        assert shop.is_marked(one) and import_card(one["customer"]) == "unchanged"
        assert len(shop.here.all(f"customers/{one['customer']}/payment_methods")) == 1


@pytest.mark.long
def test_an_id_that_the_merchant_has_already_is_not_overwritten(shop: Shop) -> None:
    shop.here.post("products", id="tea", name="Ours")
    shop.there.post("products", id="tea", name="Theirs")
    terms = {"currency": "usd", "unit_amount": 900, "recurring": {"interval": "month"}}
    price = shop.there.post("prices", product="tea", **terms)["id"]
    one = shop.there.subscribe(items=[{"price": price}])
    plan = {"id": "gold", "currency": "usd", "interval": "month"}
    for side, amount in [(shop.here, 1200), (shop.there, 500)]:
        side.post("plans", amount=amount, product=side.post("products", name="Club")["id"], **plan)
    shop.move("in")
    reasons = {"tea": "id_taken", price: "dependency", one["id"]: "dependency", "gold": "id_taken"}
    assert reasons.items() <= shop.findings().items()
    assert shop.here.get("products/tea")["name"] == "Ours"
    assert shop.move("cut-over", "--yes")["customer"]["staying"] == 1
    assert not shop.is_marked(one)


@pytest.mark.long
def test_a_copy_outlasts_a_revoked_key_a_crash_and_changes_at_stripe(shop: Shop) -> None:
    made = [shop.there.subscribe() for _ in range(40)]
    shop.stripe.control("delay all 100")
    copying = subprocess.Popen(
        [binary(), *shop.command("in")], stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True
    )
    eventually(lambda: (shop.run() or {}).get("phase") == "customers")
    shop.stripe.control("401 all")
    _, complaint = copying.communicate(timeout=60)
    assert copying.returncode == 1 and "Stripe has refused the key" in complaint, complaint
    assert (shop.run()["status"], shop.run()["stop_code"]) == ("stopped", "key_refused")

    shop.stripe.control("reset")
    shop.there.key = shop.roll_key()
    shop.store_key()
    shop.there.call("DELETE", f"customers/{made.pop(0)['customer']}")
    made.append(shop.there.subscribe())
    number = shop.run()["number"]
    shop.stripe.control("delay all 100")
    assert shop.here.post("moves", kind="copy")["run"]["number"] == number
    shop.demo.kill_node()
    shop.stripe.control("reset")
    shop.demo.restart_node()
    eventually(lambda: shop.run()["status"] == "done", within=60)
    assert {it["id"] for it in shop.here.all("subscriptions")} == {it["id"] for it in made}
    assert shop.here.all("invoices") == shop.here.all("payment_intents") == []


@pytest.mark.long
def test_a_cut_over_waits_for_other_endpoints_and_for_a_yes(shop: Shop) -> None:
    one, old, other = shop.there.subscribe(), shop.old_endpoint(), shop.old_endpoint()
    shop.move("in")
    words = shop.command("cut-over", "--old-endpoint", old)
    refused = run(*words, "--yes")
    assert refused.returncode == 1 and "Another webhook endpoint" in refused.stderr
    assert other in refused.stdout
    shop.there.post(f"webhook_endpoints/{other}", disabled=True)

    for answer, code in ((b"\n", 1), (b"y\n", 0)):
        assert not shop.is_marked(one)
        assert shop.there.get(f"webhook_endpoints/{old}")["status"] == "enabled"
        keyboard, terminal = pty.openpty()
        os.write(keyboard, answer)
        done = subprocess.run(
            [binary(), *words], stdin=terminal, capture_output=True, timeout=60, check=False
        )
        os.close(keyboard), os.close(terminal)
        assert done.returncode == code and b"Cut 1 test customer over? [y/N]" in done.stderr
    assert shop.is_marked(one)
    assert shop.there.get(f"webhook_endpoints/{old}")["status"] == "disabled"
    assert_documented(shop.demo, "Move", shop.here.get("moves/current"))


@pytest.mark.long
def test_a_share_moves_and_goes_back_with_its_changes(shop: Shop) -> None:
    ada, bob, cyd = (shop.there.subscribe() for _ in range(3))
    shop.there.post(
        f"customers/{ada['customer']}/balance_transactions", amount=-700, currency="usd"
    )
    old = shop.old_endpoint()
    shop.move("in")
    share = ["--customer", ada["customer"], "--customer", bob["customer"]]
    assert shop.move("cut-over", *share, "--old-endpoint", old, "--yes")["customer"]["changed"] == 2
    assert [shop.is_marked(it) for it in (ada, bob, cyd)] == [True, True, False]
    balances = [it.get(f"customers/{ada['customer']}")["balance"] for it in (shop.there, shop.here)]
    assert balances == [0, -700]
    assert ada["id"] in json.dumps(operate(shop.demo, "audit"))

    # Only the event of the customer that Stripe still bills reaches the shop, signed anew.
    shop.there.call("DELETE", f"subscriptions/{cyd['id']}")
    events = eventually(lambda: shop.hooks.events(shop.endpoint["secret"]))
    heard = [(it.type, it.data.object.id) for it in events]
    assert heard == [("customer.subscription.deleted", cyd["id"])]

    shop.here.post(f"subscriptions/{ada['id']}", metadata={"tea": "green"})
    more = {"items": [{"id": bob["items"]["data"][0]["id"]}], "proration_behavior": "none"}
    more["items"][0]["quantity"] = 2
    shop.here.post(f"subscriptions/{bob['id']}", **more)
    shop.move("back", "--yes")
    assert shop.findings() == {bob["customer"]: "changed_here"}
    assert [shop.is_marked(it) for it in (ada, bob)] == [False, True]
    assert shop.there.get(f"subscriptions/{ada['id']}")["metadata"] == {"tea": "green"}
    assert shop.there.get(f"customers/{ada['customer']}")["balance"] == -700
    assert shop.there.get(f"webhook_endpoints/{old}")["status"] == "disabled"

    more["items"][0]["quantity"] = 1
    shop.here.post(f"subscriptions/{bob['id']}", **more)
    shop.move("back", "--yes")
    assert not shop.is_marked(bob)
    left = [(it["id"], it["status"]) for it in shop.there.all("webhook_endpoints")]
    assert left == [(old, "enabled")]


@pytest.mark.long
def test_cleared_metadata_at_stripe_ends_no_subscription(shop: Shop) -> None:
    one, old = shop.there.subscribe(), shop.old_endpoint()
    path = f"subscriptions/{one['id']}"
    shop.move("in")
    shop.move("cut-over", "--old-endpoint", old, "--yes")
    [own] = [it["id"] for it in shop.there.all("webhook_endpoints") if it["id"] != old]
    for edited in (path, f"webhook_endpoints/{own}"):
        assert not shop.there.post(edited, metadata="")["metadata"]
    shop.move("back", "--yes")
    assert [it.get(path)["cancel_at_period_end"] for it in (shop.there, shop.here)] == [False] * 2
    assert [it["id"] for it in shop.there.all("webhook_endpoints")] == [old]
    assert shop.findings() == {}


@pytest.mark.long
def test_a_marker_on_a_canceled_subscription_does_not_revive_it(shop: Shop) -> None:
    moved, canceled = shop.there.subscribe(), shop.there.subscribe()
    path = f"subscriptions/{canceled['id']}"
    shop.there.post(path, cancel_at_period_end=True)
    shop.move("in")
    shop.move("cut-over", "--old-endpoint", shop.old_endpoint(), "--yes")
    marker = shop.there.get(f"subscriptions/{moved['id']}")["metadata"]["sunny_move"]
    # The form of 0.4.0 names no subscription.
    shop.there.post(path, metadata={"sunny_move": marker.split(":")[0]})
    shop.move("in")
    assert shop.here.get(path)["cancel_at_period_end"]
    assert shop.findings() == {canceled["id"]: "canceling"}


@pytest.mark.long
def test_a_card_that_is_replaced_at_stripe_becomes_the_default(shop: Shop) -> None:
    customer = shop.there.subscribe()["customer"]
    path = f"customers/{customer}"
    shop.move("in")
    shop.move("cut-over", "--old-endpoint", shop.old_endpoint(), "--yes")
    old = shop.here.post(path, name="Grace")["invoice_settings"]["default_payment_method"]
    new = shop.there.post("payment_methods/pm_card_mastercard/attach", customer=customer)["id"]
    shop.there.post(f"payment_methods/{old}/detach")
    shop.there.post(path, email="new@example.com", invoice_settings={"default_payment_method": new})
    eventually(lambda: shop.here.get(path)["invoice_settings"]["default_payment_method"] == new)
    assert [shop.here.get(path)[it] for it in ("name", "email")] == ["Grace", "new@example.com"]
    assert [it["id"] for it in shop.here.all(f"{path}/payment_methods")] == [new]
    assert shop.findings() == {}


@pytest.mark.long
def test_a_refused_preview_keeps_the_customer_at_stripe(shop: Shop) -> None:
    one = shop.there.subscribe()
    shop.move("in")
    narrow = {"restricted_keys": {"rk_test_narrow": ["create_preview"]}}
    accounts = shop.stripe.accounts
    shop.stripe.set_accounts([it | narrow if it["name"] == shop.account else it for it in accounts])
    whole, shop.there.key = shop.there.key, "rk_test_narrow"
    shop.store_key()
    shown = run(*shop.command("cut-over", "--yes")).stdout
    assert "at Stripe: no preview, as the key lacks the permission" in shown, shown
    assert shop.findings() == {one["customer"]: "no_preview"} and not shop.is_marked(one)
    shop.there.key = whole
    shop.store_key()
    shop.move("cut-over", "--yes")
    assert shop.is_marked(one)


@pytest.mark.long
def test_without_events_a_marked_adjustment_waits_for_the_merchants_word(shop: Shop) -> None:
    customer, old = shop.there.subscribe()["customer"], shop.old_endpoint()
    narrow = {"restricted_keys": {"rk_test_blind": ["events"]}}
    accounts = shop.stripe.accounts
    shop.stripe.set_accounts([it | narrow if it["name"] == shop.account else it for it in accounts])
    shop.there.key = "rk_test_blind"
    shop.store_key()
    path = f"customers/{customer}"
    alike = {"description": "Moved to Sunny", "metadata": {"sunny_move": shop.id}}
    shop.there.post(f"{path}/balance_transactions", amount=-700, currency="usd")
    shop.there.post(f"{path}/balance_transactions", amount=700, currency="usd", **alike)
    shop.move("in")
    shop.move("cut-over", "--old-endpoint", old, "--yes")
    assert (shop.findings(), shop.here.get(path)["balance"]) == ({customer: "unconfirmed"}, 0)
    shop.move("cut-over", "--trust-markers", "--yes")
    assert [it.get(path)["balance"] for it in (shop.there, shop.here)] == [0, -700]
    assert shop.findings() == {}


@pytest.mark.long
def test_an_adjustment_that_looks_like_the_gateways_is_booked(shop: Shop) -> None:
    path = f"customers/{shop.there.subscribe()['customer']}"
    shop.move("in")
    shop.move("cut-over", "--old-endpoint", shop.old_endpoint(), "--yes")
    alike = {"description": "Moved to Sunny", "metadata": {"sunny_move": shop.id}}
    shop.there.post(f"{path}/balance_transactions", amount=-700, currency="usd", **alike)
    eventually(lambda: [it.get(path)["balance"] for it in (shop.there, shop.here)] == [0, -700])
    assert shop.findings() == {}


@pytest.mark.long
def test_the_console_starts_a_dry_run_and_shows_its_report(shop: Shop, browser: Browser) -> None:
    shop.there.subscribe()
    taxed = shop.there.subscribe(automatic_tax={"enabled": True})
    with visitor(browser, viewport=DESK, locale="en-US") as page:
        tab = Tab(page, shop.demo)
        tab.adopt(join(shop.demo, shop.id))
        tab.open("move")
        expect(tab.main).to_contain_text("No move has begun")
        tab.act("Copy from Stripe")
        eventually(lambda: shop.run()["status"] == "done")
        tab.open("move")
        expect(tab.main).to_contain_text("Copy (dry run)")
        expect(tab.row("Subscriptions").locator("td")).to_have_text(["Subscriptions", *"1001"])
        expect(tab.row(taxed["id"])).to_contain_text("automatic_tax")
        tab.review("move")
    assert shop.here.all("customers") == []


@pytest.mark.long
def test_a_payer_with_only_link_or_ach_goes_back_or_pays_otherwise(shop: Shop) -> None:
    there, here = shop.there, shop.here
    ending = {"end_behavior": {"missing_payment_method": "cancel"}}
    trial = {"trial_period_days": 1, "trial_settings": ending}
    early, late = there.subscribe(), there.subscribe("trialing", **trial)
    idle = there.subscribe("trialing", customer=there.new_customer(None)["id"], **trial)
    shop.move("in")
    shop.move("cut-over", "--old-endpoint", shop.old_endpoint(), "--yes")
    for one, token in ((early, "pm_usBankAccount"), (late, "pm_link")):
        path = f"customers/{one['customer']}"
        [card] = there.all(f"{path}/payment_methods")
        method = there.post(f"payment_methods/{token}/attach", customer=one["customer"])["id"]
        there.post(path, invoice_settings={"default_payment_method": method})
        there.post(f"payment_methods/{card['id']}/detach")
    assert shop.move("in")["subscription"]["staying"] == 0
    shown = run(*shop.command("findings")).stdout.split("Found after the cut-over:")[1]
    assert shown.count("needs_card") == 2 and "Move it back" in shown

    shop.move("back", "--customer", early["customer"], "--yes")
    assert not there.get(f"subscriptions/{early['id']}")["cancel_at_period_end"]
    assert there.get(f"customers/{early['customer']}")["invoice_settings"]["default_payment_method"]

    # A method that is no default keeps no trial.
    there.post("payment_methods/pm_link/attach", customer=idle["customer"])
    shop.move("in")
    advance(shop.demo, 2)
    eventually(lambda: here.get(f"subscriptions/{idle['id']}")["status"] == "canceled", within=60)
    path = f"subscriptions/{late['id']}"
    eventually(lambda: here.get(path)["status"] == "past_due", within=60)
    sale = {"amount": 1500, "currency": "usd", "customer": late["customer"], "off_session": True}
    paid = here.post("payment_intents", payment_method=method, confirm=True, **sale)
    here.post(f"invoices/{here.get(path)['latest_invoice']}/pay", paid_out_of_band=True)
    assert (paid["status"], here.get(path)["status"]) == ("succeeded", "active")


@pytest.mark.long
def test_the_guide_leads_through_a_whole_move(tmp_path: Path) -> None:
    script = commands("integrate/moving-in.md").replace("4242", str(free_ports(1)[0]))
    script = script.replace("--detach", "--detach --nodes 1 --software-vault")
    script = script.replace("--old-endpoint $old\n", "--old-endpoint $old --yes\n")
    try:
        done = subprocess.run(
            ["timeout", "180", "bash", "-ec", f"trap 'kill $(jobs -p) || true' EXIT\n{script}"],
            cwd=tmp_path,
            env=os.environ | {"PATH": f"{Path(binary()).parent}:{os.environ['PATH']}"},
            capture_output=True,
            text=True,
            check=False,
        )
    finally:
        run("demo", "stop", "--dir", tmp_path / "demo-move")
    assert done.returncode == 0, done.stdout + done.stderr
    printed = iter(re.sub(r"sub_\w+", "sub_…", done.stdout).splitlines())
    guide = (ROOT / "docs/integrate/moving-in.md").read_text()
    for kind, text in re.findall(r"(?ms)^```(\w*)\n(.*?)^```$", guide):
        for line in text.splitlines() if not kind else []:
            assert line == "…" or any(it.split() == line.split() for it in printed), done.stdout
