"""The totals of payouts, and the exports from order to payout."""

import csv
import io
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from decimal import Decimal
from pathlib import Path
from typing import Any
from urllib.parse import parse_qsl
from zoneinfo import ZoneInfo

import pytest
import stripe
from playwright.sync_api import Browser, expect
from support.browser import visitor
from support.console import Person, join
from support.console_pages import DESK, Tab
from support.demo import Demo
from support.money import Merchant, advance, operate
from support.waiting import eventually

Rows = list[dict[str, str]]
TOTALS = ["charges", "refunds", "disputes", "fees", "other_payouts", "carried"]
# More than one request adds up.
SALE_COUNT = 1010


@dataclass
class Books:
    """A shop after two scheduled payouts in dollars, one in yen, and one by hand."""

    shop: Merchant
    accountant: Person
    order: stripe.PaymentIntent
    large: stripe.Payout
    small: stripe.Payout


@pytest.fixture(scope="module")
def books(own_demo: Demo) -> Books:
    shop = Merchant(own_demo, schedule="manual")
    key = {"Authorization": f"Bearer {shop.key}"}
    sale = {"amount": 100, "currency": "usd", "source": "tok_visa"}

    def sell(_: int) -> int:
        return own_demo.send("POST", "/v1/charges", sale, headers=key).status

    with ThreadPoolExecutor(8) as threads:
        assert set(threads.map(sell, range(SALE_COUNT))) == {200}
    order = shop.pay(5000, description="=Order 17", metadata={"order": "17"})
    shop.v1.refunds.create({"payment_intent": order.id, "amount": 700})
    shop.pay(900, currency="jpy")
    shop.disputed(2000)
    advance(own_demo, 1)
    shop.v1.payouts.create({"amount": 1000, "currency": "usd"})
    shop.plan("--schedule", "daily")
    advance(own_demo, 1)
    eventually(lambda: len(shop.payouts()) == 3)
    large = max(shop.payouts(), key=lambda payout: payout.amount)
    shop.pay(3000)
    advance(own_demo, 2)
    eventually(lambda: len(shop.payouts()) == 4)
    shop.pay(4000, description="Not paid out yet")
    return Books(shop, join(own_demo, shop.id, "viewer"), order, large, shop.payouts()[0])


def rows_of(content: bytes) -> Rows:
    return list(csv.DictReader(io.StringIO(content.decode("utf-8-sig"), newline=""), strict=True))


def exported(person: Person, name: str, **form: str) -> Rows:
    content = b""
    while True:
        answer = person.post(f"/exports/{name}", form)
        assert answer.status == 200, answer.body
        content += answer.body
        if "sunny-next" not in answer.headers:
            return rows_of(content)
        form["starting_after"] = answer.headers["sunny-next"]


@pytest.fixture
def tab(browser: Browser, books: Books) -> Iterator[Tab]:
    with visitor(browser, viewport=DESK, locale="en-US", timezone_id="Asia/Tokyo") as page:
        tab = Tab(page, books.shop.demo)
        tab.adopt(books.accountant)
        yield tab


def download(tab: Tab, fields: dict[str, Any]) -> tuple[Rows, dict[str, str]]:
    """The file, and the parameters of its first request."""
    with tab.page.expect_download() as file, tab.page.expect_request("**/exports/*") as request:
        tab.act("Export", fields)
    return rows_of(Path(file.value.path()).read_bytes()), dict(parse_qsl(request.value.post_data))


def test_each_transaction_has_its_order_and_its_payout(books: Books):
    rows = exported(books.accountant, "balance_transactions")
    old = ["id", "created_utc", "amount", "fee", "net", "currency", "type", "source"]
    assert list(rows[0])[:9] == [*old, "available_utc"]
    refund, charge = (row for row in rows if row["payment"] == books.order.id)
    for row in (refund, charge):
        assert (row["description"], row["metadata"]) == ("'=Order 17", "order=17")
        assert (row["payout"], row["payout_status"]) == (books.large.id, "paid")
    arrival = datetime.fromtimestamp(books.large.arrival_date, UTC).date()
    assert charge["payout_arrival"] == str(arrival)
    assert (rows[0]["description"], rows[0]["payout"]) == ("Not paid out yet", "")
    for payout in books.shop.payouts():
        paid = [row for row in rows if row["payout"] == payout.id]
        total = sum(Decimal(row["net"]) for row in paid) * (1 if payout.currency == "jpy" else 100)
        assert total == (payout.amount if payout.automatic else 0)


def test_the_totals_of_each_payout_add_up_to_it(books: Books):
    rows = exported(books.accountant, "payouts")
    assert [row["id"] for row in rows] == [payout.id for payout in books.shop.payouts()]
    assert {row["amount"]: [row[name] for name in TOTALS] for row in rows} == {
        "724.40": ["1080.00", "-7.00", "-20.00", "-318.60", "-10.00", "0.00"],
        "29.70": ["30.00", "0.00", "0.00", "-0.30", "0.00", "0.00"],
        "870": ["900", "0", "0", "-30", "0", "0"],
        "10.00": [""] * 6,
    }


@pytest.mark.long
def test_a_payouts_page_has_its_totals_and_its_file(books: Books, tab: Tab):
    tab.open(f"payouts/{books.large.id}")
    cells = tab.main.get_by_role("table", name="Totals").locator("tbody tr > :last-child")
    expect(cells).to_have_text(["$1,080.00", "-$7.00", "-$20.00", "-$318.60", "-$10.00", "$724.40"])
    rows, _ = download(tab, {})
    assert len(rows) == SALE_COUNT + 5
    assert {(row["payout"], row["time_zone"]) for row in rows} == {(books.large.id, "Asia/Tokyo")}


@pytest.mark.long
@pytest.mark.parametrize(
    ("name", "day", "hours"),
    [
        ("Europe/Berlin", "2025-03-30", 23),
        ("America/New_York", "2025-11-02", 25),
        # This day has no midnight.
        ("America/Santiago", "2025-09-07", 23),
        ("Australia/Lord_Howe", "2025-04-06", 24.5),
    ],
)
def test_days_and_times_are_those_of_the_chosen_zone(tab: Tab, name: str, day: str, hours: float):
    zone = ZoneInfo(name)
    tab.open("refunds")
    _, sent = download(tab, {"Time zone": (name,), "First day": day, "Last day": day})
    first, last = int(sent["created[gte]"]), int(sent["created[lte]"])
    assert first == datetime.fromisoformat(day).replace(tzinfo=zone).timestamp()
    assert last + 1 - first == hours * 3600
    rules = [tuple(map(int, rule.split(":"))) for rule in sent["utc_offsets"].split(",")]
    change, offset = next(rule for rule in rules if first <= rule[0] <= last)
    before, after = (datetime.fromtimestamp(it, zone).utcoffset() for it in (change - 1, change))
    assert before != after == timedelta(seconds=offset)

    # The choice is remembered.
    (row,), _ = download(tab, {})
    local = datetime.fromisoformat(row["created_utc"]).replace(tzinfo=UTC).astimezone(zone)
    assert (row["created_local"], row["time_zone"]) == (f"{local:%F %T}", name)


@pytest.mark.long
def test_the_balance_shows_a_reserve_with_its_date_and_a_pause(browser: Browser, own_demo: Demo):
    shop = Merchant(own_demo)
    control = ["controls", "set", "--merchant", shop.id, "--reason", "new"]
    operate(own_demo, *control, "rolling-reserve", "--basis-points", 1000, "--period", "90d")
    sale = shop.pay(5000, "bypassPending")
    eventually(lambda: shop.balance() == (0, 4470))
    operate(own_demo, *control, "pause")
    assert not shop.v1.accounts.retrieve_current().charges_enabled
    day = datetime.fromtimestamp(sale.created, UTC) + timedelta(days=90)
    with visitor(browser, viewport=DESK, locale="en-US", timezone_id="America/Denver") as page:
        tab = Tab(page, own_demo)
        tab.adopt(join(own_demo, shop.id, "viewer"))
        tab.open("balance")
        cells = tab.main.get_by_role("table", name="Coming releases").locator("tbody tr > *")
        expect(cells).to_have_text([f"{day:%b} {day.day}, {day.year}", "Reserve", "$5.00"])
        expect(tab.main).to_contain_text("has paused new payments")


def test_wrong_zones_payouts_and_cursors_are_refused(books: Books):
    person, payout = books.accountant, books.large.id
    cursor = person.must("GET", f"/payout_totals/{payout}")["next"]
    for form in [
        {"time_zone": "Europe/Berlin"},
        {"utc_offsets": "0:3600"},
        {"time_zone": "=1", "utc_offsets": "0:3600"},
        *({"time_zone": "A", "utc_offsets": it} for it in (",", "0", "0:86400", "5:0,5:60")),
        {"starting_after": f"{payout}~"},
        {"starting_after": f"{cursor.rsplit('~', 1)[0]}~{2**63 - 1}"},
        {"payout": payout},
    ]:
        assert person.post("/exports/payouts", form).status == 400, form
    assert person.get(f"/payout_totals/{books.small.id}?starting_after={cursor}").status == 400
    stranger = join(books.shop.demo, Merchant(books.shop.demo).id)
    assert stranger.get(f"/payout_totals/{payout}").status == 404
    assert stranger.post("/exports/payouts", {"starting_after": cursor}).status == 404
    assert stranger.post("/exports/balance_transactions", {"payout": payout}).status == 404
