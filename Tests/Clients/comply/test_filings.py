"""Reports to authorities, against CESOP's schema and the balance transactions of the API."""

import csv
import itertools
import json
import os
from collections import Counter
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from decimal import Decimal
from pathlib import Path
from typing import Any

import pytest
from lxml import etree
from support.demo import Demo
from support.filings import fill
from support.money import Merchant, operate
from support.site import must, refused
from support.waiting import eventually

MARKUP = '=1+1 <b>Müller & "Söhne"]]>'
IBAN = "DE89370400440532013000"


class Provider:
    def __init__(self, demo: Demo):
        self.demo, self.nodes, self.now = demo, itertools.cycle(demo.nodes), datetime.now(UTC)
        eventually(lambda: "refusal" not in self.page("mode=test&until=2026-01-01"), within=60)
        # No test runs across the end of a period.
        if self.now.hour == 23:
            operate(demo, "clock", "advance", "1h")
            self.now += timedelta(hours=1)
        self.quarter = f"{self.now.year}-Q{(self.now.month + 2) // 3}"
        self.half = f"{self.now.year}-H{(self.now.month + 5) // 6}"

    def page(self, query: str) -> Any:
        status, _, text = self.demo.page(f"/admin/filings?{query}")
        assert status == 200
        return json.loads(text)

    def merchant(self, country: str, *facts: object) -> Merchant:
        made = Merchant(self.demo, "manual")
        made.v1 = made.at(0, retries=5)
        operate(self.demo, "merchants", "update", made.id, "--country", country, *facts)
        return made

    def command(self, *arguments: object) -> list[object]:
        """Each at the next node: most do not lead the merchant's shard."""
        asked = ["--admin", next(self.nodes)["admin"]]
        return ["compliance", "report", *arguments, "--test", "--so-far", *asked]

    def report(self, *arguments: object) -> Any:
        return must(*self.command(*arguments))

    def cesop(self, folder: Path, *further: object) -> list[object]:
        """To a host state: the home state has the other tests' merchants outside the EU."""
        terms = ["--bic", "SUNNMTMT", "--country", "DE", "--into", folder]
        return self.command("cesop", self.quarter, *terms, *further)


@pytest.fixture(scope="module")
def provider(module_path: Path) -> Iterator[Provider]:
    demo = Demo(module_path / "demo", nodes=3).start()
    try:
        yield Provider(demo)
    finally:
        demo.stop()


@pytest.fixture(scope="module")
def schema() -> etree.XMLSchema:
    file = Path(os.environ.get("SUNNY_OUTSIDE_DATA", "")) / "cesop/PaymentData.xsd"
    if not file.exists():
        pytest.skip("CESOP's schema is not in SUNNY_OUTSIDE_DATA")
    return etree.XMLSchema(etree.parse(file))


def texts(report: Any, name: str) -> list[str]:
    return [it.text for file in report["files"] for it in etree.parse(file).iter("{*}" + name)]


def valid(schema: etree.XMLSchema, command: list[object]) -> Any:
    report = must(*command)
    for file in report["files"]:
        schema.assertValid(etree.parse(file))
    return report


def rows(report: Any) -> list[dict[str, str]]:
    return list(csv.DictReader(Path(report["files"][0]).read_text("utf-8-sig").splitlines()))


def classes(report: Any, currency: str) -> dict[str, int]:
    own = [it for it in report["ledger"] if it["currency"] == currency and "class" in it]
    return {it["class"]: it["gross"] for it in own}


def assert_adds_up(report: Any, shop: Merchant, currency: str) -> None:
    *parts, total = (it for it in report["ledger"] if it["currency"] == currency)
    assert sum(it["gross"] for it in parts) == total["gross"]
    assert total["gross"] - total["fees"] == sum(shop.balance(currency))


def test_cesop_is_valid_adds_up_and_is_corrected(
    provider: Provider, schema: etree.XMLSchema, tmp_path: Path
) -> None:
    shop = provider.merchant("DE", "--name", MARKUP, "--tax-id", "DE123456789", "--line1", "<A> 1")
    shop.plan("--account", IBAN, "--holder", "Shop")
    paid = [shop.pay(1000, card, currency="eur") for card in ["fr"] * 23 + ["de", "us"]]
    options = {"card": {"request_multicapture": "if_available"}}
    held = shop.pay(
        900, "gr", currency="eur", capture_method="manual", payment_method_options=options
    )
    for _ in range(2):
        shop.v1.payment_intents.capture(held.id, {"amount_to_capture": 300, "final_capture": False})
    shop.v1.refunds.create({"payment_intent": paid[0].id, "amount": 5})
    eventually(lambda: len(shop.transactions()) == 28)
    assert valid(schema, provider.cesop(tmp_path))["result"] == "CESOP102"

    shop.pay(700, "it", currency="eur")
    first = valid(schema, provider.cesop(tmp_path))
    assert texts(first, "Name") == [MARKUP] and texts(first, "AccountIdentifier") == [IBAN]
    assert Counter(texts(first, "PayerMS")) == {"FR": 24, "GR": 2, "IT": 1}
    assert len(set(texts(first, "TransactionIdentifier"))) == 27
    assert texts(first, "CorrTransactionIdentifier") == [paid[0].latest_charge]
    assert sum(map(Decimal, texts(first, "Amount"))) == Decimal("242.95")
    assert classes(first, "eur") == {"reported": 24295, "domestic": 1000, "payer_outside": 1000}
    assert_adds_up(first, shop, "eur")
    assert must(*provider.cesop(tmp_path))["files"] == []

    operate(provider.demo, "merchants", "update", shop.id, "--city", "Köln")
    lost = valid(schema, provider.cesop(tmp_path))
    second = valid(schema, provider.cesop(tmp_path, "--rejected", *lost["files"]))
    assert texts(second, "DocTypeIndic") == ["CESOP2"] and texts(second, "City") == ["Köln"]
    shop.plan("--account", "FR1420041010050500013M02606", "--holder", "Shop")
    third = valid(schema, provider.cesop(tmp_path))
    assert texts(third, "DocTypeIndic") == ["CESOP3"] and not texts(third, "Amount")
    for (old, new), name in itertools.product(
        [(first, second), (second, third)], ["Doc", "Message"]
    ):
        assert texts(new, f"Corr{name}RefId") == texts(old, f"{name}RefId")


@pytest.mark.long
def test_a_long_report_is_split_and_has_each_payment_once(
    provider: Provider, schema: etree.XMLSchema, tmp_path: Path
) -> None:
    shop = provider.merchant("NL", "--key-requests", 60_000)
    fill(provider.demo, shop, 2300)
    report = valid(schema, provider.cesop(tmp_path, "--country", "NL", "--megabytes", 1))
    assert [Path(it).stat().st_size <= 10**6 for it in report["files"]] == [True, True]
    assert Counter(Counter(texts(report, "TransactionIdentifier")).values()) == {1: 2300}
    assert_adds_up(report, shop, "eur")


def test_fraud_figures_have_disputes_and_their_losses(provider: Provider, tmp_path: Path) -> None:
    shop = provider.merchant("NO", "--settlement-currencies", "eur")
    shop.pay(1000, "no", currency="eur")
    shop.disputed(5000)
    report = provider.report("eba", provider.half, "--country", "NO", "--into", tmp_path / "a.csv")
    found = {(it["item"], it["area"]): it for it in rows(report)}
    assert found["4.2.1.3.8", "domestic"]["value"] == "10.00"
    assert found["4", "outside"]["fraud_value"] == found["4.payee", "all"]["fraud_value"] == "40.00"
    total = sum(Decimal(it["value"]) for it in found.values() if it["item"] == "4")
    assert total * 100 == classes(report, "eur")["reported"]


def test_the_fraud_rate_is_declared_by_a_pack(provider: Provider, tmp_path: Path) -> None:
    shop = provider.merchant("GB")
    assert "no card payment" in refused(78, *provider.command("fraud-rate", "uk"))
    # A card of its own, as the report blocks it.
    card = {"number": "4000058260000005", "exp_month": 12, "exp_year": 2044, "cvc": "123"}
    stolen = shop.v1.payment_methods.create({"type": "card", "card": card}).id
    small = shop.pay(100, currency="gbp", payment_method=stolen)
    shop.pay(299_900, "gb", currency="gbp")
    shop.v1.refunds.create({"payment_intent": small.id, "reason": "fraudulent"})
    pack = tmp_path / "rate.yaml"
    assert provider.report("fraud-rate", "uk", "--into", pack)["result"].startswith("0.034 %")
    assert "declared_" not in pack.read_text()
    for source, name in ((pack, "test-rate-uk"), ("uk", "uk")):
        operate(provider.demo, "compliance", "packs", "install", source)
        operate(provider.demo, "compliance", "packs", "promote", name)

    def outcome() -> str:
        paid = shop.pay(8000, "gb", currency="gbp", expand=["latest_charge"])
        return str(paid.latest_charge)

    eventually(lambda: "risk_analysis" in outcome())
    assert provider.report("fraud-rate", "uk")["files"] == []


def test_1099_k_is_gross_and_names_stay_text(provider: Provider, tmp_path: Path) -> None:
    shop = provider.merchant("US", "--name", MARKUP, "--tax-id", "01-2345678")
    for card in ("visa", "refundFail"):
        shop.v1.refunds.create({"payment_intent": shop.pay(1000, card).id})
    shop.pay(800, currency="jpy")
    eventually(lambda: len(shop.transactions()) == 6)
    form = ["1099-k", provider.now.year, "--into", tmp_path / "forms.csv"]
    assert "no rate from jpy to usd" in refused(78, *provider.command(*form))
    rates, today = tmp_path / "rates.csv", provider.now.date()
    days = [today + timedelta(days=it) for it in (1, 0, -1)]
    rates.write_text("Date,USD,JPY,\n{},9,9,\n{},1.25,N/A,\n{},1,200,\n".format(*days))
    report = provider.report(*form, "--rates", rates)
    (row,) = rows(report)
    assert (row["name"], row["tin"], row["3_count"]) == ("'" + MARKUP, "012345678", "3")
    month = f"5{'abcdefghijkl'[today.month - 1]}_{today:%b}".lower()
    assert row["1a_gross"] == row[month] == "25.00"
    assert classes(report, "usd") == {"reported": 2000, "refunds": -1000, "undone": 0}
    assert_adds_up(report, shop, "usd")
    rates.write_text(rates.read_text()[:-4])
    assert "rates.csv:4" in refused(78, *provider.command(*form, "--rates", rates))


def test_bad_input_is_refused_with_its_reason(provider: Provider, tmp_path: Path) -> None:
    live = ["compliance", "report", "cesop", "--dir", provider.demo.folder, "--into", tmp_path]
    live += ["--bic", "SUNNDEFF"]
    assert must(*live, "2025-Q1")["result"] == "CESOP102"
    for code, reason, *arguments in [
        (75, "is not over", "2999-Q1"),
        (64, "from 2024 on", "2023-Q4"),
        (64, "the folder holds the report of 2025-Q1", "2025-Q2"),
        (64, "live mode", "2025-Q1", "--test"),
        (64, "member state", "2025-Q1", "--country", "NO"),
        (64, "8 or 11", "2025-Q1", "--bic", "../x"),
        (78, "no message", "2025-Q1", "--rejected", "x"),
    ]:
        assert reason in refused(code, *live, *arguments)
    (tmp_path / "register.json").unlink()
    assert "missing or damaged" in refused(78, *live, "2025-Q1")
    asked = f"mode=test&until=2026-01-01&merchant={provider.merchant('FI').id}&from="
    for query in ["", *(asked + it for it in ("", "1.%00", "-1.", f"{2**63 - 1}."))]:
        assert "wrong" in provider.page(query)["refusal"]
