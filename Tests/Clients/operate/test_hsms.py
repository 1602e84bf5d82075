"""Modules that refuse what real HSMs refuse; migration, and the rotation of the upper keys."""

import json
import os
import shutil
import subprocess
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest
import stripe
from pkcs11 import Attribute, KeyType, Mechanism, MechanismFlag
from support import cards
from support.cluster import Shoppers, pay
from support.demo import START_SECONDS, binary, read_page, run
from support.formats import SOFTHSM, ProtectedKeys, make_token, token
from support.node import write_configuration
from support.vault import (
    HardwareGateway,
    OperatedCluster,
    begin_rotation,
    edit,
    must,
    refusal,
    setting,
    use_hsm,
    use_module,
)
from support.waiting import eventually

pytestmark = pytest.mark.long

MECHANISMS = {
    "AWS": "AES-256-GCM/filled-IV",
    "YUBIHSM": "AES-256-CBC/HMAC-SHA-256",
    "GOOGLE": "AES-256-CBC/HMAC-SHA-256",
    "LUNA": "AES-256-GCM/appended-IV",
    "NITROKEY": "AES-256-CBC/CMAC",
}


def answer(*arguments: object) -> dict[str, Any]:
    return json.loads(must("vault", *arguments, "--output", "json"))


def labels(vault: Path) -> list[str]:
    with token(vault) as hsm:
        return hsm.labels()


def make_keys(vault: Path, label: str, extractable: bool = False) -> None:
    """As an operator does with the maker's tool."""
    template = {Attribute.SENSITIVE: True, Attribute.EXTRACTABLE: extractable}
    with token(vault) as hsm:
        hsm.session.generate_key(KeyType.AES, 256, label=label, store=True, template=template)
        hsm.session.generate_key(
            *(KeyType.GENERIC_SECRET, 256),
            label=f"{label}-mac",
            store=True,
            template=template,
            capabilities=MechanismFlag.SIGN,
            mechanism=Mechanism.GENERIC_SECRET_KEY_GEN,
        )


def node_file(folder: Path, profile: str) -> Path:
    file = use_hsm(write_configuration(folder))
    make_token(folder / "vault")
    use_module(file, profile)
    return file


def shares(folder: Path) -> list[str]:
    return [f"--share={folder}/share-{number}.txt" for number in (1, 3, 5)]


# The five HSMs


@pytest.mark.parametrize("profile", MECHANISMS)
def test_each_hsm_holds_the_vault(tmp_path: Path, profile: str) -> None:
    with closing(HardwareGateway(tmp_path, profile=profile)) as gateway:
        file, mechanism = gateway.configuration, MECHANISMS[profile]
        if profile == "GOOGLE":
            done = run("vault", "check", "--config", file)
            assert done.returncode == 1 and "vault.pkcs11.key" in done.stdout
            assert "lacks CKM_AES_GCM" in done.stdout and "TEMPLATE_INCONSISTENT" in done.stdout
            make_keys(gateway.vault, "shop")
            setting(file, "key: shop")
        before = labels(gateway.vault), sorted(os.listdir(gateway.vault))
        assert answer("check", "--config", file)["mechanism"] == mechanism
        assert (labels(gateway.vault), sorted(os.listdir(gateway.vault))) == before

        must("vault", "init", "--config", file)
        first = ProtectedKeys(gateway.vault).label
        gateway.start()
        method = gateway.store_card()
        must("vault", "custodians", tmp_path / "shares", "--next", "--config", file)
        [node] = answer("rotate", "--key", "key-encryption", *gateway.asked)["nodes"]
        assert (node["custody"]["mechanism"], node["custody"]["hsm_key"]["age_days"]) == (
            mechanism,
            0,
        )
        metrics = read_page(gateway.admin + "/metrics")[2]
        assert f'sunny_vault_info{{mechanism="{mechanism}"}} 1' in metrics
        assert gateway.charged_number(method) == cards.VISA
    label = ProtectedKeys(gateway.vault).label
    assert (label == first) == (profile == "GOOGLE"), "only the operator's key stays"
    assert labels(gateway.vault) == [label] + [f"{label}-mac"] * ("CBC" in mechanism)

    # The new shares give the key to a node that has lost its file.
    (gateway.vault / "protected-keys").unlink()
    must("vault", "enroll", "--config", file, *shares(tmp_path / "shares"))
    assert ProtectedKeys(gateway.vault).mechanism == mechanism


def test_the_five_refuse_the_older_vault(tmp_path: Path) -> None:
    file = use_hsm(write_configuration(tmp_path))
    make_token(tmp_path / "vault")
    must("vault", "init", "--config", file)
    with token(tmp_path / "vault") as hsm:
        hsm.make_older()
    text = file.read_text()
    for profile in ("SOFTHSM", *MECHANISMS):
        file.write_text(text)
        use_module(file, profile)
        done = run("backup", "keyring", tmp_path / profile, "--config", file)
        assert (done.returncode == 0) == (profile == "SOFTHSM"), profile


@pytest.mark.parametrize("profile", ["SOFTHSM", "NITROKEY"])
def test_a_changed_copy_of_the_key_is_refused(tmp_path: Path, profile: str) -> None:
    file = node_file(tmp_path, profile)
    must("vault", "init", "--config", file)
    ProtectedKeys(tmp_path / "vault").change_a_bit()
    done = run("vault", "custodians", tmp_path / "shares", "--config", file)
    told = {"SOFTHSM": "C_Decrypt returned", "NITROKEY": "did not protect these bytes"}
    assert told[profile] in done.stderr


def test_a_key_that_can_leave_the_hsm_is_refused(tmp_path: Path) -> None:
    file = node_file(tmp_path, "CARELESS")
    assert "is extractable" in refusal("vault", "init", "--config", file)
    assert labels(tmp_path / "vault") == []
    setting(file, "key: shop")
    assert "has no key shop" in refusal("vault", "init", "--config", file)
    make_keys(tmp_path / "vault", "shop", extractable=True)
    assert "shop is extractable" in refusal("vault", "init", "--config", file)
    assert labels(tmp_path / "vault") == ["shop", "shop-mac"]


def test_a_check_leaves_nothing_or_names_it(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    file, vault = use_hsm(write_configuration(tmp_path)), tmp_path / "vault"
    assert answer("check", "--config", file)["mechanism"] == "AES-256-GCM"
    assert not vault.exists()
    make_token(vault)
    use_module(file)
    (vault / "crashes after making a key").touch()
    assert "crashed" in run("vault", "check", "--config", file).stderr
    assert labels(vault) == []
    (vault / "destroys nothing").touch()
    told = refusal("vault", "check", "--config", file)
    assert labels(vault)[0] in told

    (tmp_path / "own.conf").write_text(f"directories.tokendir = {vault}/tokens\n")
    monkeypatch.setenv("SOFTHSM2_CONF", str(tmp_path / "own.conf"))
    named = ["--module", SOFTHSM, "--token", "sunny", "--pin-file", vault / "pin"]
    works = [each["works"] for each in answer("check", *named)["mechanisms"]]
    assert works == [True, False, False, True, True], "SoftHSM2 makes no IV"
    assert "either --config" in refusal("vault", "check", *named[:4], code=64)


def test_the_last_try_of_a_pin_is_left_to_the_operator(tmp_path: Path) -> None:
    file = node_file(tmp_path, "NITROKEY")
    told = []
    for number in range(3):
        (tmp_path / "vault/pin").write_text(f"wrong {number}")
        told.append(refusal("vault", "init", "--config", file))
    assert "rejected the PIN" in told[1] and "one try of its PIN left" in told[2]
    assert (tmp_path / "vault/tries").read_text().split() == ["x", "x"]


def test_an_operator_replaces_their_own_key(tmp_path: Path) -> None:
    with closing(HardwareGateway(tmp_path, profile="GOOGLE")) as gateway:
        for label in ("first", "second"):
            make_keys(gateway.vault, label)
        setting(gateway.configuration, "key: first")
        must("vault", "init", "--config", gateway.configuration)
        edit(gateway.configuration, "key: first", "key: second")
        gateway.start()
        told = must("vault", "rotate", "--key", "hsm", *gateway.asked)
        assert "keeps the operator's key second" in told
    assert labels(gateway.vault) == ["first", "first-mac", "second", "second-mac"]


# Migration, and crashes


@pytest.fixture
def older_gateway(tmp_path: Path) -> Iterator[HardwareGateway]:
    with closing(HardwareGateway(tmp_path)) as gateway:
        with token(gateway.vault) as hsm:
            hsm.make_older()
        use_module(gateway.configuration)
        gateway.start()
        yield gateway


def crashes_at(step: int, gateway: HardwareGateway, *command: str) -> bool:
    """Whether the node was killed before the command's end. It runs again afterwards."""
    (gateway.vault / "dies").write_text(str(step))
    arguments = [binary(), "vault", *command, *gateway.asked]
    with subprocess.Popen(arguments, stdout=subprocess.DEVNULL) as asking:
        try:
            eventually(
                lambda: asking.poll() is not None or gateway.process.poll() is not None,
                within=START_SECONDS,
            )
        finally:
            asking.kill()
    if gateway.process.poll() is None:
        (gateway.vault / "dies").unlink()
        assert asking.returncode == 0
        return False
    gateway.start()
    return True


def test_a_crash_at_any_step_loses_no_key_and_leaves_none(older_gateway: HardwareGateway) -> None:
    gateway, file = older_gateway, older_gateway.configuration
    method, folder = gateway.store_card(), gateway.folder

    def is_settled() -> bool:
        [node] = json.loads(read_page(gateway.admin + "/admin/vault")[2])["nodes"]
        return not node["custody"]["has_old_keys"]

    assert not (gateway.vault / "protected-keys").exists()
    assert "sunny vault migrate" in must("vault", "status", *gateway.asked)
    told = refusal("vault", "custodians", folder / "early", "--next", "--config", file, code=64)
    assert "migrate first" in told
    # The label is listed; the key is made; the file names it. The start then destroys the old one.
    for step in (1, 2, 3):
        assert crashes_at(step, gateway, "migrate")
        eventually(is_settled)
        assert len(labels(gateway.vault)) == 1
    assert labels(gateway.vault) == [ProtectedKeys(gateway.vault).label]

    rotate, step = ("rotate", "--key", "key-encryption"), 0
    assert "--next" in refusal("vault", *rotate, *gateway.asked, code=64)
    while True:
        step += 1
        must("vault", "custodians", folder / f"shares-{step}", "--next", "--config", file)
        has_crashed = crashes_at(step, gateway, *rotate)
        eventually(is_settled)
        assert labels(gateway.vault) == [ProtectedKeys(gateway.vault).label]
        if not has_crashed:
            break
    assert step > 5
    assert gateway.charged_number(method) == cards.VISA


# One HSM for all nodes


def test_nodes_that_share_a_token_migrate_and_rotate_under_load(tmp_path: Path) -> None:
    cluster = OperatedCluster(tmp_path, "eu-1@eu", "eu-2@eu", "eu-3@eu", replicas=3)
    cluster.version_min = 1
    for name in cluster.ports:
        edit(cluster.file(name), "\ncluster:\n", "\ncluster:\n  upgrade: manual\n")
    vaults = {name: use_hsm(cluster.file(name)).parent / "vault" for name in cluster.ports}
    first, one = vaults["eu-1"], ["--config", cluster.file("eu-1")]
    make_token(first)
    must("vault", "init", *one)
    with token(first) as hsm:
        hsm.make_older()
    must("vault", "custodians", tmp_path / "old", *one)
    for name in ("eu-2", "eu-3"):
        make_token(vaults[name], shared=first)
        shutil.copy(first / "keyring", vaults[name])
        must("vault", "enroll", "--config", cluster.file(name), *shares(tmp_path / "old"))
    [older] = labels(first)

    def custodies() -> list[dict[str, Any]]:
        return [node.get("custody", {}) for node in cluster.vault("eu-1")["nodes"]]

    def takes_payments() -> bool:
        try:
            return pay(cluster.clients()[0]).status == "succeeded"
        except stripe.StripeError:
            return False

    try:
        cluster.start()
        asked = cluster.asked("eu-1")
        assert "version" in refusal("vault", "migrate", *asked, code=75)
        eventually(lambda: must("cluster", "version", "--raise", *asked))
        eventually(lambda: all(cluster.page(name)["version"] >= 11 for name in vaults))
        method = cluster.clients()[0].v1.payment_methods.create(
            {"type": "card", "card": cards.card()}
        )
        # Before the load: the end of the links' owner would lose an answer of the acquirer.
        cluster.kill("eu-3")
        eventually(takes_payments)
        shoppers = Shoppers(cluster, ["eu-1", "eu-2"], thread_count=1)
        try:
            shoppers.await_purchases(5)
            refusal("vault", "migrate", "--timeout", 0, *asked, code=75)
            eventually(lambda: [each.get("place") for each in custodies()[:2]] == ["protected"] * 2)
            assert older in labels(first), "eu-3 still needs it"

            must("vault", "custodians", tmp_path / "new", "--next", *one)
            rotate = ["rotate", "--key", "key-encryption", *asked]
            command = [binary(), "vault", *rotate, "--timeout", "60"]
            with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as rotation:
                eventually(lambda: custodies()[1]["encryption_key"]["version"] == 2)
                cluster.start_node("eu-3")
                assert "wraps the keyring on all nodes" in rotation.communicate()[0]
            before = labels(first)
            must("vault", "rotate", "--key", "hsm", *cluster.asked("eu-2"))
            shoppers.await_purchases(5)
        finally:
            shoppers.stop()
        assert shoppers.errors == []
        assert labels(first) == [ProtectedKeys(each).label for each in vaults.values()]
        assert not set(before) & set(labels(first))
        assert not any("vault unavailable" in cluster.log(name) for name in vaults)
        begin_rotation(*asked)
        eventually(lambda: cluster.vault("eu-3")["sealing_version"] == 2)
        assert pay(cluster.clients()[-1], payment_method=method.id).status == "succeeded"
    finally:
        cluster.stop()

    shutil.rmtree(first / "tokens")
    assert "needs key 2" in refusal("vault", "enroll", *one, *shares(tmp_path / "old"))
    must("vault", "enroll", *one, *shares(tmp_path / "new"))
