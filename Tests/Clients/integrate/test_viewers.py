"""Client secrets and cards reach only the viewers that have a right to them."""

import json
import re
from typing import Any

import pytest
from support import cards
from support.apps import App
from support.console import join
from support.demo import Demo
from support.hooks import hook_server
from support.money import Merchant, operate
from support.openapi import (
    served,  # noqa: F401
    validator,
)
from support.privacy import Privacy
from support.programs import ENDPOINTS, Program
from support.regional_methods import METHODS, sale
from support.waiting import eventually

CHALLENGED = "threeDSecure2Required"


@pytest.fixture(scope="module")
def own_demo(regional_demo: Demo) -> Demo:
    return regional_demo


@pytest.fixture
def shop(own_demo: Demo) -> Merchant:
    return Merchant(own_demo)


def restricted(shop: Merchant, access: str) -> Program:
    made = operate(shop.demo, "keys", "create", shop.id, "--access", access)
    return Program(shop.demo, made["secret_key"])


def test_no_member_leads_a_reader_to_a_client_secret(shop: Merchant) -> None:
    v1 = shop.v1
    payments = [v1.payment_intents.create(sale(it)) for it in METHODS if it != "sepa_debit"]
    payments += [
        shop.pay(900, CHALLENGED),
        shop.pay(900, CHALLENGED, return_url="https://s.example"),
    ]
    setup = v1.setup_intents.create({"confirm": True, "payment_method": f"pm_card_{CHALLENGED}"})
    assert all(it.next_action or it.prompt for it in [*payments, setup])
    targets = ["/v1/payment_intents", "/v1/setup_intents", "/v1/events?limit=100"]
    reader = restricted(shop, "payment_intents:read,setup_intents:read,events:read")
    support, developer = (join(shop.demo, shop.id, it) for it in ("support", "developer"))

    def of_console(person: Any) -> list[Any]:
        histories = [f"/payment_events/{it.id}" for it in payments]
        return [person.must("GET", it) for it in targets + histories]

    for answer in [reader.must("GET", it) for it in targets] + of_console(support):
        # A processor's page sends its visitor back with the secret.
        text = json.dumps(answer)
        assert '"client_secret": null' in text and "_secret_" not in text
        assert re.findall(r'"\w+": "[^"]*http://(?![^"]*/pay/receipts/)[^"]*"', text) == []
    assert all("_secret_" in json.dumps(it) for it in of_console(developer))
    for target in targets[:2]:
        validator(f"GET {target}", 200)[0].validate(reader.must("GET", target))

    events = restricted(shop, "events:read,setup_intents:write").must("GET", targets[2])
    assert setup.client_secret in json.dumps(events)
    assert not any(it.client_secret in json.dumps(events) for it in payments)
    keys = developer.must("GET", "/keys")["data"]
    assert [it["reads_client_secrets"] for it in keys] == [False] * len(keys)


def test_an_apps_endpoint_gets_secrets_only_while_the_app_may_confirm(shop: Merchant) -> None:
    app, owner = App(shop.demo, Merchant(shop.demo).id), join(shop.demo, shop.id)

    def connect(right: str) -> Program:
        scope = f"webhook_endpoints:write payment_intents:{right}"
        return Program(shop.demo, app.tokens(owner, scope=scope)["access_token"])

    with hook_server() as own, hook_server() as apps:
        form = {"enabled_events[]": "payment_intent.created"}
        Program(shop.demo, shop.key).must("POST", ENDPOINTS, form | {"url": own.url})
        connect("read").must("POST", ENDPOINTS, form | {"url": apps.url})
        first = shop.pay(900).client_secret
        eventually(lambda: own.received and apps.received)
        connect("write")
        second = shop.pay(900).client_secret
        eventually(lambda: len(own.received) == len(apps.received) == 2)
        shown = [
            [json.loads(body)["data"]["object"]["client_secret"] for _, body in it.received]
            for it in (own, apps)
        ]
    assert shown == [[first, second], [None, second]]


@pytest.mark.parametrize("kind", ["key", "token"])
def test_an_endpoint_is_no_way_to_events_that_its_caller_may_not_see(
    shop: Merchant, kind: str
) -> None:
    client = App(shop.demo, shop.id)

    def caller(*rights: str) -> Program:
        rights = ("webhook_endpoints:write", *rights)
        if kind == "key":
            return restricted(shop, ",".join(rights))
        return Program(shop.demo, client.tokens(scope=" ".join(rights))["access_token"])

    def missing(program: Program, target: str, form: dict[str, str]) -> set[str]:
        answer = program.send("POST", target, form)
        names = set(re.findall(r"\w+:(?:read|write)", answer.body.decode()))
        assert answer.status == (403 if names else 200), answer.body
        return names

    intents = {"payment_intents:write", "payment_methods:read"}
    everything = intents | {"setup_intents:write", "events:read"}
    bare, lister, full = caller(), caller("events:write"), caller(*everything, "customers:read")
    shop.v1.customers.create()
    secret = shop.pay(900).client_secret
    with hook_server() as hooks:
        url, payouts = {"url": hooks.url}, {"enabled_events[]": "payout.paid"}
        endpoint = caller("payouts:read").must("POST", ENDPOINTS, url | payouts)["id"]
        path = f"{ENDPOINTS}/{endpoint}"
        for program, events, needed in [
            (bare, "*", everything),
            (bare, "customer.created", {"customers:read"}),
            (bare, "quote.accepted", {"events:read"}),
            (lister, "payment_method.attached", {"payment_methods:read"}),
            (lister, "invoice.paid", {"invoices:write"}),
            (lister, "payment_intent.created", intents),
            (lister, "setup_intent.created", {"setup_intents:write", "payment_methods:read"}),
        ]:
            form = {"enabled_events[]": events}
            assert missing(program, ENDPOINTS, url | form) == needed, events
            assert missing(program, path, form) == needed, events
        assert missing(bare, path, url) == everything
        assert missing(bare, path, {"disabled": "false"}) == everything
        assert missing(lister, path, url | payouts) == everything - {"events:read"}
        assert missing(bare, path, {"description": "Books"}) == set()
        assert [(it.id, it.enabled_events) for it in shop.v1.webhook_endpoints.list()] == [
            (endpoint, ["payout.paid"])
        ]

        def resend(program: Program, type: str) -> set[str]:
            [event] = program.ids(f"/v1/events?type={type}")
            return missing(program, f"/v1/events/{event}/retry", {"webhook_endpoint": endpoint})

        assert resend(lister, "payment_intent.created") == intents
        assert resend(lister, "customer.created") == set()
        assert resend(caller("events:write", *intents), "payment_intent.created") == set()
        eventually(lambda: any(secret.encode() in body for _, body in hooks.received))
        assert missing(full, path, url | {"enabled_events[]": "*"}) == set()
        bare.must("DELETE", path)


def test_an_object_that_a_version_always_nests_needs_no_permission_to_expand(
    shop: Merchant,
) -> None:
    customer = shop.v1.customers.create().id
    payment = shop.pay(900, customer=customer)
    shop.v1.refunds.create({"payment_intent": payment.id})

    def get(access: str, target: str, version: str = "2022-08-01") -> Any:
        return restricted(shop, access).send("GET", target, Stripe_Version=version)

    target = f"/v1/payment_intents/{payment.id}?expand[]=charges.data.customer"
    answer = get("payment_intents:read,customers:read", target)
    assert answer.status == 200, answer.body
    assert answer.json["charges"]["data"][0]["customer"]["id"] == customer
    assert b"may read customers." in get("payment_intents:read", target).body

    target = f"/v1/charges/{payment.latest_charge}?expand[]=refunds.data.charge"
    assert get("charges:read", target).status == 200
    assert b"may read refunds." in get("charges:read", target, "2022-11-15").body


def test_support_sets_no_amount_that_a_card_is_charged(shop: Merchant) -> None:
    support, v1 = join(shop.demo, shop.id, "support"), shop.v1
    payer = v1.customers.create({"source": "tok_visa"}).id
    terms = {"currency": "usd", "amount": 900, "interval": "month", "product": {"name": "Club"}}
    made = v1.subscriptions.create({"customer": payer, "plan": v1.plans.create(terms).id}).id
    customer, subscription = f"/v1/customers/{payer}", f"/v1/subscriptions/{made}"
    for target, form, status in [
        ("/v1/invoiceitems", {"customer": payer, "amount": 900, "currency": "usd"}, 403),
        (subscription, {"quantity": 9}, 403),
        (f"{customer}/subscriptions/{made}", {"billing_cycle_anchor": "now"}, 403),
        (subscription, {"cancel_at_period_end": "true"}, 200),
        ("/v1/customers", {"source": "tok_visa"}, 403),
        (customer, {"balance": 900}, 403),
        (customer, {"name": "Ada"}, 200),
        (f"{customer}/balance_transactions", {"amount": 900, "currency": "usd"}, 403),
        (f"{customer}/balance_transactions", {"amount": -900, "currency": "usd"}, 200),
    ]:
        assert support.post(target, form).status == status, (target, form)
    assert join(shop.demo, shop.id, "developer").post(subscription, {"quantity": 9}).status == 200


def test_each_way_to_a_stored_card_needs_the_permission_for_cards(shop: Merchant) -> None:
    token = shop.v1.tokens.create({"card": cards.card()}).id
    assert restricted(shop, "tokens:read").must("GET", f"/v1/tokens/{token}")["card"]["last4"]
    customer, card = shop.v1.customers.create().id, token.replace("tok_", "pm_", 1)
    shop.v1.payment_methods.attach(card, {"customer": customer})
    export = Privacy(shop).create("exports", customers=customer)["id"]
    older = f"/v1/customers/{shop.v1.customers.create().id}"
    visa = {"source": "tok_visa"}
    source = Program(shop.demo, shop.key).must("POST", f"{older}/sources", visa)["id"]
    others = "customers:write,tokens:read,privacy:read,events:read"
    keys = [restricted(shop, others + it) for it in ("", ",payment_methods:read")]
    keys.append(restricted(shop, f"{others},payment_methods:write"))

    for target, status in [
        (f"/v1/customers/{customer}/payment_methods", 403),
        (f"/v1/customers/{customer}/payment_methods/{card}", 403),
        (f"/v1/tokens/{token}", 200),
        (f"/v1/privacy/exports/{export}/items", 200),
        (f"{older}/sources", 403),
        (f"{older}/cards", 403),
        (f"{older}/sources/{source}", 403),
        (f"{older}?expand[]=sources", 200),
        (f"{older}?expand[]=default_source", 200),
        ("/v1/events", 200),
    ]:
        without, allowed = (it.send("GET", target) for it in keys[:2])
        assert without.status == status and b"last4" not in without.body, target
        assert b"last4" in allowed.body, target
    validator("GET /v1/events", 200)[0].validate(keys[0].must("GET", "/v1/events"))
    nested = [it.send("GET", older, Stripe_Version="2019-12-03").body for it in keys]
    assert [b"last4" in it for it in nested] == [False, True, True]
    for change in [("POST", f"{older}/sources", visa), ("DELETE", f"{older}/sources/{source}")]:
        assert [it.send(*change).status for it in keys] == [403, 403, 200]

    element = "components[payment_element]"
    for feature, statuses in [
        ("save", [200, 200, 200]),
        ("redisplay", [403, 200, 200]),
        ("remove", [403, 403, 200]),
    ]:
        form = {"customer": customer, f"{element}[enabled]": "true"}
        form[f"{element}[features][payment_method_{feature}]"] = "enabled"
        assert [it.send("POST", "/v1/customer_sessions", form).status for it in keys] == statuses
