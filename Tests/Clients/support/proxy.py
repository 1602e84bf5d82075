"""An HTTP proxy that opens tunnels to this machine, for one user."""

import base64
import select
import socket
import socketserver
import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress

CREDENTIALS = "anna:open sesame"


class Proxy(socketserver.ThreadingTCPServer):
    daemon_threads = True

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), _Handler)
        self.url = f"http://127.0.0.1:{self.server_address[1]}"
        self.credentials = CREDENTIALS
        # The `HOST:PORT` of each tunnel.
        self.opened: list[str] = []


class _Handler(socketserver.StreamRequestHandler):
    server: Proxy

    def handle(self) -> None:
        method, target, _ = self.rfile.readline().decode().split()
        headers = list(iter(lambda: self.rfile.readline().strip(), b""))
        proof = b"Proxy-Authorization: Basic " + base64.b64encode(self.server.credentials.encode())
        host, port = target.rsplit(":", 1)
        # Names that only the proxy knows.
        is_known = host == "localhost" or host == "127.0.0.1" or host.endswith(".invalid")
        if method != "CONNECT" or proof not in headers or not is_known:
            self.wfile.write(b"HTTP/1.1 407 No\r\nContent-Length: 2\r\n\r\nno")
            return
        with suppress(OSError), socket.create_connection(("127.0.0.1", int(port))) as inner:
            self.server.opened.append(target)
            self.wfile.write(b"HTTP/1.0 200 Connection established\r\n\r\n")
            while True:
                for end in select.select([self.connection, inner], [], [])[0]:
                    if not (chunk := end.recv(1 << 16)):
                        return
                    (self.connection if end is inner else inner).sendall(chunk)


@contextmanager
def running_proxy() -> Iterator[Proxy]:
    with Proxy() as proxy:
        threading.Thread(target=proxy.serve_forever, args=(0.05,)).start()
        try:
            yield proxy
        finally:
            proxy.shutdown()
