"""A simulated processor behind TLS."""

import select
import socket
import socketserver
import ssl
import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from urllib.parse import urlsplit

from support.processors import Processor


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
