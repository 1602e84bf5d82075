"""`sunny debug bundle` has what a bug report needs, and no key, card or name."""

import json
import re
import shutil
import tarfile
from pathlib import Path
from typing import Any

import pytest
from support import cards
from support.amounts import next_amount
from support.demo import Demo, read_page
from support.site import THREE, Site, SiteCluster, must, refused
from support.waiting import eventually

NAME, IBAN = "Quillfeather", "DE89370400440532013000"
TRAP = "work: timer subscription\n0 0x0000555555554000 in Collector.collect()\n"


def bundle(place: Path, *options: object) -> tuple[dict[str, Any], dict[str, str]]:
    """The command's report, and the bundle's files."""
    file = place / "bundle.tar"
    file.unlink(missing_ok=True)
    report = must("debug", "bundle", *options, "--into", file)
    assert file.stat().st_mode & 0o777 == 0o600
    with tarfile.open(file) as archive:
        return report, {
            it.name.removeprefix("sunny-debug/"): archive.extractfile(it).read().decode()
            for it in archive
        }


def assert_without(files: dict[str, str], *planted: str) -> None:
    found = [(name, it) for name in files for it in planted if it.lower() in files[name].lower()]
    assert not found


def test_a_demo_gives_its_status_log_and_metrics(demo: Demo, tmp_path: Path) -> None:
    # A bundle has the end of the log, and other tests may have written much since the start.
    log = demo.folder / "logs/eu-1.log"
    newest = eventually(lambda: re.findall(r"(?m)^\S+ \w+ eu-1: ", log.read_text()))[-1]
    report, files = bundle(tmp_path, "--dir", demo.folder)
    assert report["nodes"] == ["eu-1"]
    assert json.loads(files["manifest.json"])["program"] == must("version")
    assert json.loads(files["eu-1/cluster.json"])["members"][0]["name"] == "eu-1"
    assert json.loads(files["eu-1/configuration.json"])["links"][0]["name"] == "acquirer-1"
    assert 'sunny_link_up{link="acquirer-1"' in files["eu-1/metrics.txt"]
    assert all(newest in files[f"eu-1/{it}.txt"] for it in ("log", "stderr"))
    assert_without(files, demo.key, demo.description["publishable_key"], "Demo shop")
    again = ("debug", "bundle", "--dir", demo.folder, "--into", report["file"])
    assert "the file exists" in refused(64, *again)


def test_a_wrong_source_writes_no_bundle(tmp_path: Path) -> None:
    command = ("debug", "bundle", "--into", tmp_path / "bundle.tar")
    assert "no such file" in refused(69, *command, "--data", tmp_path / "none")
    assert "not the folder of a demo" in refused(64, *command, "--dir", tmp_path)
    assert "nothing was collected" in refused(69, *command, "--log", tmp_path)
    assert not list(tmp_path.iterdir())


def plant(cluster: SiteCluster) -> list[str]:
    """Gives the cluster keys, cards and names by each of its doors, and returns them."""
    operator = cluster.folder / "second"
    authority = ("--folder", cluster.shop / "authority")
    must("cluster", "operator", "create", NAME.lower(), *authority, "--into", operator)
    asked = [*cluster.asked[:2], "--operator", operator]
    made = must("merchants", "create", "--name", NAME, *asked)
    payee = ("--merchant", made["merchant"]["id"], "--account", IBAN, "--holder", NAME)
    must("payouts", *payee, *asked)
    must("firewall", "decoys", "plant", "path", "/old/dump", "--place", NAME, *asked)
    person = {"name": NAME, "email": f"{NAME}@shop.example"}
    card = {"type": "card", "card": cards.card(), "billing_details": person}
    payment = cluster.pay(
        next_amount(),
        payment_method=cluster.v1.payment_methods.create(card).id,
        customer=cluster.v1.customers.create(person).id,
        description=NAME,
    )
    eventually(lambda: read_page(cluster.base + "/old/dump") and NAME in cluster.read("/metrics"))
    assert NAME in refused(0, "logs", "eu-1", *asked)
    keys = [cluster.key, made["secret_key"], payment.client_secret]
    for file in cluster.shop.rglob("*.key"):
        keys += re.findall(r"[\w+/]{32,}", file.read_text("latin-1"))
    return [NAME, IBAN, cards.VISA, *keys, *cluster.sections["merchants"][0]["secret_key_digests"]]


@pytest.mark.long
def test_running_nodes_and_one_that_cannot_start_give_no_secret(site: Site, tmp_path: Path) -> None:
    cluster = SiteCluster(site, *THREE)
    merchants = [cluster.sections["merchants"][0] | {"name": NAME}]
    for file in cluster.files:
        cluster.configure(file, merchants=merchants)
        (file.parent / "data/traps").mkdir()
        (file.parent / "data/traps/1.txt").write_text(TRAP)
    planted = plant(cluster.start())
    # The line follows the node's own look at its readiness, which may be later than ours.
    eventually(lambda: "us-1: ready" in cluster.log("us-1"))

    cluster.kill("ap-1")
    config, data, log = cluster.files[2], cluster.shop / "ap-1/data", tmp_path / "stderr"
    shutil.copy(config.parent / "vault.key", data / f"{NAME}.txt")
    (data / "state.sqlite").write_text(NAME * 1000)
    (data / "state.sqlite-wal").unlink(missing_ok=True)
    refusal = refused(78, "node", "--config", config)
    log.write_text(f"{refusal}{NAME}\nNode/Node.swift:7: Fatal error: {NAME} {cards.VISA}\n")
    report, files = bundle(tmp_path, *cluster.asked[:2], "--config", config, "--log", log)
    assert report["nodes"] == ["eu-1", "us-1"] and "ap-1 does not answer" in report["missing"]
    assert all(TRAP in files[f"{node}/traps.txt"] for node in ("eu-1", "us-1", "ap-1"))
    assert "decoy touched" in files["eu-1/log.txt"] and "us-1: ready" in files["us-1/log.txt"]
    assert json.loads(files["ap-1/journal.json"])["verdict"] == "whole"
    assert "state.sqlite" in files["ap-1/folder.json"]
    assert all(it in files["ap-1/stderr.txt"] for it in ("sunny: ", "Node/Node.swift:7"))
    assert_without(files, *planted)

    config.write_text(f"{NAME}: {cluster.key}\n")
    report, files = bundle(tmp_path, "--config", config, "--data", data)
    assert "node.yaml:1 is refused" in report["missing"][0] and TRAP in files["local/traps.txt"]
    assert_without(files, *planted)
