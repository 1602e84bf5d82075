"""Clusters in production: enrollment, rotation under load, and the move from the software vault."""

import subprocess
from pathlib import Path

import pytest
import stripe
from support import cards
from support.cluster import Shoppers, pay
from support.demo import binary, run
from support.formats import METHOD_KIND, token
from support.vault import OperatedCluster, add_https, must, use_hsm
from support.waiting import eventually

pytestmark = pytest.mark.long

PLACES = ("eu-1@eu", "eu-2@eu", "eu-3@eu")
CARD = {"type": "card", "card": cards.card()}


def assert_resealed(cluster: OperatedCluster, version: int) -> None:
    method_count = 0
    for name in cluster.ports:
        with token(cluster.shop / name / "vault") as hsm:
            rows, header = (
                hsm.rows(cluster.shop / name / "data"),
                hsm.card_header(hsm.data_keys()[version]),
            )
            assert {row.version for row in rows} <= {version}
            methods = [row for row in rows if row.kind == METHOD_KIND]
            assert all(header in row.plain for row in methods)
            assert rows or name == "eu-4"
            method_count += len(methods)
    assert method_count > 0


def test_production_survives_a_rotation_a_crash_and_a_lost_hsm_under_load(
    tmp_path: Path, monkeypatch
) -> None:
    cluster = OperatedCluster(tmp_path, *PLACES, replicas=3, options=["--production"])
    assert "environment: production" in cluster.file("eu-1").read_text()
    assert not list(cluster.shop.rglob("vault.key"))
    monkeypatch.setattr(stripe, "ca_bundle_path", str(cluster.shop / "eu-1/https.crt"))
    client = cluster.client_at(add_https(cluster, "eu-1"), retries=2)
    try:
        cluster.start()
        eventually(lambda: "key-encryption key exported" in cluster.log("eu-1"))
        method = client.v1.payment_methods.create(CARD)
        assert run("vault", "rotate", *cluster.asked("eu-1")[:2]).returncode == 78
        # A node without leaderships, whose end loses no answer of the acquirer.
        must("cluster", "drain", "eu-3", *cluster.asked("eu-1"))
        shoppers = Shoppers(cluster, ["eu-1", "eu-2"], thread_count=1)
        try:
            shoppers.await_purchases(50)
            command = [binary(), "vault", "rotate", *cluster.asked("eu-3"), "--timeout", "120"]
            with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as rotation:
                eventually(lambda: cluster.vault("eu-1")["sealing_version"] == 2)
                cluster.kill("eu-3")
                shoppers.await_purchases(50)
                cluster.start_node("eu-3")
                eventually(
                    lambda: all(n.get("rows") == 0 for n in cluster.vault("eu-1")["nodes"]), 60
                )
                tokens = cluster.shop / "eu-3/vault/tokens"
                away = tokens.rename(tokens.with_name("away"))
                eventually(lambda: "failure" in cluster.vault("eu-3"))
                shoppers.await_purchases(50)
                away.rename(tokens)
                shoppers.stop()
                told = rotation.communicate()[0]
        finally:
            shoppers.stop()
        assert rotation.returncode == 0
        assert "left to reseal" in told and "key 1 is retired" in told
        assert shoppers.errors == []
        cluster.join("eu-4@eu")
        cluster.await_all_ready()
        assert pay(client, payment_method=method.id).status == "succeeded"
        again = cluster.clients()[-1].v1.payment_methods.create(CARD)
        assert again.card.fingerprint == method.card.fingerprint
        cluster.assert_reconciled()
    finally:
        cluster.stop()
    assert_resealed(cluster, 2)


def test_a_cluster_moves_from_the_software_vault_node_by_node(tmp_path: Path) -> None:
    cluster = OperatedCluster(tmp_path, *PLACES)
    try:
        cluster.start()
        options = {"idempotency_key": "before the move"}
        method = cluster.clients()[0].v1.payment_methods.create(CARD, options)
        for name in list(cluster.ports):
            cluster.kill(name)
            file, key = use_hsm(cluster.file(name)), cluster.shop / name / "vault.key"
            if name == "eu-1":
                assert "--key-file" in run("vault", "init", "--config", file).stderr
                must("vault", "init", "--config", file, "--key-file", key)
            key.unlink()
            cluster.start_node(name)
            cluster.await_all_ready()
            moved = cluster.clients()[-1]
            assert moved.v1.payment_methods.create(CARD, options).id == method.id
            assert pay(moved, payment_method=method.id).status == "succeeded"
        eventually(lambda: must("vault", "rotate", *cluster.asked("eu-1"), timeout=120))
        assert pay(cluster.clients()[0], payment_method=method.id).status == "succeeded"
    finally:
        cluster.stop()
    assert_resealed(cluster, 2)
