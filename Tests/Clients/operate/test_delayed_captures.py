"""After a restore, an invoice's card is only authorized until a host's records have come."""

import re
from collections.abc import Callable
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

import pytest
import stripe
from support import cards
from support.portal import Visitor, card
from support.processor_books import cluster_at
from support.processors import running_processor
from support.restores import adopt_line, lost_after, opened
from support.site import Site, SiteCluster, must
from support.waiting import eventually

pytestmark = pytest.mark.long


def finalized(cluster: SiteCluster, payer: str, amount: int, currency: str = "usd") -> str:
    v1 = cluster.v1
    invoice = v1.invoices.create({"customer": payer, "currency": currency}).id
    item = {"customer": payer, "invoice": invoice, "amount": amount, "currency": currency}
    v1.invoice_items.create(item)
    return v1.invoices.finalize_invoice(invoice, {"auto_advance": False}).id


def by_api(cluster: SiteCluster, invoice: str, **form: object) -> str:
    return cluster.v1.invoices.pay(invoice, form).status


def page_of(cluster: SiteCluster, invoice: str) -> Visitor:
    """At this cluster: the invoice's address is that of the original."""
    path = urlsplit(cluster.v1.invoices.retrieve(invoice).hosted_invoice_url).path
    return Visitor(cluster.base + path)


def on_page(cluster: SiteCluster, invoice: str, number: str = cards.VISA) -> str:
    """The words that the payer sees afterwards."""
    return page_of(cluster, invoice).send(**card(number), email="ada@example.com").words


def intents(cluster: SiteCluster, amount: int) -> list[Any]:
    """Those of the invoices."""
    found = cluster.v1.payment_intents.list()
    return [it for it in found if it.amount == amount and "sunny_adopted" not in it.metadata]


def await_status(cluster: SiteCluster, amount: int, status: str) -> Any:
    def look() -> list[Any]:
        # An advance ends the backoff of a waiting invoice.
        must("clock", "advance", "1m", "--wait", 0, *cluster.asked)
        return [it for it in intents(cluster, amount) if it.status == status]

    return eventually(look)[0]


def held_count(cluster: SiteCluster) -> int:
    # Other invoices have ten minutes to claim a sale.
    must("clock", "advance", "11m", *cluster.asked)
    return len(cluster.v1.invoices.list({"held": True}).data)


def received(cluster: SiteCluster) -> list[int]:
    payments = cluster.v1.payment_intents.list()
    return sorted(it.amount_received for it in payments if it.amount_received)


def at_host(site: Site, amount: int) -> list[str]:
    return sorted(it["state"] for it in site.journal.movements(amount))


def restored(original: SiteCluster, unarchived: Callable[[], object]) -> SiteCluster:
    copy = lost_after(original, unarchived)
    opened(copy)
    copy.await_all_ready()
    return copy


def restored_with_digits(original: SiteCluster, sell: Callable[[], object]) -> SiteCluster:
    """The line of the lost sale names its card, which the simulated host leaves out."""

    def files_with_sale() -> list[Path]:
        files = original.site.folder.glob("acquirer.files/in/*.csv")
        return [it for it in files if "sale," in it.read_text()]

    def unarchived() -> None:
        sell()
        must("clock", "advance", "1d", *original.asked)
        [file] = eventually(files_with_sale)
        original.kill(*original.names)
        file.write_text(re.sub(r"(?m)^(.*sale,.*),$", r"\1--4242,", file.read_text()))

    return restored(original, unarchived)


def test_a_lost_sale_that_is_refunded_pays_no_invoice(site: Site) -> None:
    original = SiteCluster(site).start()
    invoice = finalized(original, original.v1.customers.create({"source": "tok_visa"}).id, 1000)
    copy = restored_with_digits(original, lambda: by_api(original, invoice))
    must("clock", "advance", "2d", *copy.asked)
    adopt_line(copy, 1000)
    [sale] = [it for it in copy.v1.payment_intents.list() if "sunny_adopted" in it.metadata]
    copy.v1.refunds.create({"payment_intent": sale.id})
    assert by_api(copy, invoice) == "open"
    eventually(lambda: held_count(copy) == 1)
    assert by_api(copy, invoice) == "paid"
    assert [it.amount_received for it in intents(copy, 1000)] == [1000]


@pytest.mark.parametrize("pay", [by_api, on_page])
def test_a_second_payment_takes_the_lost_sale_and_a_first_is_captured(
    site: Site, pay: Callable[[SiteCluster, str], str]
) -> None:
    original = SiteCluster(site).start()
    payer = original.v1.customers.create({"source": "tok_visa"} if pay is by_api else {}).id
    lost, unpaid, late = (finalized(original, payer, amount) for amount in (1000, 2000, 4000))
    copy = restored_with_digits(original, lambda: pay(original, lost))
    for invoice in (lost, unpaid):
        assert ("open" if pay is by_api else "Payment submitted") in pay(copy, invoice)
    [waiting] = intents(copy, 2000)
    assert (waiting.status, waiting.amount_capturable) == ("processing", 0)
    assert waiting.processing.type == "card"
    for refused in (
        lambda: copy.v1.payment_intents.capture(waiting.id),
        lambda: copy.v1.invoices.void_invoice(unpaid),
        lambda: copy.v1.credit_notes.create({"invoice": unpaid, "amount": 100}),
    ):
        with pytest.raises(stripe.InvalidRequestError):
            refused()
    pay(copy, finalized(copy, payer, 3000))
    assert received(copy) == [3000]

    must("clock", "advance", "2d", *copy.asked)
    adopt_line(copy, 1000)
    assert await_status(copy, 1000, "canceled").cancellation_reason == "duplicate"
    await_status(copy, 2000, "succeeded")
    pay(copy, late)
    assert received(copy) == [1000, 2000, 3000, 4000]
    assert {it.status for it in copy.v1.invoices.list()} == {"paid"}
    eventually(lambda: at_host(site, 1000) == ["captured", "reversed"])
    told = [it.type for it in copy.v1.events.list({"limit": 100}) if waiting.id in str(it.data)]
    assert told.count("payment_intent.succeeded") == told.count("charge.succeeded") == 1
    assert "payment_intent.processing" in told
    assert "double" not in [it["kind"] for it in must("settlement", "breaks", *copy.asked)]


def test_a_sale_without_digits_leaves_the_authorized_card_to_the_merchant(site: Site) -> None:
    original = SiteCluster(site).start()
    payer = original.v1.customers.create({"source": "tok_visa"}).id
    guest = original.v1.customers.create().id
    lost, other, forgotten = (finalized(original, it, 1000) for it in (guest, guest, payer))
    copy = restored(original, lambda: on_page(original, lost))
    assert "declined" in on_page(copy, other, "4000000000000002")
    for invoice in (lost, other):
        assert "Payment submitted" in on_page(copy, invoice)
    assert by_api(copy, forgotten) == "open"

    must("clock", "advance", "2d", *copy.asked)
    adopt_line(copy, 1000)
    eventually(lambda: held_count(copy) == 3)
    assert received(copy) == [1000]
    assert by_api(copy, lost, paid_out_of_band=True) == by_api(copy, other) == "paid"
    await_status(copy, 1000, "canceled")
    assert received(copy) == [1000, 1000]

    must("clock", "advance", "7d", *copy.asked)
    eventually(lambda: [it.status for it in intents(copy, 1000)].count("canceled") == 2)
    await_status(copy, 1000, "requires_payment_method")
    assert "<form" in page_of(copy, forgotten).source
    assert by_api(copy, forgotten) == "paid"
    assert received(copy) == [1000] * 3
    eventually(lambda: at_host(site, 1000).count("captured") == 3)


def test_a_delayed_capture_that_a_second_restore_loses_is_not_repeated(site: Site) -> None:
    original = SiteCluster(site).start()
    invoice = finalized(original, original.v1.customers.create({"source": "tok_visa"}).id, 1000)
    first = restored(original, lambda: None)

    def unarchived() -> None:
        assert by_api(first, invoice) == "open"
        must("backup", "close-window", "acquirer", "--note", "none in its portal", *first.asked)
        await_status(first, 1000, "succeeded")
        eventually(lambda: at_host(site, 1000) == ["captured"])

    second = restored(first, unarchived)
    must("clock", "advance", "2d", *second.asked)
    adopt_line(second, 1000)
    assert by_api(second, invoice) == "open"
    eventually(lambda: held_count(second) == 1)
    assert at_host(site, 1000).count("captured") == 1


def test_a_host_without_files_holds_an_authorized_invoice_on_the_last_day_and_no_debit(
    site: Site, tmp_path: Path
) -> None:
    with running_processor("stripe", tmp_path / "stripe") as processor:
        original = cluster_at(site, processor, methods=["sepa_debit"])
        host = {"name": "host", "mode": "test", "address": f"127.0.0.1:{site.port}"}
        host |= {"echo_interval": "500ms", "quiet_period": "1s"}
        original.kill(*original.names)
        original.sections["links"].append(host)
        original.configure(original.files[0], links=original.sections["links"])
        v1 = original.start().v1
        payer, debtor = (v1.customers.create({"source": "tok_visa"}).id for _ in range(2))
        form = {"customer": debtor, "payment_method_types": ["sepa_debit"], "confirm": True}
        form["mandate_data"] = {"customer_acceptance": {"type": "offline"}}
        form["payment_method_data"] = {
            "type": "sepa_debit",
            "sepa_debit": {"iban": "AT611904300234573201"},
            "billing_details": {"name": "Zoë", "email": "zoe@example.com"},
        }
        mandate = v1.setup_intents.create(form).payment_method
        v1.customers.update(debtor, {"invoice_settings": {"default_payment_method": mandate}})
        early, late = (finalized(original, payer, amount) for amount in (1000, 2000))
        by_debit = finalized(original, debtor, 500, "eur")
        copy = restored(original, lambda: None)

        assert by_api(copy, by_debit) in ("open", "paid")
        assert by_api(copy, early) == "open"
        must("clock", "advance", "3d", "--wait", 0, *copy.asked)
        eventually(lambda: copy.v1.invoices.retrieve(by_debit).status == "paid")
        assert received(copy) == [500]
        must("clock", "advance", "84h", "--wait", 0, *copy.asked)
        eventually(lambda: copy.v1.invoices.list({"held": True}).data)
        assert received(copy) == [500]
        assert by_api(copy, early) == "paid"
        must("clock", "advance", "8d", "--wait", 0, *copy.asked)
        assert by_api(copy, late) == "open"
        must("backup", "close-window", "host", "--note", "none in its portal", *copy.asked)
        await_status(copy, 2000, "succeeded")
