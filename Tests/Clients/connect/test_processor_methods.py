"""Regional methods at Stripe and Adyen. The makers' SDKs and files judge every message."""

import os
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from urllib.parse import parse_qs, urlsplit

import pytest
import stripe
from support.adyen_shop import RETURN, SHOP, Shop, browse, euros
from support.adyen_spec import AdyenSpec
from support.hooks import hook_server
from support.money import advance, breaks
from support.processor_methods import ORDINARY, PUSHED, terms
from support.processors import (
    ACCOUNTS,
    KINDS,
    Processor,
    ProcessorDemo,
    running_demo,
    running_processor,
)
from support.stripe_shop import assert_fits_sdk, awaited, client, leave
from support.waiting import eventually

SUCCEEDS, LACKS_FUNDS = "AT611904300234573201", "DE65370400440002222227"


def judge(processor: Processor) -> None:
    if processor.kind == "stripe":
        assert_fits_sdk(processor)
    elif "SUNNY_OUTSIDE_DATA" in os.environ:
        spec = AdyenSpec()
        assert [fault for one in processor.traffic() for fault in spec.faults(one)] == []


# The SDKs as the simulations' clients


def test_the_sdk_of_stripe_pays_by_each_method(tmp_path: Path) -> None:
    with running_processor("stripe", tmp_path) as processor:
        v1 = client(processor)
        for method in PUSHED:
            intent = v1.payment_intents.create(terms(method))
            action = intent.next_action[intent.next_action.type].to_dict()
            browse(action.get("url") or action["hosted_instructions_url"], act="pay")
            assert awaited(v1, intent, "succeeded").latest_charge.id.startswith("py_")
            assert v1.refunds.create({"payment_intent": intent.id}).status == "pending"
        debit = v1.payment_intents.create(terms("sepa_debit"))
        with pytest.raises(stripe.InvalidRequestError, match="status of processing"):
            v1.payment_intents.cancel(debit.id)
        browse(f"{processor.base}/payer/{debit.id}", act="decline")
        types = [it.type for it in v1.balance_transactions.list({"limit": 3})]
        assert types == ["payment_failure_refund", "payment", "payment_refund"]
        for wrong, param in (
            ({**terms("pix"), "currency": "eur"}, "allowed_payment_method_types"),
            ({**terms("ideal"), "return_url": None}, "return_url"),
            ({**terms("sepa_debit"), "mandate_data": None}, "mandate_data"),
            (terms("sepa_debit", "NL92ABNA0417164300"), "iban"),
        ):
            with pytest.raises(stripe.InvalidRequestError, match=param):
                v1.payment_intents.create(wrong)
        judge(processor)


def test_the_sdk_of_adyen_pays_by_redirect_code_and_debit(tmp_path: Path) -> None:
    with hook_server() as hooks:
        accounts = [{**ACCOUNTS["adyen"], "notice_urls": [hooks.url]}]
        with running_processor("adyen", tmp_path, accounts) as processor:
            shop = Shop(processor, hooks)

            def pay(type: str, **more: str) -> Any:
                request = {**SHOP, "amount": euros(1000), "reference": type, "returnUrl": RETURN}
                method = {"type": type, **more}
                return shop.payments.payments({**request, "paymentMethod": method}).message

            debit = pay("sepadirectdebit", iban=LACKS_FUNDS, ownerName="A. Klaassen")
            assert debit["resultCode"] == "Received"
            back = browse(pay("ideal")["action"]["url"], act="pay").headers["location"]
            details = {"redirectResult": parse_qs(urlsplit(back).query)["redirectResult"][0]}
            result = shop.payments.payments_details({"details": details}).message
            assert result["resultCode"] == "Authorised"
            browse(pay("wechatpayQR")["action"]["qrCodeData"], act="decline")
            assert shop.event("AUTHORISATION", "wechatpayQR")["success"] == "false"
            returned = shop.event("CHARGEBACK", "sepadirectdebit")
            assert returned["originalReference"] == debit["pspReference"]
            judge(processor)


# The connectors as their clients


@pytest.fixture(scope="module", params=KINDS)
def gateway(request: pytest.FixtureRequest, module_path: Path) -> Iterator[ProcessorDemo]:
    """In the end the processor's books are read, and have to leave no break."""
    kind = request.param
    with running_demo(ProcessorDemo(module_path / kind, f"{kind}:methods")) as demo:
        yield demo
        # Stripe pays out only a positive balance.
        for method in ("ideal", "upi"):
            large = demo.client.v1.payment_intents.create({**terms(method), "amount": 500_000})
            play(demo, large, "pay")
            awaited(demo.client.v1, large, "succeeded")
        advance(demo, 1)
        eventually(lambda: not any(it.amount for it in demo.client.v1.balance.retrieve().pending))
        assert breaks(demo) == []
        judge(demo.processor(kind))


def start(demo: ProcessorDemo, method: str, iban: str = ORDINARY) -> Any:
    return demo.client.v1.payment_intents.create(terms(method, iban))


def page_of(demo: ProcessorDemo, intent: Any) -> str:
    (processor,) = demo.processors
    requests = [it for it in processor.lines(intent.amount) if it.kind == "request"]
    return f"{processor.base}/payer/{requests[-1].reference}"


def play(demo: ProcessorDemo, intent: Any, act: str) -> int:
    return browse(page_of(demo, intent), act=act).status_code


def await_story(demo: ProcessorDemo, intent: Any, *kinds: str) -> None:
    story = [(kind, intent.amount) for kind in kinds]
    eventually(lambda: demo.processors[0].story(intent.amount) == story, what=str(story))


def test_each_method_is_paid_and_refunded(gateway: ProcessorDemo) -> None:
    v1, (processor,) = gateway.client.v1, gateway.processors
    debit = start(gateway, "sepa_debit", SUCCEEDS)
    pushed = [start(gateway, it) for it in PUSHED if (it, processor.kind) != ("pix", "adyen")]
    assert debit.status == "processing"
    for intent in pushed:
        assert intent.status == "requires_action"
        play(gateway, intent, "pay")
    refunds = []
    for intent in (*pushed, debit):
        awaited(v1, intent, "succeeded")
        refunds.append(v1.refunds.create({"payment_intent": intent.id, "amount": 100}))
    eventually(lambda: {v1.refunds.retrieve(it.id).status for it in refunds} == {"succeeded"})
    for it in (*pushed, debit):
        story = [("request", it.amount), ("credit", it.amount), ("refund", 100)]
        assert processor.story(it.amount) == story


def test_a_returning_browser_covers_a_lost_notification(gateway: ProcessorDemo) -> None:
    intent, (processor,) = start(gateway, "ideal"), gateway.processors
    page = leave(intent.next_action.redirect_to_url.url, gateway)
    assert page == page_of(gateway, intent)
    processor.control("notices never count 1")
    assert leave(browse(page, act="pay").headers["location"], gateway).startswith(RETURN)
    assert gateway.client.v1.payment_intents.retrieve(intent.id).status == "succeeded"


def test_money_after_the_end_goes_back(gateway: ProcessorDemo) -> None:
    v1, expiring = gateway.client.v1, terms("alipay")
    expiring["payment_method_data"]["billing_details"]["email"] = "expire_immediately@example.com"
    expired, canceled = v1.payment_intents.create(expiring), start(gateway, "wechat_pay")
    v1.payment_intents.cancel(canceled.id)
    if gateway.processors[0].kind == "stripe":
        await_story(gateway, canceled, "request", "cancel")
        assert play(gateway, canceled, "pay") == 409
    else:
        play(gateway, canceled, "pay")
        await_story(gateway, canceled, "request", "credit", "refund")
    assert v1.payment_intents.retrieve(canceled.id).status == "canceled"
    error = awaited(v1, expired, "requires_payment_method").last_payment_error
    assert error.code == "payment_intent_payment_attempt_expired"
    play(gateway, expired, "pay")
    await_story(gateway, expired, "request", "expiry", "credit", "refund")
    assert v1.payment_intents.retrieve(expired.id).amount_received == 0


def test_a_debit_fails_or_comes_back(gateway: ProcessorDemo) -> None:
    v1 = gateway.client.v1
    failing, disputed = start(gateway, "sepa_debit", LACKS_FUNDS), start(gateway, "sepa_debit")

    def lost_for(intent: Any) -> str:
        query: Any = {"payment_intent": intent.id}
        (dispute,) = eventually(lambda: v1.disputes.list(query).data)
        assert (dispute.status, dispute.amount) == ("lost", intent.amount)
        return dispute.reason

    play(gateway, disputed, "pay")
    play(gateway, disputed, "decline")
    assert lost_for(disputed) == "debit_not_authorized"
    if gateway.processors[0].kind == "stripe":
        error = awaited(v1, failing, "requires_payment_method").last_payment_error
        assert error.code == "insufficient_funds"
    else:
        assert lost_for(failing) == "insufficient_funds"


def test_a_debit_whose_answer_is_lost_pays_once(gateway: ProcessorDemo) -> None:
    gateway.processors[0].control("500 authorization count 1")
    intent = start(gateway, "sepa_debit", SUCCEEDS)
    awaited(gateway.client.v1, intent, "succeeded")
    await_story(gateway, intent, "request", "credit")
