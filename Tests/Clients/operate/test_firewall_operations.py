"""`sunny firewall` and the console's page, at another node than the one that was visited.

Public addresses are only named in a header: every connection stays on the loopback.
"""

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from playwright.sync_api import expect
from support import vault, wire
from support.browser import inspect, running_browser, visitor
from support.operator_console import running_console
from support.site import SiteCluster, must, running_site
from support.waiting import eventually

SCRIPT = "<img src=x onerror=alert(1)>"
CARD = "4000001234567899"


@pytest.fixture(scope="module")
def cluster(module_path: Path) -> Iterator[SiteCluster]:
    with running_site(module_path) as site:
        places = ("eu-1@eu", "eu-2@eu", "eu-3@eu")
        yield SiteCluster(site, *places, trusted_proxies=["127.0.0.1"]).start()


def firewall(cluster: SiteCluster, *words: object) -> Any:
    return must("firewall", *words, *cluster.asked)


def text(cluster: SiteCluster, *words: object) -> str:
    return vault.must("firewall", *words, *cluster.asked)


def visit(cluster: SiteCluster, address: str, path: str = "/openapi.yaml") -> wire.Answer:
    base = f"http://{cluster.nodes[-1]['http']}"
    return wire.send(base, "GET", path, None, {"X-Forwarded-For": address})


def test_a_rule_is_tried_enforced_and_explained(cluster: SiteCluster) -> None:
    address, rule = "198.51.100.7", "Block if :ip_address: in ('198.51.100.0/24')"
    name = firewall(cluster, "rules", "add", rule)["id"]
    assert visit(cluster, address).status == 200
    assert firewall(cluster, "rules") == [
        {"id": name, "rule": rule, "is_enforced": False, "hits": 1}
    ]
    firewall(cluster, "rules", "enforce", name)
    refusal = visit(cluster, address).headers["sunny-refusal"]
    told = text(cluster, "explain", refusal)
    assert all(part in told for part in (rule, address, "eu-3", "/openapi.yaml")), told
    assert refusal in text(cluster, "status")
    assert "No node has a record" in text(cluster, "explain", refusal[:-12] + "a" * 12)

    firewall(cluster, "mode", "report")
    assert visit(cluster, address).status == 200
    status = firewall(cluster, "status")
    assert [(it["mode"], it["reported"]) for it in status["nodes"]] == [
        ("report", count) for count in (0, 0, 1)
    ]
    firewall(cluster, "mode", "block")
    firewall(cluster, "rules", "shadow", name)
    assert visit(cluster, address).status == 200
    firewall(cluster, "rules", "remove", name)
    assert firewall(cluster, "rules") == []


def test_limits_are_set_and_unset(cluster: SiteCluster) -> None:
    firewall(cluster, "limits", "set", "merchant", 500)
    assert firewall(cluster, "limits") == [{"name": "merchant", "value": 500}]
    firewall(cluster, "limits", "unset", "merchant")
    assert text(cluster, "limits") == "No limit is set.\n"


def test_mistakes_are_named_and_no_secret_is_logged(cluster: SiteCluster) -> None:
    for words, error in [
        (["mode", "on"], "off, report and block"),
        (["lift", "1.2.3"], "not an IPv4 or IPv6 address"),
        (["addresses", "a&refusal=b"], "not an IPv4 or IPv6 address"),
        (["explain", "fw_"], "not the id of a refusal"),
        (["rules", "enforce", "fwr_99"], "no such rule"),
        (["rules", "add", f"Block if :path: includes '{CARD}'"], "card number"),
        (["limits", "set", "address", 0], "from 1"),
        (["decoys", "plant", "card", CARD, "--place=wiki"], "generates"),
        (["decoys", "plant", "path", "/v1/customers", "--place=wiki"], "unused path"),
    ]:
        assert error in vault.refusal("firewall", *words, *cluster.asked, code=64)
    unsigned = vault.refusal("firewall", "mode", "off", "--admin", cluster.nodes[0]["admin"])
    assert "needs an operator's certificate" in unsigned

    made = [firewall(cluster, "decoys", "plant", kind, "--place=safe") for kind in ("key", "card")]
    kept = vault.must("audit", *cluster.asked) + text(cluster, "decoys")
    assert CARD not in kept
    for decoy in made:
        assert f"{decoy['id']} is planted" in kept and decoy["text"] not in kept
        firewall(cluster, "decoys", "remove", decoy["id"])


@pytest.mark.long
def test_the_console_shows_a_touched_decoy_and_lifts_the_ban(cluster: SiteCluster) -> None:
    address = "203.0.113.9"
    firewall(cluster, "decoys", "plant", "path", "/old/dump", "--place", SCRIPT)
    visit(cluster, address, "/old/dump")
    refusal = visit(cluster, address).headers["sunny-refusal"]
    eventually(lambda: "banned_until" in firewall(cluster, "addresses", address)[0])
    with (
        running_console(*cluster.asked) as console,
        running_browser() as browser,
        visitor(browser) as page,
    ):
        page.goto(console.invite())
        page.get_by_role("link", name="Firewall").click()
        expect(page.get_by_text(f"last from {address}. Planted in: {SCRIPT}")).to_be_visible()
        page.get_by_label("Address or refusal").fill(refusal)
        page.keyboard.press("Enter")
        expect(page.locator("dl.facts")).to_contain_text("banned for: decoy")
        inspect(page, "operator-firewall")
        page.set_viewport_size({"width": 390, "height": 844})
        assert page.evaluate("document.documentElement.scrollWidth") <= 390

        page.get_by_role("button", name=f"Lift {address}").click()
        page.get_by_role("dialog").get_by_role("button", name="Lift").click()
        expect(page.get_by_text(f"The ban of {address} is lifted")).to_be_visible()
        offer = console.sign_in().call("plan", {"kind": "lift", "address": address})
        assert "no ban" in offer["plan"]["refusal"]
    eventually(lambda: visit(cluster, address).status == 200)
    line = must("audit", *cluster.asked)["lines"][-2]
    assert line["request"] == f"firewall lift address={address}"
