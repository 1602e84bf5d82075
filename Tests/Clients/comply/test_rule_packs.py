"""Rule packs as an operator writes, installs and takes them back, by hand and by a feed."""

import hashlib
import json
import re
import threading
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

import pytest
import stripe
from playwright.sync_api import expect
from support.browser import inspect, running_browser, visitor
from support.live_cards import live_cluster
from support.live_cards import pay as pay_live
from support.operator_console import running_console
from support.paths import ROOT
from support.sanctions import SANCTIONS, VORTAN, create, hits, ofac_files
from support.site import THREE, Site, SiteCluster, must, refused, running_site
from support.waiting import eventually

PACKS = ("compliance", "packs")
MANUAL = (ROOT / "docs/reference/security/rule-packs.md").read_text()
EXAMPLE = re.findall(r"```yaml\n(.*?)```", MANUAL, re.DOTALL)[0]


def day(offset: int) -> str:
    return (datetime.now(UTC) + timedelta(days=offset)).date().isoformat()


# The manual's example, whose limit falls from 30 to 20 EUR in three days.
HOUSE = EXAMPLE.replace("2027-04-01", day(3))
PUBLISHED: dict[str, bytes] = {}


class Publisher(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        body = PUBLISHED.get(self.path[1:], b"")
        tag = f'"{hashlib.sha256(body).hexdigest()}"'
        is_known = self.headers["If-None-Match"] == tag
        self.send_response(304 if is_known else 200 if body else 404)
        self.send_header("ETag", tag)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(b"" if is_known else body)

    def log_message(self, *_: Any) -> None:
        pass


@pytest.fixture(scope="module")
def cluster(module_path: Path) -> Iterator[SiteCluster]:
    """Three nodes, two of which follow feeds."""
    with (
        ThreadingHTTPServer(("127.0.0.1", 0), Publisher) as server,
        running_site(module_path) as site,
    ):
        threading.Thread(target=server.serve_forever, daemon=True).start()
        made = SiteCluster(site, *THREE)
        base = f"http://127.0.0.1:{server.server_port}"
        feeds = [
            {"pack": name, "url": f"{base}/{name}", "interval": "400ms", "stale_days": 2}
            for name in ("fed", "rates", "sanctions")
        ]
        for file in made.files[:2]:
            made.configure(file, pack_feeds=feeds)
        yield made.start()
        server.shutdown()


def packs(cluster: SiteCluster, *arguments: object) -> Any:
    return must(*PACKS, *arguments, *cluster.asked)


def roles(cluster: SiteCluster, name: str) -> dict[str, int]:
    return {
        it["role"]: it["version"] for it in packs(cluster, "list")["packs"] if it["name"] == name
    }


def source(folder: Path, name: str, version: int = 1, text: str = HOUSE) -> Path:
    file = folder / f"{name}-{version}.yaml"
    file.write_text(text.replace("house", name).replace("version: 1", f"version: {version}"))
    return file


def signed(cluster: SiteCluster, file: Path, place: str = "", by: Path | None = None) -> Path:
    place = place or packs(cluster, "list")["jurisdictions"][0]
    to = file.with_suffix(".pack")
    options = ["--jurisdiction", place, "--to", to, "--operator", by or cluster.operator]
    must(*PACKS, "sign", file, *options)
    return to


def await_reason(cluster: SiteCluster, reason: str) -> None:
    eventually(lambda: reason in cluster.log("eu-1"), within=60, what=reason)


def await_feed(cluster: SiteCluster, name: str, **values: int) -> None:
    """At both nodes that follow it."""
    lines = [f'sunny_pack_feed_{key}{{pack="{name}"}} {it}\n' for key, it in values.items()]
    eventually(
        lambda: all(it in cluster.read("/metrics", node) for it in lines for node in (0, 1)),
        within=60,
    )


@pytest.mark.long
def test_a_threshold_changes_on_its_date_without_a_restart(cluster: SiteCluster) -> None:
    def pay() -> tuple[str, list[str]]:
        payment = cluster.pay(2500, currency="eur", return_url="http://127.0.0.1/back")
        [story] = must("payments", "explain", payment.id, *cluster.asked)
        lines = [line for step in story["steps"] for line in step.get("details", [])]
        return payment.status, [line.split(":")[0] for line in lines if "rule pack" in line]

    must("merchants", "create", "--name", "Nowhere", *cluster.asked)
    told = refused(0, *PACKS, "install", source(cluster.folder, "house"), *cluster.asked)
    assert "version 1 in the shadow" in told and "merchants without a country" in told
    assert pay() == ("succeeded", [])
    [shadow] = packs(cluster, "list")["shadows"]
    [difference] = shadow["differences"]
    assert difference["in_force"] == "nothing" and difference["example"].startswith("pi_")
    assert "exempt low_value (house: small)" in refused(0, *PACKS, "list", *cluster.asked)

    with (
        running_console(*cluster.asked) as console,
        running_browser() as browser,
        visitor(browser) as page,
    ):
        page.goto(console.invite())
        page.get_by_role("link", name="Compliance").click()
        expect(page.get_by_role("row", name="version 1")).not_to_have_count(0)
        expect(page.get_by_role("row", name=difference["example"])).to_contain_text("house: small")
        inspect(page, "rule-packs")

    assert packs(cluster, "promote", "house")["nodes_behind"] == []
    assert pay() == ("succeeded", ["rule pack house version 1, rule small"])
    must("clock", "advance", "3d", *cluster.asked)
    assert pay() == ("requires_action", ["rule pack house version 1, rule others"])

    assert re.search(r'rule_pack_until_seconds{pack=".*/house"} \d', cluster.read("/metrics", 2))
    packs(cluster, "rollback", "house")
    assert pay() == ("succeeded", [])
    assert "version 1 is in force" in json.dumps(must("audit", *cluster.asked))


@pytest.mark.long
def test_live_payments_go_by_the_real_clock(site: Site) -> None:
    live = live_cluster(site)

    def rule() -> str:
        """That of a new payment, which has to fit the time of its charge."""
        try:
            charge = pay_live(live, "412345", amount=2500).latest_charge
        except stripe.CardError as error:
            charge = live.v1.charges.retrieve(error.error.charge)
        [applied] = charge.outcome.regulations
        assert applied.rule == ("small" if charge.created < change.timestamp() else "others")
        return applied.rule

    # A slow machine gets a later moment.
    for version, seconds in enumerate([6, 20, 90], 1):
        change = datetime.now(UTC).replace(microsecond=0) + timedelta(seconds=seconds)
        text = EXAMPLE.replace("2027-04-01", f'"{change.isoformat()}"')
        packs(live, "install", source(live.folder, "house", version, text))
        assert "no live link runs 3-D Secure" in refused(0, *PACKS, "promote", "house", *live.asked)
        if (first := rule()) == "small":
            break
    eventually(lambda: datetime.now(UTC) > change + timedelta(seconds=1), within=120)
    assert (first, rule()) == ("small", "others")


def test_a_sanctions_list_comes_by_a_feed(cluster: SiteCluster, tmp_path: Path) -> None:
    merchant, pack = create(cluster, "Vortan Shipping"), tmp_path / "pack"
    files = ofac_files(tmp_path, VORTAN)
    must(*SANCTIONS, "pack", *files, "--to", pack, "--operator", cluster.operator)
    PUBLISHED["sanctions"] = signed(cluster, source(tmp_path, "other")).read_bytes()
    await_reason(cluster, "the feed has a pack of rules")
    PUBLISHED["sanctions"] = pack.read_bytes()
    await_feed(cluster, "sanctions", up=1, stale=0)
    eventually(lambda: merchant in json.dumps(hits(cluster)), within=90)


def test_a_pack_with_a_card_number_is_refused(tmp_path: Path) -> None:
    file = source(tmp_path, "card", text=HOUSE.replace("Policy 7", "Policy 4242 4242 4242 4242"))
    told = refused(78, *PACKS, "check", file)
    assert "looks like a card number" in told and "4242 4242" not in told


@pytest.mark.long
def test_bad_packs_are_refused_with_the_reason(cluster: SiteCluster, tmp_path: Path) -> None:
    def refusal(file: Path, code: int = 64) -> str:
        return refused(code, *PACKS, "install", file, *cluster.asked)

    good = source(tmp_path, "bad")
    must(*PACKS, "sign", good, "--jurisdiction", "eu", "--to", tmp_path / "unsigned")
    assert "is not signed" in refusal(tmp_path / "unsigned")
    stranger = SiteCluster(cluster.site).operator
    assert "signature is refused" in refusal(signed(cluster, good, by=stranger))
    assert "signed for the jurisdiction mars" in refusal(signed(cluster, good, "mars"))
    (tmp_path / "cut").write_bytes(signed(cluster, good).read_bytes()[:-1])
    assert "truncated" in refusal(tmp_path / "cut", 78)
    assert "expired on" in refusal(source(tmp_path, "bad", 2, f"{HOUSE}until: {day(-1)}\n"))
    head = HOUSE.split("rules:")[0]
    for action, code in [("refuse", 78), ("route nowhere", 64)]:
        rule = f"{{name: all, if: ':is_card:', then: {action}, citation: x}}"
        text = f"{head}rules: [{rule}]\nexamples: [{{expect: {action}}}]"
        assert "block every card payment" in refusal(source(tmp_path, "bad", 2, text), code)
    assert roles(cluster, "bad") == {}

    must("packs", "install", signed(cluster, source(tmp_path, "bad", 2)), *cluster.asked)
    assert "not newer than version 2" in refusal(good)
    packs(cluster, "install", good, "--force")
    assert roles(cluster, "bad") == {"shadow": 1}
    packs(cluster, "rollback", "bad")
    assert "no pack bad" in refused(64, *PACKS, "promote", "bad", *cluster.asked)


def test_a_feed_fills_the_shadow_and_refuses_older_versions(
    cluster: SiteCluster, tmp_path: Path
) -> None:
    def publish(name: str, version: int) -> None:
        PUBLISHED["fed"] = signed(cluster, source(tmp_path, name, version)).read_bytes()

    await_feed(cluster, "fed", up=0, stale=1)
    PUBLISHED["fed"] = b"<html>Sign in</html>"
    await_reason(cluster, "this is not a pack")
    publish("other", 9)
    await_reason(cluster, "the feed has the rule pack other")
    publish("fed", 2)
    await_feed(cluster, "fed", up=1, stale=0)
    assert roles(cluster, "fed") == {"shadow": 2}
    assert "feed fed pack=" in json.dumps(must("audit", *cluster.asked))
    packs(cluster, "rollback", "fed")
    publish("fed", 1)
    await_reason(cluster, "version 1 of fed is not newer than version 2")
    assert roles(cluster, "fed") == {}
    del PUBLISHED["fed"]


def test_a_feed_of_data_goes_stale_and_undoes_no_rollback(
    cluster: SiteCluster, tmp_path: Path
) -> None:
    def publish(age: int) -> str:
        options = ["--date", day(-age), "--to", tmp_path / "pack", "--operator", cluster.operator]
        made = must("rates", "pack", "--rate", "usd=1.1", *options)
        PUBLISHED["rates"] = (tmp_path / "pack").read_bytes()
        return made["pack"]["id"]

    def current() -> str:
        return must("packs", "list", *cluster.asked)["kinds"][1]["current"]["id"]

    old = publish(5)
    await_feed(cluster, "rates", up=1, stale=1)
    new = publish(0)
    await_feed(cluster, "rates", up=1, stale=0)
    assert current() == new
    must("packs", "rollback", new, *cluster.asked)
    between = publish(3)
    await_reason(cluster, f"pack {between} of")
    assert current() == old
    del PUBLISHED["rates"]


@pytest.mark.long
def test_a_restore_has_the_packs_and_requires_them(cluster: SiteCluster) -> None:
    packs(cluster, "install", "schemes")
    packs(cluster, "promote", "schemes")
    backup = cluster.back_up()
    copy = SiteCluster(cluster.site, like=cluster).restore("--backup", backup)
    assert eventually(lambda: roles(copy, "schemes"), within=60) == {"in_force": 1}

    def flags() -> dict[str, bool]:
        return {it["name"]: it["is_on"] for it in must("cluster", "flags", *copy.asked)}

    eventually(lambda: flags()["require_packs"], within=60)
    copy.kill(*copy.names)


def test_a_shipped_pack_is_changed_and_tried_without_a_cluster(tmp_path: Path) -> None:
    text, file = must(*PACKS, "source", "eea")["source"], tmp_path / "eea.yaml"
    file.write_text(text.replace("\n", "\r\n"), encoding="utf-16")
    assert "Article 16(a) (checked: source)" in refused(0, *PACKS, "check", file)
    tried = must(*PACKS, "check", file, "--fact", "amount=30 eur")
    assert tried == {"outcome": "exempt low_value", "rules": ["low-value"]}
    file.write_text(text.replace("value: 30\n", "value: 20\n"))
    assert re.search(r"eea.yaml:\d+: examples\[0\]: expected", refused(78, *PACKS, "check", file))
