"""Backups in a folder and in a bucket, whole and damaged."""

import itertools
import json
import re
import shutil
from pathlib import Path

import pytest
import requests
import yaml
from support.bucket import CREDENTIALS, REGION, bucket_server
from support.site import THREE, Site, SiteCluster, must, refused, running_site
from support.vault import begin_rotation
from support.waiting import eventually

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def original(module_path):
    """Has stopped, behind a full backup and an incremental one."""
    with running_site(module_path) as site:
        cluster = SiteCluster(site).start()
        cluster.paid = cluster.pay(1000, description="a wheelbarrow")
        # An orderly end writes all rows.
        cluster.processes["eu-1"].terminate()
        cluster.processes["eu-1"].wait()
        cluster.start().back_up()
        cluster.pay(2000, description="a wheelbarrow")
        cluster.last = cluster.back_up()
        cluster.recorded = json.loads(cluster.read("/admin/backups"))["backups"]
        cluster.kill("eu-1")
        yield cluster


@pytest.fixture
def copy(original, tmp_path):
    """A new cluster, with a copy of the backups in `tmp_path`."""
    shutil.copytree(original.site.backups, tmp_path, dirs_exist_ok=True)
    return SiteCluster(original.site, like=original, backup={"destination": str(tmp_path)})


def test_backups_are_incremental_sealed_and_recorded(original):
    listed = must("backup", "list", "--config", original.files[0])
    assert [it["is_full"] for it in listed] == [True, False]
    assert [(it["id"], it["keys"]) for it in original.recorded] == [
        (it["id"], [1, 1]) for it in listed
    ]
    assert must("backup", "verify", "--config", original.files[0])["id"] == original.last
    stored = b"".join(it.read_bytes() for it in original.site.backups.rglob("*") if it.is_file())
    assert b"wheelbarrow" not in stored
    assert original.paid.id[3:].encode() not in stored


DAMAGE = {
    "cut": (lambda data: data[:-1], "is cut or changed"),
    "empty": (lambda data: b"", "is cut or changed"),
    "changed": (lambda data: data[:40] + bytes([data[40] ^ 1]) + data[41:], "is cut or changed"),
    "newer": (lambda data: data[:4] + b"\x63" + data[5:], "needs a newer release"),
    "removed": (None, "missing|lacks shard|no such backup"),
}


@pytest.mark.parametrize("folder", ["backups", "base", "log"])
@pytest.mark.parametrize("damage", DAMAGE)
def test_damage_is_named_and_nothing_is_restored(original, copy, tmp_path, folder, damage):
    change, words = DAMAGE[damage]
    for file in tmp_path.glob(f"sunny/*/{folder}/*"):
        file.write_bytes(change(file.read_bytes())) if change else file.unlink()
    for command in (["verify", original.last, "--config"], ["restore", "--backup", original.last]):
        said = refused(1, "backup", *command, copy.files[0])
        assert any(word in said for word in words.split("|")), said
    assert not list(copy.shop.rglob("state.sqlite*"))
    if damage == "removed" and folder != "backups":
        listed = must("backup", "list", "--config", copy.files[0])
        assert ["is missing" in it["problem"] for it in listed] == [True, True]


def test_verify_reads_the_log_behind_the_last_backup(site: Site) -> None:
    cluster = SiteCluster(site).start()
    backup, config = cluster.back_up(), ("--config", cluster.files[0])
    must("cluster", "split", "--to", 5, *cluster.asked)
    cluster.pay(1000)
    child = site.backups / "sunny/shard-4"
    eventually(lambda: list(child.glob("heads/*")) and must("backup", "verify", *config)["latest"])
    cluster.processes["eu-1"].terminate()
    cluster.processes["eu-1"].wait()
    for segment in child.glob("log/*"):
        segment.write_bytes(segment.read_bytes()[:-1])
    assert "cut or changed" in refused(1, "backup", "verify", *config)
    shutil.rmtree(site.backups / "sunny/layouts")
    assert "missing in the layout" in refused(1, "backup", "verify", *config)
    must("backup", "verify", backup, *config)


def test_an_object_does_not_open_under_another_name(original, copy, tmp_path):
    first, second = (
        next(tmp_path.glob(f"sunny/shard-{it}/backups/{original.last}.*")) for it in (0, 1)
    )
    shutil.copy(first, second)
    assert "cut or changed" in refused(
        1, "backup", "verify", original.last, "--config", *copy.files
    )


def test_a_restore_is_refused_where_it_does_not_belong(original, copy):
    restore = ["backup", "restore", "--backup", original.last]
    assert "nothing is restored over data" in refused(78, *restore, *original.files)
    assert "of another cluster" in refused(1, *restore, *SiteCluster(original.site).files)
    assert "no such backup" in refused(1, *restore[:2], "--at", "2001-01-01 00:00", *copy.files)
    assert "the archive ends" in refused(1, *restore[:2], "--at", "2999-01-01T00:00Z", *copy.files)
    assert "--at" in refused(64, *restore[:2], "--at", "2026-02-30 10:00", *copy.files)
    same = yaml.load(original.files[0].read_text(), yaml.BaseLoader)
    copy.configure(copy.files[0], cluster=same["cluster"])
    assert "a new cluster.id" in refused(1, *restore, *copy.files)
    copy.configure(copy.files[0], node=same["node"] | {"shards": 2})
    assert "it has 4 shards" in refused(1, *restore, *copy.files)


def test_a_destination_is_enough_for_a_first_backup(site):
    cluster = SiteCluster(site, backup={"destination": str(site.backups)}).start()
    eventually(lambda: "backup completed" in cluster.log("eu-1"))
    assert "vault.backup_days" in refused(75, "backup", "create", "--keep", "99d", *cluster.asked)


def listed(cluster: SiteCluster) -> list[str]:
    found = must("backup", "list", "--config", *cluster.files)
    kinds = {True: "full", False: "incremental"}
    return ["unusable" if it.get("problem") else kinds[it["is_full"]] for it in found]


def test_an_unmounted_volume_is_an_error_and_costs_no_entry(site: Site) -> None:
    cluster = SiteCluster(site).start()
    cluster.back_up()
    volume = site.backups.rename(site.folder / "volume")
    site.backups.mkdir()
    cluster.pay(1000)
    for _ in ("while it runs", "after a restart"):
        eventually(lambda: "\nsunny_backup_destination_up 0\n" in cluster.read("/metrics"))
        eventually(lambda: "has vanished" in refused(75, "backup", "create", *cluster.asked))
        cluster.kill("eu-1")
        cluster.start()
    assert "has vanished" in refused(69, "backup", "list", "--config", *cluster.files)
    eventually(lambda: "backup destination unavailable" in cluster.log("eu-1"))
    assert not list(site.backups.iterdir())

    volume.rename(site.backups)
    must("backup", "verify", cluster.back_up(), "--config", *cluster.files)
    assert listed(cluster) == ["full", "incremental"]
    eventually(lambda: "\nsunny_backup_destination_up 1\n" in cluster.read("/metrics"))


def test_a_hole_in_the_log_makes_the_next_backup_a_full_one(site: Site) -> None:
    cluster = SiteCluster(site).start()
    cluster.back_up()
    cluster.pay(1000)
    cluster.back_up()
    for file in site.backups.glob("sunny/*/log/*"):
        file.unlink()
    assert listed(cluster) == ["unusable", "unusable"]
    must("backup", "verify", cluster.back_up(), "--config", *cluster.files)
    assert listed(cluster)[-1] == "full"

    # A destination that lost its end is noticed without a backup.
    for file in site.backups.glob("sunny/*/heads/*"):
        file.unlink()
    eventually(lambda: "the destination has lost the log" in cluster.log("eu-1"))


def test_a_rotation_waits_for_the_copy_of_the_keyring(site: Site, tmp_path: Path) -> None:
    cluster = SiteCluster(site).start()

    def await_current(value: int) -> None:
        eventually(lambda: f"\nsunny_keyring_copy_current {value}\n" in cluster.read("/metrics"))

    await_current(1)
    keep = ["backup", "keyring", "--config", *cluster.files]
    assert must(*keep, tmp_path / "safe")["keys"] == [1]
    refused(75, "vault", "rotate", "--timeout", 0, *cluster.asked)
    await_current(0)
    eventually(lambda: must("vault", "status", *cluster.asked)["awaits_keyring_copy"])
    backup = cluster.back_up()
    assert not must("backup", "verify", backup, "--config", *cluster.files)["is_keyring_kept"]
    # Meanwhile the safe of the first day opens every backup.
    copy = SiteCluster(site, like=cluster)
    shutil.copy(tmp_path / "safe/keyring", copy.shop / "eu-1/data")
    must("backup", "verify", backup, "--config", *copy.files)
    assert "key activated" not in cluster.log("eu-1")

    assert "name a folder elsewhere" in refused(64, *keep, site.backups / "keys")
    assert must(*keep, tmp_path / "safe")["keys"] == [1, 2]
    await_current(1)
    eventually(lambda: "key activated" in cluster.log("eu-1"), within=60)
    backup = cluster.back_up()
    shutil.copy(tmp_path / "safe/keyring", copy.shop / "eu-1/data")
    must("backup", "verify", backup, "--config", *copy.files)
    stranger = SiteCluster(site).files
    assert "another vault's" in refused(64, *keep[:3], *stranger, tmp_path / "safe")


def test_a_folder_of_its_own_for_each_node_is_no_backup(site):
    cluster = SiteCluster(site, *THREE, backup={"destination": "own", "every_hours": 0}).start()
    follower = min(
        cluster.nodes,
        key=lambda node: sum(it["is_serving"] for it in cluster.page(node["id"])["shards"]),
    )
    create = ["backup", "create", "--admin", follower["admin"]]
    eventually(lambda: "do not share backup.destination" in refused(75, *create))


def test_a_bucket_that_is_slow_cut_and_busy_gets_whole_backups_which_expire(site):
    keys = site.folder / "credentials"
    keys.write_text(
        f"[default]\r\naws_access_key_id = {CREDENTIALS.access_key}\r\n"
        f"aws_secret_access_key = {CREDENTIALS.secret_key}\r\n"
        f"aws_session_token = {CREDENTIALS.token}\r\n[other]\r\naws_secret_access_key = no\r\n"
    )
    with bucket_server("books") as front:
        backup = {"destination": "s3://books/of/shop", "endpoint": front.url, "region": REGION}
        backup |= {"credentials_file": str(keys), "timeout": "1s", "every_hours": 0}
        front.may_list = "prefix"
        original = SiteCluster(site, backup=backup).start()
        short = original.back_up("--keep", "10s")
        front.may_list = "bucket"

        front.faults = itertools.repeat("503")
        assert "status 503" in refused(75, "backup", "create", *original.asked)
        paid = original.pay(1000)
        front.faults = itertools.chain(
            ["silent"], itertools.cycle([None, "503", None, None, "cut", None])
        )
        eventually(lambda: not json.loads(original.read("/admin/backups"))["backups"])
        copy = SiteCluster(site, like=original).restore("--backup", original.back_up())
        assert copy.payments()[1000].id == paid.id
        original.back_up()
        assert short not in requests.get(f"{front.behind}/books", timeout=30).text
        assert (front.methods, front.wrong_signatures) == ({"GET", "PUT", "DELETE"}, [])

        original.kill("eu-1")
        copy.kill("eu-1")
        front.faults = iter(["stalled"] * 3)
        assert must("backup", "list", "--config", *copy.files)
        front.may_list = "nowhere"
        assert "allow s3:ListBucket" in refused(69, "backup", "list", "--config", *copy.files)
        front.may_list = "bucket"
        copy.configure(copy.files[0], backup=backup | {"destination": "s3://other"})
        assert "NoSuchBucket" in refused(69, "backup", "list", "--config", *copy.files)
        keys.write_text(keys.read_text().replace("a/secret", "b/secret"))
        assert "SignatureDoesNotMatch" in refused(69, "backup", "list", "--config", *copy.files)


def test_an_hsms_first_key_goes_to_a_bucket_and_verify_needs_a_copy(site: Site) -> None:
    keys = site.folder / "credentials"
    keys.write_text(
        f"aws_access_key_id={CREDENTIALS.access_key}\n"
        f"aws_secret_access_key={CREDENTIALS.secret_key}\naws_session_token={CREDENTIALS.token}\n"
    )
    cluster = SiteCluster(site, vault={"pkcs11": {"folder": "vault"}})
    config = ["--config", *cluster.files]
    with bucket_server("keys") as front:

        def copies() -> list[str]:
            return re.findall("<Key>(.*?)<", requests.get(f"{front.behind}/keys", timeout=30).text)

        bucket = {"destination": "s3://keys/of/shop", "endpoint": front.url, "region": REGION}
        bucket["credentials_file"] = str(keys)
        cluster.configure(*cluster.files, backup=cluster.sections["backup"] | {"keyring": bucket})
        must("vault", "init", *config)
        keyring = cluster.shop / "eu-1/vault/keyring"
        oldest = keyring.read_bytes()
        cluster.start()
        [first] = copies()
        begin_rotation(*cluster.asked)
        eventually(lambda: "key activated" in cluster.log("eu-1"), within=60)
        [second] = copies()
        assert second != first and front.wrong_signatures == []
        verify = ["backup", "verify", cluster.back_up(), *config]
        cluster.kill("eu-1")

        newest = keyring.read_bytes()
        keyring.write_bytes(oldest)
        assert must(*verify)["is_keyring_kept"]
        keyring.write_bytes(newest)
        bucket["destination"] = "s3://keys/empty"
        cluster.configure(*cluster.files, backup=cluster.sections["backup"] | {"keyring": bucket})
        assert "no saved keyring" in refused(1, *verify)
        must("backup", "keyring", site.folder / "safe", *config)
        assert "is whole" in refused(0, *verify)
