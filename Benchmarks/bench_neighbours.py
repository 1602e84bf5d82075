"""Measures how long one merchant's backlog delays the renewals of others, on three nodes.

    make bench-neighbours ARGS="--clocks 1000 --webhooks 1000000"

The others' subscriptions renew alone, then while the merchant's test clocks advance by two months,
and then beside its webhooks for endpoints that never answer. It fails if a delay exceeds a minute.
"""

import argparse
import socket
import tempfile
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from support.billing import DAY, START, Club
from support.demo import Demo, address, read_page, run
from support.money import operate
from support.waiting import eventually

# Enough that some are in the first merchant's shard.
OTHER_MERCHANTS = 16
ENDPOINTS = 16
SUBSCRIPTIONS_PER_CLOCK = 3
DELAY_SECONDS_MAX = 60
# Of the cluster's test clock: beyond a trial of an hour, or the hour of a draft.
STEP_SECONDS = 3900
CARD = {
    "payment_method": "pm_card_visa",
    "invoice_settings": {"default_payment_method": "pm_card_visa"},
}


def repeat(count: int, request: Callable[[int], Any]) -> list[Any]:
    with ThreadPoolExecutor(16) as pool:
        return list(pool.map(request, range(count)))


def total(demo: Demo, metric: str) -> float:
    pages = (read_page(f"{address(node['admin'])}/metrics")[2] for node in demo.nodes)
    lines = (line.split() for page in pages for line in page.splitlines())
    return sum(float(words[1]) for words in lines if words[:1] == [metric])


def renew(
    demo: Demo, others: list[Club], turn: int, begin: Callable[[], object] = lambda: None
) -> float:
    """The seconds until each of them has drafted and charged a renewal."""
    made, end = [], int(time.time()) + turn * 2 * STEP_SECONDS + 3600
    for club in others:
        made.append((club, club.subscribe(club("POST customers", **CARD)["id"], trial_end=end)))
    begin()
    start = time.monotonic()
    for status in "draft", "paid":
        done = run("clock", "advance", f"{STEP_SECONDS}s", "--wait", 0, "--dir", demo.folder)
        assert done.returncode == 0, done.stderr

        def have_status(wanted: str = status) -> bool:
            return all(
                club("GET invoices", subscription=one["id"])["data"][0]["status"] == wanted
                for club, one in made
            )

        eventually(have_status, within=3600)
    return time.monotonic() - start


def play(demo: Demo, options: argparse.Namespace) -> None:
    shop, *others = (Club(demo) for _ in range(1 + OTHER_MERCHANTS))
    operate(demo, "merchants", "update", shop.merchant.id, "--key-requests", 60_000)
    alone = renew(demo, others, 0)
    print(f"renewals alone: {alone:.1f} s", flush=True)

    def make_clock(_: int) -> str:
        customer = shop.member()
        clocks = [shop.subscribe(customer)["test_clock"] for _ in range(SUBSCRIPTIONS_PER_CLOCK)]
        return f"test_helpers/test_clocks/{clocks[0]}"

    clocks = repeat(options.clocks, make_clock)

    def advance(place: int) -> None:
        shop(f"POST {clocks[place]}/advance", frozen_time=START + 59 * DAY)

    beside_clocks = renew(demo, others, 1, lambda: repeat(len(clocks), advance))
    count = sum(repeat(len(clocks), lambda it: shop(f"GET {clocks[it]}")["status"] != "ready"))
    print(f"beside test clocks: {beside_clocks:.1f} s; {count} still advance", flush=True)

    with socket.create_server(("127.0.0.1", 0)) as silent:
        url = f"http://127.0.0.1:{silent.getsockname()[1]}/"
        for _ in range(ENDPOINTS):
            shop("POST webhook_endpoints", url=url, enabled_events=["*"])
        repeat(options.webhooks // ENDPOINTS, lambda _: shop.send("POST customers").status)
        beside_webhooks = renew(demo, others, 2)
        backlog = total(demo, "sunny_webhook_backlog")
    print(f"beside webhooks: {beside_webhooks:.1f} s; the backlog is {backlog:.0f}")
    assert max(beside_clocks, beside_webhooks) - alone < DELAY_SECONDS_MAX


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--clocks", type=int, default=1000)
    parser.add_argument("--webhooks", type=int, default=1_000_000)
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        demo = Demo(Path(folder), nodes=3)
        try:
            play(demo.start(), options)
        finally:
            run("demo", "stop", "--dir", folder, timeout=300)


if __name__ == "__main__":
    main()
