"""Programs that act for other merchants: their registration, the consent, and its end."""

import json
import re
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pytest
import requests
import stripe
from authlib.integrations.requests_client import OAuth2Session
from jwskate import Jwk
from playwright.sync_api import Browser, expect
from support import wire
from support.apps import PKCE, RETURN, VERIFIER, App, consent, query_of
from support.browser import visitor
from support.cluster import Cluster
from support.console import Authenticator, Person, invite, join
from support.console_pages import DESK, Tab
from support.demo import Demo, address, run
from support.money import Merchant, operate
from support.waiting import eventually

SCRIPT = "<img src=x onerror=alert(1)>"


@pytest.fixture(scope="module")
def cluster(module_path: Path) -> Iterator[Cluster]:
    cluster = Cluster(module_path / "cluster")
    try:
        yield cluster.start()
    finally:
        cluster.stop()


def new_owner(demo: Demo) -> Person:
    return Person(demo, invite(demo, Merchant(demo).id), Authenticator())


@pytest.fixture(scope="module")
def maker(cluster: Cluster) -> Person:
    """Of the merchant who registers the apps."""
    person = new_owner(cluster)
    for person.node in (2, 1, 0):
        eventually(lambda: person.get("/oauth/clients").status == 200)
    return person


@pytest.fixture(scope="module")
def owner(cluster: Cluster) -> Person:
    """Of the merchant who consents."""
    return new_owner(cluster)


@pytest.fixture
def app(maker: Person) -> App:
    return App(maker.demo, maker.merchant, scope="account:read,customers:write")


def statuses(demo: Demo, tokens: dict[str, Any], path: str = "/v1/account") -> set[int]:
    """The answers of all nodes to an access token."""
    header = {"Authorization": f"Bearer {tokens['access_token']}"}
    return {wire.send(address(it["http"]), "GET", path, None, header).status for it in demo.nodes}


def actions(person: Person, client: str) -> list[str]:
    lines = person.must("GET", "/audit?limit=100")["data"][::-1]
    return [it["action"] for it in lines if it["outcome"] == "done" and client in json.dumps(it)]


@pytest.mark.parametrize("kind", ["key", "public"])
def test_requests_oauth2client_gets_bound_tokens_by_consent(
    maker: Person, owner: Person, kind: str, tmp_path: Path
) -> None:
    demo, key = maker.demo, Jwk.generate(alg="ES256", kid="first")
    (tmp_path / "key.pem").write_text(key.public_jwk().to_pem())
    options = ["--public-key", tmp_path / "key.pem"] if kind == "key" else ["--public"]
    app = App(demo, maker.merchant, "--dpop", *options)
    client = app.library(dpop_bound_access_tokens=True, private_key=key if kind == "key" else None)
    request = client.authorization_request(scope="account:read")
    first = client.authorization_code(request.validate_callback(consent(owner, request.uri)))
    token = client.refresh_token(first)
    assert token.token_type == "DPoP" and token.refresh_token != first.refresh_token
    base = address(demo.nodes[2]["http"])
    assert requests.get(f"{base}/v1/account", auth=token).json()["id"] == owner.merchant
    assert requests.get(f"{base}/v1/customers", auth=token).status_code == 403
    assert statuses(demo, {"access_token": token.access_token}) == {401}


def test_authlib_acts_for_a_merchant_until_it_revokes_its_token(app: App, owner: Person) -> None:
    base = app.demo.base
    session = OAuth2Session(
        app.id, app.secret, scope="account:read", redirect_uri=RETURN, code_challenge_method="S256"
    )
    url, state = session.create_authorization_url(f"{base}/oauth/authorize", code_verifier=VERIFIER)
    answer = {"authorization_response": consent(owner, url), "state": state}
    session.fetch_token(f"{base}/oauth/token", code_verifier=VERIFIER, **answer)
    tokens = session.refresh_token(f"{base}/oauth/token")
    assert session.get(f"{base}/v1/account").json()["id"] == owner.merchant
    assert session.revoke_token(f"{base}/oauth/revoke", tokens["refresh_token"]).status_code == 200
    assert statuses(app.demo, tokens) == {401}


def test_stripes_sdk_connects_and_deauthorizes(app: App, owner: Person) -> None:
    bases = {"api": app.demo.base, "connect": app.demo.base}
    oauth = stripe.StripeClient(app.secret, client_id=app.id, base_addresses=bases).oauth
    code = query_of(consent(owner, oauth.authorize_url({"scope": "read_write", **PKCE})))["code"]
    form = {"grant_type": "authorization_code", "code": code, "code_verifier": VERIFIER}
    tokens = oauth.token(form)
    assert (tokens.stripe_user_id, tokens.livemode) == (owner.merchant, False)
    v1 = stripe.StripeClient(tokens.access_token, base_addresses=bases).v1
    owner.must("GET", f"/v1/customers/{v1.customers.create().id}")
    oauth.deauthorize({"stripe_user_id": owner.merchant})
    with pytest.raises(stripe.AuthenticationError):
        v1.customers.list()
    with pytest.raises(stripe.oauth_error.InvalidGrantError):
        oauth.token(form)


def test_a_code_works_once_and_only_with_all_that_it_is_bound_to(
    app: App, maker: Person, owner: Person
) -> None:
    wrong = [
        app.exchange(app.code(owner), code_verifier=VERIFIER + "x"),
        app.exchange(app.code(owner), code_verifier=PKCE["code_challenge"]),
        app.exchange(app.code(owner), redirect_uri=RETURN + "1"),
        App(app.demo, maker.merchant).exchange(app.code(owner)),
    ]
    assert [it.json.get("error") for it in wrong] == ["invalid_grant"] * len(wrong)
    bound = app.code(owner, dpop_jkt=PKCE["code_challenge"])
    assert app.exchange(bound).json["error"] == "invalid_dpop_proof"
    code = app.code(owner)
    with ThreadPoolExecutor(3) as threads:
        raced = list(threads.map(lambda node: app.exchange(code, node), range(3)))
    assert sorted(it.status for it in raced) == [200, 400, 400]


def test_a_wrong_client_or_redirect_leads_nowhere(app: App, owner: Person) -> None:
    near = [RETURN[:-1], RETURN + "#", RETURN + " ", RETURN.replace("https", "http")]
    near += [RETURN.replace("app", "App"), RETURN.replace("k", "\N{KELVIN SIGN}")]
    queries = [app.query(redirect_uri=uri) for uri in near]
    queries += [app.query(client_id=app.id.replace("test", "live")), "", "%=%&client_id=%ff"]
    for query in [*queries, f"{app.query()}&redirect_uri=https://other.example"]:
        assert "location" not in app.demo.get(f"/oauth/authorize?{query}").headers
        for path, more in (("review", {}), ("grants", {"account": owner.merchant})):
            answer = owner.post(f"/oauth/{path}", {"request": query, **more})
            assert answer.error["param"] in ("client_id", "redirect_uri"), query
    assert actions(owner, app.id) == []


def test_other_mistakes_go_back_to_the_app(app: App, maker: Person, owner: Person) -> None:
    # A random number may have a card's check digit.
    state = "a&code=b +ü:4539148803436467"
    for changes, code in [
        ({"response_type": "token"}, "unsupported_response_type"),
        ({"code_challenge": ""}, "invalid_request"),
        ({"code_challenge_method": "plain"}, "invalid_request"),
        ({"dpop_jkt": "short"}, "invalid_request"),
        ({"scope": "account:write"}, "invalid_scope"),
    ]:
        form = {"request": app.query(state=state, **changes)}
        told = query_of(owner.must("POST", "/oauth/review", form)["refusal"])
        assert told.pop("error_description")
        assert told == {"shop": "1", "error": code, "state": state, "iss": app.demo.base}
        assert owner.post("/oauth/grants", form | {"account": owner.merchant}).error["code"] == code
    form = {"request": app.query(), "account": maker.merchant}
    assert owner.post("/oauth/grants", form).error["param"] == "account"


def test_a_disconnected_or_revoked_app_works_at_no_node(
    app: App, maker: Person, owner: Person
) -> None:
    demo, own = app.demo, app.tokens()
    for end in (
        lambda: owner.must("DELETE", f"/oauth/grants/{app.id}"),
        lambda: operate(demo, "oauth", "disconnect", owner.merchant, app.id),
        lambda: operate(demo, "oauth", "revoke", app.id),
    ):
        tokens, waiting = app.tokens(owner, scope="account:read"), app.code(owner)
        assert owner.send("DELETE", f"/oauth/clients/{app.id}").status == 404
        assert maker.send("DELETE", f"/oauth/grants/{app.id}").status == 404
        grants = operate(demo, "oauth", "list", owner.merchant)["grants"]
        assert [it["scope"] for it in grants if it["client"] == app.id] == ["account:read"]
        assert statuses(demo, tokens) == statuses(demo, own) == {200}
        end()
        assert statuses(demo, tokens) == {401}
        renewal = app.ask("refresh_token", refresh_token=tokens["refresh_token"])
        assert {renewal.status, app.exchange(waiting).status} <= {400, 401}
        assert app.id not in json.dumps(owner.must("GET", "/oauth/grants"))
    assert statuses(demo, own) == {401}
    assert actions(maker, app.id) == ["oauth.create", "oauth.revoke"]
    logged = {"oauth_grant.create", "oauth_grant.revoke", "oauth.disconnect"}
    assert set(actions(owner, app.id)) == logged
    log = json.dumps(operate(demo, "audit", "--verify"))
    assert app.secret not in log and waiting not in log


def test_a_client_is_checked_and_made_once(maker: Person, tmp_path: Path) -> None:
    form, key = {"name": "Till", "scope": "refunds:write"}, Jwk.generate(alg="ES256")
    before = len(maker.must("GET", "/oauth/clients")["data"])
    uris = ["javascript:alert(1)", "http://app.example", RETURN + "#a", "https://a@app.example"]
    wrong = [{"redirect_uris": uri} for uri in uris]
    wrong += [{"scope": "refunds"}, {"name": "a\u202eb"}, {"authentication": "none"}]
    for text in (key.to_pem(), key.to_json(), "{}"):
        wrong.append({"authentication": "key", "public_key": text})
        (tmp_path / "key").write_text(text)
        options = ["--name", "Private", "--scope", "read_only", "--public-key", tmp_path / "key"]
        done = run("oauth", "create", maker.merchant, *options, "--dir", maker.demo.folder)
        assert done.returncode == 64, done.stderr
    assert "name=Private" not in json.dumps(operate(maker.demo, "audit"))
    assert [maker.post("/oauth/clients", form | it).status for it in wrong] == [400] * len(wrong)
    sent = [maker.send("POST", "/oauth/clients", form, {"Idempotency-Key": it}) for it in "aab"]
    assert sent[0].json == sent[1].json and sent[0].json["secret"] != sent[2].json["secret"]
    assert len(maker.must("GET", "/oauth/clients")["data"]) == before + 2


@pytest.mark.long
def test_a_person_registers_denies_allows_and_disconnects_an_app(
    app: App, browser: Browser
) -> None:
    demo = app.demo
    # Another site than the console's, as the cookie is not sent along from there.
    ada, back = join(demo, Merchant(demo).id), f"{demo.base}/back"
    with visitor(browser, viewport=DESK) as page:
        tab = Tab(page, demo)
        page.goto(f"{tab.base}/oauth/authorize?{app.query(redirect_uri=back)}")
        tab.fill({"Account ID": ada.merchant})
        tab.sign_in(ada.email, ada.recovery_codes[0])
        expect(tab.main).to_contain_text("to the character")
        expect(tab.main.get_by_role("button", name=re.compile("Allow|Deny|Back"))).to_have_count(0)

        tab.open("apps")
        terms = {"Name": SCRIPT, "Scope": "account:read refunds:write", "Redirect URIs": back}
        app.secret = tab.act_for_secret("Create client", terms)
        app.id = tab.main.get_by_text("ca_test_").inner_text()
        link = f'<a href="{tab.base}/oauth/authorize?{app.query(redirect_uri=back)}">Connect</a>'
        page.route(f"{back}*", lambda route: route.fulfill(body=link, content_type="text/html"))
        page.goto(back)
        page.get_by_role("link").click()
        expect(tab.main).to_contain_text(f"{SCRIPT} asks to act for Shop ({ada.merchant})")
        expect(tab.main).to_contain_text("Read and changeRefunds")
        tab.review("consent")
        tab.button("Deny").click()
        page.wait_for_url(re.compile("error=access_denied"))
        page.get_by_role("link").click()
        tab.button("Allow").click()
        page.wait_for_url(re.compile(r"\?code="))
        tokens = app.exchange(query_of(page.url)["code"], redirect_uri=back).json
        assert statuses(demo, tokens) == {200}

        tab.open("apps")
        tab.review("apps")
        tab.act("Disconnect")
        assert statuses(demo, tokens) == {401}
        own = app.tokens()
        tab.act("Revoke")
        expect(tab.main).to_contain_text("No clients")
        assert statuses(demo, own) == {401}


def test_a_token_has_its_scope_in_the_words_of_the_request(cluster: Cluster, maker: Person) -> None:
    app, owner = App(cluster, maker.merchant), new_owner(cluster)
    for scope in ("read_write", "read_only", "customers:read customers:write"):
        own, granted = app.tokens(scope=scope), app.tokens(owner, scope=scope)
        renewed = app.ask("refresh_token", 1, refresh_token=granted["refresh_token"]).json
        assert [it["scope"] for it in (own, granted, renewed)] == [scope] * 3
    reader = app.ask("refresh_token", refresh_token=renewed["refresh_token"], scope="read_only")
    assert reader.json["scope"] == "customers:read"
