"""Signed reads of payments, and single sign-on of the operators' console at Glewlwyd."""

import json
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

import pytest
import yaml
from playwright.sync_api import Route, expect
from support import wire
from support.browser import inspect, running_browser, visitor
from support.cluster import pay
from support.glewlwyd import Glewlwyd, glewlwyd
from support.made_cluster import free_ports
from support.operator_console import OperatorConsole, Session, running_console
from support.signed_reads import signed
from support.vault import OperatedCluster, must, refusal
from support.waiting import eventually

ROLES = {"admin": ["oncall"], "support": ["helpdesk"], "viewer": ["staff", "guests"]}
PEOPLE = {"ada": ["staff", "oncall"], "sam": ["helpdesk"], "vic": ["guests"], "eve": ["admin"]}


@pytest.fixture(scope="module")
def cluster(module_path: Path) -> Iterator[OperatedCluster]:
    cluster = OperatedCluster(module_path, "eu-1@eu", options=["--production"])
    try:
        cluster.start()
        eventually(lambda: must("cluster", "version", "--raise", *cluster.asked("eu-1")))
        yield cluster
    finally:
        cluster.stop()


@pytest.fixture(scope="module")
def payment(cluster: OperatedCluster) -> str:
    return pay(cluster.clients()[0]).id


# Signed reads


def read(cluster: OperatedCluster, target: str, headers: dict[str, str]) -> wire.Answer:
    return wire.send(f"http://{cluster.nodes[0]['admin']}", "GET", target, None, headers)


def test_no_page_shows_a_payment_unsigned(cluster: OperatedCluster, payment: str) -> None:
    paths = read(cluster, "/none", {}).body.decode().partition(": ")[2].strip().split(", ")
    closed = set()
    for path in paths:
        answer = read(cluster, f"{path}?id={payment}&node=eu-1&page=metrics", {})
        assert payment.encode() not in answer.body, path
        if answer.status == 401:
            closed.add(path.removeprefix("/admin/"))
    assert " ".join(sorted(closed)) == (
        "adjustments attempts books card-files changes chart controls debts decisions exposure "
        "fee-statement filings merchant-list payment payments payout-list payout-overview payouts "
        "postings replica restore-tasks retention rule-packs sanctions settlement totals"
    )
    for change, status in [("settlement/charge", 401), ("cluster/drain", 200)]:
        assert read(cluster, f"/admin/plan?change={change}&id=a:1:1&note=x", {}).status == status
    for page in ("payment", "traces", "activity", "%70ayment", "logs&page=payment"):
        assert read(cluster, f"/admin/peer?node=eu-1&page={page}/{payment}", {}).status == 401


def test_a_signature_opens_one_page_once(cluster: OperatedCluster, payment: str) -> None:
    path = "/admin/payments"
    headers = signed(cluster, f"GET {path}")
    assert read(cluster, "/admin/payouts", headers).status == 401
    assert payment.encode() in read(cluster, path, headers).body
    assert read(cluster, path, headers).status == 401
    assert read(cluster, path, signed(cluster, f"POST {path}")).status == 401
    for at, status in [(1, 401), (2**63 - 1, 401), (-(2**63), 400)]:
        assert read(cluster, path, signed(cluster, f"GET {path}", at)).status == status


def test_commands_sign_their_reads(cluster: OperatedCluster, payment: str, tmp_path: Path) -> None:
    asked, journal = cluster.asked("eu-1"), f"--journal=acquirer={cluster.folder}/acquirer.sqlite"
    folders = ["--folder", cluster.shop / "authority", "--into", tmp_path / "leaver"]
    must("cluster", "operator", "create", "leaver", *folders)
    must("cluster", "operator", "revoke", "leaver", *asked)
    for command in [
        ("payments", "explain", payment),
        ("reconcile", journal),
        ("settlement", "breaks"),
        ("routing", "replay"),
    ]:
        must(*command, *asked)
        assert "--operator" in refusal(*command, *asked[:2])
        assert "revoked" in refusal(*command, *asked[:3], tmp_path / "leaver")


def place_hold_and_account(cluster: OperatedCluster) -> list[str]:
    """Returns a text for the readers of closed pages, and one for operators alone."""
    asked, texts = cluster.asked("eu-1"), ["court-order-5", "DE89370400440532013000"]
    made = must("merchants", "create", "--name", "Held", "-o", "json", *asked)
    merchant = json.loads(made)["merchant"]["id"]
    must("compliance", "holds", "place", merchant, "--matter", texts[0], *asked)
    must("payouts", merchant, "--account", texts[1], "--holder", "Held", *asked)
    return texts


def test_the_open_audit_log_has_no_closed_field(cluster: OperatedCluster) -> None:
    asked, texts = cluster.asked("eu-1"), place_hold_and_account(cluster)
    page = read(cluster, "/admin/audit", {}).body.decode()
    assert "retention hold id=(hidden) matter=(hidden)" in page
    for shown in (page, must("audit", *asked[:2])):
        assert not any(text in shown or text.encode().hex() in shown for text in texts)
    for audience in ("compliance", "operators"):
        assert read(cluster, f"/admin/audit?audience={audience}", {}).status == 401
    assert "--operator" in refusal("audit", "--verify", *asked[:2])
    whole = must("audit", "--verify", *asked)
    assert all(text in whole for text in texts) and whole.strip().endswith("none is wrong")


def test_an_invitation_ends_with_its_operator(cluster: OperatedCluster, tmp_path: Path) -> None:
    asked, base = cluster.asked("eu-1"), f"http://{cluster.nodes[0]['http']}"
    folders = ["--folder", cluster.shop / "authority", "--into", tmp_path / "host"]
    must("cluster", "operator", "create", "host", *folders)
    merchant = json.loads(must("merchants", "create", "--name", "Shop", *asked, "--output=json"))
    invitation = [merchant["merchant"]["id"], "a@shop.example", "--role=owner", "--url", base]
    link = must("team", "invite", *invitation, *asked[:3], tmp_path / "host")
    form, headers = {"token": link.split("#")[1].strip()}, {"Sunny-Console": "test"}
    assert wire.send(base, "POST", "/console/api/invitation", form, headers).status == 200
    must("cluster", "operator", "revoke", "host", *asked)
    for step in ("invitation", "join"):
        assert wire.send(base, "POST", f"/console/api/{step}", form, headers).status == 404


def test_a_copy_for_a_restore_keeps_signed_reads(cluster: OperatedCluster, tmp_path: Path) -> None:
    like = ["--like", cluster.file("eu-1"), "--node=eu-1@eu=127.0.0.1:7001"]
    must("cluster", "init", tmp_path / "copy", *like)
    copy = yaml.safe_load((tmp_path / "copy/eu-1/node.yaml").read_text())
    assert copy["operators"]["signed_reads"] is True


# Single sign-on


@dataclass
class Shared:
    console: OperatorConsole
    provider: Glewlwyd

    def visit(self, name: str) -> dict[str, str]:
        """The body that ends a sign-in."""
        start = self.console.send("/api/sign-on/begin", {}, {}).json
        back = self.provider.authorize(start["url"], name)
        return {"attempt": start["attempt"], "query": urlsplit(back).query}

    def finish(self, body: Any, **headers: str) -> wire.Answer:
        return self.console.send("/api/sign-on/finish", body, headers)

    def sign_in(self, name: str) -> Session:
        return self.console.session(self.finish(self.visit(name)))


@pytest.fixture(scope="module")
def shared(cluster: OperatedCluster, module_path: Path) -> Iterator[Shared]:
    with glewlwyd(module_path) as provider:
        [port], file = free_ports(1), module_path / "sso.yaml"
        client, secret = provider.add_client(f"http://127.0.0.1:{port}/sso")
        for name, groups in PEOPLE.items():
            provider.add_user(name, groups)
        (module_path / "secret").write_text(secret + "\n")
        terms = {"issuer": provider.issuer, "client_id": client, "client_secret_file": "secret"}
        file.write_text(yaml.safe_dump(terms | {"roles": ROLES}))
        with running_console(*cluster.asked("eu-1"), "--sso", file, "--port", port) as console:
            yield Shared(console, provider)


@pytest.mark.long
def test_groups_give_roles(shared: Shared, payment: str) -> None:
    for name, role, search, change in [
        ("vic", "viewer", 403, 403),
        ("sam", "support", 200, 403),
        ("ada", "admin", 200, 400),
    ]:
        session = shared.sign_in(name)
        identity = session.call("session")
        assert (identity["person"]["role"], "operator" in identity) == (role, role == "admin")
        assert session.call("cluster")["is_reached"]
        found = session.send("payments", {"text": payment})
        assert (found.status, payment.encode() in found.body) == (search, search == 200)
        for page in ("merchant-list", "payout-overview", "card-files", "restore", "exposure"):
            assert session.send(page).status == search
        assert {session.send(path, {}).status for path in ("plan", "change", "run")} == {change}
        session.call("sign-out", {})
        assert session.send("cluster").status == 401
    assert "None of your groups" in shared.finish(shared.visit("eve")).json["error"]["remedy"]


@pytest.mark.long
def test_a_role_reads_its_fields_of_the_audit_log(shared: Shared, cluster: OperatedCluster) -> None:
    texts = place_hold_and_account(cluster)
    for name, count in [("vic", 0), ("sam", 1), ("ada", 2)]:
        session = shared.sign_in(name)
        log = json.dumps(session.call("log"))
        assert [text for text in texts if text in log] == texts[:count]
        assert "fault" not in session.call("log/check")


@pytest.mark.long
def test_a_sign_in_ends_once_and_in_its_own_browser(shared: Shared) -> None:
    own, other = shared.visit("ada"), shared.visit("vic")
    start, secret = own["attempt"].split(".")
    for attempt in (other["attempt"], "", f"{int(start) - 1}.{secret}", f"{-(2**63)}.{secret}"):
        assert shared.finish(own | {"attempt": attempt}).status == 401
    assert shared.finish([]).status == 400
    assert shared.finish(own, Origin="http://127.0.0.1:1").status == 403
    assert shared.console.send("/api/sign-in", {"code": own["attempt"]}, {}).status == 401
    assert [shared.finish(own).status for _ in range(2)] == [200, 401]


@pytest.mark.long
def test_the_audit_log_names_the_person(shared: Shared, cluster: OperatedCluster) -> None:
    def log_in(route: Route) -> None:
        back = shared.provider.authorize(route.request.url, "ada")
        route.fulfill(status=302, headers={"Location": back})

    with running_browser() as browser, visitor(browser) as page:
        page.route(lambda url: url.startswith(shared.provider.issuer), log_in)
        page.goto(shared.console.base)
        button = page.get_by_role("button", name="Use single sign-on")
        button.wait_for()
        inspect(page, "operator-single-sign-on")
        button.click()
        expect(page.get_by_text("ada@corp.example, admin")).to_be_visible()
        assert "code" not in page.url
        page.get_by_role("link", name="Acquirer links").click()
        page.get_by_role("button", name="Drain acquirer in eu").click()
        page.get_by_role("dialog").get_by_role("button", name="Drain").click()
        expect(page.get_by_text("takes no new payments in eu")).to_be_visible()
    asked = cluster.asked("eu-1")
    line = json.loads(must("audit", "--verify", "-o", "json", *asked))["lines"][-2]
    must("links", "undrain", "acquirer", *asked)
    assert line["operator"] == "alice"
    assert "region=eu person=ada@corp.example subject=" in line["request"]


@pytest.mark.long
def test_a_wrong_file_stops_the_start(
    shared: Shared, cluster: OperatedCluster, tmp_path: Path
) -> None:
    file = tmp_path / "sso.yaml"
    terms = {"issuer": shared.provider.issuer, "client_id": "any", "roles": ROLES}
    for change, code, words in [
        ({"roles": {"admins": ["a"]}}, 78, "did you mean admin?"),
        ({"roles": {"admin": []}}, 78, "no group has a role"),
        ({"scope": "email"}, 78, "openid"),
        ({"issuer": shared.provider.issuer + "/"}, 69, "another issuer"),
    ]:
        file.write_text(yaml.safe_dump(terms | change))
        assert words in refusal("console", *cluster.asked("eu-1"), "--sso", file, code=code)
