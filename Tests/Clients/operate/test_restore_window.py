"""A copy opens on its archive alone, and the counterparts' own records close its window."""

import time
from pathlib import Path

import pytest
import stripe
from support.made_cluster import free_ports
from support.processor_books import cluster_at
from support.processors import running_processor
from support.restores import lost_after, opened
from support.site import Site, SiteCluster, must, refused
from support.waiting import eventually

pytestmark = pytest.mark.long


def closers(copy: SiteCluster) -> dict[str, str | None]:
    return {it["source"]: it.get("closed_by") for it in must("backup", "window", *copy.asked)}


def resolve_repetition(copy: SiteCluster, payment: str) -> None:
    """Ends the one break: it names the refund that counts as the lost one."""
    [found] = must("settlement", "breaks", *copy.asked)
    assert (found["id"], found["kind"]) == (f"{payment}:repeated-0", "unproven")
    must("settlement", "resolve", found["id"], "--note", "the shop meant one", *copy.asked)


def test_a_payment_whose_cancel_is_lost_is_named_when_it_is_paid(site: Site) -> None:
    original = SiteCluster(site).start()
    old = original.pay(5000, confirm=False)
    copy = lost_after(original, lambda: original.v1.payment_intents.cancel(old.id))
    opened(copy)
    copy.await_all_ready()
    assert copy.pay(6000).status == copy.v1.payment_intents.confirm(old.id).status == "succeeded"
    [found] = must("settlement", "breaks", *copy.asked)
    assert (found["id"], found["kind"]) == (f"{old.id}:reopened", "unproven")
    must("settlement", "resolve", found["id"], "--note", "the shop refunds it", *copy.asked)


def test_a_hosts_daily_file_closes_the_window_and_no_refund_is_paid_twice(site: Site) -> None:
    original = SiteCluster(site).start()
    repeated, new = original.pay(5000), original.pay(6000)
    copy = lost_after(
        original, lambda: original.v1.refunds.create({"payment_intent": repeated.id, "amount": 100})
    )
    assert opened(copy) == ["acquirer", "bank"]
    copy.await_all_ready()
    for payment in (repeated, new):
        refund = copy.v1.refunds.create({"payment_intent": payment.id, "amount": 100})
        assert refund.status == "pending"
    assert copy.v1.refunds.create({"payment_intent": copy.pay(700).id}).status == "succeeded"
    with pytest.raises(stripe.InvalidRequestError, match="was restored"):
        copy.v1.payouts.create({"amount": 100, "currency": "usd"})
    assert len(must("cluster", "status", *copy.asked)["doubts"]) == 2
    assert "\nsunny_restore_doubts 0\n" not in copy.read("/metrics")

    close = ["backup", "close-window", *copy.asked, "--note", "the bank has no order"]
    assert "no window of doubt" in refused(64, *close, "nowhere")
    for _ in range(2):
        must(*close, "bank")
    assert "the bank has no order" in str(must("audit", *copy.asked))
    copy.kill(*copy.names)
    copy.start()
    assert closers(copy) == {"acquirer": None, "bank": "operator"}

    # The second day is for an opening just before midnight.
    must("clock", "advance", "2d", *copy.asked)
    eventually(lambda: closers(copy)["acquirer"] == "records")
    eventually(lambda: [it.status for it in copy.v1.refunds.list()] == ["succeeded"] * 3)
    eventually(lambda: copy.v1.payouts.list().data)
    assert "\nsunny_restore_doubts 0\n" in copy.read("/metrics")
    resolve_repetition(copy, repeated.id)
    copy.assert_reconciled()


def test_a_file_that_never_comes_needs_an_operator_and_its_late_lines_are_named(
    site: Site, tmp_path: Path
) -> None:
    inbox = tmp_path / "exports" / "in"
    inbox.mkdir(parents=True)
    columns = {"kind": "Type", "reference": "Reference", "date": "Date", "gross": "Amount"}
    mapping = {"currency": "usd", "kinds": {"sale": "Sale", "refund": "Refund"}, "columns": columns}
    link = {"name": "host", "mode": "test", "address": f"127.0.0.1:{site.port}"}
    link |= {"echo_interval": "500ms", "quiet_period": "1s", "folder": str(inbox.parent)}
    original = SiteCluster(site, links=[link | {"settlement": mapping}], banks=None).start()
    sales = [original.pay(amount) for amount in (5000, 6000)]

    def refund(cluster: SiteCluster) -> list[str]:
        orders = [{"payment_intent": it.id, "amount": 100} for it in sales]
        return [cluster.v1.refunds.create(it).status for it in orders]

    copy = lost_after(original, lambda: refund(original))
    assert opened(copy) == ["host"]
    copy.await_all_ready()
    assert refund(copy) == ["pending"] * 2

    must("clock", "advance", "20d", "--wait", 0, *copy.asked)
    eventually(lambda: "stays open: its last file is overdue" in copy.log("eu-1"))
    [window] = must("backup", "window", *copy.asked)
    assert window["awaits"].endswith("(its last file is overdue)")
    eventually(lambda: "\nsunny_restore_doubts 0\n" not in copy.read("/metrics"))
    assert [it.status for it in copy.v1.refunds.list()] == ["pending"] * 2

    must("backup", "close-window", "host", "--note", "the host has no file", *copy.asked)
    eventually(lambda: [it.status for it in copy.v1.refunds.list()] == ["succeeded"] * 2)
    eventually(lambda: "\nsunny_restore_doubts 0\n" in copy.read("/metrics"))

    def deliver(name: str, days: int, *rows: str) -> None:
        day = time.strftime("%Y-%m-%d", time.gmtime(sales[1].created + days * 86400))
        lines = [f"{day},{row}" for row in rows]
        (inbox / name).write_text("\n".join(["Date,Type,Reference,Amount", *lines, ""]))
        eventually(
            lambda: any(
                it.get("name") == name and it["is_read"]
                for it in must("settlement", "list", *copy.asked)["files"]
            )
        )

    def doubles() -> dict[str, tuple[int, int | None]]:
        found = must("settlement", "breaks", *copy.asked)
        return {
            it["subject"]: (it["amount"], it.get("difference"))
            for it in found
            if it["kind"] == "double"
        }

    # The first payment's second row is of the window and adopted; the other's is too late for that.
    references = [copy.journal.movement(it.amount)["rrn"] for it in sales]
    first, second = [f"Refund,{it},-1.00" for it in references]
    deliver("a.csv", 20, f"Sale,{references[0]},50.00", f"Sale,{references[1]},60.00", first)
    deliver("b.csv", 0, first, second)
    deliver("c.csv", 20, second)
    eventually(lambda: doubles() == {sales[0].id: (-100, None), sales[1].id: (-100, -100)})
    assert len(copy.v1.refunds.list({"payment_intent": sales[0].id}).data) == 2


def test_a_dark_processor_does_not_stop_the_opening(site: Site, tmp_path: Path) -> None:
    with running_processor("stripe", tmp_path / "stripe") as processor:
        original = cluster_at(site, processor)
        original.pay(5000)
        copy = lost_after(original, lambda: original.pay(7000))
        [file], [link] = copy.files, copy.sections["links"]
        copy.kill(*copy.names)
        [unused] = free_ports(1)
        copy.configure(file, links=[link | {"address": f"http://127.0.0.1:{unused}"}])
        copy.start(until="restored, and closed")
        assert opened(copy) == ["stripe"]

        copy.kill(*copy.names)
        copy.configure(file, links=[link])
        copy.start()
        eventually(lambda: closers(copy) == {"stripe": "records"})
        assert {key: it.amount_received for key, it in copy.payments().items()} == {
            5000: 5000,
            7000: 7000,
        }


@pytest.mark.parametrize("is_dark_at_opening", [False, True])
def test_a_link_that_pays_merchants_adopts_nothing_for_the_gateway(
    site: Site, tmp_path: Path, is_dark_at_opening: bool
) -> None:
    with running_processor("stripe", tmp_path / "stripe") as processor:
        original = cluster_at(site, processor)
        original.pay(5000)
        copy = lost_after(original, lambda: original.pay(7000))
        [file], [link], [unused] = copy.files, copy.sections["links"], free_ports(1)
        changed, dark = {"paid_to": "merchant"}, {"address": f"http://127.0.0.1:{unused}"}
        copy.kill(*copy.names)
        copy.configure(file, links=[link | (dark if is_dark_at_opening else changed)])
        copy.start(until="restored, and closed")
        opened(copy)

        copy.kill(*copy.names)
        copy.configure(file, links=[link | changed])
        copy.start()
        processor.control("settle")
        [found] = eventually(lambda: must("settlement", "breaks", *copy.asked))
        assert found["difference"] == 7000 and "adopt" in found["actions"]
        assert list(copy.payments()) == [5000]


def test_a_second_restore_keeps_the_window_until_a_report_has_passed_both(
    site: Site, tmp_path: Path
) -> None:
    with running_processor("adyen", tmp_path / "adyen") as processor:
        original = cluster_at(site, processor)
        sale = original.pay(5000)
        processor.await_lines("capture", 5000)
        processor.control("settle")
        eventually(lambda: original.v1.balance_transactions.list().data)
        refund = {"payment_intent": sale.id, "amount": 100}

        def unarchived() -> None:
            original.v1.refunds.create(refund)
            processor.await_lines("refund", 100)

        first = lost_after(original, unarchived)
        assert opened(first) == ["adyen"]
        first.await_all_ready()
        [window] = must("backup", "window", *first.asked)
        assert first.v1.refunds.create(refund).status == "pending"

        second = lost_after(first, lambda: None)
        assert opened(second) == ["adyen"]
        second.await_all_ready()
        [both] = must("backup", "window", *second.asked)
        assert both["from"] == window["from"] and both["until"] > window["until"]
        # A report's times have whole seconds.
        opening = second.pay(600).created
        eventually(lambda: time.time() > opening + 1)
        charge = second.pay(700).latest_charge

        def is_reported() -> bool:
            processor.control("settle")
            return second.v1.charges.retrieve(str(charge)).balance_transaction is not None

        eventually(is_reported)
        eventually(lambda: closers(second) == {"adyen": "records"})
        assert [(it.amount, it.status) for it in second.v1.refunds.list()] == [(100, "succeeded")]
        resolve_repetition(second, sale.id)
        assert must("reconcile", *second.asked)["status"] == "balanced"
