"""Commands reach a cluster over HTTPS and through any node, and explain a wrong address."""

import json
import socket
import ssl
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import UTC, datetime, timedelta
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from support.amounts import next_amount
from support.cluster import Cluster
from support.demo import Demo, run
from support.money import Merchant, operate
from support.site import must, refused


@pytest.fixture(autouse=True)
def plain_environment(monkeypatch: pytest.MonkeyPatch) -> None:
    for name in ["CURL_CA_BUNDLE", "SSL_CERT_FILE", "SUNNY_API_KEY"]:
        monkeypatch.delenv(name, raising=False)


@pytest.fixture
def dead() -> Iterator[str]:
    """An address that refuses connections: its port is bound, and does not listen."""
    with socket.socket() as held:
        held.bind(("127.0.0.1", 0))
        yield f"127.0.0.1:{held.getsockname()[1]}"


@contextmanager
def front(node: str | None = None, tls: Path | None = None) -> Iterator[tuple[str, list[str]]]:
    """A server that lets `node` act on each request, and then closes without an answer. Yields
    its address and the methods of the requests."""
    methods: list[str] = []

    class Handler(BaseHTTPRequestHandler):
        def lose(self) -> None:
            methods.append(self.command)
            body = self.rfile.read(int(self.headers["Content-Length"]))
            if node is None:
                return
            lines = [self.requestline, *(f"{k}: {v}" for k, v in self.headers.items()), "", ""]
            with socket.create_connection(("127.0.0.1", int(node.split(":")[-1]))) as link:
                link.sendall("\r\n".join(lines).encode() + body)
                link.recv(1)

        do_GET = do_POST = do_DELETE = lose

    with HTTPServer(("127.0.0.1", 0), Handler) as server:
        if tls:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(tls)
            server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        try:
            yield f"127.0.0.1:{server.server_port}", methods
        finally:
            server.shutdown()


def certificate(path: Path, name: str, first_day: int) -> Path:
    """Self-signed, with its key, and valid for two days from so many days after today."""
    key = ec.generate_private_key(ec.SECP256R1())
    subject = x509.Name.from_rfc4514_string(f"CN={name}")
    start = datetime.now(UTC) + timedelta(days=first_day)
    made = (
        x509.CertificateBuilder(subject, subject, key.public_key(), 1)
        .not_valid_before(start)
        .not_valid_after(start + timedelta(days=2))
        .add_extension(x509.SubjectAlternativeName([x509.DNSName(name)]), critical=False)
        .sign(key, hashes.SHA256())
    )
    pem = serialization.Encoding.PEM
    secret = key.private_bytes(pem, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
    path.write_bytes(made.public_bytes(pem) + secret)
    return path


def test_commands_work_over_https(demo: Demo, monkeypatch: pytest.MonkeyPatch) -> None:
    authority, amount = demo.folder / "authority" / "authority.crt", next_amount()
    at = ["--api", demo.node["https"], "--key", Merchant(demo).key]
    assert "unknown authority" in refused(78, "payments", "list", *at)
    assert "cannot be read" in refused(78, "payments", "list", *at, "--authority", "absent.crt")
    paid = must("pay", "--amount", amount, *at, "--authority", authority)
    for name in ["SSL_CERT_FILE", "CURL_CA_BUNDLE"]:
        with monkeypatch.context() as patch:
            patch.setenv(name, str(authority))
            assert [one["id"] for one in must("payments", "list", *at)] == [paid["payment"]]
    report = ["reports", "run", "balance_change_from_activity.itemized.3", "--from", "2020-01-01"]
    assert f"{amount / 100:.2f}" in refused(0, *report, *at, "--authority", authority)


@pytest.mark.parametrize(
    ("name", "first_day", "cause"),
    [
        ("localhost", -5, "certificate expired on"),
        ("localhost", 5, "is not valid before"),
        ("shop.example", -1, "is not for localhost, but for shop.example"),
    ],
)
def test_a_wrong_certificate_gets_no_key(
    tmp_path: Path, name: str, first_day: int, cause: str
) -> None:
    file = certificate(tmp_path / "server.pem", name, first_day)
    with front(tls=file) as (address, methods):
        at = ["--api", address.replace("127.0.0.1", "https://localhost"), "--authority", file]
        assert cause in refused(78, "payments", "list", "--key", "sk_test_a", *at)
    assert methods == []


def test_a_wrong_address_gets_its_cause(demo: Demo, dead: str) -> None:
    http, https, admin = demo.node["http"], demo.node["https"], demo.node["admin"]
    for code, api, cause in [
        (69, dead, "no node answers"),
        (64, admin, "admin or monitoring port"),
        (69, https.replace("https", "http"), "needs https://"),
        (69, http.replace("http", "https"), "TLS"),
        (64, "pay.example", "write --api https://pay.example"),
        (64, f"{http}/v1", "without a path"),
        (64, f"{http},", "takes a host"),
    ]:
        assert cause in refused(code, "payments", "list", "--key", demo.key, "--api", api)
    for code, asked, cause in [
        (69, dead, "ssh -fN -L"),
        (78, http, "API port, and not its admin port"),
        (69, https.removeprefix("https://"), "listen.admin"),
        (64, https, "has no HTTPS"),
    ]:
        assert cause in refused(code, "cluster", "status", "--admin", asked)
    with front() as (address, _):
        assert "PROXY" in refused(69, "payments", "list", "--key", demo.key, "--api", address)


def test_a_wrong_key_gets_its_cause(demo: Demo, monkeypatch: pytest.MonkeyPatch) -> None:
    at = ["--api", demo.base, "--key"]
    assert "give a test key" in refused(64, "pay", "--amount", 500, *at, "sk_live_a")
    assert "give a test key" in refused(64, "trigger", "customer.created", *at, "sk_live_a")
    assert "line break" in refused(64, "payments", "list", *at, demo.key + "\n")
    assert "of this cluster" in refused(78, "payments", "list", *at, "sk_test_a")
    monkeypatch.setenv("SUNNY_API_KEY", "sk_test_a")
    assert "not $SUNNY_API_KEY" in refused(0, "payments", "list", "--dir", demo.folder)


def test_a_lost_answer_is_repeated_only_with_a_key(demo: Demo, dead: str) -> None:
    shop = Merchant(demo)
    with front(demo.base) as (losing, methods):
        at = ["--api", f"{dead},{losing},{demo.base}", "--key", shop.key]
        paid = must("pay", "--amount", next_amount(), *at)
        assert [one.id for one in shop.v1.payment_intents.list()] == [paid["payment"]]
        assert "may have taken effect" in refused(69, "rules", "remove", "rule_1", *at)
    assert methods == ["POST", "DELETE"]


def test_an_operators_change_is_sent_once(demo: Demo, dead: str) -> None:
    admin, signed = demo.node["admin"], ["--operator", demo.folder / "operator"]
    made = must("merchants", "create", "--name", "Far", "--admin", f"{dead},{admin}", *signed)
    assert made["merchant"]["name"] == "Far"
    with front() as (losing, methods):
        both = ["--admin", f"{losing},{admin}"]
        assert must("cluster", "status", *both)
        assert "may have been made" in refused(69, "merchants", "create", "--name", "Far", *both)
    assert methods == ["GET", "POST"]


def test_a_repeated_refund_refunds_once(demo: Demo) -> None:
    shop, amount = Merchant(demo), next_amount()
    payment, at = shop.pay(amount), ["--api", demo.base, "--key", shop.key]
    part = ["refund", payment.id, "--amount", 10]
    with front(demo.base) as (losing, _):
        assert "safe to repeat" in refused(69, *part, "--api", losing, "--key", shop.key)
    first = must(*part, *at)
    assert (first["amount"], first["replayed"]) == (10, True)
    assert "new --idempotency-key" in refused(64, *part, "--reason", "duplicate", *at)
    second = must(*part, "--idempotency-key", "second", "--reason", "duplicate", *at)
    assert not second["replayed"]
    assert must("refund", payment.latest_charge, *at)["amount"] == amount - 20
    refunds = [(one.amount, one.reason) for one in shop.v1.refunds.list()]
    assert refunds == [(amount - 20, None), (10, "duplicate"), (10, None)]
    assert "pi_…" in refused(64, "refund", "cus_1", *at)
    assert "needs a live key" in refused(64, "refund", payment.id, "--dir", demo.folder)


def test_a_script_reads_the_demos_merchant_and_keys(demo: Demo) -> None:
    row = operate(demo, "demo", "status")[0]
    assert row["merchant"] == demo.client.v1.accounts.retrieve_current().id
    assert row["api_key"] == demo.key
    assert row["publishable_key"] == demo.description["publishable_key"]


@pytest.mark.long
def test_commands_outlive_the_first_node(tmp_path: Path) -> None:
    cluster = Cluster(tmp_path)
    try:
        cluster.start().kill("eu-1")
        assert operate(cluster, "pay", "--amount", next_amount())["status"] == "succeeded"
        status = run("cluster", "status", "--dir", cluster.folder, "-o", "json")
        assert json.loads(status.stdout)["node"] == "us-1"
    finally:
        cluster.stop()
