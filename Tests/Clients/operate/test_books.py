"""The provider's books, judged by beancount against the bank's and the processors' statements."""

import csv
import io
import subprocess
import sys
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass, field
from datetime import date, timedelta
from decimal import Decimal
from pathlib import Path
from typing import Any

import pytest
import stripe
from support.deadlines import skip_time
from support.demo import run
from support.journal import AcquirerJournal
from support.lake_engines import DUCKDB
from support.money import Merchant, advance, operate
from support.processors import ProcessorDemo, running_demo
from support.site import must, refused
from support.waiting import eventually

pytestmark = pytest.mark.long

POLICY = """
routing:
  strategy: ordered
  rules:
    - {name: stripe, currency: [eur, chf], links: [acquirer-2]}
    - {name: adyen, currency: [gbp], links: [acquirer-3]}
"""
ACCOUNTS = """
bank: Assets:1200-Geschäftskonto
merchant_reserve: Liabilities:Reserves:{party}
processor_fees:
  acquirer-2: Expenses:Stripe
  acquirer-3: Expenses:Adyen
"""
BANK = "Assets:1200-Geschäftskonto"
NAME = '=1+1, "Müller"; Söhne \\'
DAY = timedelta(days=1)

# In cents, by account and currency.
Balances = Counter[tuple[str, str]]


@dataclass
class Quarter:
    demo: ProcessorDemo
    shop: Merchant
    folder: Path
    # By each month's last day: the others' balances, and the journal as it was on the next day.
    statements: dict[date, Balances] = field(default_factory=dict)
    journals: dict[date, str] = field(default_factory=dict)

    @property
    def period(self) -> list[object]:
        return ["--from", min(self.statements).replace(day=1), "--through", max(self.statements)]

    def journal(self, name: str, *options: object) -> str:
        files = ["--into", self.folder / name, "--accounts", self.folder / "accounts.yaml"]
        assert operate(self.demo, "books", "journal", *files, *options)["has_ended"]
        return (self.folder / name).read_text("utf-8-sig")

    def rows(self, *command: object) -> list[dict[str, Any]]:
        return operate(self.demo, "books", *command, *self.period)["rows"]


def cents(text: str) -> int:
    return int(Decimal(text or 0) * 100)


def statements(demo: ProcessorDemo) -> Balances:
    """Asks only the bank and the processors."""
    found: Balances = Counter()
    lines = AcquirerJournal(Path(demo.description["bank"]["journal"])).query("SELECT * FROM lines")
    for kind, _, _, amount, currency, *_ in csv.reader(it["text"] for it in lines):
        found[BANK, currency] += {"transfer": 1, "payout_paid": -1}.get(kind, 0) * int(amount)

    theirs, due = demo.processor("stripe"), "Assets:Processors:Acquirer-2"
    v1 = stripe.StripeClient(theirs.accounts[0]["api_key"], base_addresses={"api": theirs.base}).v1
    for it in v1.balance_transactions.list({"limit": 100}).auto_paging_iter():
        found["Expenses:Stripe", it.currency] += it.fee
        if it.type == "reserved_funds":
            found[f"{due}:Reserve", it.currency] -= it.net
        else:
            found[due, it.currency] += it.net

    calls, due = demo.processor("adyen").traffic("call"), "Assets:Processors:Acquirer-3"
    reports = {it.target: it.response for it in calls if ".csv" in it.target and it.status == 200}
    for row in (it for text in reports.values() for it in csv.DictReader(io.StringIO(text))):
        currency = row["Net Currency"].lower()
        net = cents(row["Net Credit (NC)"]) - cents(row["Net Debit (NC)"])
        parts = ("Commission", "Markup", "Scheme Fees", "Interchange")
        fee = -net if row["Type"] == "Fee" else sum(cents(row[f"{it} (NC)"]) for it in parts)
        found["Expenses:Adyen", currency] += fee
        if row["Type"] == "ReserveAdjustment":
            found[f"{due}:Reserve", currency] -= net
        elif row["Type"] != "Balancetransfer":
            found[due, currency] += net
    return found


def today(demo: ProcessorDemo) -> date:
    return date.fromisoformat(operate(demo, "clock", "show")["time"][:10])


def month_end(day: date) -> date:
    return (day.replace(day=1) + 31 * DAY).replace(day=1) - DAY


def trade(shop: Merchant, other: Merchant, is_won: bool) -> None:
    """Sales, refunds and disputes at each link."""
    for currency in ("usd", "eur", "chf", "gbp"):
        for one in (shop, other):
            sale = one.pay(40_007, currency=currency)
            one.v1.refunds.create({"payment_intent": sale.id, "amount": 1203})
    for one in (shop, other):
        eventually(lambda it=one: {r.status for r in it.v1.refunds.list().data} == {"succeeded"})
    for currency in ("usd", "eur"):
        query = {"payment_intent": shop.pay(5000, "createDispute", currency=currency).id}
        [dispute] = eventually(lambda query=query: shop.v1.disputes.list(query).data)
        shop.answer(
            dispute, *(("winning_evidence", "won") if is_won else ("losing_evidence", "lost"))
        )


@pytest.fixture(scope="module")
def quarter(module_path: Path) -> Iterator[Quarter]:
    """Each month trades in its last days, so that reserves and payouts reach into the next."""
    (module_path / "accounts.yaml").write_text(ACCOUNTS)
    made = ProcessorDemo(module_path / "demo", "iso8583,stripe,adyen").steered(POLICY)
    with running_demo(made) as demo:
        for kind, terms in (("stripe", {"settlement_currency": "EUR"}), ("adyen", {})):
            theirs = demo.processor(kind)
            theirs.set_accounts([it | terms | {"reserve_percent": 5} for it in theirs.accounts])
        shop, other = Merchant(demo), Merchant(demo)
        operate(demo, "merchants", "update", shop.id, "--name", NAME)
        operate(demo, "merchants", "update", other.id, "--settlement-currencies", "usd")
        reserve = ["--basis-points", 1000, "--period", "10d", "--reason", "a new shop"]
        operate(demo, "controls", "set", "rolling-reserve", "--merchant", shop.id, *reserve)
        found = Quarter(demo, shop, module_path)
        for month in range(3):
            last = month_end(today(demo) + 2 * DAY)
            skip_time(demo, f"{(last - today(demo)).days - 1}d")
            trade(shop, other, is_won=month == 1)
            advance(demo, 1)
            for one in (shop, other):
                eventually(
                    lambda it=one: not any(p.amount for p in it.v1.balance.retrieve().pending)
                )
            demo.assert_reconciled()
            found.statements[last] = statements(demo)
            assert not operate(demo, "books", "cover", "--month", f"{last:%Y-%m}")["has_ended"]
            advance(demo, 1)
            found.journals[last] = found.journal("month.beancount", "--month", f"{last:%Y-%m}")
        yield found


def complaints(quarter: Quarter, journal: str, days: list[date], error: int = 0) -> str:
    """Those of `bean-check`. Without `~ 0`, it would let a cent pass."""
    file = quarter.folder / "checked.beancount"
    assertions = [
        f"{day + DAY} balance {account} {Decimal(amount + error) / 100:.2f} ~ 0 {code.upper()}\n"
        for day in days
        for (account, code), amount in quarter.statements[day].items()
    ]
    file.write_text(journal + "".join(assertions))
    command = [sys.executable, "-m", "beancount.scripts.check", "--no-cache", file]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert bool(done.returncode) == bool(done.stdout + done.stderr)
    return done.stdout + done.stderr


def test_three_months_agree_with_the_statements(quarter: Quarter) -> None:
    journal, days = quarter.journal("all.beancount", *quarter.period), list(quarter.statements)
    for kind in ("refund", "dispute_won", "dispute_lost", "reserve", "payout_paid"):
        assert f'"{kind}" ^' in journal
    assert "Equity:Conversion" in journal
    assert f"Liabilities:Reserves:Acct-{quarter.shop.id[5:]}" in journal
    assert r'"=1+1, \"Müller\"; Söhne \\" "charge"' in journal
    assert sum(amount != 0 for amount in quarter.statements[days[-1]].values()) == 10
    assert complaints(quarter, journal, days) == ""
    count = sum(len(it) for it in quarter.statements.values())
    assert complaints(quarter, journal, days, error=1).count("Balance failed") == count


def test_a_month_stands_alone_or_follows_others_and_never_changes(quarter: Quarter) -> None:
    days, joined = list(quarter.statements), ""
    for day in days:
        month = ["--month", f"{day:%Y-%m}"]
        assert quarter.journal("again.beancount", *month) == quarter.journals[day]
        joined += quarter.journal("part.txt", *month, "--format", "beancount", "--no-opening")
    assert complaints(quarter, joined, days) == ""
    assert complaints(quarter, quarter.journals[days[2]], days[1:]) == ""


def test_the_reports_add_up_the_journal(quarter: Quarter, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("SUNNY_DUCKDB", str(DUCKDB))
    postings = list(csv.DictReader(io.StringIO(quarter.journal("all.csv", *quarter.period))))
    assert {it["merchant_name"] for it in postings} == {"", "Shop", "'" + NAME}
    sums: Balances = Counter()
    for it in postings:
        sums[it["account"], it["currency"]] += cents(it["debit"]) - cents(it["credit"])
    rows = quarter.rows("balance", "--accounts", quarter.folder / "accounts.yaml")
    assert {(it["account"], it["currency"]): it["closing"] for it in rows} == dict(sums)
    query = "SELECT account, currency, (100 * sum(amount))::BIGINT AS n FROM postings GROUP BY ALL"
    rows = must("lake", "query", "--journal", quarter.folder / "all.csv", query)["rows"]
    assert {(it["account"], it["currency"]): it["n"] for it in rows} == dict(sums)

    last = quarter.statements[max(quarter.statements)]
    for row in quarter.rows("cover"):
        own = {name: amount for (name, code), amount in sums.items() if code == row["currency"]}
        owed = -sum(amount for name, amount in own.items() if name.startswith("Liabilities"))
        assert (row["at_bank"], row["owed"] - row["debts"]) == (last[BANK, row["currency"]], owed)
    [adyen] = [it for it in quarter.rows("margin", "--by", "link") if it["currency"] == "gbp"]
    assert (adyen["link"], adyen["margin"]) == ("acquirer-3", 90 - last["Expenses:Adyen", "gbp"])
    file = quarter.folder / "margin.csv"
    assert NAME in quarter.demo.tell("books", "margin", *quarter.period, "--into", file)
    assert "\"'=1+1" in file.read_text()


def test_reconcile_explains_the_banks_smaller_sum(quarter: Quarter) -> None:
    report, theirs = operate(quarter.demo, "reconcile"), statements(quarter.demo)
    parts = {(it["currency"], it["reason"]): it["amount"] for it in report["differences"]}
    assert {reason for _, reason in parts} - {"reserve"} == {"fees", "conversion", "disputes"}
    assert parts["eur", "fees"] == -theirs["Expenses:Stripe", "eur"]
    assert parts["gbp", "fees"] == -theirs["Expenses:Adyen", "gbp"]
    assert parts["eur", "disputes"] == -10_000
    said = quarter.demo.tell("reconcile", "--from", "2020-01-01")
    assert "transfers and payouts, which cut across" in said and "So do the bank" not in said


def test_a_party_is_found_as_it_is_printed_or_warned_of(quarter: Quarter) -> None:
    names, file = quarter.folder / "parties.yaml", quarter.folder / "parties.csv"
    names.write_text(
        "processor_fees: {Acquirer-2: Printed, acquirer-3: Plain, default: Rest}\n"
        "merchant_available: {Shop: Unused}\n"
    )
    options = ["--accounts", names, "--into", file, "--dir", quarter.demo.folder]
    for command in ("balance", "journal"):
        [warning] = run("books", command, *quarter.period, *options).stderr.splitlines()
        assert "merchant_available has no postings of Shop" in warning
        assert '"Printed"' in file.read_text() and '"Plain"' in file.read_text()


def test_into_names_a_file(quarter: Quarter) -> None:
    options = [*quarter.period, "--dir", quarter.demo.folder, "--into"]
    assert "not a folder" in refused(64, "books", "journal", *options, quarter.folder)
    assert "a device" in refused(64, "books", "cover", *options, "/dev/absent/stdout")
    assert quarter.journal("ALL.BEANCOUNT", *quarter.period).startswith("plugin")


@pytest.mark.parametrize(
    ("line", "said"),
    [
        ("bnak: Assets:Bank", "did you mean bank?"),
        ("bank: 1200 Bank", "beancount does not accept"),
        ("bank: Assets:{link}", "the only one is {party}"),
    ],
)
def test_a_wrong_account_name_is_refused(quarter: Quarter, line: str, said: str) -> None:
    names, file = quarter.folder / "wrong.yaml", quarter.folder / "none.beancount"
    names.write_text(f"fees: Income:Fees\n{line}\n")
    options = ["--accounts", names, "--into", file, "--dir", quarter.demo.folder]
    error = refused(78, "books", "journal", *quarter.period, *options)
    assert said in error and "wrong.yaml:2" in error and not file.exists()
