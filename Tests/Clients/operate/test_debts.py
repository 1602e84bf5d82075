"""Merchants' debts, the money of one that is closed by force, and holds across a restore."""

from typing import Any

import pytest
import stripe
from support import wire
from support.demo import Demo, address
from support.money import Merchant, advance, operate
from support.restores import lost_after, opened
from support.site import Site, SiteCluster, must, refused
from support.waiting import eventually


def held_back(shop: Merchant) -> dict[str, int]:
    return {it["reason"]: it["amount"] for it in shop.plan()["held_back"]}


def test_a_debt_holds_back_other_currencies_until_it_ends(own_demo: Demo) -> None:
    shop, younger = Merchant(own_demo), Merchant(own_demo)
    sales = [(it, it.pay(100_000)) for it in (shop, younger)]
    for merchant, sale in sales:
        advance(own_demo, 1)
        merchant.v1.refunds.create({"payment_intent": sale.id})
    shop.pay(1030)
    shop.pay(500_030, currency="eur")
    advance(own_demo, 1)

    def debts(*options: str) -> list[tuple[Any, ...]]:
        found = operate(own_demo, "debts", "list", *options)["debts"]
        return [(it["merchant"], it["amount"], it["days"], it["may_be_older"]) for it in found]

    def euros() -> int:
        return sum(it.amount for it in shop.payouts() if it.currency == "eur")

    def book(action: str, amount: int, note: str) -> list[object]:
        money = ["--amount", amount, "--currency", "usd", "--note", note]
        return ["debts", action, "--merchant", shop.id, *money, "--dir", own_demo.folder]

    assert debts() == [(shop.id, 99_000, 2, False), (younger.id, 100_000, 1, False)]
    assert debts("--mode", "live") == []
    # In test mode a euro costs $1.25.
    kept = held_back(shop)["debt"]
    assert (kept, euros()) == (79_200, 500_000 - kept)
    with pytest.raises(stripe.InvalidRequestError):
        shop.v1.payouts.create({"amount": 100, "currency": "eur"})

    assert "owes $990.00" in refused(75, *book("repaid", 99_001, "transfer"))
    for _ in range(2):
        must(*book("repaid", 49_500, "transfer"))
    assert "another note" in refused(75, *book("repaid", 100, "transfer"))
    assert (debts()[0], held_back(shop)) == ((shop.id, 49_500, 2, False), {"debt": kept // 2})
    must(*book("write-off", 49_500, "insolvent"))
    assert "owes no usd" in refused(75, *book("repaid", 100, "late"))
    assert [(it.net, it.description) for it in shop.transactions(type="adjustment")] == [
        (49_500, "Negative balance written off"),
        (49_500, "Negative balance repaid"),
    ]
    advance(own_demo, 1)
    assert (shop.balance(), euros(), len(debts())) == ((0, 0), 500_000, 1)
    assert "insolvent" in str(operate(own_demo, "audit"))


def test_an_open_dispute_of_a_converted_payment_is_not_written_off(own_demo: Demo) -> None:
    shop = Merchant(own_demo)
    operate(
        own_demo, "merchants", "update", "--merchant", shop.id, "--settlement-currencies", "eur"
    )
    [withdrawal] = shop.disputed(100_000).balance_transactions
    assert held_back(shop) == {"open_disputes": -withdrawal.amount}
    debt = -sum(shop.balance("eur"))
    booking = ["--merchant", shop.id, "--amount", debt, "--currency", "eur", "--note", "gone"]
    assert "disputes are decided" in refused(
        75, "debts", "write-off", *booking, "--dir", own_demo.folder
    )
    operate(own_demo, "debts", "repaid", *booking)


def test_closing_by_force_holds_the_rest_until_it_is_released(own_demo: Demo) -> None:
    shop = Merchant(own_demo)
    shop.pay(900_030)
    operate(own_demo, "merchants", "close", "--merchant", shop.id, "--force")
    advance(own_demo, 1)
    assert held_back(shop) == {"review": 900_000}
    operate(own_demo, "controls", "lift", "hold", "--merchant", shop.id, "--reason", "safe")
    advance(own_demo, 1)
    page = f"/admin/payout-list?merchant={shop.id}&mode=test"
    payouts = wire.send(address(own_demo.nodes[0]["admin"]), "GET", page).json["payouts"]
    assert [it["amount"] for it in payouts] == [900_000]


@pytest.mark.long
def test_a_restore_carries_an_archived_hold_and_a_pause_replaces_a_lost_one(site: Site) -> None:
    original = SiteCluster(site).start()
    lost = original.sections["merchants"][0]["id"]
    original.pay(7000, "bypassPending")
    eventually(lambda: original.v1.balance.retrieve().available[0].amount >= 1000)
    payout = original.v1.payouts.create({"amount": 1000, "currency": "usd"}).id
    archived = must("merchants", "create", "--name", "Other", *original.asked)["merchant"]["id"]
    backup = original.back_up()

    def hold(merchant: str) -> None:
        why = ["--reason", "fraud"]
        must("controls", "set", "hold", "--merchant", merchant, *why, *original.asked)

    hold(archived)
    copy = lost_after(original, lambda: hold(lost), backup)
    eventually(lambda: "sunny work pause" in refused(1, "restore", "status", *copy.asked))
    must("work", "pause", "--merchant", lost, *copy.asked)
    opened(copy)
    assert "Set it again now" in refused(1, "restore", "status", *copy.asked)
    shown = [must("controls", "show", "--merchant", it, *copy.asked) for it in (archived, lost)]
    assert [[it["reason"] for it in page["controls"]] for page in shown] == [["fraud"], []]

    must("clock", "advance", "2d", *copy.asked)
    eventually(lambda: all(it.get("closed_by") for it in must("backup", "window", *copy.asked)))
    must("settlement", "resend", f"{payout}:restored", "--note", "still wanted", *copy.asked)
    must("clock", "advance", "1d", *copy.asked)
    assert [it.status for it in copy.v1.payouts.list()] == ["pending"]
    must("work", "resume", "--merchant", lost, *copy.asked)
    must("clock", "advance", "1d", *copy.asked)
    eventually(lambda: copy.v1.payouts.retrieve(payout).status != "pending")
