"""A cluster over its life: the first start, health, certificates that age, and rights that end."""

import json
import re
import shutil
import signal
import subprocess
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest
import yaml
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from support.demo import START_SECONDS, address, binary, read_page, run
from support.made_cluster import free_ports
from support.vault import OperatedCluster, add_https, edit, must
from support.waiting import eventually


def age(file: Path, key: Path, past: int, left: int) -> int:
    """Issues a certificate again, `past` days old and with `left` to go; returns its end."""
    old, now = x509.load_pem_x509_certificate(file.read_bytes()), datetime.now(UTC)
    draft = x509.CertificateBuilder(
        old.issuer,
        old.subject,
        old.public_key(),
        x509.random_serial_number(),
        extensions=list(old.extensions),
    )
    new = (
        draft.not_valid_before(now - timedelta(past))
        .not_valid_after(now + timedelta(left))
        .sign(serialization.load_pem_private_key(key.read_bytes(), None), hashes.SHA256())
    )
    file.write_bytes(new.public_bytes(serialization.Encoding.PEM))
    return int(new.not_valid_after_utc.timestamp())


def page(cluster: OperatedCluster, name: str, path: str) -> tuple[int, str]:
    status, _, text = read_page(address(cluster.node_called(name)["admin"]) + path)
    return status, text


def ends(cluster: OperatedCluster, name: str) -> dict[str, int]:
    pattern = r'(?m)^sunny_certificate_not_after_seconds\{certificate="(.*)"\} (\d+)$'
    return {it: int(end) for it, end in re.findall(pattern, page(cluster, name, "/metrics")[1])}


def operator(cluster: OperatedCluster, name: str, into: str = "") -> Path:
    folder = cluster.folder / (into or name)
    authority = cluster.shop / "authority"
    must("cluster", "operator", "create", name, "--folder", authority, "--into", folder)
    return folder


@pytest.fixture(scope="module")
def cluster(module_path: Path) -> Iterator[OperatedCluster]:
    """In production, with the data apart from the files. eu-1 has certificates that age."""
    places = ("eu-1@eu", "eu-2@eu", "eu-3@eu")
    made = OperatedCluster(module_path, *places, replicas=3, options=["--production"])
    for name in made.ports:
        edit(made.file(name), "data_directory: data", f"data_directory: ../../var/{name}")
    own, authority = made.shop / "eu-1", made.shop / "authority/authority.key"
    add_https(made, "eu-1")
    age(own / "https.crt", own / "https.key", past=61, left=29)
    age(own / "tls/node.crt", authority, past=5, left=5)
    age(own / "tls/authority.crt", authority, past=3000, left=600)
    (own / "token").write_text("t" * 32)
    for kind in ("crt", "key"):
        shutil.copy(own / f"https.{kind}", own / f"monitoring.{kind}")
    with made.file("eu-1").open("a") as file:
        file.write(
            f"monitoring:\n  listen: 127.0.0.1:{free_ports(1)[0]}\n  token_file: token\n"
            "  certificate: monitoring.crt\n  key: monitoring.key\n"
        )
    (module_path / "offer").touch()
    try:
        with pytest.MonkeyPatch.context() as patch:
            patch.setenv("SUNNY_FIRST_START_OFFER", str(module_path / "offer"))
            made.start()
        eventually(lambda: all(made.page(name)["version"] >= 8 for name in made.names))
        yield made
    finally:
        made.stop()


# The first start


def test_the_mark_follows_the_data_folder_and_is_used_up(cluster: OperatedCluster) -> None:
    assert (cluster.folder / "var/eu-1/seat").exists()
    assert not list(cluster.folder.rglob("first-start*"))


def test_a_mark_that_is_still_offered_is_told(cluster: OperatedCluster) -> None:
    eventually(lambda: "first-start is still offered" in cluster.log("eu-1"))
    assert "\nsunny_first_start_offered 1\n" in page(cluster, "eu-1", "/metrics")[1]
    (cluster.folder / "offer").unlink()
    assert "\nsunny_first_start_offered 0\n" in page(cluster, "eu-1", "/metrics")[1]


def test_a_founder_without_its_own_mark_says_so(tmp_path: Path) -> None:
    made = OperatedCluster(tmp_path, "a@eu", "b@eu", "c@eu")
    edit(made.file("a"), "data_directory: data", "data_directory: elsewhere")
    shutil.copy(made.shop / "b/data/first-start", made.shop / "a/data")
    made.start_node("a")
    try:
        mark = "a/elsewhere/first-start"
        eventually(lambda: mark in made.log("a"))
        eventually(lambda: mark in run("cluster", "status", "--config", made.file("a")).stderr)
        assert mark in page(made, "a", "/readyz")[1]
    finally:
        made.kill("a")


# Health


@pytest.mark.long
def test_a_node_that_is_cut_off_is_not_healthy(cluster: OperatedCluster) -> None:
    others = [name for name in cluster.names if name != "eu-1"]
    assert page(cluster, "eu-1", "/healthz") == (200, "healthy\n")
    cluster.kill(*others)
    try:
        eventually(lambda: "not healthy\nno leader" in page(cluster, "eu-1", "/healthz")[1])
    finally:
        for name in others:
            cluster.start_node(name)
        cluster.await_all_ready()


def test_a_lost_hsm_is_a_fault_of_a_node_unless_all_have_lost_it(cluster: OperatedCluster) -> None:
    tokens = [cluster.shop / name / "vault/tokens" for name in cluster.names]
    first = cluster.names[0]
    try:
        tokens[0].rename(tokens[0].with_name("away"))
        eventually(lambda: "not healthy\nvault unavailable" in page(cluster, first, "/healthz")[1])
        for folder in tokens[1:]:
            folder.rename(folder.with_name("away"))
        eventually(lambda: page(cluster, first, "/healthz")[0] == 200)
        assert "vault unavailable" in page(cluster, first, "/readyz")[1]
    finally:
        for folder in tokens:
            if not folder.exists():
                folder.with_name("away").rename(folder)
        cluster.await_all_ready()


# Certificates


def test_each_certificate_has_a_metric_and_a_warning_in_its_last_third(
    cluster: OperatedCluster,
) -> None:
    assert {"node", "authority", "https", "monitoring"} <= set(ends(cluster, "eu-1"))

    def warned() -> set[str]:
        return set(re.findall(r"certificate expires soon certificate=(\S+)", cluster.log("eu-1")))

    eventually(lambda: {"authority", "https", "monitoring"} <= warned())
    # Its five days are half of its life.
    assert "node" not in warned()


@pytest.mark.parametrize("name", ["node", "authority", "monitoring"])
def test_only_a_valid_certificate_replaces_one(cluster: OperatedCluster, name: str) -> None:
    own = cluster.shop / "eu-1"
    file, key = own / f"tls/{name}.crt", cluster.shop / "authority/authority.key"
    if name == "monitoring":
        file, key = own / "monitoring.crt", own / "monitoring.key"
    before, count = ends(cluster, "eu-1")[name], cluster.log("eu-1").count("rejected")
    age(file, key, past=10, left=-1)
    cluster.processes["eu-1"].send_signal(signal.SIGHUP)
    eventually(lambda: cluster.log("eu-1").count("rejected") > count)
    assert ends(cluster, "eu-1")[name] == before
    end = age(file, key, past=1, left=80)
    cluster.processes["eu-1"].send_signal(signal.SIGHUP)
    eventually(lambda: ends(cluster, "eu-1")[name] == end)


def test_an_operator_is_warned_in_the_last_third(cluster: OperatedCluster) -> None:
    folder = operator(cluster, "olga")
    change = ["cluster", "flags", "unset", "chaos", *cluster.asked("eu-2")[:3], folder]
    assert run(*change).stderr == ""
    end = age(folder / "operator.crt", cluster.shop / "authority/authority.key", 300, 100)
    done = run(*change)
    assert done.returncode == 0 and "warning: your certificate" in done.stderr
    assert ends(cluster, "eu-2")["operator/olga"] == end


# Rights that end


def test_a_revoked_operator_changes_nothing_at_any_node(cluster: OperatedCluster) -> None:
    def attempt(name: str, folder: Path, *words: str) -> subprocess.CompletedProcess[str]:
        return run(*words, *cluster.asked(name)[:3], folder)

    anna, create = operator(cluster, "anna"), ("merchants", "create", "--name", "Shop")
    assert attempt("eu-2", anna, *create).returncode == 0
    revoke = ["cluster", "operator", "revoke"]
    assert run(*revoke, "anna", *cluster.asked("eu-1")[:2]).returncode == 78
    assert run(*revoke, "an na", *cluster.asked("eu-1")).returncode == 64
    assert "compare the spelling" in run(*revoke, "ana", *cluster.asked("eu-1")).stderr
    told = json.loads(must(*revoke, "anna", *cluster.asked("eu-1"), "--output", "json"))
    assert told == {"operator": "anna", "is_revoked": True}
    later = operator(cluster, "anna", into="later")
    for name in cluster.names:
        for folder, words in [(anna, create), (later, ("cluster", "drain", name))]:
            done = attempt(name, folder, *words)
            assert done.returncode == 78 and "anna is revoked" in done.stderr
    assert "operator/anna" not in ends(cluster, "eu-2")
    status = eventually(lambda: must("cluster", "status", *cluster.asked("eu-1")))
    assert re.search(r"revoked operators: .*ana, anna", status)
    # What she did before stays verifiable.
    assert "revoke operator=anna" in must("audit", "--verify", *cluster.asked("eu-3"))


def test_a_model_that_a_revoked_operator_has_signed_is_refused(
    cluster: OperatedCluster, tmp_path: Path
) -> None:
    payments, model = tmp_path / "payments.csv", tmp_path / "fraud.model"
    payments.write_text(must("risk", "generate", "--cards", 300, "--days", 6))
    must("risk", "train", payments, "--to", model, "--train-days", 5)
    must("risk", "sign", model, "--operator", operator(cluster, "mona"))
    must("cluster", "operator", "revoke", "mona", *cluster.asked("eu-1"))
    done = run("risk", "install", model, *cluster.asked("eu-1"))
    assert done.returncode != 0 and "mona is revoked" in done.stderr


@pytest.mark.long
def test_a_removed_node_stays_down_and_gets_no_key(cluster: OperatedCluster) -> None:
    # It has listeners like those of eu-1, on the same machine.
    name = cluster.join("eu-4@eu")
    try:
        cluster.await_all_ready()
        assert {"https", "monitoring"} <= set(ends(cluster, name))
        must("cluster", "remove", name, *cluster.asked("eu-1"))
        assert cluster.processes[name].wait(START_SECONDS) == 70
    finally:
        cluster.kill(name)
    node = [binary(), "node", "--config", cluster.file(name), "--removed-exit-code", "78"]
    again = subprocess.run(node, capture_output=True, timeout=START_SECONDS, check=False)
    assert again.returncode == 78 and b"removed from the cluster" in again.stderr
    shutil.rmtree(cluster.shop / name / "vault")
    done = run("vault", "enroll", "--config", cluster.file(name))
    assert done.returncode != 0 and done.stderr.count("eu-4 was removed") == 3

    shutil.rmtree(cluster.shop / name)
    join = ["cluster", "join", cluster.shop, "--node", "eu-4@eu=127.0.0.1:1"]
    for asked in ([], cluster.asked("eu-1")[:2]):
        done = run(*join, *asked)
        assert done.returncode == 64 and "eu-4 was removed" in done.stderr
    must(*join, "--reuse-name")


# Joining


def test_a_joined_node_has_the_paths_and_listeners_of_the_others(tmp_path: Path) -> None:
    shop = tmp_path / "shop"
    must("cluster", "init", shop, "--node", "n1@eu=10.0.0.1:7001")
    first = shop / "n1/node.yaml"
    edit(first, "    mode: test\n", "    mode: test\n    folder: ../acquirer\n")
    listen = "  https: 10.0.0.1:443\n  certificate: /etc/a.crt\n  key: /etc/a.key\n"
    edit(first, "\nlisten:\n", f"\nlisten:\n{listen}  cluster: 0.0.0.0:7001\n")
    edit(
        first, "\nlisten:\n", "\ntrusted_proxies: [10.1.0.0/16]\nlisten:\n  proxy_protocol: true\n"
    )
    edit(first, "    name: First shop\n", "")
    with first.open("a") as file:
        file.write("backup: {destination: ../backups}\n")
        file.write("monitoring: {listen: '0.0.0.0:9464', token_file: secrets/token}\n")
    (shop / "n1/secrets").mkdir()
    (shop / "n1/secrets/token").write_text("t" * 32)
    for name, host, https, monitoring in [("n2", 2, 443, 9464), ("n3", 1, 444, 9465)]:
        must("cluster", "join", shop, "--node", f"{name}@eu=10.0.0.{host}:7002")
        joined = yaml.safe_load((shop / name / "node.yaml").read_text())
        assert joined["backup"]["destination"] == "../backups"
        assert joined["links"][0]["folder"] == "../acquirer"
        assert joined["listen"]["https"] == f"10.0.0.{host}:{https}"
        assert joined["listen"]["certificate"] == "/etc/a.crt"
        assert joined["listen"]["cluster"] == "0.0.0.0:7002"
        assert joined["listen"]["proxy_protocol"] is True
        assert joined["trusted_proxies"] == ["10.1.0.0/16"]
        assert joined["monitoring"] == {
            "listen": f"0.0.0.0:{monitoring}",
            "token_file": "secrets/token",
        }
        assert (shop / name / "secrets/token").read_text() == "t" * 32
