"""Three nodes with a route each to the acquirer, which a test can take away."""

import ctypes
import select
import socket
import struct
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from typing import Any

import stripe

from support.amounts import next_amount
from support.site import Site, SiteCluster, must
from support.waiting import eventually

ZONES = ("eu-1@eu/a", "eu-2@eu/b", "eu-3@eu/c")
# Connections are refused; packets vanish; a tunnel accepts connections, and carries nothing.
LOSSES = ("refused", "vanishing", "stalled")
SO_ATTACH_FILTER = 26
# A socket filter of one instruction: return 0.
DROP_ALL = ctypes.create_string_buffer(struct.pack("HBBI", 6, 0, 0, 0))


class Route:
    """A relay to a port of the loopback."""

    def __init__(self, target: int):
        self._target = target
        self._listener = socket.create_server(("127.0.0.1", 0))
        self.address = f"127.0.0.1:{self._listener.getsockname()[1]}"
        self._other_ends: dict[socket.socket, socket.socket] = {}
        self._carries = True
        self._thread = threading.Thread(target=self._relay, daemon=True)
        self._thread.start()

    def lose(self, how: str = "refused") -> None:
        self._carries = False
        self._thread.join()
        for end in (self._listener, *self._other_ends):
            if how == "refused":
                end.close()
            elif how == "vanishing":
                program = struct.pack("HP", 1, ctypes.addressof(DROP_ALL))
                end.setsockopt(socket.SOL_SOCKET, SO_ATTACH_FILTER, program)

    def _relay(self) -> None:
        while self._carries:
            for end in select.select([self._listener, *self._other_ends], [], [], 0.02)[0]:
                if end is self._listener:
                    with suppress(OSError):
                        near = end.accept()[0]
                        far = socket.create_connection(("127.0.0.1", self._target))
                        self._other_ends |= {near: far, far: near}
                elif end in self._other_ends:
                    self._carry(end, self._other_ends[end])

    def _carry(self, source: socket.socket, sink: socket.socket) -> None:
        with suppress(OSError):
            if data := source.recv(1 << 16):
                sink.sendall(data)
                return
        for end in (source, sink):
            del self._other_ends[end]
            end.close()


def link_owner(cluster: SiteCluster) -> str:
    [region] = must("links", "list", *cluster.asked)["regions"]
    return str(region.get("owner", ""))


def outage(site: Site, how: str) -> float:
    """The seconds from the owner's loss of its route until a new payment has succeeded. The link
    has its default timeouts, and two customers come each second."""
    cluster = SiteCluster(site, *ZONES)
    routes = {name: Route(site.port) for name in cluster.ports}
    for file, route in zip(cluster.files, routes.values(), strict=True):
        link = {"name": "acquirer", "mode": "test", "address": route.address}
        cluster.configure(file, links=[link], banks=None, backup=None)
    clients = cluster.start().clients()
    successes: list[float] = []
    has_succeeded = threading.Event()

    def pay(client: stripe.StripeClient, amount: int) -> None:
        sale: Any = {"amount": amount, "currency": "usd", "payment_method": "pm_card_visa"}
        with suppress(stripe.StripeError):
            if client.v1.payment_intents.create(sale | {"confirm": True}).status == "succeeded":
                successes.append(time.monotonic())
                has_succeeded.set()

    try:
        assert cluster.pay(next_amount()).status == "succeeded"
        owner = eventually(lambda: link_owner(cluster))
        routes[owner].lose(how)
        lost_at = time.monotonic()
        with ThreadPoolExecutor(120) as customers:
            for number in range(120):
                customers.submit(pay, clients[number % 3], next_amount())
                if has_succeeded.wait(0.5):
                    break
        assert successes, cluster.log(owner)
        # Another thread writes the log.
        eventually(lambda: "link acquirer" in cluster.log(owner))
        must("reconcile", *cluster.asked, "--journal", f"acquirer={site.folder}/acquirer.sqlite")
        return successes[0] - lost_at
    finally:
        for route in routes.values():
            route.lose()
