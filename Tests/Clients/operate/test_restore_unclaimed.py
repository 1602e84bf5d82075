"""Adopted sales that no order explains."""

import json
import time

import pytest
from support.restores import adopt_line, lost_after, opened
from support.site import Site, SiteCluster, must, run
from support.waiting import eventually

pytestmark = pytest.mark.long


def monthly_price(cluster: SiteCluster) -> str:
    """Only a merchant that has one may have lost an invoice."""
    terms = {"currency": "usd", "unit_amount": 700, "recurring": {"interval": "month"}}
    return eventually(lambda: cluster.v1.prices.create(terms | {"product_data": {"name": "A"}})).id


def breaks_later(copy: SiteCluster) -> list[str]:
    # Invoices have ten minutes to claim a sale.
    must("clock", "advance", "11m", "--wait", 0, *copy.asked)
    return [it["id"] for it in must("settlement", "breaks", *copy.asked)]


def tasks(copy: SiteCluster) -> set[str]:
    done = run("restore", "status", *copy.asked, "-o", "json")
    return {it["kind"] for it in json.loads(done.stdout)["tasks"]}


def test_a_sale_that_is_disputed_in_full_gets_its_break(site: Site) -> None:
    original = SiteCluster(site).start()
    monthly_price(original)
    sale = {"amount": 700, "currency": "usd", "payment_method": "pm_card_createDispute"}
    copy = lost_after(
        original, lambda: original.v1.payment_intents.create(sale | {"confirm": True})
    )
    opened(copy)
    copy.await_all_ready()
    must("clock", "advance", "2d", *copy.asked)
    adopt_line(copy, 700)
    [dispute] = eventually(lambda: copy.v1.disputes.list().data, within=60)
    assert (dispute.amount, dispute.status) == (700, "needs_response")
    eventually(lambda: breaks_later(copy) == [f"{dispute.payment_intent}:unclaimed"])


def test_matching_is_listed_while_an_invoice_waits_for_a_sale_to_be_claimed(site: Site) -> None:
    original = SiteCluster(site).start()
    v1, shop = original.v1, original.sections["merchants"][0]["id"]
    items = [{"price": monthly_price(original)}]
    payer = v1.customers.create({"source": "tok_visa"}).id
    v1.subscriptions.create(
        {"customer": payer, "items": items, "trial_end": int(time.time()) + 120}
    )
    copy = lost_after(original, lambda: original.pay(350))
    must("work", "pause", "--merchant", shop, *copy.asked)
    copy.adopt()
    must("clock", "advance", "4d", "--wait", 0, *copy.asked)
    eventually(lambda: f"{copy.payments()[350].id}:unclaimed" in breaks_later(copy))
    eventually(lambda: "matching" not in tasks(copy))

    # The search is over, and the renewal meets the sale only now.
    must("work", "resume", "--merchant", shop, *copy.asked)
    eventually(lambda: "matching" in tasks(copy))
    assert "held_invoice" not in tasks(copy)
    eventually(lambda: breaks_later(copy) and "matching" not in tasks(copy))
    assert "held_invoice" in tasks(copy)
