"""Links over HTTPS: real TLS, the troubles of an account, and routing by what a link can do."""

import select
import socket
import socketserver
import ssl
import subprocess
import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

import pytest
import stripe
from support.cluster import pay
from support.demo import read_page
from support.links import node_log, node_with
from support.processors import ACCOUNTS, ProcessorDemo
from support.waiting import eventually

LINK = "acquirer-1"
POLICY = "routing: {strategy: ordered, rules: [{name: euro, currency: [eur], links: [acquirer-1]}]}"


@contextmanager
def started(demo: ProcessorDemo) -> Iterator[ProcessorDemo]:
    try:
        demo.start()
        yield demo
    finally:
        demo.stop()


@contextmanager
def tls_front(folder: Path, target_port: int) -> Iterator[int]:
    """Ends TLS for the name localhost, with `front.crt`, before a port of the loopback."""
    request = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=front"
    files = "-addext subjectAltName=DNS:localhost -keyout front.key -out front.crt"
    subprocess.run(
        ["openssl", *f"{request} {files}".split()], cwd=folder, check=True, capture_output=True
    )
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(folder / "front.crt", folder / "front.key")

    class Relay(socketserver.BaseRequestHandler):
        def handle(self) -> None:
            with (
                suppress(OSError),
                context.wrap_socket(self.request, server_side=True) as node,
                socket.create_connection(("127.0.0.1", target_port)) as processor,
            ):
                while True:
                    source = select.select([node, processor], [], [])[0][0]
                    if not (data := source.recv(65536)):
                        return
                    (processor if source is node else node).sendall(data)

    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), Relay) as server:
        threading.Thread(target=server.serve_forever).start()
        try:
            yield server.server_address[1]
        finally:
            server.shutdown()


def test_a_processor_needs_a_certificate_of_its_name(tmp_path: Path) -> None:
    with started(ProcessorDemo(tmp_path / "demo", "stripe")) as demo:
        processor = demo.processor("stripe")
        demo.kill_node()
        with tls_front(tmp_path, int(processor.base.rsplit(":", 1)[1])) as port:
            trust = f"\n    authority: {tmp_path}/front.crt"
            with node_with(demo, processor.base, f"https://127.0.0.1:{port}{trust}") as log:
                eventually(lambda: "not trusted: IP address mismatch" in log.read_text())
                assert "acquirer link cannot connect" in log.read_text()
                assert read_page(demo.node["admin"] + "/readyz")[0] == 503
            with node_with(demo, processor.base, f"https://localhost:{port}{trust}"):
                demo.await_all_ready()
                payments = [pay(demo.client) for _ in range(3)]
                assert [payment.status for payment in payments] == ["succeeded"] * 3
                assert demo.metric("sunny_link_connections_total") <= 3


@pytest.mark.long
@pytest.mark.parametrize("policy", [None, POLICY], ids=["plain", "policy"])
def test_a_link_without_its_credential_is_skipped(tmp_path: Path, policy: str | None) -> None:
    demo = ProcessorDemo(tmp_path / "demo", "stripe,iso8583" if policy else "stripe,adyen")
    if policy:
        (tmp_path / "policy.yaml").write_text(policy)
        demo.shape += ["--routing", tmp_path / "policy.yaml"]
    with started(demo):
        processor = demo.processor("stripe")
        demo.tell("links", "credentials", "remove", LINK)
        payment = pay(demo.client)
        assert payment.status == "succeeded" and not processor.lines(payment.amount)
        if policy:
            assert "has no credential" in demo.tell("payments", "explain", payment.id)
        else:
            demo.tell("links", "credentials", "remove", "acquirer-2")
            with pytest.raises(stripe.InvalidRequestError, match="credential"):
                demo.client.v1.setup_intents.create(
                    {"payment_method": "pm_card_visa", "confirm": True}
                )
        with pytest.raises(stripe.InvalidRequestError, match="credential") as refusal:
            pay(demo.client, currency="eur")
        assert refusal.value.http_status == 400


@pytest.mark.long
@pytest.mark.parametrize("account", ["stripe", "stripe:merchant"])
def test_a_refused_key_is_named_and_only_the_links_own_opens_its_breaker(
    tmp_path: Path, account: str
) -> None:
    with started(ProcessorDemo(tmp_path / "demo", account)) as demo:
        processor = demo.processor("stripe")
        assert "down" not in demo.tell("links", "list") and demo.metric("sunny_link_up") == 1
        processor.control("401 all")
        for _ in range(10):
            with pytest.raises(stripe.StripeError):
                pay(demo.client)
        assert "up (key_refused)" in demo.tell("links", "list")
        assert demo.metric("sunny_link_troubles_total", trouble="key_refused") >= 10
        eventually(lambda: "processor account failing" in node_log(demo))
        assert ACCOUNTS["stripe"]["api_key"] not in node_log(demo)
        is_open = demo.metric("sunny_breaker_transitions_total", to="open") > 0
        assert is_open == (account == "stripe")
        if not is_open:
            processor.control("reset")
            assert pay(demo.client).status == "succeeded"
            assert "key_refused" not in demo.tell("links", "list")
