"""A shop retries a payment that a restore has lost, and the processor charges it once."""

import json
from pathlib import Path
from typing import Any

import pytest
import stripe
from support.adyen_shop import browse
from support.demo import run
from support.processor_books import cluster_at
from support.processor_methods import terms
from support.processors import ACCOUNTS, Processor, running_processor
from support.restores import lost_after, opened
from support.site import Site, SiteCluster, must
from support.waiting import eventually

pytestmark = pytest.mark.long

DAILY = ACCOUNTS["adyen"] | {"daily_reports": True}
DAY = 86_400_000


def story(processor: Processor, amount: int) -> list[str]:
    return [it.kind for it in processor.lines(amount)]


def test_stripe_refuses_a_retry_and_its_list_decides(site: Site, tmp_path: Path) -> None:
    with running_processor("stripe", tmp_path / "stripe") as processor:
        original = cluster_at(site, processor, methods=["card", "pix"])
        backup = original.back_up()
        waiting = original.v1.payment_intents.create(terms("pix") | {"amount": 6000})
        lost: list[str] = []

        def unarchived() -> None:
            lost.append(original.pay(7000, key="sale").id)
            lost.append(original.pay(8000, key="hold", capture_method="manual").id)

        copy = lost_after(original, unarchived, backup)
        opened(copy)
        copy.await_all_ready()
        with pytest.raises(stripe.StripeError, match=lost[0]) as refusal:
            copy.pay(7000, key="sale")
        assert refusal.value.http_status == 409
        assert story(processor, 7000) == ["hold", "capture"]

        # The list has no capture of the lost hold, so the retry goes on under the next key.
        hold = copy.pay(8000, key="hold", capture_method="manual")
        assert (hold.id, hold.status) == (lost[1], "requires_capture")
        assert len(copy.v1.charges.list({"payment_intent": hold.id}).data) == 2
        assert copy.pay(7000, key="another sale").status == "succeeded"

        # A code from after the restored moment is in the archive, and can still be paid.
        code = copy.v1.payment_intents.retrieve(waiting.id).next_action.pix_display_qr_code
        assert code.data == waiting.next_action.pix_display_qr_code.data
        [request] = processor.lines(6000)
        browse(f"{processor.base}/payer/{request.reference}", act="pay")
        eventually(lambda: copy.payments()[6000].status == "succeeded")
        paid = copy.payments()[6000]
        assert (paid.id, paid.amount_received) == (waiting.id, 6000)

        # Once the charge is a day old, only its adoption shows that its key is lost.
        cleared = copy.v1.payment_intents.update(lost[0], {"metadata": ""})
        assert "sunny_adopted" not in cleared.metadata
        must("clock", "advance", "2d", "--wait", 0, *copy.asked)
        with pytest.raises(stripe.StripeError, match=lost[0]):
            copy.pay(7000, key="sale")
        assert story(processor, 7000).count("capture") == 2  # The second is the other sale.


def test_a_break_names_a_lost_call_that_adyens_reports_lack(site: Site, tmp_path: Path) -> None:
    with running_processor("adyen", tmp_path / "adyen") as adyen:
        original = cluster_at(site, adyen)

        def unarchived() -> None:
            original.pay(7000, key="sale")
            eventually(lambda: story(adyen, 7000) == ["hold", "capture"])
            adyen.control("settle-elsewhere")

        copy = lost_after(original, unarchived)
        opened(copy)
        copy.await_all_ready()
        copy.pay(5000)
        eventually(lambda: "capture" in story(adyen, 5000))
        adyen.control("settle")
        eventually(lambda: run("restore", "status", *copy.asked).returncode == 0)

        retry = copy.pay(7000, key="sale")
        eventually(lambda: story(adyen, 7000).count("capture") == 2)
        [task] = json.loads(run("restore", "status", *copy.asked, "-o", "json").stdout)["tasks"]
        assert (task["id"], task["kind"]) == (f"{retry.id}:unreported", "question")


def window(copy: SiteCluster) -> dict[str, Any]:
    return must("backup", "window", *copy.asked)[0]


def pass_opening(copy: SiteCluster, adyen: Processor) -> None:
    """Two batches with new captures. The second is read after the first has had its effect."""

    def count() -> int:
        accounts = must("settlement", "list", *copy.asked).get("accounts", [])
        return sum(it["read_through"] for it in accounts)

    for amount in (1100, 1200):
        copy.pay(amount)
        eventually(lambda amount=amount: "capture" in story(adyen, amount))
        before = count()
        adyen.control("settle")
        eventually(lambda before=before: count() > before)


def test_adyens_daily_reports_show_what_is_settled_elsewhere(site: Site, tmp_path: Path) -> None:
    """Without `external_settlement`."""
    with running_processor("adyen", tmp_path / "adyen", [DAILY]) as adyen:
        original = cluster_at(site, adyen)

        def unarchived() -> None:
            for amount in (6000, 7000, 8000):
                original.pay(amount, key=f"sale-{amount}")
                eventually(lambda amount=amount: story(adyen, amount) == ["hold", "capture"])
                if amount > 6000:
                    adyen.control("settle-elsewhere")
            adyen.control("refund")

        copy = lost_after(original, unarchived)
        opened(copy)
        copy.await_all_ready()
        assert copy.pay(7000, key="sale-7000").status == "processing"
        pass_opening(copy, adyen)
        assert "accounting reports" in window(copy)["awaits"]

        (tmp_path / "adyen/clock").write_text(f"{2 * DAY}\n")
        assert eventually(lambda: window(copy).get("closed_by")) == "daily_reports"
        paid = copy.v1.payment_intents.list().data
        assert sorted(it.amount_received for it in paid) == [1100, 1200, 6000, 7000, 8000]
        assert [it.amount for it in copy.v1.refunds.list().data] == [8000]
        assert story(adyen, 7000).count("capture") == 1
        assert must("settlement", "breaks", *copy.asked) == []


@pytest.mark.parametrize("is_booked", [False, True])
def test_no_batch_closes_the_window_of_an_account_with_external_payments(
    site: Site, tmp_path: Path, is_booked: bool
) -> None:
    """One merchant has the sign, and another the lost sale. Mostly their shards differ."""
    with running_processor("adyen", tmp_path / "adyen") as adyen:
        original = cluster_at(site, adyen, overdue_days=1)

        def sell(amount: int) -> None:
            original.pay(amount, key=f"sale-{amount}")
            eventually(lambda: story(adyen, amount) == ["hold", "capture"])
            adyen.control("settle-elsewhere")

        def overdue() -> list[str]:
            found = must("settlement", "breaks", *original.asked)
            return [it["id"] for it in found if "elsewhere" in it["actions"]]

        account = ACCOUNTS["adyen"]
        adyen.set_accounts([account | {"notice_urls": [f"{original.base}/notices/adyen"]}])
        sell(6000)
        adyen.await_notices()
        must("clock", "advance", "2d", "--wait", 0, *original.asked)
        (tmp_path / "adyen/clock").write_text(f"{2 * DAY}\n")
        [sign] = eventually(overdue)
        if is_booked:
            must("settlement", "elsewhere", sign, "--note", "by Amex", *original.asked)
        adyen.set_accounts([account])
        original.key = must("merchants", "create", "--name", "New", *original.asked)["secret_key"]

        copy = lost_after(original, lambda: sell(7000))
        opened(copy)
        copy.await_all_ready()
        retry = copy.pay(7000, key="sale-7000")
        pass_opening(copy, adyen)
        assert "no batch closes it" in window(copy)["awaits"]
        assert copy.v1.payment_intents.retrieve(retry.id).status == "processing"

        adyen.set_accounts([DAILY])
        (tmp_path / "adyen/clock").write_text(f"{4 * DAY}\n")
        assert eventually(lambda: window(copy).get("closed_by")) == "daily_reports"
        assert copy.v1.payment_intents.retrieve(retry.id).status == "succeeded"
        assert story(adyen, 7000).count("capture") == 1


def test_an_overdue_daily_report_keeps_the_window_open(site: Site, tmp_path: Path) -> None:
    """The other days are adopted, without their failed orders. No batch is ever read."""

    def lacking(*names: str) -> dict[str, Any]:
        batches = [f"settlement_detail_report_batch_{it}" for it in (1, 2)]
        calls = [f"GET /{it}.csv" for it in (*batches, *names)]
        return DAILY | {"differences": [{"call": it, "status": 404, "body": {}} for it in calls]}

    def checked(cluster: SiteCluster) -> str:
        done = run("links", "check", "adyen", "--wait", 0, *cluster.asked, "-o", "json")
        return {it["name"]: it["result"] for it in json.loads(done.stdout)["cases"]}["daily_report"]

    with running_processor("adyen", tmp_path / "adyen", [lacking()]) as adyen:
        original = cluster_at(site, adyen, external_settlement=True)

        def unarchived() -> None:
            for amount, acts in [(6000, "fail-captures"), (7000, "refund\nreturn")]:
                original.pay(amount)
                eventually(lambda amount=amount: story(adyen, amount) == ["hold", "capture"])
                adyen.control(acts)

        # So the window's last day is not that of its sales.
        must("clock", "advance", "1d", "--wait", 0, *original.asked)
        copy = lost_after(original, unarchived)
        opened(copy)
        copy.await_all_ready()
        last = window(copy)["awaits"].split()[-1]
        adyen.set_accounts([lacking(f"payments_accounting_report_{last.replace('-', '_')}")])
        (tmp_path / "adyen/clock").write_text(f"{4 * DAY}\n")
        eventually(lambda: f"the daily report of {last} is missing" in copy.log("eu-1"))
        assert [it.amount_received for it in copy.payments().values()] == [7000]
        assert copy.v1.refunds.list().data == []
        assert "closed_by" not in window(copy)

        adyen.set_accounts([lacking()])
        assert eventually(lambda: window(copy).get("closed_by")) == "daily_reports"
        assert checked(copy) == "passed"
        adyen.set_accounts([lacking() | {"daily_reports": False}])
        assert checked(copy) == "failed"


def test_a_live_link_is_asked_whether_adyen_settles_all(site: Site, tmp_path: Path) -> None:
    def is_warned(cluster: SiteCluster) -> bool:
        return "lacks external_settlement" in run("doctor", *cluster.asked, timeout=300).stdout

    with running_processor("adyen", tmp_path / "adyen") as adyen:
        original = cluster_at(site, adyen, mode="live")
        assert is_warned(original)
        copy = lost_after(original, lambda: None)
        opened(copy)
        copy.await_all_ready()
        assert "set external_settlement: false" in window(copy)["awaits"]

        copy.kill(*copy.names)
        [link] = copy.sections["links"]
        copy.configure(copy.files[0], links=[link | {"external_settlement": "false"}])
        copy.start()
        assert "or without them a batch" in eventually(lambda: window(copy)["awaits"])
        assert not is_warned(copy)
