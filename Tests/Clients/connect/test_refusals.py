"""Refusals of processors, and fallbacks without a routing policy."""

import threading
from collections.abc import Iterator
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest
import stripe
from support.cards import VISA, card
from support.cluster import pay
from support.links import ADYEN, STRIPE, check, node_log, node_with
from support.processors import ACCOUNTS, ProcessorDemo, running_demo
from support.waiting import eventually

pytestmark = pytest.mark.long

PARAMETER = "payment_method_options[card][mit_exemption]"
TYPED = {"type": "card", "card": card(VISA)}


@pytest.fixture(scope="module")
def started(module_path: Path) -> Iterator[ProcessorDemo]:
    with running_demo(ProcessorDemo(module_path / "demo")) as demo:
        yield demo


@pytest.fixture
def shop(started: ProcessorDemo) -> Iterator[ProcessorDemo]:
    """The demo, whose Stripe gets its account back, and whose links are open again."""
    processor = started.processor("stripe")
    accounts = processor.accounts
    yield started
    if processor.accounts != accounts:
        processor.set_accounts(accounts)
    for link in (STRIPE, ADYEN):
        started.tell("links", "undrain", link)


def restrict(shop: ProcessorDemo, **settings: bool) -> None:
    processor = shop.processor("stripe")
    processor.set_accounts([account | settings for account in processor.accounts])


def test_a_refusal_is_named_and_asks_for_no_retry(shop: ProcessorDemo) -> None:
    shop.tell("links", "drain", ADYEN)
    customer = shop.client.v1.customers.create().id
    saved = pay(shop.client, customer=customer, setup_future_usage="off_session").payment_method
    restrict(shop, mit_exemption=False)
    for _ in range(2):
        with pytest.raises(stripe.CardError) as caught:
            pay(shop.client, customer=customer, payment_method=saved, off_session=True)
    error = caught.value.error
    assert error.code == "processor_refused" and "will not help" in error.message
    reason = f"parameter_unknown ({PARAMETER}"
    assert reason in shop.client.v1.charges.retrieve(error.charge).outcome.seller_message
    assert reason in shop.tell("payments", "explain", error.payment_intent.id)
    eventually(lambda: "parameter_unknown" in node_log(shop))
    [line] = [it for it in node_log(shop).splitlines() if "parameter_unknown" in it]
    assert "processor refused a call" in line and PARAMETER in line
    assert "POST /payment_intents/pi_" in line and "req_" in line
    assert ACCOUNTS["stripe"]["api_key"] not in node_log(shop)

    code, cases = check(shop, STRIPE, "--wait", 0)
    assert [name for name, it in cases.items() if it["result"] == "failed"] == ["stored_card"]
    detail = cases["stored_card"]["detail"]
    assert code == 1 and "omit_parameters: [mit_exemption]" in detail
    assert "card_numbers" not in detail

    shop.kill_node()
    try:
        with node_with(shop, "kind: stripe", "kind: stripe\n    omit_parameters: [mit_exemption]"):
            shop.await_all_ready()
            again = pay(shop.client, customer=customer, payment_method=saved, off_session=True)
            assert again.status == "succeeded"
    finally:
        shop.restart_node()


def test_a_refused_request_goes_on_with_its_verification_code(shop: ProcessorDemo) -> None:
    restrict(shop, card_numbers=False)
    method = shop.client.v1.payment_methods.create(TYPED).id
    payment = pay(shop.client, payment_method=method, expand=["latest_charge"])
    assert payment.latest_charge.payment_method_details.card.checks.cvc_check == "pass"
    assert shop.processor("adyen").story(payment.amount)[0] == ("hold", payment.amount)
    setup = shop.client.v1.setup_intents.create({"payment_method_data": TYPED, "confirm": True})
    assert setup.status == "succeeded"

    shop.tell("links", "drain", ADYEN)
    with pytest.raises(stripe.CardError) as caught:
        shop.client.v1.setup_intents.create({"payment_method_data": TYPED, "confirm": True})
    assert caught.value.code == "processor_refused"


def test_the_refusal_of_a_refund_is_in_the_history(shop: ProcessorDemo) -> None:
    payment, processor = pay(shop.client), shop.processor("stripe")
    processor.control("401 all")
    try:
        refund = shop.client.v1.refunds.create({"payment_intent": payment.id})
        story = shop.tell("payments", "explain", payment.id)
    finally:
        processor.control("reset")
    assert story.count("the processor refused the refund: ") == 1
    eventually(lambda: shop.client.v1.refunds.retrieve(refund.id).status == "succeeded")


def test_a_decline_has_no_fallback_without_a_policy(shop: ProcessorDemo) -> None:
    before = shop.processor("adyen").lines()
    with pytest.raises(stripe.CardError):
        pay(shop.client, payment_method="pm_card_chargeDeclinedProcessingError")
    assert shop.processor("adyen").lines() == before


def test_a_refused_report_key_fails_the_check(shop: ProcessorDemo, tmp_path: Path) -> None:
    file = tmp_path / "report.env"
    try:
        file.write_text("report_key=AQEwrong")
        shop.tell("links", "credentials", "roll", ADYEN, "--file", file)
        code, cases = check(shop, ADYEN, "--wait", 0)
    finally:
        file.write_text(f"report_key={ACCOUNTS['adyen']['api_key']}")
        shop.tell("links", "credentials", "roll", ADYEN, "--file", file)
    assert (code, cases["reports"]["result"]) == (1, "failed")
    assert "HTTP 401" in cases["reports"]["detail"] and "report_key" in cases["reports"]["detail"]


@pytest.fixture
def empty_server(tmp_path: Path) -> Iterator[str]:
    """The host and port of a server without files."""
    handler = partial(SimpleHTTPRequestHandler, directory=tmp_path)
    with ThreadingHTTPServer(("127.0.0.1", 0), handler) as server:
        threading.Thread(target=server.serve_forever, args=[0.02]).start()
        yield f"127.0.0.1:{server.server_port}"
        server.shutdown()


@pytest.mark.parametrize("part", ["path", "host"])
def test_the_check_tells_a_wrong_address_from_a_missing_report(
    shop: ProcessorDemo, empty_server: str, part: str
) -> None:
    def reports() -> tuple[str, str]:
        case = check(shop, ADYEN, "--wait", 0)[1]["reports"]
        return case["result"], case["detail"]

    shop.await_all_ready()
    result, detail = reports()
    assert result == "skipped" and "report 1 is not there" in detail
    address, cause = {
        "path": (f"{shop.processor('adyen').base}/download", "/reports/download/MerchantAccount"),
        "host": (f"http://{empty_server}", f"its host is {empty_server}"),
    }[part]
    wrong = f"kind: adyen\n    addresses: {{reports: '{address}'}}"
    shop.kill_node()
    try:
        with node_with(shop, "kind: adyen", wrong):
            shop.await_all_ready()
            result, detail = reports()
    finally:
        shop.restart_node()
    assert result == "failed" and cause in detail


@pytest.mark.parametrize("first", ["payment", "setup"])
def test_the_first_request_after_an_outage_goes_on(shop: ProcessorDemo, first: str) -> None:
    assert shop.processor("stripe").lines(pay(shop.client).amount)
    shop.tell("demo", "kill", STRIPE)
    try:
        if first == "setup":
            order = {"payment_method": "pm_card_visa", "confirm": True}
            assert shop.client.v1.setup_intents.create(order).status == "succeeded"
        payment = pay(shop.client)
        assert payment.status == "succeeded" and shop.processor("adyen").lines(payment.amount)
    finally:
        shop.restart(shop.acquirer)
        eventually(lambda: shop.metric("sunny_link_up", link=STRIPE), what="the link is up")
