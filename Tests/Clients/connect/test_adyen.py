"""Adyen's SDK and OpenAPI files judge the simulated Adyen, and the calls of the connector."""

import base64
import csv
import dataclasses
import io
import os
from collections.abc import Iterator
from decimal import Decimal
from pathlib import Path
from typing import Any
from urllib.parse import parse_qs, urlsplit

import Adyen
import pytest
import requests
import stripe
from support import cards
from support.adyen_shop import ACCOUNT, RETURN, SHOP, Shop, browse, euros
from support.adyen_spec import AdyenSpec
from support.cluster import pay
from support.hooks import hook_server
from support.processors import (
    Processor,
    ProcessorDemo,
    running_demo,
    running_processor,
)
from support.waiting import eventually

UNCLEARED = {**ACCOUNT, "name": "Uncleared", "api_key": "AQEother", "card_numbers": False}


@pytest.fixture(scope="module")
def shop(module_path: Path) -> Iterator[Shop]:
    """In the end, every answer and webhook has to fit Adyen's files."""
    with hook_server() as hooks:
        accounts = [{**ACCOUNT, "notice_urls": [hooks.url]}, UNCLEARED]
        with running_processor("adyen", module_path / "alone", accounts) as processor:
            yield Shop(processor, hooks)
            if "SUNNY_OUTSIDE_DATA" in os.environ:
                spec = AdyenSpec()
                for one in processor.traffic():
                    assert spec.faults(one, checks_request=False) == [], one.target


@pytest.fixture
def spec() -> AdyenSpec:
    return AdyenSpec()


def modify(shop: Shop, name: str, holder: str = "A. Shopper") -> str:
    """Pays 1000 and captures 800. Returns the payment's PSP reference."""
    id = shop.pay(name, holder)["pspReference"]
    request = {**SHOP, "amount": euros(800), "reference": f"{name}Capture"}
    assert (
        shop.modifications.capture_authorised_payment(request, id).message["status"] == "received"
    )
    return id


def test_the_sdk_captures_and_refunds_once(shop: Shop) -> None:
    assert shop.pay("once", key="k1") == shop.pay("once", key="k1")
    id = modify(shop, "sale", "refund failed")
    assert shop.event("AUTHORISATION", "sale")["pspReference"] == id
    assert shop.event("CAPTURE", "saleCapture")["originalReference"] == id
    for name, value in (("part", 500), ("part", 500), ("excess", 301)):
        request = {**SHOP, "amount": euros(value), "reference": name}
        shop.modifications.refund_captured_payment(request, id, idempotency_key=name)
    assert [shop.event("REFUND", name)["success"] for name in ("part", "excess")] == [
        "true",
        "false",
    ]
    assert shop.event("REFUND_FAILED", "part")["amount"] == euros(500)
    story = [(line.kind, line.amount) for line in shop.processor.lines() if line.payment == id]
    assert story == [("hold", 1000), ("capture", 800), ("refund", 500), ("refund_failed", 500)]
    modify(shop, "failing")
    shop.processor.control("fail-captures")
    assert shop.event("CAPTURE_FAILED", "failingCapture")["success"] == "true"
    shop.processor.control("expire-keys")
    shop.pay("once", key="k1")
    assert sum(line.reference == "once" for line in shop.processor.lines()) == 2


def test_a_technical_cancel_finds_only_what_came_before_it(shop: Shop) -> None:
    shop.modifications.cancel_authorised_payment({**SHOP, "paymentReference": "late"})
    assert shop.pay("late")["resultCode"] == shop.pay("early")["resultCode"] == "Authorised"
    shop.modifications.cancel_authorised_payment({**SHOP, "paymentReference": "early"})
    assert shop.event("TECHNICAL_CANCEL", "late")["success"] == "false"
    assert shop.event("TECHNICAL_CANCEL", "early")["success"] == "true"
    shop.modifications.cancel_authorised_payment_by_psp_reference(SHOP, modify(shop, "captured"))
    assert shop.event("CANCELLATION", "captured")["success"] == "false"


def test_the_sdk_gets_adyens_errors(shop: Shop, spec: AdyenSpec) -> None:
    refused = shop.pay("poor", "NOT_ENOUGH_BALANCE")
    assert (refused["resultCode"], refused["refusalReasonCode"]) == ("Refused", "12")
    with pytest.raises(Adyen.AdyenAPIAuthenticationError):
        Shop(shop.processor, shop.hooks, "AQEwrong").pay("key")
    with pytest.raises(Adyen.AdyenAPIInvalidPermission, match="901"):
        shop.pay("account", merchantAccount="Uncleared")
    card = {"type": "scheme", "number": cards.VISA, "expiryMonth": "03", "expiryYear": "2030"}
    with pytest.raises(Adyen.AdyenAPIInvalidPermission, match="010"):
        Shop(shop.processor, shop.hooks, "AQEother").pay(
            "raw", merchantAccount="Uncleared", paymentMethod=card
        )
    with pytest.raises(Adyen.exceptions.AdyenAPIUnprocessableEntity, match="137"):
        shop.pay("negative", amount=euros(-1))
    with pytest.raises(Adyen.AdyenAPIValidationError, match="702"):
        shop.pay("misspelt", manualCapture=True)
    calls = eventually(
        lambda: [one for one in shop.processor.traffic("call") if "misspelt" in one.request]
    )
    assert "manualCapture" in spec.faults(calls[0])[0]
    # The judge of answers finds mistakes too.
    answer = next(one for one in shop.processor.traffic("call") if '"poor"' in one.request)
    for old, new in (("Refused", "Declined"), ("refusalReasonRaw", "rawReason"), ("pspRef", "psp")):
        assert spec.faults(dataclasses.replace(answer, response=answer.response.replace(old, new)))


def test_the_sdk_completes_a_challenge_and_expires_a_link(shop: Shop) -> None:
    browser = {"acceptHeader": "*/*", "userAgent": "test", "language": "en", "javaEnabled": False}
    browser |= dict.fromkeys(("colorDepth", "screenHeight", "screenWidth", "timeZoneOffset"), 24)
    action = shop.pay(
        "asked",
        browserInfo=browser,
        authenticationData={"attemptAuthentication": "always"},
        redirectToIssuerMethod="POST",
    )["action"]
    assert "Simulated 3-D Secure" in browse(action["url"], **action["data"]).text
    back = browse(action["url"], **action["data"], result="pass").headers["Location"]
    details = {name: value for name, [value] in parse_qs(urlsplit(back).query).items()}
    assert (
        shop.payments.payments_details({"details": details}).message["resultCode"] == "Authorised"
    )

    link = shop.links.payment_links({**SHOP, "amount": euros(700), "reference": "link"}).message
    assert "EUR 7.00" in browse(link["url"]).text
    shop.links.update_payment_link({"status": "expired"}, link["id"])
    assert shop.links.get_payment_link(link["id"]).message["status"] == "expired"
    assert browse(link["url"], result="pay", number=cards.VISA).status_code == 410


def test_the_sdk_stores_charges_and_removes_a_card(shop: Shop) -> None:
    token, _ = shop.store("ada"), shop.store("bob")
    assert shop.token_event("created", token)["shopperReference"] == "ada"
    assert shop.store("ada") == token

    def charge(shopper: str) -> Any:
        return shop.pay(
            "later",
            paymentMethod={"type": "scheme", "storedPaymentMethodId": token},
            shopperReference=shopper,
            shopperInteraction="ContAuth",
            recurringProcessingModel="UnscheduledCardOnFile",
        )

    assert charge("ada")["resultCode"] == "Authorised"
    with pytest.raises(Adyen.exceptions.AdyenAPIUnprocessableEntity, match="803"):
        charge("bob")
    shop.processor.control(f"replace-card card {token}")
    shop.token_event("updated", token)
    assert [(it["lastFour"], it["expiryYear"]) for it in shop.stored("ada")] == [("1112", "31")]

    query = {**SHOP, "shopperReference": "ada"}
    shop.tokens.delete_token_for_stored_payment_details(token, query_parameters=query)
    shop.token_event("disabled", token)
    assert shop.stored("ada") == []
    with pytest.raises(Adyen.exceptions.AdyenAPIUnprocessableEntity, match="800"):
        charge("ada")
    with pytest.raises(Adyen.exceptions.AdyenAPIUnprocessableEntity, match="800"):
        shop.tokens.delete_token_for_stored_payment_details(token, query_parameters=query)


def test_a_link_without_an_amount_stores_a_wallets_card(shop: Shop) -> None:
    terms = {"storePaymentMethodMode": "enabled", "recurringProcessingModel": "CardOnFile"}
    request = {**SHOP, "amount": euros(0), "reference": "wallet", "shopperReference": "eve"}
    link = shop.links.payment_links({**request, **terms}).message
    assert "Save card" in browse(link["url"]).text
    browse(link["url"], result="google_pay")
    assert shop.event("AUTHORISATION", "wallet")["paymentMethod"] == "visa_googlepay"
    assert [it["lastFour"] for it in shop.stored("eve")] == ["4242"]


def test_the_sdk_defends_a_dispute_and_the_report_adds_up(shop: Shop) -> None:
    modify(shop, "disputed", "Chargeback:13.1")
    chargeback = shop.event("CHARGEBACK", "disputed")
    dispute = {
        "merchantAccountCode": ACCOUNT["name"],
        "disputePspReference": chargeback["pspReference"],
    }
    [reason] = shop.disputes.retrieve_applicable_defense_reasons(dispute).message["defenseReasons"]
    defense = {**dispute, "defenseReasonCode": reason["defenseReasonCode"]}
    assert not shop.disputes.defend_dispute(defense).message["disputeServiceResult"]["success"]
    document = {
        "content": base64.b64encode(b"winning_evidence").decode(),
        "contentType": "application/pdf",
        "defenseDocumentTypeCode": reason["defenseDocumentTypes"][0]["defenseDocumentTypeCode"],
    }
    shop.disputes.supply_defense_document({**dispute, "defenseDocuments": [document]})
    assert shop.disputes.defend_dispute(defense).message["disputeServiceResult"]["success"]
    assert shop.event("CHARGEBACK_REVERSED", "disputed")["amount"] == euros(800)

    shop.processor.control("settle")
    url = shop.event("REPORT_AVAILABLE", "")["reason"]
    assert url.startswith(shop.processor.base)
    assert requests.get(url, timeout=30).status_code == 401
    text = requests.get(url, headers={"X-API-Key": ACCOUNT["api_key"]}, timeout=30).text
    rows = list(csv.DictReader(io.StringIO(text)))
    assert all(None not in row and None not in row.values() for row in rows)
    sums = [
        sum(Decimal(row[f"Net {side} (NC)"] or 0) for row in rows) for side in ("Debit", "Credit")
    ]
    assert sums[0] == sums[1] > 0


@pytest.mark.long
def test_every_call_of_the_connector_fits_adyens_files(spec: AdyenSpec, tmp_path: Path) -> None:
    """Dollars go to an account that takes card numbers, and euros to one that does not."""
    with running_demo(ProcessorDemo(tmp_path / "demo", "adyen,adyen:page").steered()) as demo:
        client, (cleared, uncleared) = demo.client, demo.processors

        def await_story(processor: Processor, payment: stripe.PaymentIntent, *kinds: str) -> None:
            def assert_told() -> bool:
                assert [kind for kind, _ in processor.story(payment.amount)] == list(kinds)
                return True

            eventually(assert_told)

        def follow(payment: stripe.PaymentIntent) -> str:
            """The processor's page behind `next_action`."""
            return requests.get(payment.next_action.redirect_to_url.url, timeout=30).url

        for processor, currency in ((cleared, "usd"), (uncleared, "eur")):
            sale = pay(client, currency=currency, statement_descriptor_suffix="A&B")
            client.v1.refunds.create({"payment_intent": sale.id, "amount": 100})
            await_story(processor, sale, "hold", "capture", "refund")
            with pytest.raises(stripe.CardError) as declined:
                pay(client, currency=currency, payment_method="pm_card_visa_chargeDeclinedLostCard")
            assert declined.value.error.decline_code == "lost_card"
        assert pay(client, currency="eur", payment_method="pm_card_nl").status == "succeeded"
        cleared.control("return")

        held = pay(client, capture_method="manual")
        client.v1.payment_intents.cancel(held.id)
        await_story(cleared, held, "hold", "cancel")

        card = {"number": cards.VISA, "exp_month": 3, "exp_year": 2034, "cvc": "123"}
        billing = {"name": 'A "B"', "email": "a@example.com"}
        asked = pay(
            client,
            payment_method=None,
            payment_method_data={"type": "card", "card": card, "billing_details": billing},
            payment_method_options={"card": {"request_three_d_secure": "challenge"}},
            return_url=RETURN,
        )
        cleared.control("notices never count 1")
        back = browse(follow(asked), result="pass").headers["Location"]
        requests.get(back, allow_redirects=False, timeout=30)
        await_story(cleared, asked, "hold", "capture")

        proof = {
            "version": "2.2.0",
            "cryptogram": base64.b64encode(bytes(20)).decode(),
            "transaction_id": "c4e59ceb-a382-4d6a-bc87-385d591fa09d",
            "electronic_commerce_indicator": "05",
            "ares_trans_status": "C",
        }
        for result in (proof, {**proof, "version": "1.0.2", "transaction_id": proof["cryptogram"]}):
            options = {"card": {"three_d_secure": result}}
            imported = pay(
                client,
                payment_method="pm_card_threeDSecure2Required",
                payment_method_options=options,
            )
            assert imported.status == "succeeded"

        customer = client.v1.customers.create().id
        setup = client.v1.setup_intents.create(
            {"customer": customer, "payment_method": "pm_card_visa", "confirm": True}
        )
        assert (
            pay(
                client, customer=customer, payment_method=setup.payment_method, off_session=True
            ).status
            == "succeeded"
        )

        page = {"currency": "eur", "payment_method": None, "return_url": RETURN}
        paid, left = (
            pay(client, **page, payment_method_data={"type": "processor_page"}) for _ in range(2)
        )
        browse(follow(paid), result="pay", number=cards.VISA)
        await_story(uncleared, paid, "hold", "capture")
        requests.get(
            browse(follow(left), result="cancel").headers["Location"],
            allow_redirects=False,
            timeout=30,
        )
        client.v1.payment_intents.cancel(left.id)

        saving = {"customer": customer, "setup_future_usage": "off_session"}
        saved = pay(client, **page, **saving, payment_method_data={"type": "processor_page"})
        browse(follow(saved), result="apple_pay")
        eventually(lambda: client.v1.payment_methods.retrieve(saved.payment_method).customer)
        later = {"currency": "eur", "customer": customer, "payment_method": saved.payment_method}
        assert pay(client, **later, off_session=True).status == "succeeded"
        assert pay(client, **later, return_url=RETURN).status == "succeeded"
        client.v1.payment_methods.detach(saved.payment_method)
        eventually(lambda: any(one.method == "DELETE" for one in uncleared.traffic("call")))

        disputed = pay(client, payment_method="pm_card_createDispute")
        [dispute] = eventually(
            lambda: client.v1.disputes.list({"payment_intent": disputed.id}).data
        )
        client.v1.disputes.update(
            dispute.id, {"evidence": {"uncategorized_text": "winning_evidence"}}
        )
        eventually(lambda: client.v1.disputes.retrieve(dispute.id).status == "won", what="won")
        eventually(lambda: any(one.target == "/v72/cancels" for one in uncleared.traffic("call")))

        for processor in (cleared, uncleared):
            processor.await_notices()
            for one in processor.traffic():
                assert spec.faults(one) == [], one.target
                assert one.status < 400 or one.target.startswith("/reports/"), one.target
    modifications = [
        f"/payments/{{paymentPspReference}}/{kind}" for kind in ("captures", "refunds", "cancels")
    ]
    posts = ["/payments", "/payments/details", "/cancels", "/paymentLinks", *modifications]
    posts += ["/retrieveApplicableDefenseReasons", "/supplyDefenseDocument", "/defendDispute"]
    events = ["AUTHORISATION", "CAPTURE", "CANCELLATION", "TECHNICAL_CANCEL"]
    events += ["REFUND", "REFUND_FAILED", "CHARGEBACK", "CHARGEBACK_REVERSED"]
    links = [f"{method} /paymentLinks/{{linkId}}" for method in ("GET", "PATCH")]
    tokens = ["GET /storedPaymentMethods", "DELETE /storedPaymentMethods/{storedPaymentMethodId}"]
    assert {*(f"POST {path}" for path in posts), *links, *tokens, *events} <= spec.seen
