"""A copy that returns to an earlier moment takes the later money from the archive."""

import re
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

import pytest
import stripe
from support.cardholder import RETURN, answer
from support.deferral import opt_in, outcome
from support.device import Device
from support.restores import adopt_line, lost_after
from support.site import Site, SiteCluster, must, refused
from support.waiting import eventually

pytestmark = pytest.mark.long


def adopt(copy: SiteCluster, *options: str) -> dict[str, Any]:
    """Without any journal."""
    word = ["--adopt", "--original-is-off", *options]
    report = eventually(lambda: must("reconcile", *copy.asked, *word))
    copy.await_all_ready()
    return report


def breaks(cluster: SiteCluster) -> list[str]:
    return sorted(it["id"] for it in must("settlement", "breaks", *cluster.asked))


def events(cluster: SiteCluster, **cursor: str) -> list[stripe.Event]:
    return cluster.v1.events.list({"limit": 100, **cursor}).data


def test_later_money_keeps_its_ids_and_unsent_orders_wait_for_an_operator(site: Site) -> None:
    original = SiteCluster(site).start()
    v1 = original.v1
    owner = v1.customers.create({"name": "Bob"}).id
    detached = v1.payment_methods.attach("pm_card_mastercard", {"customer": owner}).id
    backup = original.back_up()
    v1.payment_methods.detach(detached)
    person = v1.customers.create({"name": "Ada"}).id
    card = v1.payment_methods.attach("pm_card_visa", {"customer": person}).id
    terms = {"customer": person, "payment_method": card, "metadata": {"order": "7"}}
    sales = [original.pay(5000, key="first", **terms), original.pay(6000)]
    v1.products.create({"name": "Cap"})
    sales.append(original.pay(7000, "bypassPending"))
    eventually(lambda: v1.balance.retrieve().available[0].amount >= 1000)
    payout = v1.payouts.create({"amount": 1000, "currency": "usd"}).id
    site.tell_acquirer("disconnect before advice count 100000")
    for sale in sales[:2]:
        v1.refunds.create({"payment_intent": sale.id, "amount": sale.amount // 10})
    balance, seen = str(v1.balance.retrieve()), [it.id for it in events(original)]
    original.back_up()
    original.kill(*original.names)
    site.tell_acquirer("reset")

    copy = SiteCluster(site, like=original).restore("--backup", backup)
    report = adopt(copy)
    wanted, rogue, paid_out = held = [f"{it.id}:restored-0" for it in sales[:2]] + [
        f"{payout}:restored"
    ]
    assert sorted(it.split(": ")[0] for it in report["held"]) == sorted(held) == breaks(copy)
    assert (report["payments"], report["payouts"]) == (3, 1)
    notice, *replayed = events(copy)
    assert notice.type == "restore_notice.created"
    assert (str(copy.v1.balance.retrieve()), [it.id for it in replayed]) == (balance, seen)
    again = copy.pay(5000, key="first", **terms)
    assert (again.id, again.metadata["order"]) == (sales[0].id, "7")
    assert copy.pay(800, customer=person, payment_method=card).status == "succeeded"
    assert copy.v1.products.list().data == []
    assert copy.v1.payment_methods.retrieve(detached).customer is None
    assert copy.v1.customers.payment_methods.list(owner).data == []
    with pytest.raises(stripe.InvalidRequestError, match="detached"):
        copy.pay(900, customer=owner, payment_method=detached)

    def end(action: str, name: str) -> list[object]:
        return ["settlement", action, name, "--note", "asked the shop", *copy.asked]

    assert "may have sent it" in refused(75, *end("fail", rogue))
    with pytest.raises(stripe.InvalidRequestError, match="was restored"):
        copy.v1.payouts.cancel(payout)
    assert "resend or fail" in refused(75, *end("resolve", rogue))
    must("clock", "advance", "2d", *copy.asked)
    eventually(lambda: all(it.get("closed_by") for it in must("backup", "window", *copy.asked)))
    assert [it.status for it in copy.v1.refunds.list()] == ["pending"] * 2
    assert copy.v1.payouts.retrieve(payout).status == "pending"
    for _ in range(2):
        for action, name in ("resend", wanted), ("fail", rogue), ("fail", paid_out):
            must(*end(action, name))
    eventually(lambda: [it.status for it in copy.v1.refunds.list()] == ["failed", "succeeded"])
    assert copy.v1.payouts.retrieve(payout).status == "canceled"
    paid_back = site.journal.query("SELECT amount FROM transactions WHERE kind = 'refund'")
    assert [it["amount"] for it in paid_back] == [500]
    assert not set(held) & set(breaks(copy))


def test_behind_a_cut_object_deferrals_wait_and_a_polling_shop_misses_nothing(site: Site) -> None:
    original = SiteCluster(site).start()
    opt_in(original.base, original.key)
    backup = original.back_up()
    whole = original.pay(1000)
    challenged = original.pay(1500, "threeDSecure2Required", return_url=RETURN)
    must("links", "drain", "acquirer", *original.asked)
    deferred = original.pay(2000)
    original.back_up()
    archived, known = events(original)[0].id, set(site.backups.glob("sunny/*/log/*"))
    for _ in range(5):
        original.v1.customers.create({})
    lost = events(original)[0].id
    original.back_up()
    original.kill(*original.names)
    for file in set(site.backups.glob("sunny/*/log/*")) - known:
        file.write_bytes(file.read_bytes()[:-1])

    copy = SiteCluster(site, like=original).restore("--backup", backup)
    told = eventually(lambda: refused(1, "reconcile", *copy.asked, "--adopt", "--original-is-off"))
    assert "has a gap" in told
    with pytest.raises(stripe.APIError, match="is being restored"):
        events(copy, ending_before=lost)
    adopt(copy, "--accept-conflicts")
    assert copy.payments()[1000].id == whole.id
    assert [it.type for it in events(copy, ending_before=lost)] == ["restore_notice.created"]
    for amount in (3000, 4000, 5000):
        copy.pay(amount)
        new = [it.id for it in events(copy, ending_before=archived)]
        assert [it.id for it in events(copy, ending_before=lost)] == new != []
    assert events(copy, starting_after=lost)[0].id == archived

    # The payer has the original's address, whose name would lead to the copy by now.
    page = copy.base + urlsplit(challenged.next_action.redirect_to_url.url).path
    assert "redirect_status=succeeded" in answer(challenged, "approve", page).headers["Location"]
    assert copy.v1.payment_intents.retrieve(challenged.id).amount_received == 1500
    # The issuer asks for the authentication by a soft decline.
    assert [it["state"] for it in site.journal.movements(1500)] == ["declined", "captured"]

    resend = ["settlement", "resend", f"{deferred.id}:restored", "--note", "wanted", *copy.asked]
    assert "may have charged it" in refused(75, *resend)
    assert copy.v1.payment_intents.retrieve(deferred.id).status == "processing"
    must("backup", "close-window", "acquirer", "--note", "nothing in its portal", *copy.asked)
    must(*resend)
    assert outcome(copy.v1, deferred.id).status == "succeeded"


def test_orders_whose_cancels_are_lost_wait_for_an_operator_or_their_shop(site: Site) -> None:
    original = SiteCluster(site).start()
    v1 = original.v1
    opt_in(original.base, original.key)
    original.pay(7000, "bypassPending")
    eventually(lambda: v1.balance.retrieve().available[0].amount >= 1000)
    payout = v1.payouts.create({"amount": 1000, "currency": "usd"}).id
    must("links", "drain", "acquirer", *original.asked)
    failed, repeated, wanted = sales = [original.pay(it).id for it in (2100, 2200, 2300)]
    backup = original.back_up()
    with site.without_archive():
        v1.payouts.cancel(payout)
        for sale in failed, repeated:
            v1.payment_intents.cancel(sale)
        original.kill(*original.names)

    copy = SiteCluster(site, like=original).restore("--backup", backup)
    held = sorted(f"{it}:restored" for it in [*sales, payout])
    assert sorted(it.split(": ")[0] for it in adopt(copy)["held"]) == held == breaks(copy)

    def end(action: str, order: str) -> list[object]:
        return ["settlement", action, f"{order}:restored", "--note", "asked the shop", *copy.asked]

    assert "may have sent it" in refused(75, *end("fail", failed))
    copy.v1.payment_intents.cancel(repeated)
    must("clock", "advance", "2d", *copy.asked)
    eventually(lambda: all(it.get("closed_by") for it in must("backup", "window", *copy.asked)))
    for action, order in ("resend", wanted), ("fail", failed), ("fail", payout):
        must(*end(action, order))
    assert [outcome(copy.v1, it).status for it in sales] == ["canceled", "canceled", "succeeded"]
    assert copy.v1.payouts.retrieve(payout).status == "canceled"
    assert [len(site.journal.movements(it)) for it in (2100, 2200, 2300)] == [0, 0, 1]
    eventually(lambda: not set(held) & set(breaks(copy)), within=60)


def test_a_second_restore_follows_the_first_copy_and_books_nothing_twice(site: Site) -> None:
    original = SiteCluster(site).start()
    cluster, backup, expected = original, original.back_up(), {}
    for amount in (1000, 2000):
        expected[amount] = cluster.pay(amount).id
        cluster.v1.refunds.create({"payment_intent": expected[1000], "amount": 100})
        must("clock", "advance", "1d", *cluster.asked)
        # At a copy the refund waits for that day's file, and an unsent one would be held.
        refunds = cluster.v1.refunds
        eventually(lambda refunds=refunds: all(it.status == "succeeded" for it in refunds.list()))
        cluster.back_up()
        cluster.kill(*cluster.names)
        cluster = SiteCluster(site, like=original).restore("--backup", backup)
        assert adopt(cluster)["conflicts"] == []
        assert {key: it.id for key, it in cluster.payments().items()} == expected
    must("clock", "advance", "3d", *cluster.asked)
    assert breaks(cluster) == []
    cluster.assert_reconciled()


def test_a_deferral_that_an_adopted_charge_resembles_waits_for_an_operator(site: Site) -> None:
    original = SiteCluster(site).start()
    opt_in(original.base, original.key)
    must("links", "drain", "acquirer", *original.asked)
    sale, backup = original.pay(4321), original.back_up()
    with site.without_archive():
        must("links", "undrain", "acquirer", *original.asked)
        assert outcome(original.v1, sale.id).status == "succeeded"
        original.kill(*original.names)

    copy = SiteCluster(site, like=original).restore("--backup", backup)
    eventually(copy.adopt)
    [name] = eventually(lambda: breaks(copy))
    assert copy.v1.payment_intents.retrieve(sale.id).status == "processing"
    must("settlement", "fail", name, "--note", "it is the adopted one", *copy.asked)
    assert outcome(copy.v1, sale.id).cancellation_reason == "duplicate"
    assert len(site.journal.movements(4321)) == 1


@pytest.mark.parametrize(("capture", "charged"), [("automatic", 8000), ("manual", 7800)])
def test_a_deferred_retry_of_a_lost_charge_does_not_expire(
    site: Site, capture: str, charged: int
) -> None:
    original = SiteCluster(site).start()
    opt_in(original.base, original.key, {"max_age_seconds": 3600})

    def unarchived() -> None:
        sale = original.pay(8000, capture_method=capture)
        if capture == "manual":
            original.v1.payment_intents.capture(sale.id, {"amount_to_capture": charged})

    copy = lost_after(original, unarchived)
    adopt(copy)
    must("links", "drain", "acquirer", *copy.asked)
    retry = copy.pay(8000, capture_method=capture)
    # Its age ends while the file is awaited, and again while the line names no merchant.
    for _ in range(2):
        must("clock", "advance", "2d", *copy.asked)
        eventually(lambda: breaks(copy))
    adopt_line(copy, charged)
    assert copy.v1.payment_intents.retrieve(retry.id).status == "processing"
    held = f"{retry.id}:restored"
    # A part is found at the next expiry, and the whole amount also when its turn comes.
    if capture == "manual":
        must("clock", "advance", "2d", *copy.asked)
        eventually(lambda: held in breaks(copy))
    must("links", "undrain", "acquirer", *copy.asked)
    eventually(lambda: held in breaks(copy))
    assert outcome(copy.v1, copy.pay(1000).id).status == "succeeded"
    must("settlement", "fail", held, "--note", "it is the adopted one", *copy.asked)
    assert outcome(copy.v1, retry.id).status == "canceled"
    assert len(site.journal.movements(8000)) == 1


@pytest.mark.parametrize("digits", ["4242", ""])
def test_a_lost_sale_that_a_fast_clock_dates_after_the_opening_is_held(
    site: Site, digits: str
) -> None:
    original = SiteCluster(site).start()
    device = Device(original.base, original.key).allow()
    sale = device.sale(8000, hours=0.1)

    def files_with_sale() -> list[Path]:
        files = site.folder.glob("acquirer.files/in/*.csv")
        return [it for it in files if "sale," in it.read_text()]

    def unarchived() -> None:
        device.payment(*device.results(sale))
        must("clock", "advance", "1d", *original.asked)
        eventually(files_with_sale)

    copy, [file] = lost_after(original, unarchived), files_with_sale()
    # The simulated host names no card.
    if digits:
        file.write_text(re.sub(r"(?m)^(.*sale,.*),$", rf"\1--{digits},", file.read_text()))
    adopt(copy)
    must("links", "drain", "acquirer", *copy.asked)
    device.base = copy.base
    [again] = device.results(sale)
    adopt_line(copy, 8000)
    must("links", "undrain", "acquirer", *copy.asked)
    eventually(lambda: f"{again['payment_intent']}:restored" in breaks(copy))
    assert len(site.journal.movements(8000)) == 1


def test_the_lost_charge_of_a_deferral_that_an_operator_has_failed_is_named(site: Site) -> None:
    original = SiteCluster(site).start()
    opt_in(original.base, original.key)
    must("links", "drain", "acquirer", *original.asked)
    sale, backup = original.pay(4321), original.back_up()
    with site.without_archive():
        must("links", "undrain", "acquirer", *original.asked)
        assert outcome(original.v1, sale.id).status == "succeeded"
        original.kill(*original.names)

    copy = SiteCluster(site, like=original).restore("--backup", backup)
    adopt(copy)
    must("clock", "advance", "2d", *copy.asked)
    eventually(lambda: all(it.get("closed_by") for it in must("backup", "window", *copy.asked)))
    resend = ["settlement", "resend", f"{sale.id}:restored", "--note", "wanted", *copy.asked]
    assert "adopt the lines of its amount" in refused(75, *resend)
    must("settlement", "fail", f"{sale.id}:restored", "--note", "not wanted", *copy.asked)
    adopt_line(copy, 4321)
    eventually(lambda: any(it.endswith(":canceled") for it in breaks(copy)), within=60)
    assert len(site.journal.movements(4321)) == 1


def test_a_line_that_was_written_off_is_named_before_a_deferral_is_resent(site: Site) -> None:
    original = SiteCluster(site).start()
    opt_in(original.base, original.key)
    must("links", "drain", "acquirer", *original.asked)
    sale, backup = original.pay(4321), original.back_up()
    with site.without_archive():
        original.v1.payment_intents.cancel(sale.id)
        must("links", "undrain", "acquirer", *original.asked)
        assert outcome(original.v1, original.pay(4321).id).status == "succeeded"
        original.kill(*original.names)

    copy = SiteCluster(site, like=original).restore("--backup", backup)
    adopt(copy)
    must("clock", "advance", "2d", *copy.asked)
    eventually(lambda: all(it.get("closed_by") for it in must("backup", "window", *copy.asked)))
    line, held = breaks(copy)
    must("settlement", "write-off", line, "--note", "of an unknown shop", *copy.asked)
    resend = ["settlement", "resend", held, "--note", "it is another purchase", *copy.asked]
    assert "may be its charge" in refused(75, *resend)
    [found] = must("settlement", "breaks", *copy.asked)
    assert line in found["detail"] and len(site.journal.movements(4321)) == 1
    must(*resend)
    assert outcome(copy.v1, sale.id).status == "succeeded"
