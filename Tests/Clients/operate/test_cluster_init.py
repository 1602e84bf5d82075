"""The options of `sunny cluster init` for production, and `--like` for a restore."""

import json
import subprocess
from pathlib import Path
from typing import Any

import pytest
import yaml
from support.demo import run
from support.site import SiteCluster, must, refused

TWO_ON_ONE_MACHINE = ("--node=a@eu=10.0.0.1:7001", "--node=b@us=10.0.0.1:7002")


def settings(folder: Path) -> dict[str, Any]:
    """A node's effective configuration, with paths that count from its folder."""
    shown = run("config", "show", folder / "node.yaml", "-o", "json")
    assert shown.returncode == 0, shown.stderr
    return json.loads(shown.stdout.replace(f"{folder}/", ""))


@pytest.fixture
def shop(tmp_path: Path) -> Path:
    command = (
        "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=a"
        " -keyout api.key -out api.crt"
    )
    subprocess.run(command.split(), cwd=tmp_path, check=True, capture_output=True)
    must(
        *("cluster", "init", tmp_path / "shop", *TWO_ON_ONE_MACHINE, "--name=shop", "--shards=2"),
        *("--acquirer=trial=10.9.0.1:8583", "--live-acquirer=real=10.9.0.2:8583"),
        *("--https-certificate", tmp_path / "api.crt", "--https-key", tmp_path / "api.key"),
        *("--trusted-proxy=10.0.0.0/24", "--trusted-proxy=::1", "--proxy-protocol"),
        *("--monitoring-port=9464", "--backup=s3://books/sunny", "--backup-region=eu-west-1"),
    )
    return tmp_path / "shop"


def test_the_options_are_in_every_file(shop: Path) -> None:
    for name, step in (("a", 0), ("b", 2)):
        found = settings(shop / name)
        assert [(it["name"], it["mode"]) for it in found["links"]] == [
            ("trial", "test"),
            ("real", "live"),
        ]
        assert found["listen"]["https"] == f"0.0.0.0:{8443 + step}"
        assert found["monitoring"]["listen"] == f"0.0.0.0:{9464 + step}"
        assert found["listen"]["proxy_protocol"] and len(found["trusted_proxies"]) == 2
        assert found["backup"]["region"] == "eu-west-1"
        assert (shop / name / "https.key").read_text() == (shop.parent / "api.key").read_text()
    assert (shop / "a/monitoring.token").read_text() == (shop / "b/monitoring.token").read_text()


def test_a_cluster_without_a_link_in_test_mode_has_no_first_shop(tmp_path: Path) -> None:
    made = must("cluster", "init", tmp_path / "shop", *TWO_ON_ONE_MACHINE, "--live-acquirer=a=h:1")
    found = settings(tmp_path / "shop/a")
    assert "secret_key" not in made
    assert (found["merchants"], [it["mode"] for it in found["links"]]) == ([], ["live"])


def test_a_cluster_like_another_differs_in_its_id_and_its_authority(shop: Path) -> None:
    copy = shop.with_name("copy")
    must("cluster", "init", copy, "--like", shop / "a/node.yaml", *TWO_ON_ONE_MACHINE)
    for name in "ab":
        old, new = settings(shop / name), settings(copy / name)
        assert old["cluster"].pop("id") != new["cluster"].pop("id")
        # A modelled file takes the next free port, and not the next but one.
        for found in (old, new) if name == "b" else ():
            del found["listen"]["https"], found["monitoring"]["listen"]
        assert old == new
        for file in ("vault.key", "https.crt", "https.key", "monitoring.token"):
            assert (copy / name / file).read_bytes() == (shop / name / file).read_bytes()
    assert (copy / "a/tls/authority.crt").read_text() != (shop / "a/tls/authority.crt").read_text()


def test_each_jurisdiction_needs_a_model_of_its_own(tmp_path: Path) -> None:
    shop, copy = tmp_path / "shop", tmp_path / "copy"
    must("cluster", "init", shop, *TWO_ON_ONE_MACHINE, "--live-acquirer=a=h:1", "--replicas=1")
    for name, law in (("a", "eu"), ("b", "us")):
        found = yaml.load((shop / name / "node.yaml").read_text(), yaml.BaseLoader)
        cluster = found["cluster"] | {
            "regions": [{"name": it, "jurisdiction": it} for it in ("eu", "us")],
            "placements": [{"shards": 2, "jurisdiction": it, "home": it} for it in ("eu", "us")],
            "nodes": [it | {"url": f"https://{it['name']}"} for it in found["cluster"]["nodes"]],
        }
        SiteCluster.configure(
            shop / name / "node.yaml",
            cluster=cluster,
            node=found["node"] | {"jurisdiction": law},
            backup={"destination": f"/srv/{law}"},
        )
    command = ["cluster", "init", copy, *TWO_ON_ONE_MACHINE, "--like", shop / "a/node.yaml"]
    assert "add --like with the file of a node of us" in refused(64, *command)
    must(*command, "--like", shop / "b/node.yaml")
    old, new = settings(shop / "b"), settings(copy / "b")
    assert new["backup"]["destination"] == "/srv/us"
    assert new["cluster"] | {"id": ""} == old["cluster"] | {"id": ""}


def test_a_node_that_joins_gets_its_data_directory(shop: Path) -> None:
    must("cluster", "join", shop, "--node=c@ap=10.0.0.3:7001", "--data-directory=/var/lib/sunny")
    assert settings(shop / "c")["node"]["data_directory"] == "/var/lib/sunny"


@pytest.mark.parametrize(
    ("options", "code", "reason"),
    [
        ("--https-key=api.key", 64, "needs both"),
        ("--https-port=443", 64, "needs both"),
        ("--https-key=/missing --https-certificate=/missing", 69, "/missing"),
        ("--monitoring-port=7001", 64, "where peers reach a"),
        ("--trusted-proxy=balancer", 64, "an IP address or a range"),
        ("--backup=ftp://books", 64, "s3://BUCKET/PREFIX"),
        ("--backup-region=eu-west-1", 64, "needs --backup"),
        ("--data-directory=/var/lib/sunny", 64, "would share"),
        ("--acquirer=a=h:1 --live-acquirer=a=h:2", 64, "two links are called a"),
        ("--like=/missing", 69, "/missing"),
        ("--like=/missing --shards=4", 64, "leave the others out"),
    ],
)
def test_wrong_options_leave_nothing_behind(
    tmp_path: Path, options: str, code: int, reason: str
) -> None:
    command = ["cluster", "init", tmp_path / "shop", *TWO_ON_ONE_MACHINE, *options.split()]
    assert reason in refused(code, *command)
    assert not (tmp_path / "shop").exists()
