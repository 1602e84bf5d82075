"""Regional methods in the merchants' API. Answers are held to its document and the SDK's types."""

import json
import re
import time
from typing import Any
from urllib.parse import urlencode

import pytest
import stripe
from support.checkout import fetch
from support.demo import Demo
from support.memory import find_in_memory
from support.money import Merchant, operate
from support.openapi import (
    PAY,
    Caller,
    pairs,
    served,  # noqa: F401
)
from support.regional_methods import ACCEPTED, DISPUTES, METHODS, ONLINE, data, sale, terms
from support.shown_ids import ShownIds
from support.waiting import eventually

CONFIRM, UPDATE = f"{PAY}/{{id}}/confirm", f"{PAY}/{{id}}"
METHOD, SETUP = "POST /v1/payment_methods", "POST /v1/setup_intents"
LACKS_FUNDS, WAITS = "AT981904300002222227", "NL91ABNA0417164300"
NUMBERS = re.compile("0234573201|39053344705|390.533|712345678|0417164300")


class Shop(Merchant):
    """A new merchant, which has no method switched on."""

    def __call__(self, route: str, *ids: str, **parameters: Any) -> Any:
        headers = {"Authorization": f"Bearer {self.key}"}
        answer = Caller(self.demo)(route, *ids, headers=headers, **parameters)
        assert not NUMBERS.search(json.dumps(answer))
        return answer

    def refused(self, route: str, *ids: str, **parameters: Any) -> str:
        return self(route, *ids, status=400, **parameters)["error"]["message"]

    def read(self, payment: Any) -> Any:
        paths = ["latest_charge", "payment_method"]
        return self("GET /v1/payment_intents/{id}", payment["id"], expand=paths)

    def awaited(self, payment: Any, status: str = "succeeded") -> Any:
        eventually(lambda: self.read(payment)["status"] == status, what=status)
        return self.read(payment)

    def mandate(self, payment: Any) -> Any:
        details = self.read(payment)["latest_charge"]["payment_method_details"]
        return self("GET /v1/mandates/{id}", details["sepa_debit"]["mandate"])

    def told(self, about: str) -> list[str]:
        events = self("GET /v1/events", limit=25)["data"][::-1]
        return [it["type"] for it in events if it["data"]["object"].get("id") == about]


@pytest.fixture(scope="module")
def own_demo(regional_demo: Demo) -> Demo:
    return regional_demo


@pytest.fixture(scope="module")
def shop(own_demo: Demo) -> Shop:
    return Shop(own_demo)


def again(method: str, customer: str) -> Any:
    stored = {"payment_method": method, "customer": customer}
    return terms("sepa_debit", confirm=True, off_session=True, **stored)


def play(payment: Any, act: str) -> None:
    """Follows the intent's address to the page of the simulated payer."""
    action = payment.get("prompt") or payment["next_action"][payment["next_action"]["type"]]
    if not (url := action.get("url")):
        page = fetch(action["hosted_instructions_url"])
        url = (
            page.headers.get("location")
            or re.findall(r'http[^"]+/payer/\w+', page.body.decode())[0]
        )
    assert fetch(url, {"act": act}).status < 400


@pytest.mark.parametrize("kind", METHODS)
def test_a_method_pays_and_is_refunded(shop: Shop, kind: str) -> None:
    payment, action = shop(PAY, **sale(kind)), METHODS[kind][1]
    waiting = "requires_action" if action else "processing"
    assert (payment["status"], (payment["next_action"] or {}).get("type")) == (waiting, action)
    assert payment["payment_method_types"] == list(payment["payment_method_options"]) == [kind]
    for url in re.findall(r'"image_url_\w+": "(.+?)"', json.dumps(payment)):
        assert fetch(url).headers["content-type"].startswith("image/")
    if kind != "sepa_debit":
        play(payment, "pay")
    charge = shop.awaited(payment)["latest_charge"]
    assert (charge["amount_captured"], charge["payment_method_details"]["type"]) == (2500, kind)
    refund = shop("POST /v1/refunds", payment_intent=payment["id"], amount=1000)
    assert refund["destination_details"]["type"] == kind
    ids = ShownIds()
    ids.note([payment, charge, refund])
    assert ("mandate" in ids.retrieve_all(shop.demo, shop.key)) == (kind == "sepa_debit")
    steps = ["created", waiting, "succeeded"]
    assert shop.told(payment["id"]) == [f"payment_intent.{it}" for it in steps]
    assert shop.told(charge["id"])[0] == ("charge.succeeded" if action else "charge.pending")
    found = shop.v1.charges.search({"query": "payment_method_details.card.last4:null"})
    assert found.data[0].id == charge["id"]


def test_a_second_payment_shows_as_a_surplus(shop: Shop) -> None:
    payment = shop(PAY, **sale("pix"))
    play(payment, "pay_twice")

    def shown() -> list[tuple[int, str, str]]:
        found = shop.read(payment).get("surpluses", [])
        return [(it["amount"], it["reason"], it["status"]) for it in found]

    eventually(lambda: shown() == [(2500, "second", "returned")])
    assert shop.read(payment)["amount_received"] == 2500


def test_a_pix_has_the_time_that_its_merchant_gives(shop: Shop) -> None:
    options = {"pix": {"expires_after_seconds": 600}}
    payment = shop(PAY, **terms("pix"))["id"]
    shop(UPDATE, payment, payment_method_options=options)
    shown = shop(CONFIRM, payment, payment_method=shop(METHOD, type="pix")["id"])
    assert 600 <= shown["next_action"]["pix_display_qr_code"]["expires_at"] - shown["created"] < 660
    assert "requires_action" in shop.refused(CONFIRM, payment, payment_method_data=data("pix"))
    assert shop(f"{PAY}/{{id}}/cancel", payment)["next_action"] is None


def test_failures_speak_of_no_card(shop: Shop) -> None:
    expiring = sale("pix")
    expiring["payment_method_data"]["billing_details"]["email"] = "expire_immediately@example.com"
    payments = [shop(PAY, **it) for it in (sale("mobile_money"), sale("ideal"), expiring)]
    for payment in payments[:2]:
        play(payment, "decline")
    for payment in payments:
        failed = shop.awaited(payment, "requires_payment_method")
        error = failed["last_payment_error"]
        assert "card" not in error["message"] + error["code"]
        assert error.get("charge") == (failed["latest_charge"] or {}).get("id")
    assert error["code"] == "payment_intent_payment_attempt_expired"


def test_automatic_methods_are_those_that_are_on_and_fit(own_demo: Demo) -> None:
    v1 = Merchant(own_demo).v1

    def offered(**changes: Any) -> str:
        payment = v1.payment_intents.create({"amount": 2500, "currency": "eur", **changes})
        return " ".join(payment.payment_method_types)

    assert offered() == "card"
    assert offered(allowed_payment_method_types=["pix", "alipay"]) == "alipay"
    with pytest.raises(stripe.InvalidRequestError, match="pix does not support the currency eur"):
        offered(allowed_payment_method_types=["pix"])
    switches = {it: {"display_preference": {"preference": "on"}} for it in list(METHODS)[:3]}
    configuration = v1.payment_method_configurations.list().data[0].id
    v1.payment_method_configurations.update(configuration, switches)
    assert (
        offered() == offered(payment_method_configuration=configuration) == "card sepa_debit ideal"
    )
    assert offered(capture_method="manual") == offered(currency="usd") == "card"
    assert offered(allowed_payment_method_types=["card"]) == "card"
    assert offered(setup_future_usage="off_session") == "card sepa_debit"
    never = {"enabled": True, "allow_redirects": "never"}
    assert offered(automatic_payment_methods=never) == "card sepa_debit"
    assert v1.setup_intents.create().payment_method_types == ["card", "sepa_debit"]
    payment = v1.payment_intents.create({"amount": 2500, "currency": "usd"}).id
    for change, expected in (
        ({"currency": "brl"}, ["card", "pix"]),
        ({"payment_method_types": ["card"]}, ["card"]),
        ({"currency": "eur"}, ["card"]),
    ):
        assert v1.payment_intents.update(payment, change).payment_method_types == expected


def test_a_method_that_does_not_fit_is_refused_by_name(shop: Shop) -> None:
    for kind, changes, words in (
        ("upi", {"amount": 10_000_001}, "upi takes amounts from"),
        ("mobile_money", {"currency": "ghs"}, "currency of the phone's country"),
        ("pix", {"payment_method_types": ["card"]}, "pix is not among"),
        ("pix", {"off_session": True}, "pix needs an action"),
        ("sepa_debit", {"mandate_data": {}}, "needs a mandate"),
        ("ideal", {"return_url": {}}, "return_url"),
    ):
        assert words in shop.refused(PAY, **{**sale(kind), **changes})
    payment = shop(PAY, **terms("pix"))["id"]
    assert "card is not among" in shop.refused(CONFIRM, payment, payment_method="pm_card_visa")
    assert "currency usd" in shop.refused(UPDATE, payment, currency="usd")
    pix = shop(METHOD, type="pix")["id"]
    assert "cannot be saved" in shop.refused("POST /v1/customers", payment_method=pix)
    assert "cannot be saved" in shop.refused(SETUP, payment_method_types=["pix"])
    assert "is not among" in shop.refused(SETUP, payment_method=pix, confirm=True)


def test_a_card_number_in_a_browsers_user_agent_is_masked(own_demo: Demo) -> None:
    v1 = own_demo.client.v1
    payment = v1.payment_intents.create(terms("sepa_debit"))
    headers = {
        "Authorization": f"Bearer {own_demo.description['publishable_key']}",
        "User-Agent": "Lynx 4242 4242 4242 4242 (X11)",
    }
    acceptance = {"type": "online", "online": {"infer_from_client": True}}
    form = {
        "client_secret": payment.client_secret,
        "payment_method_data": data("sepa_debit"),
        "mandate_data": {"customer_acceptance": acceptance},
    }
    path = f"/v1/payment_intents/{payment.id}/confirm"
    assert own_demo.send("POST", path, urlencode(pairs(form)), headers=headers).status == 200
    [charge] = eventually(lambda: v1.charges.list({"payment_intent": payment.id}).data)
    mandate = v1.mandates.retrieve(charge.payment_method_details.sepa_debit.mandate)
    assert mandate.customer_acceptance.online.user_agent == "Lynx (hidden) (X11)"


def test_a_mandate_for_one_debit_ends_with_it(shop: Shop) -> None:
    payment = shop(PAY, **sale("sepa_debit"))
    mandate = shop.mandate(shop.awaited(payment))
    assert (mandate["status"], mandate["single_use"]["amount"]) == ("inactive", 2500)
    assert mandate["customer_acceptance"]["online"] == ONLINE
    assert shop.told(mandate["id"]) == ["mandate.updated"]
    second = terms("sepa_debit", confirm=True, payment_method=payment["payment_method"])
    assert "active mandate" in shop.refused(PAY, **second, **ACCEPTED)
    with pytest.raises(stripe.InvalidRequestError, match="No such mandate"):
        shop.demo.client.v1.mandates.retrieve(mandate["id"])


@pytest.mark.parametrize("is_stored", [False, True])
def test_an_account_is_set_up_debited_and_detached(shop: Shop, is_stored: bool) -> None:
    customer = shop.v1.customers.create({"payment_method": "pm_card_visa"}).id
    options = {"sepa_debit": {"mandate_options": {"reference_prefix": "TEA-"}}}
    wanted = {"payment_method_types": ["sepa_debit"], "payment_method_options": options}
    setup = shop(SETUP, customer=customer, **wanted)["id"]
    account = {"payment_method_data": data("sepa_debit", WAITS)}
    if is_stored:
        account = {"payment_method": shop(METHOD, **data("sepa_debit", WAITS))["id"]}
    assert "needs a mandate" in shop.refused(f"{SETUP}/{{id}}/confirm", setup, **account)
    done = shop(f"{SETUP}/{{id}}/confirm", setup, **account, **ACCEPTED, expand=["mandate"])
    method, mandate = done["payment_method"], done["mandate"]
    assert (done["status"], mandate["status"], mandate["type"]) == (
        "succeeded",
        "active",
        "multi_use",
    )
    reference = mandate["payment_method_details"]["sepa_debit"]["reference"]
    assert re.fullmatch("TEA-[0-9A-Z]{16}", reference)
    for kind in ("card", "sepa_debit"):
        page = shop.v1.payment_methods.list({"customer": customer, "type": kind, "limit": 1})
        assert ([it.type for it in page.data], page.has_more) == ([kind], False)
    payment = shop(PAY, **again(method, customer), mandate=mandate["id"])
    assert shop.read(payment)["latest_charge"]["status"] == "pending"
    assert shop.mandate(payment) == mandate
    shop.v1.payment_methods.detach(method)
    assert shop.v1.mandates.retrieve(mandate["id"]).status == "inactive"
    assert shop.told(mandate["id"]) == ["mandate.updated"]
    assert "detached" in shop.refused(PAY, **again(method, customer))


def test_a_dispute_ends_a_mandate_and_a_lack_of_funds_does_not(shop: Shop) -> None:
    customer = shop.v1.customers.create().id
    kept = {"customer": customer, "setup_future_usage": "off_session"}
    poor, disputed = (shop(PAY, **sale("sepa_debit", it, **kept)) for it in (LACKS_FUNDS, DISPUTES))
    assert len(shop.v1.customers.payment_methods.list(customer).data) == 2
    error = shop.awaited(poor, "requires_payment_method")["last_payment_error"]
    assert (error["code"], shop.mandate(poor)["status"]) == ("insufficient_funds", "active")
    [dispute] = eventually(lambda: shop("GET /v1/disputes", payment_intent=disputed["id"])["data"])
    assert (dispute["status"], shop.mandate(disputed)["status"]) == ("lost", "inactive")
    assert "active mandate" in shop.refused(PAY, **again(disputed["payment_method"], customer))
    shop.v1.customers.delete(customer)
    assert shop.mandate(poor)["status"] == "inactive"


def test_an_account_is_erased_with_its_mandate(own_demo: Demo) -> None:
    shop = Shop(own_demo)
    customer = shop.v1.customers.create().id
    wanted = {"customer": customer, "allowed_payment_method_types": ["pix", "sepa_debit"]}
    setup = shop(SETUP, confirm=True, payment_method_data=data("sepa_debit"), **wanted, **ACCEPTED)
    payment = shop.awaited(shop(PAY, **again(setup["payment_method"], customer)))
    personal = ["Zoë", *ONLINE.values(), payment["payment_method"]["sepa_debit"]["fingerprint"]]

    def found() -> list[str]:
        text = str([shop("GET /v1/events", limit=100), shop.mandate(payment), shop.read(payment)])
        return [it for it in personal if it in text]

    assert found() == personal
    assert operate(own_demo, "vault", "erase", customer)["cards"] == 1
    assert (found(), shop.mandate(payment)["status"]) == ([], "inactive")


def test_numbers_leave_the_memory_of_the_node(shop: Shop) -> None:
    iban, phone, tax_id = "BE68539007547034", "798761234", "52998224725"
    payments = [sale("sepa_debit", iban), sale("mobile_money"), sale("pix")]
    payments[1]["payment_method_data"]["mobile_money"]["phone"] = phone
    payments[2]["payment_method_data"]["billing_details"]["tax_id"] = tax_id
    for payment in payments:
        shop(PAY, **payment)

    def are_gone() -> bool:
        forms = {it: it.encode() for it in (iban, phone, tax_id)}
        assert find_in_memory(shop.demo.node["pid"], forms) == []
        return True

    eventually(are_gone)


def test_rules_about_cards_leave_other_methods_alone(own_demo: Demo) -> None:
    shop = Shop(own_demo)
    for rule in (
        "Request 3D Secure if :currency: = 'brl'",
        "Block if not :has_cvc: or :cvc_check: != 'pass' or :is_3d_secure:",
        "Block if :payment_method_type: = 'upi'",
    ):
        shop("POST /v1/radar/rules", rule=rule)
    assert shop(PAY, **sale("pix"))["next_action"]["type"] == "pix_display_qr_code"
    blocked = shop(PAY, status=402, **sale("upi"))["error"]["charge"]
    assert shop("GET /v1/charges/{id}", blocked)["outcome"]["type"] == "blocked"


def test_a_retry_gets_its_answer_after_the_time_of_its_pix(shop: Shop) -> None:
    end = int(time.time()) + 1
    sale = {**terms("pix"), "payment_method_options": {"pix": {"expires_at": end}}}
    first = shop.v1.payment_intents.create(sale, {"idempotency_key": "late"})
    eventually(lambda: time.time() > end)
    assert shop.v1.payment_intents.create(sale, {"idempotency_key": "late"}).id == first.id
    assert "expires_at" in shop.refused(CONFIRM, first.id, payment_method_data=data("pix"))
