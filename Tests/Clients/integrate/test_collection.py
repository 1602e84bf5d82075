"""An invoice's one payment: who may change it, and every way in which it is paid."""

from typing import Any

import pytest
import requests
import stripe
from support.collection import Member, give_mandate
from support.demo import Demo, address, run
from support.money import Merchant, operate
from support.waiting import eventually


def approve(payment: Any) -> None:
    url = payment.next_action.redirect_to_url.url
    answer = requests.post(url, {"answer": "approve"}, allow_redirects=False, timeout=30)
    assert answer.status_code < 400


@pytest.fixture(scope="module")
def shop(demo: Demo) -> Merchant:
    return Merchant(demo)


def test_only_its_invoice_changes_or_cancels_the_payment(shop: Merchant):
    member = Member(shop.v1)
    invoice = member.subscribe(payment_behavior="default_incomplete")
    payments, id = shop.v1.payment_intents, member.payment().id
    other = shop.v1.customers.create().id
    for change in ({"amount": 100}, {"currency": "eur", "amount": 7700}, {"customer": other}):
        with pytest.raises(stripe.InvalidRequestError, match="created by an invoice"):
            payments.update(id, change)
    with pytest.raises(stripe.InvalidRequestError, match="created by an invoice"):
        payments.confirm(id, {"payment_method": "pm_card_visa", "capture_method": "manual"})
    with pytest.raises(stripe.InvalidRequestError, match="Void the invoice"):
        payments.cancel(id)
    assert payments.update(id, {"metadata": {"note": "kept"}}).amount == 7700
    shop.v1.invoices.void_invoice(invoice.id)
    with pytest.raises(stripe.InvalidRequestError):
        payments.confirm(id, {"payment_method": "pm_card_visa"})
    eventually(lambda: payments.retrieve(id).status == "canceled")


@pytest.mark.parametrize("saves", ["off", "on_subscription"])
def test_a_paying_card_is_saved_as_the_settings_say(shop: Merchant, saves: str):
    member, kept = Member(shop.v1), saves != "off"
    settings = {"save_default_payment_method": saves}
    member.subscribe(payment_behavior="default_incomplete", payment_settings=settings)
    first = member.confirm("visa").payment_method
    assert (member.invoice().status, member.read().status, member.cards()) == ("paid", "active", 1)
    assert member.read().default_payment_method == (first if kept else None)
    shop.v1.payment_methods.detach(first)
    assert (member.renew().status, member.read().status) == ("open", "past_due")
    second = member.confirm("mastercard").payment_method
    assert (member.read().status, member.cards()) == ("active", int(kept))
    assert member.read().default_payment_method == (second if kept else None)


def test_a_renewal_that_needs_its_cardholder_is_paid_after_the_challenge(shop: Merchant):
    member = Member(shop.v1, "authenticationRequired")
    member.subscribe(trial_period_days=1)
    invoice = member.renew()
    assert (invoice.status, invoice.attempt_count, member.read().status) == ("open", 1, "past_due")
    assert invoice.hosted_invoice_url and member.payment().status == "requires_action"
    told = shop.v1.events.list({"type": "invoice.payment_action_required"}).data
    assert [it.data.object.id for it in told].count(invoice.id) == 1
    approve(member.confirm(member.card))
    assert (member.invoice().status, member.read().status) == ("paid", "active")


def test_another_card_ends_an_open_challenge(shop: Merchant):
    member = Member(shop.v1, "authenticationRequired")
    invoice = member.subscribe()
    assert (member.read().status, member.payment().status) == ("incomplete", "requires_action")
    paid = shop.v1.invoices.pay(invoice.id, {"payment_method": member.attach("visa")})
    assert (paid.status, member.read().status) == ("paid", "active")
    assert [it.paid for it in shop.v1.charges.list({"customer": member.id})] == [True]


def test_a_returned_debit_is_billed_again(regional_demo: Demo) -> None:
    shop = Merchant(regional_demo)
    url = f"{regional_demo.nodes[0]['http']}/v1/billing_settings"
    choice = {"after_returned_debit": "mark_past_due"}
    assert requests.post(url, choice, auth=(shop.key, ""), timeout=30).status_code == 200
    member = Member(shop.v1, currency="eur")
    give_mandate(member, "AT591904300235473203")
    member.subscribe()
    eventually(lambda: (member.read().status, member.invoice().status) == ("past_due", "open"))
    claim = member.invoice()
    assert (claim.total, claim.amount_due, claim.next_payment_attempt) == (0, 7700, None)
    shop.v1.invoices.pay(claim.id, {"paid_out_of_band": True})
    assert member.read().status == "active"


def test_a_returned_debit_leaves_no_credit(regional_demo: Demo) -> None:
    v1 = Merchant(regional_demo).v1
    member = Member(v1, currency="eur")
    give_mandate(member, "AT591904300235473203")
    member.subscribe()
    # The result is the same whether the bank answers before or after this change.
    items = [{"id": member.read()["items"].data[0].id, "quantity": 0}]
    v1.subscriptions.update(
        member.subscription, {"items": items, "proration_behavior": "always_invoice"}
    )
    eventually(lambda: v1.disputes.list().data)
    rest = v1.invoices.create({"customer": member.id, "pending_invoice_items_behavior": "include"})
    v1.invoices.finalize_invoice(rest.id)
    eventually(lambda: len(v1.customers.balance_transactions.list(member.id).data) == 2)
    assert v1.customers.retrieve(member.id).balance == 0


def test_an_incomplete_invoice_names_the_saved_card(shop: Merchant) -> None:
    member, later = Member(shop.v1, "visa"), {"payment_behavior": "default_incomplete"}

    def upgrade(**more: Any) -> None:
        more["items"] = [{"id": member.read()["items"].data[0].id, "quantity": 2}]
        more["proration_behavior"] = "always_invoice"
        shop.v1.subscriptions.update(member.subscription, more)

    for step in (member.subscribe, upgrade):
        step(**later)
        payment = member.payment()
        assert (payment.status, payment.payment_method) == ("requires_confirmation", member.card)
        shop.v1.payment_intents.confirm(payment.id)
        assert member.read().status == "active"


def test_a_blocked_renewal_is_screened_again(shop: Merchant) -> None:
    member = Member(shop.v1, "visa")
    member.subscribe()
    url, key = f"{address(shop.demo.nodes[0]['http'])}/v1/radar/rules", (shop.key, "")
    form = {"rule": f"Block if :customer: = '{member.id}'"}
    rule = requests.post(url, form, auth=key, timeout=30).json()["id"]
    blocked = member.renew()
    requests.delete(f"{url}/{rule}", auth=key, timeout=30).raise_for_status()
    for _ in range(3):
        member.renew()
    assert (blocked.status, shop.v1.invoices.retrieve(blocked.id).status) == ("open", "paid")


@pytest.mark.parametrize("end", ["lift", "consent", "card"])
def test_a_stolen_card_is_not_tried_until_its_stop_ends(shop: Merchant, end: str) -> None:
    v1, member = shop.v1, Member(shop.v1)

    def use(card: str) -> str:
        method = member.attach(card)
        v1.customers.update(member.id, {"invoice_settings": {"default_payment_method": method}})
        return method

    def control(*words: str) -> None:
        assert (
            run("demo", "control", "acquirer-1", *words, "--dir", shop.demo.folder).returncode == 0
        )

    card = use("visa")
    member.subscribe()
    control("decline", "43")
    try:
        member.renew()
    finally:
        control("reset")
    assert member.renew().collection_error.code == "card_stopped"
    assert len(v1.charges.list({"customer": member.id}).data) == 2
    if end == "lift":
        period = ("--from", "2020-01-01 00:00", "--until", "2100-01-01 00:00")
        assert " 0 cards" in operate(shop.demo, "links", "lift-stops", "other", *period)["result"]
        operate(shop.demo, "links", "lift-stops", "acquirer-1", *period)
        member.renew()
    elif end == "consent":
        form = {"customer": member.id, "payment_method": card, "payment_method_types": ["card"]}
        v1.setup_intents.create(form | {"confirm": True})
        member.renew()
    else:
        use("mastercard")
    eventually(lambda: member.read().status == "active", within=30)


def test_a_sepa_mandate_pays_each_period(regional_demo: Demo):
    member = Member(Merchant(regional_demo).v1, currency="eur")
    setup = give_mandate(member, "AT611904300234573201")
    mandates = []
    for step in (member.subscribe, member.renew):
        step()
        assert member.read().status == "active"
        eventually(lambda: member.invoice().status == "paid", within=30)
        mandates.append(member.payment().latest_charge.payment_method_details.sepa_debit.mandate)
    assert mandates == [setup.mandate] * 2


def test_a_renewal_is_announced_with_its_preview(shop: Merchant) -> None:
    member = Member(shop.v1, "visa")
    member.subscribe()
    renewal = member.renew()
    told = [it.data.object for it in shop.v1.events.list({"type": "invoice.upcoming"})]
    [preview] = [it for it in told if it.customer == member.id]
    assert "id" not in preview and preview.billing_reason == "upcoming"
    assert (preview.amount_due, preview.period_end) == (7700, renewal.period_end)
