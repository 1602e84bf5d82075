"""A shop retries a payment that a restore has lost, and the processor charges it once."""

import json
from pathlib import Path

import pytest
import stripe
from support.adyen_shop import browse
from support.demo import run
from support.processor_books import cluster_at
from support.processor_methods import terms
from support.processors import Processor, running_processor
from support.restores import lost_after, opened
from support.site import Site, must
from support.waiting import eventually

pytestmark = pytest.mark.long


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


def test_adyens_daily_reports_show_what_is_settled_elsewhere(site: Site, tmp_path: Path) -> None:
    with running_processor("adyen", tmp_path / "adyen") as adyen:
        original = cluster_at(site, adyen, external_settlement=True)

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
        assert "accounting reports" in must("backup", "window", *copy.asked)[0]["awaits"]

        (tmp_path / "adyen/clock").write_text(f"{2 * 86_400_000}\n")
        closer = eventually(lambda: must("backup", "window", *copy.asked)[0].get("closed_by"))
        assert closer == "daily_reports"
        paid = copy.v1.payment_intents.list().data
        assert sorted(it.amount_received for it in paid) == [6000, 7000, 8000]
        assert [it.amount for it in copy.v1.refunds.list().data] == [8000]
        assert story(adyen, 7000).count("capture") == 1
        assert must("settlement", "breaks", *copy.asked) == []
