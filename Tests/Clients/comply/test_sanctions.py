"""A name on a sanctions list holds a merchant's payouts until an operator decides."""

from pathlib import Path

import pytest
import stripe
from playwright.sync_api import expect
from support.browser import inspect, running_browser, visitor
from support.operator_console import running_console
from support.sanctions import ORVEK, SANCTIONS, VORTAN, create, decide, hits, install, ofac_files
from support.site import THREE, Site, SiteCluster, must, refused
from support.splits import movable_merchant
from support.waiting import eventually

IBAN = "DE89370400440532013000"


def undecided(cluster: SiteCluster) -> int:
    text = "".join(cluster.read("/metrics", node) for node in range(len(cluster.names)))
    lines = [it for it in text.splitlines() if it.startswith("sunny_sanctions_hits ")]
    return sum(int(it.split()[1]) for it in lines)


@pytest.mark.long
def test_a_hit_holds_every_payout_until_it_is_cleared(site: Site) -> None:
    cluster = SiteCluster(site, *THREE).start()
    v1, merchant = cluster.v1, cluster.sections["merchants"][0]["id"]
    install(cluster, VORTAN)
    must("payouts", merchant, "--account", IBAN, "--holder", "Talin Orwek", *cluster.asked)
    cluster.pay(10_000, "bypassPending")
    eventually(lambda: any(it.amount for it in v1.balance.retrieve().available))
    order = {"amount": 1000, "currency": "usd"}
    v1.payouts.create(order)
    assert hits(cluster) == []

    install(cluster, VORTAN, ORVEK)
    must("clock", "advance", "4d", *cluster.asked)
    assert [it.status for it in v1.payouts.list()] == ["pending"]
    with pytest.raises(stripe.InvalidRequestError, match="paused for a review") as held:
        v1.payouts.create(order)
    assert held.value.code == "payouts_not_allowed"
    assert not v1.accounts.retrieve_current().payouts_enabled
    plan = must("payouts", merchant, *cluster.asked)
    [kept] = plan["held_back"]
    assert kept["reason"] == "review" and "sanction" not in str(plan)
    assert kept["amount"] == 1000 + v1.balance.retrieve().available[0].amount
    assert cluster.pay(500).status == "succeeded"
    [hit] = hits(cluster)
    assert (hit["role"], hit["state"], hit["entries"]) == ("account_holder", "open", [2])
    eventually(lambda: undecided(cluster) == 1)

    assert "are held" in decide(cluster, "confirm", hit["id"])
    eventually(lambda: undecided(cluster) == 0)
    must("packs", "rollback", "sanctions", *cluster.asked)
    must("clock", "advance", "1d", *cluster.asked)
    assert [it.status for it in v1.payouts.list()] == ["pending"]

    assert "are released" in decide(cluster, "clear", hit["id"])
    install(cluster, VORTAN, ORVEK, '3,"MORNING","vessel"')
    [hit] = hits(cluster, "--merchant", merchant)
    assert (hit["state"], hit["decided_by"], hit["note"]) == ("cleared", "anna", "compared")
    assert v1.accounts.retrieve_current().payouts_enabled
    must("clock", "advance", "1d", *cluster.asked)
    eventually(lambda: [it.status == "pending" for it in v1.payouts.list()] == [False, False])
    assert "is cleared" in str(must("audit", *cluster.asked))

    install(cluster, VORTAN, ORVEK, '4,"ORVEK, Talin Ruso","individual"')
    assert [it["entries"] for it in hits(cluster)] == [[4]]


@pytest.mark.long
def test_changes_are_screened_and_hits_outlive_a_split_and_a_restore(site: Site) -> None:
    original = SiteCluster(site).start()
    install(original, VORTAN, ORVEK)
    assert hits(original) == []
    names = ["<b>Vortan</b> Shipping", "面包店 Bakery", "Kelbrick Lines GmbH", "Талин Орвек"]
    merchants = [create(original, name) for name in [*names[:2], "Acme Corp.", "Bakery"]]
    assert [it["name"] for it in hits(original)] == names[:2]
    assert "entry 1  VORTAN SHIPPING CORP." in refused(0, *SANCTIONS, "hits", *original.asked)
    with (
        running_console(*original.asked) as console,
        running_browser() as browser,
        visitor(browser) as page,
    ):
        page.goto(console.invite())
        page.get_by_role("link", name="Compliance").click()
        expect(page.get_by_role("row", name=merchants[0])).to_contain_text(names[0])
        inspect(page, "sanctions")
    moved, _, split = movable_merchant(original)
    must("merchants", "update", moved, "--name", "T. Orvek", *original.asked)
    must("cluster", "split", *split, *original.asked)
    assert "are released" in decide(original, "clear", f"{moved}:1")
    backup = original.back_up()
    for name in (names[2], "Acme Corp."):
        must("merchants", "update", merchants[2], "--name", name, *original.asked)
    account = ["--account", IBAN, "--holder", names[3], "--mode", "live"]
    must("payouts", merchants[3], *account, *original.asked)
    assert [it["name"] for it in hits(original)] == names
    for wrong in ("x", f"{merchants[0]}:2", f"{merchants[0]}:{2**40}"):
        assert "no such" in refused(64, *SANCTIONS, "clear", wrong, "--note", "a", *original.asked)
    hit = f"{merchants[0]}:1"
    assert "a note" in refused(64, *SANCTIONS, "clear", hit, "--note", " ", *original.asked)
    decide(original, "clear", hit)

    original.back_up()
    original.kill("eu-1")
    copy = SiteCluster(site, like=original).restore("--backup", backup)
    copy.adopt()
    assert [it["name"] for it in hits(copy)] == names[1:]
    eventually(lambda: undecided(copy) == 3)


def test_a_card_number_in_a_list_is_masked(tmp_path: Path) -> None:
    files = ofac_files(tmp_path, '1,"VORTAN 4242 4242 4242 4242",-0- ')
    files[0].write_bytes(files[0].read_bytes().replace(b"TEST", b"TEST 4242424242424242"))
    must(*SANCTIONS, "pack", *files, "--to", tmp_path / "ofac.pack")
    pack = (tmp_path / "ofac.pack").read_bytes()
    assert b"VORTAN (hidden)" in pack and b"TEST (hidden)" in pack


def test_a_pack_is_searched_and_a_cut_list_refused(tmp_path: Path) -> None:
    files, pack = ofac_files(tmp_path, VORTAN, ORVEK), tmp_path / "ofac.pack"
    make = [*SANCTIONS, "pack", *files, "--to", pack]
    assert must(*make)["entries"] == 2
    found = must(*SANCTIONS, "search", pack, "Kelbrik Lines Ltd", "Acme Corp.", "面包店")
    assert [it["is_hit"] for it in found] == [True, False, True]
    whole = files[0].read_bytes()
    for content, reason in [
        (whole[:-20], "sdn.csv:2"),
        (whole.splitlines(keepends=True)[0], "may be cut"),
        (whole.replace(b"Talin", b"Tal\xedn"), "neither UTF-8 nor UTF-16"),
    ]:
        files[0].write_bytes(content)
        assert reason in refused(78, *make)
