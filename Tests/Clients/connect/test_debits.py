"""SEPA debits by pain.008 to a bank, against the schemas and sepaxml."""

import datetime
from collections.abc import Iterator
from pathlib import Path

import pytest
from sepaxml import SepaDD
from support.card_imports import importer
from support.debits import IBAN, awaited, debit, folder, intercepted, play
from support.demo import Demo, run
from support.iso20022 import assert_valid, leaves, version_of
from support.money import DISPUTE_FEE, Merchant, advance, breaks
from support.waiting import eventually


@pytest.fixture(scope="module")
def bank(module_path: Path) -> Iterator[Demo]:
    demo = Demo(module_path / "demo")
    demo.shape += ["--processors", "sepa"]
    try:
        yield demo.start()
        demo.control("settle")
        demo.assert_reconciled()
        assert breaks(demo) == []
    finally:
        demo.stop()
    files = [it for it in demo.folder.rglob("*") if it.is_file() and it.stat().st_size < 1 << 25]
    assert [it for it in files if IBAN.encode() in it.read_bytes()] == []


@pytest.mark.long
def test_an_imported_mandate_names_its_former_creditor_once(bank: Demo, tmp_path: Path) -> None:
    shop, former = Merchant(bank, "manual"), "DE79ZZZ01234567890"
    ids = {"customer": "cus_NffrFeUfNV2Hib", "payment_method": "pm_1MqLiJLkdIwHu7ixUEgbFdYF"}
    header = "customer_id,payment_method_id,owner_name,iban,mandate_reference"
    content = f"{header}\n{','.join(ids.values())},Zoë Müller,{IBAN},OLD-7\n".encode()
    imported = importer(bank, shop.id, tmp_path)
    assert imported(content)[0]["reason"] == "needs_mandate_date"
    (line,) = imported(content, "--signed-on", "2021-03-04", "--creditor", former)
    assert ids.items() <= line.items()
    sale = {"amount": 1050, "currency": "eur", "confirm": True, "off_session": True, **ids}
    for amendment in (["true", former, "SEPA"], []):
        with intercepted(bank) as orders:
            payment = shop.v1.payment_intents.create(
                {**sale, "payment_method_types": ["sepa_debit"]}
            )
        terms = [text for path, text in leaves(orders[0]) if "MndtRltdInf" in path]
        assert terms == ["OLD-7", "2021-03-04", *amendment]
        play(bank, orders[0], "pay")
        awaited(shop, payment.id, "succeeded")
        assert_valid(orders[0])
    # Rows without an id: each mandate of an account has a method of its own.
    twins = "".join(f"\n{ids['customer']},,Zoë Müller,{IBAN},OLD-{it}" for it in (8, 9, 8))
    lines = imported((header + twins).encode(), "--signed-on", "2021-03-04")
    assert [it["outcome"] for it in lines] == ["created", "created", "unchanged"]


def test_an_order_is_the_one_that_sepaxml_writes(bank: Demo) -> None:
    shop = Merchant(bank, "manual")
    with intercepted(bank) as orders:
        assert debit(shop, statement_descriptor="FEST-A7").status == "processing"
    (order,) = orders
    ours = dict(leaves(order))
    by_name = {path.rsplit("/", 1)[1]: text for path, text in ours.items()}
    assert by_name["Ustrd"].startswith("FEST-A7 ")
    creditor = {"name": "Sunny demo", "IBAN": "DE02120300000000202051", "currency": "EUR"}
    theirs = SepaDD(
        {**creditor, "batch": False, "creditor_id": "DE98ZZZ09999999999"}, schema=version_of(order)
    )
    theirs.add_payment(
        {
            "name": "Zoë Müller",
            "IBAN": IBAN,
            "amount": 1050,
            "type": "OOFF",
            "collection_date": datetime.date.fromisoformat(by_name["ReqdColltnDt"]),
            "mandate_id": by_name["MndtId"],
            "mandate_date": datetime.date.fromisoformat(by_name["DtOfSgntr"]),
            "description": by_name["Ustrd"],
            "endtoend_id": by_name["MsgId"],
        }
    )
    # It makes ids and the time up, and knows no ultimate creditor.
    differing = ("MsgId", "CreDtTm", "PmtInfId", "UltmtCdtr")

    def common(file: bytes) -> list[tuple[str, str]]:
        return [it for it in leaves(file) if not any(word in it[0] for word in differing)]

    assert common(order) == common(theirs.export())
    assert_valid(order)
    assert_valid(order.replace(b"pain.008.001.08", b"pain.008.001.02"))


def test_a_debit_is_paid_on_its_day_and_returned_after_the_payout(bank: Demo) -> None:
    shop = Merchant(bank, "daily")
    with intercepted(bank) as orders:
        payment = debit(shop, name="<b>王</b>")
    advance(bank, 8)
    awaited(shop, payment.id, "succeeded")
    assert [(it.amount, it.status) for it in shop.v1.payouts.list()] == [(1020, "paid")]
    play(bank, orders[0], "decline")
    (dispute,) = eventually(lambda: shop.v1.disputes.list().data)
    assert (dispute.status, dispute.reason) == ("lost", "debit_not_authorized")
    assert shop.balance("eur") == (0, -1050 - DISPUTE_FEE)
    for file in [orders[0], *(it.read_bytes() for it in folder(bank).glob("in/*.xml"))]:
        assert_valid(file)


def test_a_refund_is_a_transfer_that_may_come_back(bank: Demo) -> None:
    shop = Merchant(bank, "manual")
    payment = awaited(shop, debit(shop, "at61 1904 3002 3457 3201").id, "succeeded")
    with intercepted(bank) as orders:
        refund = shop.v1.refunds.create({"payment_intent": payment.id, "amount": 300})
    assert refund.status == "pending"
    ours = dict(leaves(orders[0]))
    assert ours["PmtInf/CdtTrfTxInf/CdtrAcct/Id/IBAN"] == "AT611904300234573201"
    assert ours["GrpHdr/CtrlSum"] == "3.00"
    eventually(lambda: shop.v1.refunds.retrieve(refund.id).status == "succeeded")
    bank.control("return")
    eventually(lambda: shop.v1.refunds.retrieve(refund.id).status == "failed")
    assert_valid(orders[0])


def test_a_rejection_fails_the_payment_with_its_reason(bank: Demo) -> None:
    shop = Merchant(bank, "manual")
    payment = awaited(shop, debit(shop, "AT981904300002222227").id, "requires_payment_method")
    assert payment.last_payment_error.code == "insufficient_funds"
    status = max(folder(bank).glob("in/*pain002.xml"))
    assert "debit_rejected" in run("settlement", "inspect", status).stdout
    assert_valid(status.read_bytes())


def test_a_return_that_is_read_before_its_credit_pays_the_merchant_nothing(bank: Demo) -> None:
    shop = Merchant(bank, "manual")
    with intercepted(bank) as orders:
        payment = debit(shop)
    bank.kill_node()
    play(bank, orders[0], "pay")
    play(bank, orders[0], "decline")
    reference = dict(leaves(orders[0]))["GrpHdr/MsgId"]

    def statements() -> list[Path]:
        return sorted(it for it in folder(bank).glob("in/*.xml") if reference in it.read_text())

    eventually(lambda: len(statements()) == 2)
    credit = statements()[0]
    held = credit.rename(bank.folder / "held")
    bank.restart_node()
    awaited(shop, payment.id, "requires_payment_method")
    (found,) = eventually(lambda: breaks(bank))
    assert (found["kind"], found["subject"], found["difference"]) == ("state", payment.id, -1050)
    held.rename(credit)
    eventually(lambda: breaks(bank) == [])
    assert shop.v1.balance_transactions.list().data == []
    assert shop.v1.payment_intents.retrieve(payment.id).status == "requires_payment_method"


def test_the_link_passes_its_check(bank: Demo) -> None:
    done = run("links", "check", "acquirer-1", "--dir", bank.folder)
    assert done.returncode == 0, done.stdout + done.stderr
    assert "orders can be written" in done.stdout
