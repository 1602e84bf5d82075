"""Measures how long users wait for this build, and for another program that is optimized more.

    make bench-builds ARGS="--against PATH"

Each program runs a demo of one node in memory, so that no disk hides the processor's time. They
take turns, and one client sends one request at a time. A console's page is its session, 25 payments
and the balance. A move copies 500 subscribers from the simulated Stripe.
"""

import argparse
import os
import statistics
import tempfile
import time
from collections import defaultdict
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path

from support.checkout import fetch, new_session
from support.console import join
from support.demo import Demo, binary
from support.money import Merchant, operate
from support.processors import ProcessorDemo, running_demo
from support.stripe_account import StripeAccount

ROUND_COUNT, REQUEST_COUNT, SUBSCRIBER_COUNT = 3, 300, 500
SALE = {"amount": 1099, "currency": "usd", "payment_method": "pm_card_visa", "confirm": "true"}
CONSOLE_PAGE = ["/session", "/v1/payment_intents?limit=25", "/v1/balance"]


def milliseconds(succeeds: Callable[[], object], count: int = REQUEST_COUNT) -> float:
    def once() -> float:
        begun = time.perf_counter()
        assert succeeds()
        return (time.perf_counter() - begun) * 1000

    return statistics.median(once() for _ in range(count))


def waits(folder: Path) -> Iterator[tuple[str, float]]:
    demo = Demo(folder / "pages")
    try:
        shop = Merchant(demo.start())
        url, owner = new_session(shop.v1, 1099).url, join(demo, shop.id)
        pay = partial(demo.send, "POST", "/v1/payment_intents", SALE)
        key = {"Authorization": f"Bearer {shop.key}"}
        requests = {
            "a payment": lambda: pay(headers=key).status == 200,
            "a Checkout page": lambda: fetch(url).status == 200,
            "a console's page": lambda: all(owner.get(it).status == 200 for it in CONSOLE_PAGE),
        }
        for name, request in requests.items():
            yield name, milliseconds(request)
    finally:
        demo.stop()
    with running_demo(ProcessorDemo(folder / "move", "stripe:merchant")) as moving:
        StripeAccount(moving.processor("stripe").base).fill(SUBSCRIBER_COUNT)
        yield "a move", milliseconds(lambda: operate(moving, "move", "in"), count=1)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--against", metavar="PATH", required=True, help="the other program")
    programs = [binary(), parser.parse_args().against]
    found: dict[str, tuple[list[float], list[float]]] = defaultdict(lambda: ([], []))
    for _ in range(ROUND_COUNT):
        for place, program in enumerate(programs):
            os.environ["SUNNY_BIN"] = program
            with tempfile.TemporaryDirectory(dir="/dev/shm") as folder:
                for name, wait in waits(Path(folder)):
                    found[name][place].append(wait)
    for name, both in found.items():
        own, other = map(statistics.median, both)
        print(f"{name}: {own:.2f} ms, against {other:.2f} ms: {own / other:.2f}")


if __name__ == "__main__":
    main()
