"""The operators' console, in Chromium, against real demos."""

import json
import re
import shutil
import socket
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

import pytest
from playwright.sync_api import Browser, Locator, Page, expect
from support import wire
from support.browser import inspect, running_browser, visitor
from support.cluster import Cluster
from support.demo import Demo, read_page, run
from support.made_cluster import MadeCluster
from support.money import Merchant
from support.operator_console import PROOF, OperatorConsole, Session, first_view, running_console
from support.portal import Club, Member
from support.processors import ProcessorDemo, running_demo
from support.waiting import eventually

SCRIPT = "<img src=x onerror=alert(1)><script>alert(2)</script>"
PHONE = {"width": 390, "height": 844}
DESK = {"width": 1360, "height": 900}
WALL = {"width": 2560, "height": 1440}

SCENARIO = """
about: "{about}"
expect: Payments go on.
cluster: {{nodes: [eu]}}
load: {{rate: 2/s, duration: {duration}}}
steps:
  - {{fault: kill, target: node 1, at: 3s, for: 2s}}
hypothesis:
  - {{probe: {probe}, at_least: 100%}}
recovery: 5s
"""


@pytest.fixture(scope="module")
def browser() -> Iterator[Browser]:
    with running_browser() as browser:
        yield browser


@pytest.fixture(scope="module")
def cluster(module_path: Path) -> Iterator[Cluster]:
    """In a folder as a demo without --dir has it. Tests undo what they change."""
    cluster = Cluster(module_path / "sunny-demo-test")
    try:
        cluster.start()
        yield cluster
    finally:
        cluster.stop()


@pytest.fixture
def scenarios(tmp_path: Path) -> Path:
    folder = tmp_path / "scenarios"
    folder.mkdir()
    for name, about, duration, probe in [
        ("short", "The only node is killed.", "10s", "answered"),
        ("too-strict", SCRIPT, "10s", "prompt"),
        ("long", "The only node is killed, and then nothing.", "30min", "answered"),
    ]:
        text = SCENARIO.format(about=about, duration=duration, probe=probe)
        (folder / f"{name}.yaml").write_text(text)
    (folder / "mistaken.yaml").write_text("about: [")
    return folder


@pytest.fixture
def console(cluster: Cluster, scenarios: Path, tmp_path: Path) -> Iterator[OperatorConsole]:
    folders = ["--scenarios", scenarios, "--reports", tmp_path / "reports"]
    with running_console("--dir", cluster.folder, *folders) as console:
        yield console


@pytest.fixture
def session(console: OperatorConsole) -> Session:
    return console.sign_in()


@pytest.fixture
def page(browser: Browser, console: OperatorConsole) -> Iterator[Page]:
    with visitor(browser, viewport=DESK) as page:
        page.goto(console.invite())
        expect(heading(page, "Map")).to_be_visible()
        yield page


def heading(page: Page, name: str) -> Locator:
    return page.get_by_role("heading", name=name, exact=True)


def button(within: Page | Locator, name: str) -> Locator:
    return within.get_by_role("button", name=name, exact=True)


def go(page: Page, name: str) -> None:
    page.get_by_role("navigation").get_by_role("link", name=name).click()
    expect(heading(page, name).first).to_be_visible()


def tile(page: Page, node: str) -> Locator:
    return page.get_by_role("listitem", name=node, exact=True)


def must(cluster: Demo, *arguments: object) -> Any:
    done = run(*arguments, "--dir", cluster.folder, "--output", "json")
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout)


def requests_logged(cluster: Demo) -> list[tuple[str, str]]:
    lines = must(cluster, "audit", "--verify")["lines"]
    return [(line["operator"], line["request"]) for line in lines if "request" in line]


def status(node: dict[str, Any]) -> dict[str, Any]:
    return json.loads(read_page(node["admin"] + "/admin/cluster")[2])


def leaders(cluster: Demo) -> dict[str, str | None]:
    """By the names that plans have for groups."""
    page = status(cluster.node)
    found = {f"shard {shard['shard']}": shard.get("leader") for shard in page["shards"]}
    found |= {f"links of {one['region']}": one.get("leader") for one in page["link_shards"]}
    return found | {"topology": page.get("topology_leader")}


def await_rest(cluster: Demo, links_only: bool = False) -> None:
    """Until the balancing has nothing more to do."""

    def rests() -> bool:
        found = leaders(cluster)
        shards = [node for group, node in found.items() if group.startswith("shard")]
        loads = [shards.count(node["id"]) for node in cluster.nodes]
        links = {group[-2:]: node for group, node in found.items() if group.startswith("links")}
        at_home = all(node == f"{region}-1" for region, node in links.items())
        return all(found.values()) and at_home and (links_only or max(loads) - min(loads) <= 1)

    eventually(rests, within=60)


# Looking


@pytest.mark.long
def test_every_page_shows_the_cluster(browser: Browser, cluster: Cluster, console) -> None:
    await_rest(cluster)
    with visitor(browser, viewport=DESK) as page:
        size, _ = first_view(page, console)
        assert 20_000 < size < 200_000
        assert "code" not in page.url
        expect(heading(page, "All is well")).to_be_visible()
        for node in cluster.names:
            led = [group for group, leader in leaders(cluster).items() if leader == node]
            numbers = [group.split()[1] for group in led if group.startswith("shard")]
            expect(tile(page, node).locator(".cell.leader")).to_have_text(numbers)
            expect(tile(page, node)).to_contain_text(re.compile("requests/s.*clock in sync"))
        inspect(page, "operator-map")

        page.keyboard.type("gn")
        release = json.loads(run("version", "--output", "json").stdout)
        row = page.get_by_role("row", name="eu-1")
        expect(row).to_contain_text(release["version"] + release["cluster_versions"])
        inspect(page, "operator-nodes")
        page.keyboard.type("j")
        page.keyboard.press("Enter")
        end = page.evaluate(
            "it => new Date(it).toLocaleString('en-US', {dateStyle: 'medium', timeStyle: 'short'})",
            status(cluster.node)["certificate_end"],
        )
        expect(page.get_by_text(end)).to_be_visible()
        inspect(page, "operator-node")
        page.reload()
        expect(heading(page, "eu-1")).to_be_visible()

        go(page, "Shards")
        expect(page.get_by_text("Replicated")).to_have_count(len(status(cluster.node)["shards"]))
        inspect(page, "operator-shards")
        button(page, "Moving").click()
        expect(page.get_by_text("No shard is moving")).to_be_visible()
        go(page, "Acquirer links")
        expect(page.get_by_role("cell", name="Closed")).to_have_count(6)
        inspect(page, "operator-links")

        page.emulate_media(color_scheme="dark")
        go(page, "Map")
        page.set_viewport_size(WALL)
        inspect(page, "operator-map-wall-dark")
        page.set_viewport_size(PHONE)
        inspect(page, "operator-map-phone-dark")
        for path in ("", "nodes", "shards", "links", "payments", "log", "log/check", "scenarios"):
            page.goto(f"{console.base}/{path}")
            page.locator(".card").first.wait_for()
            assert page.evaluate("document.documentElement.scrollWidth") <= PHONE["width"], path


# Changing


@pytest.mark.long
def test_a_transfer_by_keyboard(page: Page, cluster: Cluster) -> None:
    await_rest(cluster)
    go(page, "Shards")
    button(page, "Transfer shard 1").press("Enter")
    dialog = page.get_by_role("dialog")
    expect(dialog.get_by_role("row", name="At once")).to_contain_text("Shard 1")
    target = dialog.get_by_label("New leader").input_value()
    assert leaders(cluster)["shard 1"] != target
    button(dialog, "Transfer").press("Enter")
    expect(dialog).to_contain_text(f"{target} leads shard 1")
    page.keyboard.press("Enter")
    expect(button(page, "Transfer shard 1")).to_be_focused()
    lines = must(cluster, "audit")["lines"]
    assert lines[-2]["request"] == f"cluster transfer shard=1 to={target}"
    assert lines[-1]["result"] == f"{target} leads shard 1\n"


@pytest.mark.long
def test_a_plan_that_no_longer_holds_is_shown_again(page: Page, cluster: Cluster) -> None:
    def standing() -> str:
        regions = {one["region"]: one for one in must(cluster, "links", "list")["regions"]}
        return regions["eu"]["links"][0]["standing"]

    await_rest(cluster, links_only=True)
    go(page, "Acquirer links")
    button(page, "Drain acquirer-1 in eu").click()
    dialog = page.get_by_role("dialog")
    expect(dialog).to_contain_text(re.compile("payments in eu take acquirer-1.*acquirer-2"))
    must(cluster, "links", "drain", "acquirer-2", "--region", "eu")
    button(dialog, "Drain").click()
    expect(dialog).to_contain_text("Nothing was done")
    expect(dialog).to_contain_text("No link of eu takes test payments")
    assert standing() == "open"
    inspect(page, "operator-link-plan-outdated")

    button(dialog, "Drain").click()
    button(dialog, "Close").click()
    assert standing() != "open"
    must(cluster, "links", "undrain", "acquirer-2", "--region", "eu")
    button(page, "Undrain acquirer-1 in eu").click()
    expect(dialog).to_contain_text(re.compile("take acquirer-2.*acquirer-1"))
    button(dialog, "Undrain").click()
    expect(dialog).to_contain_text("may take payments again")
    assert standing() == "open"


def test_a_confirmation_that_is_sent_twice_changes_once(session: Session, cluster: Cluster) -> None:
    await_rest(cluster, links_only=True)
    logged = requests_logged(cluster)
    change = {"kind": "drain_link", "link": "acquirer-2", "region": "ap"}
    confirmation = {"ticket": session.call("plan", change)["ticket"]}
    assert session.console.sign_in().send("change", confirmation).status == 410
    with ThreadPoolExecutor(4) as pool:
        outcomes = list(pool.map(lambda _: session.call("change", confirmation), range(4)))
    assert outcomes == [{"state": "done", "text": "done in ap"}] * 4
    must(cluster, "links", "undrain", "acquirer-2", "--region", "ap")
    assert session.call("change", confirmation) == outcomes[0]
    assert [request for _, request in requests_logged(cluster)[len(logged) :]] == [
        "links drain link=acquirer-2 region=ap",
        "links undrain link=acquirer-2 region=ap",
    ]


def test_impossible_changes_get_no_ticket(session: Session) -> None:
    for change, refusal in [
        ({"kind": "drain", "node": "eu-1&node=us-1\r\nX: y"}, "no such node"),
        ({"kind": "drain", "node": SCRIPT}, "no such node"),
        ({"kind": "undrain", "node": "eu-1"}, "eu-1 is active already"),
        ({"kind": "transfer", "shard": -1, "node": "eu-1"}, "no shard -1"),
        ({"kind": "transfer", "shard": 2**62, "node": "eu-1"}, "no shard"),
        ({"kind": "split", "shard": -1}, "no such shard"),
        ({"kind": "drain_link", "link": "other", "region": "eu"}, "no such link"),
        ({"kind": "drain_link", "link": "acquirer-1", "region": "mars"}, "no such region"),
    ]:
        offer = session.call("plan", change)
        assert refusal in offer["plan"]["refusal"] and "ticket" not in offer
    for body in ({"kind": "remove", "node": "eu-1"}, {"kind": "drain"}, [], {"kind": 7}):
        assert session.send("plan", body).status == 400
    assert session.send("plan", {"kind": "x" * 5000}).status == 413
    assert session.send("change", {"ticket": "forged"}).status == 410


@pytest.mark.long
def test_the_log_shows_names_as_text(page: Page, cluster: Cluster, console) -> None:
    must(cluster, "merchants", "create", "--name", SCRIPT)
    go(page, "Audit log")
    row = page.get_by_role("row", name="merchants create")
    expect(row).to_contain_text(SCRIPT)
    expect(row.get_by_role("cell", name="demo", exact=True)).to_be_visible()
    button(page, "Verify").click()
    expect(page.get_by_text("were checked on this machine")).to_be_visible()
    expect(page.locator("main img, main script")).to_have_count(0)
    inspect(page, "operator-log")
    page.goto(f"{console.base}/nodes/one?name={SCRIPT}")
    expect(page.get_by_text(f"no node {SCRIPT}")).to_be_visible()


def test_a_node_shows_how_its_keys_are_kept(console: OperatorConsole, page: Page) -> None:
    page.goto(f"{console.base}/nodes/one?name=eu-1")
    facts = "Vault’s mechanismAES-256-GCMAge of the HSM key0 days"
    expect(page.locator("dl.facts")).to_contain_text(facts, timeout=20_000)


def test_the_log_has_pages_and_a_cut_end_is_found(cluster: Cluster, tmp_path: Path) -> None:
    for _ in range(110):
        wire.send(cluster.node["admin"], "POST", "/admin/cluster/resume?node=eu-1", "")
    lines = must(cluster, "audit")["lines"]
    folder = shutil.copytree(cluster.folder / "operator", tmp_path / "operator")
    (folder / "audit-head.json").write_text(json.dumps({"line": len(lines) + 1, "digest": ""}))
    with running_console("--dir", cluster.folder, "--operator", folder) as console:
        session = console.sign_in()
        pages = [session.call("log")]
        while "older" in pages[-1]:
            pages.append(session.call(f"log?before={pages[-1]['older']}"))
        entries = [entry for page in pages for entry in page["entries"]]
        assert len(pages) > 1 and all("is_done" in entry for entry in entries)
        numbers = [line["number"] for line in reversed(lines) if "request" in line]
        assert [entry["number"] for entry in entries] == numbers
        assert f"ends at line {len(lines)}" in session.call("log/check")["fault"]


def test_a_console_without_rights_only_shows(browser: Browser, cluster: Cluster) -> None:
    drain = {"kind": "drain", "node": "eu-1"}
    with running_console("--admin", cluster.node["admin"].removeprefix("http://")) as console:
        assert "certificate" in console.sign_in().send("plan", drain).json["error"]["what"]
    with running_console("--dir", cluster.folder, "--read-only") as console:
        session = console.sign_in()
        for path in ("plan", "change", "run", "run/stop"):
            assert session.send(path, drain).status == 403
        with visitor(browser) as page:
            page.goto(console.invite())
            expect(tile(page, "eu-1")).to_be_visible()
            expect(button(page, "Drain eu-1")).to_have_count(0)


# Failures and maintenance


@pytest.fixture
def five(tmp_path: Path) -> Iterator[MadeCluster]:
    """Each shard is on three of its nodes, and ada is its operator."""
    places = ["eu-1@eu/a", "eu-2@eu/b", "us-1@us/a", "us-2@us/b", "ap-1@ap/a"]
    cluster = MadeCluster(tmp_path, *places, replicas=3)
    folders = ["--folder", cluster.shop / "authority", "--into", tmp_path / "ada"]
    assert run("cluster", "operator", "create", "ada", *folders).returncode == 0
    try:
        yield cluster.start()
    finally:
        cluster.kill(*cluster.names)
        cluster.stop()


@pytest.mark.long
def test_the_map_outlives_nodes(browser: Browser, five: MadeCluster, tmp_path: Path) -> None:
    """Two nodes are named: the others are read by way of them."""
    # Shard 0 loses its majority with `first` and `second`, and the topology does not.
    first, second, kept = five.page("eu-1")["shards"][0]["replicas"]
    named = [f"--admin={five.node_called(name)['admin']}" for name in (first, kept)]
    with (
        running_console(*named, "--operator", tmp_path / "ada") as console,
        visitor(browser, viewport=DESK) as page,
    ):
        page.goto(console.invite())
        expect(page.locator(".tile", has_text="requests/s")).to_have_count(5)
        five.kill(first)
        expect(tile(page, first)).to_contain_text("Down")
        expect(page.get_by_text(f"{first}: down")).to_be_visible()
        expect(page.get_by_text("All shards are served, but")).to_be_visible()
        expect(page.get_by_text("6 of 10 connections")).to_be_visible()
        inspect(page, "operator-map-node-down")

        session = console.sign_in()
        offer = session.call("plan", {"kind": "transfer", "shard": 0, "node": first})
        assert offer["plan"]["refusal"] == f"nothing was heard from {first} lately"
        # The asked node has no replica of some shards, and still knows their leaders.
        loads = session.call("plan", {"kind": "drain", "node": second})["plan"]["loads"]
        assert sum(load["before"] for load in loads) == 4
        button(page, f"Drain {second}").click()
        expect(page.get_by_role("dialog")).to_contain_text(f"Do not stop {second}: shard")
        page.keyboard.press("Escape")

        five.kill(second)
        expect(heading(page, "Some merchants are not served")).to_be_visible()
        # Without a majority the shard cannot finish the move that this begins.
        eventually(lambda: run("cluster", "remove", first, "--no-wait", named[1]).returncode == 0)
        expect(page.locator(".cells .arriving").first).to_be_visible()
        # A region without an owner does not hide the links of the others.
        links = json.loads(read_page(f"http://{five.node_called(kept)['admin']}/admin/links")[2])
        shards = five.page(kept)["link_shards"]
        whole = {one["region"] for one in shards if one["is_settled"] and "leader" in one}
        assert whole <= {one["region"] for one in links["regions"] if "links" in one}
        inspect(page, "operator-map-no-majority")
        go(page, "Shards")
        expect(page.get_by_role("row", name="No majority").first).to_contain_text("arrives")
        inspect(page, "operator-shards-moving")

        go(page, "Map")
        five.kill(kept)
        expect(page.get_by_role("alert")).to_contain_text("No node answers")
        expect(page.locator(".outdated .tile")).to_have_count(5)
        inspect(page, "operator-map-unreached")


@pytest.mark.long
def test_a_link_that_is_down_shows(page: Page, cluster: Cluster) -> None:
    cluster.kill_acquirer()
    try:
        finding = page.get_by_role("listitem").filter(has_text="acquirer-1: down in ap, eu, us")
        expect(finding).to_contain_text("New payments take another link")
    finally:
        cluster.restart_acquirer()
    expect(heading(page, "All is well")).to_be_visible()

    page.reload()
    changes = page.locator(".card").filter(has=heading(page, "Recent changes"))
    for change in ("acquirer-1 in eu: down", "acquirer-1 in eu: up"):
        expect(changes.get_by_text(change)).to_have_count(1)


@pytest.mark.long
def test_a_payment_is_found_and_its_link_has_an_approval_rate(
    browser: Browser, new_demo: Demo
) -> None:
    def pay(card: str, **more: str) -> Any:
        sale = {"amount": 1099, "currency": "usd", "confirm": "true", "payment_method": card}
        return new_demo.post("/v1/payment_intents", sale | more).json

    paid = pay("pm_card_visa", **{"metadata[order]": SCRIPT})
    # A capture and a refund are messages of the link, but no attempts.
    held = pay("pm_card_visa", capture_method="manual")
    new_demo.post(f"/v1/payment_intents/{held['id']}/capture")
    new_demo.post("/v1/refunds", {"payment_intent": paid["id"]})
    pay("pm_card_mastercard")
    pay("pm_card_chargeDeclined")
    with running_console("--dir", new_demo.folder) as console, visitor(browser) as page:
        page.goto(console.invite())
        go(page, "Acquirer links")
        row = page.get_by_role("table", name="Approvals").get_by_role("row", name="acquirer-1")
        expect(row.get_by_role("cell")).to_have_text(["acquirer-1", re.compile("^75"), *"310"])
        inspect(page, "operator-approvals")

        def find(text: str) -> Locator:
            page.get_by_label("Find a payment").fill(text)
            button(page, "Find").click()
            return page.get_by_role("link", name="pi_")

        go(page, "Payments")
        expect(find("1099")).to_have_count(4)
        inspect(page, "operator-payments")
        expect(find(held["latest_charge"])).to_have_text(held["id"])
        find("Maya")
        expect(page.get_by_text("Payments cannot be searched by this text")).to_be_visible()
        find("7")
        expect(page.get_by_text("No such payment")).to_be_visible()
        expect(find(f"order={SCRIPT}")).to_have_text(paid["id"])
        page.get_by_role("link", name=paid["id"]).click()
        expect(page.get_by_text("Refund 0 of 1099 usd")).to_be_visible()
        page.set_viewport_size(PHONE)
        inspect(page, "operator-payment-phone")


@pytest.mark.long
def test_a_faulty_links_stops_are_lifted(browser: Browser, new_demo: Demo) -> None:
    member = Member(Club(Merchant(new_demo).v1))
    new_demo.control("decline 43 count 1")
    member.advance(35)
    assert member.invoice.collection_error.code == "card_stopped"
    with (
        running_console("--dir", new_demo.folder) as console,
        visitor(browser, viewport=DESK) as page,
    ):

        def propose(until: str) -> Locator:
            page.get_by_label("Until").fill(until)
            button(page, "Lift stops…").click()
            return page.get_by_role("dialog")

        page.goto(console.invite())
        go(page, "Acquirer links")
        page.get_by_label("From").fill("2020-01-01 00:00")
        for until, reason in (("noon", "a day with a time"), ("2020-01-02 00:00", "has a stop")):
            expect(propose(until)).to_contain_text(reason)
            page.keyboard.press("Escape")
        inspect(page, "operator-stops")
        page.set_viewport_size(PHONE)
        dialog = propose("2100-01-01 00:00")
        expect(dialog).to_contain_text("lifts the stops of 1 card,")
        inspect(page, "operator-stops-phone")
        button(dialog, "Lift").click()
        expect(dialog).to_contain_text("The stops are lifted")
    assert "lifted the stops of 1 card" in must(new_demo, "audit")["lines"][-1]["result"]
    member.advance(40)
    assert member.charged == [1000, 1000]


@pytest.mark.long
def test_a_link_without_its_credential_shows(browser: Browser, tmp_path: Path) -> None:
    with (
        running_demo(ProcessorDemo(tmp_path / "demo", "stripe")) as demo,
        running_console("--dir", demo.folder) as console,
        visitor(browser) as page,
    ):
        demo.tell("links", "credentials", "remove", "acquirer-1")
        page.goto(console.invite())
        expect(page.locator(".health")).to_contain_text("acquirer-1: no credential")


@pytest.mark.long
def test_a_shard_splits_as_its_plan_says(browser: Browser, new_demo: Demo) -> None:
    with (
        running_console("--dir", new_demo.folder) as console,
        visitor(browser, viewport=DESK) as page,
    ):
        session, change = console.sign_in(), {"kind": "split", "shard": 0}
        earlier = eventually(lambda: session.call("plan", change).get("ticket"))
        page.goto(console.invite())
        go(page, "Shards")
        button(page, "Split shard 0").click()
        dialog = page.get_by_role("dialog")
        expect(dialog).to_contain_text("The new shard 4 gets slots 4096-8191")
        inspect(page, "operator-split")
        button(dialog, "Split").click()
        expect(dialog).to_contain_text("Shard 0 has begun to split")
        page.keyboard.press("Escape")
        expect(page.get_by_role("row", name="4096-8191")).to_be_visible()
        assert session.call("change", {"ticket": earlier})["state"] == "outdated"

        eventually(lambda: new_demo.get("/v1/account").json.get("created"))
        merchant = new_demo.get("/v1/account").json["id"]
        paused = run("work", "pause", "--merchant", merchant, "--dir", new_demo.folder)
        assert paused.returncode == 0, paused.stderr
        page.reload()
        expect(page.get_by_role("row", name=f"timers of {merchant}")).to_contain_text("Paused")


@pytest.mark.long
def test_declines_show_until_payments_succeed_again(browser: Browser, new_demo: Demo) -> None:
    def pay(card: str, status: int) -> None:
        sale = {"amount": 1000, "currency": "usd", "confirm": "true", "payment_method": card}
        for _ in range(10):
            assert new_demo.post("/v1/payment_intents", sale).status == status

    pay("pm_card_chargeDeclined", 402)
    with running_console("--dir", new_demo.folder) as console, visitor(browser) as page:
        page.goto(console.invite())
        expect(heading(page, "Payments are being declined")).to_be_visible()
        expect(page.locator(".health")).to_contain_text("acquirer-1 declined 10 of the last 10")
        pay("pm_card_visa", 200)
        expect(heading(page, "All is well")).to_be_visible()


@pytest.mark.long
def test_a_drain_does_what_its_plan_says(page: Page, session: Session, cluster: Cluster) -> None:
    await_rest(cluster)
    before, logged = leaders(cluster), requests_logged(cluster)
    button(page, "Drain us-1").click()
    dialog = page.get_by_role("dialog")
    expect(dialog).to_contain_text("another region leads the links of us")
    moves = session.call("plan", {"kind": "drain", "node": "us-1"})["plan"]["moves"]
    handed = {move["group"]: move["to"] for move in moves if move["reason"] == "hand_over"}
    assert set(handed) == {group for group, leader in before.items() if leader == "us-1"}
    for group, node in handed.items():
        expect(dialog.get_by_role("row", name=group).first).to_contain_text(node)
    inspect(page, "operator-drain-plan")
    assert (leaders(cluster), requests_logged(cluster)) == (before, logged)

    button(dialog, "Drain").dblclick()
    expect(dialog).to_contain_text("us-1 is drained")
    eventually(lambda: leaders(cluster).items() >= handed.items(), what=f"leaders as in {handed}")
    inspect(page, "operator-drain-done")
    button(dialog, "Close").click()
    expect(tile(page, "us-1")).to_contain_text("Drained")

    go(page, "Shards")
    button(page, "Transfer shard 0").click()
    dialog.get_by_label("New leader").select_option("us-1")
    expect(dialog).to_contain_text("us-1 will not keep shard 0")
    inspect(page, "operator-transfer-plan")
    button(dialog, "Cancel").click()

    go(page, "Nodes")
    button(page, "Undrain us-1").click()
    expect(dialog.get_by_role("row", name="Links of us")).to_contain_text(
        "Returns to its home region"
    )
    button(dialog, "Undrain").click()
    expect(dialog).to_contain_text("us-1 may lead again")
    assert requests_logged(cluster)[len(logged) :] == [
        ("demo", "cluster drain node=us-1"),
        ("demo", "cluster resume node=us-1"),
    ]


# Chaos


@pytest.mark.long
def test_a_run_is_followed_to_its_report(page: Page, tmp_path: Path) -> None:
    page.get_by_role("button", name="Chaos").click()
    go(page, "Reports")
    expect(page.get_by_text("No reports yet")).to_be_visible()
    inspect(page, "operator-reports-empty")
    go(page, "Scenarios")
    expect(page.get_by_role("row", name="mistaken")).to_contain_text("Mistake")
    expect(page.get_by_role("row", name="too-strict")).to_contain_text(SCRIPT)
    inspect(page, "operator-scenarios")
    page.keyboard.type("/nothing")
    page.get_by_role("link", name="long").click()
    button(page, "Start the run").click()
    expect(page.get_by_text(re.compile(r"Second \d+ of 1800"))).to_be_visible()
    button(page, "Stop").click()
    expect(page.get_by_text("Ended without a verdict")).to_be_visible()

    go(page, "Scenarios")
    page.get_by_role("link", name="short").click()
    page.get_by_label("Seed").fill("-1")
    button(page, "Start the run").click()
    expect(page.get_by_role("alert")).to_contain_text("seed is not a whole number")
    page.get_by_label("Seed").fill(str(2**64 - 1))
    button(page, "Start the run").dblclick()
    expect(page.get_by_text("Passed", exact=True)).to_be_visible()
    inspect(page, "operator-scenario")
    page.get_by_role("link", name="Open the report").click()
    (report,) = (tmp_path / "reports").glob("*.json")
    (verdict,) = json.loads(report.read_text())
    assert verdict["seed"] == 2**64 - 1
    expect(page.get_by_text(verdict["replay"])).to_be_visible()
    expect(page.get_by_text(verdict["steps"][0]["evidence"])).to_be_visible()
    inspect(page, "operator-report")


@pytest.mark.long
def test_earlier_reports_come_from_a_folder(
    page: Page, session: Session, scenarios: Path, tmp_path: Path
) -> None:
    folder = tmp_path / "reports"
    folder.mkdir()
    done = run("chaos", "run", "too-strict", "--scenarios", scenarios, "--json", folder / "a.json")
    assert done.returncode == 1, done.stderr
    (folder / "other.json").write_text("{")
    shutil.copy(folder / "a.json", tmp_path / "outside.json")
    (folder / "link.json").symlink_to(tmp_path / "outside.json")
    for name in ("../outside.json", "link.json", "other.json", ""):
        assert session.send(f"report?name={name}").status == 404

    page.get_by_role("button", name="Chaos").click()
    go(page, "Reports")
    expect(page.get_by_text("Left out: 2 files")).to_be_visible()
    inspect(page, "operator-reports")
    page.get_by_role("link", name="too-strict").click()
    expect(page.get_by_text(SCRIPT)).to_be_visible()
    expect(page.get_by_role("listitem").filter(has_text="Broken")).to_contain_text("a second")
    page.emulate_media(color_scheme="dark")
    inspect(page, "operator-report-failed-dark")


def test_one_run_at_a_time_of_a_known_scenario(session: Session, scenarios: Path) -> None:
    order = {"scenario": "long", "backend": "simulated", "seed": "1", "token": "a"}
    for other in (f"{scenarios}/long.yaml", "../scenarios/long", "--all"):
        assert session.send("run", order | {"scenario": other}).status == 404
    assert session.send("run", order | {"backend": "host"}).status == 400
    assert session.call("run", order)["run"]["state"] == "running"
    assert session.send("run", order | {"token": "b"}).status == 409
    session.call("run/stop", {})
    eventually(lambda: session.call("run")["run"]["state"] == "ended")
    assert session.call("run", order)["run"]["state"] == "ended"


# Sessions

ROUTES = [
    (path, None)
    for path in [
        "session",
        "cluster",
        "log",
        "log/check",
        "firewall",
        "features",
        "compliance?page=assessments",
        "scenarios",
        "scenario",
        "reports",
        "report",
        "run",
    ]
]
ROUTES += [(path, {}) for path in ["plan", "change", "run", "run/stop", "sign-out"]]


@pytest.mark.long
def test_an_address_signs_in_once(browser: Browser, console: OperatorConsole) -> None:
    address = console.invite()
    with visitor(browser) as first, visitor(browser) as second:
        first.goto(address)
        expect(heading(first, "Map")).to_be_visible()
        (cookie,) = first.context.cookies()
        assert cookie["httpOnly"] and cookie["sameSite"] == "Strict"
        second.goto(address)
        expect(second.get_by_text("This address was used before")).to_be_visible()
        inspect(second, "operator-sign-in")
        second.goto(console.invite())
        expect(heading(second, "Map")).to_be_visible()
        button(first, "Sign out").click()
        expect(heading(first, "Sign in from your terminal")).to_be_visible()


def test_forged_and_ended_sessions_are_refused(console: OperatorConsole, session: Session) -> None:
    other, ended = console.sign_in(), console.sign_in()
    ended.call("sign-out", {})
    cookie, proof = session.headers["Cookie"], session.headers[PROOF]
    for headers in [
        {},
        {"Cookie": cookie},
        {PROOF: proof},
        {"Cookie": cookie, PROOF: other.headers[PROOF]},
        {"Cookie": cookie + "x", PROOF: proof},
        ended.headers,
    ]:
        for path, body in ROUTES:
            assert Session(console, headers).send(path, body).status == 401, (path, headers)
    for body in ({"code": ""}, {"code": proof}, {}, 7):
        assert console.send("/api/sign-in", body, {}).status == 401
    assert session.call("session")["operator"] == "demo"


def test_other_origins_and_hosts_are_refused(console: OperatorConsole, session: Session) -> None:
    port = console.base.rpartition(":")[2]
    for headers in [
        {"Origin": "http://shop.example"},
        {"Origin": "http://127.0.0.1:1"},
        {"Origin": "null"},
        {"Sec_Fetch_Site": "same-site"},
        # After DNS rebinding both name the foreign site.
        {"Host": f"shop.example:{port}", "Origin": f"http://shop.example:{port}"},
        {"Host": "127.0.0.1.shop.example", "Origin": "http://127.0.0.1.shop.example"},
    ]:
        for path, body in [*ROUTES, ("sign-in", {})]:
            assert session.send(path, body, **headers).status == 403, (path, headers)
    assert console.send("/", None, {"Host": "shop.example"}).status == 403
    assert wire.send(console.base, "POST", "/api/sign-out", "{}", session.headers).status == 403
    # A tunnel leads here from another port.
    assert session.send("session", Host="localhost:9000").status == 200


def test_a_page_at_another_port_gets_nothing(page: Page, console: OperatorConsole) -> None:
    """Browsers take it for the same site, and send it the cookie."""
    cookies: list[str] = []

    class Neighbour(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            cookies.append(self.headers.get("Cookie", ""))
            self.send_response(200)
            self.send_header("Content-Type", "text/html")
            self.end_headers()
            self.wfile.write(b"<p>Another program")

    with ThreadingHTTPServer(("127.0.0.1", 0), Neighbour) as server:
        threading.Thread(target=server.serve_forever, args=[0.02], daemon=True).start()
        page.goto(f"http://127.0.0.1:{server.server_port}/api/")
        assert page.evaluate("localStorage.length") == 0
        page.evaluate(
            """(base) => fetch(`${base}/api/sign-out`,
              { method: "POST", mode: "no-cors", credentials: "include" }).catch(() => 0)""",
            console.base,
        )
        server.shutdown()
    assert cookies[0].startswith("sunny_console_")
    assert console.send("/api/cluster", None, {"Cookie": cookies[0]}).status == 401
    page.goto(console.base)
    expect(heading(page, "Map")).to_be_visible()


# The command


def test_without_options_it_finds_the_demo(cluster: Cluster) -> None:
    with running_console(environment={"TMPDIR": str(cluster.folder.parent)}) as console:
        session = console.sign_in()
        assert session.call("session")["operator"] == "demo"
        addresses = session.call("cluster")["addresses"]
        assert [f"http://{one}" for one in addresses] == [node["admin"] for node in cluster.nodes]


def test_it_says_why_it_cannot_start(cluster: Cluster, console, tmp_path: Path) -> None:
    taken = run("console", "--dir", cluster.folder, "--port", console.base.rpartition(":")[2])
    assert taken.returncode == 69 and "the address is in use" in taken.stderr
    nameless = run("console", "--dir", cluster.folder, "--operator", tmp_path)
    assert nameless.returncode == 78 and "operator.crt" in nameless.stderr
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        silent = run("console", "--admin", f"127.0.0.1:{closed.getsockname()[1]}")
    assert silent.returncode == 69 and "no node answers" in silent.stderr
