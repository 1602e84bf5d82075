"""`sunny lake export`: the lake has each change once, whatever happens to nodes and exporters."""

import itertools
import json
import sqlite3
import struct
import subprocess
from collections import Counter
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Any

import pytest
import stripe
from support import wire
from support.chaos import FAULTS, allow, scenario
from support.cluster import pay
from support.debits import awaited, debit
from support.demo import Demo, binary, run
from support.jurisdictions import TwoJurisdictions
from support.lake import export, present, signed_rows
from support.lake_engines import clickhouse, duckdb
from support.load import Load
from support.money import Merchant, advance, operate
from support.paced_requests import exchange, payment
from support.processors import ProcessorDemo, running_demo
from support.site import Site, SiteCluster, must, refused
from support.splits import move_twice, moving_merchant
from support.waiting import eventually

pytestmark = pytest.mark.long

# The columns that the API has under the same name, beside those of all tables.
SHOWN = {
    "charges": ["status", "amount_captured", "failure_code", "payment_intent"],
    "refunds": ["status", "reason"],
    "disputes": ["status", "reason"],
    "payouts": ["status", "automatic"],
    "balance_transactions": ["type", "reporting_category", "fee", "net"],
}


def equals_api(lake: Path, v1: Any) -> bool:
    account = v1.accounts.retrieve_current().id
    for table, own in SHOWN.items():
        names = ["amount", "currency", *own]
        exported = {
            key: [int(row["created"].timestamp()), *(row[name] for name in names)]
            for key, row in present(lake / table).items()
            if row["account"] == account
        }
        listed = getattr(v1, table).list({"limit": 100}).auto_paging_iter()
        assert exported == {it.id: [it.created, *(it[name] for name in names)] for it in listed}
    return True


def equals_ledger(lake: Path, shops: list[Any]) -> bool:
    ledger: Counter[str] = Counter()
    for v1 in shops:
        assert equals_api(lake, v1)
        balance = v1.balance.retrieve()
        for funds in balance.pending + balance.available:
            ledger[funds.currency] += funds.amount
    query = "SELECT currency, sum(net) AS total FROM t GROUP BY 1"
    for engine in (duckdb, clickhouse):
        sums = engine(lake / "balance_transactions", query)
        assert {it["currency"]: int(it["total"]) for it in sums} == dict(ledger)
    return True


def states(*options: object) -> set[str]:
    return {it["state"] for it in must("lake", "status", *options)["shards"]}


@contextmanager
def exporter(*options: object) -> Iterator[None]:
    """Runs one, and ends it by kill -9."""
    with subprocess.Popen([binary(), "lake", "export", *map(str, options)]) as process:
        try:
            yield
            assert process.poll() is None
        finally:
            process.kill()


def sell(cluster: SiteCluster, key: str, count: int) -> None:
    exchange(cluster.ports["eu-1"][1], itertools.repeat((0, payment(key)), count), b"200")


def test_after_chaos_the_sums_equal_the_ledger_in_both_engines(tmp_path: Path) -> None:
    demo = Demo(tmp_path / "demo", nodes=3)
    demo.shape += ["--lake", "--software-vault"]
    lake = demo.folder / "lake/world"
    try:
        allow(demo.start(), "on")
        shop = moving_merchant(demo)
        shop.v1 = shop.at(0, retries=5)
        sale = shop.pay(5000)
        second = ["--config", demo.folder / "us-1.yaml", "--every", "1s"]
        steps = [
            "name: a, fault: kill, target: leader, at: 1s, for: 1s",
            "fault: pause, target: leader, after: a, wait: 4s, for: 3s",
        ]
        with exporter(*second):
            path = scenario(tmp_path, 10, *steps)
            operate(demo, "chaos", "run", path, "--may-touch", "eu-1,us-1,ap-1")
            assert run("demo", "kill", "lake", "--dir", demo.folder).returncode == 0
        # The grandchild gives changes that its ancestor has logged.
        shop.pay(700, currency="eur")
        move_twice(demo, shop)
        shop.v1.refunds.create({"payment_intent": sale.id, "amount": 400})
        eventually(lambda: "behind" in states("--dir", demo.folder))
        demo.restart(demo.description["lake"])
        demo.assert_reconciled()
        eventually(lambda: states("--dir", demo.folder) == {"current"}, within=60)

        # The harness has paid as a merchant of its own.
        made = [
            operate(demo, "keys", "create", it["id"]) for it in operate(demo, "merchants", "list")
        ]
        shops = [
            stripe.StripeClient(it["secret_key"], base_addresses={"api": demo.base}).v1
            for it in made
        ]
        # At midnight payouts may come between two looks.
        eventually(lambda: equals_ledger(lake, shops), within=60)
        assert len(present(lake / "balance_transactions")) > len(shop.transactions())
        assert "\nsunny_lake_lag_seconds " in demo.page("/metrics")[2]
    finally:
        demo.stop()


def test_every_table_follows_the_api_and_has_no_personal_data(
    new_demo: Demo, tmp_path: Path
) -> None:
    shop, options = Merchant(new_demo), ["--dir", new_demo.folder, "--to", tmp_path / "lake"]
    operate(new_demo, "merchants", "update", shop.id, "--settlement-currencies", "usd")
    person = shop.v1.customers.create({"name": "Erika", "email": "erika@example.com"})
    texts = {"description": "Erika", "metadata": {"to": "Erika"}, "customer": person.id}
    first, hold = shop.pay(9000, **texts), shop.pay(3000, capture_method="manual")
    eventually(lambda: states(*options) == {"not_exported"})
    lake = export(*options)

    second = shop.pay(60_000, "mastercard", currency="brl", **texts)
    shop.v1.payment_intents.capture(hold.id, {"amount_to_capture": 2000})
    shop.v1.refunds.create({"payment_intent": first.id, "amount": 100, "reason": "duplicate"})
    with pytest.raises(stripe.CardError):
        shop.pay(1100, "chargeDeclined")
    warned = shop.pay(1200, "createIssuerFraudRecord")
    shop.answer(shop.disputed(1300), "winning_evidence", "won")
    advance(new_demo, 3)
    eventually(lambda: shop.payouts(status="paid"))
    guest, elsewhere = shop.pay(1400), Merchant(new_demo).pay(1500)
    transactions = shop.transactions()
    eventually(lambda: equals_api(export(*options), shop.v1))
    assert warned.latest_charge in [
        it["charge_id"] for it in signed_rows(lake / "early_fraud_warnings")
    ]
    sources = {it["id"]: it["source_id"] for it in signed_rows(lake / "balance_transactions")}
    assert all(sources[it.id] == it.source for it in transactions)
    fingerprint = shop.v1.payment_methods.retrieve(guest.payment_method).card.fingerprint
    everything = str([signed_rows(lake / table) for table in SHOWN])
    assert not [it for it in ("Erika", "erika@", person.id, fingerprint) if it in everything]

    def payers(*payments: stripe.PaymentIntent) -> set[int | None]:
        charges = present(lake / "charges")
        return {charges[it.latest_charge]["payer"] for it in payments}

    assert len(payers(first, second)) == len(payers(hold, guest)) == 1
    assert len(payers(first, guest, elsewhere) - {None}) == 3
    third = shop.pay(1600, **texts)
    operate(new_demo, "vault", "erase", person.id)
    export(*options)
    assert payers(first, second, third) == {None} != payers(guest)

    # A later first export gives the same present rows.
    later = export("--dir", new_demo.folder, "--to", tmp_path / "later")
    assert present(later / "charges") == present(lake / "charges")
    eventually(lambda: equals_api(export("--dir", new_demo.folder, "--to", later.parent), shop.v1))


def test_a_first_export_of_many_pages_meets_changes_and_a_rival(site: Site) -> None:
    cluster = SiteCluster(site, backup=None).start()
    options = [*cluster.asked, "--to", site.folder / "lake"]
    shop = must("merchants", "create", "--name", "Shop", "--key-requests", 60_000, *cluster.asked)
    cluster.key = shop["secret_key"]
    sell(cluster, cluster.key, 1100)
    # A page has a thousand stored payments.
    eventually(lambda: 'sunny_queue_size{queue="unwritten"} 0\n' in cluster.read("/metrics"))
    load = Load(cluster, thread_count=2)
    with exporter(*options, "--every", "1s"):
        try:
            export(*options)
            load.await_answers(20)
        finally:
            load.stop()
    eventually(lambda: equals_api(export(*options), cluster.v1))


def test_after_a_week_without_an_export_the_lake_is_rebuilt(
    site: Site, monkeypatch: pytest.MonkeyPatch
) -> None:
    cluster = SiteCluster(site, backup=None).start()
    options = [*cluster.asked, "--to", site.folder / "lake"]
    cluster.pay(1000)
    export(*options)
    for _ in range(130):
        cluster.pay(1100)
    cluster.kill("eu-1")
    library, faults = site.folder / "faults.so", site.folder / "faults"
    subprocess.run(["cc", "-shared", "-fPIC", "-x", "c", "-o", library, FAULTS], check=True)
    faults.write_bytes(struct.pack("q", 8 * 86_400_000).ljust(64, b"\0"))
    with monkeypatch.context() as later:
        later.setenv("LD_PRELOAD", str(library))
        later.setenv("SUNNY_FAULTS", str(faults))
        cluster.start()
    cluster.v1.customers.create()

    def has_pages() -> bool:
        with closing(sqlite3.connect(f"file:{state}?mode=ro", uri=True)) as rows:
            # A key begins with its shard and its kind.
            kinds = rows.execute("SELECT hex(substr(key, 2, 1)) FROM item").fetchall()
        return ("E4",) in kinds or ("0A",) not in kinds

    [state] = cluster.shop.rglob("state.sqlite")
    eventually(
        lambda: not has_pages(), within=60, what="the customer is stored, and old pages are gone"
    )
    cluster.kill("eu-1")
    cluster.start()
    assert "expired" in states(*options)
    eventually(lambda: equals_api(export(*options), cluster.v1))


def test_a_restored_cluster_writes_to_the_old_lake_only_by_a_rebuild(site: Site) -> None:
    original, to = SiteCluster(site).start(), ["--to", site.folder / "lake"]
    original.pay(1000)
    export(*original.asked, *to)
    backup = original.back_up()
    original.pay(2000)
    asked = original.asked
    export(*asked, *to)
    original.kill("eu-1")
    assert "no node answers" in refused(69, "lake", "export", "--once", *asked, *to)

    copy = SiteCluster(site, like=original).restore("--backup", backup)
    copy.adopt()
    assert "before a restore" in refused(78, "lake", "export", *copy.asked, *to)
    assert len(present(export("--rebuild", *copy.asked, *to) / "charges")) == 2
    copy.pay(3000)
    eventually(lambda: equals_api(export(*copy.asked, *to), copy.v1))

    assert "no lake is named" in refused(64, "lake", "export", *copy.asked)
    assert "1s to 1h" in refused(64, "lake", "export", "--every", "0s", *copy.asked, *to)
    for ask in ("", "zz", "01", "01" + "ff" * 40):
        assert "changes" not in json.loads(copy.read(f"/admin/changes?ask={ask}"))


def test_a_node_gives_its_own_jurisdiction_and_only_to_operators(tmp_path: Path) -> None:
    cluster = TwoJurisdictions(tmp_path)
    try:
        cluster.start()
        signed = ["--operator", cluster.reader()]
        home, abroad = (
            ["--config", cluster.shop / it / "node.yaml"] for it in (cluster.home, cluster.abroad)
        )
        eventually(lambda: must("cluster", "version", "--raise", *home, *signed))
        paid, to = pay(cluster.client(cluster.home)), ["--to", tmp_path / "lake"]
        assert "operator's certificate" in refused(78, "lake", "export", *home, *to)
        here, there = export(*home, *to, *signed), export(*abroad, *to, *signed)
        assert paid.latest_charge in present(here / "charges")
        assert present(there / "charges") == {}
    finally:
        cluster.stop()


def test_a_debit_and_a_settlement_at_a_processor_s_rate_arrive(tmp_path: Path) -> None:
    with running_demo(ProcessorDemo(tmp_path / "demo", "stripe,sepa")) as demo:
        options = ["--dir", demo.folder, "--to", tmp_path / "lake"]
        lake, shop, processor = export(*options), Merchant(demo, "manual"), demo.processor("stripe")
        operate(demo, "merchants", "update", shop.id, "--settlement-currencies", "eur")
        processor.set_accounts([it | {"settlement_currency": "EUR"} for it in processor.accounts])
        shop.pay(18_000, currency="chf")
        eventually(shop.transactions)
        processor.control("settle")
        eventually(lambda: shop.transactions(type="adjustment"))
        awaited(shop, debit(shop, "DE89370400440532013000").id, "succeeded")
        eventually(lambda: equals_api(export(*options), shop.v1))
        debits = [it for it in signed_rows(lake / "charges") if it["country"] == "DE"]
        story = sorted((it["status"], it["sign"]) for it in debits)
        assert story == [("pending", -1), ("pending", 1), ("succeeded", 1)]


def test_the_pseudonym_of_an_erased_payer_by_pix_does_not_return(tmp_path: Path) -> None:
    with running_demo(ProcessorDemo(tmp_path / "demo", "pix")) as demo:
        options = ["--dir", demo.folder, "--to", tmp_path / "lake"]
        shop = Merchant(demo, "manual")
        person = shop.v1.customers.create()
        pix = {"type": "pix", "billing_details": {"name": "Erika"}}
        sale = {"amount": 900, "currency": "brl", "customer": person.id, "confirm": True}
        made = shop.v1.payment_intents.create(
            sale | {"payment_method_types": ["pix"], "payment_method_data": pix}
        )
        bank = demo.processor("pix")
        [code] = [it.reference for it in bank.lines() if it.kind == "request"]
        assert wire.send(bank.base, "POST", f"/payer/{code}", {"act": "pay"}).status == 200
        awaited(shop, made.id, "succeeded")
        [charge] = signed_rows(export(*options) / "charges")
        assert charge["payer"] is not None
        operate(demo, "vault", "erase", person.id)
        for way in ([], ["--rebuild"]):
            assert [it["payer"] for it in signed_rows(export(*way, *options) / "charges")] == [None]
