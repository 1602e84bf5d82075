"""An operator ends breaks: by command, and in the console."""

import json
import time
from collections.abc import Iterator
from typing import Any

import pytest
from playwright.sync_api import Browser, expect
from support.browser import inspect, visitor
from support.demo import Demo, run
from support.money import Merchant, breaks, operate
from support.operator_console import running_console
from support.waiting import eventually
from test_settlement import Clerk

pytestmark = pytest.mark.long


@pytest.fixture
def demo(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Demo]:
    """Its books are made to differ from the acquirer's."""
    made = Demo(tmp_path_factory.mktemp("breaks") / "demo").start()
    yield made
    made.stop()


def end(demo: Demo, action: str, found: dict[str, Any], *options: object) -> str:
    arguments = ("settlement", action, found["id"], "--note", "asked", *options)
    first = operate(demo, *arguments)["result"]
    assert operate(demo, *arguments)["result"] == first
    return str(first)


def refusal(demo: Demo, action: str, found: dict[str, Any], *options: object) -> str:
    done = run("settlement", action, found["id"], "--note", "x", *options, "--dir", demo.folder)
    assert done.returncode != 0, done.stdout
    return str(done.stderr)


def test_each_action_books_once_and_a_late_line_takes_it_back(demo: Demo) -> None:
    shops = [Merchant(demo, "manual") for _ in range(2)]
    shop, other = shops
    named, charged, lost, abroad = (shop.pay(it) for it in (1030, 2030, 3030, 4030))
    own = other.pay(5030)
    clerk = Clerk(demo)
    lines = [
        f"{it},ZZZ00000000{place},T-1,{amount},usd"
        for place, (it, amount) in enumerate([("sale", 1030), ("refund", 700), ("sale", 5)])
    ]
    clerk.deliver(clerk.text(clerk.line(own), *lines))
    sale, refund, small = sorted(breaks(demo), key=lambda it: it["id"])
    assert (refund["difference"], refund["actions"]) == (-700, ["book", "charge", "write-off"])

    assert "awaits no 1030" in refusal(demo, "book", sale, "--payment", charged.id)
    assert "name the merchant" in refusal(demo, "charge", refund)
    assert "ends by" in refusal(demo, "elsewhere", small)
    end(demo, "book", sale, "--payment", named.id)
    assert "is charged 700 usd" in end(demo, "charge", refund, "--merchant", other.id)
    assert "has ended" in refusal(demo, "write-off", refund)
    operate(demo, "settlement", "resolve", small["id"], "--note", "later")
    assert "keeps 5 usd" in end(demo, "write-off", small)
    assert (shop.balance(), other.balance()) == ((9000, 1000), (0, 4300))
    [seen] = other.transactions(type="adjustment")
    assert (seen.net, seen.source) == (-700, None)
    assert other.v1.balance_transactions.retrieve(seen.id).status == "available"

    run("clock", "advance", "2d", "--wait", 0, "--dir", demo.folder)
    clerk.deliver(clerk.text(days=1, cut_over=int(time.time()) + 1))
    eventually(lambda: len(breaks(demo)) == 3)
    overdue = {it["subject"]: it for it in breaks(demo)}
    assert sum(it["difference"] for it in overdue.values()) == -9090
    for action, payment in [("charge", charged), ("write-off", lost), ("elsewhere", abroad)]:
        end(demo, action, overdue[payment.id])
    assert (shop.balance(), breaks(demo)) == ((0, 10_000 - 2030), [])

    clerk.deliver(clerk.text(*map(clerk.line, (charged, charged, lost, abroad)), days=2))
    eventually(lambda: shop.balance() == (0, 10_000))
    assert sorted(it["difference"] for it in breaks(demo)) == [2030, 4030]
    assert sum(it.net for it in shop.transactions()) == 10_000

    def reconciled(*options: str) -> Any:
        return json.loads(demo.reconcile("--wait", 0, "--output", "json", *options).stdout)

    eventually(lambda: reconciled()["flows"][0]["written_off"] == 5)
    assert reconciled("--from", "2001-01-01")["payments"] == 5
    assert reconciled("--to", "2001-01-01")["transactions"] == 0

    clerk.count += 1
    clerk.put(clerk.text(days=2))
    eventually(lambda: any(it["actions"] == ["skip"] for it in breaks(demo)))
    operate(demo, "settlement", "skip", "acquirer-1", "--through", clerk.count - 1)
    eventually(lambda: clerk.show(f"acquirer-1:{clerk.count - 1}")["file"]["is_read"])


def test_the_console_charges_a_merchant(browser: Browser, demo: Demo) -> None:
    shop = Merchant(demo, "manual")
    sale = shop.pay(1030)
    clerk = Clerk(demo)
    clerk.deliver(clerk.text(clerk.line(sale), "refund,ZZZ000000001,T-1,700,usd"))
    with running_console("--dir", demo.folder) as console, visitor(browser) as page:
        page.goto(console.invite())
        page.get_by_role("link", name="Breaks").click()
        expect(page.get_by_role("row").filter(has_text="ZZZ000000001")).to_contain_text("7.00")
        inspect(page, "operator-breaks")
        page.get_by_role("button", name="End acquirer-1").click()
        dialog = page.get_by_role("dialog")
        dialog.get_by_label("Action").select_option("Charge the merchant")
        dialog.get_by_label("Merchant", exact=True).fill(shop.id)
        dialog.get_by_label("Note").fill("refunded by phone")
        inspect(page, "operator-break-form")
        dialog.get_by_role("button", name="Continue").click()
        expect(dialog).to_contain_text("is charged 700 usd")
        assert shop.balance() == (0, 1000)
        for name in ("Charge the merchant", "Close"):
            dialog.get_by_role("button", name=name, exact=True).click()
        expect(page.get_by_text("No breaks")).to_be_visible()
    assert shop.balance() == (0, 300)
    assert "refunded" in json.dumps(operate(demo, "audit"))
