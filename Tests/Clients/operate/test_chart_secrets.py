"""pack.py, which makes the chart's Secrets. `make test-kubernetes` runs the chart itself."""

import base64
import io
import json
import os
import shutil
import subprocess
import tarfile
from pathlib import Path

import kubernetes_validate
import pytest
import yaml
from support.demo import binary
from support.paths import ROOT
from support.site import must

pytestmark = pytest.mark.long

PACK = ROOT / "Packaging/kubernetes/pack.py"


@pytest.fixture
def member(tmp_path: Path) -> Path:
    must("cluster", "init", tmp_path / "shop", "--production", "--node=eu-1@eu=127.0.0.1:7001")
    return tmp_path / "shop/eu-1"


def test_members_and_edges_get_the_listeners_of_a_pod(member: Path, tmp_path: Path) -> None:
    places = ("--folder", member.parent / "authority", "--into", tmp_path / "front")
    must("edge", "issue", "front", "--config", member / "node.yaml", *places)
    for secret in json.loads(subprocess.check_output([PACK, member, tmp_path / "front"]))["items"]:
        kubernetes_validate.validate(secret, "1.35", strict=True)
        with tarfile.open(fileobj=io.BytesIO(base64.b64decode(secret["data"]["files"]))) as files:
            assert "data/first-start" not in files.getnames()
            files.extractall(tmp_path / secret["metadata"]["name"])
    for name, peers in (("member-eu-1", "0.0.0.0:7001"), ("edge-front", None)):
        listen = must("config", "show", tmp_path / name / "node.yaml")["listen"]
        assert (listen["https"], listen.get("cluster")) == ("0.0.0.0:8443", peers)


def test_a_folder_that_does_not_fit_is_refused(member: Path) -> None:
    def refusal(folder: Path) -> str:
        done = subprocess.run([PACK, folder], capture_output=True, text=True, check=False)
        assert done.returncode == 1 and not done.stdout
        return done.stderr

    assert "No such file" in refusal(member.parent)
    (member / "countries.mmdb").write_bytes(bytes(1 << 20))
    assert "exceeds a Secret's MiB" in refusal(member)
    file = member / "node.yaml"
    file.write_text(file.read_text().replace("folder: vault", "folder: /srv/vault"))
    assert "vault.pkcs11.folder has to be vault" in refusal(member)
    file.write_text(file.read_text().replace("data_directory: data", "data_directory: /srv"))
    assert "node.data_directory has to be data" in refusal(member)
    shutil.copytree(member.parent / "authority", member / "authority")
    assert "the authority's key" in refusal(member)


def scripts() -> dict[str, str]:
    """The init containers' scripts, with their Secret at `../files`."""
    plain = (PACK.parent / "region.yaml").read_text()
    stateful = next(it for it in yaml.safe_load_all(plain) if it["kind"] == "StatefulSet")
    return {
        "chart": (PACK.parent / "chart/prepare.sh").read_text().replace("/run/sunny/node", ".."),
        "manifests": stateful["spec"]["template"]["spec"]["initContainers"][0]["command"][
            -1
        ].replace("/run/sunny/nodes/$POD", "../files"),
    }


@pytest.mark.parametrize("script", ["chart", "manifests"])
@pytest.mark.parametrize("has_signer", [False, True])
def test_a_pod_follows_a_reverted_secret_and_keeps_what_it_renews(
    tmp_path: Path, script: str, has_signer: bool
) -> None:
    must("cluster", "init", tmp_path / "shop", "--node=eu-1@eu=127.0.0.1:7001")
    member, volume = tmp_path / "shop/eu-1", tmp_path / "volume"
    file = member / "node.yaml"
    if has_signer:
        file.write_text(file.read_text().replace("  tls:\n", "  tls:\n    signer: signer:7000\n"))
    for folder in (volume, member / "vault"):
        folder.mkdir()
    for name in ("vault/keyring", "token"):
        (member / name).write_text("first")
    [secret] = json.loads(subprocess.check_output([PACK, member]))["items"]
    (tmp_path / "files").write_bytes(base64.b64decode(secret["data"]["files"]))
    environment = os.environ | {"PATH": f"{Path(binary()).parent}:{os.environ['PATH']}"}
    start = ["sh", "-ec", scripts()[script]]

    subprocess.run(start, cwd=volume, env=environment, check=True)
    names = ["node.yaml", "token", "vault/keyring", "tls/node.crt"]
    for name in names:
        (volume / name).write_text("later")
    subprocess.run(start, cwd=volume, env=environment, check=True)
    kept = [name for name in names if (volume / name).read_text() == "later"]
    assert kept == ["vault/keyring"] + ["tls/node.crt"] * has_signer
