"""Single sign-on of the merchants' console, with Glewlwyd and with a provider that misbehaves."""

import json
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pytest
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from playwright.sync_api import Browser, Route, expect
from support.browser import visitor
from support.cluster import Cluster
from support.console import Authenticator, Person, Visitor, await_console, invite
from support.console_pages import DESK, Tab
from support.glewlwyd import Glewlwyd, glewlwyd
from support.money import Merchant
from support.odd_provider import CLIENT, METADATA, OddProvider, odd_provider
from support.single_sign_on import Attempt, member, terms
from support.waiting import eventually


@pytest.fixture(scope="module")
def cluster(module_path: Path) -> Iterator[Cluster]:
    cluster = Cluster(module_path / "cluster")
    try:
        await_console(cluster.start())
        # The cluster's version rises after its start.
        probe = new_owner(cluster)
        for probe.node in range(3):
            eventually(lambda: probe.send("DELETE", "/sso").status == 200, within=60)
        yield cluster
    finally:
        cluster.stop()


@pytest.fixture(scope="module")
def provider(module_path: Path) -> Iterator[Glewlwyd]:
    with glewlwyd(module_path) as running:
        yield running


def new_owner(cluster: Cluster) -> Person:
    return Person(cluster, invite(cluster, Merchant(cluster).id), Authenticator())


@pytest.fixture
def owner(cluster: Cluster) -> Person:
    return new_owner(cluster)


@pytest.fixture
def odd(owner: Person) -> Iterator[OddProvider]:
    with odd_provider() as running:
        owner.must("POST", "/sso", terms(running.issuer))
        yield running


def connect(owner: Person, provider: Glewlwyd) -> dict[str, str]:
    form = terms(provider.issuer, provider.add_client(owner.must("GET", "/sso")["redirect_uri"]))
    owner.must("POST", "/sso", form)
    return form


def sign_on(
    owner: Person, provider: Glewlwyd | OddProvider, status: int = 200, **who: Any
) -> Attempt:
    attempt = Attempt(owner)
    answer = attempt.finish(provider.authorize(attempt.url, **who))
    assert answer.status == status, (who, answer.body)
    assert ("set-cookie" in answer.headers) == (status == 200)
    return attempt


def refusal(owner: Person, odd: OddProvider, **claims: Any) -> str:
    attempt = Attempt(owner)
    return attempt.finish(odd.authorize(attempt.url, **claims)).error["message"]


def test_a_removed_owner_does_not_return_by_a_provider_of_their_own(
    owner: Person, odd: OddProvider
) -> None:
    other = Person(owner.demo, invite(owner.demo, owner.merchant), Authenticator())
    double = sign_on(owner, odd, groups=["leads"])
    sent = double.must("POST", "/members", {"email": "me@home.example", "role": "admin"})
    form = {"token": sent["invitation_url"].split("#")[1]}
    assert Visitor(owner.demo).post("/invitation", form).status == 200
    other.must("DELETE", f"/members/{owner.id}")
    assert double.get("/session").status == 401
    assert "suspended" in refusal(owner, odd, groups=["leads"])
    other.must("POST", "/sso", terms(odd.issuer))
    sign_on(other, odd, groups=["leads"])
    assert Visitor(owner.demo).post("/invitation", form).status == 404


@pytest.mark.long
def test_a_role_follows_the_groups_at_the_provider(owner: Person, provider: Glewlwyd) -> None:
    connect(owner, provider)
    provider.add_user("ada", ["desk", "leads"])
    ada = sign_on(owner, provider, name="ada")
    first = member(ada)
    assert (first["email"], first["name"], first["role"]) == ("ada@corp.example", "Ada", "admin")
    assert ada.get("/v1/payment_intents").status == 200

    provider.change_user("ada", ["desk"], "lovelace@corp.example")
    provider.rotate_key()
    second = member(sign_on(owner, provider, name="ada"))
    assert (second["id"], second["email"]) == (first["id"], "lovelace@corp.example")
    assert ada.get("/members").status == 403

    provider.change_user("ada", ["canteen"])
    sign_on(owner, provider, 403, name="ada")
    assert ada.get("/session").status == 401
    assert [line["detail"] for line in owner.must("GET", "/audit?limit=4")["data"]] == [
        "has no role at the provider",
        "by single sign-on, as support",
        "by single sign-on, as admin",
        f"at {provider.issuer}, leads as admin, desk as support",
    ]


@pytest.mark.long
def test_a_code_is_for_one_browser_and_one_team(owner: Person, provider: Glewlwyd) -> None:
    form, neighbour = connect(owner, provider), new_owner(owner.demo)
    neighbour.must("POST", "/sso", form)
    provider.add_user("bo", ["desk"])
    own, other = Attempt(owner), Attempt(owner)
    callback = provider.authorize(own.url, "bo")
    states = [one.url.split("state=")[1].split("&")[0] for one in (own, other)]
    assert other.finish(callback).status == 401
    # Only the provider's check of PKCE can refuse this one.
    assert "tokens failed" in other.finish(callback.replace(*states)).error["message"]
    moved = own.finish(callback.replace(owner.merchant, neighbour.merchant))
    assert "Begin again" in moved.error["message"]
    callback = provider.authorize(own.url, "bo")
    assert [own.finish(callback, node).status for node in (1, 2)] == [200, 401]


def test_an_id_token_counts_once_at_three_nodes(owner: Person, odd: OddProvider) -> None:
    attempt = Attempt(owner)
    callback = odd.authorize(attempt.url)
    assert attempt.finish(f"{callback}&iss=other").status == 401
    with ThreadPoolExecutor(3) as threads:
        found = threads.map(lambda node: attempt.finish(callback, node).status, range(3))
    assert sorted(found) == [200, 401, 401]
    name, secret = attempt.first_cookie.split("=")[0], attempt.first_cookie.split(".")[1]
    for start in (int(time.time() * 1000) + 1, -(2**63), 2**63 - 1, ""):
        attempt.first_cookie = f"{name}={start}.{secret}"
        assert attempt.finish(callback).status == 401


@pytest.mark.long
def test_wrong_id_tokens_are_refused(owner: Person, odd: OddProvider) -> None:
    now = int(time.time())
    wrong: dict[str, list[Any]] = {
        "alg": ["none", "HS256"],
        "key": [Ed25519PrivateKey.generate()],
        "iss": [odd.issuer + "/", None],
        "aud": ["other", [CLIENT[0], "other"], None],
        "azp": ["other"],
        "nonce": ["other", None],
        "exp": [now - 120, None],
        "iat": [now + 3600],
        "nbf": [now + 3600],
        "sub": ["", "a\nb", 7],
    }
    for claim, values in wrong.items():
        for value in values:
            sign_on(owner, odd, 401, **{claim: value})
    sign_on(owner, odd, 403, email_verified=False)
    sign_on(owner, odd, 403, groups=["owner", "Desk", {"desk": 1}])
    sign_on(owner, odd, 400, email=owner.email, email_verified=True)
    assert [one["id"] for one in owner.must("GET", "/members")["data"]] == [owner.id]
    sign_on(owner, odd, aud=[CLIENT[0], "other"], azp=CLIENT[0], exp=now + 300.5)


@pytest.mark.long
def test_claims_may_be_nested_or_in_the_user_info(owner: Person, odd: OddProvider) -> None:
    owner.must("POST", "/sso", terms(odd.issuer) | {"role_claim": "realm.roles"})
    assert member(sign_on(owner, odd, realm={"roles": ["leads"]}))["role"] == "admin"
    odd.documents["/userinfo"] |= {"realm.roles": "desk", "email": "Ada@Corp.example"}
    assert member(sign_on(owner, odd, email=None))["role"] == "support"
    sign_on(owner, odd, 401, sub="eve")


def test_only_a_claim_that_was_sent_removes_a_member(owner: Person, odd: OddProvider) -> None:
    ada = sign_on(owner, odd)
    elsewhere = {"_claim_names": {"groups": "src1"}, "_claim_sources": {"src1": {}}}
    assert "too many groups" in refusal(owner, odd, groups=None, **elsewhere)
    assert "no claim groups" in refusal(owner, odd, groups=None)
    for unreadable in ({"desk": {}}, [{"name": "desk"}], [17]):
        assert "neither a text nor a list" in refusal(owner, odd, groups=unreadable)
    assert member(ada)["role"] == "support"
    assert "no group that has a role" in refusal(owner, odd, groups=[])
    assert ada.get("/session").status == 401


def test_the_claim_with_the_address_can_be_chosen(owner: Person, odd: OddProvider) -> None:
    name = {"preferred_username": "Ada@Corp.example"}
    assert "email_claim" in refusal(owner, odd, email=None, **name)
    owner.must("POST", "/sso", terms(odd.issuer) | {"email_claim": "preferred_username"})
    assert owner.must("GET", "/sso")["provider"]["email_claim"] == "preferred_username"
    assert member(sign_on(owner, odd, email=None, **name))["email"] == "ada@corp.example"
    assert "unverified" in refusal(owner, odd, email_verified=False, **name)


def test_keycloaks_large_tokens_and_roles_are_read(owner: Person, odd: OddProvider) -> None:
    many = [f"/corp/europe/departments/purchasing/team-{it:04}" for it in range(1900)] + ["leads"]
    large = sign_on(owner, odd, groups=many, access=odd.token({"groups": many}))
    assert member(large)["role"] == "admin"

    owner.must("POST", "/sso", terms(odd.issuer) | {"role_claim": "realm_access.roles"})
    claims = {"iss": odd.issuer, "sub": "ada", "realm_access": {"roles": ["desk"]}}
    # The user info is not needed, and may fail for a large token.
    info = odd.documents.pop("/userinfo")
    assert member(sign_on(owner, odd, access=odd.token(claims)))["role"] == "support"
    odd.documents["/userinfo"] = info
    for wrong in [
        odd.token(claims | {"sub": "eve"}),
        odd.token(claims | {"iss": "https://other.example"}),
        odd.token(claims, key=Ed25519PrivateKey.generate()),
    ]:
        assert "no claim realm_access.roles" in refusal(owner, odd, access=wrong)


def test_the_team_gives_the_roles_where_google_has_no_groups(
    owner: Person, odd: OddProvider
) -> None:
    settings = {"role_claim": "hd", "roles[viewer]": "corp.example", "role_source": "team"}
    owner.must("POST", "/sso", terms(odd.issuer) | settings)
    first = member(sign_on(owner, odd, groups=None, hd="corp.example"))
    owner.must("POST", f"/members/{first['id']}", {"role": "developer"})
    second = member(sign_on(owner, odd, groups=None, hd="corp.example"))
    assert (first["role"], second["role"]) == ("viewer", "developer")
    assert "no claim hd" in refusal(owner, odd, groups=None, email="eve@mail.example")


@pytest.mark.long
def test_only_an_owner_changes_it_and_that_ends_its_sessions(
    owner: Person, odd: OddProvider
) -> None:
    admin = sign_on(owner, odd, groups="leads")
    assert admin.post("/sso", terms(odd.issuer)).status == 403
    assert admin.send("DELETE", "/sso").status == 403
    assert admin.post("/me/passkeys", Authenticator().create(admin)).status == 400
    assert owner.post(f"/members/{member(admin)['id']}", {"role": "owner"}).status == 400
    assert CLIENT[1] not in json.dumps([owner.must("GET", page) for page in ("/sso", "/audit")])

    kept = terms(odd.issuer) | {"client_secret": ""}
    assert owner.post("/sso", kept | {"issuer": odd.issuer + "/"}).error["param"] == "client_secret"
    owner.must("POST", "/sso", kept)
    again = sign_on(owner, odd)
    assert [one.get("/session").status for one in (admin, again)] == [401, 200]
    owner.must("DELETE", "/sso")
    assert [one.get("/session").status for one in (again, owner)] == [401, 200]
    for account in (owner.merchant, "acct_" + "1" * 17, "x"):
        assert "no single sign-on" in again.post("/sso/begin", {"account": account}).body.decode()


def test_a_wrong_provider_is_refused_with_its_fault(owner: Person, odd: OddProvider) -> None:
    right = odd.documents[METADATA]
    for metadata, words in [
        (None, "status 404"),
        (b"[" * 50_000, "no JSON object"),
        (b" " * 270_000, "too long"),
        (right | {"issuer": odd.issuer + "/"}, "another issuer"),
        (right | {"authorization_endpoint": "javascript:void(0)"}, "no authorization_endpoint"),
        (right | {"jwks_uri": right["userinfo_endpoint"]}, "no usable key"),
    ]:
        odd.documents[METADATA] = metadata
        assert words in owner.post("/sso", terms(odd.issuer)).error["message"]


@pytest.mark.long
def test_the_pages_set_it_up_and_sign_in(
    browser: Browser, owner: Person, provider: Glewlwyd
) -> None:
    def log_in(route: Route) -> None:
        callback = provider.authorize(route.request.url, "cy")
        route.fulfill(content_type="text/html", body=f'<a href="{callback}">Continue</a>')

    provider.add_user("cy", ["desk"])
    with visitor(browser, viewport=DESK) as page:
        tab = Tab(page, owner.demo)
        tab.adopt(owner)
        tab.open("team")
        name, secret = provider.add_client(page.get_by_text("/console/sso/").inner_text())
        client = {"Issuer": provider.issuer, "Client ID": name, "Client secret": secret}
        tab.act("Set up", client | {"Support group": "desk"})
        expect(tab.main).to_contain_text(provider.issuer)
        tab.review("single-sign-on")

        page.context.clear_cookies()
        page.route(f"{provider.issuer}/**", log_in)
        tab.open("security?from=mail")
        tab.button("Use single sign-on").click()
        page.get_by_role("link", name="Continue").click()
        expect(tab.main).to_contain_text("cy@corp.example")
        assert page.url == f"{tab.base}/console/test/security?from=mail"
        expect(tab.button("Set password")).to_have_count(0)

        page.goto(f"{tab.base}/console/sso/{owner.merchant}?code=old&state=old")
        expect(tab.main).to_contain_text("Begin again")
