"""Rules of operators and merchants in a cluster of three nodes."""

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from playwright.sync_api import Browser, expect
from support import cards, wire
from support.checkout import fill, new_session
from support.cluster import Cluster
from support.console import Person, Visitor, await_console, join
from support.demo import address, run
from support.money import Merchant, operate
from support.site import Site, SiteCluster, must
from support.waiting import eventually


@pytest.fixture(scope="module")
def cluster(module_path: Path) -> Iterator[Cluster]:
    cluster = Cluster(module_path / "cluster")
    try:
        await_console(cluster.start())
        yield cluster
    finally:
        cluster.stop()


def ask(cluster: Cluster, node: int, key: str, agent: str = "shop") -> wire.Answer:
    headers = {"Authorization": f"Bearer {key}", "User-Agent": agent}
    return wire.send(address(cluster.nodes[node]["http"]), "GET", "/v1/customers", None, headers)


def await_status(cluster: Cluster, status: int, key: str, agent: str = "shop") -> None:
    eventually(lambda: all(ask(cluster, node, key, agent).status == status for node in range(3)))


def at(node: int, person: Person) -> Visitor:
    visitor = Visitor(person.demo, node)
    visitor.cookie = person.cookie
    return visitor


def test_a_merchants_rules_stop_its_own_keys_and_not_its_console(cluster: Cluster) -> None:
    shop = Merchant(cluster)
    owner = join(cluster, shop.id)
    wrong = owner.post("/firewall/rules", {"rule": "Block if :ip_adress: = '::1'"})
    assert wrong.status == 400 and b"did you mean :ip_address:" in wrong.body

    def add(node: int) -> None:
        text = f"Block if :ip_address: != '198.51.100.{node}'"
        at(node, owner).must("POST", "/firewall/rules", {"rule": text})

    with ThreadPoolExecutor(3) as threads:
        list(threads.map(add, range(3)))
    await_status(cluster, 200, shop.key)
    rules = owner.must("GET", "/firewall/rules")["data"]
    assert [(rule["enforced"], rule["hits"] > 0) for rule in rules] == [(False, True)] * 3

    target = f"/firewall/rules/{rules[0]['id']}"
    owner.must("POST", target, {"enforced": "true"})
    await_status(cluster, 403, shop.key)
    await_status(cluster, 200, cluster.key)
    owner.must("GET", "/v1/customers")
    owner.must("DELETE", target)
    await_status(cluster, 200, shop.key)


@pytest.mark.long
def test_a_refused_payer_reads_the_id(cluster: Cluster, browser: Browser) -> None:
    shop = Merchant(cluster)
    owner = join(cluster, shop.id)
    text = "Block if :method: = 'POST' and not :is_authenticated:"
    [rule] = owner.must("POST", "/firewall/rules", {"rule": text})["data"]
    owner.must("POST", f"/firewall/rules/{rule['id']}", {"enforced": "true"})
    for has_script in True, False:
        with browser.new_context(java_script_enabled=has_script) as context:
            page = context.new_page()
            page.goto(new_session(shop.v1, 1500).url)
            fill(page, cards.VISA)
            page.click("#pay")
            expect(page.locator("body")).to_contain_text("this id: fw_m", timeout=30_000)
    assert not shop.v1.charges.list().data


@pytest.mark.long
def test_a_rule_and_its_explanation_outlast_restarts_and_the_quorum(cluster: Cluster) -> None:
    locking = run("firewall", "rules", "add", "Block if :path: like '/%'", "--dir", cluster.folder)
    assert locking.returncode != 0 and "lock out" in locking.stderr
    text = "Block if ::user-agent:: = 'robot'"
    rule = operate(cluster, "firewall", "rules", "add", text)["id"]
    await_status(cluster, 200, cluster.key, "robot")
    operate(cluster, "firewall", "rules", "enforce", rule)
    await_status(cluster, 403, cluster.key, "robot")

    refused = ask(cluster, 2, cluster.key, "robot")
    refusal = refused.headers["sunny-refusal"]
    assert refused.error["code"] == "request_blocked" and refusal in refused.error["message"]
    explained = operate(cluster, "firewall", "explain", refusal)
    assert explained["node"] == cluster.names[2] and text in explained["reason"]

    cluster.kill(*cluster.names[1:])
    assert ask(cluster, 0, cluster.key, "robot").status == 403
    cluster.stop()
    cluster.start()
    await_status(cluster, 403, cluster.key, "robot")
    assert text in operate(cluster, "firewall", "explain", refusal)["reason"]


@pytest.mark.long
def test_a_restore_keeps_the_rules_and_their_later_changes(site: Site) -> None:
    original = SiteCluster(site).start()

    def block(cluster: SiteCluster, path: str) -> None:
        rule = must("firewall", "rules", "add", f"Block if :path: = '{path}'", *cluster.asked)
        must("firewall", "rules", "enforce", rule["id"], *cluster.asked)

    block(original, "/before")
    backup = original.back_up()
    block(original, "/after")
    original.processes["eu-1"].terminate()
    assert original.processes["eu-1"].wait(30) == 0
    copy = SiteCluster(site, like=original).restore("--backup", backup)
    copy.adopt()
    block(copy, "/new")
    for path, status in ("/before", 403), ("/after", 403), ("/new", 403), ("/other", 401):
        assert wire.send(copy.base, "GET", path).status == status
