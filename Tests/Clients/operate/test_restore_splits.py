"""Backups, restores and adoption of a cluster whose shards have split."""

import json
import shutil
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime, timedelta
from typing import Any

import pytest
import yaml
from support.site import THREE, Site, SiteCluster, must, refused
from support.waiting import eventually

pytestmark = pytest.mark.long

# Four splits for each shard of the founding: it is all but certain that merchants move, and the
# last shards are among those whose archivers rest.
SHARDS = 20
MERCHANTS = 10


def moment() -> str:
    """A time that shares its millisecond with no payment before or after the call."""
    margin = timedelta(milliseconds=20)
    middle = datetime.now(UTC) + margin
    eventually(lambda: datetime.now(UTC) > middle + margin)
    return middle.isoformat()


def create_keys(cluster: SiteCluster) -> list[str]:
    """The key of each of some new merchants."""
    return [
        must("merchants", "create", "--name", f"Shop {number}", *cluster.asked)["secret_key"]
        for number in range(MERCHANTS)
    ]


def pay_all(cluster: SiteCluster, keys: list[str], amount: int, **changes: Any) -> list[str]:
    sale = {"amount": amount, "currency": "usd", "payment_method": "pm_card_visa", "confirm": True}
    intents = cluster.v1.payment_intents
    return [
        intents.create(sale | changes, {"api_key": key, "idempotency_key": str(amount)}).id
        for key in keys
    ]


def amounts(cluster: SiteCluster, keys: list[str]) -> set[tuple[int, ...]]:
    """The amounts that each merchant has received; one element where all are alike."""
    intents = cluster.v1.payment_intents
    return {
        tuple(sorted(it.amount_received for it in intents.list({"limit": 100}, {"api_key": key})))
        for key in keys
    }


def spread(cluster: SiteCluster) -> list[object]:
    """Gives each shard one replica, and returns the further nodes as options of `reconcile`."""
    for file in cluster.files:
        section = yaml.load(file.read_text(), yaml.BaseLoader)["cluster"]
        cluster.configure(file, cluster=section | {"replicas": 1})
    others = [cluster.node_called(name)["admin"] for name in list(cluster.ports)[1:]]
    return [word for admin in others for word in ("--admin", admin)]


def test_a_backup_from_before_the_splits_adopts_what_the_children_did(site: Site) -> None:
    original = SiteCluster(site).start()
    keys, v1 = create_keys(original), original.v1
    people = [v1.customers.create({"name": "Erika"}, {"api_key": key}).id for key in keys]
    sales = pay_all(original, keys, 1000)
    holds = pay_all(original, keys, 2000, capture_method="manual")
    backup = original.back_up()
    early = SiteCluster(site, like=original)
    must("backup", "restore", "--backup", backup, *early.files)

    # These are in the parents' logs, and the rest in the children's.
    lost = pay_all(original, keys, 3000)
    for key, person in zip(keys, people, strict=True):
        v1.customers.delete(person, options={"api_key": key})
    must("cluster", "split", "--to", SHARDS, *original.asked)
    pay_all(original, keys, 4000)
    for key, hold, sale in zip(keys, holds, lost, strict=True):
        v1.payment_intents.capture(hold, {"amount_to_capture": 1500}, {"api_key": key})
        v1.refunds.create({"payment_intent": sale, "amount": 100}, {"api_key": key})
    newcomers = create_keys(original)
    pay_all(original, newcomers, 900)
    # Captures and refunds reach the acquirer behind their answers.
    original.assert_reconciled()
    original.back_up()
    original.kill("eu-1")

    early.start(until="restored, and closed")
    assert "restore it again" in refused(75, *early.reconcile, "--adopt")
    early.kill("eu-1")

    copy = SiteCluster(site, *THREE, like=original)
    others = spread(copy)
    copy.restore("--backup", backup)
    assert amounts(copy, keys) == {(0, 1000)}
    report = must(*copy.reconcile, *others, "--adopt")
    assert (report["payments"], report["conflicts"]) == (4 * MERCHANTS, [])
    copy.await_all_ready()
    assert amounts(copy, keys) == {(1000, 1500, 3000, 4000)}
    assert amounts(copy, newcomers) == {(900,)}
    assert pay_all(copy, keys, 1000) == sales
    for key, person in zip(keys, people, strict=True):
        assert copy.v1.customers.retrieve(person, options={"api_key": key}).deleted
    assert pay_all(copy, keys, 3000) == lost
    # The merchant of the file gets its account within seconds of a start.
    eventually(
        lambda: len(json.loads(copy.read("/admin/merchants"))["merchants"]) == 2 * MERCHANTS + 1,
        within=60,
    )
    found = json.loads(copy.read("/admin/payment?amount=1000"))["payments"]
    assert sorted(it["id"] for it in found) == sorted(sales)
    # The acquirer's files name the messages of parents and children.
    pay_all(copy, keys, 5000)
    must("clock", "advance", "3d", *copy.asked)
    must(*copy.reconcile, *others)
    must("backup", "verify", copy.back_up(), "--config", copy.files[0])


def test_moments_during_and_after_splits_are_restored(site: Site) -> None:
    original = SiteCluster(site).start()
    keys = create_keys(original)
    pay_all(original, keys, 1000)
    original.back_up()
    with ThreadPoolExecutor() as pool:
        splitting = pool.submit(must, "cluster", "split", "--to", SHARDS, *original.asked)
        eventually(lambda: len(json.loads(original.read("/admin/cluster"))["shards"]) > 4)
        during = moment()
        pay_all(original, keys, 2000)
        backup = original.back_up()
        original.assert_reconciled()
        splitting.result()
    pay_all(original, keys, 3000)
    after = moment()
    pay_all(original, keys, 4000)

    def check(copy: SiteCluster, *expected: int) -> None:
        assert amounts(copy, keys) == {expected}
        assert len(copy.read("/admin/payments").splitlines()) == MERCHANTS * len(expected)
        assert len(json.loads(copy.read("/admin/slots"))) == SHARDS
        copy.kill("eu-1")

    check(SiteCluster(site, like=original).restore("--at", during), 1000)
    check(SiteCluster(site, like=original).restore("--backup", backup), 1000, 2000)
    check(SiteCluster(site, like=original).restore("--at", after), 1000, 2000, 3000)

    # An idle shard writes nothing, and its node vouches for it.
    eventually(lambda: list(site.backups.glob("sunny/resting/*")))
    heads = site.backups.glob(f"sunny/shard-{SHARDS - 1}/heads/*")
    # Without the draft of a write in flight.
    [head] = {it for it in heads if it.name.isalnum()}

    def is_restored_without_a_new_head() -> bool:
        written, now = head.read_bytes(), datetime.now(UTC).isoformat()
        files = SiteCluster(site, like=original).files
        eventually(lambda: must("backup", "restore", "--at", now, *files))
        return head.read_bytes() == written

    eventually(is_restored_without_a_new_head, within=60)

    original.kill("eu-1")
    copy = SiteCluster(site, like=original)
    must("cluster", "recover", "--from", original.shop / "eu-1/data", "--accept-loss", *copy.files)
    check(copy.start(until="restored, and closed"), 1000, 2000, 3000, 4000)
    check(SiteCluster(site, like=original).restore("--latest"), 1000, 2000, 3000, 4000)

    files = SiteCluster(site, like=original).files
    shutil.rmtree(site.backups / f"sunny/shard-{SHARDS - 1}")
    assert f"shard {SHARDS - 1}" in refused(1, "backup", "restore", "--at", after, *files)
    shutil.rmtree(site.backups / "sunny/layouts")
    assert "layout" in refused(1, "backup", "restore", "--at", after, *files)
