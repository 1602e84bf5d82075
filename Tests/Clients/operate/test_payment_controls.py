"""Paused payments, a day's volume, limited refunds, prices, and the statement of fees."""

from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import pytest
import stripe
from support.checkout import new_session, send_form
from support.demo import Demo, run
from support.device import Device
from support.money import DISPUTE_FEE, Merchant, advance, operate
from support.reports import report, rows_of
from support.site import Site, SiteCluster, must
from support.waiting import eventually

PAUSED, EXCEEDED = "payments_paused", "daily_volume_exceeded"
RAISABLE = {
    "capture_method": "manual",
    "payment_method_options": {"card": {"request_incremental_authorization": "if_available"}},
}


@pytest.fixture(scope="module")
def cluster(module_path: Path) -> Iterator[Demo]:
    demo = Demo(module_path / "demo", nodes=1).start()
    try:
        eventually(lambda: demo.get("/v1/balance").status == 200)
        # No test meets midnight by chance.
        operate(demo, "clock", "advance", f"{25 - datetime.now(UTC).hour}h")
        yield demo
    finally:
        demo.stop()


def control(shop: Merchant, *words: str) -> None:
    operate(shop.demo, "controls", *words, "--merchant", shop.id, "--reason", "a review")


def refusal(call: Callable[..., Any], *arguments: Any, **named: Any) -> str | None:
    try:
        call(*arguments, **named)
    except stripe.InvalidRequestError as error:
        assert "review" not in str(error)
        return error.code or str(error)
    return None


def test_a_pause_stops_new_payments_and_nothing_else(cluster: Demo) -> None:
    shop = Merchant(cluster)
    intents = shop.v1.payment_intents
    paid, held = shop.pay(1000), shop.pay(500, **RAISABLE)
    control(shop, "set", "pause")

    money = {"amount": 700, "currency": "usd"}
    sale = ({**money, "payment_method": "pm_card_visa", "confirm": True}, {"idempotency_key": "a"})
    assert refusal(intents.create, *sale) == PAUSED
    later = intents.create({**money, "payment_method": "pm_card_visa"})
    assert refusal(intents.confirm, later.id) == PAUSED
    assert refusal(shop.v1.charges.create, {**money, "source": "tok_visa"}) == PAUSED
    assert refusal(intents.increment_authorization, held.id, {"amount": 900}) == PAUSED
    send_form(new_session(shop.v1, 1200).url)
    assert len(shop.v1.charges.list().data) == 2
    assert intents.capture(held.id).amount_received == 500
    assert shop.v1.refunds.create({"payment_intent": paid.id}).amount == 1000

    control(shop, "lift", "pause")
    assert intents.create(*sale).status == intents.confirm(later.id).status == "succeeded"


def test_a_pause_keeps_the_later_sales_of_a_device_beyond_their_age(cluster: Demo) -> None:
    shop = Merchant(cluster)
    old = Device(cluster.base, shop.key).allow()
    control(shop, "set", "pause")
    new = Device(cluster.base, shop.key)
    kept = old.results(old.sale(800, hours=1)) + new.results(new.sale(900, hours=-1))
    assert old.payment(old.results(old.sale(700, hours=-1))[0])["status"] == "succeeded"
    advance(cluster, 4)
    assert [it.amount for it in shop.v1.charges.list().data] == [700]
    control(shop, "set", "daily-volume", "--amount", "usd:1700")
    control(shop, "lift", "pause")
    assert [old.payment(it)["status"] for it in kept] == ["succeeded"] * 2
    assert refusal(shop.pay, 50) == EXCEEDED


def test_a_kept_sale_has_time_left_whenever_its_pause_ends(cluster: Demo) -> None:
    shop = Merchant(cluster)
    control(shop, "set", "pause")
    till = Device(cluster.base, shop.key).allow(age=1800)
    upload = till.upload([till.sale(800, hours=-1)])
    [kept] = upload["results"]
    assert (kept["status"], upload["offline"]["limits"]) == ("accepted", [])

    def seconds_left() -> int:
        intent = till.api("GET", f"/v1/payment_intents/{kept['payment_intent']}")
        return intent["offline"]["expires_at"] - intent["created"]

    eventually(lambda: seconds_left() > 3600)
    control(shop, "lift", "pause")
    assert till.payment(kept)["status"] == "succeeded"
    assert till.upload([])["offline"]["limits"]
    assert till.payment(*till.results(till.sale(800, hours=-1)))["status"] == "succeeded"


@pytest.mark.long
def test_a_till_stops_selling_while_a_control_keeps_its_queue_long(own_demo: Demo) -> None:
    shop = Merchant(own_demo)
    control(shop, "set", "daily-volume", "--amount", "usd:50")
    till = Device(own_demo.base, shop.key).allow()
    uploads = [till.upload([till.sale(100) for _ in range(50)]) for _ in range(20)]
    assert [len(it["offline"]["limits"]) for it in uploads] == [1] * 19 + [0]
    control(shop, "lift", "daily-volume")
    # A kept sale waits up to two minutes for its next turn.
    eventually(lambda: till.api("GET", "/v1/offline_settings")["waiting"]["count"] == 0, within=180)
    assert till.upload([])["offline"]["limits"]


def test_a_new_merchant_of_the_files_gets_the_defaults_once(site: Site) -> None:
    own = SiteCluster(site).start()
    [old] = own.sections["merchants"]
    new = {"id": "acct_00000000000shop03", "name": "New", "mode": "test"}

    def controls(*words: str) -> list[str]:
        return [it["control"] for it in must("controls", *words, *own.asked)["controls"]]

    def restart(name: str) -> None:
        own.kill(*own.names)
        entry = new | {"name": name, "secret_key_digests": ["ab" * 32]}
        own.configure(own.files[0], merchants=[old, entry])
        own.start()
        eventually(lambda: name in [it["name"] for it in must("merchants", "list", *own.asked)])

    for kind in ("hold", "pause"):
        controls("set", kind, "--defaults", "--reason", "new")
    restart("New")
    assert controls("show", "--merchant", new["id"]) == ["hold", "pause"]
    controls("lift", "hold", "--merchant", new["id"], "--reason", "known")
    restart("Renamed")
    assert [controls("show", "--merchant", it["id"]) for it in (old, new)] == [[], ["pause"]]


def test_a_renewal_waits_for_the_end_of_a_pause(cluster: Demo) -> None:
    shop = Merchant(cluster)
    v1, card = shop.v1, "pm_card_visa"
    payer = v1.customers.create(
        {"payment_method": card, "invoice_settings": {"default_payment_method": card}}
    )
    plan = v1.plans.create(
        {"amount": 700, "currency": "usd", "interval": "week", "product": {"name": "News"}}
    )
    order = {"customer": payer.id, "items": [{"plan": plan.id}]}
    subscription = v1.subscriptions.create(order)
    control(shop, "set", "pause")
    assert refusal(v1.subscriptions.create, order) == PAUSED
    advance(cluster, 8)

    def renewal() -> dict[str, Any]:
        return v1.invoices.list().data[0].to_dict()

    assert eventually(lambda: renewal().get("collection_error"))["code"] == PAUSED
    assert refusal(v1.invoices.pay, renewal()["id"]) == PAUSED
    advance(cluster, 1)
    assert (renewal()["status"], renewal()["attempt_count"]) == ("open", 0)
    assert v1.subscriptions.retrieve(subscription.id).status == "active"

    assert cluster.metric("sunny_invoices_refused") == 0
    control(shop, "set", "daily-volume", "--amount", "usd:699")
    control(shop, "lift", "pause")
    operate(cluster, "clock", "advance", "1h")
    eventually(lambda: cluster.metric("sunny_invoices_refused") == 1)
    assert renewal()["collection_error"]["code"] == EXCEEDED

    control(shop, "lift", "daily-volume")
    operate(cluster, "clock", "advance", "1h")
    eventually(lambda: renewal()["status"] == "paid")
    eventually(lambda: cluster.metric("sunny_invoices_refused") == 0)
    assert (len(v1.charges.list().data), shop.events("invoice.payment_failed")) == (2, [])


def test_a_days_volume_counts_earlier_and_concurrent_payments(cluster: Demo) -> None:
    shop = Merchant(cluster)
    with ThreadPoolExecutor(8) as threads:
        # More than a page of the leader's reading.
        list(threads.map(shop.pay, [100] * 260))
        held = shop.pay(1000, **RAISABLE)
        control(shop, "set", "daily-volume", "--amount", "usd:30000")
        with pytest.raises(stripe.CardError):
            shop.pay(3000, "chargeDeclined")
        codes = list(threads.map(lambda _: refusal(shop.pay, 1000), range(8)))
    assert (codes.count(None), codes.count(EXCEEDED)) == (3, 5)
    intents = shop.v1.payment_intents
    assert refusal(intents.increment_authorization, held.id, {"amount": 1001}) == EXCEEDED
    intents.cancel(held.id)
    assert refusal(shop.pay, 1000, currency="gbp") == EXCEEDED
    assert [refusal(shop.pay, amount) for amount in (1001, 1000)] == [EXCEEDED, None]
    advance(cluster, 1)
    assert [refusal(shop.pay, amount) for amount in (30_000, 50)] == [None, EXCEEDED]


def test_a_currency_without_a_rate_does_not_pass_a_days_volume(cluster: Demo) -> None:
    shop = Merchant(cluster)
    control(shop, "set", "daily-volume", "--amount", "usd:30000")
    # Worth over ten times the limit.
    assert refusal(shop.pay, 1_000_000, currency="gel") == EXCEEDED
    shop.pay(1000, currency="gbp")
    control(shop, "set", "daily-volume", "--amount", "gel:30000")
    assert [refusal(shop.pay, 1000, currency=it) for it in ("usd", "gel")] == [EXCEEDED, None]


def test_a_hold_can_limit_refunds_to_the_balance(cluster: Demo) -> None:
    shop = Merchant(cluster)
    refund, whole = shop.v1.refunds.create, {"payment_intent": shop.pay(1000).id}
    control(shop, "set", "hold", "--limit-refunds")
    assert refusal(refund, whole) == "balance_insufficient"
    refund({**whole, "amount": 970})
    control(shop, "set", "hold")
    assert refund(whole).amount == 30


def test_prices_reach_the_statement_of_a_closed_merchant(cluster: Demo, tmp_path: Path) -> None:
    shop = Merchant(cluster)
    own = ("--merchant", shop.id)
    price = ("merchants", "price", *own, "--method")
    for words, said in [
        ("card --origin domestic --basis-points 1", "--country"),
        ("pix --origin domestic --basis-points 1", "only cards"),
        ("cash --basis-points 1", "sepa_debit"),
        ("card --basis-points 10001", "0 to 10000"),
        ("card", "either"),
        ("card --remove", "no such price"),
    ]:
        assert said in run(*price, *words.split(), "--dir", cluster.folder).stderr
    operate(cluster, *price, "card", "--basis-points", 300, "--fixed-minor-units", 25)
    operate(cluster, "merchants", "update", *own, "--country", "DE")
    operate(cluster, *price, "card", "--origin", "domestic", "--basis-points", 100)
    operate(cluster, *price, "card", "--origin", "regional", "--basis-points", 150)
    for card in ("de", "de", "fr"):
        shop.pay(10_000, card)
    shop.disputed(10_000)
    assert len(operate(cluster, *price, "card", "--remove")["prices"]) == 2
    assert "price of card 300 basis points + 25 -> none" in str(operate(cluster, "audit"))
    month = f"{datetime.fromtimestamp(shop.pay(10_000, 'nz').created, UTC):%Y-%m}"

    rows, total = report(shop, "fees.summary.1"), sum(it.fee for it in shop.transactions())
    operate(cluster, "merchants", "close", *own, "--force")
    asked = ("merchants", "statement", *own, "--mode", "test", "--month")
    statement = operate(cluster, *asked, month, "--into", tmp_path / "fees.csv")
    lines = statement["lines"]
    assert [(it["fee_type"], it["card_country"], it["count"], it["fee"]) for it in lines] == [
        ("dispute", "US", 1, DISPUTE_FEE),
        ("payment", "DE", 2, 200),
        ("payment", "FR", 1, 150),
        ("payment", "NZ", 1, 30),
        ("payment", "US", 1, 325),
    ]
    assert (sum(it["fee"] for it in lines), statement["has_ended"]) == (total, False)
    assert rows_of((tmp_path / "fees.csv").read_text()) == rows
    assert operate(cluster, *asked, "2020-02")["lines"] == []
    assert "2026-11" in run(*asked, "2020-13", "--dir", cluster.folder).stderr
