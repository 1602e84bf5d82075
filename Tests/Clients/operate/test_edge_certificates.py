"""The rights of an edge's certificate, and `sunny edge`."""

import json
import re
import shutil
import subprocess
from collections.abc import Iterator
from contextlib import AbstractContextManager
from pathlib import Path
from typing import Any

import pytest
from cryptography import x509
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.kdf.hkdf import HKDF
from support import signer, wire
from support.demo import START_SECONDS, address, read_page
from support.edges import Edge, Settings, card_payment, issued_edge
from support.memory import find_in_memory
from support.vault import OperatedCluster, must, refusal
from support.waiting import eventually


class Members(OperatedCluster):
    version_min = 17

    def edge(self, folder: Path) -> AbstractContextManager[Edge]:
        return issued_edge(folder, self.shop / "authority", self.file("eu-1"))

    def issuing(self, folder: Path, name: str = "") -> list[object]:
        authority = self.shop / "authority"
        return ["edge", "issue", name or folder.name, "--folder", authority, "--into", folder]

    def pay(self, edge: Edge) -> wire.Answer:
        headers = {"Authorization": f"Bearer {self.key}"}
        return wire.send(edge.base, "POST", "/v1/payment_intents", card_payment(), headers)

    def listed(self) -> Any:
        return json.loads(must("edge", "list", *self.asked("eu-2"), "--output", "json"))

    def refusals(self, name: str, reason: str) -> int:
        text = read_page(address(self.node_called(name)["admin"]) + "/metrics")[2]
        return int(re.findall(rf'sunny_edges_refused_total{{reason="{reason}"}} (\d+)', text)[0])


@pytest.fixture(scope="module")
def cluster(module_path: Path) -> Iterator[Members]:
    members = Members(module_path, "eu-1@eu", "eu-2@eu", "eu-3@eu")
    try:
        members.start()
        yield members
        members.assert_reconciled()
    finally:
        members.stop()


def test_a_stolen_edge_has_no_key_of_the_vault(cluster: Members, tmp_path: Path) -> None:
    master = (cluster.shop / "eu-1/vault.key").read_bytes()[8:40]
    keys = {"data": master}
    for use in ("intake", "wrap", "shards", "fingerprint"):
        keys[use] = HKDF(SHA256(), 32, None, f"sunny software vault 1 {use}".encode()).derive(
            master
        )
    with cluster.edge(tmp_path / "faro") as edge:
        edge.await_members(3)
        assert cluster.pay(edge).status == 200
        assert find_in_memory(edge.pid, keys) == []
    # The same search finds each of them in a member.
    at_member = find_in_memory(cluster.processes["eu-1"].pid, keys)
    assert {line.split(":")[0] for line in at_member} == set(keys)
    files = {path.name for path in tmp_path.rglob("*") if path.is_file()}
    assert files - {"edge.log", "ports.json"} == {
        "node.yaml",
        "node.crt",
        "node.key",
        "authority.crt",
    }


def test_its_certificate_is_no_members_and_no_operators(cluster: Members, tmp_path: Path) -> None:
    must(*cluster.issuing(tmp_path / "eu-3"), "--config", cluster.file("eu-1"))
    stolen = tmp_path / "eu-3/tls"
    shutil.copy(cluster.file("eu-3"), stolen.parent)
    assert "/edge/eu-3, not of" in refusal("node", "--config", stolen.parent / "node.yaml")
    office = signer.Signer(cluster.shop / "authority", "127.0.0.1:0", tmp_path)
    try:
        request = signer.frame(signer.REQUEST, signer.new_request(tmp_path))
        assert signer.send(office.address, cluster.shop / "eu-3/tls", request).certificate
        answer = signer.send(office.address, stolen, request)
        assert answer.certificate is None and "bad certificate" in answer.text
    finally:
        office.stop()
    for ending in ("crt", "key"):
        shutil.copy(stolen / f"node.{ending}", stolen / f"operator.{ending}")
    admin = cluster.node_called("eu-1")["admin"]
    assert "operator" in refusal("edge", "revoke", "x", "--admin", admin, "--operator", stolen)
    assert "x" not in cluster.listed()["revoked"]


def test_a_revoked_edge_is_cut_off_for_good(cluster: Members, tmp_path: Path) -> None:
    with cluster.edge(tmp_path / "lisbon") as edge:
        edge.await_members(3)
        assert cluster.pay(edge).status == 200
        [shown] = [it for it in cluster.listed()["edges"] if it["name"] == "lisbon"]
        assert (shown["members"], shown["requests"]) == (["eu-1", "eu-2", "eu-3"], 1)
        assert re.search(r"lisbon .* (89|90)d left", must("edge", "list", *cluster.asked("eu-1")))
        assert "certificate" in refusal("edge", "revoke", "lisbon", *cluster.asked("eu-1")[:2])

        must("edge", "revoke", "lisbon", *cluster.asked("eu-1"))
        eventually(lambda: edge.counts("sunny_edge_members")["connected"] == 0)
        answer = cluster.pay(edge)
        assert (answer.status, answer.error["code"]) == (503, "edge_revoked")
        assert "revoked" in read_page(edge.admin + "/healthz")[2]
        assert "lisbon" in cluster.listed()["revoked"]
        assert re.search(r"alice +edges revoke name=lisbon", must("audit", *cluster.asked("eu-3")))

        cluster.kill("eu-3")
        assert cluster.listed()["silent"] == ["eu-3"]
        cluster.start_node("eu-3")
        cluster.await_all_ready()
        eventually(lambda: cluster.refusals("eu-3", "revoked"), within=START_SECONDS)


def test_an_edge_of_another_jurisdiction_is_refused(cluster: Members, tmp_path: Path) -> None:
    def move(settings: Settings) -> None:
        member = f"eu-1=127.0.0.1:{cluster.ports['eu-1'][0]}"
        must(*cluster.issuing(tmp_path / "us", "boston"), "--jurisdiction=us", "--member", member)
        settings["cluster"]["tls"]["folder"] = str(tmp_path / "us/tls")
        settings["node"]["jurisdiction"] = "us"

    authority = cluster.shop / "authority"
    with issued_edge(tmp_path / "boston", authority, cluster.file("eu-1"), move) as edge:
        eventually(lambda: cluster.pay(edge).error["code"] == "edge_other_jurisdiction")
    assert cluster.refusals("eu-1", "other_jurisdiction") > 0


def test_an_edge_names_the_member_at_a_wrong_address(cluster: Members, tmp_path: Path) -> None:
    def confuse(settings: Settings) -> None:
        first, second, _ = settings["cluster"]["nodes"]
        settings["cluster"]["nodes"] = [first | {"address": second["address"]}]

    authority = cluster.shop / "authority"
    with issued_edge(tmp_path / "evora", authority, cluster.file("eu-1"), confuse) as edge:
        eventually(lambda: "eu-2 answers at that address" in read_page(edge.admin + "/healthz")[2])


@pytest.mark.long
def test_an_edge_pays_throughout_a_rotation(cluster: Members, tmp_path: Path) -> None:
    command = [cluster.program, "vault", "rotate", *map(str, cluster.asked("eu-1"))]
    with cluster.edge(tmp_path / "porto") as edge:
        edge.await_members(3)
        with subprocess.Popen(command, stdout=subprocess.DEVNULL) as rotation:
            statuses = []

            def has_rotated() -> bool:
                is_done = rotation.poll() is not None
                statuses.append(cluster.pay(edge).status)
                return is_done

            try:
                eventually(has_rotated, within=START_SECONDS)
            finally:
                rotation.kill()
    assert rotation.returncode == 0 and set(statuses) == {200}


def test_renewal_replaces_only_the_certificate(cluster: Members, tmp_path: Path) -> None:
    folder = tmp_path / "braga"
    command = cluster.issuing(folder)
    must(*command, "--config", cluster.file("eu-1"))
    file = (folder / "node.yaml").read_text()
    first = x509.load_pem_x509_certificate((folder / "tls/node.crt").read_bytes())
    usage = first.extensions.get_extension_for_class(x509.ExtendedKeyUsage).value
    assert list(usage) == [x509.ExtendedKeyUsageOID.CLIENT_AUTH]
    assert "--renew" in refusal(*command, "--config", cluster.file("eu-1"), code=64)
    assert "not the file" in refusal(*cluster.issuing(folder, "other"), "--renew", code=64)
    assert "not the file" in refusal(*cluster.issuing(cluster.shop / "eu-1"), "--renew", code=64)
    must(*command, "--renew")
    second = x509.load_pem_x509_certificate((folder / "tls/node.crt").read_bytes())
    assert second.public_key() != first.public_key()
    assert (folder / "node.yaml").read_text() == file
    must("config", "check", folder / "node.yaml")


@pytest.mark.parametrize(
    ("name", "jurisdiction", "member"),
    [
        ("a,URI:b", "eu", "eu-1=127.0.0.1:1"),
        ("..", "eu", "eu-1=127.0.0.1:1"),
        ("a", "eu\nvault: 1", "eu-1=127.0.0.1:1"),
        ("a", "eu", "eu-1=127.0.0.1:0"),
        ("a", "eu", "127.0.0.1:1"),
    ],
)
def test_a_wrong_argument_writes_nothing(
    cluster: Members, tmp_path: Path, name: str, jurisdiction: str, member: str
) -> None:
    command = cluster.issuing(tmp_path / "edge", name)
    refusal(*command, "--jurisdiction", jurisdiction, "--member", member, code=64)
    assert not list(tmp_path.iterdir())
