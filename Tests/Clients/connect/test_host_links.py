"""A link with TLS, a client certificate, a spare address and a MAC whose key is in SoftHSM2."""

import json
import os
import pty
import signal
import socket
import ssl
import subprocess
import sys
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path
from typing import Any

import psec
import pytest
import stripe
from support import cards
from support.amounts import next_amount
from support.demo import START_SECONDS, binary, read_page, run
from support.formats import SOFTHSM
from support.guarded_host import DIALECT, Authority, GuardedHost, context_of, encode
from support.memory import find_in_memory
from support.node import write_configuration
from support.vault import HardwareGateway, edit, must
from support.waiting import eventually

KEY = bytes.fromhex("0123456789ABCDEFFEDCBA9876543210")
NEXT_KEY = bytes.fromhex("2B7E151628AED2A6ABF7158809CF4F3C")
MASK = bytes.fromhex("A1B2C3D4E5F60718293A4B5C6D7E8F90")
TLS = "{authorities: hosts.crt, server_name: host.test, certificate: link.crt, key: link.key}"
# In a process of its own, as a module reads its configuration once.
READ_ATTRIBUTES = """
import pkcs11, sys
token = pkcs11.lib(sys.argv[1]).get_token(token_label="sunny")
with token.open(user_pin=open("pin").read().strip()) as session:
    for label in ("aes", "first", "first:left"):
        key = session.get_key(label=label)
        print(key[pkcs11.Attribute.SENSITIVE], key[pkcs11.Attribute.EXTRACTABLE])
"""

# psec warns of triple DES at each use.
pytestmark = pytest.mark.filterwarnings("ignore:.*TripleDES")


def check_value(key: bytes) -> str:
    return psec.des.generate_kcv(key, 3).hex().upper()


def components(key: bytes) -> list[str]:
    return [MASK.hex(" ", 2), psec.tools.xor(key, MASK).hex().upper()]


class Scene(HardwareGateway):
    """The link's own address is bound, and nothing listens there: the host has the spare one."""

    def __init__(self, folder: Path):
        (folder / "host.yaml").write_text(DIALECT)
        self.hosts, self.links = Authority(folder, "hosts"), Authority(folder, "links")
        self.links.issue("link", "first.test")
        self.genuine = context_of(self.hosts.issue("host", "host.test"), self.links)
        self.guarded = GuardedHost(self.genuine, KEY)
        self.silent = socket.socket()
        self.silent.bind(("127.0.0.1", 0))
        settings = ["dialect: host.yaml", "mac_key: first", f"tls: {TLS}"]
        settings.append(f"spare_addresses: ['{self.guarded.address}']")
        super().__init__(folder, "\n    ".join(settings))
        self.host.close()
        edit(self.configuration, self.host.address, f"127.0.0.1:{self.silent.getsockname()[1]}")
        edit(self.configuration, "echo_interval: 500ms", "echo_interval: 60s")

    def launch(self) -> None:
        """Starts the node, which is not ready while its only link is down."""
        ports = self.folder / "ports.json"
        command = [binary(), "node", "--config", self.configuration, "--ports-file", ports]
        with (self.folder / "node.log").open("a") as log:
            self.process = subprocess.Popen(command, stdout=log, stderr=log)
        eventually(ports.exists, within=START_SECONDS)
        addresses = json.loads(ports.read_text())
        self.base, self.admin = (f"http://{addresses[use]}" for use in ("http", "admin"))

    @property
    def link(self) -> dict[str, Any]:
        regions = json.loads(read_page(self.admin + "/admin/links")[2])["regions"]
        return next((link for region in regions for link in region.get("links", [])), {})

    def await_link(self, session: str, trouble: str | None = None) -> None:
        def is_so() -> bool:
            link = self.link
            return (link.get("session"), link.get("trouble")) == (session, trouble)

        eventually(is_so, what=f"a link that is {session} with the trouble {trouble}")

    def reconnect(self) -> None:
        count = len(self.guarded.clients)
        self.guarded.orders.put(None)
        eventually(lambda: len(self.guarded.clients) > count)
        self.await_link("up")

    def keys(self, *words: object) -> subprocess.CompletedProcess[str]:
        return run("links", "mac-key", *words, "other", "--config", self.configuration)

    def import_key(self, key: bytes, *words: object) -> subprocess.CompletedProcess[str]:
        files = [self.folder / f"component-{number}" for number in (1, 2)]
        for file, text in zip(files, components(key), strict=True):
            file.write_text(text + "\r\n")
        named = [word for file in files for word in ("--component", file)]
        return self.keys("import", *named, "--check-value", check_value(key), *words)

    def modules(self) -> set[int]:
        """The processes of the node's PKCS#11 module that compute MACs."""
        tasks = Path(f"/proc/{self.process.pid}/task").iterdir()
        own = [task for task in tasks if (task / "comm").read_text().strip() == "mac"]
        return {int(pid) for task in own for pid in (task / "children").read_text().split()}


@pytest.fixture(scope="module")
def scene(module_path: Path) -> Iterator[Scene]:
    scene = Scene(module_path)
    try:
        # Without its key the link does not even dial; an import brings it up.
        scene.launch()
        scene.await_link("down", "mac_unavailable")
        eventually(lambda: "the HSM has no MAC key first" in scene.log)
        assert scene.guarded.dial_count == 0
        assert scene.keys("show").returncode == 1
        done = scene.import_key(KEY)
        assert done.returncode == 0, done.stderr
        scene.await_link("up")
        yield scene
        scene.stop()
        assert scene.guarded.complaints == []
        assert cards.find_card_numbers(module_path) == []
    finally:
        scene.process.kill()
        scene.process.wait()
        scene.guarded.close()
        scene.silent.close()


def test_payments_carry_their_macs_and_leave_no_card_in_the_module(scene: Scene) -> None:
    with ThreadPoolExecutor(8) as pool:
        payments = list(pool.map(lambda _: scene.pay(), range(24)))
    assert {payment.status for payment in payments} == {"succeeded"}
    assert all(scene.guarded.types_of(payment.amount) == ["0200"] for payment in payments)
    assert scene.guarded.complaints == []
    [module] = scene.modules()
    assert find_in_memory(module, {"card": cards.VISA.encode()}) == []


def test_an_approval_with_a_wrong_mac_or_none_is_reversed(scene: Scene) -> None:
    before = scene.metric("sunny_link_wrong_macs_total")
    scene.guarded.twists = [NEXT_KEY, None]
    amounts = [next_amount(), next_amount()]

    def pay(amount: int) -> None:
        with suppress(stripe.CardError):
            assert scene.pay(amount=amount).status == "processing"
        eventually(lambda: scene.guarded.types_of(amount) == ["0200", "0420"])

    with ThreadPoolExecutor(2) as pool:
        list(pool.map(pay, amounts))
    payments = scene.client.v1.payment_intents.list({"limit": 2}).data
    assert sorted(payment.amount for payment in payments) == sorted(amounts)
    assert all(payment.amount_received == 0 for payment in payments)
    assert scene.metric("sunny_link_wrong_macs_total") == before + 2
    eventually(lambda: "wrong_mac" in scene.log and "sunny links mac-key show" in scene.log)
    scene.await_link("up")


def test_without_the_hsm_nothing_is_sent(scene: Scene) -> None:
    [module] = scene.modules()
    count, amount = len(scene.guarded.clients), next_amount()
    os.kill(module, signal.SIGKILL)
    with pytest.raises(stripe.StripeError):
        scene.pay(amount=amount)
    eventually(lambda: len(scene.guarded.clients) > count)
    scene.await_link("up")
    assert scene.pay().status == "succeeded"
    assert scene.guarded.types_of(amount) == []


def test_an_hsm_that_hangs_holds_up_neither_the_node_nor_the_payment(scene: Scene) -> None:
    eventually(lambda: scene.pay() and len(scene.modules()) == 1)
    [module] = scene.modules()
    count, amount = len(scene.guarded.clients), next_amount()
    os.kill(module, signal.SIGSTOP)
    with ThreadPoolExecutor(1) as pool:
        payment = pool.submit(scene.pay, amount=amount)
        # The node answers meanwhile: its loop does not wait for the module.
        eventually(lambda: scene.link["in_flight"] == 1)
        assert isinstance(payment.exception(), stripe.StripeError)
    eventually(lambda: len(scene.guarded.clients) > count)
    scene.await_link("up")
    # The first call after the process's end reaps it.
    eventually(lambda: scene.pay() and module not in scene.modules())
    assert scene.guarded.types_of(amount) == []


@pytest.mark.parametrize(
    "trouble",
    ["wrong_server_name", "unknown_authority", "host_certificate_expired", "certificate_refused"],
)
def test_a_trouble_of_tls_is_named_and_no_message_is_written(scene: Scene, trouble: str) -> None:
    issuer = scene.links if trouble == "unknown_authority" else scene.hosts
    name = "other.test" if trouble == "wrong_server_name" else "host.test"
    files = issuer.issue("bad", name, -1 if trouble == "host_certificate_expired" else 1)
    clients = scene.hosts if trouble == "certificate_refused" else scene.links
    scene.guarded.context = context_of(files, clients)
    count = len(scene.guarded.received)
    scene.guarded.orders.put(None)
    try:
        scene.await_link("down", trouble)
        assert len(scene.guarded.received) == count
    finally:
        scene.guarded.context = scene.genuine
    eventually(lambda: any(trouble in it and "remedy" in it for it in scene.log.splitlines()))
    scene.await_link("up")


def test_a_renewed_certificate_serves_the_next_connection(scene: Scene) -> None:
    count = len(scene.guarded.clients)
    scene.links.issue("link", "over.test", days=-1)
    scene.process.send_signal(signal.SIGHUP)
    eventually(lambda: "new link certificate rejected" in scene.log)
    scene.links.issue("link", "second.test")
    scene.process.send_signal(signal.SIGHUP)
    eventually(lambda: "link certificate reloaded" in scene.log)
    assert scene.pay().status == "succeeded" and len(scene.guarded.clients) == count
    assert 'certificate="link/other"' in read_page(scene.admin + "/metrics")[2]
    # Many hosts have no TLS 1.3.
    scene.genuine.maximum_version = ssl.TLSVersion.TLSv1_2
    scene.reconnect()
    scene.genuine.maximum_version = ssl.TLSVersion.TLSv1_3
    assert scene.guarded.clients[-1] == "second.test"
    assert scene.pay().status == "succeeded"


def test_the_hosts_own_requests_are_answered(scene: Scene) -> None:
    count, received = len(scene.guarded.clients), scene.guarded.received
    start = len(received)
    forged = ("301", NEXT_KEY)
    for code, key in [forged, *((code, KEY) for code in ("301", "201", "161", "999", "002"))]:
        request = {"t": "0800", "7": "0101000000", "11": f"000{code}", "70": code}
        scene.guarded.orders.put(encode(request, key))
    eventually(lambda: len(scene.guarded.clients) > count, what="a session after the sign-off")
    answers = [(answer["70"], answer["39"]) for answer in received[start:] if "39" in answer]
    assert answers == [("301", "00"), ("201", "00"), ("161", "40"), ("999", "40"), ("002", "00")]
    eventually(lambda: "acquirer cut over" in scene.log and "key change declined" in scene.log)
    scene.await_link("up")


def test_a_key_is_imported_once_and_only_with_its_check_value(scene: Scene) -> None:
    assert "was already" in scene.import_key(KEY).stdout
    assert "another key" in scene.import_key(NEXT_KEY).stderr
    done = scene.import_key(NEXT_KEY, "--label", "spare", "--check-value", "000000")
    assert done.returncode == 78 and check_value(MASK) in done.stderr
    assert "has no MAC key" in scene.keys("remove", "--label", "spare").stderr
    assert "still names" in scene.keys("remove", "--label", "first").stderr
    done = scene.keys("import", "--component", KEY.hex(), "--check-value", "08D7B4")
    assert done.returncode == 78 and KEY.hex() not in done.stderr


def test_the_hsm_computes_aes_cmac_and_never_gives_the_key_out(scene: Scene) -> None:
    file, component = scene.folder / "aes.yaml", scene.folder / "aes.txt"
    text = scene.configuration.read_text().replace("host.yaml", "iso1993")
    file.write_text(text.replace("mac_key: first", "mac_key: aes"))
    component.write_text(NEXT_KEY.hex())
    words = ["links", "mac-key", "import", "other", "--config", file, "--component", component]
    # A block of zeros under AES, and its CMAC, by Python's cryptography.
    assert "check value 7AD386" in must(*words, "--check-value", "7DF76B")
    assert (
        "is not for aes_cmac" in run(*words, "--check-value", "7AD386", "--label", "first").stderr
    )
    found = subprocess.run(
        [sys.executable, "-c", READ_ATTRIBUTES, SOFTHSM],
        cwd=scene.vault,
        env={"SOFTHSM2_CONF": "softhsm2.conf"},
        capture_output=True,
        text=True,
        check=True,
    )
    assert found.stdout.splitlines() == ["True False"] * 3
    edit(file, "  pkcs11:\n", "  pkcs11:\n    key: own\n")
    done = run("links", "mac-key", "remove", "other", "--config", file, "--label", "own-mac")
    assert "a key of the vault" in done.stderr


def test_custodians_type_a_new_key_and_the_link_changes_to_it(scene: Scene) -> None:
    terminal, line = pty.openpty()
    command = [binary(), "links", "mac-key", "import", "other", "--config", scene.configuration]
    command += ["--label", "second", "--check-value", check_value(NEXT_KEY)]
    with subprocess.Popen(
        command, stdin=line, stdout=line, stderr=line, start_new_session=True
    ) as process:
        os.close(line)
        shown = b""
        for number, text in enumerate([*components(NEXT_KEY), ""], 1):
            while f"component {number}".encode() not in shown:
                shown += os.read(terminal, 4096)
            os.write(terminal, text.encode() + b"\n")
    os.close(terminal)
    assert process.returncode == 0 and components(NEXT_KEY)[0].encode() not in shown
    scene.stop()
    edit(scene.configuration, "mac_key: first", "mac_key: second\n    previous_mac_key: first")
    try:
        # The host still answers under the old key.
        scene.guarded.key = NEXT_KEY
        scene.start()
        assert scene.pay().status == "succeeded"
        scene.guarded.answer_key = NEXT_KEY
        assert scene.pay().status == "succeeded"
        keys = json.loads(scene.keys("show", "-o", "json").stdout)["keys"]
        assert [key["check_value"] for key in keys] == [check_value(NEXT_KEY), check_value(KEY)]
    finally:
        scene.stop()
        edit(scene.configuration, "mac_key: second\n    previous_mac_key: first", "mac_key: first")
        scene.guarded.key = scene.guarded.answer_key = KEY
        scene.start()
    assert "is destroyed" in scene.keys("remove", "--label", "second").stdout


def test_a_live_link_without_tls_warns_and_with_a_dialect_needs_a_setting(tmp_path: Path) -> None:
    def check(*settings: str) -> subprocess.CompletedProcess[str]:
        file = write_configuration(tmp_path, link="\n    ".join(settings))
        edit(file, "mode: test", "mode: live")
        return run("config", "check", file)

    for settings in [(), ("dialect: sunny", "insecure_plaintext: true")]:
        done = check(*settings)
        assert done.returncode == 0 and "the live link other has no TLS" in done.stderr
    assert check("dialect: sunny", "tls: {}").stderr == ""
    assert "tls:" in must("config", "show", tmp_path / "node.yaml")
    for settings, words in [
        (("dialect: sunny",), "insecure_plaintext: true"),
        (("tls: {certificate: a}",), "key is missing"),
        (("tls: {authorities: node.yaml}",), "no certificate in PEM"),
        (("tls: {server_name: 'host:443'}",), "without a port"),
        (("spare_addresses: [host]",), "HOST:PORT"),
        (("mac_key: a",), "has no MAC"),
        (("dialect: iso1993", "tls: {}"), "mac-key import"),
        (("dialect: iso1993", "tls: {}", "mac_key: a"), "no HSM"),
        (("dialect: iso1993", "tls: {}", "mac_key_file: node.yaml"), "hexadecimal digits"),
    ]:
        done = check(*settings)
        assert done.returncode == 78 and words in done.stderr, (settings, done.stderr)
