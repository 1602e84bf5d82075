"""Blue-green releases and canaries, with real processes and under payments."""

import json
import os
import re
import subprocess
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path

import pytest
import stripe
from playwright.sync_api import expect
from support.browser import inspect, running_browser, visitor
from support.cluster import Cluster, Shoppers, pay
from support.demo import START_SECONDS, binary, read_page, run
from support.edges import issued_edge
from support.made_cluster import MadeCluster
from support.operator_console import running_console
from support.releases import Document, GreenSet
from support.site import Site, SiteCluster, must
from support.waiting import eventually

pytestmark = pytest.mark.long

RELEASED = os.environ.get("SUNNY_RELEASED")
SPARE_LINK = {"name": "spare", "mode": "live", "address": "127.0.0.1:1"}


@pytest.fixture
def blue(tmp_path: Path) -> Iterator[Cluster]:
    cluster = Cluster(tmp_path / "demo")
    try:
        cluster.start()
        # The merchant of the nodes' files becomes an account a moment after the start.
        eventually(lambda: "acct_" in run("merchants", "list", "--dir", cluster.folder).stdout)
        yield cluster
    finally:
        cluster.stop()


def refusal(code: int, *arguments: object) -> str:
    done = run("release", *arguments)
    assert done.returncode == code, f"{done.stdout}\n{done.stderr}"
    return done.stderr


def holders(page: Document) -> set[str]:
    return {member["set"] for member in page["members"] if member["replicas"]}


def speak_another_dialect(file: Document) -> None:
    """The links' owners then send none of this node's payments."""
    for link in file["links"]:
        link["dialect"] = "iso1987-bcd"


def fail_a_canary(blue: Cluster, green: GreenSet, shard: str) -> None:
    for _ in range(30):
        pay(blue.client)
    canary = green.release("canary", "--shard", shard)["canary"]
    assert (canary["merchants"], canary["all_merchants"]) == (1, 1)

    # No command runs any more.
    with pytest.raises(stripe.CardError):
        pay(blue.client)
    for _ in range(30):
        with suppress(stripe.CardError):
            pay(blue.client)
    verdict = eventually(lambda: green.release("status").get("verdict"))
    assert verdict["reason"] == "errors"
    eventually(lambda: green.release("status")["pending"] == 0, within=START_SECONDS)
    assert pay(blue.client).status == "succeeded"
    assert blue.metric("sunny_canary_rolled_back") == 1
    eventually(lambda: verdict["text"] in blue.page("/admin/audit")[2])
    assert "the last canary went back" in refusal(75, "switch", *green.asked)


def roll_back_in_the_console(blue: Cluster) -> None:
    with (
        running_browser() as browser,
        visitor(browser) as page,
        running_console("--dir", blue.folder) as console,
    ):
        page.goto(console.invite())
        page.get_by_role("link", name="Releases").click()
        figures = page.get_by_role("table", name="Canary: 1 of 1 merchants")
        expect(figures.get_by_role("row").nth(1)).to_contain_text("100.0 %")
        expect(page.get_by_role("table", name="Green")).to_contain_text("eu-1-green")
        inspect(page, "operator-releases")
        page.get_by_role("button", name="Roll back to blue").click()
        page.get_by_role("dialog").get_by_role("button", name="Roll back").click()
        expect(page.get_by_text("Blue is taking the shards back.")).to_be_visible()
        expect(page.get_by_text("Blue serves")).to_be_visible()


def test_a_bad_canary_goes_back_and_the_mended_set_takes_over(blue: Cluster) -> None:
    at_blue = ("--dir", blue.folder)
    assert "no release is under way" in refusal(75, "switch", *at_blue)
    assert run("release", "begin", *at_blue).returncode == 0
    assert "green needs 3 running nodes" in refusal(75, "switch", *at_blue)
    with GreenSet(blue, speak_another_dialect) as green:
        assert holders(green.release("status")) == {"blue"}
        assert "1 to 50" in refusal(64, "canary", "--percent", 51, *at_blue)
        assert "no such shard" in refusal(75, "canary", "--shard", 99, *at_blue)
        assert "blue has the shards" in refusal(75, "finish", *green.asked)
        too_large = refusal(75, "canary", "--percent", 10, *at_blue)
        [shard] = re.findall(r"has 1 of 1 merchants.*--shard (\d)", too_large)
        fail_a_canary(blue, green, shard)

        green.stop()
        green.start()
        green.release("canary", "--shard", shard)
        for _ in range(10):
            pay(blue.client)
        roll_back_in_the_console(blue)

        shoppers = Shoppers(blue, blue.names, thread_count=2)
        try:
            for step, serving in [("switch", "green"), ("rollback", "blue"), ("switch", "green")]:
                assert holders(green.release(step)) == {serving}
                shoppers.await_purchases(10)
        finally:
            shoppers.stop()
        assert shoppers.errors == []
        shoppers.check()

        assert "would be removed" in refusal(64, "finish", *at_blue)
        left = {member["name"] for member in green.finish()["members"]}
        assert left == {node["id"] for node in green.nodes}
        assert pay(green.client).status == "succeeded"
        green.assert_reconciled()


def join_green(blue: SiteCluster, **sections: object) -> list[object]:
    """Starts eu-2 with other sections than blue's; returns the options that ask it."""
    name = blue.join("eu-2@eu")
    blue.kill(name)
    blue.configure(blue.files[-1], **sections)
    blue.start_node(name)
    blue.await_all_ready()
    return ["--admin", blue.node_called(name)["admin"], "--operator", blue.operator]


def test_green_needs_what_blue_has_and_blue_answers_its_last_request(site: Site) -> None:
    blue = SiteCluster(site)
    blue.configure(blue.files[0], links=[*blue.sections["links"], SPARE_LINK])
    blue.start()
    for step in ("begin", "abort", "abort"):
        must("release", step, *blue.asked)
    assert "was aborted" in refusal(1, "finish", *blue.asked)

    must("release", "begin", *blue.asked)
    green = join_green(blue, backup=None, banks=None, links=blue.sections["links"])
    without = [word for it in ("backups", "bank", "spare") for word in ("--without", it)]
    for asked in (blue.asked, green):
        assert " ".join(without) in refusal(78, "switch", *asked)
    assert "the link spare" in refusal(78, "switch", *without[:4], *green)
    must("release", "switch", *without, *green)
    assert "backups" in refusal(78, "finish", *green)

    eventually(lambda: blue.pay(1000).status == "succeeded")
    assert blue.read("/healthz") == "healthy\n"
    site.tell_acquirer("delay authorization 3000")
    with ThreadPoolExecutor() as pool:
        payment = pool.submit(blue.pay, 2000)
        eventually(lambda: "sunny_api_requests_in_flight 1" in blue.read("/metrics"))
        must("release", "finish", "--no-wait", *without, *green)
        eventually(lambda: "removed from the cluster" in blue.read("/healthz"))
        assert payment.result().status == "succeeded"
    assert blue.processes["eu-1"].wait(START_SECONDS) == 70
    must("release", "finish", *green)
    assert "was finished" in refusal(1, "abort", *green)


@pytest.mark.skipif(not RELEASED, reason="needs an older release: make upgrade")
def test_an_older_cluster_goes_to_green_and_back(tmp_path: Path) -> None:
    assert RELEASED
    regions = ["eu", "us", "ap"]
    blue, green = ([f"{region}-{number}" for region in regions] for number in (1, 2))
    cluster = MadeCluster(tmp_path, *(f"{it}-1@{it}" for it in regions), program=RELEASED)

    def step(name: str, asked: str) -> Document:
        admin = cluster.node_called(asked)["admin"]
        done = run("release", name, "--admin", admin, "--output", "json", timeout=180)
        assert done.returncode == 0, f"{done.stdout}\n{done.stderr}"
        page: Document = json.loads(done.stdout)
        return page

    def hand_over(name: str, going: list[str], staying: list[str]) -> Document:
        cluster.await_replicas(5)
        shoppers = Shoppers(cluster, staying, thread_count=2)
        try:
            shoppers.await_purchases(10)
            page = step(name, staying[0])
            shoppers.await_purchases(10)
        finally:
            shoppers.stop()
        for node in going:
            cluster.lose_disk(node)
        shoppers.check()
        assert {member["name"] for member in page["members"]} == set(staying)
        return page

    def rejoin(names: list[str], program: str) -> None:
        cluster.program = program
        for name in names:
            cluster.start_node(name)

    try:
        cluster.start()
        held = step("begin", blue[0])["version"]
        cluster.program = binary()
        for name, region in zip(green, regions, strict=True):
            cluster.join(f"{name}@{region}")
        assert hand_over("switch", blue, green)["version"] == held
        rejoin(blue, RELEASED)
        assert hand_over("rollback", green, blue)["version"] == held
        rejoin(green, binary())
        hand_over("switch", blue, green)
        assert step("finish", green[0])["version"] > held
        cluster.assert_reconciled()
    finally:
        cluster.stop()


@pytest.mark.skipif(not RELEASED, reason="needs an older release: make upgrade")
def test_an_older_member_takes_no_edge_for_a_peer(tmp_path: Path) -> None:
    assert RELEASED
    cluster = MadeCluster(tmp_path, "eu-1@eu", program=RELEASED)
    authority, member = cluster.shop / "authority", cluster.shop / "eu-1/node.yaml"
    try:
        cluster.start()
        with issued_edge(tmp_path / "lisbon", authority, member) as edge:
            eventually(lambda: "not connected" in (tmp_path / "lisbon/edge.log").read_text())
            status, _, reason = read_page(edge.admin + "/healthz")
            assert status == 503 and "certificate" in reason, reason
        assert pay(cluster.clients()[0]).status == "succeeded"
    finally:
        cluster.stop()


@pytest.mark.skipif(not RELEASED, reason="needs an older release: make upgrade")
def test_an_older_blue_node_is_compared_too(tmp_path: Path) -> None:
    assert RELEASED
    if subprocess.run([RELEASED, "release", "--help"], capture_output=True, check=False).returncode:
        pytest.skip("that release shows too little of its file")
    cluster = MadeCluster(tmp_path, "eu-1@eu", program=RELEASED)
    file = cluster.shop / "eu-1/node.yaml"
    plain = file.read_text()
    SiteCluster.configure(
        file,
        backup={"destination": str(tmp_path / "backups")},
        banks=[{"name": "bank", "mode": "test", "folder": str(tmp_path / "bank")}],
        links=[
            {"name": name, "mode": "test", "address": cluster.acquirer_address}
            for name in ("acquirer", "spare")
        ],
    )
    try:
        blue = ("--admin", cluster.start().node_called("eu-1")["admin"])
        eventually(lambda: must("release", "status", *blue)["version"] >= 17, within=START_SECONDS)
        must("release", "begin", *blue)
        file.write_text(plain)
        cluster.program = binary()
        green = ("--admin", cluster.node_called(cluster.join("eu-2@eu"))["admin"])
        cluster.await_all_ready()
        without = "--without backups --without bank --without spare"
        for asked in (blue, green):
            assert without in refusal(78, "switch", *asked)
        must("release", "switch", *without.split(), *green)
        must("release", "finish", *without.split(), *green)
        assert "was finished" in refusal(1, "abort", *green)
        cluster.kill("eu-1")
    finally:
        cluster.stop()
