"""Value lists, rules over customers and counts, and card testing through setups and e-mail."""

from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path
from typing import Any

import pytest
import stripe
from playwright.sync_api import Browser, expect
from support.browser import visitor
from support.console import join
from support.console_pages import PHONE, Tab
from support.demo import Demo
from support.money import Merchant, operate
from support.privacy import Privacy
from support.radar import COUNTRIES, attempt, explain, rules
from support.site import refused
from support.waiting import eventually


@pytest.fixture
def shop(demo: Demo) -> Merchant:
    eventually(lambda: demo.get("/v1/radar/value_lists").status == 200)
    return Merchant(demo)


def new_list(shop: Merchant, alias: str, kind: str = "string") -> str:
    return shop.v1.radar.value_lists.create({"alias": alias, "name": "L", "item_type": kind}).id


def add(shop: Merchant, listed: str, value: str) -> Any:
    return shop.v1.radar.value_list_items.create({"value_list": listed, "value": value})


def outcome(shop: Merchant, card: str = "visa", **changes: Any) -> str:
    return attempt(shop, 1000, card, **changes).outcome.type


def test_a_rule_follows_its_list(shop: Merchant) -> None:
    rule, eve = "Block if :email: in @bad", {"receipt_email": "eve@example.com"}
    before = attempt(shop, 1000, **eve)
    attempt(shop, 1000, receipt_email="ada@example.com")
    rules(shop, "lists", "create", "bad", "--type", "email")
    assert rules(shop, "lists", "add", "bad", "Eve@example.com", "EVE@example.com") == {"added": 1}
    assert rules(shop, "test", rule)["examples"] == [before.id]
    added = rules(shop, "add", rule)["id"]
    assert [outcome(shop, **eve), outcome(shop)] == ["blocked", "authorized"]

    lists = shop.v1.radar.value_lists
    [found] = lists.list({"contains": "eve@example.com"})
    assert [it.value for it in found.list_items] == ["Eve@example.com"]
    for change in (lists.delete, lambda it: lists.update(it, {"alias": "other"})):
        with pytest.raises(stripe.InvalidRequestError, match="A rule names this"):
            change(found.id)
    rules(shop, "lists", "remove", "bad", "Eve@example.com")
    assert outcome(shop, **eve) == "authorized"
    rules(shop, "remove", added)
    rules(shop, "lists", "delete", "@bad")
    assert rules(shop, "lists", "show") == {"lists": []}


def test_a_list_is_read_from_a_saved_file(shop: Merchant, tmp_path: Path) -> None:
    listed, file = new_list(shop, "bad", "email"), tmp_path / "fraud.csv"
    rules(shop, "add", "Block if :email: in @bad")
    for value in ("\ufeffeve@example.com", '"eve@example.com"', "Eve <eve@example.com>"):
        with pytest.raises(stripe.InvalidRequestError, match="Invalid value"):
            add(shop, listed, value)
    load = ["lists", "add", "bad", "--file", file, "--column", "email"]
    rows = "Name;Email\r\nZoë;Zoë <zoe@example.com>\r\nEve;EVE@example.com\r\n"
    file.write_text(rows + "Bob;bob\r\n", encoding="utf-16")
    said = refused(78, "rules", *load, "--dir", shop.demo.folder, "--key", shop.key)
    assert "fraud.csv:4" in said and rules(shop, "lists", "show", "bad") == {"items": []}
    file.write_text(rows, encoding="utf-16")
    assert [rules(shop, *load), rules(shop, *load)] == [{"added": 2}, {"added": 0}]
    assert outcome(shop, receipt_email="zoe@example.com") == "blocked"


def test_a_rule_file_is_read_in_unicode_or_refused(shop: Merchant, tmp_path: Path) -> None:
    file, rule = tmp_path / "rules.txt", "# Cities\r\nBlock if ::city:: = 'Köln'\r\n"
    place = ["--dir", shop.demo.folder, "--key", shop.key]
    file.write_text(rule, encoding="cp1252")
    said = refused(78, "rules", "set", file, *place)
    assert "not UTF-8" in said and "rules.txt:2" in said
    file.write_text(rule.replace("ö", "\ufffd"), encoding="utf-8")
    assert "a letter was lost" in refused(64, "rules", "set", file, *place)
    file.write_text(rule, encoding="utf-16")
    rules(shop, "set", file)
    assert outcome(shop, metadata={"city": "Köln"}) == "blocked"


def test_mistakes_and_strangers_are_refused(shop: Merchant) -> None:
    listed, other = new_list(shop, "far", "country"), Merchant(shop.demo)
    item, theirs = add(shop, listed, "NZ").id, other.v1.radar
    own = {"value_list": new_list(other, "far"), "starting_after": item}
    for act, message in [
        (lambda: new_list(shop, "far"), "already exists"),
        (lambda: new_list(shop, "two words"), "Invalid alias"),
        (lambda: new_list(shop, "bins", "card_bin"), "item_type"),
        (lambda: add(shop, listed, "nz"), "already exists"),
        (lambda: add(shop, listed, "New Zealand"), "Invalid value"),
        (lambda: add(other, own["value_list"], "é" * 129), "Invalid value"),
        (lambda: add(other, listed, "FJ"), "No such value list"),
        (lambda: theirs.value_lists.retrieve(listed), "No such value list"),
        (lambda: theirs.value_lists.delete(listed), "No such value list"),
        (lambda: theirs.value_list_items.list({"value_list": listed}), "No such value list"),
        (lambda: theirs.value_list_items.list(own), "No such value list item"),
        (lambda: theirs.value_list_items.retrieve(item), "No such value list item"),
        (lambda: theirs.value_list_items.delete(item), "No such value list item"),
    ]:
        with pytest.raises(stripe.InvalidRequestError, match=message):
            act()
    key = {"Authorization": f"Bearer {shop.key}"}
    for rule, message in [
        ("Block if :card_country: in @near", "does not exist"),
        ("Block if :email: in @far", "another item_type"),
        ("Block if :risk_score: in @far", "only texts"),
    ]:
        for path in ("/v1/radar/rules", "/v1/radar/rules/test"):
            answer = shop.demo.send("POST", path, {"rule": rule}, headers=key)
            assert answer.status == 400 and message in answer.error["message"]


@pytest.mark.long
def test_a_long_list_is_read_after_a_restart_and_deleted_whole(shop: Merchant) -> None:
    listed = new_list(shop, "orders")
    first = add(shop, listed, "first").id
    with ThreadPoolExecutor(8) as pool:
        list(pool.map(partial(add, shop, listed), [f"o{it}" for it in range(1050)]))
    rule = rules(shop, "add", "Block if ::order:: in @orders")["id"]
    shop.demo.kill_node()
    shop.demo.restart_node()
    assert outcome(shop, metadata={"order": "FIRST"}) == "blocked"
    assert len({it["value"] for it in rules(shop, "lists", "show", "orders")["items"]}) == 1051
    rules(shop, "remove", rule)
    assert shop.v1.radar.value_lists.delete(listed).deleted
    with pytest.raises(stripe.InvalidRequestError, match="No such"):
        shop.v1.radar.value_list_items.retrieve(first)


def test_erasure_takes_the_person_from_lists_and_counts(shop: Merchant) -> None:
    customer = shop.v1.customers.create({"email": "ada@example.com"}).id
    card = attempt(shop, 1000, customer=customer).payment_method_details.card.fingerprint
    listed, items = new_list(shop, "all"), shop.v1.radar.value_list_items
    request = ({"value_list": listed, "value": "ADA@example.com"}, {"idempotency_key": "ada"})
    items.create(*request)
    for value in (customer, card, "eve@example.com"):
        add(shop, listed, value)
    rules(shop, "add", "Block if :total_charges_per_email_all_time: > 0 or :email: in @all")
    operate(shop.demo, "vault", "erase", customer)
    assert [it.value for it in items.list({"value_list": listed})] == ["eve@example.com"]
    assert "ADA@" not in str(items.create(*request))
    found = [outcome(shop, receipt_email="ada@example.com") for _ in range(2)]
    assert found == ["authorized", "blocked"]


def test_erasure_finds_list_items_by_earlier_values_and_spares_shared_ones(shop: Merchant) -> None:
    v1 = shop.v1
    address = {"line1": "12 Engine Row", "city": "Ockham"}
    metadata = {"user": "u-1815", "channel": "reseller"}
    first = {"email": "first@example.com", "phone": "+4420555", "metadata": metadata}
    customer = v1.customers.create(first | {"shipping": {"name": "A. King", "address": address}}).id
    v1.customers.update(customer, {"email": "second@example.com"})
    order = {"amount": 900, "currency": "usd", "customer": customer}
    notes = {"article": "loom", "contact": "note@example.com"}
    intent = v1.payment_intents.create(order | {"receipt_email": "old@example.com"}).id
    v1.payment_intents.update(intent, {"receipt_email": "new@example.com", "metadata": notes})
    v1.customers.delete(customer)
    words, mails = new_list(shop, "words"), new_list(shop, "mails", "email")
    shared = ["Ockham", "loom", "reseller"]
    for value in (customer, "+4420555", "u-1815", "a. king", "12 Engine Row", *shared):
        add(shop, words, value)
    for name in ("first", "second", "old", "new", "note", "eve"):
        add(shop, mails, f"{name}@example.com")
    Privacy(shop).erase(customers=customer)
    pages = [v1.radar.value_list_items.list({"value_list": it}) for it in (words, mails)]
    assert [sorted(it.value for it in page) for page in pages] == [shared, ["eve@example.com"]]


def test_rules_see_the_customer_and_past_charges(shop: Merchant) -> None:
    known = shop.v1.customers.create({"metadata": {"Known": "true"}}).id
    plain = shop.v1.customers.create().id
    first, allow = attempt(shop, 1000, customer=known), "Allow if ::customer:Known:: = 'true'"
    assert rules(shop, "test", allow)["examples"] == [first.id]
    block = "Block if :authorized_charges_per_customer_all_time: >= 3"
    assert "Past charges do not keep" in rules(shop, "test", block)["warnings"][0]
    for rule in (allow, block, "Review if :is_new_card_on_customer:"):
        rules(shop, "add", rule)
    cards = ["visa", "visa", "chargeDeclined", "amex", "visa"]
    found = [outcome(shop, card, customer=plain) for card in cards]
    assert found == ["manual_review", "authorized", "issuer_declined", "manual_review", "blocked"]
    assert outcome(shop, "amex", customer=known) == "authorized"
    rules(shop, "add", "Block if :converted_amount_in_jpy: > 500")
    assert outcome(shop) == "blocked"


def test_approved_tiny_cards_of_one_email_are_reviewed(shop: Merchant) -> None:
    customers = [shop.v1.customers.create({"email": "eve@example.com"}).id for _ in range(10)]
    payers = [{"customer": it} for it in customers] + [{"receipt_email": "eve@example.com"}] * 11
    charges = [
        attempt(shop, 100, COUNTRIES[n], error_on_requires_action=True, **payer)
        for n, payer in enumerate(payers)
    ]
    assert [it.outcome.type for it in charges] == ["authorized"] * 19 + ["manual_review"] * 2
    assert "19 cards in a row from one e-mail address" in explain(shop, charges[19].id)


def test_declined_cards_of_one_email_die_at_the_twentieth(shop: Merchant) -> None:
    faults = ["", "InsufficientFunds", "ExpiredCard", "IncorrectCvc", "LostCard"]
    cards = [*(f"visa_chargeDeclined{it}" for it in faults), *COUNTRIES[:15]]
    found = [attempt(shop, 100, it, receipt_email="eve@example.com").outcome.type for it in cards]
    assert found == ["issuer_declined"] * 5 + ["authorized"] * 14 + ["blocked"]


def test_card_testing_through_setup_intents_dies_at_its_twentieth_card(shop: Merchant) -> None:
    def save(card: str, customer: str) -> str:
        form = {"payment_method": f"pm_card_{card}", "customer": customer, "confirm": True}
        try:
            return shop.v1.setup_intents.create(form).status
        except stripe.CardError as error:
            return error.error.decline_code

    tester = shop.v1.customers.create().id
    assert [save(it, tester) for it in COUNTRIES[:21]] == ["succeeded"] * 19 + ["fraudulent"] * 2
    assert shop.events("setup_intent.setup_failed") == ["setup_intent.setup_failed"] * 2
    assert {save(it, shop.v1.customers.create().id) for it in COUNTRIES} == {"succeeded"}


@pytest.mark.long
def test_the_console_keeps_lists(shop: Merchant, browser: Browser) -> None:
    owner = join(shop.demo, shop.id)
    with visitor(browser, viewport=PHONE, locale="en-US") as page:
        tab = Tab(page, shop.demo)
        tab.adopt(owner)
        tab.open("rules")
        tab.act("Create list", {"Alias": "bad", "Type": ("Texts",)})
        tab.act("Add value", {"Value": "<b>eve@example.com"})
        expect(tab.main).to_contain_text("<b>eve@example.com")
        tab.review("value-lists")
        tab.act("Remove value")
        expect(tab.main).to_contain_text("No values")
        tab.act("Delete list")
        expect(tab.main).to_contain_text("No lists")
    audit = owner.must("GET", "/audit")["data"]
    assert audit[0]["action"] == "radar.value_list.delete" and "eve@" not in str(audit)
