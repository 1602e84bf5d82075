"""`sunny compliance evidence` on a cluster that passes every check, weakened in one way at a time.

States that take years, or an address beyond the loopback, are made by altering a node's answer.
"""

import json
import re
import shutil
import subprocess
import sys
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import UTC, datetime, timedelta
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

import pytest
import yaml
from playwright.sync_api import expect
from support import wire
from support.browser import inspect, running_browser, visitor
from support.cluster import pay
from support.console import Authenticator, Person, join
from support.demo import START_SECONDS, Demo, run
from support.operator_console import running_console
from support.paths import ROOT
from support.site import Site, SiteCluster, must, refused
from support.vault import OperatedCluster, add_https, use_module
from support.waiting import eventually

MARKUP = "<img src=x onerror=alert(1)> [a](b) Söhne & Co"
TODAY = datetime.now(UTC).date()
KINDS = ["pci-dss", "segmentation-test", "scope-review", "access-review", "incident-drill"]
KINDS += [f"{side}-{kind}" for side in ("internal", "external") for kind in ("scan", "pentest")]


def evidence(*options: object) -> dict[str, Any]:
    done = run("compliance", "evidence", *options, "-o", "json")
    assert done.stdout, done.stderr
    report = json.loads(done.stdout)
    states = {it["state"] for it in report["controls"]}
    assert done.returncode == (1 if "failed" in states else 75 if "unknown" in states else 0)
    return report


def troubles(report: dict[str, Any]) -> dict[str, str]:
    found = {it["id"]: it["state"] for it in report["controls"]}
    return {name: state for name, state in found.items() if state in ("failed", "unknown")}


def complaints(report: dict[str, Any]) -> list[dict[str, Any]]:
    seen = [it for check in report["checks"] for it in check["observations"]]
    return [it for it in seen if it["verdict"] != "passed"]


class Hardened(OperatedCluster):
    version_min = 16

    def __init__(self, folder: Path):
        super().__init__(folder, "eu-1@eu", "eu-2@eu", "uk-1@uk", options=["--production"])
        backup = {"destination": f"{folder}/backups", "archive_interval": "1s", "every_hours": 0}
        for name in self.ports:
            add_https(self, name)
            operators = {"required": True, "signed_reads": True}
            SiteCluster.configure(self.file(name), backup=backup, operators=operators)

    def start_node(self, name: str) -> None:
        """A module of another name stands in for a device, once SoftHSM2 has the keys."""
        file = self.file(name)
        if not (file.parent / "vault").exists():
            command = "enroll" if self.processes else "init"
            eventually(lambda: refused(0, "vault", command, "--config", file), START_SECONDS)
            use_module(file)
        super().start_node(name)

    def tell(self, *words: object) -> Any:
        return must(*words, *self.asked("eu-1"))

    def record(self, kind: str, *options: object, done: object = TODAY) -> None:
        words = ("compliance", "assessments", "record", kind, "--done", done, "--by", MARKUP)
        self.tell(*words, *options)

    def await_report(self, state: str = "", ids: str = "", *options: object) -> dict[str, Any]:
        """The first report in which exactly these controls are not well."""

        def report() -> dict[str, Any]:
            found = evidence(*self.asked("eu-1"), "--backups-of", self.file("eu-1"), *options)
            assert troubles(found) == dict.fromkeys(ids.split(), state), complaints(found)
            return found

        return eventually(report, within=START_SECONDS)

    def restart(self, name: str) -> None:
        self.processes[name].terminate()
        self.processes[name].wait(START_SECONDS)
        self.start_node(name)
        self.await_all_ready()


@pytest.fixture(scope="module")
def cluster(module_path: Path) -> Iterator[Hardened]:
    cluster = Hardened(module_path)
    try:
        cluster.start()
        pay(cluster.clients()[0])
        for kind in KINDS:
            cluster.record(kind)
        for kind in ("payments", "guest_cards", "customers"):
            cluster.tell("compliance", "retention", "set", kind, 3650, "--yes")
        for step in ("install", "promote"):
            cluster.tell("compliance", "packs", step, "schemes")
        eventually(lambda: cluster.tell("backup", "create"))
        must("backup", "keyring", module_path / "safe", "--config", cluster.file("eu-1"))
        cluster.await_report("", "", "--into", module_path / "evidence")
        yield cluster
    finally:
        cluster.stop()


# The controls


def is_a_test(name: str) -> bool:
    """Whether `PATH::FUNCTION` is a test, and has no mark that skips it."""
    path, function = name.split("::")
    text = (ROOT / path).read_text() if (ROOT / path).exists() else ""
    found = re.search(rf"^(def| *(@Test.* )?(mutating )?func) {function}\(", text, re.MULTILINE)
    if not found:
        return False
    head = text[: found.end()].rpartition("\n\n")[2]
    is_marked = "@Test" in head if path.endswith(".swift") else function.startswith("test_")
    return is_marked and not re.search(r"mark\.(skip|xfail)\b|\.disabled", head)


def test_the_test_of_every_control_is_there() -> None:
    controls = must("compliance", "controls")
    gone = [(it["id"], test) for it in controls for test in it["tests"] if not is_a_test(test)]
    assert gone == [], "name their successors in Sources/CLI/Evidence/Controls"
    assert not is_a_test("Tests/Clients/operate/test_tls.py::test_gone")
    assert not is_a_test("Tests/Clients/operate/test_tls.py::curl")
    assert not is_a_test("Tests/System/VaultTests/GoneTests.swift::fingerprints")


def test_every_control_is_mapped_and_has_its_basis() -> None:
    controls = must("compliance", "controls")
    manual = (ROOT / "docs/reference/security/evidence.md").read_text()
    assert len({it["id"] for it in controls}) == len(controls)
    count = sum(not it["id"].startswith("S.") for it in controls)
    assert count >= 60 and f"{count} requirements" in manual
    listed = refused(0, "compliance", "controls")
    for it in controls:
        assert it["checks"] or it["tests"] or "duty" in it or "gap" in it, it
        assert re.fullmatch(r"(CC|A|C|PI|P)\d\.\d [5-8]\.\d+", f"{it['soc2']} {it['iso27001']}")
        assert it["soc1"] and it["title"] in listed
        assert all(f"`{check}`" in manual for check in it["checks"]), it
        assert "gap" not in it or f"| {it['id']} |" in manual


# Weakening


@pytest.mark.long
def test_one_weak_setting_of_one_node_turns_its_controls_red(cluster: Hardened) -> None:
    file = cluster.file("uk-1")
    strong = file.read_text()
    try:
        for section, weak, ids in [
            ("operators", {"signed_reads": False}, "7.2.6"),
            ("operators", {"required": False}, "8.2.1 10.2.1.2"),
            ("webhooks", {"allow_private_addresses": True}, "1.3.2"),
            ("firewall", {"core_rule_set": "off"}, "6.4.2"),
        ]:
            file.write_text(strong)
            SiteCluster.configure(file, **{section: yaml.safe_load(strong).get(section, {}) | weak})
            cluster.restart("uk-1")
            [complaint] = complaints(cluster.await_report("failed", ids))
            assert complaint["subjects"] == ["uk-1"]
    finally:
        file.write_text(strong)
        cluster.restart("uk-1")
    cluster.await_report()


@pytest.mark.parametrize(
    ("weaken", "mend", "ids"),
    [
        ("firewall mode report", "firewall mode block", "6.4.2"),
        (
            "compliance retention unset customers",
            "compliance retention set customers 3650 --yes",
            "3.2.1",
        ),
    ],
)
def test_so_does_one_command(cluster: Hardened, weaken: str, mend: str, ids: str) -> None:
    cluster.tell(*weaken.split())
    try:
        cluster.await_report("failed", ids)
    finally:
        cluster.tell(*mend.split())


def test_a_changed_backup_and_a_cut_log_are_found(cluster: Hardened, tmp_path: Path) -> None:
    parts = {it: it.read_bytes() for it in cluster.folder.glob("backups/*/*/base/*")}
    for part, whole in parts.items():
        part.write_bytes(whole[:-1] + bytes([whole[-1] ^ 1]))
    try:
        cluster.await_report("failed", "12.10.1")
    finally:
        for part, whole in parts.items():
            part.write_bytes(whole)
    (tmp_path / "head").write_text('{"line": 9999, "digest": ""}')
    cluster.await_report("failed", "10.3.4", "--head", tmp_path / "head")


def test_without_keys_and_certificate_their_checks_are_unknown(cluster: Hardened) -> None:
    unknown = dict.fromkeys(["3.2.1", "10.3.4", "12.10.1", "S.2"], "unknown")
    eventually(lambda: troubles(evidence(*cluster.asked("eu-2")[:2])) == unknown)
    wrong = ("compliance", "evidence", "--jurisdiction", "moon", *cluster.asked("eu-1"))
    assert "no such jurisdiction" in refused(64, *wrong)


@contextmanager
def altered(cluster: Hardened, page: str, old: str, new: str) -> Iterator[str]:
    """An admin address that passes on the answers of eu-1, with a replacement in one page."""

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            proof = {name: it for name, it in self.headers.items() if name.startswith("Sunny-")}
            base = f"http://{cluster.node_called('eu-1')['admin']}"
            answer = wire.send(base, "GET", self.path, None, proof)
            body = answer.body
            if page in self.path:
                body = re.sub(old, new, body.decode()).encode()
            self.send_response_only(answer.status)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=[0.01], daemon=True).start()
        try:
            yield f"127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()


def team(way: str, days: int) -> str:
    member = dict.fromkeys(["id", "email", "name", "role"], "x") | {"status": "active"}
    seen = {"last_seen": f"{TODAY - timedelta(days)}", "signs_in_with": [way]}
    return json.dumps([member | seen])


OPEN_MONITORING = '{"monitoring":{"address":"","is_loopback":false,"has_tls":false},'
OF_NODES = "1.3.2 2.2.6 2.2.7 3.6.1 3.6.1.2 3.7.4 4.2.1 4.2.1.1 6.4.2 7.2.6 8.2.1 10.2.1.2 10.3.3"


@pytest.mark.parametrize(
    ("page", "old", "new", "state", "ids"),
    [
        ("uk-1", '"is_loopback":true', '"is_loopback":false', "failed", "4.2.1"),
        ("uk-1", r'"links":\[', '"links":[{"name":"a","has_tls":false}', "failed", "4.2.1"),
        ("uk-1", "^{", OPEN_MONITORING, "failed", "2.2.7"),
        ("uk-1", r'"end":\d+', '"end":1', "failed", "4.2.1.1"),
        ("uk-1", '"age_days":0', '"age_days":33', "failed", "3.7.4"),
        ("uk-1", '"protected"', '"token"', "failed", "3.6.1"),
        ("uk-1", '"right"', '"8 days ahead"', "failed", "10.6.2"),
        ("uk-1", r'jurisdictions":\[.*?]', 'jurisdictions":["moon"]', "failed", "S.1"),
        # Now its keys are those of another jurisdiction too.
        ("uk-1", '"world"', '"moon"', "failed", "S.1"),
        ("uk-1", ".+", "", "unknown", OF_NODES + " 10.6.2 12.10.1 S.1"),
        ("safeguards", r'"last_at":\d+', '"last_at":1', "failed", "12.10.1"),
        ("retention", r'"is_behind" ?: ?false', '"is_behind":true', "failed", "3.2.1"),
        ("rule-packs", '"is_expired":false', '"is_expired":true', "failed", "S.2"),
        ("team", r"\[]", team("passkey", 91), "failed", "8.2.6"),
        ("team", r"\[]", team("provider", 89), "unknown", "8.4.2"),
    ],
    ids=lambda value: value[:12],
)
def test_each_fact_reaches_its_control(
    cluster: Hardened, page: str, old: str, new: str, state: str, ids: str
) -> None:
    with altered(cluster, page, old, new) as admin:
        cluster.await_report(state, ids, "--admin", admin)


@pytest.mark.long
def test_team_members_are_counted_and_their_changes_logged(new_demo: Demo) -> None:
    asked = ("--dir", new_demo.folder)
    eventually(lambda: must("cluster", "version", "--raise", *asked))
    shop = must("merchants", "create", "--name", "Shop", *asked)["merchant"]
    owner = join(new_demo, shop["id"])
    made = owner.must("POST", "/members", {"email": "vic@shop.example", "role": "viewer"})
    viewer = Person(new_demo, made["invitation_url"], Authenticator())
    owner.must("POST", f"/members/{viewer.id}", {"role": "admin"})
    owner.must("POST", "/me/recovery_codes")
    owner.must("POST", "/keys", {"name": "till"})
    lines = [it for it in owner.must("GET", "/audit")["data"] if it["actor"] == owner.email]
    actions = ["key.create", "recovery_codes.update", "team_member.update", "team_member.invite"]
    assert [it["action"] for it in lines[:4]] == actions
    assert all(it["address"] == "127.0.0.1" and it["at"] for it in lines)

    report = evidence(*asked)
    assert "each of 2 team members has a passkey, or a password with a code" in json.dumps(report)
    assert owner.email not in json.dumps(report)
    # A demo is no production.
    assert {troubles(report)[it] for it in ("3.2.1", "3.6.1.2", "11.4.3", "S.3")} == {"failed"}
    assert "SoftHSM2 is no device" in refused(1, "compliance", "evidence", *asked)


# The files


@pytest.mark.long
def test_trestle_takes_the_oscal(cluster: Hardened, tmp_path: Path) -> None:
    source = cluster.folder / "evidence/assessment-results.json"
    for folder in (".trestle", "assessment-results/sunny"):
        (tmp_path / folder).mkdir(parents=True)
    file = shutil.copy(source, tmp_path / "assessment-results/sunny")
    command = [sys.executable, "-m", "trestle", "validate", "-f", file]
    done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=False)
    assert done.returncode == 0 and done.stdout.startswith("VALID"), done.stdout + done.stderr

    [result] = json.loads(source.read_text())["assessment-results"]["results"]
    found = {it["title"].split()[0]: it["target"]["status"]["state"] for it in result["findings"]}
    controls = json.loads((source.parent / "evidence.json").read_text())["controls"]
    words = {"passed": "satisfied", "gap": "not-satisfied"}
    assert found == {it["id"]: words[it["state"]] for it in controls if it["state"] in words}
    texts = [it["description"] for it in result["observations"]]
    assert len(texts) == len(controls) and not re.search(r"(?<!\\)[<[]", "".join(texts))


@pytest.mark.long
def test_page_and_console_keep_text_as_text(cluster: Hardened) -> None:
    with (
        running_console(*cluster.asked("eu-2")) as console,
        running_browser() as browser,
        visitor(browser) as page,
    ):
        page.goto((cluster.folder / "evidence/evidence.html").as_uri())
        expect(page.locator("[id='c11.4.3']")).to_contain_text(MARKUP)
        expect(page.locator("[id='c8.2.8'] > b")).to_have_text("gap")
        expect(page.get_by_text("no certification")).to_be_visible()
        assert page.evaluate("document.images.length + document.scripts.length") == 0
        inspect(page, "evidence")

        page.goto(console.invite())
        page.get_by_role("link", name="Compliance").click()
        expect(page.get_by_role("row", name="pci-dss")).to_contain_text(MARKUP)
        expect(page.get_by_role("row", name="schemes").first).to_be_visible()
        expect(page.get_by_role("row", name="customers").first).to_be_visible()
        inspect(page, "operator-compliance")
        page.set_viewport_size({"width": 390, "height": 844})
        assert page.evaluate("document.documentElement.scrollWidth") <= 390


# Assessments


def test_an_assessment_counts_for_its_region_until_it_is_due(cluster: Hardened) -> None:
    command, kind = ("compliance", "assessments"), "external-scan"
    cluster.tell(*command, "remove", kind)
    cluster.record(kind, "--region", "eu", "--due", TODAY + timedelta(9), "--reference", "ASV-1")
    cluster.record(kind, "--region", "uk", done="2023-11-30")
    try:
        late, soon, *rest = must(*command, *cluster.asked("uk-1"))
        assert (late["region"], late["due"], late["state"]) == ("uk", "2024-02-29", "overdue")
        assert (soon["reference"], soon["state"]) == ("ASV-1", "due_soon")
        assert {it["state"] for it in rest} == {"current"}
        assert MARKUP in refused(0, *command, *cluster.asked("eu-1"))
        [complaint] = complaints(cluster.await_report("failed", "11.3.2"))
        assert complaint["subjects"] == ["uk"]

        # A node that no operator asks alerts too.
        cluster.restart("eu-2")
        eventually(lambda: "assessment overdue" in cluster.log("eu-2"), within=90)
        admin = f"http://{cluster.node_called('eu-2')['admin']}"
        series = b'due_seconds{assessment="external-scan/uk"} 1709251200\n'
        eventually(lambda: series in wire.send(admin, "GET", "/metrics").body, within=90)
    finally:
        for region in ("eu", "uk"):
            cluster.tell(*command, "remove", kind, "--region", region)
        cluster.record(kind)


@pytest.mark.long
def test_a_split_and_a_restore_keep_assessments_flags_and_later_changes(site: Site) -> None:
    command, terms = ("compliance", "assessments"), ("--done", TODAY, "--by", "Acme")
    original = SiteCluster(site).start()
    must(*command, "record", "soc1", *terms, *original.asked)
    must("features", "set", "compression", "25%", *original.asked)
    must("cluster", "split", 0, *original.asked)
    backup = eventually(original.back_up)
    must(*command, "record", "soc2", *terms, *original.asked)
    must("features", "set", "compression", "off", *original.asked)
    original.processes["eu-1"].terminate()
    assert original.processes["eu-1"].wait(START_SECONDS) == 0
    copy = SiteCluster(site, like=original).restore("--backup", backup)
    assert [it["kind"] for it in must(*command, *copy.asked)] == ["soc1"]
    assert must("features", *copy.asked)[0]["rules"] == [{"percent": 25}]
    copy.adopt()
    assert must("features", *copy.asked)[0]["rules"] == [{"percent": 0}]
    assert [it["kind"] for it in must(*command, *copy.asked)] == ["soc1", "soc2"]


def test_a_wrong_assessment_is_refused(cluster: Hardened) -> None:
    command, asked = ("compliance", "assessments"), cluster.asked("eu-1")
    before, record = cluster.tell(*command), (*command, "record", "--done=2026-01-31", "--by=A")
    for option, words in [
        ("--region=moon", "the regions are eu, uk"),
        ("--done=2026-02-30", "--done is a day"),
        ("--done=9999-12-31", "not in the future"),
        ("--due=2027-02-01", "at most 12 months: 2027-01-31"),
        ("--due=2026-01-30", "after 2026-01-31"),
        ("--by= ", "one line"),
        ("--by=a\x1b[2J", "one line"),
        ("--reference=" + "x" * 201, "200 bytes"),
        ("--reference=4000001234567899", "card number"),
    ]:
        assert words in refused(64, *record, "soc2", option, *asked)
    assert "no such kind" in refused(64, *record, "soc3", *asked)
    assert "certificate" in refused(78, *record, "soc2", *asked[:2])
    assert "no such assessment" in refused(64, *command, "remove", "soc2", *asked)
    assert cluster.tell(*command) == before
