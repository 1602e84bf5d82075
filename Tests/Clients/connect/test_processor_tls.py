"""A node reaches processors over TLS, and only under a certificate of the dialled name."""

import select
import socket
import socketserver
import ssl
import subprocess
import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from urllib.parse import urlsplit

from support.cluster import pay
from support.demo import binary
from support.processors import Processor, ProcessorDemo
from support.waiting import eventually


@contextmanager
def behind_tls(
    processor: Processor, host: str, certificate: Path, client: Path | None = None
) -> Iterator[str]:
    """The URL of a proxy that ends TLS before the processor. It demands `client`, a certificate."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate / "node.crt", certificate / "node.key")
    if client:
        context.verify_mode = ssl.CERT_REQUIRED
        context.load_verify_locations(client)
    url = urlsplit(processor.base)

    class Relay(socketserver.BaseRequestHandler):
        def handle(self) -> None:
            with (
                suppress(OSError),
                context.wrap_socket(self.request, server_side=True) as outer,
                socket.create_connection((url.hostname, url.port or 0)) as inner,
            ):
                # Without this a ticket or an alert would block the next read.
                outer.setblocking(False)
                while True:
                    for end in select.select([outer, inner], [], [])[0]:
                        with suppress(ssl.SSLWantReadError):
                            if not (chunk := end.recv(1 << 16)):
                                return
                            (inner if end is outer else outer).sendall(chunk)

    with socketserver.ThreadingTCPServer((host, 0), Relay) as server:
        server.daemon_threads = True
        threading.Thread(target=server.serve_forever, args=(0.05,)).start()
        try:
            yield f"https://{host}:{server.server_address[1]}"
        finally:
            server.shutdown()


def test_a_certificate_of_another_name_gets_no_call(tmp_path: Path) -> None:
    demo = ProcessorDemo(tmp_path / "demo", "stripe,adyen,iso8583").start()
    impostor, genuine = demo.processors
    name, certificate = demo.node["id"], demo.folder / "https"
    file, log = demo.folder / f"{name}.yaml", tmp_path / "node.log"
    try:
        demo.kill_node()
        before = impostor.traffic()
        # The demo's certificate names only 127.0.0.1 and localhost.
        with (
            behind_tls(impostor, "127.0.0.2", certificate) as wrong,
            behind_tls(genuine, "127.0.0.1", certificate) as right,
            log.open("w") as output,
        ):
            text, authority = file.read_text(), "\n    authority: authority/authority.crt"
            text = text.replace(impostor.base, wrong + authority)
            file.write_text(text.replace(genuine.base, right + authority))
            node = subprocess.Popen([binary(), "node", "--config", file], stderr=output)
            try:
                demo.await_ready()
                eventually(lambda: "IP address mismatch" in log.read_text(), what="the reason")
                eventually(lambda: demo.metric("sunny_link_up", link=genuine.id), what="the link")
                amount = pay(demo.client).amount
                eventually(lambda: genuine.story(amount) == [("hold", amount), ("capture", amount)])
            finally:
                node.kill()
                node.wait()
        assert impostor.traffic() == before
    finally:
        demo.stop()
