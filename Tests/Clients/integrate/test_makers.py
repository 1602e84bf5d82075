"""Lasting objects name their makers, and end with the rights that they depend on."""

from collections.abc import Callable, Iterator
from typing import Any

import pytest
import stripe
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat
from playwright.sync_api import Browser, expect
from support.apps import App
from support.browser import visitor
from support.console import Authenticator, Person, Visitor, base64url, invite
from support.console_pages import DESK, Tab
from support.demo import Demo
from support.device import Device
from support.hooks import hook_server
from support.money import Merchant, operate
from support.odd_provider import CLIENT, OddProvider, odd_provider
from support.programs import DEVICES, ENDPOINTS, LINKS, Program
from support.waiting import eventually

POINT = (
    ec.generate_private_key(ec.SECP256R1())
    .public_key()
    .public_bytes(Encoding.X962, PublicFormat.UncompressedPoint)
)
PRICE = "line_items[0][price_data]"
FORMS: dict[str, dict[str, Any]] = {
    # No test has a payout, so nothing is sent.
    ENDPOINTS: {"url": "http://127.0.0.1:9/hook", "enabled_events[]": "payout.paid"},
    DEVICES: {"public_key": base64url(POINT)},
    LINKS: {
        f"{PRICE}[currency]": "usd",
        f"{PRICE}[unit_amount]": 900,
        f"{PRICE}[product_data][name]": "Tea",
        "line_items[0][quantity]": 1,
    },
}
BOTH = "webhook_endpoints:write devices:write"


class Team:
    """A new merchant with its owner, and an app of the merchant `vendor`."""

    def __init__(self, demo: Demo, vendor: str):
        self.demo, self.shop, self.app = demo, Merchant(demo), App(demo, vendor)
        self.own, self.owner = Program(demo, self.shop.key), self.join("owner")

    def join(self, role: str) -> Person:
        return Person(self.demo, invite(self.demo, self.shop.id, role), Authenticator())

    def connect(self, scope: str = "read_write", app: App | None = None) -> Program:
        tokens = (app or self.app).tokens(self.owner, scope=scope)
        return Program(self.demo, tokens["access_token"])

    def disconnect(self) -> None:
        self.owner.must("DELETE", f"/oauth/grants/{self.app.id}")

    def shown(self, path: str, id: str) -> tuple[bool, Any]:
        """Whether an object is kept, and its maker as the console shows it."""
        if path == "/sso":
            return True, self.owner.must("GET", path)["provider"]["created_by"]
        row = next((it for it in self.owner.must("GET", path)["data"] if it["id"] == id), None)
        if row and path in FORMS:
            row |= self.owner.must("GET", f"/makers?ids[]={id}")["data"][0]
        if not row:
            return False, None
        has_ended = row.get("status") in ("ended", "revoked", "disabled")
        return row.get("active", not has_ended), row["created_by"]


@pytest.fixture(scope="module")
def vendor(demo: Demo) -> str:
    merchant, terms = Merchant(demo).id, ["--name", "Probe", "--scope", "read_only"]
    # A new cluster has its version after a moment.
    eventually(lambda: "created_by" in operate(demo, "oauth", "create", merchant, *terms)["client"])
    return merchant


@pytest.fixture
def team(demo: Demo, vendor: str) -> Team:
    return Team(demo, vendor)


@pytest.fixture
def provider() -> Iterator[OddProvider]:
    with odd_provider() as running:
        yield running


def make_by_api(caller: Program | Person) -> dict[str, str]:
    return {path: caller.must("POST", path, form)["id"] for path, form in FORMS.items()}


@pytest.mark.parametrize("kind", ["member", "operator", "key", "client", "app"])
def test_every_lasting_object_names_its_maker_and_has_its_fate(
    team: Team, provider: OddProvider, kind: str
) -> None:
    demo, owner, merchant = team.demo, team.owner, team.shop.id
    end: Callable[[], object] | None = None
    ending: set[str] = set()
    if kind == "member":
        person = team.join("owner")
        made, name, ending = make_by_api(person), person.email, {"/members"}
        invitation = {"email": "friend@shop.example", "role": "owner"}
        made["/members"] = person.must("POST", "/members", invitation)["member"]["id"]
        made["/keys"] = person.must("POST", "/keys", {"name": "Mine"})["key"]["id"]
        terms = {"name": "Till", "scope": "read_only"}
        made["/oauth/clients"] = person.must("POST", "/oauth/clients", terms)["client"]["id"]
        team.app.tokens(person)
        sign_on = {"issuer": provider.issuer, "client_id": CLIENT[0], "client_secret": CLIENT[1]}
        person.must("POST", "/sso", sign_on | {"roles[admin]": "leads"})
        made |= {"/oauth/grants": team.app.id, "/sso": ""}
        end = lambda: owner.must("DELETE", f"/members/{person.id}")
    elif kind == "operator":
        # A revocation would change the shared cluster: see `test_operator_access.py`.
        made = {"/members": owner.id, "/keys": "1", "/oauth/clients": App(demo, merchant).id}
        name = operate(demo, "team", "list", merchant)[0]["created_by"].removeprefix("operator ")
    elif kind == "key":
        made, name = make_by_api(team.own), f"sk_test_********{team.shop.key[-4:]}"
        end = lambda: owner.must("DELETE", "/keys/1")
    elif kind == "client":
        client = App(demo, merchant)
        made, name = make_by_api(Program(demo, client.tokens()["access_token"])), "Books"
        end = lambda: owner.must("DELETE", f"/oauth/clients/{client.id}")
    else:
        made, name, ending = make_by_api(team.connect()), "Books", {ENDPOINTS, DEVICES}
        end = team.disconnect

    for path, id in made.items():
        is_at_work, maker = team.shown(path, id)
        assert is_at_work and (maker["type"], maker["name"], maker["ended"]) == (kind, name, False)
        if path in FORMS:
            application = owner.must("GET", f"{path}/{id}").get("application")
            assert application == (team.app.id if kind == "app" else None)
    if end:
        end()
        for path, id in made.items():
            is_at_work, maker = team.shown(path, id)
            assert is_at_work == (path not in ending), path
            assert not is_at_work or (maker["name"], maker["ended"]) == (name, kind != "key")


def test_makers_are_shown_only_with_their_objects(team: Team, vendor: str) -> None:
    made = make_by_api(team.owner)
    query = "/makers?" + "&".join(f"ids[]={it}" for it in [*made.values(), "we_", team.owner.id])
    seen = team.join("viewer").must("GET", query)["data"]
    assert {it["id"]: it["created_by"]["name"] for it in seen} == {
        made[DEVICES]: "Ada",
        made[LINKS]: "Ada",
    }
    stranger = Person(team.demo, invite(team.demo, vendor), Authenticator())
    team.owner.mode = "live"
    assert stranger.must("GET", query)["data"] == team.owner.must("GET", query)["data"] == []
    assert stranger.get("/makers?" + "ids[]=x&" * 101).status == 400


def test_an_invitation_ends_with_its_authors_right_to_give_its_role(team: Team) -> None:
    author = team.join("owner")
    sent = {
        role: author.must("POST", "/members", {"email": f"{role}@new.example", "role": role})
        for role in ("owner", "viewer")
    }

    def open_roles() -> list[str]:
        tokens = {role: it["invitation_url"].split("#")[1] for role, it in sent.items()}
        guest = Visitor(team.demo)
        return [it for it in sent if guest.post("/invitation", {"token": tokens[it]}).status == 200]

    assert open_roles() == ["owner", "viewer"]
    team.owner.must("POST", f"/members/{author.id}", {"role": "admin"})
    assert open_roles() == ["viewer"]
    raised = team.owner.post(f"/members/{sent['viewer']['member']['id']}", {"role": "owner"})
    assert "Invite the address again" in raised.error["message"]
    operate(team.demo, "team", "update", team.shop.id, author.email, "--role", "developer")
    team.owner.must("POST", f"/members/{author.id}", {"role": "owner"})
    assert open_roles() == []


def test_an_app_sees_and_changes_only_its_own(team: Team, vendor: str) -> None:
    app, other = team.connect(), team.connect(app=App(team.demo, vendor))
    first, *foreign, last = map(make_by_api, (app, team.own, other, app))
    till = Device(team.demo.base, team.shop.key)
    [sale] = till.results(till.sale())
    for path in (ENDPOINTS, DEVICES):
        assert app.ids(path) == [last[path], first[path]]
        assert app.ids(f"{path}?limit=1&starting_after={last[path]}") == [first[path]]
        assert app.ids(f"{path}?limit=1&ending_before={first[path]}") == [last[path]]
        assert len(team.own.ids(path)) >= 4
    events = app.must("GET", "/v1/events?type=device.*&limit=2")["data"]
    assert [it["data"]["object"]["id"] for it in events] == [last[DEVICES], first[DEVICES]]
    assert app.ids("/v1/device_sales") == []
    hidden = [f"/v1/device_sales/{sale['sale']}", f"/v1/events/{team.own.ids('/v1/events')[0]}"]
    for path in hidden:
        assert (team.own.send("GET", path).status, app.send("GET", path).status) == (200, 404)

    for made, status in [*((it, 404) for it in foreign), (first, 200)]:
        endpoint, device = f"{ENDPOINTS}/{made[ENDPOINTS]}", f"{DEVICES}/{made[DEVICES]}"
        retry = {"webhook_endpoint": made[ENDPOINTS]}
        if status == 404:
            assert app.send("POST", f"/v1/events/{events[0]['id']}/retry", retry).status == 400
        answers = [
            *(app.send("GET", it) for it in (endpoint, device)),
            app.send("POST", endpoint, {"url": "http://127.0.0.1:9/other"}),
            app.send("POST", f"{endpoint}/roll_secret", {}),
            app.send("DELETE", endpoint),
            app.send("POST", f"{device}/revoke", {}),
        ]
        assert {it.status for it in answers} == {status}

    roll = f"{ENDPOINTS}/{foreign[0][ENDPOINTS]}/roll_secret"
    statuses = [it.send("POST", roll, {}, Idempotency_Key="roll").status for it in (team.own, app)]
    assert statuses == [200, 400]


def test_an_apps_endpoint_gets_only_events_within_its_present_scope(team: Team) -> None:
    v1 = team.shop.v1
    app = team.connect(f"{BOTH} customers:read products:read")
    with hook_server() as hooks:
        form = {"url": hooks.url, "enabled_events[]": "*"}
        secret = app.must("POST", ENDPOINTS, form)["secret"]
        v1.payment_intents.create({"amount": 900, "currency": "usd"})
        team.own.must("POST", DEVICES, FORMS[DEVICES])
        app.must("POST", DEVICES, FORMS[DEVICES])
        v1.customers.create()
        eventually(lambda: len(hooks.received) >= 2)
        team.connect(f"{BOTH} products:read")
        v1.customers.create()
        v1.products.create({"name": "Tea"})
        eventually(lambda: "product.created" in hooks.types(secret))
        assert sorted(hooks.types(secret)) == [
            "customer.created",
            "device.created",
            "product.created",
        ]
        # No event is named as the previous one that the app cannot get.
        previous = {headers["Sunny-Previous-Event-Number"] for headers, _ in hooks.received}
        assert previous < {headers["Sunny-Event-Number"] for headers, _ in hooks.received} | {"0"}


@pytest.mark.parametrize("way", ["deauthorize", "revoke", "reuse", "narrow"])
def test_every_end_of_a_grant_ends_its_objects_for_good(team: Team, way: str) -> None:
    demo, app = team.demo, team.app
    tokens = app.tokens(team.owner)
    till = Device(demo.base, tokens["access_token"]).allow()
    Program(demo, tokens["access_token"]).must("POST", ENDPOINTS, FORMS[ENDPOINTS])
    own = make_by_api(team.own)
    if way == "deauthorize":
        client = stripe.StripeClient(
            app.secret, client_id=app.id, base_addresses={"connect": demo.base}
        )
        client.oauth.deauthorize({"stripe_user_id": team.shop.id})
    elif way == "revoke":
        operate(demo, "oauth", "revoke", app.id)
    elif way == "reuse":
        uses = [app.ask("refresh_token", refresh_token=tokens["refresh_token"]) for _ in range(2)]
        assert [it.status for it in uses] == [200, 400]
    else:
        team.connect("read_only")
    if way != "revoke":
        team.connect()
    assert team.own.ids(ENDPOINTS) == [own[ENDPOINTS]]
    assert till.codes(till.sale()) == ["device_revoked"]
    revoked = team.own.must("GET", "/v1/events?type=device.revoked")["data"]
    assert [it["data"]["object"]["id"] for it in revoked] == [till.id]


@pytest.mark.long
@pytest.mark.parametrize("way", ["disconnect", "close"])
def test_the_largest_endpoints_do_not_stop_their_own_end(team: Team, way: str) -> None:
    app = team.connect()
    names = {f"enabled_events[{place}]": f"a.{'b' * 98}" for place in range(400)}
    metadata = {f"metadata[{place:k>40}]": "v" * 500 for place in range(50)}
    for _ in range(16):
        made = app.must("POST", ENDPOINTS, {"url": FORMS[ENDPOINTS]["url"], **names})
        app.must("POST", f"{ENDPOINTS}/{made['id']}", metadata)
    if way == "disconnect":
        team.disconnect()
    else:
        for verb in ("close", "reopen"):
            operate(team.demo, "merchants", verb, team.shop.id)
    left = team.owner.must("GET", f"{ENDPOINTS}?limit=100")["data"]
    assert [it["status"] for it in left] == ([] if way == "disconnect" else ["disabled"] * 16)


def test_an_ended_key_is_refused_where_no_answer_needs_its_shard(team: Team) -> None:
    assert team.own.send("GET", "/v1/accounts").status == 200
    operate(team.demo, "merchants", "close", team.shop.id)
    assert team.own.send("GET", "/v1/accounts").status == 401


@pytest.mark.long
def test_the_pages_show_makers(team: Team, browser: Browser) -> None:
    make_by_api(team.connect())
    with visitor(browser, viewport=DESK) as page:
        tab = Tab(page, team.demo)
        tab.adopt(team.owner)
        for path, words in {
            "webhooks": "Made by the app Books",
            "devices": "Made by the app Books",
            "payment-links": "Made by the app Books",
            "keys": "Made by the operator",
            "team": "Invited by the operator",
            "apps": f"Allowed by{team.owner.email}",
        }.items():
            tab.open(path)
            expect(tab.main).to_contain_text(words)
        tab.act("Disconnect")
        tab.open("devices")
        expect(tab.main).to_contain_text("Books Disconnected")
        tab.review("makers")
