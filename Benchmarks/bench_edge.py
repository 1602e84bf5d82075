"""Measures a first payment from far away: at the leader, and at an edge beside the customer.

make bench-edge
"""

import argparse
import statistics
import sys
import tempfile
import time
from collections.abc import Callable
from functools import partial
from pathlib import Path
from urllib.parse import urlsplit

from playwright.sync_api import Browser
from support import checkout, slow_link
from support.amounts import next_amount
from support.browser import running_browser, visitor
from support.edges import EdgeCluster, distant_edge, first_payment_seconds, port_of
from support.shop_page import shop_page


def page_seconds(browser: Browser, cluster: EdgeCluster, port: int) -> float:
    """Opens the payment page with an empty cache, and pays. The typing is not counted."""
    session = checkout.new_session(cluster.client.v1, next_amount())
    with visitor(browser, ignore_https_errors=True) as page:
        begun = time.monotonic()
        page.goto(f"https://localhost:{port}{urlsplit(session.url).path}")
        loaded = time.monotonic()
        checkout.fill(page)
        typed = time.monotonic()
        with page.expect_event("load"):
            page.click("#pay")
        seconds = time.monotonic() - typed + loaded - begun
        status = cluster.client.v1.checkout.sessions.retrieve(session.id).payment_status
        assert status == "paid", page.inner_text("body")
    return seconds


def field_seconds(browser: Browser, cluster: EdgeCluster, port: int) -> float:
    """The same with a shop's page that has a card field."""
    payment = cluster.post("/v1/payment_intents", {"amount": next_amount(), "currency": "usd"}).json
    gateway, key = f"https://localhost:{port}", cluster.description["publishable_key"]
    with shop_page(browser, gateway, key, ignore_https_errors=True) as (shop, _):
        begun = time.monotonic()
        shop.open().mount("card")
        loaded = time.monotonic()
        shop.fill("card")
        typed = time.monotonic()
        call = "stripe.confirmCardPayment(it, {payment_method: {card}})"
        assert shop.run(call, payment["client_secret"])["paymentIntent"]["status"] == "succeeded"
        return time.monotonic() - typed + loaded - begun


def compare(
    name: str, pay: Callable[[int], float], ports: list[int], rounds: int, round_trip: float
) -> None:
    """Rounds in turn, so that the machine's load meets both alike."""
    samples = [[pay(port) for port in ports] for _ in range(rounds)]
    direct, near = (statistics.median(column) for column in zip(*samples, strict=True))
    saved = (direct - near) / round_trip
    print(f"{name:14}{direct * 1000:7.0f} ms{near * 1000:7.0f} ms{saved:19.2f}", flush=True)


def measure(cluster: EdgeCluster, folder: Path, round_trip: float, rounds: int) -> None:
    cluster.await_settled(cluster.names[0])
    with (
        slow_link.SlowLink(round_trip) as link,
        distant_edge(cluster, folder, link) as edge,
        running_browser() as browser,
    ):
        leader = cluster.node_called(cluster.leader())
        ports = [link.to(port_of(leader["https"])), port_of(edge.https)]
        print(f"{'median':14}{'leader':>10}{'edge':>10}{'round trips saved':>19}")
        for name, pay in [
            ("API", partial(first_payment_seconds, cluster)),
            ("payment page", partial(page_seconds, browser, cluster)),
            ("card field", partial(field_seconds, browser, cluster)),
        ]:
            compare(name, pay, ports, rounds, round_trip)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--milliseconds", type=int, default=150, help="of a round trip")
    parser.add_argument("--rounds", type=int, default=15)
    options = parser.parse_args()
    if options.milliseconds < 1 or options.rounds < 1:
        parser.error("--milliseconds and --rounds take 1 or more")
    if not slow_link.is_available():
        sys.exit("delaying packets needs root and /dev/net/tun")
    with tempfile.TemporaryDirectory() as folder:
        cluster = EdgeCluster(Path(folder) / "demo", edges=0)
        cluster.start()
        try:
            measure(cluster, Path(folder) / "near", options.milliseconds / 1000, options.rounds)
        finally:
            cluster.stop()


if __name__ == "__main__":
    main()
