"""Money that comes late, twice or in another amount goes back, and every book agrees."""

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from support import wire
from support.demo import run
from support.money import Merchant, advance, breaks, operate
from support.processors import Processor, ProcessorDemo, running_demo
from support.waiting import eventually


@pytest.fixture(scope="module")
def own_demo(module_path: Path) -> Iterator[ProcessorDemo]:
    with running_demo(ProcessorDemo(module_path / "demo", "pix,iso8583")) as demo:
        yield demo
        advance(demo, 1)
        assert breaks(demo) == []


@pytest.fixture
def shop(own_demo: ProcessorDemo) -> Merchant:
    return Merchant(own_demo, "manual")


@pytest.fixture
def bank(own_demo: ProcessorDemo) -> Iterator[Processor]:
    yield own_demo.processor("pix")
    own_demo.processor("pix").control("reset")


def ask(shop: Merchant, amount: int) -> Any:
    method = {"payment_method_types": ["pix"], "payment_method_data": {"type": "pix"}}
    return shop.v1.payment_intents.create(
        {"amount": amount, "currency": "brl", "confirm": True, **method}
    )


def play(bank: Processor, payment: Any, act: str) -> None:
    path = f"/payer/{bank.lines(payment.amount)[0].reference}"
    assert wire.send(bank.base, "POST", path, f"act={act}".encode(), {}).status == 200


def status(shop: Merchant, payment: Any) -> str:
    return shop.v1.payment_intents.retrieve(payment.id).status


def await_story(demo: ProcessorDemo, payment: Any, words: str) -> str:
    eventually(lambda: words in demo.tell("payments", "explain", payment.id), what=words)
    return demo.tell("payments", "explain", payment.id)


def kept(bank: Processor, payment: Any) -> int:
    """The sum that the payer has paid and not got back, by the bank's journal."""
    attempt = bank.lines(payment.amount)[0].reference[:12]
    signs = {"credit": 1, "refund": -1}
    return sum(
        signs.get(it.kind, 0) * it.amount for it in bank.lines() if it.reference.startswith(attempt)
    )


@pytest.mark.parametrize(
    ("act", "reason", "amount", "paid"),
    [
        ("pay_twice", "second", 11_000, 11_000),
        ("pay_more", "too_much", 13_000, 0),
        ("pay_less", "too_little", 17_000, 0),
    ],
)
def test_a_surplus_goes_back(
    own_demo: ProcessorDemo,
    shop: Merchant,
    bank: Processor,
    act: str,
    reason: str,
    amount: int,
    paid: int,
) -> None:
    payment = ask(shop, amount)
    play(bank, payment, act)
    assert f"({reason})" in await_story(own_demo, payment, "returned to the payer")
    assert (
        kept(bank, payment) == shop.v1.payment_intents.retrieve(payment.id).amount_received == paid
    )
    assert sum(shop.balance("brl")) == max(0, paid - 30)
    assert shop.events("refund.*") == []


def test_late_money_goes_back_after_a_card_has_paid_in_another_currency(
    own_demo: ProcessorDemo, shop: Merchant, bank: Processor
) -> None:
    payment = ask(shop, 19_000)
    advance(own_demo, 1)
    eventually(lambda: status(shop, payment) == "requires_payment_method")
    assert shop.events("*") == [
        f"payment_intent.{it}" for it in ("created", "requires_action", "payment_failed")
    ]
    terms = {"amount": 3500, "currency": "usd", "payment_method_types": ["card"]}
    shop.v1.payment_intents.update(payment.id, terms)
    shop.v1.payment_intents.confirm(payment.id, {"payment_method": "pm_card_visa"})

    # Only the bank's books tell of it.
    bank.control("notices never")
    play(bank, payment, "pay")
    advance(own_demo, 1)
    assert "19000 brl came" in await_story(own_demo, payment, "returned to the payer")
    assert kept(bank, payment) == 0
    assert (shop.balance("brl"), sum(shop.balance("usd"))) == ((0, 0), 3470)


def test_a_refund_that_a_crash_interrupts_is_made_once(
    own_demo: ProcessorDemo, shop: Merchant, bank: Processor
) -> None:
    payment = ask(shop, 23_000)
    shop.v1.payment_intents.cancel(payment.id)
    bank.control("dark advice")
    play(bank, payment, "pay")
    await_story(own_demo, payment, "refund sent")
    own_demo.kill_node()
    bank.control("reset")
    own_demo.restart_node()
    await_story(own_demo, payment, "returned to the payer")
    assert (status(shop, payment), kept(bank, payment)) == ("canceled", 0)


@pytest.mark.parametrize(("options", "amount"), [([], 29_000), (["--by-hand"], 31_000)])
def test_an_operator_ends_a_refused_way_back(
    own_demo: ProcessorDemo, shop: Merchant, bank: Processor, options: list[str], amount: int
) -> None:
    payment = ask(shop, amount)
    bank.control("refuse advice 05 count 1")
    play(bank, payment, "pay_twice")
    [found] = eventually(lambda: breaks(own_demo))
    assert found["id"] == f"{payment.id}:surplus-0"
    assert (found["difference"], found["actions"]) == (amount, ["return", "repaid"])
    kept_by_us = run(
        "settlement", "write-off", found["id"], "--note", "x", "--dir", own_demo.folder
    )
    assert "it ends by return, repaid" in kept_by_us.stderr

    def objection(name: str) -> str:
        done = run("settlement", "return", name, "--note", "x", *options, "--dir", own_demo.folder)
        assert done.returncode != 0
        return done.stderr

    for wrong in (payment.id, f"{payment.id}:surplus-1", f"{payment.id}:surplus--1"):
        assert "no such break" in objection(wrong)
    operate(own_demo, "settlement", "return", found["id"], "--note", "funded", *options)
    assert "nothing is changed" in objection(found["id"])
    await_story(own_demo, payment, "by hand" if options else "returned to the payer")
    assert kept(bank, payment) == amount * (2 if options else 1)
    assert breaks(own_demo) == []


@pytest.mark.long
def test_an_operator_ends_a_way_back_that_was_never_answered(tmp_path: Path) -> None:
    with running_demo(ProcessorDemo(tmp_path / "demo", "pix")) as demo:
        bank = demo.processor("pix")
        payment = ask(Merchant(demo, "manual"), 7000)
        bank.control("503 advice")
        play(bank, payment, "pay_twice")
        await_story(demo, payment, "refund sent")
        operate(demo, "clock", "advance", "6d", "--wait", 0)
        [found] = eventually(lambda: breaks(demo))
        hidden = operate(demo, "settlement", "resolve", found["id"], "--note", "later")
        assert "goes on waiting" in hidden["result"]
        operate(demo, "settlement", "return", found["id"], "--by-hand", "--note", "it has none")
        await_story(demo, payment, "by hand")
        bank.control("reset")
        advance(demo, 1)
        assert (kept(bank, payment), breaks(demo)) == (14_000, [])
