"""3-D Secure: the cardholder approves or refuses on a page, and the payment goes on."""

import pytest
import requests
import stripe
from support.amounts import next_amount
from support.cardholder import RETURN, answer
from support.demo import Demo


def begin(demo: Demo, card: str = "pm_card_threeDSecure2Required", **more) -> stripe.PaymentIntent:
    payment = demo.client.v1.payment_intents.create(
        {
            "amount": next_amount(),
            "currency": "usd",
            "payment_method": card,
            "confirm": True,
            "return_url": RETURN,
            **more,
        }
    )
    assert payment.status == "requires_action"
    assert payment.latest_charge is None
    assert payment.next_action.type == "redirect_to_url"
    assert payment.next_action.redirect_to_url.return_url == RETURN
    return payment


def test_an_approved_payment_goes_on_and_the_customer_comes_back(demo: Demo) -> None:
    payment = begin(demo)
    url = payment.next_action.redirect_to_url.url
    page = requests.get(url, timeout=10)
    assert page.status_code == 200
    assert "Approve" in page.text and "3220" in page.text
    sent = answer(payment, "approve")
    assert sent.status_code == 303
    assert sent.headers["Location"] == (
        f"https://shop.example/thanks?cart=7&payment_intent={payment.id}"
        f"&payment_intent_client_secret={payment.client_secret}&redirect_status=succeeded#top"
    )
    paid = demo.client.v1.payment_intents.retrieve(payment.id)
    assert (paid.status, paid.next_action) == ("succeeded", None)
    assert paid.amount_received == payment.amount
    assert len(demo.client.v1.charges.list({"payment_intent": payment.id}).data) == 1
    # A second click changes nothing.
    assert answer(payment, "refuse").headers["Location"] == sent.headers["Location"]
    assert demo.client.v1.payment_intents.retrieve(payment.id).to_dict() == paid.to_dict()


def test_a_refused_payment_can_be_paid_with_another_card(demo: Demo) -> None:
    payment = begin(demo)
    assert "redirect_status=failed" in answer(payment, "refuse").headers["Location"]
    failed = demo.client.v1.payment_intents.retrieve(payment.id)
    assert failed.status == "requires_payment_method"
    assert failed.last_payment_error.code == "payment_intent_authentication_failure"
    paid = demo.client.v1.payment_intents.confirm(payment.id, {"payment_method": "pm_card_visa"})
    assert paid.status == "succeeded"


def test_an_issuer_can_decline_after_the_authentication(demo: Demo) -> None:
    payment = begin(demo, "pm_card_threeDSecureRequiredChargeDeclined")
    assert "redirect_status=failed" in answer(payment, "approve").headers["Location"]
    failed = demo.client.v1.payment_intents.retrieve(payment.id)
    assert failed.last_payment_error.code == "card_declined"


def test_a_waiting_payment_can_be_canceled(demo: Demo) -> None:
    payment = begin(demo, capture_method="manual")
    assert demo.client.v1.payment_intents.cancel(payment.id).status == "canceled"
    assert "redirect_status=failed" in answer(payment, "approve").headers.get(
        "Location", "redirect_status=failed"
    )
    assert demo.client.v1.payment_intents.retrieve(payment.id).amount_received == 0


@pytest.mark.parametrize("absence", [{"off_session": True}, {"error_on_requires_action": True}])
def test_an_absent_cardholder_cannot_be_asked(demo: Demo, absence: dict[str, bool]) -> None:
    with pytest.raises(stripe.CardError) as caught:
        demo.client.v1.payment_intents.create(
            {
                "amount": next_amount(),
                "currency": "usd",
                "payment_method": "pm_card_authenticationRequired",
                "confirm": True,
                **absence,
            }
        )
    assert caught.value.code == "authentication_required"
    assert caught.value.error.payment_intent.status == "requires_payment_method"


def test_a_merchant_charges_a_stored_card_that_was_set_up(demo: Demo) -> None:
    customer = demo.client.v1.customers.create({"name": "Ada"})
    card = demo.client.v1.payment_methods.attach(
        "pm_card_authenticationRequiredSetupForOffSession", {"customer": customer.id}
    )
    payment = demo.client.v1.payment_intents.create(
        {
            "amount": next_amount(),
            "currency": "usd",
            "customer": customer.id,
            "payment_method": card.id,
            "confirm": True,
            "off_session": True,
        }
    )
    assert payment.status == "succeeded"


def test_an_address_without_its_secret_shows_nothing(demo: Demo) -> None:
    payment = begin(demo)
    url = payment.next_action.redirect_to_url.url
    # The card's last digits are what the right address shows.
    assert "3220" in requests.get(url, timeout=10).text
    for wrong in [url[:-1] + ("a" if url[-1] != "a" else "b"), url[:-3], url + "x"]:
        assert answer(payment, "approve", wrong).status_code == 404
        page = requests.get(wrong, timeout=10)
        assert page.status_code == 404
        assert [it for it in (payment.id, "3220", "Approve") if it in page.text] == []
    assert demo.client.v1.payment_intents.retrieve(payment.id).status == "requires_action"


def test_the_page_comes_from_the_address_that_the_shop_used(demo: Demo) -> None:
    answer = demo.send(
        "POST",
        "/v1/payment_intents",
        "amount=500&currency=usd&confirm=true&payment_method=pm_card_threeDSecure2Required",
        headers={"Host": "pay.shop.example", "X-Forwarded-Proto": "https"},
    )
    url = answer.json["next_action"]["redirect_to_url"]["url"]
    assert url.startswith("https://pay.shop.example/3ds/acct_")


def test_with_manual_confirmation_the_server_confirms_after_the_challenge(demo: Demo) -> None:
    payment = begin(demo, confirmation_method="manual")
    assert "redirect_status=succeeded" in answer(payment, "approve").headers["Location"]
    intents = demo.client.v1.payment_intents
    passed = intents.retrieve(payment.id)
    assert (passed.status, passed.confirmation_method) == ("requires_confirmation", "manual")
    assert (passed.latest_charge, passed.next_action) == (None, None)
    paid = intents.confirm(payment.id, {"expand": ["latest_charge"]})
    assert paid.status == "succeeded"
    shown = paid.latest_charge.payment_method_details.card.three_d_secure
    assert (shown.result, shown.electronic_commerce_indicator) == ("authenticated", "05")


def test_a_shop_requests_a_challenge_when_it_creates_the_payment(demo: Demo) -> None:
    intents = demo.client.v1.payment_intents
    options = {"card": {"request_three_d_secure": "any"}}
    terms = {"amount": next_amount(), "currency": "usd", "payment_method": "pm_card_visa"}
    created = intents.create({**terms, "payment_method_options": options})
    with pytest.raises(stripe.InvalidRequestError, match="needs the cardholder"):
        intents.confirm(created.id, {"off_session": True})
    assert answer(intents.confirm(created.id), "approve").status_code == 200
    assert intents.retrieve(created.id).status == "succeeded"


def test_the_issuer_gets_the_result_of_another_provider(demo: Demo) -> None:
    result = {
        "version": "2.1.0",
        "cryptogram": "M6Ih3hbTQLCj7nYVfWxPzkgUqAo=",
        "transaction_id": "5a1c7e0b-9d42-4f6e-8b3a-c1d2e3f4a5b6",
        "electronic_commerce_indicator": "06",
    }
    confirmation = {
        "payment_method": "pm_card_threeDSecure2Required",
        "payment_method_options": {"card": {"three_d_secure": result}},
        "confirm": True,
    }
    assert demo.client.v1.setup_intents.create(confirmation).status == "succeeded"
    terms = {"amount": next_amount(), "currency": "usd", "expand": ["latest_charge"]}
    paid = demo.client.v1.payment_intents.create({**terms, **confirmation})
    shown = paid.latest_charge.payment_method_details.card.three_d_secure
    assert (paid.status, shown.version) == ("succeeded", "2.1.0")
    assert shown.result == "attempt_acknowledged"


def test_a_processors_page_needs_a_link_that_has_one(demo: Demo) -> None:
    terms = {"amount": next_amount(), "currency": "usd", "confirm": True, "return_url": RETURN}
    with pytest.raises(stripe.InvalidRequestError, match="has a payment page"):
        demo.client.v1.payment_intents.create(
            {**terms, "payment_method_data": {"type": "processor_page"}}
        )
