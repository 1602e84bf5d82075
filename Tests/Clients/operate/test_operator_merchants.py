"""Merchants and payouts in the operators' console."""

import json
import re
from collections.abc import Iterator
from typing import Any, NamedTuple

import pytest
from playwright.sync_api import Browser, expect
from support import wire
from support.browser import inspect, visitor
from support.demo import Demo
from support.money import Merchant, advance, operate
from support.operator_console import OperatorConsole, Session, running_console
from support.waiting import eventually

pytestmark = pytest.mark.long

CLOSED_ACCOUNT = "110000000/000111111113"
SCRIPT = "<img src=x onerror=alert(1)>"
PAGE_ROWS = 25


class Shops(NamedTuple):
    paid: Merchant
    failed: Merchant
    held: Merchant
    manual: Merchant


@pytest.fixture(scope="module")
def shops(own_demo: Demo) -> Shops:
    """Behind a page of newer merchants."""
    assert operate(own_demo, "merchants", "list"), "the demo's merchant has its account at once"
    made = Shops(*(Merchant(own_demo) for _ in range(3)), Merchant(own_demo, "manual"))
    made.manual.pay(9000)
    made.failed.plan("--account", CLOSED_ACCOUNT, "--holder", "Shop")
    made.paid.pay(5000)
    made.failed.pay(7000)
    made.held.disputed(9000)
    advance(own_demo, 6)
    eventually(lambda: made.paid.payouts(status="paid") and made.failed.payouts(status="failed"))
    for number in range(PAGE_ROWS + 1):
        operate(own_demo, "merchants", "create", "--name", f"Café {number} {SCRIPT}")
    return made


@pytest.fixture
def console(own_demo: Demo) -> Iterator[OperatorConsole]:
    with running_console("--dir", own_demo.folder) as console:
        yield console


def pages(session: Session, path: str, member: str = "merchants") -> list[list[dict[str, Any]]]:
    found = [session.call(path)]
    while "next" in found[-1]:
        found.append(session.call(f"{path}&after={found[-1]['next']}"))
    return [page[member] for page in found]


def ids(session: Session, path: str) -> list[str]:
    return [merchant["id"] for page in pages(session, path) for merchant in page]


def test_pages_have_each_merchant_once(shops: Shops, console: OperatorConsole) -> None:
    session = console.sign_in()
    listed = ids(session, "merchant-list?search=")
    everyone = operate(shops.paid.demo, "merchants", "list")
    assert sorted(listed) == sorted(merchant["id"] for merchant in everyone)
    assert ids(session, "payout-overview?mode=test") == listed

    first, second = pages(session, "merchant-list?search=CAF%C3%89")
    assert len(first) == PAGE_ROWS
    numbers = [int(merchant["name"].split()[1]) for merchant in first + second]
    assert numbers == list(range(PAGE_ROWS, -1, -1))
    for text in (shops.paid.id, shops.paid.id[-12:]):
        assert ids(session, f"merchant-list?search={text}") == [shops.paid.id]
    for query in ("search=%25%26", "after=acct_none", "search=" + "x" * 500):
        assert session.call(f"merchant-list?{query}") == {"merchants": []}


def test_held_and_failed_payouts_have_reasons(shops: Shops, console: OperatorConsole) -> None:
    session = console.sign_in()
    [[failed]] = pages(session, "payout-overview?mode=test&only=failed")
    assert (failed["id"], failed["failed"]["failure_code"]) == (shops.failed.id, "account_closed")
    [[held]] = pages(session, "payout-overview?mode=test&only=held")
    assert held["id"] == shops.held.id
    assert [it["reason"] for it in held["plan"]["held_back"]] == ["open_disputes"]
    assert ids(session, "payout-overview?mode=live&only=failed") == []

    shown = json.dumps([failed, session.call(f"merchant-list?search={shops.failed.id}")])
    assert CLOSED_ACCOUNT[-8:] not in shown and shops.failed.key[-12:] not in shown


def test_a_merchants_payouts_are_paged(shops: Shops, console: OperatorConsole) -> None:
    merchant = shops.manual
    eventually(lambda: merchant.balance()[1] > 0)
    made = [merchant.v1.payouts.create({"amount": 100, "currency": "usd"}).id for _ in range(31)]
    found = pages(console.sign_in(), f"payout-list?mode=test&merchant={merchant.id}", "payouts")
    assert [len(page) for page in found] == [30, 1]
    assert sorted(payout["id"] for page in found for payout in page) == sorted(made)


def test_an_operator_follows_a_failed_payout(
    shops: Shops, console: OperatorConsole, browser: Browser
) -> None:
    demo = shops.failed.demo
    operate(demo, "cards", "approve", "--fingerprint", "AB12" * 10, "--merchant", shops.failed.id)
    with visitor(browser, viewport={"width": 1360, "height": 768}) as page:
        page.goto(console.invite())
        page.get_by_role("link", name="Merchants").click()
        expect(page.get_by_role("row", name=SCRIPT).first).to_be_visible()
        inspect(page, "operator-merchants")
        page.get_by_role("button", name="Next page").click()
        expect(page.get_by_role("row", name=shops.paid.id)).to_be_visible()
        page.get_by_label("Find a merchant").fill("café 25")
        page.keyboard.press("Enter")
        expect(page.get_by_role("row")).to_have_text([re.compile("Merchant"), re.compile("é 25")])

        page.get_by_role("link", name="Payouts").click()
        page.get_by_role("button", name="Test", exact=True).click()
        page.get_by_role("button", name="Next page").click()
        expect(page.get_by_role("row", name=shops.paid.id)).to_contain_text("Paid $49.70")
        expect(page.get_by_role("row", name=shops.held.id)).to_contain_text("its disputes")
        inspect(page, "operator-payouts")
        page.get_by_role("button", name="Failed").click()
        expect(page.get_by_role("row")).to_have_count(2)
        page.get_by_role("link", name=shops.failed.id).click()
        expect(page.get_by_text("Account closed.").first).to_be_visible()
        expect(page.get_by_text("…1113, Shop")).to_be_visible()
        expect(page.get_by_text(" ".join(["AB12"] * 10))).to_be_visible()
        expect(page.get_by_text("Incomplete", exact=True)).to_be_visible()
        inspect(page, "operator-merchant")

        dialog = page.get_by_role("dialog")
        page.get_by_role("button", name="Change schedule").click()
        dialog.get_by_label("New schedule").select_option("weekly")
        expect(dialog).to_contain_text("from daily to weekly")
        inspect(page, "operator-schedule")
        dialog.get_by_role("button", name="Change", exact=True).click()
        expect(dialog).to_contain_text("in test mode are weekly")
        dialog.get_by_role("button", name="Close", exact=True).last.click()
        assert shops.failed.plan()["schedule"] == "weekly"

        page.get_by_role("button", name="Revoke key 1", exact=True).click()
        expect(dialog).to_contain_text("last secret key in test mode")
        dialog.get_by_role("button", name="Revoke", exact=True).click()
        expect(dialog).to_contain_text("Key 1 is revoked")
        key = {"Authorization": f"Bearer {shops.failed.key}"}
        eventually(lambda: wire.send(demo.base, "GET", "/v1/balance", None, key).status == 401)

        page.set_viewport_size({"width": 390, "height": 844})
        for name, path in [
            ("merchant", page.url),
            ("merchants", f"{console.base}/merchants"),
            ("payouts", f"{console.base}/payouts?mode=test&only=failed"),
        ]:
            page.goto(path)
            page.get_by_role("row", name=re.compile("acct_|po_")).first.wait_for()
            assert page.evaluate("document.documentElement.scrollWidth") <= 390, name
            inspect(page, f"operator-{name}-phone")
