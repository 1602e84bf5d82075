"""Every route with every kind of credential, and a scanner at the address of a shop."""

import http.client
import io
import itertools
import re
import time
from collections.abc import Callable, Iterator
from contextlib import closing
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

import pytest
import requests
import stripe
from requests_oauth2client import OAuth2Client, OAuth2ClientCredentialsAuth
from support import cards, checkout, wire
from support.apps import METADATA, App
from support.console import Authenticator, Person, invite
from support.console_pages import stock
from support.demo import Demo, address
from support.device import Device
from support.hooks import hook_server
from support.money import PDF, Merchant, operate
from support.privacy import Privacy
from support.site import THREE, Site, SiteCluster, must
from support.waiting import eventually

# The headers for a method and a URL.
Credential = Callable[[str, str], dict[str, str]]

ONLY_FOR_BROWSERS = [
    "POST /v1/payment_intents/:id/source_cancel",
    "POST /v1/setup_intents/:id/source_cancel",
    "GET /v1/elements/sessions",
    "GET /v1/payment_pages/:id",
]
# Without these a route refuses its form before it looks for its object.
PARAMETERS = {
    "POST /v1/payment_intents/:id/increment_authorization": "amount=99000",
    "POST /v1/payment_methods/:id/attach": "customer={own_customer}",
    "POST /v1/events/:id/retry": "webhook_endpoint={webhook_endpoints}",
    "POST /v1/customers/:id/subscriptions": "plan={prices}",
    "POST /v1/test_helpers/test_clocks/:id/advance": "frozen_time=1800000001",
    "POST /v1/customers/:id/balance_transactions": "amount=1&currency=usd",
    "POST /v1/customers/:id/sources": "source=tok_visa",
    "POST /v1/customers/:id/tax_ids": "type=eu_vat&value=DE1",
    "POST /v1/invoices/:id/add_lines": "lines[0][amount]=1",
    "POST /v1/invoices/:id/update_lines": "lines[0][id]={lines}",
    "POST /v1/invoices/:id/remove_lines": "lines[0][id]={lines}&lines[0][behavior]=delete",
    "POST /v1/credit_notes/:id/settle": "credit_amount=1",
    "POST /firewall/rules/:id": "enforced=true",
    "POST /members/:id": "role=viewer",
}
# Its card has to be in the body, and of the credential's mode.
ADD_NUMBER = "POST /v1/payment_methods/:id/add_number"
SALE = "POST /v1/payment_intents?amount=900&currency=usd"
IDS_IN_FORMS = [
    SALE + "&customer={customers}",
    SALE + "&confirm=true&payment_method={payment_methods}",
    "POST /v1/charges?amount=900&currency=usd&source={tokens}",
    "POST /v1/refunds?charge={charges}",
    "POST /v1/radar/value_list_items?value=ada&value_list={radar/value_lists}",
    "POST /v1/setup_intents?customer={customers}",
    "POST /v1/billing_portal/sessions?customer={customers}",
    "POST /v1/billing_portal/sessions?customer={own_customer}"
    + "&configuration={billing_portal/configurations}",
    "POST /v1/subscriptions?customer={own_customer}&plan={prices}",
    "POST /v1/subscription_items?subscription={subscriptions}&price={prices}",
    "POST /v1/invoices?customer={customers}",
    "POST /v1/credit_notes?invoice={invoices}&amount=1&refund_amount=1",
    "GET /v1/credit_notes/preview?invoice={invoices}&amount=1&refund_amount=1",
    "POST /v1/invoices/create_preview?subscription={subscriptions}",
    "POST /v1/invoiceitems?customer={own_customer}&amount=1&currency=usd&invoice={invoices}",
    "POST /v1/prices?currency=usd&unit_amount=900&product={products}",
    "POST /v1/plans?currency=usd&amount=900&interval=month&product={products}",
    "POST /v1/coupons?percent_off=5&applies_to[products][0]={products}",
    "POST /v1/promotion_codes?promotion[type]=coupon&promotion[coupon]={coupons}",
    "POST /v1/payment_links?line_items[0][quantity]=1&line_items[0][price]={prices}",
]
# Errors that have objects, and lists that need a filter.
MORE_ANSWERS = [
    "POST /v1/refunds?payment_intent={payment_intents}",
    "POST /v1/charges?amount=900&currency=usd&source=tok_chargeDeclined",
    SALE + "&confirm=true&payment_method=pm_card_chargeDeclined",
    "POST /v1/setup_intents?confirm=true&payment_method=pm_card_chargeDeclined",
    "POST /v1/customer_sessions?customer={customers}&components[payment_element][enabled]=true"
    + "&components[payment_element][features][payment_method_redisplay]=enabled",
    "GET /v1/payment_methods?customer={customers}",
    "GET /v1/subscription_items?subscription={subscriptions}",
    "GET /v1/payment_intents/search?query=amount>1",
    "GET /v1/charges/search?query=amount>1",
    "GET /v1/events?limit=100",
]
# The kinds of objects that each permission reads.
KINDS = {
    "account": "account bank_account offline_settings payment_method_configuration publishable_key"
    + " billing_settings",
    "balance": "balance",
    "balance_transactions": "balance_transaction",
    "charges": "charge",
    "checkout_sessions": "checkout.session item",
    "coupons": "coupon",
    "credit_notes": "credit_note credit_note_line_item",
    "customer_portal": "billing_portal.configuration billing_portal.session",
    "customers": "tax_id customer_balance_transaction customer",
    "devices": "device device_sale",
    "disputes": "dispute",
    "events": "event",
    "files": "file",
    "invoices": "invoice invoice_payment invoiceitem line_item",
    "mails": "mail mail_settings",
    "moves": "move move_finding",
    "payment_intents": "payment_intent invoice_payment",
    "payment_links": "payment_link item",
    "payment_methods": "payment_method mandate",
    "payouts": "payout",
    "prices": "price plan",
    "privacy": "privacy.export privacy.export_item privacy.payer privacy.redaction_job"
    + " privacy.redaction_job_validation_error",
    "products": "product",
    "promotion_codes": "promotion_code",
    "radar": "radar.early_fraud_warning radar.rule radar.value_list radar.value_list_item review"
    + " radar.thresholds",
    "refunds": "refund",
    "report_runs": "reporting.report_run reporting.report_type",
    "setup_intents": "setup_intent",
    "subscriptions": "subscription subscription_item",
    "tax": "tax.registration tax.settings",
    "tax_rates": "tax_rate",
    "test_clocks": "test_helpers.test_clock",
    "tokens": "token card",
    "webhook_endpoints": "webhook_endpoint",
}
ALWAYS_NESTED = {
    ("event", "data"),
    ("dispute", "balance_transactions"),
    ("item", "price"),
    ("subscription", "plan"),
    ("subscription_item", "plan"),
    ("subscription_item", "price"),
    ("reporting.report_run", "result"),
}
# Members that are absent until they are expanded.
INCLUDABLE = {
    "charge": ["dispute", "refunds"],
    "checkout.session": ["line_items"],
    "invoice": ["confirmation_secret", "payments"],
    "payment_link": ["line_items"],
}

_sources = (f"127.0.1.{number}" for number in itertools.count(1))


def bearer(text: str) -> Credential:
    return lambda _method, _url: {"Authorization": f"Bearer {text}"}


def proving(token: Any) -> Credential:
    return lambda method, url: dict(token(requests.Request(method, url).prepare()).headers)


def cookie(person: Person) -> Credential:
    return lambda _method, _url: {"Cookie": person.cookie}


class Shop(Merchant):
    """A merchant with an owner and an app."""

    def __init__(self, demo: Demo):
        super().__init__(demo)
        self.owner = Person(demo, invite(demo, self.id), Authenticator())
        eventually(lambda: self.owner.get("/oauth/clients").status == 200)
        self.app = App(demo, self.id)

    def new_key(self, *options: str) -> str:
        made = operate(self.demo, "keys", "create", self.id, *options)
        return made.get("secret_key") or made["publishable_key"]

    def fill(self, hook_url: str) -> dict[str, str]:
        """The id of one object of each kind, by the path of its collection."""
        v1, objects = self.v1, stock(self, hook_url)
        rule = self.owner.must("POST", "/v1/radar/rules", {"rule": "Review if :amount_in_usd: > 1"})
        wall = self.owner.must("POST", "/firewall/rules", {"rule": "Block if :method: = 'PUT'"})
        warned = self.pay(1000, "createIssuerFraudRecord")
        debit = v1.setup_intents.create(
            {
                "confirm": True,
                "payment_method_types": ["sepa_debit"],
                "payment_method_data": {
                    "type": "sepa_debit",
                    "sepa_debit": {"iban": "AT611904300234573201"},
                    "billing_details": {"name": "Ada", "email": "ada@example.com"},
                },
                "mandate_data": {"customer_acceptance": {"type": "offline"}},
            }
        )
        eventually(lambda: v1.payouts.retrieve(objects.payout).status == "paid")
        session = checkout.new_session(v1, 900).id
        values = v1.radar.value_lists.create({"alias": "bad", "name": "Bad"}).id
        item = v1.radar.value_list_items.create({"value_list": values, "value": "eve"})
        runs, interval = v1.reporting.report_runs, {"interval_start": 0, "interval_end": 1}
        report = runs.create({"report_type": "balance.summary.1", "parameters": interval}).id
        eventually(lambda: runs.retrieve(report).result)
        jobs = {
            f"privacy/{kind}": Privacy(self).create(kind, customers=objects.customer)["id"]
            for kind in ("redaction_jobs", "exports")
        }
        monthly = {"currency": "usd", "unit_amount": 900, "recurring": {"interval": "month"}}
        member = v1.customers.create({"source": "tok_visa"}).id
        club = {"price": v1.prices.create({**monthly, "product": objects.product}).id}
        subscription = v1.subscriptions.create({"customer": member, "items": [club]})
        coupon = v1.coupons.create({"percent_off": 10}).id
        code = v1.promotion_codes.create({"promotion": {"type": "coupon", "coupon": coupon}})
        v1.tax.settings.update({"head_office": {"address": {"country": "DE"}}})
        registration = v1.tax.registrations.create(
            {"country": "DE", "active_from": "now", "country_options": {"de": {"type": "standard"}}}
        )
        tax = v1.tax_rates.create({"display_name": "VAT", "percentage": 19, "inclusive": False})
        clock = v1.test_helpers.test_clocks.create({"frozen_time": 1_800_000_000})
        invoice = v1.invoices.retrieve(subscription.latest_invoice, {"expand": ["payments"]})
        owing = {"amount": 900, "currency": "usd"}
        vat, source = {"type": "eu_vat", "value": "DE123456789"}, {"source": "tok_visa"}
        portal = v1.billing_portal.sessions.create({"customer": member}).configuration
        device = Device(self.demo.base, self.key)
        listed = "refunds prices payment_links balance_transactions payment_method_configurations"
        warnings = eventually(lambda: v1.radar.early_fraud_warnings.list().data)
        return {name: getattr(v1, name).list().data[0].id for name in listed.split()} | {
            "accounts": self.id,
            "payment_intents": objects.hold,
            "charges": warned.latest_charge,
            "reviews": warned.review,
            "radar/rules": rule["id"],
            "radar/value_lists": values,
            "radar/value_list_items": item.id,
            "reporting/report_runs": report,
            **jobs,
            "devices": device.id,
            "device_sales": device.results(device.sale())[0]["sale"],
            "radar/early_fraud_warnings": warnings[0].id,
            "customers": objects.customer,
            "payment_methods": v1.customers.payment_methods.list(objects.customer).data[0].id,
            "tokens": v1.tokens.create({"card": cards.card()}).id,
            "setup_intents": v1.setup_intents.create().id,
            "mandates": debit.mandate,
            "subscriptions": subscription.id,
            "subscription_items": subscription["items"].data[0].id,
            "plans": club["price"],
            "coupons": coupon,
            "promotion_codes": code.id,
            "tax/registrations": registration.id,
            "tax_rates": tax.id,
            "billing_portal/configurations": portal,
            "test_helpers/test_clocks": clock.id,
            "invoices": invoice.id,
            "credit_notes": v1.credit_notes.create(
                {"invoice": invoice.id, "amount": 100, "refund_amount": 100}
            ).id,
            "lines": invoice.lines.data[0].id,
            "invoice_payments": invoice.payments.data[0].id,
            "invoiceitems": v1.invoice_items.create({"customer": member, **owing}).id,
            "own_balance": v1.customers.balance_transactions.create(objects.customer, owing).id,
            "tax_ids": v1.customers.tax_ids.create(objects.customer, vat).id,
            "sources": v1.customers.payment_sources.create(objects.customer, source).id,
            "checkout/sessions": session,
            "payment_pages": session,
            "products": objects.product,
            "events": objects.event,
            "webhook_endpoints": objects.endpoint,
            "payouts": objects.payout,
            **dict.fromkeys(
                ("bank_accounts", "external_accounts"),
                v1.payouts.retrieve(objects.payout).destination,
            ),
            "disputes": objects.dispute,
            "files": v1.files.create({"purpose": "dispute_evidence", "file": io.BytesIO(PDF)}).id,
            # Of the console alone.
            "payment_events": objects.payment,
            "payment_risk": objects.payment,
            "payout_totals": objects.payout,
            "members": self.owner.id,
            "me/sessions": self.owner.must("GET", "/me/sessions")["data"][0]["id"],
            "me/passkeys": self.owner.must("GET", "/session")["member"]["passkeys"][0]["id"],
            "oauth/clients": self.app.id,
            "firewall/rules": wall["data"][0]["id"],
        }


class World:
    """A merchant with objects of all kinds, and a stranger. A new route with an id fails every
    walk until `Shop.fill` makes its object."""

    def __init__(self, demo: Demo, hook_url: str):
        self.demo, self.victim, self.stranger = demo, Shop(demo), Shop(demo)
        self.ids = self.victim.fill(hook_url)
        self.victim.owner.must("POST", "/v1/mail_settings", {"payers[receipt]": "true"})
        self.victim.pay(1000, receipt_email="ada@example.com")
        mails = eventually(lambda: self.victim.owner.must("GET", "/v1/mails")["data"])
        self.ids["mails"] = mails[0]["id"]
        self.own_customer = self.stranger.v1.customers.create().id
        routes = self.victim.owner.must("GET", "/roles")["routes"]
        self.api = [route for route in routes if " /v1/" in route]
        self.console = [route for route in routes if " /v1/" not in route]
        assert len(self.api) > 100

    def target(self, route: str) -> str:
        path = route.split()[1]
        collection = path.removeprefix("/v1").split("/:id")[0][1:]
        # Keys and exports have names that mean something only within an account.
        ids = self.ids | {"keys": "99", "exports": "nothing", "oauth/grants": self.stranger.app.id}
        # Types of reports are no merchant's.
        ids["reporting/report_types"] = "nothing"
        # Only a restore makes a notice: `test_restore_notices.py` tries a stranger's.
        ids["restore_notices"] = ids["devices"].replace("dev_", "rstn_")
        ids["kept_documents"] = ids["invoices"]
        ids["balance/history"] = ids["balance_transactions"]
        if collection == "customers":
            ids["balance_transactions"] = ids["own_balance"]
        if ":part" in path:
            path = path.replace(":part", ids[path.split("/")[-2]])
        if ":id" in path:
            path = path.replace(":id", ids[collection])
        target = f"{path}?{PARAMETERS[route]}" if route in PARAMETERS else path
        return target.format(own_customer=self.own_customer, **ids)

    def walk(
        self,
        routes: list[str],
        credential: Credential,
        root: str = "",
        number: str = "4242424242424242",
    ) -> dict[str, wire.Answer]:
        """From an address of its own, as wrong keys are counted by address."""
        base, answers = self.demo.base, {}
        connection = http.client.HTTPConnection(
            urlsplit(base).netloc, timeout=wire.TIMEOUT_SECONDS, source_address=(next(_sources), 0)
        )
        with closing(connection):
            for route in routes:
                method, target = route.split()[0], root + self.target(route)
                headers = {"Sunny-Console": "test"} | credential(method, base + target)
                body = f"card[number]={number}" if route == ADD_NUMBER else None
                if body:
                    headers["Content-Type"] = "application/x-www-form-urlencoded"
                    headers["Content-Length"] = str(len(body))
                connection.request(method, target, body, headers)
                response = connection.getresponse()
                answers[route] = wire.Answer(response.status, {}, response.read())
        return answers

    def objects(self) -> dict[str, Any]:
        """As their owner reads them."""
        routes = [route for route in self.api if route.startswith("GET") and route.endswith(":id")]
        routes.remove("GET /v1/reporting/report_types/:id")
        routes.remove("GET /v1/restore_notices/:id")
        found = self.walk(routes, bearer(self.victim.key))
        assert other_than(found, 200) == {}
        return {route: it.json | {"pending_webhooks": 0} for route, it in found.items()}

    def assert_nothing_shown(self, answers: dict[str, wire.Answer]) -> None:
        for route, answer in answers.items():
            named = self.target(route) if answer.status != 200 else ""
            shown = [it for it in self.ids.values() if it.encode() in answer.body]
            assert answer.status < 500 and all(it in named for it in shown), (route, answer)


def other_than(answers: dict[str, wire.Answer], *statuses: int) -> dict[str, wire.Answer]:
    return {route: it for route, it in answers.items() if it.status not in statuses}


def kinds_in(value: Any) -> set[str]:
    if isinstance(value, list):
        return set().union(*map(kinds_in, value))
    if not isinstance(value, dict):
        return set()
    kind = value.get("object")
    own = {kind} - {None, "list", "search_result"}
    return own | kinds_in([it for name, it in value.items() if (kind, name) not in ALWAYS_NESTED])


def paths_in(value: Any, path: tuple[str, ...] = ()) -> Iterator[str]:
    """Of the members that `expand` may be able to show whole."""
    if isinstance(value, list):
        for element in value:
            yield from paths_in(element, path)
    elif isinstance(value, dict) and value.get("object") != "event":
        for name, member in (
            dict.fromkeys(INCLUDABLE.get(value.get("object"), [])) | value
        ).items():
            if name not in value or name != "id" and re.fullmatch(r"[a-z]+_\w{17,}", str(member)):
                yield ".".join((*path, name))
            yield from paths_in(member, (*path, name))


@pytest.fixture(scope="module")
def world(module_path: Path) -> Iterator[World]:
    demo = Demo(module_path / "demo", methods=True)
    try:
        with hook_server() as hooks:
            yield World(demo.start(), hooks.url)
    finally:
        demo.stop()


def test_no_credential_of_a_stranger_finds_or_changes_an_object(world: World) -> None:
    victim, stranger = world.victim, world.stranger
    # The consent of each to the other's app must not widen any token.
    scope = stranger.app.tokens(victim.owner)["scope"]
    credentials = {
        "secret key": bearer(stranger.key),
        "restricted key": bearer(stranger.new_key("--access", scope.replace(" ", ","))),
        "token": bearer(stranger.app.tokens()["access_token"]),
        "bound token": proving(stranger.app.library().client_credentials(dpop=True)),
        "token by consent": bearer(victim.app.tokens(stranger.owner)["access_token"]),
        "sign-in": cookie(stranger.owner),
    }
    before = world.objects()
    for kind, credential in credentials.items():
        root = "/console/api" if kind == "sign-in" else ""
        answers = world.walk(world.api + IDS_IN_FORMS, credential, root)
        assert answers["GET /v1/account"].json["id"] == stranger.id, kind
        world.assert_nothing_shown(answers)
        with_ids = {route: it for route, it in answers.items() if ":id" in route or "{" in route}
        found = {route: it for route, it in with_ids.items() if b"resource_missing" not in it.body}
        assert found == {}, kind
    routes = [route for route in world.console if ":id" in route]
    answers = world.walk(routes, cookie(stranger.owner), "/console/api")
    assert answers.pop("GET /payment_events/:id").json["data"] == []
    assert other_than(answers, 404) == {}
    answers = world.walk(world.api + ONLY_FOR_BROWSERS, bearer(stranger.new_key("--publishable")))
    world.assert_nothing_shown(answers)
    assert list(other_than(answers, 400, 403, 404)) == ["GET /v1/elements/sessions"]
    assert world.objects() == before


def test_a_token_stays_within_its_scope_and_its_mode(world: World) -> None:
    victim, scope = world.victim, "customers:read"
    beyond = "_methods|/sources|/cards|ptions/:part"
    allowed = {it for it in world.api if re.match(f"GET /v1/customers(?!.*({beyond}))", it)}
    for credential in [
        bearer(victim.new_key("--access", scope)),
        bearer(victim.app.tokens(scope=scope)["access_token"]),
        bearer(world.stranger.app.tokens(victim.owner, scope=scope)["access_token"]),
    ]:
        assert set(other_than(world.walk(world.api, credential), 403)) == allowed
    # An account and its configuration have one id for both modes.
    shared = ("/v1/accounts/", "/v1/payment_method_configurations/")
    routes = [it for it in world.api if ":id" in it and not it.split()[1].startswith(shared)]
    live = bearer(App(world.demo, victim.id, "--live").tokens()["access_token"])
    assert other_than(world.walk(routes, live, number="4000001234567899"), 400, 404) == {}


def test_the_consoles_reading_makes_no_test_card(world: World) -> None:
    assert world.victim.owner.get("/v1/payment_methods/pm_card_visa").status == 404


def test_a_token_or_key_expands_only_within_its_scope(world: World) -> None:
    victim, scope = world.victim, "refunds:write,charges:read"
    within, beyond = (f"GET /v1/refunds?expand[]=data.{it}" for it in ("charge", "charge.customer"))
    change = "POST /v1/refunds?charge={charges}&expand[]=customer"
    token = bearer(victim.app.tokens(scope=scope)["access_token"])
    refused = other_than(world.walk([within, beyond, change], token), 200)
    assert list(refused) == [beyond, change]
    assert all(it.status == 403 and b"scope customers:read." in it.body for it in refused.values())
    # The older address of refunds answers with the charge.
    token = bearer(victim.app.tokens(scope="refunds:write")["access_token"])
    [older] = world.walk(["POST /v1/charges/:id/refund"], token).values()
    assert older.status == 403 and b"scope charges:read." in older.body
    assert victim.v1.charges.retrieve(world.ids["charges"]).amount_refunded == 0
    key = bearer(victim.new_key("--access", scope))
    assert list(other_than(world.walk([within, beyond, change], key), 200)) == [beyond, change]
    assert victim.v1.charges.retrieve(world.ids["charges"]).amount_refunded == 0


@pytest.mark.long
def test_a_key_with_one_permission_sees_no_other_resource(world: World) -> None:
    with hook_server() as hooks:
        # The keys that write change and delete its objects.
        world = World(world.demo, hooks.url)
    scope = world.victim.app.tokens()["scope"]
    assert {it.split(":")[0] for it in scope.split()} == set(KINDS)
    operate(world.demo, "merchants", "update", world.victim.id, "--key-requests", 60_000)
    v1, ids = world.victim.v1, world.ids
    settings = {"default_payment_method": ids["payment_methods"]}
    v1.customers.update(ids["customers"], {"invoice_settings": settings})
    price = v1.prices.create({"currency": "usd", "unit_amount": 900, "product": ids["products"]})
    v1.products.update(ids["products"], {"default_price": price.id})
    refused_expansions = set()
    for right, resource in itertools.product(("read", "write"), KINDS):
        key = bearer(world.victim.new_key("--access", f"{resource}:{right}"))
        answers = world.walk(MORE_ANSWERS + world.api, key)
        waiting = {route: it for route, it in answers.items() if route.startswith("GET")}
        while waiting and right == "read":
            expanded = {
                f"{route}{'&' if '?' in route else '?'}expand[]={path}"
                for route, it in waiting.items()
                if it.status == 200 and it.body.startswith(b"{")
                for path in paths_in(it.json)
                if route.count("expand") < 3
            }
            waiting = world.walk(sorted(expanded), key)
            answers |= waiting
            if any(it.status == 403 for it in waiting.values()):
                refused_expansions.add(resource)
        shown = set()
        for route, answer in answers.items():
            assert answer.status < 500 and answer.status != 429, (route, answer)
            kinds = kinds_in(answer.json) if answer.body.startswith(b"{") else set()
            assert kinds <= set(KINDS[resource].split()), (resource, right, route)
            shown |= kinds
            for prefix in re.findall(rb"(pi|seti)_[0-9A-Za-z]+_secret_", answer.body):
                intents = "payment_intents" if prefix == b"pi" else "setup_intents"
                assert (resource, right) == (intents, "write"), (resource, right, route)
        assert shown, resource
    without_references = "account balance devices events files privacy report_runs tokens"
    without_references += " coupons customer_portal mails moves promotion_codes tax tax_rates"
    without_references += " test_clocks"
    assert set(KINDS) - refused_expansions == {*without_references.split(), "webhook_endpoints"}


def test_a_revoked_token_that_the_node_remembers_opens_no_route(world: World) -> None:
    app = App(world.demo, world.victim.id)
    # One for each route, as the first refusal makes the node forget a token.
    tokens = [{"Authorization": f"Bearer {app.tokens()['access_token']}"} for _ in world.api]
    assert {world.demo.send("GET", "/v1/balance", headers=it).status for it in tokens} == {200}
    operate(world.demo, "oauth", "revoke", app.id)
    routes = [it.replace("report_types/:id", "report_types/balance.summary.1") for it in world.api]
    answers = world.walk(routes, lambda _method, _url: tokens.pop())
    # As with a key, the shard is not asked for this constant, nor for an incomplete form.
    assert not answers.pop("GET /v1/accounts").json.get("data")
    assert other_than(answers, 400, 401) == {}
    assert [route for route in other_than(answers, 401) if ":id" in route] == []


def test_other_secrets_of_the_merchant_open_no_route(world: World) -> None:
    victim, app = world.victim, world.victim.app
    tokens = app.tokens(victim.owner)
    for kind, credential in {
        "none": lambda _method, _url: {},
        "sign-in": cookie(victim.owner),
        "client secret": bearer(app.secret),
        "refresh token": bearer(tokens["refresh_token"]),
        "code": bearer(app.code(victim.owner)),
        "bound token alone": bearer(app.library().client_credentials(dpop=True).access_token),
    }.items():
        assert other_than(world.walk(world.api + ONLY_FOR_BROWSERS, credential), 401) == {}, kind
    for text in (victim.key, tokens["access_token"]):
        answers = world.walk(world.api + world.console, bearer(text), "/console/api")
        assert other_than(answers, 401) == {}


@pytest.mark.long
def test_a_scanner_is_refused_at_all_nodes_while_a_shop_at_its_address_pays(site: Site) -> None:
    cluster = SiteCluster(site, *THREE, trusted_proxies=["127.0.0.1"]).start()
    bases = [address(node["http"]) for node in cluster.nodes]
    # Only named in the header: every connection stays on the loopback.
    shared, other = {"X-Forwarded-For": "203.0.113.9"}, {"X-Forwarded-For": "203.0.113.10"}
    must("firewall", "decoys", "plant", "path", "/old/dump", "--place", "wiki", *cluster.asked)
    merchant = must("merchants", "create", "--name", "Shop", *cluster.asked)["merchant"]["id"]
    terms = ["--name", "Till", "--scope", "payment_intents:write", "--dpop"]
    made = must("oauth", "create", merchant, *terms, *cluster.asked)

    def start_shop(base: str) -> requests.Session:
        for_tokens, session = requests.Session(), requests.Session()
        for one in (for_tokens, session):
            one.headers.update(shared)
        client = OAuth2Client.from_discovery_endpoint(
            base + METADATA,
            auth=(made["client"]["id"], made["client_secret"]),
            session=for_tokens,
            testing=True,
        )
        session.auth = OAuth2ClientCredentialsAuth(client, dpop=True)
        return session

    def pay_everywhere(session: requests.Session) -> None:
        sale = {"amount": 900, "currency": "usd", "payment_method": "pm_card_visa", "confirm": True}
        for base in bases:
            sdk = stripe.StripeClient(
                "unused",
                base_addresses={"api": base},
                http_client=stripe.RequestsClient(session=session),
                max_network_retries=0,
            )
            assert sdk.v1.payment_intents.create(sale).status == "succeeded"

    def statuses(headers: dict[str, str]) -> set[int]:
        return {wire.send(base, "GET", "/openapi.yaml", None, headers).status for base in bases}

    shop = start_shop(bases[1])
    pay_everywhere(shop)
    assert statuses(shared) == {200}

    unknown = wire.send(bases[0], "GET", "/old/page", None, other)
    decoy = wire.send(bases[0], "GET", "/old/dump", None, shared)
    touched = time.monotonic()
    assert (decoy.status, decoy.body) == (unknown.status, unknown.body)
    # The simulation holds the goal of two seconds, in virtual time.
    eventually(lambda: statuses(shared) == {403}, what="all nodes refuse the scanner")
    print(f"refused at all nodes after {time.monotonic() - touched:.2f} s")

    pay_everywhere(shop)
    pay_everywhere(start_shop(bases[2]))
    assert (statuses(shared), statuses(other)) == ({403}, {200})
    must("firewall", "lift", "203.0.113.9", *cluster.asked)
    eventually(lambda: statuses(shared) == {200})
