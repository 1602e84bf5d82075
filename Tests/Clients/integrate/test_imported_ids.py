"""A shop goes on with the ids that it has from Stripe, and no other merchant learns them."""

import csv
import io
import json
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import requests
import yaml
from support import wire
from support.console import join
from support.demo import Demo, run
from support.hooks import hook_server
from support.money import Merchant, operate
from support.paths import ROOT
from support.processors import ACCOUNTS, ProcessorDemo
from support.stripe_account import StripeAccount
from support.waiting import eventually

SERVER = ROOT / "Sources/Server"
IMPORTED = re.compile(
    r"/(Customer|PaymentMethod|Source|Mandate|Price|Subscription|SubscriptionItem|PromotionCode"
    r"|TaxRate|TaxId)(Id|Parameter)$"
)
NATIVE = re.compile(r"\b(?:cus|pm|card|mandate|price|sub|si|di|promo|txr|txi)_\w{14}zzz")


def names_of_ids(part: Any, name: str = "") -> Iterator[str]:
    """The members and query parameters of an OpenAPI document that hold an importable id."""
    if isinstance(part, list):
        for inner in part:
            yield from names_of_ids(inner, name)
    elif isinstance(part, dict) and part.get("in") != "path":
        if name and IMPORTED.search(part.get("$ref", "")):
            yield name
        for member, inner in part.get("properties", {}).items():
            yield from names_of_ids(inner, member)
        for key, inner in part.items():
            if key != "properties":
                yield from names_of_ids(inner, part["name"] if "in" in part else name)


def test_every_place_of_an_id_in_the_description_is_translated(demo: Demo) -> None:
    document = yaml.load(demo.get("/openapi.yaml").body, yaml.CSafeLoader)
    incoming = (SERVER / "MerchantAPI/Aliases/IncomingIDs.swift").read_text()
    taken = set(re.findall(r'"(\w+)"', incoming))
    shown = set((SERVER / "Requests/Moves/ShownIDs.swift").read_text().split('"""')[1].split())
    names = set(names_of_ids(document))
    assert {"customer", "default_payment_method", "price", "starting_after"} <= names
    assert names - {"starting_after", "ending_before", "page"} <= shown
    assert names - {"subscription_item", "tax_rate"} <= taken
    for collection in re.findall(r"/(\w+)/\{", " ".join(document["paths"])):
        if IMPORTED.search(f"/{collection.title().replace('_', '')[:-1]}Id"):
            assert collection in taken


class Shop(StripeAccount):
    """A merchant at Sunny. None of its answers may have the native id of an imported object."""

    def __init__(self, demo: ProcessorDemo):
        self.merchant = Merchant(demo)
        super().__init__(demo.base, self.merchant.key)

    def send(self, method: str, path: str, /, **form: Any) -> wire.Answer:
        answer = super().send(method, path, **form)
        assert not NATIVE.search(answer.body.decode()), answer.body
        return answer

    def move(self, kind: str, **form: Any) -> None:
        self.post("moves", kind=kind, **form)
        eventually(lambda: self.get("moves/current")["run"]["status"] != "running", within=120)
        assert self.get("moves/current")["run"]["status"] == "done", self.get("moves/current")

    def refusal(self, method: str, path: str, /, **form: Any) -> tuple[int, str | None]:
        answer = self.send(method, path, **form)
        return answer.status, answer.json.get("error", {}).get("code")


class World:
    """Two merchants that have copied one account. The first has cut one customer over."""

    def __init__(self, demo: ProcessorDemo, hooks: Any):
        self.demo, self.hooks = demo, hooks
        self.stripe = stripe = StripeAccount(demo.processor("stripe").base)
        plan = {"amount": 900, "currency": "usd", "interval": "month", "product": {"name": "Gold"}}
        stripe.post("plans", id="gold", **plan)
        self.tax = stripe.post("tax_rates", display_name="VAT", percentage=7.5, inclusive=False)
        coupon = stripe.post("coupons", id="gold", percent_off=10, duration="forever")["id"]
        self.code = stripe.post("promotion_codes", promotion={"type": "coupon", "coupon": coupon})
        self.moved = stripe.subscribe(
            default_tax_rates=[self.tax["id"]], discounts=[{"promotion_code": self.code["id"]}]
        )
        self.stays = stripe.subscribe()
        self.customer = self.moved["customer"]
        self.card = stripe.get("payment_methods", customer=self.customer)["data"][0]["id"]
        self.shop, self.twin, self.stranger = Shop(demo), Shop(demo), Shop(demo)
        secrets = demo.folder.parent / "stripe.env"
        secrets.write_text(f"api_key={ACCOUNTS['stripe']['api_key']}")
        for one in (self.shop, self.twin):
            owner = ["--merchant", one.merchant.id, "--file", secrets]
            demo.tell("links", "credentials", "set", demo.processor("stripe").id, *owner)
            one.move("copy")
        old = stripe.post("webhook_endpoints", url=hooks.url, enabled_events=["*"])["id"]
        self.secret = self.shop.post("webhook_endpoints", url=hooks.url, enabled_events=["*"])[
            "secret"
        ]
        share = {"customers": [self.customer]}
        self.shop.move("cut_over", confirm=True, share=share, old_endpoint=old)

    def pay(self, amount: int, **form: Any) -> Any:
        sale = {"customer": self.customer, "payment_method": self.card, "off_session": True}
        return self.shop.post(
            "payment_intents", amount=amount, currency="usd", confirm=True, **sale, **form
        )

    def native(self, shop: Shop) -> str:
        """The id that operators see."""
        owner = ["--merchant", shop.merchant.id, "--mode", "test", "--matter", "case-1"]
        told = operate(self.demo, "compliance", "holds", "place", self.customer, *owner)
        operate(self.demo, "compliance", "holds", "release", self.customer, *owner)
        return told["result"].split()[0]


@pytest.fixture(scope="module")
def world(module_path: Path) -> Iterator[World]:
    demo = ProcessorDemo(module_path / "demo", "stripe:merchant")
    try:
        with hook_server() as hooks:
            yield World(demo.start(), hooks)
    finally:
        demo.stop()


def ids(page: Any) -> list[str]:
    return [one["id"] for one in page["data"]]


@pytest.mark.long
def test_addresses_filters_and_cursors_take_and_show_stripes_ids(world: World) -> None:
    shop, customer = world.shop, world.customer
    price = shop.get(f"subscriptions/{world.moved['id']}")["items"]["data"][0]["price"]["id"]
    assert price in (world.stripe.price, "gold")
    subscription, item = world.moved["id"], world.moved["items"]["data"][0]["id"]
    for path in [
        *(f"customers/{customer}", f"payment_methods/{world.card}", f"prices/{price}"),
        *(f"customers/{customer}/payment_methods/{world.card}", "plans/gold", "coupons/gold"),
        *(f"subscriptions/{subscription}", f"subscription_items/{item}"),
        *(f"tax_rates/{world.tax['id']}", f"promotion_codes/{world.code['id']}"),
    ]:
        assert shop.get(path)["id"] == path.split("/")[-1]
    found = shop.get(f"subscriptions/{subscription}", expand=["customer"])
    assert (ids(found["items"]), found["discounts"]) == ([item], world.moved["discounts"])
    assert found["customer"]["invoice_settings"]["default_payment_method"] == world.card
    assert ids(shop.get("subscriptions", customer=customer, price=price)) == [subscription]
    methods = shop.get(f"customers/{customer}/payment_methods")
    assert (ids(methods), customer in methods["url"]) == ([world.card], True)
    for name in ("customers", "prices", "subscriptions"):
        first, second = ids(shop.get(name, limit=2))
        assert ids(shop.get(name, limit=1, starting_after=first)) == [second]
        assert ids(shop.get(name, limit=1, ending_before=second)) == [first]
    page = eventually(
        lambda: shop.get("customers/search", query="name:'Ada'", limit=1)["next_page"]
    )
    assert len(shop.get("customers/search", query="name:'Ada'", page=page)["data"]) == 1


@pytest.mark.long
def test_commands_events_and_searches_have_them(world: World) -> None:
    shop, customer = world.shop, world.customer
    paid = world.pay(1201, expand=["latest_charge"])
    assert (paid["status"], paid["customer"]) == ("succeeded", customer)
    assert paid["latest_charge"]["payment_method"] == world.card
    for query in (f"customer:'{customer}'", f"text:'{world.card}'"):
        eventually(lambda q=query: paid["id"] in ids(shop.get("payment_intents/search", query=q)))
    change = {"items": [{"id": world.moved["items"]["data"][0]["id"], "price": "gold"}]}
    changed = shop.post(f"subscriptions/{world.moved['id']}", proration_behavior="none", **change)
    assert changed["items"]["data"][0]["price"]["id"] == "gold"
    assert world.stripe.get(f"subscriptions/{world.moved['id']}")["plan"]["id"] != "gold"
    kind = "customer.subscription.updated"
    told = eventually(lambda: [it for it in world.hooks.events(world.secret) if it.type == kind])
    assert told[-1].data.object.id == world.moved["id"]
    assert not [body for _, body in world.hooks.received if NATIVE.search(body.decode())]
    assert shop.all("events", type=kind)[0]["data"]["object"]["customer"] == customer
    wrong = shop.send("GET", f"subscriptions/{customer}")
    assert (wrong.status, f"'{customer}'" in wrong.error["message"]) == (404, True)


@pytest.mark.long
def test_free_text_stays_as_it_was_written(world: World) -> None:
    native, plain = world.native(world.twin), StripeAccount(world.twin.base, world.twin.key)
    assert NATIVE.fullmatch(native)
    for text in (native, world.customer, "Pizzza"):
        form = {"description": text, "metadata": {"customer": text, "id": text}}
        made = plain.post("payment_intents", amount=500, currency="usd", customer=native, **form)
        assert {name: made[name] for name in form} == form
        assert made["customer"] == world.customer


@pytest.mark.long
def test_merchants_with_the_same_ids_stay_apart(world: World) -> None:
    path, native = f"customers/{world.customer}", world.native(world.shop)
    assert world.shop.post(path, name="Ada", description="ours")["description"] == "ours"
    assert world.twin.get(path)["description"] is None
    assert world.stranger.refusal("GET", path) == (404, "resource_missing")
    for other in (world.twin, world.stranger):
        answer = StripeAccount(other.base, other.key).send("GET", f"customers/{native}")
        assert (answer.status, world.customer in answer.body.decode()) == (404, False)
    done = run("vault", "erase", world.customer, "--dir", world.demo.folder)
    assert (done.returncode, "needs --merchant" in done.stderr) == (64, True)


@pytest.mark.long
def test_rules_reports_and_the_console_have_them(world: World) -> None:
    shop, customer = world.shop, world.customer
    banned = shop.post("radar/value_lists", alias="banned", name="Banned", item_type="customer_id")
    shop.post("radar/value_list_items", value_list=banned["id"], value=customer)
    rule = shop.post("radar/rules", rule="Block if :customer: in @banned")["id"]
    sale = {"amount": 700, "currency": "usd", "customer": customer, "payment_method": world.card}
    assert (
        shop.send("POST", "payment_intents", confirm=True, off_session=True, **sale).status == 402
    )
    shop.call("DELETE", f"radar/rules/{rule}")
    world.pay(1202)
    member = join(world.demo, shop.merchant.id)
    assert ids(member.must("GET", f"/customer_names?ids[]={customer}")) == [customer]
    for name in ("payments", "customers"):
        text = member.post(f"/exports/{name}").body.decode()
        assert customer in text and not NATIVE.search(text)
    assert not NATIVE.search(json.dumps(member.must("GET", "/requests")))
    kind = "invoices.itemized.1"
    invoice = shop.post("invoices", customer=customer)["id"]
    shop.post(f"invoices/{invoice}/finalize")
    end = shop.get(f"reporting/report_types/{kind}")["data_available_end"] + 1
    terms = {"interval_start": 0, "interval_end": end, "columns": ["customer_id", "total"]}
    begun = shop.post("reporting/report_runs", report_type=kind, parameters=terms)["id"]
    url = eventually(lambda: shop.get(f"reporting/report_runs/{begun}")["result"])["url"]
    text = requests.get(url, headers={"Authorization": f"Bearer {shop.key}"}, timeout=60).text
    assert {row["customer_id"] for row in csv.DictReader(io.StringIO(text))} == {customer}


@pytest.mark.long
def test_requests_about_objects_at_stripe_are_passed_on_or_refused(world: World) -> None:
    shop, stripe, stays = world.shop, world.stripe, world.stays
    path, invoice = f"subscriptions/{stays['id']}", stays["latest_invoice"]
    assert shop.post(path, metadata={"a b": "c&d=é"})["metadata"] == {"a b": "c&d=é"}
    assert stripe.get(path)["metadata"] == {"a b": "c&d=é"}
    assert ids(shop.get("invoices", customer=stays["customer"])) == [invoice]
    assert shop.get(f"invoices/{invoice}") == stripe.get(f"invoices/{invoice}")
    [charge] = stripe.get("charges", customer=stays["customer"])["data"]
    form = f"payment_intent={charge['payment_intent']}&amount=100"
    headers = {"Authorization": f"Bearer {shop.key}", "Idempotency-Key": "refund-1"}
    for _ in range(2):
        answer = wire.send(shop.base, "POST", "/v1/refunds", form, headers)
        assert answer.status == 200, answer.body
    assert shop.get(f"charges/{charge['id']}")["amount_refunded"] == 100

    refused, price = (400, "billed_at_stripe"), shop.new_price(300)
    assert shop.refusal("POST", path, items=[{"price": price}]) == refused
    objects = {"customers": [stays["customer"]]}
    assert shop.refusal("POST", "privacy/redaction_jobs", objects=objects) == refused
    member = join(world.demo, shop.merchant.id)
    assert member.must("GET", f"/v1/{path}")["id"] == stays["id"]
    assert member.send("DELETE", f"/v1/{path}").error["code"] == "billed_at_stripe"
    assert member.get(f"/v1/invoices/{invoice}").status == 404
    assert world.stranger.refusal("GET", f"invoices/{invoice}") == (404, "resource_missing")
    assert stripe.get(path)["status"] == "active"
