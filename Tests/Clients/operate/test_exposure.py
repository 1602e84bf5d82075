"""Risky merchants, and an operator's answers to them in the console."""

import json
import re
from collections.abc import Iterator
from typing import Any, NamedTuple

import pytest
from playwright.sync_api import Browser, Page, expect
from support.browser import inspect, visitor
from support.demo import Demo, run
from support.money import Merchant, operate
from support.operator_console import OperatorConsole, running_console
from support.waiting import eventually

pytestmark = pytest.mark.long


class Shops(NamedTuple):
    large: Merchant
    disputed: Merchant
    small: Merchant


@pytest.fixture(scope="module")
def shops(own_demo: Demo) -> Shops:
    made = Shops(*(Merchant(own_demo) for _ in range(3)))
    made.large.pay(99_999_999)
    for _ in range(5):
        made.disputed.pay(1000, "createDispute")
    made.small.v1.refunds.create({"payment_intent": made.small.pay(4000).id, "amount": 1000})
    made.small.pay(9000, capture_method="manual")
    eventually(lambda: len(made.disputed.v1.disputes.list().data) == 5)
    eventually(lambda: sum(made.small.balance()) == 2970)
    return made


@pytest.fixture
def console(own_demo: Demo) -> Iterator[OperatorConsole]:
    with running_console("--dir", own_demo.folder) as console:
        yield console


def ranking(demo: Demo, *options: str) -> list[dict[str, Any]]:
    return operate(demo, "merchants", "exposure", *options)["merchants"]


def test_merchants_are_ranked_and_a_hold_ends_the_alert(shops: Shops, own_demo: Demo) -> None:
    ids = [shop.id for shop in shops]
    large, disputed, small = rows = [it for it in ranking(own_demo) if it["id"] in ids]
    assert [row["id"] for row in rows] == ids
    assert [row["warnings"] for row in rows] == [["volume_jump"], ["dispute_rate"], []]
    names = ("exposure", "volume", "payment_count", "refund_rate", "dispute_rate")
    assert [[row["funds"][0][name] for name in names] for row in rows] == [
        [99_999_999, 99_999_999, 1, 0, 0],
        [-sum(shops.disputed.balance()), 5000, 5, 0, 1],
        [3000, 4000, 1, 0.25, 0],
    ]
    assert ranking(own_demo, "--merchant", small["id"]) == [small]
    after = f"{large['exposure_euro_cents']}.{large['id']}"
    assert ranking(own_demo, "--warned", "--after", after) == [disputed]
    assert ranking(own_demo, "--mode", "live") == []
    command = ["merchants", "exposure", "--dir", own_demo.folder]
    assert re.search(r"\$999,999.99 .* volume jump", run(*command).stdout)
    assert "parameter after" in run(*command, "--after", "x").stderr
    assert "no merchant" in run(*command, "--merchant", "acct_x").stderr

    def counts() -> list[float]:
        signs = ("volume_jump", "high_dispute_rate")
        return [own_demo.metric(f"sunny_merchants_{sign}", mode="test") for sign in signs]

    operate(own_demo, "controls", "set", "hold", "--merchant", disputed["id"], "--reason", "Fraud")
    # A node keeps a count the longer, the slower its machine is: for five minutes at most.
    eventually(lambda: counts() == [1, 0], within=320)


def test_a_form_has_only_its_own_routes_and_fields(console: OperatorConsole) -> None:
    session = console.sign_in()
    for path, fields in [
        ("cluster/drain", {"node": "eu-1"}),
        ("merchants/create", {"name": "Shop", "person": "ada@example.com"}),
    ]:
        assert session.send("plan", {"kind": "form", "path": path, "fields": fields}).status == 400
    nameless = session.call("plan", {"kind": "form", "path": "merchants/create", "fields": {}})
    assert "name" in nameless["plan"]["refusal"] and "ticket" not in nameless


def confirm(page: Page, fields: dict[str, str]) -> None:
    """Fills the open form, and has its change signed."""
    dialog = page.get_by_role("dialog")
    for label, text in fields.items():
        dialog.get_by_label(label, exact=True).fill(text)
    dialog.get_by_role("button", name="Continue").click()
    expect(dialog).to_contain_text("Will be signed")
    dialog.locator(".primary:not([aria-disabled])").click()
    expect(dialog.locator(".tone-good")).to_be_visible()
    page.keyboard.press("Escape")


def test_an_operator_protects_the_provider(
    shops: Shops, own_demo: Demo, console: OperatorConsole, browser: Browser
) -> None:
    debtor = Merchant(own_demo)
    debtor.disputed(1000)
    with visitor(browser, viewport={"width": 1360, "height": 768}) as page:

        def press(name: str) -> None:
            page.get_by_role("button", name=name, exact=True).click()

        def follow(name: str) -> None:
            page.get_by_role("link", name=name).first.click()

        page.goto(console.invite())
        follow("Exposure")
        press("Test")
        expect(page.get_by_role("row", name=shops.large.id)).to_contain_text("Jump in volume")
        inspect(page, "operator-exposure")
        follow(shops.small.id)
        expect(page.locator(".stat", has_text="Refund rate")).to_contain_text("25%")

        press("Set the fixed reserve")
        page.get_by_label("Amount").fill("500")
        page.get_by_label("Reason").fill("Late deliveries")
        press("Continue")
        expect(page.get_by_role("dialog")).to_contain_text("Add the currency")
        inspect(page, "operator-form")
        confirm(page, {"Amount": "1,500.50 USD; JPY 700"})
        expect(page.get_by_role("row", name="Late deliveries")).to_contain_text("$1,500.50")
        press("Set the payout hold")
        page.get_by_label("Limit refunds").check()
        confirm(page, {"Reason": "Review"})
        press("Lift the fixed reserve")
        confirm(page, {"Reason": "Delivered"})
        shown = own_demo.page(f"/admin/controls?merchant={shops.small.id}")[2]
        [hold] = json.loads(shown)["controls"]
        assert (hold["reason"], hold["limit_refunds"]) == ("Review", True)

        press("Add a price")
        confirm(page, {"Percentage": "1.5", "Fixed fee in minor units": "25"})
        expect(page.get_by_role("table", name="Prices")).to_contain_text("1.5% + 25")
        press("Show the statement")
        expect(page.get_by_role("table", name="Statement")).to_contain_text("$0.30")
        inspect(page, "operator-merchant-controls")

        follow("Debts")
        press("Test")
        debt = page.get_by_role("row", name=debtor.id)
        expect(debt).to_contain_text("$15.30")
        inspect(page, "operator-debts")
        debt.get_by_role("button", name="Write off").click()
        confirm(page, {"Amount in USD": "5.30", "Note": "Goodwill"})
        expect(debt).to_contain_text("$10.00")

        follow("Books")
        press("Test")
        press("Show the books")
        expect(page.get_by_role("row", name=debtor.id)).to_contain_text("$5.30")
        expect(page.get_by_role("link", name=debtor.id)).to_contain_text("Shop")
        expect(page.get_by_role("row", name="Total").get_by_role("cell").last).to_have_text("$0.00")
        inspect(page, "operator-books")

        follow("Merchants")
        follow("Defaults")
        press("Set the rolling reserve")
        confirm(page, {"Percentage": "10", "Days": "90", "Reason": "New merchant"})
        follow("Merchants")
        press("Create a merchant")
        confirm(page, {"Name": "Tea & Cake", "Country": "DE", "Percentage fee": "2.5"})
        follow("Tea & Cake")
        expect(page.get_by_role("row", name="New merchant")).to_contain_text("for 90 days")
        expect(page.get_by_text("2.5% + ")).to_be_visible()
