"""The authorization server, judged by requests-oauth2client, Authlib and Stripe's SDK."""

import hashlib
import json
import subprocess
import time
import uuid
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pytest
import requests
import stripe
from authlib.integrations.requests_client import OAuth2Session
from authlib.oauth2.rfc7523 import PrivateKeyJWT
from authlib.oauth2.rfc8414 import AuthorizationServerMetadata
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat
from jwskate import Jwk, JwkSet, SignedJwt
from requests_oauth2client import OAuth2Client, OAuth2ClientCredentialsAuth
from support import wire
from support.apps import METADATA, VERIFIER, App
from support.cluster import Cluster, pay
from support.console import Authenticator, Person, base64url, invite
from support.demo import address, run
from support.jurisdictions import TwoJurisdictions
from support.money import Merchant, operate
from support.vault import must
from support.waiting import eventually

TOKEN, CUSTOMERS = "/oauth/token", "/v1/customers"
GRANT = {"grant_type": "client_credentials"}
# All nodes under one name, as behind a load balancer.
HOST, ORIGIN = {"Host": "pay.example"}, "http://pay.example"
KEY = Jwk.generate(alg="ES256").with_kid_thumbprint()
OTHER_KEY = Jwk.generate(alg="ES256")


@pytest.fixture(scope="module")
def cluster(module_path: Path) -> Iterator[Cluster]:
    cluster = Cluster(module_path / "cluster")
    try:
        cluster.start()
        eventually(lambda: all(send(cluster, node, METADATA).status == 200 for node in range(3)))
        eventually(lambda: operate(cluster, "merchants", "list"), within=30)
        yield cluster
        cluster.assert_reconciled()
    finally:
        cluster.stop()


@pytest.fixture(scope="module")
def merchant(cluster: Cluster) -> str:
    return cluster.get("/v1/account").json["id"]


@pytest.fixture(scope="module")
def app(cluster: Cluster, merchant: str) -> App:
    return App(cluster, merchant)


@pytest.fixture(scope="module")
def signer(cluster: Cluster, merchant: str, module_path: Path) -> App:
    file = module_path / "key.json"
    file.write_text(KEY.public_jwk().to_json())
    return App(cluster, merchant, "--public-key", file)


def send(cluster: Cluster, node: int, path: str, form: Any = None, **headers: str) -> wire.Answer:
    method = "GET" if form is None else "POST"
    return wire.send(address(cluster.nodes[node]["http"]), method, path, form, HOST | headers)


def statuses(cluster: Cluster, token: str, form: Any = None) -> set[int]:
    bearer = f"Bearer {token}"
    return {send(cluster, node, CUSTOMERS, form, Authorization=bearer).status for node in range(3)}


def signed(key: Jwk, header: dict[str, Any], claims: dict[str, Any]) -> str:
    parts = ".".join(base64url(json.dumps(part).encode()) for part in (header, claims))
    return f"{parts}.{base64url(key.sign(parts.encode()))}"


def proof(path: str, token: str = "", key: Jwk = KEY, header: Any = (), **changes: Any) -> str:
    claims = {"jti": str(uuid.uuid4()), "htm": "POST", "htu": ORIGIN + path, "iat": time.time()}
    claims["ath"] = base64url(hashlib.sha256(token.encode()).digest())
    usual = {"typ": "dpop+jwt", "alg": key.alg, "jwk": key.public_jwk().to_dict()}
    return signed(key, usual | dict(header), claims | changes)


def assertion(app: App, key: Jwk = KEY, **changes: Any) -> dict[str, str]:
    claims = {"iss": app.id, "sub": app.id, "aud": ORIGIN, "exp": time.time() + 600}
    claims["jti"] = str(uuid.uuid4())
    return GRANT | {
        "client_assertion_type": "urn:ietf:params:oauth:client-assertion-type:jwt-bearer",
        "client_assertion": signed(key, {"alg": key.alg}, claims | changes),
    }


def bound_token(cluster: Cluster, app: App, key: Jwk = KEY) -> str:
    form = GRANT | {"client_secret": app.secret}
    answer = send(cluster, 0, TOKEN, form, DPoP=proof(TOKEN, key=key))
    assert answer.json.get("token_type") == "DPoP", answer.body
    return answer.json["access_token"]


def test_the_metadata_is_valid_and_its_keys_verify_a_token(cluster: Cluster, app: App) -> None:
    metadata = send(cluster, 0, METADATA, **{"X-Forwarded-Proto": "https"}).json
    AuthorizationServerMetadata(metadata).validate()
    assert metadata["issuer"] == "https://pay.example"
    token = SignedJwt(app.tokens()["access_token"])
    keys = JwkSet(send(cluster, 2, "/oauth/jwks").json)
    token.validate(keys.get_jwk_by_kid(token.kid), issuer=cluster.base, client_id=app.id)
    assert token.typ == "at+jwt"
    assert not keys.is_private


def test_a_token_works_at_every_node_until_it_is_revoked(
    cluster: Cluster, app: App, signer: App
) -> None:
    library, stranger = app.library(), signer.library(private_key=KEY)
    token, reader = library.client_credentials(), library.client_credentials("customers:read")
    assert pay(stripe.StripeClient(str(token), base_addresses={"api": cluster.base})).latest_charge
    assert stranger.introspect_token(token) == {"active": False}
    stranger.revoke_access_token(token)
    assert statuses(cluster, str(token), {}) == statuses(cluster, str(reader)) == {200}
    assert statuses(cluster, str(reader), {}) == {403}
    assert library.revoke_access_token(token)
    assert statuses(cluster, str(token), {}) == {401}
    assert library.introspect_token(token) == {"active": False}
    assert library.introspect_token(reader)["scope"] == "customers:read"
    assert library.revoke_access_token(reader)
    assert statuses(cluster, str(reader)) == {401}


def test_authlib_authenticates_by_secret_and_by_key(
    cluster: Cluster, merchant: str, app: App, tmp_path: Path
) -> None:
    key, url = Jwk.generate(alg="RS256", key_size=2048), cluster.base + TOKEN
    (tmp_path / "key.pem").write_text(key.public_jwk().to_pem())
    keyed = App(cluster, merchant, "--public-key", tmp_path / "key.pem")
    for client, secret, method in [
        (app, app.secret, "client_secret_basic"),
        (app, app.secret, "client_secret_post"),
        (keyed, key.to_pem(), PrivateKeyJWT(url)),
    ]:
        with OAuth2Session(client.id, secret, token_endpoint_auth_method=method) as session:
            session.fetch_token(url, **GRANT)
            assert session.get(cluster.base + "/v1/account").json()["id"] == merchant


def test_stripes_sdk_pays_and_retries_with_a_bound_token(cluster: Cluster, signer: App) -> None:
    library = signer.library(private_key=KEY, dpop_bound_access_tokens=True)
    with requests.Session() as session:
        session.auth = authentication = OAuth2ClientCredentialsAuth(library)
        for node in cluster.nodes:
            client = stripe.StripeClient(
                "unused",
                base_addresses={"api": address(node["http"])},
                http_client=stripe.RequestsClient(session=session),
                max_network_retries=1,
            )
            paid = pay(client)
            assert client.v1.payment_intents.list({"limit": 1}).data[0].id == paid.id
        # The head of an upload is checked before its body.
        file = {"file": ("a.pdf", b"%PDF-1.4\n")}
        sent = session.post(cluster.base + "/v1/files", {"purpose": "dispute_evidence"}, files=file)
        assert sent.status_code == 200, sent.text
        session.headers["Sunny-Fault"] = "answer-lost"
        assert pay(client).last_response.headers["Idempotent-Replayed"] == "true"
        assert statuses(cluster, str(authentication.token)) == {401}
        library.revoke_access_token(authentication.token)
        del session.headers["Sunny-Fault"]
        with pytest.raises(stripe.AuthenticationError, match="revoked"):
            pay(client)


def test_a_proof_may_have_any_announced_algorithm(cluster: Cluster, app: App) -> None:
    rsa = Jwk.generate(alg="RS256", key_size=2048).to_dict()
    for name in send(cluster, 0, METADATA).json["dpop_signing_alg_values_supported"]:
        known = name.replace("Ed25519", "EdDSA")
        key = Jwk(rsa | {"alg": name}) if name[0] in "RP" else Jwk.generate(alg=known)
        header = {"alg": name, "jwk": key.public_jwk().minimize().to_dict()}
        form = GRANT | {"client_secret": app.secret}
        answer = send(cluster, 0, TOKEN, form, DPoP=proof(TOKEN, key=key, header=header))
        assert answer.status == 200, name
        assert SignedJwt(answer.json["access_token"]).claims["cnf"] == {"jkt": key.thumbprint()}


@pytest.mark.parametrize("algorithm", ["ES256", "ES384", "ES512", "EdDSA", "PS256"])
def test_every_kind_of_key_is_read_from_pem(
    cluster: Cluster, merchant: str, tmp_path: Path, algorithm: str
) -> None:
    size = {"key_size": 2048} if algorithm == "PS256" else {}
    key, other = (Jwk.generate(alg=algorithm, **size) for _ in range(2))
    # RSA has a second form, which `openssl rsa -RSAPublicKey_out` writes.
    form = PublicFormat.PKCS1 if size else PublicFormat.SubjectPublicKeyInfo
    pem = key.public_jwk().cryptography_key.public_bytes(Encoding.PEM, form)
    (tmp_path / "key.pem").write_bytes(pem)
    keyed = App(cluster, merchant, "--public-key", tmp_path / "key.pem")
    assert send(cluster, 0, TOKEN, assertion(keyed, key)).status == 200
    assert send(cluster, 0, TOKEN, assertion(keyed, other)).json["error"] == "invalid_client"


def test_pem_has_one_usable_key_which_may_be_for_pss_only(
    cluster: Cluster, merchant: str, tmp_path: Path
) -> None:
    def pem(*options: str) -> bytes:
        private = subprocess.check_output(["openssl", "genpkey", "-quiet", "-algorithm", *options])
        return subprocess.check_output(["openssl", "pkey", "-pubout"], input=private)

    def exit_code(text: bytes) -> int:
        (tmp_path / "key.pem").write_bytes(text)
        options = ["--name", "Keyed", "--scope", "read_only", "--public-key", tmp_path / "key.pem"]
        return run("oauth", "create", merchant, *options, "--dir", cluster.folder).returncode

    assert exit_code(pem("RSA-PSS")) == 0
    assert exit_code(pem("RSA", "-pkeyopt", "rsa_keygen_bits:1024")) == 64
    assert exit_code(pem("X25519")) == 64
    assert exit_code(pem("ED25519") + pem("ED25519")) == 64


def test_an_rsa_key_whose_signatures_need_no_secret_is_refused(cluster: Cluster, app: App) -> None:
    key = Jwk.generate(alg="RS256", key_size=2048)
    trivial = key.public_jwk().minimize().to_dict() | {"e": "AQ"}
    parts = proof(TOKEN, key=key, header={"jwk": trivial}).rpartition(".")[0]
    # Under the exponent 1, the padded digest is its own signature.
    numbers = key.public_jwk().cryptography_key.public_numbers()
    padded = pow(int.from_bytes(key.sign(parts.encode())), numbers.e, numbers.n).to_bytes(256)
    form = GRANT | {"client_secret": app.secret}
    answer = send(cluster, 0, TOKEN, form, DPoP=f"{parts}.{base64url(padded)}")
    assert answer.json["error"] == "invalid_dpop_proof"


def test_a_forged_token_is_refused(cluster: Cluster, app: App) -> None:
    text = app.tokens(scope="customers:read")["access_token"]
    token, (head, body, signature) = SignedJwt(text), text.split(".")
    public = JwkSet(send(cluster, 0, "/oauth/jwks").json).get_jwk_by_kid(token.kid)
    as_secret = Jwk({"kty": "oct", "alg": "HS256", "k": base64url(public.to_pem().encode())})
    forged = [
        f"{head}.{body}.",
        f"{head}.{body}.{base64url(bytes(64))}",
        text[:-4],
        signed(as_secret, token.headers | {"alg": "HS256"}, token.claims),
        signed(KEY, token.headers | {"jwk": KEY.public_jwk().to_dict()}, token.claims),
    ]
    for name in ("none", "nOnE", "ES384", "RS256"):
        other = base64url(json.dumps(token.headers | {"alg": name}).encode())
        forged += [f"{other}.{body}.", f"{other}.{body}.{signature}"]
    for change in ({"aud": "urn:sunny:other"}, {"scope": "customers:write"}, {"iat": 2**63}):
        forged.append(f"{head}.{base64url(json.dumps(token.claims | change).encode())}.{signature}")
    assert statuses(cluster, text) == {200}
    for one in forged:
        answer = send(cluster, 1, CUSTOMERS, Authorization=f"Bearer {one}")
        assert (answer.status, answer.error["code"]) == (401, "unknown_token"), one
        assert 'Bearer error="invalid_token"' in answer.headers["www-authenticate"]


def test_a_proof_is_bound_to_its_request_token_key_and_time(cluster: Cluster, app: App) -> None:
    token = bound_token(cluster, app)
    changes: list[dict[str, Any]] = [
        {"htm": "GET"},
        {"htu": f"{ORIGIN}{CUSTOMERS}/"},
        {"htu": "http://other.example" + CUSTOMERS},
        {"ath": None},
        {"jti": None},
        {"iat": time.time() - 50},
        {"iat": time.time() + 120},
        {"key": OTHER_KEY},
        {"key": OTHER_KEY, "header": {"jwk": KEY.public_jwk().to_dict()}},
        {"header": {"jwk": KEY.to_dict()}},
        {"header": {"jwk": KEY.public_jwk().to_dict() | {"x": OTHER_KEY["x"]}}},
        {"header": {"typ": "JWT"}},
        {"header": {"alg": "none"}},
    ]
    for headers in [{}] + [{"DPoP": proof(CUSTOMERS, token, **change)} for change in changes]:
        answer = send(cluster, 1, CUSTOMERS, {}, Authorization=f"DPoP {token}", **headers)
        assert (answer.status, answer.error["code"]) == (401, "invalid_dpop_proof"), headers


def test_wrong_requests_for_a_token_are_named(
    cluster: Cluster, merchant: str, app: App, signer: App
) -> None:
    good = GRANT | {"client_secret": app.secret}
    strict, public = App(cluster, merchant, "--dpop"), App(cluster, merchant, "--public")
    cases: dict[tuple[int, str], list[Any]] = {
        (401, "invalid_client"): [
            GRANT,
            *(GRANT | {"client_id": one.id} for one in (app, signer, public)),
            good | {"client_id": signer.id},
            good | {"client_secret": app.secret[:-8] + "x" * 8},
            good | {"client_secret": app.secret.replace("_test_", "_live_")},
            good | {"client_secret": cluster.key},
            assertion(app),
            assertion(signer, OTHER_KEY),
            assertion(signer, aud="http://other.example"),
            assertion(signer, aud=[ORIGIN, "http://other.example"]),
            assertion(signer, iss=app.id),
            assertion(signer, jti=None),
            assertion(signer, nbf=time.time() + 300),
            *(assertion(signer, exp=end) for end in (None, time.time() - 5, time.time() + 7200)),
            b"\xff\x00%%=&=",
        ],
        (400, "invalid_request"): [good | {"grant_type": ""}, "a=1&a=2", {"a": "x" * 20_000}],
        (400, "invalid_scope"): [good | {"scope": "everything"}],
        (400, "invalid_grant"): [good | {"grant_type": "refresh_token", "refresh_token": "rt_é"}],
        (400, "invalid_dpop_proof"): [GRANT | {"client_secret": strict.secret}],
        (400, "unsupported_grant_type"): [good | {"grant_type": "password"}],
        (405, "invalid_request"): [None],
    }
    for expected, forms in cases.items():
        for form in forms:
            answer = send(cluster, 2, TOKEN, form)
            assert (answer.status, answer.json.get("error")) == expected, form


@pytest.fixture(scope="module")
def person(cluster: Cluster) -> Person:
    return Person(cluster, invite(cluster, Merchant(cluster).id), Authenticator())


def test_a_public_clients_grant_needs_more_than_a_used_code(
    cluster: Cluster, merchant: str, person: Person
) -> None:
    app = App(cluster, merchant, "--public")
    code = app.code(person)

    def ask(grant: str, key: Jwk = KEY, **form: str) -> Any:
        form |= {"grant_type": grant, "client_id": app.id}
        return send(cluster, 1, TOKEN, form, DPoP=proof(TOKEN, key=key)).json

    refresh = ask("authorization_code", code=code, code_verifier=VERIFIER)["refresh_token"]
    guess = f"rt_{code[3:]}".ljust(len(refresh), "x")
    assert ask("refresh_token", refresh_token=guess)["error"] == "invalid_grant"
    assert send(cluster, 2, "/oauth/revoke", {"client_id": app.id, "token": guess}).status == 200
    assert ask("refresh_token", OTHER_KEY, refresh_token=refresh)["error"] == "invalid_dpop_proof"
    assert ask("refresh_token", refresh_token=refresh)["token_type"] == "DPoP"


def test_a_refresh_survives_its_retry_and_not_a_copy(
    cluster: Cluster, app: App, person: Person
) -> None:
    form = {"grant_type": "refresh_token", "client_secret": app.secret}
    form["refresh_token"] = app.tokens(person)["refresh_token"]
    first, retry = (send(cluster, n, TOKEN, form, **{"Idempotency-Key": "a"}).json for n in (0, 1))
    assert first["refresh_token"] == retry["refresh_token"] != form["refresh_token"]
    assert statuses(cluster, retry["access_token"]) == {200}
    assert send(cluster, 2, TOKEN, form).json["error"] == "invalid_grant"
    assert statuses(cluster, retry["access_token"]) == {401}
    assert app.ask("refresh_token", refresh_token=retry["refresh_token"]).status == 400


def test_a_proof_and_an_assertion_count_once_at_all_nodes_and_under_a_new_leader(
    cluster: Cluster, app: App, signer: App
) -> None:
    leader, token = cluster.leader(), bound_token(cluster, app)
    made = time.time() + 10
    used = (proof(CUSTOMERS, token, iat=made), assertion(signer))

    def use(node: int, pair: tuple[str, dict[str, str]] = used) -> tuple[int, int]:
        answer = send(cluster, node, CUSTOMERS, {}, Authorization=f"DPoP {token}", DPoP=pair[0])
        return answer.status, send(cluster, node, TOKEN, pair[1]).status

    with ThreadPoolExecutor(6) as pool:
        for results in zip(*pool.map(use, [0, 1, 2] * 2), strict=True):
            assert sorted(results) == [200] + [401] * 5
    survivor = (cluster.names.index(leader) + 1) % 3
    cluster.kill(leader)
    try:
        assert use(survivor) == (401, 401)
        assert use(survivor, (proof(CUSTOMERS, token, iat=made), assertion(signer))) == (200, 200)
    finally:
        cluster.restart_all(leader)


@pytest.mark.long
def test_tokens_cross_jurisdictions_and_need_only_their_own(tmp_path: Path) -> None:
    cluster = TwoJurisdictions(tmp_path)
    home, abroad = cluster.base(cluster.home), cluster.base(cluster.abroad)
    with (cluster.shop / cluster.home / "node.yaml").open("a") as file:
        file.write(f'oauth:\n  origins: ["{home}"]\n')
    try:
        cluster.start()
        eventually(lambda: all(wire.send(b, "GET", METADATA).status == 200 for b in (home, abroad)))
        accounts = cluster.client(cluster.home).v1.accounts
        eventually(lambda: accounts.retrieve_current().created, within=30)
        terms = [accounts.retrieve_current().id, "--name", "Till", "--scope", "read_write"]
        admin = ["--admin", cluster.nodes[0]["admin"], "--operator", cluster.reader()]
        made = json.loads(must("oauth", "create", *terms, *admin, "--output", "json"))

        def token(base: str) -> Any:
            secret = (made["client"]["id"], made["client_secret"])
            return OAuth2Client(base + TOKEN, secret, testing=True).client_credentials(dpop=True)

        def status(base: str, token: Any, path: str = "/v1/payment_intents") -> int:
            form = {"amount": 100, "currency": "usd"} if path != CUSTOMERS else {}
            return requests.post(base + path, form, auth=token, timeout=30).status_code

        assert status(home, token(abroad)) == status(abroad, token(home), CUSTOMERS) == 200
        assert status(abroad, token(home)) == 421
        assert len({key["x"] for key in wire.send(home, "GET", "/oauth/jwks").json["keys"]}) == 6
        assert b"oauth.origins" in wire.send(home, "POST", TOKEN, GRANT, HOST).body
        cluster.kill(cluster.abroad)
        assert status(home, token(home)) == 200
    finally:
        cluster.stop()
