"""Orders and a bank's answers in ISO 20022, against the schemas and sepaxml."""

import datetime
import os
import signal
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from sepaxml import SepaTransfer
from support.demo import Demo, run
from support.iso20022 import ACCOUNT, assert_valid, leaves, version_of
from support.money import Merchant, advance, breaks
from support.waiting import eventually

IBAN = "FR1420041010050500013M02606"
# By the account: the currency, and how the payout ends.
CASES = {
    IBAN: ("eur", "paid", None),
    "110000000/000999999994": ("eur", "paid", None),
    "110000000/000111111116": ("usd", "failed", "no_account"),
    "110000000/000999999993": ("jpy", "failed", "account_closed"),
}


class Week:
    """A demo in which each case has been paid out, with the orders by their account."""

    def __init__(self, demo: Demo):
        self.demo, self.files = demo, demo.folder / "bank.files"
        self.shops = {account: Merchant(demo, "manual") for account in CASES}
        for account, shop in self.shops.items():
            shop.plan("--account", account, "--holder", "Müller Söhne")
            shop.pay(5030, currency=CASES[account][0])
        advance(demo, 2)
        self.ids = {
            account: shop.v1.payouts.create({"amount": 1050, "currency": CASES[account][0]}).id
            for account, shop in self.shops.items()
        }
        self.orders = self.intercept()
        advance(demo, 4)

    def intercept(self) -> dict[str, bytes]:
        """Lets a day pass, and reads its orders before the bank takes them."""
        paths = {account: self.files / f"out/{id}.xml" for account, id in self.ids.items()}
        bank = self.demo.description["bank"]["pid"]
        os.kill(bank, signal.SIGSTOP)
        with ThreadPoolExecutor() as pool:
            day = pool.submit(advance, self.demo, 1)
            try:
                eventually(lambda: all(map(Path.exists, paths.values())), within=60)
                return {account: path.read_bytes() for account, path in paths.items()}
            finally:
                os.kill(bank, signal.SIGCONT)
                day.result()

    def disagreement(self) -> str | None:
        """The kind of the open break about the bookings of the payout to `IBAN`."""
        kinds = {it["id"]: it["kind"] for it in breaks(self.demo)}
        return kinds.get(f"{self.ids[IBAN]}:bank")

    def deliver(self, name: str, order: bytes) -> None:
        part = self.files / "out/part"
        part.write_bytes(order)
        part.rename(self.files / "out" / name)
        eventually(lambda: not (self.files / "out" / name).exists())


@pytest.fixture(scope="module", params=["iso20022", "iso20022-old"])
def week(
    request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[Week]:
    demo = Demo(tmp_path_factory.mktemp("bank"))
    demo.shape += ["--bank", request.param]
    demo.start()
    try:
        yield Week(demo)
    finally:
        demo.stop()


def test_payouts_end_as_the_bank_says(week: Week) -> None:
    for account, (currency, status, code) in CASES.items():
        shop = week.shops[account]
        payout = shop.v1.payouts.retrieve(week.ids[account])
        assert (payout.status, payout.failure_code) == (status, code)
        assert shop.balance(currency) == (0, 3950 if status == "paid" else 5000)
    assert week.shops["110000000/000999999994"].events("payout.paid") == ["payout.paid"]
    assert breaks(week.demo) == []
    week.demo.assert_reconciled()


def test_every_message_is_valid_by_its_schema(week: Week) -> None:
    files = [*week.orders.values(), *(it.read_bytes() for it in week.files.glob("in/*.xml"))]
    for file in files:
        assert_valid(file)
    versions = {version_of(it).replace(".001.", " ") for it in files}
    assert {it.split()[0] for it in versions} >= {"pain.002", "camt.053", "camt.054"}
    is_old = "camt.053 02" in versions
    assert version_of(week.orders[IBAN]) == ("pain.001.001.03" if is_old else "pain.001.001.09")
    assert any(b"<Btch>" in it for it in files) == is_old


def test_an_order_is_the_one_that_sepaxml_writes(week: Week) -> None:
    ours = dict(leaves(week.orders[IBAN]))
    reference = ours["GrpHdr/MsgId"]
    day = next(text for path, text in ours.items() if "ReqdExctnDt" in path)
    debtor = {"name": "Sunny demo", "IBAN": ACCOUNT, "BIC": "COBADEFFXXX"}
    theirs = SepaTransfer(
        {**debtor, "batch": False, "currency": "EUR"}, schema=version_of(week.orders[IBAN])
    )
    theirs.add_payment(
        {
            "name": "Müller Söhne",
            "IBAN": IBAN,
            "amount": 1050,
            "execution_date": datetime.date.fromisoformat(day),
            "description": f"Payout {reference}",
            "endtoend_id": reference,
        }
    )
    made_up = ("GrpHdr/MsgId", "GrpHdr/CreDtTm", "PmtInf/PmtInfId")
    expected = [
        (path, ours[path] if path in made_up else text) for path, text in leaves(theirs.export())
    ]
    assert list(ours.items()) == expected


def test_the_bank_rejects_a_wrong_order(week: Week) -> None:
    order = week.orders[IBAN]
    changes = {
        "CtrlSum is not 10.50": (b"<CtrlSum>10.50", b"<CtrlSum>10.51"),
        "not in SEPA's characters": (b"Muller", "Müller".encode()),
        "an unknown element": (b"<PmtMtd>", b"<Extra/><PmtMtd>"),
        "it is cut off": (b"</Document>", b""),
    }
    for words, change in changes.items():
        week.deliver("wrong.xml", order.replace(*change))
        (answer,) = (it for it in week.files.glob("in/REFUSED*") if words in it.read_text())
        assert "<GrpSts>RJCT" in answer.read_text()
        assert_valid(answer.read_bytes())
    # The payout is paid, and a rejection brings no money back.
    eventually(lambda: week.disagreement() == "state")
    eventually(lambda: any("names no payout" in it["detail"] for it in breaks(week.demo)))
    assert week.shops[IBAN].v1.payouts.retrieve(week.ids[IBAN]).status == "paid"


def test_an_order_that_is_delivered_again_is_paid_again_and_found(week: Week) -> None:
    week.deliver("again.xml", week.orders[IBAN])
    advance(week.demo, 1)
    assert week.disagreement() == "duplicate"
    assert week.shops[IBAN].balance("eur") == (0, 3950)
    done = run("reconcile", "--dir", week.demo.folder)
    assert done.returncode == 1
    assert done.stdout.count("the bank has paid it 2 times") == 2
