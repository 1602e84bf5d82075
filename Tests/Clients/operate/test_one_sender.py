"""Of an original and its copies, one sends at a time."""

import json
from pathlib import Path

import pytest
import stripe
from support.site import THREE, Site, SiteCluster, must, refused
from support.waiting import eventually

pytestmark = pytest.mark.long


def waits(cluster: SiteCluster, node: int = 0) -> bool:
    text = cluster.read("/metrics", node)
    assert "\nsunny_archive_awaited " in text
    return "\nsunny_archive_awaited 1\n" in text


def unmount(site: Site) -> Path:
    return site.backups.rename(site.folder / "volume")


def refunded(site: Site, amount: int) -> int:
    return len(site.journal.refunds(site.journal.movement(amount)["id"]))


def test_old_work_waits_after_a_start_until_an_operator_overrides(site: Site) -> None:
    cluster = SiteCluster(site).start()
    old = cluster.pay(1000)
    cluster.back_up()
    cluster.kill("eu-1")
    unmount(site)
    # An empty folder in the archive's place has no mark either.
    (site.backups / "sunny").mkdir(parents=True)
    cluster.start()

    assert cluster.v1.refunds.create({"payment_intent": old.id}).status == "pending"
    assert cluster.v1.refunds.create({"payment_intent": cluster.pay(2000).id}).status == "succeeded"
    assert (refunded(site, 1000), waits(cluster)) == (0, True)
    assert "lacks the log" in refused(0, "cluster", "status", *cluster.asked)
    eventually(lambda: "old work waits for the archive" in cluster.log("eu-1"))
    assert not list(site.backups.glob("sunny/*/heads/*"))

    must("backup", "resume", *cluster.asked)
    eventually(lambda: refunded(site, 1000) == 1)
    assert not waits(cluster)
    assert "backups resume" in json.dumps(must("audit", *cluster.asked))


def test_an_empty_destination_takes_no_log_until_an_operator_calls_it_new(site: Site) -> None:
    cluster = SiteCluster(site)
    [link] = cluster.sections["links"]
    cluster.configure(cluster.files[0], links=[link | {"archive_first": True}])
    cluster.start().back_up()
    cluster.kill("eu-1")
    # As a new node's unmounted volume. The override stands for the word of its running peers.
    empty = site.folder / "empty"
    cluster.configure(
        cluster.files[0], backup=cluster.sections["backup"] | {"destination": str(empty)}
    )
    cluster.start()
    must("backup", "resume", *cluster.asked)
    eventually(lambda: "--new-destination" in refused(75, "backup", "create", *cluster.asked))
    with pytest.raises(stripe.CardError):
        cluster.pay(1000)
    assert (site.journal.movements(1000), list(empty.glob("sunny/*/heads/*"))) == ([], [])

    must("backup", "resume", "--new-destination", *cluster.asked)
    must("backup", "verify", cluster.back_up(), "--config", *cluster.files)
    assert cluster.pay(2000).status == "succeeded"


def test_a_node_that_rejoins_does_not_wait_for_the_archive(site: Site) -> None:
    cluster = SiteCluster(site, *THREE).start()
    cluster.back_up()
    unmount(site)
    cluster.kill("eu-1")
    cluster.start_node("eu-1")
    eventually(lambda: not any(waits(cluster, node) for node in range(3)))


def test_a_node_that_gets_the_first_destination_does_not_wait(site: Site) -> None:
    cluster = SiteCluster(site, *THREE, backup=None).start()
    # As a follower of every shard it has only the word of its peers.
    cluster.kill("eu-1")
    cluster.configure(cluster.files[0], backup={"destination": str(site.backups)})
    cluster.start_node("eu-1")
    eventually(lambda: not waits(cluster, cluster.names.index("eu-1")))
    # Otherwise it has waited until it led a shard.
    assert "cause=nothing was archived before" not in cluster.log("eu-1")


def test_a_refused_copy_leaves_the_original_usable_and_only_one_opens(site: Site) -> None:
    original = SiteCluster(site).start()
    backup = original.back_up()
    original.kill("eu-1")
    first = SiteCluster(site, like=original).restore("--backup", backup)
    said = refused(64, "reconcile", *first.asked, "--adopt")
    assert "--original-is-off" in said and "acquirer: have the acquirer block" in said
    assert "bank: take its folder" in said

    # A head that counts entries which are not there is a conflict.
    original.start().pay(1000)
    known = set(site.backups.glob("sunny/*/log/*"))
    original.pay(2000)
    original.back_up()
    original.kill("eu-1")
    for file in set(site.backups.glob("sunny/*/log/*")) - known:
        file.unlink()
    assert "can be started again" in refused(1, *first.reconcile, "--adopt")
    assert not list(site.backups.glob("sunny/*/successors/*"))
    original.start().pay(3000)
    backup = original.back_up()
    original.kill("eu-1")
    word = ["--adopt", "--accept-conflicts", "--original-is-off"]
    assert "restore it again" in refused(75, *first.reconcile, *word)

    second, third = (SiteCluster(site, like=original).restore("--backup", backup) for _ in range(2))
    report = must("reconcile", *second.asked, *word)["original"]
    assert (report["state"], len(report["cut_off"])) == ("shut_out", 2)
    assert "restore original-is-off" in json.dumps(must("audit", *second.asked))
    assert "still runs" in refused(75, "reconcile", *third.asked, *word)


def test_a_link_that_archives_first_sends_nothing_that_the_archive_lacks(site: Site) -> None:
    cluster = SiteCluster(site)
    [link] = cluster.sections["links"]
    links = [link | {"archive_first": True}]
    cluster.configure(cluster.files[0], links=links, backup=None)
    assert "backup.destination" in refused(78, "config", "check", *cluster.files)
    backup = cluster.sections["backup"] | {"archive_interval": "60s"}
    cluster.configure(cluster.files[0], backup=backup)
    cluster.start().back_up()
    count = len(list(site.backups.glob("sunny/*/log/*")))
    sale = cluster.pay(1000)
    assert len(list(site.backups.glob("sunny/*/log/*"))) > count
    eventually(lambda: list(site.backups.glob("sunny/*/archived-first/*")))

    volume = unmount(site)
    with pytest.raises(stripe.CardError):
        cluster.pay(2000)
    assert cluster.v1.refunds.create({"payment_intent": sale.id}).status == "pending"
    assert (site.journal.movements(2000), refunded(site, 1000)) == ([], 0)
    volume.rename(site.backups)
    eventually(lambda: refunded(site, 1000) == 1)

    spare = {key: it for key, it in link.items() if key != "folder"} | {"name": "spare"}
    cluster.kill("eu-1")
    cluster.configure(cluster.files[0], links=[*links, spare])
    unmount(site)
    cluster.start()
    eventually(lambda: cluster.log("eu-1").count("acquirer link up") == 3)
    assert cluster.pay(3000).status == "succeeded"
    assert len(site.journal.movements(3000)) == 1
