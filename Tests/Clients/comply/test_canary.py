"""Known card numbers and codes go everywhere, and are then searched for everywhere.

The frames between nodes are recorded on the wire here; the simulator's `RotationScenario` searches
them before they are encrypted.
"""

import base64
import contextlib
import functools
import re
import signal
import socket
import subprocess
import threading
import time
from pathlib import Path
from urllib.parse import urlencode

import pytest
import requests
from support import cards
from support.demo import address, binary, read_page
from support.files import without_zeros
from support.formats import token
from support.hooks import hook_server
from support.made_cluster import free_ports
from support.vault import OperatedCluster, add_https, edit
from support.waiting import eventually

pytestmark = pytest.mark.long

APPROVED, DECLINED, CODE = cards.MEMORY_PROBE, "4000000000006975", "739"


def encodings(number: str) -> dict[str, bytes]:
    text = number.encode()
    forms = cards.written(number) | {
        "reversed": text[::-1],
        "EBCDIC": number.encode("cp500"),
        "percent": "".join(f"%{byte:02x}" for byte in text).encode(),
    }
    for shift in range(3):
        forms[f"base64 from byte {shift}"] = base64.b64encode(text[shift:][:15])[:18]
    return forms


# Three digits are in any file: a code is searched with its neighbours in a form, in JSON and in the
# message to the acquirer, whose data element 48 has it behind a tag and a length.
NEEDLES = {
    **{
        f"{name} of …{n[-4:]}": form
        for n in (APPROVED, DECLINED)
        for name, form in encodings(n).items()
    },
    **{
        f"code {before}": (before + CODE).encode()
        for before in ("cvc]=", "cvc%5D=", 'cvc": "', "9203")
    },
}


def search(content: bytes) -> list[str]:
    return [name for name, needle in NEEDLES.items() if content.find(needle) >= 0]


@functools.cache
def constants() -> list[bytes]:
    """The canaries in the program's own table of test cards, each with its neighbours."""
    program = Path(binary()).read_bytes()
    found = re.finditer(f"{APPROVED}|{DECLINED}".encode(), program)
    return [program[match.start() - 20 : match.end() + 20] for match in found]


def search_file(path: Path) -> list[str]:
    content = without_zeros(path)
    for constant in constants():
        content = content.replace(constant, b"")
    return [f"{path}: {name}" for name in search(content)]


def dump(pid: int, folder: Path) -> Path:
    done = subprocess.run(
        ["gcore", "-o", folder / "core", str(pid)], capture_output=True, check=False
    )
    if b"not permitted" in done.stderr:
        pytest.skip("this system does not let a test dump another process")
    assert done.returncode == 0, done.stderr
    core = folder / f"core.{pid}"
    core.write_bytes(without_zeros(core))
    return core


class Tap:
    """Relays the connections to a port, and records each direction."""

    def __init__(self, port: int, target: int):
        self.streams: list[bytearray] = []
        self.listener = socket.create_server(("127.0.0.1", port))
        threading.Thread(target=self._accept, args=[target], daemon=True).start()

    def _accept(self, target: int) -> None:
        while self.listener.fileno() >= 0:
            with contextlib.suppress(OSError):
                near = self.listener.accept()[0]
                with contextlib.ExitStack() as failed:
                    failed.callback(near.close)
                    far = socket.create_connection(("127.0.0.1", target))
                    failed.pop_all()
                for ends in ((near, far), (far, near)):
                    threading.Thread(target=self._relay, args=ends, daemon=True).start()

    def _relay(self, source: socket.socket, sink: socket.socket) -> None:
        self.streams.append(recorded := bytearray())
        with contextlib.suppress(OSError):
            sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while data := source.recv(1 << 16):
                recorded += data
                sink.sendall(data)
        with contextlib.suppress(OSError):
            sink.shutdown(socket.SHUT_RDWR)
        source.close()


class WatchedCluster(OperatedCluster):
    node_options = ("--log-level", "trace")

    def __init__(self, folder: Path):
        super().__init__(folder, "eu-1@eu", "eu-2@eu", "eu-3@eu", options=["--production"])
        self.answers: list[bytes] = []
        self.taps = []
        self.secure_url = add_https(self, "eu-1")
        # Its connections stay open, with their buffers.
        self.session = requests.Session()
        for name, port in zip(self.ports, free_ports(3), strict=True):
            self.taps.append(Tap(self.ports[name][0], port))
            file = self.file(name)
            edit(file, "\nlisten:\n", f"\nlisten:\n  cluster: 127.0.0.1:{port}\n")
            edit(file, "allow_private_addresses: false", "allow_private_addresses: true")
            # The search has to see the payments of /admin/payments.
            edit(file, "signed_reads: true", "signed_reads: false")
            edit(file, "    mode: test\n", "    mode: test\n    answer_timeout: 2s\n")

    def pay(self, name: str, number: str, **changes: object) -> int:
        card = "payment_method_data[card]"
        form = {
            "amount": 900,
            "currency": "usd",
            "confirm": "true",
            "payment_method_data[type]": "card",
        }
        form |= cards.flat_card(number, card) | {f"{card}[cvc]": CODE} | changes
        base = self.secure_url if name == "eu-1" else address(self.node_called(name)["http"])
        trusted = str(self.shop / "eu-1/https.crt")
        answer = self.session.post(
            base + "/v1/payment_intents", form, auth=(self.key, ""), verify=trusted, timeout=30
        )
        self.answers.append(str(answer.headers).encode() + answer.content)
        return answer.status_code

    def store_by_http2(self) -> None:
        form = urlencode({"type": "card", **cards.flat_card(APPROVED, "card"), "card[cvc]": CODE})
        curl = ["curl", "-s", "--http2", "--cacert", self.shop / "eu-1/https.crt", "-d", form]
        curl += ["-u", f"{self.key}:", "-w", "%{http_version} %{http_code}"]
        answer = subprocess.check_output(
            [*curl, self.secure_url + "/v1/payment_methods"], timeout=30
        )
        assert answer.endswith(b"2 200")
        self.answers.append(answer)

    def use_cards(self) -> None:
        for name in self.names:
            assert self.pay(name, APPROVED, description="a known text") == 200
            assert self.pay(name, DECLINED) == 402
            assert self.pay(name, APPROVED, currency="none") == 400


def test_no_card_is_found_anywhere(tmp_path: Path) -> None:
    cluster = WatchedCluster(tmp_path)
    with hook_server() as hooks:
        try:
            cluster.start()
            endpoints = cluster.clients()[0].v1.webhook_endpoints
            endpoints.create({"url": hooks.url, "enabled_events": ["*"]})
            # Early: the TLS library holds a copy until seconds after such a connection has closed.
            cluster.store_by_http2()
            closed = time.monotonic()
            cluster.use_cards()
            with socket.create_connection(("127.0.0.1", cluster.control)) as control:
                control.sendall(b"silence authorization count 1\n")
                assert control.recv(100).startswith(b"ok")
            assert cluster.pay("eu-1", APPROVED) == 402
            # The rotation opens every card, and compacts the log: a new disk needs a snapshot.
            rotate = [binary(), "vault", "rotate", *cluster.asked("eu-1")]
            subprocess.run(rotate, check=True, capture_output=True, timeout=120)
            cluster.lose_disk("eu-3")
            cluster.start_node("eu-3")
            cluster.await_all_ready()
            cluster.await_replicas(3)
            cluster.use_cards()
            answered = time.monotonic()
            eventually(lambda: len(hooks.received) > 20)
            pages = [
                read_page(address(node["admin"]) + path)[2].encode()
                for node in cluster.nodes
                for path in ("/metrics", "/admin/payments", "/admin/vault", "/admin/audit")
            ]
            eventually(lambda: time.monotonic() > max(answered + 1, closed + 10))
            for process in cluster.processes.values():
                process.send_signal(signal.SIGSTOP)
            cores = [dump(process.pid, tmp_path) for process in cluster.processes.values()]
        finally:
            cluster.session.close()
            cluster.kill(*cluster.names)
            cluster.acquirer.kill()
            cluster.acquirer.wait()
            for tap in cluster.taps:
                tap.listener.close()
    with token(cluster.shop / "eu-3/vault") as hsm:
        rows = hsm.rows(cluster.shop / "eu-3/data")
    assert any(row.slot >> 32 for row in rows), "a snapshot was installed"
    # Each with something that it has to contain: an empty capture would prove nothing.
    captures = {
        "frames": ([bytes(s) for tap in cluster.taps for s in tap.streams], b"sunny-xwing/1"),
        "answers": (cluster.answers, b"card_declined"),
        "webhooks": ([body for _, body in hooks.received], b"a known text"),
        "pages": (pages, b"sunny_vault_up 1"),
        "opened rows": ([row.plain for row in rows], b"a known text"),
    }
    for kind, (contents, known) in captures.items():
        assert any(known in content for content in contents), kind
        assert [name for content in contents for name in search(content)] == [], kind
    assert all(b"a known text" in core.read_bytes() for core in cores)
    assert [
        hit for path in tmp_path.rglob("*") if path.is_file() for hit in search_file(path)
    ] == []


@pytest.mark.parametrize("name", NEEDLES)
def test_a_leak_is_found_in_each_encoding(tmp_path: Path, name: str) -> None:
    # Across two pieces, among zeros.
    (tmp_path / "leak").write_bytes(bytes((1 << 17) - 3) + NEEDLES[name] + bytes(1 << 17))
    assert f"{tmp_path / 'leak'}: {name}" in search_file(tmp_path / "leak")


def test_a_leak_is_found_at_each_place_in_base64() -> None:
    for shift in range(3):
        assert search(base64.b64encode(b"x" * shift + APPROVED.encode() + b"\xff\xff"))


def test_a_leak_is_found_in_a_frame_and_in_a_process(tmp_path: Path) -> None:
    [port] = free_ports(1)
    with socket.create_server(("127.0.0.1", 0)) as server:
        tap = Tap(port, server.getsockname()[1])
        with tap.listener, socket.create_connection(("127.0.0.1", port)) as stream:
            stream.sendall(APPROVED.encode())
            eventually(lambda: any(search(bytes(recorded)) for recorded in tap.streams))
    with subprocess.Popen(["cat"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0) as cat:
        cat.stdin.write(APPROVED.encode())
        cat.stdout.read(1)
        assert search_file(dump(cat.pid, tmp_path))
