"""Report runs: their sums against the API's objects, their zones, and who may read them."""

from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime
from decimal import Decimal
from pathlib import Path
from typing import Any
from zoneinfo import ZoneInfo

import pytest
import stripe
from playwright.sync_api import Browser, expect
from support.apps import App
from support.browser import visitor
from support.console import join
from support.console_pages import DESK, Tab
from support.demo import Demo, address, run
from support.money import Merchant, advance, operate
from support.reports import ACTIVITY, BALANCE, Rows, fetch, finished, report, rows_of
from support.waiting import eventually

RUNS = "/v1/reporting/report_runs"
# More than a page of the reporter, and with their descriptions more than a part of a download.
SALE_COUNT = 270


@pytest.fixture(scope="module")
def cluster(module_path: Path) -> Iterator[Demo]:
    demo = Demo(module_path / "demo", nodes=3).start()
    try:
        for node in demo.nodes:
            url = address(node["http"]) + RUNS
            eventually(lambda url=url: fetch(url, demo.key).ok, within=60)
        yield demo
    finally:
        demo.stop()


class PatientMerchant(Merchant):
    """Pays once more where a change of leader has lost an attempt."""

    def pay(self, amount: int, card: str = "visa", **changes: Any) -> stripe.PaymentIntent:
        try:
            return super().pay(amount, card, **changes)
        except stripe.CardError as error:
            assert error.code == "processing_error", error
            return super().pay(amount, card, **changes)


def new_shop(cluster: Demo, schedule: str = "daily") -> Merchant:
    shop = PatientMerchant(cluster, schedule)
    shop.v1 = shop.at(0, retries=3)
    return shop


@pytest.fixture(scope="module")
def shop(cluster: Demo) -> Merchant:
    """A month in three currencies, with a refund, a dispute, and two payouts by hand."""
    shop = new_shop(cluster, "manual")
    with ThreadPoolExecutor(8) as threads:
        list(threads.map(lambda n: shop.pay(100 + n, description="é" * 400), range(SALE_COUNT)))
    order = shop.pay(5000, description='=Order "17",\nurgent', metadata={"order": "@17"})
    shop.v1.refunds.create({"payment_intent": order.id, "amount": 700, "metadata": {"why": "late"}})
    shop.pay(900, currency="jpy")
    shop.pay(50_000, currency="isk")
    shop.disputed(2000)
    advance(cluster, 1)
    eventually(lambda: shop.balance()[1] > 2000)
    shop.v1.payouts.create({"amount": 1000, "currency": "usd"})
    shop.v1.payouts.cancel(shop.v1.payouts.create({"amount": 500, "currency": "usd"}).id)
    shop.plan("--schedule", "daily")
    advance(cluster, 1)
    eventually(lambda: len(shop.payouts()) >= 5, within=60)
    shop.pay(3000)
    advance(cluster, 28)
    eventually(lambda: shop.balance() == (0, 0), within=60)
    shop.plan("--schedule", "manual")
    shop.pay(4000, description="Not paid out yet")
    return shop


def present(shop: Merchant) -> int:
    """The end of the present second."""
    return shop.v1.reporting.report_types.retrieve(BALANCE).data_available_end + 1


def minor(row: dict[str, str], column: str = "net") -> int:
    return int(Decimal(row[column]) * (1 if row["currency"] == "jpy" else 100))


def sums(rows: Rows, by: str, column: str = "net") -> dict[str, int]:
    found: Counter[str] = Counter()
    for row in rows:
        found[row[by]] += minor(row, column)
    return dict(found)


@pytest.mark.long
def test_a_months_report_adds_up_to_its_payouts(shop: Merchant) -> None:
    automatic = [payout for payout in shop.payouts() if payout.automatic]
    rows = report(shop, "payout_reconciliation.itemized.5")
    assert sums(rows, "automatic_payout_id") == {it.id: it.amount for it in automatic}
    # A carried remainder would make any report add up.
    assert all(row["balance_transaction_id"] for row in rows)
    for payout in automatic:
        ids = [
            it["balance_transaction_id"] for it in rows if it["automatic_payout_id"] == payout.id
        ]
        listed = shop.transactions(payout=payout.id)
        assert sorted(ids) == sorted(it.id for it in listed)
    summary = report(shop, "payout_reconciliation.summary.1")
    for column in ("gross", "fee", "net"):
        assert sums(summary, "currency", column) == sums(rows, "currency", column)
    assert sum(int(row["count"]) for row in summary) == len(rows)

    last = automatic[0]
    own = [row for row in rows if row["automatic_payout_id"] == last.id]
    assert report(shop, "payout_reconciliation.by_id.itemized.4", payout=last.id) == own
    assert report(shop, "payout_reconciliation.itemized.5", interval_start=last.created) == own
    earlier = report(shop, "payout_reconciliation.itemized.5", interval_end=last.created)
    assert earlier + own == rows
    one = report(shop, "payout_reconciliation.by_id.summary.1", payout=last.id)
    assert sums(one, "currency") == {"usd": last.amount}


@pytest.mark.long
def test_every_transaction_is_in_one_report_once(shop: Merchant) -> None:
    activity, payouts = report(shop, ACTIVITY), report(shop, "payouts.itemized.3")
    assert sorted(
        (it["balance_transaction_id"], it["reporting_category"], minor(it, "gross"), minor(it))
        for it in activity + payouts
    ) == sorted((it.id, it.reporting_category, it.amount, it.net) for it in shop.transactions())
    assert {row["payout_id"] for row in payouts} == {it.id for it in shop.payouts()}
    for kind, rows in [("balance_change_from_activity", activity), ("payouts", payouts)]:
        summary = report(shop, f"{kind}.summary.1")
        assert sums(summary, "reporting_category") == sums(rows, "reporting_category")


def test_a_balance_begins_where_the_one_before_ends(shop: Merchant) -> None:
    middle = shop.payouts()[-1].created
    first, second = (
        sums(report(shop, BALANCE, currency="usd", **{side: middle}), "category", "net_amount")
        for side in ("interval_end", "interval_start")
    )
    assert first["starting_balance"] == 0 < first["ending_balance"] == second["starting_balance"]
    assert second["ending_balance"] == sum(shop.balance()) == 3970
    assert first["activity_gross"] + first["activity_fee"] == first["activity"]
    paid = [it for it in shop.payouts() if it.currency == "usd" and it.status != "canceled"]
    assert second["payouts"] == -sum(it.amount for it in paid)


def test_columns_lead_from_the_order_to_its_payout(shop: Merchant) -> None:
    [refund] = shop.v1.refunds.list().data
    [entry] = shop.transactions(type="refund")
    times = {
        name: f"{datetime.fromtimestamp(entry.created, ZoneInfo(zone)):%F %T}"
        for name, zone in [("created", "Asia/Kathmandu"), ("created_utc", "UTC")]
    }
    wanted = times | {
        "description": '\'=Order "17",\nurgent',
        "payment_metadata[order]": "'@17",
        "refund_metadata[why]": "late",
        "payment_intent_id": refund.payment_intent,
        "charge_id": refund.charge,
        "source_id": refund.id,
        "card_brand": "visa",
        "customer_facing_amount": "-7.00",
        "invoice_id": "",
    }
    columns = [*wanted, "automatic_payout_id"]
    [row] = report(
        shop, ACTIVITY, columns=columns, reporting_category="refund", timezone="Asia/Kathmandu"
    )
    assert list(row) == columns
    assert entry.id in {it.id for it in shop.transactions(payout=row.pop("automatic_payout_id"))}
    assert row == wanted


def test_every_node_gives_the_file(shop: Merchant) -> None:
    done = finished(shop, ACTIVITY)
    file = shop.v1.files.retrieve(done.result.id)
    assert (file.purpose, file.type, file.url) == ("finance_report_run", "csv", done.result.url)
    path = f"/v1/files/{file.id}/contents"
    copies = {fetch(address(it["http"]) + path, shop.key).content for it in shop.demo.nodes}
    copies.add(join(shop.demo, shop.id, "viewer").get(path).body)
    assert [len(copy) for copy in copies] == [file.size] and file.size > 200_000
    event = shop.v1.events.list({"type": "reporting.report_run.succeeded"}).data[0]
    assert event.data.object.result.url == file.url
    assert shop.v1.reporting.report_runs.list().data[0].id == done.id


@pytest.mark.parametrize(
    ("zone", "day", "hours"),
    [
        ("Europe/Berlin", "2025-03-30", 23),
        ("America/New_York", "2025-11-02", 25),
        # A day without midnight, and one with two.
        ("America/Santiago", "2025-09-07", 23),
        ("America/Havana", "2025-11-02", 25),
        ("Australia/Lord_Howe", "2025-04-06", 24.5),
        # A change of the standard time.
        ("Asia/Almaty", "2024-02-29", 25),
    ],
)
def test_a_day_with_a_change_of_clocks(shop: Merchant, zone: str, day: str, hours: float) -> None:
    choices = ["--from", day, "--through", day, "--timezone", zone, "--currency", "usd"]
    done = run("reports", "run", BALANCE, *choices, "--key", shop.key, "--dir", shop.demo.folder)
    assert done.returncode == 0, done.stderr
    first, *_, last = (row["description"] for row in rows_of(done.stdout))
    assert (first, last) == (f"Starting balance ({day})", f"Ending balance ({day})")
    asked = shop.v1.reporting.report_runs.list().data[0].parameters
    start = datetime.fromisoformat(day).replace(tzinfo=ZoneInfo(zone)).timestamp()
    assert (asked.interval_start, asked.interval_end) == (start, start + hours * 3600)


def test_the_command_saves_a_month(shop: Merchant, tmp_path: Path) -> None:
    month = f"{datetime.fromtimestamp(shop.transactions()[0].created, ZoneInfo('UTC')):%Y-%m}"
    choices = ["--month", month, "--columns", "net,description", "--to", tmp_path / "a.csv"]
    operate(shop.demo, "reports", "run", ACTIVITY, *choices, "--key", shop.key)
    last = rows_of((tmp_path / "a.csv").read_text())[-1]
    assert last == {"net": "39.70", "description": "Not paid out yet"}
    assert BALANCE in [it["id"] for it in operate(shop.demo, "reports", "types")["types"]]


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("reporting_category", "charge' OR '1'='1"),
        ("currency", "usd; DROP TABLE rows"),
        ("columns", ["net FROM rows --"]),
        ("columns", ["net", "net"]),
        ("columns", ["payment_metadata[]"]),
        ("timezone", "Europe/Atlantis"),
        ("timezone", "Europe/../UTC"),
        ("timezone", "../../etc/x"),
        ("interval_start", -1),
        ("interval_end", 1),
        ("interval_end", 2**63 - 1),
        ("interval_end", 250_000_000_000),
        ("connected_account", "acct_1"),
    ],
)
def test_bad_parameters_are_refused_by_name(shop: Merchant, name: str, value: Any) -> None:
    with pytest.raises(stripe.InvalidRequestError) as refused:
        finished(shop, ACTIVITY, **{"interval_start": 1, name: value})
    assert refused.value.param == f"parameters[{name}]"


def test_a_report_is_for_its_merchant_and_needs_its_permission(shop: Merchant) -> None:
    demo, done = shop.demo, finished(shop, BALANCE)
    urls = [f"{demo.base}{RUNS}/{done.id}", done.result.url]
    assert [fetch(url, demo.key).status_code for url in urls] == [404, 404]
    for asker, payout in [(new_shop(demo), shop.payouts()[0]), (shop, shop.payouts()[-1])]:
        with pytest.raises(stripe.InvalidRequestError, match="No such automatic payout"):
            finished(asker, "payout_reconciliation.by_id.summary.1", payout=payout.id)
    for access, status in [("files:read", 403), ("files:read,report_runs:read", 200)]:
        key = operate(demo, "keys", "create", shop.id, "--access", access)["secret_key"]
        assert [fetch(url, key).status_code for url in urls] == [status, status]
        token = App(demo, shop.id, scope=access).tokens()["access_token"]
        assert [fetch(url, token).status_code for url in urls] == [status, status]
    assert join(demo, shop.id, "support").get(f"/v1/files/{done.result.id}/contents").status == 403


def test_the_runs_of_a_day_are_bounded(cluster: Demo) -> None:
    runs = new_shop(cluster).v1.reporting.report_runs
    order = {"report_type": BALANCE, "parameters": {"interval_start": 0, "interval_end": 1}}
    for _ in range(10):
        for _ in range(10):
            runs.create(order)
        eventually(lambda: all(it.result for it in runs.list().data), within=60)
    with pytest.raises(stripe.RateLimitError, match="100 in a day"):
        runs.create(order)


@pytest.mark.long
def test_an_accountant_runs_a_report_in_the_console(shop: Merchant, browser: Browser) -> None:
    with visitor(browser, viewport=DESK, locale="en-US", timezone_id="Asia/Tokyo") as page:
        tab = Tab(page, shop.demo)
        tab.adopt(join(shop.demo, shop.id, "viewer"))
        tab.open("reports")
        days = {"First day": "2020-01-01", "Last day": "2099-01-01"}
        tab.act("New report", {"Report": ("Itemized balance change from activity",), **days})
        button = tab.button("Download", tab.row("Asia/Tokyo"))
        expect(button).to_be_visible(timeout=60_000)
        with page.expect_download() as file:
            button.click()
        rows = rows_of(Path(file.value.path()).read_text("utf-8-sig"))
        assert len(rows) > SALE_COUNT and rows[0]["automatic_payout_id"].startswith("po_")
        tab.review("reports")


def test_an_erasure_removes_the_results_with_names_and_a_week_the_rest(cluster: Demo) -> None:
    shop = new_shop(cluster)
    person = shop.v1.customers.create({"name": "Ada Quill"})
    shop.pay(1000, customer=person.id)
    named = finished(shop, ACTIVITY, columns=["customer_name"])
    plain = finished(shop, BALANCE, interval_end=present(shop))
    assert "Ada Quill" in fetch(named.result.url, shop.key).text
    operate(cluster, "vault", "erase", person.id)
    assert [fetch(it.result.url, shop.key).status_code for it in (named, plain)] == [404, 200]
    assert shop.v1.reporting.report_runs.retrieve(named.id).result is None
    again = report(shop, ACTIVITY, columns=["customer_name", "net"])
    assert again == [{"customer_name": "", "net": "9.70"}]
    advance(cluster, 7)
    eventually(lambda: fetch(plain.result.url, shop.key).status_code == 404, within=60)
