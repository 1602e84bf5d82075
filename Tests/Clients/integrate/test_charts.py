"""Charts in both consoles: over real payments, and over an invented year that Python recounts."""

import csv
import subprocess
from collections import Counter, defaultdict
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime, timedelta
from pathlib import Path
from typing import Any
from urllib.parse import urlencode
from zoneinfo import ZoneInfo

import pytest
import stripe
from playwright.sync_api import expect
from support.browser import inspect, running_browser, visitor
from support.charts import chart, invent, lake_demo, zone
from support.console import Person, join
from support.console_pages import DESK, Tab
from support.demo import binary
from support.lake_engines import delta_rows
from support.money import Merchant, advance, operate
from support.operator_console import running_console
from support.waiting import eventually

BERLIN = "Europe/Berlin"


@dataclass
class Year:
    shop: Merchant
    owner: Person
    # Of all merchants, each with its `local` time in Berlin.
    charges: list[dict[str, Any]]

    @property
    def sales(self) -> list[dict[str, Any]]:
        return [
            it for it in self.charges if it["account"] == self.shop.id and it["amount_captured"]
        ]


@pytest.fixture(scope="module")
def year(module_path: Path) -> Iterator[Year]:
    with lake_demo(module_path / "year") as demo:
        shop = Merchant(demo)
        charges = delta_rows(invent(demo, 20_000, shop.id, "acct_other") / "charges")
        for it in charges:
            it["local"] = datetime.fromisoformat(it["created"]).astimezone(ZoneInfo(BERLIN))
        yield Year(shop, join(demo, shop.id), charges)


def total(answer: Any, column: str = "value") -> int:
    return sum(row[column] for row in answer["data"])


@pytest.mark.long
def test_charts_follow_real_payments(tmp_path: Path) -> None:
    with lake_demo(tmp_path / "demo") as demo:
        shop = Merchant(demo)
        owner = join(demo, shop.id)
        Merchant(demo).pay(77_700)
        hold, sale = shop.pay(5000, capture_method="manual"), shop.pay(1000)
        shop.pay(900, "mastercard", currency="jpy")
        with pytest.raises(stripe.CardError):
            shop.pay(300, "chargeDeclined")
        shop.disputed(2000)
        operate(demo, "lake", "export", "--once")
        assert total(chart(owner, "volume")) == 3000

        shop.v1.payment_intents.capture(hold.id, {"amount_to_capture": 4000})
        shop.v1.refunds.create({"payment_intent": sale.id, "amount": 250})
        advance(demo, 2)
        shop.pay(500)
        operate(demo, "lake", "export", "--once")
        fees = sum(it.fee for it in shop.transactions() if it.currency == "usd")
        expected = {"volume": 7500, "payments": 5, "refunds": 250, "disputes": 1, "fees": fees}
        assert {name: total(chart(owner, name)) for name in expected} == expected
        rate = chart(owner, "approval_rate", by="link", method="card")
        assert (total(rate), total(rate, "base")) == (5, 6)
        assert total(chart(owner, "customers"), "returning") >= 1
        visa = [it for it in chart(owner, "dispute_limits")["data"] if it["scheme"] == "visa"]
        warnings = len(shop.v1.radar.early_fraud_warnings.list().data)
        assert [sum(it[key] for it in visa) for key in ("cases", "sales")] == [1 + warnings, 4]
        (tmp_path / "own.yaml").write_text(
            "name: own\nversion: 1\nfrom: 2020-01-01\nexamples: [{expect: nothing}]\n"
            "parameters: [{name: visa_case_count, value: 7, citation: The contract}]\n"
        )
        operate(demo, "compliance", "packs", "install", tmp_path / "own.yaml")
        operate(demo, "compliance", "packs", "promote", "own")
        eventually(
            lambda: {it["cases_limit"] for it in chart(owner, "dispute_limits")["data"]} == {7, 100}
        )
        cash = chart(owner, "cash_forecast")
        assert cash["withheld"] and {day["expected"] for day in cash["data"]} == {None}

        file = owner.post("/exports/chart", {"currency": "JPY", "by": "brand"}).body
        rows = csv.DictReader(file.decode("utf-8-sig").splitlines())
        found = [(it["group"], it["value"], it["currency"]) for it in rows if it["value"] != "0"]
        assert found == [("mastercard", "900", "jpy")]
        owner.mode = "live"
        assert chart(owner, "payments")["data"] == []

        # No engine starts and answers within a millisecond.
        settings = demo.folder / f"{demo.node['id']}.yaml"
        text = settings.read_text()
        settings.write_text(text.replace("\nlake:\n", "\nlake:\n  query_timeout: 1ms\n"))
        demo.kill_node()
        # The demo would write the file anew.
        with subprocess.Popen([binary(), "node", "--config", settings]) as node:
            try:
                demo.await_ready()
                eventually(lambda: owner.get("/chart").error.get("code") == "timeout")
            finally:
                node.kill()


def test_another_shell_finds_the_demos_engine(year: Year, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv("SUNNY_DUCKDB")
    monkeypatch.setenv("PATH", "/usr/bin")
    found = operate(
        year.shop.demo, "lake", "query", "SELECT count(DISTINCT account) n FROM charges"
    )
    assert found["rows"] == [{"n": 2}]


def test_days_of_a_zone_have_their_own_payments(year: Year) -> None:
    answer = chart(year.owner, "volume", days=370, step="day", by="country", **zone(BERLIN))
    named = {it["group"] for it in answer["data"]}
    assert (answer["currencies"], len(named)) == (["usd", "eur"], 8)
    expected: Counter[tuple[str, str]] = Counter()
    for it in year.sales:
        if it["currency"] == "usd":
            expected[f"{it['local']:%F}", it["country"]] += it["amount_captured"]
    assert Counter({(it["period"], it["group"]): it["value"] for it in answer["data"]}) == expected

    # More periods leave room for fewer groups.
    folded = chart(year.owner, "volume", days=400, step="day", by="country")
    assert (folded["data"][-1]["group"], total(folded)) == ("(other)", expected.total())


def test_hours_of_a_change_of_clocks_and_the_day_before(year: Year) -> None:
    counts = Counter(it["local"].date() for it in year.sales)
    changes = [rule.split(":") for rule in zone(BERLIN)["utc_offsets"].split(",")[1:]]
    days = {datetime.fromtimestamp(int(at), ZoneInfo(BERLIN)).date(): to for at, to in changes}
    for day in sorted(it for it in days if it < max(counts))[-2:]:
        answer = chart(year.owner, "payments", **{"from": day, "to": day}, **zone(BERLIN))
        assert total(answer) == counts[day]
        assert sum(it["value"] for it in answer["before"]) == counts[day - timedelta(1)]
        assert not counts[day] or len(answer["data"]) == (23 if days[day] == "7200" else 25)


def test_cohorts_go_by_the_first_payment_ever(year: Year) -> None:
    months = defaultdict(set)
    for it in year.sales:
        months[it["payer"]].add(f"{it['local']:%Y-%m}-01")
    choices = {"days": 180, "step": "month", **zone(BERLIN)}
    customers = chart(year.owner, "customers", **choices)["data"]
    for row in customers:
        firsts = [min(it) == row["period"] for it in months.values() if row["period"] in it]
        assert (row["new"], row["returning"]) == (firsts.count(True), firsts.count(False))
    cohorts = chart(year.owner, "cohorts", **choices)["data"]
    assert len(customers) >= 6 and len(cohorts) >= 21
    for row in cohorts:
        later = datetime.fromisoformat(row["cohort"]) + timedelta(31 * row["periods_later"])
        own = [it for it in months.values() if min(it) == row["cohort"]]
        assert row["customers"] == sum(f"{later:%Y-%m}-01" in it for it in own)


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("country", "US' OR '1'='1"),
        ("link", "x; DROP VIEW raw.charges"),
        ("by", "payer"),
        ("account", "acct_other"),
        ("mode", "live"),
        ("days", "1000000"),
        ("step", "hour"),
    ],
)
def test_bad_choices_are_refused_by_name(year: Year, name: str, value: str) -> None:
    answer = year.owner.get("/chart?" + urlencode({name: value}))
    assert (answer.status, answer.error["param"]) == (400, name)


@pytest.mark.parametrize("day", ["1970-01-01", "9999-12-31"])
def test_the_ends_of_the_calendar_in_an_odd_zone(year: Year, day: str) -> None:
    odd = {"time_zone": "Odd", "utc_offsets": "0:86399,1:-86399,9223372036854775807:0"}
    assert chart(year.owner, "volume", **{"from": day, "to": day}, **odd)["data"] == []


def test_saved_charts_are_a_teams_own_and_bounded(year: Year) -> None:
    demo = year.shop.demo
    other = join(demo, Merchant(demo).id)
    assert chart(other, "payments", by="account")["data"] == []
    for number in range(50):
        other.must("POST", "/charts", {"name": f"Chart {number}"})
    assert "up to 50" in other.post("/charts", {"name": "More"}).error["message"]
    other.must("POST", "/charts", {"name": "Chart 3", "measure": "fees"})
    other.must("DELETE", "/charts?name=Chart+4")
    saved = other.must("GET", "/charts")["data"]
    assert (len(saved), saved[-1]) == (49, {"name": "Chart 3", "choices": {"measure": "fees"}})
    assert "Chart 3" not in year.owner.get("/charts").body.decode()


@pytest.mark.long
def test_the_pages_of_both_consoles(year: Year) -> None:
    shop, demo = year.shop, year.shop.demo
    customers = [shop.v1.customers.create().id for _ in range(6)]
    for customer, card in zip(customers, ["br", "br", "de", "de", "fr", "fr"], strict=True):
        shop.pay(1000, card, customer=customer, radar_options={"session": "one-phone"})
    eventually(lambda: chart(year.owner, "rings")["data"])
    with running_browser() as browser, visitor(browser, viewport=DESK, locale="en-US") as page:
        tab = Tab(page, demo)
        tab.adopt(year.owner)
        tab.open("charts")
        tab.fill({"Split by": ("Country",)})
        tab.act("Save", {"Name": "<b>Countries</b>"})
        with page.expect_download() as download:
            tab.button("Export").click()
        assert '"DE"' in download.value.path().read_text()
        tab.review("charts")
        tab.fill({"Time": ("Last year",)})
        for title, text in {
            "Returning customers": "in an earlier week",
            "Cohorts": "First paid",
            "Forecast of volume": "Actual",
            "Rings": customers[0],
        }.items():
            tab.fill({"Show": (title,)})
            expect(tab.main).to_contain_text(text)
            tab.review(f"charts-{title.split()[0].lower()}")
        page.get_by_role("link", name="<b>Countries</b>").click()
        expect(tab.main).to_contain_text("Volume by day")
        day = f"{year.sales[0]['local']:%F}"
        own = [it for it in year.sales if f"{it['local']:%F}" == day]
        page.get_by_text("Filters and time zone").click()
        tab.fill({"Show": ("Payments",), "Time": ("Between dates",), "Time zone": (BERLIN,)})
        tab.fill({"From": day, "To": day, "Method": "card"})
        page.keyboard.press("Enter")
        expect(page.locator(".stat-value").first).to_have_text(str(len(own)))

        with running_console("--dir", demo.folder) as console:
            session = console.sign_in()
            everything = session.call("chart?measure=approval_rate&mode=test&days=370")
            assert total(everything, "base") == len(year.charges)
            assert "acct_other" in session.call("chart?mode=test&by=account&format=csv")["csv"]
            assert session.send("chart?account=x").status == 400
            page.goto(console.invite())
            page.get_by_role("link", name="Charts").click()
            tab.fill({"Mode": ("Test",), "Show": ("Dispute limits",)})
            expect(tab.row("acct_other")).to_have_count(2)
            inspect(page, "operator-charts")
