"""A node that loses a route or a mount hands its duty to a node that has it."""

import re
import shutil
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path

import pytest
from support.demo import run
from support.guarded_host import DIALECT, Authority, GuardedHost, context_of
from support.routes import LOSSES, ZONES, link_owner, outage
from support.site import Site, SiteCluster, must
from support.waiting import eventually

pytestmark = pytest.mark.long

IBAN = "DE02120300000000202051"
ACCOUNT = {"name": "Shop", "iban": IBAN}
MAC_KEY, CHECK_VALUE = "0123456789ABCDEFFEDCBA9876543210", "08D7B4"


@pytest.mark.parametrize("how", LOSSES)
def test_payments_go_on_when_the_owner_loses_its_route(site: Site, how: str) -> None:
    outage(site, how)


def mount(volume: Path, node: str) -> Path:
    volume.mkdir(exist_ok=True)
    point = volume.with_name(f"{volume.name}-at-{node}")
    point.symlink_to(volume)
    return point


def unmount(point: Path) -> None:
    point.unlink()
    point.mkdir(exist_ok=True)


def leaders(cluster: SiteCluster) -> set[str | None]:
    return {shard.get("leader") for shard in cluster.page(cluster.names[0])["shards"]}


def leader_of(merchant: str, cluster: SiteCluster) -> str:
    slot, shards = int(merchant.removeprefix("acct_")[:3], 32), cluster.page("eu-1")["shards"]
    return next(it.get("leader", "") for it in shards if slot <= int(it["slots"].split("-")[1]))


def test_shards_go_to_the_only_node_with_the_archive(site: Site) -> None:
    cluster = SiteCluster(site, *ZONES)
    points = [mount(site.backups, name) for name in cluster.ports]
    for file, point in zip(cluster.files, points, strict=True):
        cluster.configure(file, backup=cluster.sections["backup"] | {"destination": str(point)})
    cluster.start()
    # A node without a shard would not notice its loss, and balancing would give it one later.
    eventually(lambda: leaders(cluster) == set(cluster.names), within=60)
    eventually(cluster.back_up, within=60)
    for point in points[1:]:
        unmount(point)
    eventually(lambda: leaders(cluster) == {"eu-1"}, within=90)
    assert cluster.pay(1000).status == "succeeded"
    must("backup", "verify", cluster.back_up(), "--config", cluster.files[0])
    assert not any(list(point.iterdir()) for point in points[1:])


def test_a_payout_is_paid_through_the_only_node_with_the_banks_folder(site: Site) -> None:
    cluster = SiteCluster(site, *ZONES, backup=None)
    points = {name: mount(site.folder / "bank.files", name) for name in cluster.ports}
    for file, point in zip(cluster.files, points.values(), strict=True):
        cluster.configure(file, banks=[cluster.sections["banks"][0] | {"folder": str(point)}])
    cluster.start()
    merchant = cluster.sections["merchants"][0]["id"]
    must("payouts", merchant, "--schedule", "manual", *cluster.asked)
    cluster.pay(10_000, "bypassPending")
    must("clock", "advance", "1d", *cluster.asked)
    eventually(lambda: any(it.amount for it in cluster.v1.balance.retrieve().available))
    payout = cluster.v1.payouts.create({"amount": 1000, "currency": "usd"}).id

    busy = (link_owner(cluster), leader_of(merchant, cluster))
    able = next(name for name in cluster.names if name not in busy)
    del points[able]
    for point in points.values():
        unmount(point)
    asked = ["--admin", cluster.node_called(able)["admin"], "--operator", cluster.operator]
    eventually(lambda: link_owner(cluster) == able, within=60)
    must("clock", "advance", "1d", "--wait", 0, *asked)
    eventually(lambda: leader_of(merchant, cluster) == able, within=60)

    def is_paid() -> bool:
        must("clock", "advance", "1d", *asked)
        return cluster.v1.payouts.retrieve(payout).status == "paid"

    eventually(is_paid, within=60)
    assert not any((point / "out").exists() for point in points.values())
    cluster.assert_reconciled()


@pytest.mark.filterwarnings("ignore:.*TripleDES")
def test_links_go_to_the_node_with_the_debit_folder_and_then_with_the_mac_key(site: Site) -> None:
    cluster = SiteCluster(site, *ZONES, backup=None, vault={"pkcs11": {"folder": "vault"}})
    files = dict(zip(cluster.ports, cluster.files, strict=True))
    points = {name: site.folder / f"debits-at-{name}" for name in files}
    (site.folder / "debits/in").mkdir(parents=True)
    (dialect := site.folder / "host.yaml").write_text(DIALECT)
    (component := site.folder / "component").write_text(MAC_KEY)
    authority = Authority(site.folder, "hosts")
    certificate, key = authority.issue("host", "host.test")
    tls = {"authorities": str(authority.file), "server_name": "host.test"}
    tls |= {"certificate": str(certificate), "key": str(key)}
    host = GuardedHost(context_of((certificate, key), authority), bytes.fromhex(MAC_KEY))
    guarded = {"name": "host", "mode": "test", "address": host.address, "dialect": str(dialect)}
    guarded |= {"tls": tls, "mac_key": "first"}
    debits = {"name": "debits", "mode": "test", "kind": "sepa", "account": ACCOUNT}
    debits["creditor"] = {"id": "DE98ZZZ09999999999"}
    for name, file in files.items():
        points[name].touch()
        more = [guarded, debits | {"folder": str(points[name])}]
        cluster.configure(file, links=cluster.sections["links"] + more)
    must("vault", "init", "--config", cluster.files[0])
    for file in cluster.files[1:]:
        shutil.copytree(cluster.files[0].parent / "vault", file.parent / "vault")

    def await_link(link: str, owner: str) -> None:
        def is_up() -> bool:
            [region] = must("links", "list", *cluster.asked)["regions"]
            sessions = {it["name"]: it["session"] for it in region.get("links", [])}
            return (region.get("owner"), sessions.get(link)) == (owner, "up")

        eventually(is_up, within=60)

    with closing(host):
        cluster.start()
        second, third = sorted(set(files) - {eventually(lambda: link_owner(cluster))})
        for name in (second, third):
            points[name].unlink()
            mount(site.folder / "debits", name)
            await_link("debits", second)
        assert host.dial_count == 0
        parts = ["--component", component, "--check-value", CHECK_VALUE]
        must("links", "mac-key", "import", "host", "--config", files[third], *parts)
        await_link("host", third)
        assert host.complaints == []


def test_a_debit_is_not_written_to_an_unmounted_folder(site: Site) -> None:
    cluster, bank = SiteCluster(site, ZONES[0], backup=None), site.folder / "debits"
    (bank / "in").mkdir(parents=True)
    point = mount(bank, "node")
    debits = {"name": "debits", "mode": "test", "kind": "sepa", "account": ACCOUNT}
    debits |= {"creditor": {"id": "DE98ZZZ09999999999"}, "folder": str(point)}
    cluster.configure(cluster.files[0], links=[*cluster.sections["links"], debits])
    cluster.start()
    # The acquirer's link alone makes the node ready.
    eventually(lambda: re.search(r'sunny_link_up\{link="debits".*\} 1', cluster.read("/metrics")))
    payer = {"name": "Ada", "email": "ada@example.org"}
    method = {"type": "sepa_debit", "sepa_debit": {"iban": IBAN}, "billing_details": payer}
    sale = {"amount": 900, "currency": "eur", "confirm": True, "payment_method_data": method}
    sale["payment_method_types"] = ["sepa_debit"]
    sale["mandate_data"] = {"customer_acceptance": {"type": "offline"}}
    assert cluster.v1.payment_intents.create(sale).status == "processing"

    unmount(point)
    with ThreadPoolExecutor() as pool:
        pool.submit(cluster.v1.payment_intents.create, sale)
        eventually(lambda: f"{point}/in is missing" in cluster.log(cluster.names[0]))
        assert list(point.iterdir()) == []
        point.rmdir()
        mount(bank, "node")


def test_a_new_leader_does_not_write_the_order_that_the_old_one_has_begun(site: Site) -> None:
    cluster, bank = SiteCluster(site, *ZONES, backup=None), site.folder / "orders"
    points = {name: site.folder / f"orders-at-{name}" for name in cluster.ports}
    for file, point in zip(cluster.files, points.values(), strict=True):
        point.mkdir()
        for part in ("in", "sent", "out"):
            (bank / part).mkdir(parents=True, exist_ok=True)
            (point / part).symlink_to(bank / part)
        own = {"folder": str(point), "format": "iso20022", "account": ACCOUNT}
        cluster.configure(file, banks=[cluster.sections["banks"][0] | own])
    cluster.start()
    merchant = cluster.sections["merchants"][0]["id"]
    account = ["--account", IBAN, "--holder", "Shop", "--currency", "eur"]
    must("payouts", merchant, "--schedule", "manual", *account, *cluster.asked)
    cluster.pay(100_000, "bypassPending", currency="eur")

    def order() -> str:
        payout = cluster.v1.payouts.create({"amount": 1000, "currency": "eur"}).id
        must("clock", "advance", "5d", "--wait", 0, *cluster.asked)
        return payout

    must("clock", "advance", "1d", "--wait", 0, *cluster.asked)
    eventually(lambda: any(it.amount for it in cluster.v1.balance.retrieve().available))
    # No node can write the first order, whichever leads. Then only its leader stays without `out`.
    for point in points.values():
        (point / "out").rename(point / "away")
        (point / "out").touch()
    begun = order()
    eventually(lambda: f"{begun}:order-1" in str(must("settlement", "breaks", *cluster.asked)))
    [old] = eventually(lambda: [it for it in points if f"at-{it}/out" in cluster.log(it)])
    broken = points.pop(old)
    for point in points.values():
        (point / "away").replace(point / "out")
    eventually(lambda: leader_of(merchant, cluster) in points, within=60)
    (broken / "away").replace(broken / "out")
    later = order()
    [written] = eventually(lambda: list(bank.glob("out/[!.]*.xml")))
    assert written.stem == later
    assert cluster.v1.payouts.retrieve(begun).status == "in_transit"

    # An orderly transfer leaves no order begun.
    many = {cluster.v1.payouts.create({"amount": 100, "currency": "eur"}).id for _ in range(100)}
    slot, shards = int(merchant[5:8], 32), cluster.page("eu-1")["shards"]
    shard = next(it["shard"] for it in shards if slot <= int(it["slots"].split("-")[1]))
    target = min(points.keys() - {leader_of(merchant, cluster)})
    must("clock", "advance", "5d", "--wait", 0, *cluster.asked)
    eventually(lambda: len(list(bank.glob("out/[!.]*.xml"))) > 1, within=60)
    # It is refused while balancing transfers the shard.
    run("cluster", "transfer", shard, "--to", target, *cluster.asked)
    eventually(lambda: many <= {file.stem for file in bank.glob("out/*.xml")}, within=60)
