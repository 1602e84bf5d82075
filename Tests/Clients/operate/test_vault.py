"""One node with SoftHSM2: its setup, its formats, and the ways in which an HSM fails."""

import json
import os
import shutil
import time
from collections.abc import Callable, Iterator
from pathlib import Path

import pkcs11
import pytest
from support import cards
from support.demo import read_page, run
from support.formats import METHOD_KIND, Keyring, token
from support.node import write_configuration
from support.vault import (
    HardwareGateway,
    edit,
    hardware_gateway,
    initialized,
    must,
    refusal,
    setting,
    use_hsm,
)
from support.waiting import eventually

MERCHANT = "acct_00000000000shop01"
DAY = 86_400


# Setup


def take_token_of_twin(file: Path) -> None:
    """Another cluster with the same name."""
    other = initialized(file.parent / "twin").parent / "vault"
    shutil.rmtree(file.parent / "vault/tokens")
    shutil.copytree(other / "tokens", file.parent / "vault/tokens")
    shutil.copy(other / "pin", file.parent / "vault")


def take_keyring_of_twin(file: Path) -> None:
    shutil.copy(initialized(file.parent / "twin").parent / "vault/keyring", file.parent / "vault")


def with_setting(line: str) -> Callable[[Path], None]:
    return lambda file: setting(file, line)


MISTAKES: list[tuple[Callable[[Path], object], str]] = [
    (lambda file: (file.parent / "vault/pin").chmod(0o640), "chmod 600"),
    (lambda file: (file.parent / "vault/pin").write_text("\n"), "expected one line"),
    (lambda file: edit(file, "name: clients", "name: other"), 'jurisdiction: "clients/eu"'),
    (lambda file: edit(file, "jurisdiction: eu", "jurisdiction: us"), "another cluster"),
    (take_token_of_twin, "the token has no key sunny-"),
    (take_keyring_of_twin, "of different clusters"),
    (lambda file: (file.parent / "vault/protected-keys").unlink(), "no key-encryption key"),
    (lambda file: (file.parent / "vault/protected-keys").write_bytes(b""), "remove the file"),
    (with_setting("probe_interval: 1ms"), "100ms to 60s"),
    (with_setting("key: sunny-eu-2-0123456789ab"), "not that of a node's own key"),
    (with_setting("module: node.yaml"), "no PKCS#11 library"),
    (with_setting(f"module: {next(Path('/usr/lib').glob('*/libuv.so.1'))}"), "C_GetFunctionList"),
    (with_setting("pin_variable: NO_SUCH_PIN"), "$NO_SUCH_PIN: it is not set"),
    (with_setting("pin: 1234"), "unknown key vault.pkcs11.pin"),
    (lambda file: edit(file, "vault:\n", "vault:\n  software: {key_file: k}\n"), "--key-file"),
    (lambda file: (file.parent / "vault/keyring").unlink(), "from another node"),
    (lambda file: (file.parent / "vault/keyring").write_bytes(b"sunnykr1"), "damaged"),
]


@pytest.mark.parametrize(("mistake", "told"), MISTAKES, ids=[told for _, told in MISTAKES])
def test_a_mistake_is_refused_at_the_start(
    tmp_path: Path, mistake: Callable[[Path], object], told: str
) -> None:
    file = initialized(tmp_path)
    mistake(file)
    assert told in refusal("node", "--config", file)


def test_keys_are_made_before_the_start_and_once(tmp_path: Path) -> None:
    file = use_hsm(write_configuration(tmp_path))
    assert "sunny vault init" in refusal("node", "--config", file)
    must("vault", "init", "--config", file)
    assert "nothing is overwritten" in refusal("vault", "init", "--config", file, code=64)


def test_five_wrong_pins_lock_the_vault_over_restarts(tmp_path: Path) -> None:
    file, pin = initialized(tmp_path), tmp_path / "vault/pin"
    right = pin.read_text()
    for left in (4, 3, 2, 1, 0):
        pin.write_text(f"a wrong one, {left}")
        assert f"lock-out: {left}" in refusal("node", "--config", file)
        if left == 4:
            assert "lock-out: 4" in refusal("node", "--config", file), "a restart tries no more"
    # As an editor of Windows saves it.
    pin.write_text(right, encoding="utf-8-sig", newline="\r\n")
    assert "sunny vault unlock" in refusal("node", "--config", file)
    must("vault", "unlock", "--config", file)
    must("vault", "custodians", tmp_path / "shares", "--config", file)


def test_the_pin_may_come_from_the_environment(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    file = use_hsm(write_configuration(tmp_path))
    setting(file, "pin_variable: TOKEN_PIN")
    monkeypatch.setenv("TOKEN_PIN", "of the environment")
    must("vault", "init", "--config", file)
    assert not (tmp_path / "vault/pin").exists()
    monkeypatch.setenv("TOKEN_PIN", "another one")
    assert "rejected the PIN" in refusal("node", "--config", file)


def test_three_custodians_bring_the_key_to_a_new_hsm(tmp_path: Path) -> None:
    with hardware_gateway(tmp_path) as gateway:
        method, file = gateway.store_card(), gateway.configuration
        gateway.stop()
        for folder in ("a", "b"):
            must("vault", "custodians", tmp_path / folder, "--config", file)
        shutil.rmtree(gateway.vault / "tokens")

        def enroll(*shares: str) -> list[object]:
            paths = [tmp_path / share[0] / f"share-{share[1]}.txt" for share in shares]
            return ["vault", "enroll", "--config", file, *(f"--share={path}" for path in paths)]

        assert "2 of 3" in refusal(*enroll("a1", "a2"), code=64)
        assert "given twice" in refusal(*enroll("a1", "a2", "a1"), code=64)
        assert "another set" in refusal(*enroll("a1", "a2", "b3"), code=64)
        edit(tmp_path / "a/share-3.txt", "\n0103", "\n0104")
        assert "share-3.txt: this is no share" in refusal(*enroll("a1", "a2", "a3"))
        typed = tmp_path / "a/share-5.txt"
        typed.write_text(typed.read_text().upper(), encoding="utf-16", newline="\r\n")
        must(*enroll("a5", "a2", "a4"))
        gateway.start()
        assert gateway.charged_number(method) == cards.VISA


# Formats, and the life of a key


def test_python_pkcs11_opens_our_cards_and_we_open_its(tmp_path: Path) -> None:
    with hardware_gateway(tmp_path) as gateway:
        method, other = gateway.store_card(), gateway.store_card()
        gateway.stop()
        with token(gateway.vault) as hsm:
            with pytest.raises(pkcs11.AttributeSensitive):
                hsm.hsm_key[pkcs11.Attribute.VALUE]
            assert hsm.hsm_key[pkcs11.Attribute.NEVER_EXTRACTABLE]
            assert hsm.hsm_key[pkcs11.Attribute.LOCAL]
            old, new, context = hsm.data_keys()[1], os.urandom(32), (MERCHANT, method, "eu")
            rows = {f"pm_{r.id}": r for r in hsm.rows(gateway.data) if r.kind == METHOD_KIND}
            assert hsm.open_card(hsm.card_in(rows[method], old), old, context) == cards.VISA
            Keyring(gateway.vault).put(2, hsm.wrap(new), time.time())
            card = hsm.seal_card(cards.MASTERCARD, new, context)
            for row in rows.values():
                row.plain = row.plain.replace(hsm.card_in(row, old), card)
                hsm.store(gateway.data, row, new)
        gateway.start()
        assert gateway.charged_number(method) == cards.MASTERCARD
        # The same bytes in another row reach no acquirer.
        assert gateway.decline(payment_method=other, amount=777).code == "processing_error"
        assert gateway.host.of_amount(777) == []


@pytest.mark.long
def test_a_key_is_replaced_after_30_days_and_destroyed_with_its_backups(tmp_path: Path) -> None:
    with hardware_gateway(tmp_path) as gateway:
        method = gateway.store_card()
        gateway.stop()
        shutil.copytree(gateway.data, tmp_path / "backup")
        wrapped = Keyring(gateway.vault).versions[1][0]
        Keyring(gateway.vault).put(1, wrapped, time.time() - 30 * DAY)
        gateway.start()
        eventually(lambda: "key retired version=1" in gateway.log, within=60)
        page = json.loads(must("vault", "status", *gateway.asked, "--output", "json"))
        assert [
            (key["use"], key["version"], key["age_days"], key["state"]) for key in page["keys"]
        ] == [
            ("key-encryption", 1, 0, "active"),
            ("fingerprint", 1, 0, "active"),
            ("data", 1, 30, "retired"),
            ("data", 2, 0, "active"),
        ]
        gateway.stop()
        with token(gateway.vault) as hsm:
            assert {row.version for row in hsm.rows(tmp_path / "backup")} == {1}
        Keyring(gateway.vault).put(1, wrapped, time.time() - 65 * DAY, time.time() - 35 * DAY)
        gateway.start()
        eventually(lambda: "key destroyed version=1" in gateway.log)
        gateway.restart()
        assert gateway.charged_number(method) == cards.VISA
        gateway.stop()
        with token(gateway.vault) as hsm:
            assert {row.version for row in hsm.rows(tmp_path / "backup")} == {0}
        edit(gateway.configuration, "data_directory: data", "data_directory: backup")
        assert "key 1, which was destroyed" in refusal("node", "--config", gateway.configuration)


# Failures


@pytest.fixture(scope="module")
def gateway(module_path: Path) -> Iterator[HardwareGateway]:
    with hardware_gateway(module_path, is_faulty=True) as gateway:
        yield gateway


def break_hsm(vault: Path, fault: str) -> Callable[[], object]:
    """Returns the remedy."""
    if fault == "is unplugged":
        away = (vault / "tokens").rename(vault / "away")
        return lambda: away.rename(vault / "tokens")
    if fault == "has another PIN":
        right = (vault / "pin").read_text()
        (vault / "pin").write_text("a wrong one")
        mend = break_hsm(vault, "crashes")
        return lambda: (mend(), (vault / "pin").write_text(right))
    (vault / fault).touch()
    return (vault / fault).unlink


@pytest.mark.parametrize(
    ("fault", "reason"),
    [
        ("is unplugged", "C_Initialize"),
        ("crashes", "crashed"),
        ("hangs", "does not answer"),
        ("fails", "C_DecryptInit returned 0x30"),
        ("has another PIN", "lock-out: 4"),
    ],
)
def test_cards_fail_closed_and_the_rest_goes_on(
    gateway: HardwareGateway, fault: str, reason: str
) -> None:
    method, held = gateway.store_card(), gateway.pay(capture_method="manual")
    mend = break_hsm(gateway.vault, fault)
    try:
        eventually(lambda: reason in read_page(gateway.admin + "/readyz")[2])
        eventually(lambda: reason in gateway.log.split("vault unavailable")[-1])
        assert "sunny_vault_up 0" in read_page(gateway.admin + "/metrics")[2]
        assert run("vault", "status", *gateway.asked).returncode == 1
        stored = {"payment_method": method, "confirm": "true"}
        requests = {
            "/v1/payment_methods": {"type": "card", **cards.flat_card()},
            "/v1/payment_intents": {"amount": 500, "currency": "usd", **stored},
            "/v1/setup_intents": stored,
        }
        for path, form in requests.items():
            answer = gateway.send("POST", path, form, idempotency_key=fault + path)
            assert (answer.status, answer.error["code"]) == (503, "vault_unavailable")
            assert answer.headers["stripe-should-retry"] == "true"
        # A new card fails before any shard is asked, and its customer counts all the same.
        before = failed_payments(gateway)
        new = {"amount": 500, "currency": "usd", "source": "tok_visa"}
        assert gateway.send("POST", "/v1/charges", new).status == 503
        assert failed_payments(gateway) > before
        api = gateway.client.v1
        assert api.payment_intents.capture(held.id).status == "succeeded"
        assert api.refunds.create({"payment_intent": held.id}).status == "succeeded"
    finally:
        mend()
    eventually(lambda: read_page(gateway.admin + "/readyz")[0] == 200)
    for path, form in requests.items():
        assert gateway.send("POST", path, form, idempotency_key=fault + path).status == 200


def test_a_probe_is_one_decryption(gateway: HardwareGateway) -> None:
    calls = gateway.vault / "calls"
    calls.touch()
    try:
        eventually(lambda: calls.read_text().count("C_DecryptInit") >= 5)
        assert set(calls.read_text().split()) == {"C_DecryptInit"}
    finally:
        calls.unlink()


def test_an_hsm_that_logs_in_slowly_comes_back(gateway: HardwareGateway) -> None:
    hasten, mend = break_hsm(gateway.vault, "logs in slowly"), break_hsm(gateway.vault, "fails")
    try:
        eventually(lambda: read_page(gateway.admin + "/readyz")[0] == 503)
        mend()
        eventually(lambda: read_page(gateway.admin + "/readyz")[0] == 200)
    finally:
        hasten()


def failed_payments(gateway: HardwareGateway) -> int:
    series = 'sunny_payments_total{mode="test",outcome="failed"} '
    return int(read_page(gateway.admin + "/metrics")[2].split(series)[1].split()[0])
