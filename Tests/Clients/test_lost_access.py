"""A node that loses a route or a mount hands its duty to a node that has it."""

from pathlib import Path

import pytest
from support.routes import LOSSES, ZONES, link_owner, outage
from support.site import Site, SiteCluster, must
from support.waiting import eventually

pytestmark = pytest.mark.long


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


def test_shards_go_to_the_only_node_with_the_archive(site: Site) -> None:
    cluster = SiteCluster(site, *ZONES)
    points = [mount(site.backups, name) for name in cluster.ports]
    for file, point in zip(cluster.files, points, strict=True):
        cluster.configure(file, backup=cluster.sections["backup"] | {"destination": str(point)})
    cluster.start()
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

    slot, shards = int(merchant.removeprefix("acct_")[:3], 32), cluster.page("eu-1")["shards"]
    number = next(it["shard"] for it in shards if slot <= int(it["slots"].split("-")[1]))
    busy = (link_owner(cluster), shards[number].get("leader"))
    able = next(name for name in cluster.names if name not in busy)
    del points[able]
    for point in points.values():
        unmount(point)
    asked = ["--admin", cluster.node_called(able)["admin"], "--operator", cluster.operator]
    eventually(lambda: link_owner(cluster) == able, within=60)
    must("clock", "advance", "1d", "--wait", 0, *asked)
    eventually(lambda: cluster.page(able)["shards"][number].get("leader") == able, within=60)

    def is_paid() -> bool:
        must("clock", "advance", "1d", *asked)
        return cluster.v1.payouts.retrieve(payout).status == "paid"

    eventually(is_paid, within=60)
    assert not any((point / "out").exists() for point in points.values())
    cluster.assert_reconciled()
