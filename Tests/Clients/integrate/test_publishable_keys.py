"""Publishable keys: what a browser can do with one, and what a stranger cannot."""

import re
from typing import Any

import pytest
import requests
import stripe
from support import cards, checkout, wire
from support.amounts import next_amount
from support.demo import Demo, run
from support.money import Merchant, operate

ROBOT = "10," * 15 + "10;"
HIDDEN = re.compile(r'"(metadata|customer|latest_charge|charges?|review|fingerprint|outcome)":')
TRYTON = {
    "payment_method_redisplay": "enabled",
    "payment_method_remove": "enabled",
    "payment_method_save": "enabled",
    "payment_method_save_usage": "on_session",
}


class Shop(Merchant):
    """A merchant with a publishable key."""

    def __init__(self, demo: Demo):
        super().__init__(demo)
        self.publishable = operate(demo, "keys", "create", self.id, "--publishable")
        self.browser = browser_of(demo, self.publishable["publishable_key"])

    def intent(self, **changes: Any) -> stripe.PaymentIntent:
        terms = {"amount": next_amount(), "currency": "usd", "metadata": {"order": "7"}}
        return self.v1.payment_intents.create({**terms, **changes})

    def confirm(
        self, intent: Any, number: str | None = cards.VISA, key: str = "", **more: Any
    ) -> Any:
        service = getattr(self.browser, f"{intent.object}s")
        card = (
            {"payment_method_data": {"type": "card", "card": cards.card(number)}} if number else {}
        )
        parameters = {"client_secret": intent.client_secret, **card, **more}
        return service.confirm(intent.id, parameters, {"idempotency_key": key} if key else {})

    def ask(self, method: str, target: str, **parameters: str) -> wire.Answer:
        key = {"Authorization": f"Bearer {self.publishable['publishable_key']}"}
        if method == "GET":
            return self.demo.send(
                method, f"{target}?{wire.encode(parameters).decode()}", headers=key
            )
        return self.demo.send(method, target, parameters, headers=key)

    def customer_session(self, customer: str, **features: Any) -> str:
        components = {"payment_element": {"enabled": True, "features": features}}
        made = self.v1.customer_sessions.create({"customer": customer, "components": components})
        assert made.expires_at - made.created == 1800
        return made.client_secret


def browser_of(demo: Demo, key: str) -> Any:
    return stripe.StripeClient(key, base_addresses={"api": demo.base}, max_network_retries=0).v1


@pytest.fixture(scope="module")
def shop(own_demo: Demo) -> Shop:
    return Shop(own_demo)


@pytest.fixture(scope="module")
def other(own_demo: Demo) -> Shop:
    return Shop(own_demo)


def refusal(call: Any, *arguments: Any, **named: Any) -> tuple[int, str | None, str | None]:
    with pytest.raises(stripe.StripeError) as caught:
        call(*arguments, **named)
    assert not HIDDEN.search(caught.value.http_body)
    error = caught.value.json_body["error"]
    return caught.value.http_status, error.get("code"), error.get("param")


def test_a_browser_pays_and_sees_only_public_members(shop: Shop) -> None:
    customer = shop.v1.customers.create().id
    intent = shop.intent(customer=customer)
    shipping = {"name": "Ada", "address": {"line1": "1 Main St"}}
    changes = {"receipt_email": "ada@example.com", "setup_future_usage": "on_session"}
    paid = shop.confirm(intent, shipping=shipping, expand=["payment_method"], **changes)
    assert (paid.status, paid.payment_method.card.last4) == ("succeeded", "4242")
    read = shop.browser.payment_intents.retrieve(intent.id, {"client_secret": intent.client_secret})
    assert not HIDDEN.search(paid.last_response.body + read.last_response.body)
    whole = shop.v1.payment_intents.retrieve(intent.id, {"expand": ["payment_method"]})
    assert (whole.receipt_email, whole.shipping.name) == ("ada@example.com", "Ada")
    assert (whole.payment_method.customer, whole.metadata["order"]) == (customer, "7")
    events = shop.v1.events.list({"type": "payment_intent.succeeded", "limit": 1})
    assert events.data[0].data.object.receipt_email == "ada@example.com"


def test_the_script_costs_a_payment_no_further_commit(shop: Shop) -> None:
    customer = shop.v1.customers.create().id

    def by_server() -> None:
        card = {"type": "card", "card": cards.card()}
        shop.v1.payment_intents.confirm(shop.intent().id, {"payment_method_data": card})

    def by_browser() -> None:
        intent = shop.intent(customer=customer)
        secrets = {
            "client_secret": intent.client_secret,
            "customer_session_client_secret": shop.customer_session(customer, **TRYTON),
        }
        assert shop.ask("GET", "/v1/elements/sessions", **secrets).status == 200
        shop.confirm(intent, receipt_email="ada@example.com", rhythm=ROBOT)
        shop.browser.payment_intents.retrieve(intent.id, {"client_secret": intent.client_secret})

    def commits(pay: Any) -> float:
        before = shop.demo.metric("sunny_proposals_total")
        pay()
        return shop.demo.metric("sunny_proposals_total") - before

    # The least of several, as the node also commits by itself.
    server, browser = (min(commits(pay) for _ in range(5)) for pay in (by_server, by_browser))
    assert browser == server == 3


def test_a_token_or_a_method_pays_and_brings_its_signals(shop: Shop) -> None:
    method = shop.browser.payment_methods.create(
        {"type": "card", "card": cards.card(), "rhythm": ROBOT}
    )
    token = shop.browser.tokens.create({"card": cards.card()})
    assert not HIDDEN.search(method.last_response.body + token.last_response.body)
    data = {"type": "card", "card": {"token": token.id}}
    for paid in [
        shop.intent(payment_method=method.id, confirm=True),
        shop.confirm(shop.intent(), None, payment_method_data=data, rhythm=ROBOT),
    ]:
        assert paid.status == "succeeded"
        story = run("payments", "explain", paid.id, "--dir", shop.demo.folder).stdout
        assert "robot_likeness=100" in story


def test_a_browser_gets_no_advice_about_a_stolen_card(own_demo: Demo) -> None:
    shop = Shop(own_demo)
    intent = shop.intent()
    own_demo.control("decline 43 count 1")
    with pytest.raises(stripe.CardError) as caught:
        shop.confirm(intent)
    assert "advice_code" not in caught.value.http_body
    failure = shop.v1.payment_intents.retrieve(intent.id).last_payment_error
    assert failure.advice_code == "do_not_try_again"


def test_rules_see_the_address_and_a_blocked_card_learns_nothing(own_demo: Demo) -> None:
    shop = Shop(own_demo)
    operate(own_demo, "rules", "add", "Block if :ip_address: = '127.0.0.1'", "--key", shop.key)
    intent = shop.intent()
    with pytest.raises(stripe.CardError) as caught:
        shop.confirm(intent)
    error = caught.value.error
    assert error.decline_code == error.payment_intent.last_payment_error.decline_code
    assert error.decline_code == "generic_decline" and not HIDDEN.search(caught.value.http_body)
    assert (
        shop.v1.payment_intents.retrieve(intent.id).last_payment_error.decline_code == "fraudulent"
    )


@pytest.mark.parametrize("kind", ["payment_intents", "setup_intents"])
def test_a_challenge_is_given_up_or_passed(shop: Shop, kind: str) -> None:
    intent = shop.intent() if kind == "payment_intents" else shop.v1.setup_intents.create()
    secret = {"client_secret": intent.client_secret}
    assert shop.confirm(intent, checkout.ASKS_CARDHOLDER).status == "requires_action"
    closed = shop.ask("POST", f"/v1/{kind}/{intent.id}/source_cancel", **secret)
    assert closed.json["status"] == "requires_payment_method"
    url = shop.confirm(intent, checkout.ASKS_CARDHOLDER).next_action.redirect_to_url.url
    requests.post(url, data={"answer": "approve"}, allow_redirects=False, timeout=30)
    assert getattr(shop.browser, kind).retrieve(intent.id, secret).status == "succeeded"


def test_every_other_call_is_refused_by_name(shop: Shop) -> None:
    intent = shop.intent()
    for method, target in [
        ("GET", "/v1/payment_intents"),
        ("GET", "/v1/customers"),
        ("GET", "/v1/publishable_keys"),
        ("POST", "/v1/refunds"),
        ("POST", "/v1/customer_sessions"),
        ("POST", "/v1/files"),
        ("POST", f"/v1/payment_intents/{intent.id}"),
        ("POST", f"/v1/payment_intents/{intent.id}/capture"),
    ]:
        answer = shop.ask(method, target, client_secret=intent.client_secret)
        assert (answer.status, answer.error["code"]) == (403, "secret_key_required")
        assert f"{method} {target.replace(intent.id, ':id')}" in answer.error["message"]
    assert shop.ask("GET", "/v1/payment_intents/search", query="amount>1").status == 403
    for name, value in {
        "amount": 50,
        "customer": "cus_1",
        "metadata": {"a": "b"},
        "off_session": True,
        "radar_options": {"ip_address": "192.0.2.1"},
        "payment_method_options": {"card": {"request_three_d_secure": "any"}},
        "expand": ["customer"],
        "return_url": "javascript://%0Aalert(1)",
    }.items():
        assert refusal(shop.confirm, intent, **{name: value})[::2] == (400, name)
    large = {
        "type": "card",
        "card": cards.card(),
        "metadata": dict.fromkeys("abcdefghi", "x" * 500),
    }
    assert refusal(shop.browser.payment_methods.create, large)[0] == 400
    assert shop.v1.payment_intents.retrieve(intent.id) == intent


def test_only_its_own_client_secret_opens_an_intent(shop: Shop, other: Shop) -> None:
    for make, kind in [
        (shop.intent, "payment_intent"),
        (shop.v1.setup_intents.create, "setup_intent"),
    ]:
        intent, second = make(), make()
        assert refusal(other.confirm, intent) == (404, "resource_missing", "intent")
        wrong = (400, f"{kind}_invalid_parameter", "client_secret")
        assert refusal(shop.confirm, intent, client_secret=second.client_secret) == wrong
        retrieve = getattr(shop.browser, f"{kind}s").retrieve
        assert refusal(retrieve, intent.id) == (400, "parameter_missing", "client_secret")
        assert refusal(retrieve, intent.id, {"client_secret": f"{intent.id}_secret_"}) == wrong
        facts = other.ask("GET", "/v1/elements/sessions", client_secret=intent.client_secret)
        assert facts.status == 404


def test_some_intents_stay_the_servers(shop: Shop) -> None:
    manual = shop.intent(confirmation_method="manual")
    assert refusal(shop.confirm, manual)[::2] == (400, "confirmation_method")
    saving = shop.intent(setup_future_usage="off_session")
    assert refusal(shop.confirm, saving, setup_future_usage="")[::2] == (400, "setup_future_usage")
    session = checkout.new_session(shop.v1, 1500)
    assert shop.ask("GET", f"/v1/payment_pages/{session.id}").json["url"] == session.url
    checkout.send_form(session.url, checkout.DECLINED)
    tried = shop.v1.checkout.sessions.retrieve(session.id, {"expand": ["payment_intent"]})
    assert refusal(shop.confirm, tried.payment_intent)[::2] == (400, "intent")
    shop.v1.checkout.sessions.expire(session.id)
    assert shop.ask("GET", f"/v1/payment_pages/{session.id}").status == 400


def test_a_stored_answer_goes_only_to_its_own_intent(shop: Shop) -> None:
    first, second = shop.intent(), shop.intent()
    paid, again = (shop.confirm(first, key="order-1") for _ in range(2))
    assert again == paid and again.last_response.headers["Idempotent-Replayed"] == "true"
    assert shop.confirm(second, key="order-1").id == second.id
    card, key = {"type": "card", "card": cards.card()}, {"idempotency_key": "order-1"}
    callers = [shop.browser, shop.v1, shop.browser]
    assert len({caller.payment_methods.create(card, key).id for caller in callers}) == 3


def test_a_customer_session_shows_and_removes_only_its_customers_cards(
    shop: Shop, other: Shop
) -> None:
    ada, bob = (shop.v1.customers.create({"source": "tok_visa"}) for _ in range(2))
    own, foreign = (it.invoice_settings.default_payment_method for it in (ada, bob))
    name, secret = "customer_session_client_secret", shop.customer_session(ada.id, **TRYTON)
    facts = shop.ask("GET", "/v1/elements/sessions", **{name: secret})
    assert (facts.json["merchant_name"], facts.json["processor_page"]) == ("Shop", False)
    assert [card["id"] for card in facts.json["customer_session"]["payment_methods"]] == [own]
    assert not HIDDEN.search(facts.body.decode())
    for asker, sent in [
        (other, {name: secret}),
        (shop, {name: secret.replace(ada.id[4:], bob.id[4:])}),
        (shop, {name: "cuss_secret_"}),
        (shop, {name: secret, "client_secret": shop.intent(customer=bob.id).client_secret}),
    ]:
        assert asker.ask("GET", "/v1/elements/sessions", **sent).error["param"] == name

    for intent in (shop.intent(), shop.intent(customer=ada.id), shop.v1.setup_intents.create()):
        missing = (400, "resource_missing", "payment_method")
        assert refusal(shop.confirm, intent, None, payment_method=foreign) == missing
    assert (
        shop.confirm(shop.intent(customer=ada.id), None, payment_method=own).status == "succeeded"
    )

    bare = {name: shop.customer_session(ada.id)}
    facts = shop.ask("GET", "/v1/elements/sessions", **bare)
    assert facts.json["customer_session"]["payment_methods"] == []
    for card, sent, status in [
        (own, {}, 400),
        (own, bare, 400),
        (foreign, {name: secret}, 404),
        (own, {name: secret}, 200),
    ]:
        assert shop.ask("POST", f"/v1/payment_methods/{card}/detach", **sent).status == status
    assert shop.v1.payment_methods.retrieve(own).customer is None
    table = {"customer": ada.id, "components": {"pricing_table": {"enabled": True}}}
    assert refusal(shop.v1.customer_sessions.create, table)[2] == "components[pricing_table]"


def test_cards_and_declines_are_bounded(own_demo: Demo) -> None:
    shop, limited = Shop(own_demo), (429, "rate_limit", None)
    intent = shop.intent()
    for _ in range(10):
        assert refusal(shop.confirm, intent, checkout.DECLINED)[0] == 402
    assert refusal(shop.confirm, intent) == limited
    card = {"type": "card", **cards.flat_card()}
    statuses = [shop.ask("POST", "/v1/payment_methods", **card).status for _ in range(301)]
    assert statuses == [200] * 300 + [429]
    assert shop.confirm(shop.intent()).status == "succeeded"

    strict = Shop(own_demo)
    operate(own_demo, "merchants", "update", strict.id, "--address-declines", 1)
    assert refusal(strict.confirm, strict.intent(), checkout.DECLINED)[0] == 402
    assert refusal(strict.confirm, strict.intent()) == limited
    assert strict.intent(payment_method="pm_card_visa", confirm=True).status == "succeeded"


def test_keys_are_listed_rolled_and_bound_to_their_mode(own_demo: Demo) -> None:
    shop, token = Shop(own_demo), {"card": cards.card()}
    old = shop.publishable
    assert shop.browser.tokens.create(token).livemode is False
    new = operate(own_demo, "keys", "roll", shop.id, old["number"], "--keep", "0s")[
        "publishable_key"
    ]
    live = operate(own_demo, "keys", "create", shop.id, "--publishable", "--live")[
        "publishable_key"
    ]
    assert refusal(shop.browser.tokens.create, token)[:2] == (401, "api_key_expired")
    assert refusal(browser_of(own_demo, new[:-1] + "_").tokens.create, token)[0] == 401
    assert refusal(browser_of(own_demo, live).tokens.create, token)[:2] == (402, "card_declined")
    assert new in run("keys", "list", shop.id, "--dir", own_demo.folder).stdout
    of_file = own_demo.description["publishable_key"]
    for secret, key in [(shop.key, new), (own_demo.key, of_file)]:
        headers = {"Authorization": f"Bearer {secret}"}
        listed = own_demo.send("GET", "/v1/publishable_keys", headers=headers).json["data"]
        assert [it["key"] for it in listed] == [key]
        assert browser_of(own_demo, key).tokens.create(token).card.last4 == "4242"
