"""Measures `sunny move in` against the simulated Stripe, at the rate limit of a live account.

    make bench-move ARGS="--customers 100000 --rate 100"

Each customer has a card and a subscription. A fifth of a link's rate is reserved for captures and
refunds, so a copy can have the rest.
"""

import argparse
import json
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from bench_settlement import megabytes
from support.demo import run
from support.processors import ProcessorDemo
from support.stripe_account import StripeAccount

WAIT_SECONDS_MAX = 7200


def copy(name: str, demo: ProcessorDemo, count: int, rate: int) -> dict[str, dict[str, int]]:
    start = time.monotonic()
    done = run("move", "in", "--dir", demo.folder, "--output", "json", timeout=WAIT_SECONDS_MAX)
    took = time.monotonic() - start
    assert done.returncode == 0, done.stderr
    # One call for each customer's cards, and one for each page of a hundred.
    least = count * 1.01 / (rate * 0.8)
    size = megabytes([node["pid"] for node in demo.nodes])
    print(f"{name}: {took:.0f} s, the limit allows {least:.0f} s, node {size} MB", flush=True)
    return {row["type"]: row for row in json.loads(done.stdout)["run"]["report"]}


def play(demo: ProcessorDemo, options: argparse.Namespace) -> None:
    count, rate = options.customers, options.rate
    for node in demo.nodes:
        file = demo.folder / f"{node['id']}.yaml"
        limit = "requests_per_second: "
        file.write_text(file.read_text().replace(f"{limit}10000", f"{limit}{rate}"))
    demo.restart_all(*(node["id"] for node in demo.nodes))
    account = StripeAccount(demo.processor("stripe").base)
    account.subscribe()
    with ThreadPoolExecutor(8) as pool:
        made = 1 + sum(pool.map(lambda _: bool(account.subscribe()), range(count - 1)))
    print(f"{made} customers at Stripe", flush=True)
    assert copy("first copy", demo, count, rate)["subscription"]["new"] == count
    if options.again:
        assert copy("second copy", demo, count, rate)["subscription"]["unchanged"] == count


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--customers", type=int, default=100_000)
    parser.add_argument("--rate", type=int, default=100, help="requests a second of the link")
    parser.add_argument("--again", action="store_true", help="also a copy that finds no change")
    options = parser.parse_args()
    if options.customers < 1 or options.rate < 5:
        parser.error("--customers has to be at least 1, and --rate at least 5")
    with tempfile.TemporaryDirectory() as folder:
        demo = ProcessorDemo(Path(folder) / "demo")
        # Without a record of the traffic.
        demo.shape = ["--nodes", 3, "--processors", "stripe:merchant", "--software-vault"]
        try:
            demo.start()
            play(demo, options)
        finally:
            run("demo", "stop", "--dir", demo.folder, timeout=300)


if __name__ == "__main__":
    main()
