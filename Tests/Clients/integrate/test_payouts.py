"""The balance, its transactions, payouts, and the test clock that moves them."""

import time
from concurrent.futures import ThreadPoolExecutor

import pytest
import stripe
from support.console import join
from support.demo import Demo, run
from support.hooks import hook_server
from support.money import Merchant, advance, breaks, operate
from support.reports import ACTIVITY, report
from support.waiting import eventually


def funded(demo, amount=10_000, account=None):
    """A merchant with so much available, who is paid by hand."""
    shop = Merchant(demo, "manual")
    if account:
        shop.plan("--account", account, "--holder", 'Müller, "Söhne"')
    shop.pay(amount + 30, "bypassPending")
    eventually(lambda: shop.balance() == (0, amount))
    return shop


def test_a_sale_is_settled_and_paid_out(own_demo):
    shop = Merchant(own_demo)
    assert shop.balance() == (0, 0)
    sale = shop.pay(5030)
    shop.v1.refunds.create({"payment_intent": sale.id, "amount": 1000})
    held = shop.pay(3000, capture_method="manual")
    shop.v1.payment_intents.capture(held.id, {"amount_to_capture": 2030})
    shop.pay(70_000, currency="isk")
    assert shop.balance() == (6000, 0)
    assert {it.status for it in shop.transactions()} == {"pending"}

    advance(own_demo, 1)
    payouts = shop.payouts(status="in_transit")
    assert {(it.currency, it.amount) for it in payouts} == {("usd", 6000), ("isk", 70_000)}
    for payout in payouts:
        assert sum(it.net for it in shop.transactions(payout=payout.id)) == payout.amount
    assert shop.balance() == (0, 0)
    assert {it.status for it in shop.transactions()} == {"available"}
    assert shop.events("balance.*") == ["balance.available"]

    advance(own_demo, 1)
    assert [it.status for it in shop.payouts()] == ["paid", "paid"]
    created = ["payout.created", "payout.reconciliation_completed"]
    assert shop.events("payout.*") == 2 * created + 2 * ["payout.updated"] + 2 * ["payout.paid"]
    (flow,) = (it for it in operate(own_demo, "reconcile")["flows"] if it["currency"] == "isk")
    sides = ("settled_in_ledger", "settled_by_acquirers", "received_by_bank", "paid_out_by_bank")
    assert {flow[side] for side in sides} == {70_000}
    with pytest.raises(stripe.InvalidRequestError, match="multiples of 100"):
        shop.v1.payouts.create({"amount": 1045, "currency": "isk"})


def test_transactions_are_filtered_paged_and_private(own_demo):
    shop, other = Merchant(own_demo), Merchant(own_demo)
    sales = [shop.pay(1000 + number) for number in range(7)]
    refund = shop.v1.refunds.create({"payment_intent": sales[0].id})
    ids = [it.id for it in shop.transactions(limit=3)]
    assert len(set(ids)) == 8
    page = shop.v1.balance_transactions.list({"ending_before": ids[5], "limit": 2})
    assert ([it.id for it in page], page.has_more) == (ids[3:5], True)
    assert [it.id for it in shop.transactions(type="charge", limit=2)] == ids[1:]
    assert [it.id for it in shop.transactions(source=refund.id)] == [refund.balance_transaction]
    assert shop.transactions(currency="eur") == other.transactions() == []
    assert other.transactions(source=refund.id) == []
    found = shop.v1.balance_transactions.retrieve(ids[0], {"expand": ["source"]})
    assert (found.source.id, found.net) == (refund.id, -1000)
    with pytest.raises(stripe.InvalidRequestError, match="No such balance transaction"):
        other.v1.balance_transactions.retrieve(ids[0])


def test_a_negative_balance_is_collected_from_the_next_payout(own_demo):
    shop = Merchant(own_demo)
    sale = shop.pay(5030)
    advance(own_demo, 1)
    shop.v1.refunds.create({"payment_intent": sale.id})
    advance(own_demo, 1)
    assert (shop.balance(), len(shop.payouts())) == ((0, -5030), 1)
    shop.pay(6060)
    advance(own_demo, 1)
    payout = shop.payouts()[0]
    assert payout.amount == 1000
    assert [it.net for it in shop.transactions(payout=payout.id)] == [6030, -5030]


def held_back(shop):
    """As the operator and the merchant's console see it."""
    found = shop.plan()["held_back"]
    assert join(shop.demo, shop.id).must("GET", "/held_funds")["data"] == found
    return [(it["amount"], it["reason"]) for it in found]


def test_a_pending_refund_holds_back_only_its_own_amount(own_demo):
    shop = funded(own_demo, 970_000)
    own_demo.control("disconnect before advice count 1000")
    try:
        charge = shop.v1.charges.list().data[0]
        shop.v1.refunds.create({"charge": charge.id, "amount": 500})
        shop.plan("--schedule", "daily")
        assert held_back(shop) == [(500, "pending_refunds")]
        operate(own_demo, "clock", "advance", "1d", "--wait", 0)
        (payout,) = eventually(shop.payouts, within=60)
    finally:
        own_demo.control("reset")
    assert payout.amount == 969_500
    paid = {it.type: it.net for it in shop.transactions(payout=payout.id)}
    assert paid == {"charge": 970_000, "payout_minimum_balance_hold": -500}

    eventually(lambda: shop.v1.refunds.list().data[0].status == "succeeded", within=60)
    shop.pay(1030)
    advance(own_demo, 1)
    later = shop.payouts()[0]
    paid = {it.type: it.net for it in shop.transactions(payout=later.id)}
    assert paid == {"payout_minimum_balance_release": 500, "refund": -500, "charge": 1000}
    assert (later.amount, shop.balance(), shop.plan()["held_back"]) == (1000, (0, 0), [])
    check_reports(shop)


def check_reports(shop):
    """Each transaction is in one of the two itemized reports."""
    activity, payouts = report(shop, ACTIVITY), report(shop, "payouts.itemized.3")
    assert {row["reporting_category"] for row in payouts} == {"payout"}
    listed = sorted(row["balance_transaction_id"] for row in activity + payouts)
    assert listed == sorted(it.id for it in shop.transactions())


def control(shop, action, *terms):
    operate(shop.demo, "controls", action, *terms, "--merchant", shop.id, "--reason", "a secret")


def test_a_delay_and_a_rolling_reserve_pay_on_their_days(own_demo):
    shop = Merchant(own_demo)
    control(shop, "set", "delay", "--period", "2d")
    control(shop, "set", "rolling-reserve", "--basis-points", 1000, "--period", "3d")
    account = shop.v1.accounts.retrieve_current()
    assert account.settings.payouts.schedule.delay_days == 2
    assert account.payouts_enabled and "a secret" not in str(account)
    shop.v1.refunds.create({"payment_intent": shop.pay(12_000).id, "amount": 2000})
    advance(own_demo, 1)
    assert (shop.balance(), shop.payouts()) == ((0, 8970), [])
    assert held_back(shop) == [(1000, "reserve"), (8970, "delay")]
    promised = sorted((it["releases"][0]["day"], it["amount"]) for it in shop.plan()["held_back"])
    with pytest.raises(stripe.InvalidRequestError):
        shop.v1.payouts.create({"amount": 1, "currency": "usd"})

    advance(own_demo, 1)
    advance(own_demo, 1)
    payouts = shop.payouts()[::-1]
    assert [(time.strftime("%F", time.gmtime(it.created)), it.amount) for it in payouts] == promised
    assert [{it.type: it.net for it in shop.transactions(payout=one.id)} for one in payouts] == [
        {"charge": 11_970, "refund": -2000, "reserve_hold": -1000},
        {"reserve_release": 1000},
    ]
    check_reports(shop)

    # Longer terms do not keep again what has been paid.
    control(shop, "set", "rolling-reserve", "--basis-points", 1000, "--period", "30d")
    shop.pay(500, "bypassPending")
    eventually(lambda: shop.balance() == (0, 420))


def test_a_fixed_reserve_pays_for_a_dispute_and_ends_when_it_is_lifted(own_demo):
    shop = funded(own_demo)
    control(shop, "set", "fixed-reserve", "--amount", "usd:50000")
    eventually(lambda: shop.balance() == (0, 0))
    shop.disputed(2030)
    eventually(lambda: shop.balance() == (2000, 0))
    assert [it.net for it in shop.transactions(type="reserve_release")] == [3530]
    advance(own_demo, 1)
    assert shop.balance() == (0, 0)
    assert (8470, "reserve") in held_back(shop)
    control(shop, "lift", "fixed-reserve")
    eventually(lambda: shop.balance() == (0, 8470))


def test_a_payout_by_hand_is_made_once_and_can_be_canceled(own_demo):
    shop = funded(own_demo)
    order = {"amount": 4000, "currency": "usd"}
    first, again = (shop.v1.payouts.create(order, {"idempotency_key": "one"}) for _ in range(2))
    assert (first.id, first.status, shop.balance()) == (again.id, "pending", (0, 6000))
    with pytest.raises(stripe.InvalidRequestError, match=r"\$60.00 can be paid out") as refused:
        shop.v1.payouts.create({**order, "amount": 6001})
    assert refused.value.code == "balance_insufficient"
    for amount in (0, -1, 10**15, 2**63 - 1, 2**64):
        with pytest.raises(stripe.InvalidRequestError):
            shop.v1.payouts.create({**order, "amount": amount})
    with pytest.raises(stripe.InvalidRequestError, match="No such payout"):
        own_demo.client.v1.payouts.cancel(first.id)
    assert shop.v1.payouts.cancel(first.id).status == "canceled"
    assert [it.type for it in shop.transactions(source=first.id)] == ["payout_cancel", "payout"]

    second = shop.v1.payouts.create(order)
    advance(own_demo, 1)
    with pytest.raises(stripe.InvalidRequestError, match="in_transit"):
        shop.v1.payouts.cancel(second.id)
    assert shop.balance() == (0, 6000)


def test_payouts_that_meet_leave_enough_for_a_refund(own_demo):
    shop = funded(own_demo)
    charge = shop.v1.charges.list().data[0]
    shop.v1.refunds.create({"charge": charge.id, "amount": 3000})

    def pay_out(_):
        try:
            return shop.v1.payouts.create({"amount": 1000, "currency": "usd"}).amount
        except stripe.InvalidRequestError:
            return 0

    with ThreadPoolExecutor(16) as pool:
        assert sum(pool.map(pay_out, range(16))) == 7000


def test_a_statement_pays_more_payouts_than_an_entry_holds(own_demo: Demo) -> None:
    shop = funded(own_demo)
    # Each has 25 kB, and is written anew with the bank's line.
    metadata = {f"key{number}": "x" * 500 for number in range(50)}
    for _ in range(48):
        shop.v1.payouts.create({"amount": 200, "currency": "usd", "metadata": metadata})
    advance(own_demo, 2)
    assert [it.status for it in shop.v1.payouts.list({"limit": 48})] == ["paid"] * 48


def test_what_the_bank_does_with_payouts_to_new_accounts(own_demo):
    # By day, from the first: waiting, in transit, paid, failed.
    lives = {
        "de89 3704 0044 0532 0130 00": "wwtppp",
        "110000000/000111111116": "wwtfff",
        "110000000/000999999991": "wwtttp",
        "110000000/000999999992": "wwtttp",
        "110000000/000999999993": "wwtppf",
        "110000000/000999999994": "wwtppp",
    }
    letters = {"pending": "w", "in_transit": "t", "paid": "p", "failed": "f"}
    shops = {account: funded(own_demo, account=account) for account in lives}
    for shop in shops.values():
        shop.v1.payouts.create({"amount": 10_000, "currency": "usd"})
    for day in range(6):
        advance(own_demo, 1)
        seen = {account: letters[shop.payouts()[0].status] for account, shop in shops.items()}
        assert seen == {account: life[day] for account, life in lives.items()}, day
        if day == 4:
            found = {(it["kind"], it["owner"]) for it in breaks(own_demo)}
            assert found == {("missing_with_them", "bank"), ("late", "bank")}
    assert breaks(own_demo) == []
    for account, shop in shops.items():
        assert shop.balance() == (0, 10_000 if lives[account][-1] == "f" else 0)
    assert shops["110000000/000111111116"].payouts()[0].failure_code == "no_account"


def test_a_replaced_account_gets_nothing(own_demo):
    shop = funded(own_demo, account="DE89370400440532013000")
    shop.v1.payouts.create({"amount": 10_000, "currency": "usd"})
    shop.plan("--account", "110000000/000123456789", "--holder", "Shop")
    eventually(lambda: shop.payouts(status="canceled"))
    assert shop.balance() == (0, 10_000)
    assert "3000" in operate(own_demo, "audit")["lines"][-1]["result"]


@pytest.mark.parametrize(
    ("options", "words"),
    [
        (["--account", "DE89370400440532013001", "--holder", "Shop"], "check digits"),
        (["--account", "DE89370400440532013000", "--holder", "=1+1"], "begins with a letter"),
        (["--schedule", "hourly"], "manual, daily"),
    ],
)
def test_a_wrong_plan_is_refused(own_demo, options, words):
    done = run("payouts", Merchant(own_demo).id, *options, "--dir", own_demo.folder)
    assert (done.returncode, words in done.stderr) == (64, True), done.stderr


@pytest.mark.long
def test_the_clock_ends_holds_and_retries_events_and_leaves_keys(own_demo):
    shop = Merchant(own_demo, "weekly")
    with hook_server() as hooks:
        hooks.status = 500
        wanted = {"url": hooks.url, "enabled_events": ["customer.created"]}
        secret = shop.v1.webhook_endpoints.create(wanted).secret
        customer = shop.v1.customers.create({}, {"idempotency_key": "kept"})
        held = shop.pay(1000, capture_method="manual")
        shop.pay(1030)
        advance(own_demo, 2)
        # The SDK verifies the time of each signature, and the third try is due after a minute.
        eventually(lambda: len(hooks.events(secret)) >= 3)
    advance(own_demo, 4)
    assert shop.v1.payment_intents.retrieve(held.id).status == "requires_capture"
    own_demo.kill_node()
    own_demo.restart_node()
    advance(own_demo, 1)
    assert shop.v1.payment_intents.retrieve(held.id).cancellation_reason == "expired"
    assert [time.gmtime(it.created).tm_wday for it in shop.payouts()] == [0]
    assert shop.v1.customers.create({}, {"idempotency_key": "kept"}).id == customer.id
    assert shop.pay(1000).created >= held.created + 7 * 86_400
