"""An acquirer's own settlement CSV: `sunny settlement inspect`, and a cluster that reads it."""

import json
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from support.demo import Demo, binary, run
from support.money import Merchant, advance, breaks, operate
from support.paths import CLIENTS
from support.settlement import listing, sums
from support.site import Site, SiteCluster, must
from support.waiting import eventually

SAMPLES = CLIENTS / "settlement"
CARD = "4242424242424242"


def inspect(path: Path, *options: object, status: int = 0) -> dict[str, Any]:
    done = run("settlement", "inspect", path, *options, "--output", "json")
    assert done.returncode == status, f"{done.stdout}\n{done.stderr}"
    assert CARD not in done.stdout + done.stderr
    return json.loads(done.stdout)


@pytest.mark.parametrize(
    ("name", "lines", "transfers"),
    [
        (
            "adyen",
            (
                "carried -420 0, sale 125000 1063, sale 10000 229, refund -1999 0, "
                "funds_withdrawn -4500 750, fee -1230 0, reserve -10000 0, payout -113959 0"
            ),
            [113959],
        ),
        (
            "paypal",
            "sale 125000 3655, sale 5000 220, refund -1999 -58, payout -100000 0",
            [100000],
        ),
        (
            "stripe",
            (
                "sale 125000 3655, refund -1999 0, funds_withdrawn -4500 1500, "
                "funds_reinstated 4500 0, fee -200 0"
            ),
            [113346, 4300],
        ),
    ],
)
def test_the_layouts_of_real_acquirers(name: str, lines: str, transfers: list[int]) -> None:
    report = inspect(SAMPLES / f"{name}.csv", "--mapping", SAMPLES / f"{name}.yaml")
    read = [it for it in report["lines"] if it["kind"] != "ignored"]
    assert ", ".join(f"{it['kind']} {it['amount']} {it['fee']}" for it in read) == lines
    assert [it["amount"] for it in report["transfers"]] == transfers
    assert report["day"] in ("2026-12-01", "2026-12-02")


def test_inspect_names_a_refusal_and_the_columns(tmp_path: Path) -> None:
    rows = (SAMPLES / "adyen.csv").read_text().replace("00000000001A", CARD).splitlines()
    path = tmp_path / "cut.csv"
    path.write_text("\n".join(rows[:-1]))
    report = inspect(path, "--mapping", SAMPLES / "adyen.yaml", status=1)
    assert "add up to 113959" in report["refusal"]
    columns = {it["name"]: it["values"] for it in inspect(path)["columns"]}
    assert columns["Type"][:3] == ["Balancetransfer", "Settled", "Refunded"]
    assert inspect(SAMPLES / "paypal.csv")["header_line"] == 4
    path.write_bytes(bytes(range(1, 256)) * 100)
    assert "expected CSV" in run("settlement", "inspect", path).stderr

    own = "header,1,east,7,2026-12-24,\nsale,1E,1-2,1099,usd\ntrailer,1,1099\n"
    command = [binary(), "settlement", "inspect", "-"]
    done = subprocess.run(command, input=own, capture_output=True, text=True, check=True)
    assert "1099 usd" in done.stdout and "east:7" in done.stdout


@pytest.mark.parametrize(
    ("old", "new", "words"),
    [
        ("  reference: Merchant Reference\n", "", "columns.reference is missing"),
        ("refund: Refunded", "refund: settled", "listed under sale already"),
        ("  payout: MerchantPayout\n", "", "only a file with its payout"),
        ("+01:00", "Europe/Paris", "an offset such as +01:00"),
        ("  fees:", "  fee:", "did you mean fees"),
    ],
)
def test_a_wrong_mapping_is_refused(tmp_path: Path, old: str, new: str, words: str) -> None:
    path = tmp_path / "mapping.yaml"
    path.write_text((SAMPLES / "adyen.yaml").read_text().replace(old, new))
    done = run("settlement", "inspect", SAMPLES / "adyen.csv", "--mapping", path)
    assert done.returncode == 78 and words in done.stderr and "mapping.yaml:" in done.stderr


@pytest.fixture(scope="module")
def demo(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Demo]:
    """Its hosts assign references. The second keeps the node ready when the first is killed."""
    demo = Demo(tmp_path_factory.mktemp("foreign") / "demo", acquirers=2)
    demo.shape += ["--settlement", "csv", "--dialect", "iso1987-bcd"]
    yield demo.start()
    demo.stop()


def test_days_settle_net_of_fees_and_the_bank_confirms_them(demo: Demo) -> None:
    shop = Merchant(demo, "manual")
    sale = shop.pay(10_000)
    held = shop.pay(4000, capture_method="manual")
    shop.v1.payment_intents.capture(held.id, {"amount_to_capture": 2000})
    for _ in range(2):
        shop.v1.refunds.create({"payment_intent": sale.id, "amount": 500})
    shop.pay(6000, "createDispute")
    eventually(lambda: all(it.status == "succeeded" for it in shop.v1.refunds.list().data))
    # This host forgets reversals, so the release waits in real time, and must not become overdue.
    demo.assert_reconciled()
    advance(demo, 1)
    assert shop.balance() == (0, 18_000 - 90 - 1000 - 6000 - 1500)
    shop.v1.disputes.close(shop.v1.disputes.list().data[0].id)
    advance(demo, 17)
    found = sums(demo, "usd")
    assert (found["payments"], found["fees"], found["paid_out"]) == (11_000, 270, 10_730)
    eventually(lambda: all(it["is_confirmed"] for it in listing(demo)["transfers"]))
    assert [it["amount"] for it in listing(demo)["transfers"]] == [16_730, -6000]
    demo.assert_reconciled()


@pytest.mark.long
def test_each_statement_acts_once_however_it_arrives(demo: Demo) -> None:
    """Writes the files in the place of the acquirer, which has been killed."""
    shop = Merchant(demo, "manual")
    sales = [shop.pay(1030, currency="eur", expand=["latest_charge"]) for _ in range(4)]
    demo.kill_acquirer()
    references = [it.latest_charge.payment_method_details.card.acquirer_reference for it in sales]
    folder = demo.folder / "acquirer-1.files/in"
    (folder / "archive").mkdir()
    day = time.strftime("%F", time.gmtime())

    def text(batch: int, *references: str) -> str:
        rows = [f"1000,30,1030,EUR,Sale,{it},{batch},{day},,," for it in references]
        header = "Net,Fee,Gross,Currency,Type,RRN,Batch,Date,Case,Reason,Reply By"
        return "\n".join([header, *rows, "End\n"])

    def deliver(name: str, content: str, encoding: str = "utf-8", lines: int = 1) -> dict[str, Any]:
        (folder / name).write_text(content, encoding=encoding)
        return eventually(
            lambda: [
                it
                for it in listing(demo)["files"]
                if (it.get("name"), it["is_read"], it["lines"]) == (name, True, lines)
            ]
        )[0]

    (folder / "z.csv").write_text(text(902, references[0])[:-4])
    (refused,) = eventually(lambda: breaks(demo))
    assert (refused["kind"], refused["subject"]) == ("file", "z.csv")
    assert "cut off" in refused["detail"]
    assert deliver("a.csv", text(901, references[1]))["applied"] == 1
    assert deliver("z.csv", text(902, references[0]))["applied"] == 1
    eventually(lambda: not breaks(demo))

    demo.kill_node()
    demo.restart_node()
    copy = deliver("copy.txt", text(901, references[1]).replace(",", "\t"), "utf-16")
    assert (copy["repeats"], copy["applied"]) == ("a.csv", 0)
    grown = deliver("a.csv", text(901, references[1], references[2], CARD), lines=3)
    assert (grown["applied"], grown["broken"]) == (2, 1)
    (unknown,) = operate(demo, "settlement", "show", f"acquirer-1:{grown['label']}")["breaks"]
    assert unknown["kind"] == "missing_with_us" and "line 4 of a.csv" in unknown["detail"]
    (folder / "a.csv").unlink()

    (folder / "other.csv").write_text(text(902, references[3]))
    (other,) = eventually(lambda: [it for it in breaks(demo) if it["kind"] == "file"])
    assert "z.csv" in other["detail"]
    for found in (other, unknown):
        operate(demo, "settlement", "resolve", found["id"], "--note", "asked")
    assert (shop.balance("eur"), breaks(demo)) == ((1000, 3000), [])
    found = sums(demo, "eur")
    assert (found["payments"], found["unexplained"], found["fees"]) == (3090, 1030, 120)

    # The fourth sale is in no file, and no transfer of these has come.
    operate(demo, "clock", "advance", "8d", "--wait", 0)
    eventually(lambda: len(breaks(demo)) == 3)
    missing = {(it["kind"], it["subject"]) for it in breaks(demo)}
    assert missing == {("missing_with_them", sales[3].id), ("missing_with_them", "transfer")}
    deliver("late.csv", text(903, references[3]))
    assert {it["subject"] for it in breaks(demo)} == {"transfer"}


@pytest.mark.long
def test_the_notice_and_the_line_of_a_late_win_pay_the_merchant_once(
    tmp_path: Path, request: pytest.FixtureRequest
) -> None:
    demo = Demo(tmp_path / "demo", acquirers=2)
    demo.shape += ["--settlement", "csv", "--dialect", "iso1987-bcd"]
    demo.start()
    request.addfinalizer(demo.stop)
    shop = Merchant(demo, "manual")
    sale = shop.pay(1030, currency="eur", expand=["latest_charge"])
    reference = sale.latest_charge.payment_method_details.card.acquirer_reference
    demo.kill_acquirer()
    # The simulated host never returns a chargeback, so its mapping has no such kind.
    settings = demo.folder / f"{demo.node['id']}.yaml"
    kinds = "funds_reinstated: Reversal, chargeback: Chargeback"
    settings.write_text(settings.read_text().replace("chargeback: Chargeback", kinds))
    demo.kill_node()
    node = subprocess.Popen([binary(), "node", "--config", settings], stderr=subprocess.DEVNULL)
    request.addfinalizer(node.wait)
    request.addfinalizer(node.kill)
    demo.await_ready()
    day = time.strftime("%F", time.gmtime())

    def deliver(batch: int, *rows: str) -> None:
        lines = [f"{row},{reference},{batch},{day},CASE-1,," for row in rows]
        header = "Net,Fee,Gross,Currency,Type,RRN,Batch,Date,Case,Reason,Reply By"
        file = demo.folder / f"acquirer-1.files/in/{batch}.csv"
        file.write_text("\n".join([header, *lines, "End\n"]))
        read = (file.name, True, len(rows))
        eventually(
            lambda: (
                read
                in [(it.get("name"), it["is_read"], it["lines"]) for it in listing(demo)["files"]]
            )
        )

    deliver(900, "1000,30,1030,EUR,Sale", "0,0,1030,EUR,Dispute")
    deliver(901, "-1030,0,-1030,EUR,Chargeback")
    before = sum(shop.balance("eur"))
    deliver(902, "0,0,1030,EUR,Dispute Won")
    (notice,) = breaks(demo)
    by_hand = ("--amount", 1030, "--currency", "eur")
    operate(demo, "settlement", "charge", notice["id"], *by_hand, "--note", "asked")
    deliver(903, "1030,0,1030,EUR,Reversal")
    (line,) = breaks(demo)
    for options in ((), by_hand):
        done = run(
            "settlement", "charge", line["id"], *options, "--note", "x", "--dir", demo.folder
        )
        assert "has got money back" in done.stderr
    operate(demo, "settlement", "resolve", line["id"], "--note", "credited")
    deliver(904, "1000,0,1000,EUR,Reversal")
    (misfit,) = breaks(demo)
    done = run("settlement", "charge", misfit["id"], "--note", "x", "--dir", demo.folder)
    assert misfit["kind"] == "amount" and "has got money back" in done.stderr
    operate(demo, "settlement", "write-off", misfit["id"], "--note", "sent twice")
    assert (sum(shop.balance("eur")), breaks(demo)) == (before + 1030, [])
    rows = operate(demo, "books", "balance", "--from", day, "--through", "2099-01-01")["rows"]
    assert [it["closing"] for it in rows if it["account"] == "Liabilities:Suspense"] == [0]


@pytest.mark.long
def test_a_row_that_two_files_have_counts_once(
    tmp_path: Path, request: pytest.FixtureRequest
) -> None:
    demo = Demo(tmp_path / "demo", acquirers=2)
    demo.shape += ["--settlement", "csv", "--dialect", "iso1987-bcd"]
    demo.start()
    request.addfinalizer(demo.stop)
    shops = [Merchant(demo, "manual") for _ in range(3)]
    sales = [it.pay(1030, currency="eur", expand=["latest_charge"]) for it in shops]
    for shop, sale in [*zip(shops, sales, strict=True)] * 2:
        shop.v1.refunds.create({"payment_intent": sale.id, "amount": 10})
    plain = shops[0].pay(500, currency="eur", expand=["latest_charge"]).latest_charge
    demo.kill_acquirer()
    day = time.strftime("%F", time.gmtime())
    cards = [it.latest_charge.payment_method_details.card for it in sales]
    one, two, three = (f"1000,30,1030,EUR,Sale,{it.acquirer_reference}" for it in cards)
    # A sale without an amount is a fee.
    fee = "-7,7,0,EUR,Sale,"

    def deliver(name: str, batches: dict[int, list[str]]) -> int:
        rows = [f"{row},{batch or ''},{day},,," for batch, rows in batches.items() for row in rows]
        header = "Net,Fee,Gross,Currency,Type,RRN,Batch,Date,Case,Reason,Reply By"
        (demo.folder / "acquirer-1.files/in" / name).write_text("\n".join([header, *rows, "End\n"]))
        return eventually(
            lambda: [
                it
                for it in listing(demo)["files"]
                if (it.get("name"), it["is_read"], it["lines"]) == (name, True, len(rows))
            ]
        )[0]["applied"]

    assert deliver("a.csv", {901: [fee], 902: [one], 903: [two, fee, fee]}) == 5
    demo.kill_node()
    demo.restart_node()
    later = {902: [one], 903: [fee, two, fee, fee, three]}
    assert deliver("b.csv", later) == 2
    assert deliver("b.csv", later | {904: [fee]}) == 3
    found = sums(demo, "eur")
    assert (found["payments"], found["unexplained"], found["fees"]) == (3090, 0, 90 + 5 * 7)
    assert sorted(it["amount"] for it in listing(demo)["transfers"]) == [-7, -7, 986, 993, 1000]
    assert breaks(demo) == []

    # Without a batch, each payment's two equal refunds lie on both sides of the cut-off.
    x, y, z = (f"-10,0,-10,EUR,Refund,{it.acquirer_reference}" for it in cards)
    assert deliver("c.csv", {0: [x, y, z]}) == 3
    assert deliver("d.csv", {0: [y, y, z, x]}) == 3
    assert deliver("e.csv", {0: [z, x]}) == 0
    assert sum(it["amount"] for it in listing(demo)["transfers"]) == 2965 - 60
    assert breaks(demo) == []

    # A fee with a payment's reference may be a second one only if that has several movements.
    several = f"-5,5,0,EUR,Sale,{cards[1].acquirer_reference}"
    single = f"-6,6,0,EUR,Sale,{plain.payment_method_details.card.acquirer_reference}"
    assert deliver("g.csv", {0: [several, single]}) == 2
    assert deliver("h.csv", {0: [single, several, fee]}) == 1
    [doubt] = breaks(demo)
    assert doubt["kind"] == "duplicate" and "fee of -5 eur" in doubt["detail"]
    operate(demo, "settlement", "resolve", doubt["id"], "--note", "a repeat")

    # A shard's chores see more breaks than it lists.
    deliver("f.csv", {905: [f"1,0,1,EUR,Sale,{number:012}" for number in range(1, 1101)]})
    eventually(lambda: demo.metric("sunny_settlement_breaks") == 1100)


@pytest.mark.long
def test_an_equal_fee_that_may_be_a_second_one_is_a_break(site: Site, tmp_path: Path) -> None:
    folder = tmp_path / "exports"
    (folder / "in").mkdir(parents=True)
    columns = {"kind": "Type", "reference": "Reference", "date": "Date", "gross": "Amount"}
    mapping = {"currency": "eur", "kinds": {"sale": "Sale", "fee": "Fee"}, "columns": columns}
    link = {"name": "host", "mode": "test", "address": f"127.0.0.1:{site.port}"}
    cluster = SiteCluster(
        site, links=[link | {"folder": str(folder), "settlement": mapping}], banks=None
    ).start()

    def settlement(*words: object) -> Any:
        return must("settlement", *words, *cluster.asked)

    def deliver(name: str, *rows: str) -> list[dict[str, Any]]:
        (folder / "in" / name).write_text("\n".join(["Date,Type,Reference,Amount", *rows, ""]))
        eventually(
            lambda: any(
                it.get("name") == name and it["is_read"] for it in settlement("list")["files"]
            )
        )
        return settlement("breaks")

    named, fee, other = "2026-01-01,Fee,F1,-1.00", "2026-01-02,Fee,,-0.20", "2026-01-02,Fee,,-0.30"
    assert deliver("a.csv", named, fee, other) == []
    # These two overlap from the day before on.
    assert deliver("b.csv", named, other, fee, "2026-01-03,Fee,,-4.00") == []
    first, second = sorted(deliver("c.csv", fee, other), key=lambda it: it["detail"])
    assert "fee of -20 eur" in first["detail"] and "fee of -30 eur" in second["detail"]
    assert (first["kind"], first["actions"]) == ("duplicate", ["charge", "write-off", "resolve"])
    settlement("resolve", first["id"], "--note", "a repeat")
    assert "loses 30 eur" in str(settlement("write-off", second["id"], "--note", "a second fee"))
    assert settlement("breaks") == []
    assert settlement("list")["accounts"][0]["sums"][0]["fees"] == 550
