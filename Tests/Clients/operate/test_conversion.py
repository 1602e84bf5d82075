"""Settlement currencies and exchange rates, as an operator sets them and a merchant meets them."""

import csv
import io
import json
import os
import zipfile
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from decimal import Decimal
from pathlib import Path

import pytest
import stripe
from support.console import join
from support.demo import Demo
from support.money import Merchant, advance, operate
from support.processors import ProcessorDemo, running_demo
from support.site import Site, SiteCluster, must, refused
from support.waiting import eventually

POLICY = """
routing:
  strategy: ordered
  rules:
    - {name: stripe, currency: [chf], links: [acquirer-2]}
  costs:
    - {link: acquirer-1, basis_points: 200}
    - link: acquirer-2
      basis_points: 100
      countries: [eea]
      cross_border_basis_points: 150
      currencies: [eur]
      conversion_basis_points: 75
"""


@pytest.fixture(scope="module")
def running(module_path: Path) -> Iterator[ProcessorDemo]:
    (module_path / "policy.yaml").write_text(POLICY)
    made = ProcessorDemo(module_path / "demo", "iso8583,stripe")
    made.shape += ["--routing", module_path / "policy.yaml"]
    with running_demo(made):
        yield made


@pytest.fixture
def demo(running: ProcessorDemo) -> ProcessorDemo:
    """With the invented rates."""
    while "pack" in operate(running, "rates", "list"):
        operate(running, "packs", "rollback", "rates")
    return running


def shop_in(demo: Demo, currencies: str, *options: object) -> Merchant:
    shop = Merchant(demo)
    operate(demo, "merchants", "update", shop.id, "--settlement-currencies", currencies, *options)
    return shop


def pack(demo: Demo, *options: object) -> Path:
    operate(demo, "rates", "pack", "--to", demo.folder / "rates.pack", *options)
    return demo.folder / "rates.pack"


def story(shop: Merchant) -> list[tuple[str, int, float | None]]:
    return sorted((it.type, it.amount, it.exchange_rate) for it in shop.transactions())


def test_three_currencies_are_paid_out_in_one(demo: Demo) -> None:
    shop = shop_in(demo, "eur")
    assert [it.currency for it in shop.v1.balance.retrieve().available] == ["eur"]
    sale = shop.pay(60_000, currency="brl", expand=["latest_charge.balance_transaction"])
    shop.pay(1800, currency="jpy")
    shop.pay(1000, currency="eur")
    found = sale.latest_charge.balance_transaction
    assert (sale.latest_charge.currency, found.currency) == ("brl", "eur")
    assert (found.amount, found.fee, found.net) == (10_000, 105, 9895)
    assert round(sale.amount * found.exchange_rate) == found.amount
    assert [(it.description, it.amount) for it in found.fee_details] == [
        ("Payment processing fees", 5),
        ("Currency conversion fee", 100),
    ]
    assert [(it.currency, it.amount) for it in shop.v1.balance.retrieve().pending] == [
        ("eur", 9895 + 973 + 970)
    ]
    advance(demo, 2)
    [payout] = eventually(shop.payouts)
    assert (payout.currency, payout.amount) == ("eur", 9895 + 973 + 970)
    assert sum(it.net for it in shop.transactions(payout=payout.id)) == payout.amount
    assert shop.balance("eur") == (0, 0)
    flows = {it["currency"]: it["converted"] for it in operate(demo, "reconcile")["flows"]}
    assert flows["jpy"] == 1800 and flows["eur"] < 0

    export = join(demo, shop.id).post("/exports/balance_transactions").body.decode("utf-8-sig")
    [row] = [it for it in csv.DictReader(io.StringIO(export), strict=True) if it["id"] == found.id]
    assert list(row.values())[-4:] == ["600.00", "brl", "0.166666666666666", "1.00"]


def test_fixed_fees_are_in_the_settlement_currency_once_they_are_set(demo: Demo) -> None:
    def fees(shop: Merchant, amount: int, currency: str) -> list[int]:
        sale = shop.pay(amount, "createDispute", currency=currency)
        dispute = eventually(lambda: shop.v1.disputes.list({"payment_intent": sale.id}).data)[0]
        charged = shop.transactions(source=sale.latest_charge)[0]
        return [charged.fee_details[0].amount, dispute.balance_transactions[0].fee]

    shop = shop_in(demo, "eur")
    assert fees(shop, 5000, "jpy") == [17, 833]
    changed = operate(demo, "merchants", "update", shop.id, "--dispute-minor-units", 1500)
    assert changed["fee_currency"] == "eur"
    for amount, currency in [(4000, "eur"), (5000, "jpy"), (9_000_000, "idr"), (40_000, "kwd")]:
        assert fees(shop, amount, currency) == [30, 1500], currency
    made = operate(demo, "merchants", "create", "--name", "New", "--settlement-currencies", "chf")
    assert made["merchant"]["fee_currency"] == "chf"
    operate(demo, "reconcile")


def test_the_setting_is_read_as_typed_shown_and_audited(demo: Demo) -> None:
    shop = shop_in(demo, "EUR, usd,eur", "--conversion-basis-points", 250)
    account = shop.v1.accounts.retrieve_current()
    assert account.default_currency == "eur"
    assert account.settings.conversion.settlement_currencies == ["eur", "usd"]
    assert "settlement currencies none -> eur,usd" in json.dumps(operate(demo, "audit"))
    shop.pay(1000)
    earlier = shop.pay(60_000, currency="brl")
    update = ["merchants", "update", shop.id, "--dir", demo.folder]
    assert "euro is not a current" in refused(64, *update, "--settlement-currencies", "euro")
    assert must(*update, "--name", "Other")["conversion_basis_points"] == 250
    assert "settlement_currencies" not in must(*update, "--settlement-currencies", "none")
    assert "needs settlement" in refused(64, *update, "--conversion-basis-points", 1)
    shop.pay(2000, currency="brl")
    shop.v1.refunds.create({"payment_intent": earlier.id, "amount": 6000})
    assert [shop.balance(it)[0] for it in ("usd", "eur", "brl")] == [970, 10_000 - 255 - 1000, 1970]


def test_refunds_and_disputes_have_the_rate_of_their_day(demo: Demo) -> None:
    shop = shop_in(demo, "eur", "--test-balance-limit", 0)
    operate(demo, "packs", "install", pack(demo, "--rate", "kes=125"))
    sale = shop.pay(1_000_000, currency="kes")
    operate(demo, "packs", "install", pack(demo, "--rate", "kes=100"))
    with pytest.raises(stripe.InvalidRequestError) as beyond:
        shop.v1.refunds.create({"payment_intent": sale.id, "amount": 800_000})
    assert beyond.value.code == "balance_insufficient"
    shop.v1.refunds.create({"payment_intent": sale.id, "amount": 500_000})
    operate(demo, "packs", "install", pack(demo, "--rate", "kes=200"))
    demo.control("dispute")
    [dispute] = eventually(lambda: shop.v1.disputes.list().data)
    operate(demo, "packs", "rollback", "rates")
    shop.answer(dispute, "winning_evidence", "won")
    assert story(shop) == [
        ("adjustment", -2500, 0.005),
        ("adjustment", 2500, 0.005),
        ("charge", 8000, 0.008),
        ("refund", -5000, 0.01),
    ]


def test_bad_rates_are_refused_by_name_and_hold_no_money_up(demo: Demo) -> None:
    shop, here = shop_in(demo, "eur"), ["--dir", demo.folder]
    hold = shop.pay(1000, capture_method="manual")
    last_week, too_old = (datetime.now(UTC).date() - timedelta(days) for days in (6, 8))
    operate(demo, "packs", "install", pack(demo, "--rate", "kes=125", "--date", last_week))
    # The test clock does not age a rate.
    advance(demo, 2)
    shop.pay(125_000, currency="kes")

    zero = ["--rate", "kes=0", "--to", demo.folder / "zero.pack"]
    assert "kes is zero" in refused(64, "rates", "pack", *zero)
    told = refused(64, "packs", "install", pack(demo, "--rate", "kes=12500"), *here)
    assert "kes jumps from 125" in told
    operate(demo, "packs", "rollback", "rates")
    stale = pack(demo, "--rate", "kes=125", "--date", too_old)
    assert "kes is stale" in refused(64, "packs", "install", stale, *here)
    operate(demo, "packs", "install", stale, "--force")
    for currency, code in [("kes", "exchange_rate_stale"), ("usd", "exchange_rate_missing")]:
        with pytest.raises(stripe.InvalidRequestError, match=f"rate for {currency}") as refusal:
            shop.pay(77_701, currency=currency)
        assert refusal.value.code == code
    assert demo.journal.movements(77_701) == []
    shop.v1.payment_intents.capture(hold.id)
    shop.v1.refunds.create({"payment_intent": hold.id})
    assert story(shop) == [("charge", 800, 0.8), ("charge", 1000, 0.008), ("refund", -800, 0.8)]


def test_a_processor_s_rate_is_booked_and_its_price_explained(demo: ProcessorDemo) -> None:
    shop, processor = shop_in(demo, "eur"), demo.processor("stripe")
    shop.plan("--schedule", "manual")
    processor.set_accounts([it | {"settlement_currency": "EUR"} for it in processor.accounts])
    sale = shop.pay(18_000, currency="chf")
    processor.control("settle")
    eventually(lambda: shop.balance("eur") == (0, 22_500 - 33 - 200))
    [difference] = shop.transactions(type="adjustment", expand=["data.source"])
    assert (difference.amount, difference.exchange_rate) == (2500, 1.25)
    assert difference.source.id == sale.latest_charge
    told = demo.tell("payments", "explain", sale.id)
    assert "costs 585 chf (270 across the border, 135 for conversion)" in told
    assert "at 10/9 (1.11111111111111), an invented rate" in told
    assert "at 5/4 (1.25), the processor's rate" in told


@pytest.mark.long
def test_a_restore_keeps_the_rates_and_converts_lost_payments(site: Site) -> None:
    original = SiteCluster(site).start()
    [merchant] = eventually(lambda: must("merchants", "list", *original.asked))
    must("merchants", "update", merchant["id"], "--settlement-currencies", "eur", *original.asked)
    original.pay(1000)
    file = site.folder / "rates.pack"
    must("rates", "pack", "--rate", "usd=2", "--to", file, "--operator", original.operator)
    must("packs", "install", file, *original.asked)
    backup = original.back_up()
    original.pay(3000)
    original.kill(*original.names)

    copy = SiteCluster(site, like=original).restore("--backup", backup)
    copy.adopt()
    found = copy.v1.balance_transactions.list()
    assert sorted((it.amount, it.currency) for it in found) == [(800, "eur"), (1500, "eur")]


def test_the_ecb_s_two_files_make_the_same_pack(tmp_path: Path) -> None:
    if "SUNNY_OUTSIDE_DATA" not in os.environ:
        pytest.skip("SUNNY_OUTSIDE_DATA is not set")
    folder = Path(os.environ["SUNNY_OUTSIDE_DATA"]) / "ecb"
    with zipfile.ZipFile(folder / "eurofxref-hist.zip") as archive:
        historic = Path(archive.extract("eurofxref-hist.csv", tmp_path))
    newest = next(csv.DictReader(io.StringIO(historic.read_text())))
    command = ["rates", "pack", "--to", tmp_path / "ecb.pack"]
    day = newest.pop("Date")
    made = must(*command, folder / "eurofxref.csv", "--date", day)
    assert made == must(*command, historic, "--date", day)
    assert {it["currency"].upper(): Decimal(it["per_euro"]) for it in made["rates"]} == {
        code: Decimal(text) for code, text in newest.items() if code and text != "N/A"
    }
    assert "stale" in refused(78, *command, folder / "eurofxref.csv", "--date", "2099-01-01")
