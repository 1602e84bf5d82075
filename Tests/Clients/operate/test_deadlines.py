"""Money that waits too long: overdue breaks, refused refunds, and repeated work."""

import re
from collections.abc import Iterator
from pathlib import Path

import pytest
import stripe
from support.deadlines import skip_time, started
from support.demo import run
from support.money import Merchant, breaks
from support.processors import ProcessorDemo
from support.waiting import eventually

pytestmark = pytest.mark.long


@pytest.fixture
def adyen_demo(tmp_path: Path) -> Iterator[ProcessorDemo]:
    with started(ProcessorDemo(tmp_path / "demo", "adyen")) as demo:
        yield demo


def test_money_that_no_batch_has_is_a_break_until_the_batch_comes(
    adyen_demo: ProcessorDemo,
) -> None:
    demo, adyen = adyen_demo, adyen_demo.processor("adyen")
    shop = Merchant(demo, "manual")
    sale = shop.pay(4100, currency="eur")
    eventually(lambda: shop.balance("eur") == (4070, 0))
    adyen.control("503 all")
    skip_time(demo, "15d")
    eventually(lambda: len(breaks(demo)) == 2)
    found = {it["kind"]: it for it in breaks(demo)}
    assert found["missing_with_them"]["subject"] == sale.id
    assert "4100 eur" in found["missing_with_them"]["detail"]
    assert found["file"]["id"] == f"{adyen.id}:batches"
    eventually(lambda: demo.metric("sunny_retry_seconds", work="books") > 0)

    adyen.control("reset")
    eventually(lambda: shop.balance("eur") == (0, 4070))
    eventually(lambda: breaks(demo) == [])
    assert demo.metric("sunny_retry_seconds", work="effect") == 0


def test_a_refund_fails_only_if_every_sending_was_refused(adyen_demo: ProcessorDemo) -> None:
    demo, adyen = adyen_demo, adyen_demo.processor("adyen")
    shop = Merchant(demo, "manual")
    first, second = (shop.pay(amount, currency="eur") for amount in (4200, 4300))
    eventually(lambda: shop.balance("eur") == (8440, 0))

    def refund(payment: str, amount: int) -> str:
        return shop.v1.refunds.create({"payment_intent": payment, "amount": amount}).id

    def status(refund: str) -> str:
        return shop.v1.refunds.retrieve(refund).status

    adyen.control("503 advice")
    unknown = refund(first.id, 100)
    adyen.control("reset")
    adyen.control("401 advice")
    assert status(unknown) == "pending"
    refused = refund(second.id, 200)
    eventually(lambda: demo.metric("sunny_retry_seconds", work="effect") > 0)
    assert status(refused) == "pending"
    skip_time(demo, "6d")
    eventually(lambda: status(refused) == "failed")
    eventually(lambda: [it["id"] for it in breaks(demo)] == [f"{first.id}:unconfirmed-0"])
    assert status(unknown) == "pending"

    adyen.control("reset")
    later = refund(second.id, 300)
    eventually(lambda: status(later) == "succeeded")
    assert run("reconcile", "--wait", 3600, "--dir", demo.folder).returncode == 1


def test_refusals_of_a_refund_outlast_a_leader(adyen_demo: ProcessorDemo) -> None:
    demo, adyen = adyen_demo, adyen_demo.processor("adyen")
    shop = Merchant(demo, "manual")
    first, second = (shop.pay(amount, currency="eur").id for amount in (4200, 4300))
    eventually(lambda: shop.balance("eur") == (8440, 0))

    def story(payment: str) -> str:
        return demo.tell("payments", "explain", payment)

    def status(refund: str) -> str:
        return shop.v1.refunds.retrieve(refund).status

    # The first is refused, and then has a sending with an unknown outcome.
    adyen.control("401 advice")
    unknown = shop.v1.refunds.create({"payment_intent": first}).id
    eventually(lambda: "s of refusals" in story(first))
    adyen.control("503 advice count 1")
    eventually(lambda: not any("503" in it for it in adyen.status("fault")))
    refused = shop.v1.refunds.create({"payment_intent": second}).id
    eventually(lambda: "s of refusals" in story(second))
    # The next pause takes a minute, so that no sending is under way at the kill.
    skip_time(demo, "5m")
    eventually(lambda: re.search(r"after \d{3} s of refusals", story(second)))
    demo.kill_node()
    demo.restart_node()
    skip_time(demo, "6m")
    eventually(lambda: status(refused) == "failed")
    count = len(adyen.traffic("call"))
    eventually(lambda: any("/refunds" in it.target for it in adyen.traffic("call")[count:]))
    assert status(unknown) == "pending"

    adyen.control("reset")
    later = shop.v1.refunds.create({"payment_intent": second}).id
    eventually(lambda: (status(unknown), status(later)) == ("succeeded", "succeeded"))


def test_a_refund_that_a_host_leaves_pending_is_a_break(tmp_path: Path) -> None:
    with started(ProcessorDemo(tmp_path / "demo", "iso8583")) as demo:
        shop = Merchant(demo, "manual")
        sale = shop.pay(4400, "pendingRefund")
        assert shop.v1.refunds.create({"payment_intent": sale.id}).status == "pending"
        demo.tell("demo", "kill", "acquirer-1")
        skip_time(demo, "15d")
        eventually(lambda: len(breaks(demo)) == 2)
        assert {it["subject"] for it in breaks(demo)} == {sale.id}
        assert f"{sale.id}:unconfirmed-0" in [it["id"] for it in breaks(demo)]

        # The look goes on behind the time that it has stored.
        demo.tell("demo", "restart", "acquirer-1")
        ids: list[str] = []

        def is_paid() -> bool:
            try:
                ids.append(shop.pay(4500, "pendingRefund").id)
            except stripe.StripeError:
                return False
            return True

        eventually(is_paid)
        assert shop.v1.refunds.create({"payment_intent": ids[0]}).status == "pending"
        demo.tell("demo", "kill", "acquirer-1")
        skip_time(demo, "15d")
        eventually(lambda: f"{ids[0]}:unconfirmed-0" in [it["id"] for it in breaks(demo)])


def test_money_in_a_balance_that_is_not_positive_is_not_missing(tmp_path: Path) -> None:
    with started(ProcessorDemo(tmp_path / "demo", "stripe")) as demo:
        shop, theirs = Merchant(demo, "manual"), demo.processor("stripe")
        dollars, euros = shop.pay(9000), shop.pay(8000, currency="eur")
        theirs.control("settle")
        eventually(lambda: (shop.balance(), shop.balance("eur")) == ((0, 8970), (0, 7970)))
        # In euros, a refund and its return leave zero. In dollars, a refund exceeds a later sale.
        refund = shop.v1.refunds.create({"payment_intent": euros.id})
        theirs.control("return")
        eventually(lambda: shop.v1.refunds.retrieve(refund.id).status == "failed")
        shop.v1.refunds.create({"payment_intent": dollars.id})
        sale = shop.pay(1000)
        skip_time(demo, "2d")
        later = shop.pay(1100)
        skip_time(demo, "13d")
        [found] = eventually(lambda: breaks(demo))
        assert (found["kind"], found["subject"]) == ("late", sale.id)
        assert "its balance is not positive" in found["detail"]

        # The simulator pays a positive balance at once, so one sale is kept out of that payout.
        theirs.control("settle-elsewhere")
        shop.pay(20_000)
        theirs.control("settle")
        eventually(lambda: breaks(demo) == [])
        assert len(breaks(demo, "--all")) == 1

        # A new leader still gives it the days of grace.
        demo.tell("demo", "restart", demo.names[0])
        skip_time(demo, "2d")
        [second] = eventually(lambda: breaks(demo))
        assert (second["kind"], second["subject"]) == ("late", later.id)
