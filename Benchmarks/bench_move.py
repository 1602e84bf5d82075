"""Measures `sunny move in` against the simulated Stripe, at the rate limit of a live account.

    make bench-move ARGS="--customers 100000 --rate 100"

Each customer has a card and a subscription. A copy can have four fifths of the link's rate, and of
an endpoint's.
"""

import argparse
import json
import subprocess
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path

from bench_settlement import megabytes
from support.demo import binary, run
from support.processors import ProcessorDemo
from support.stripe_account import StripeAccount

WAIT_SECONDS_MAX = 7200


def start_nodes(demo: ProcessorDemo, rate: int, stack: ExitStack) -> list[int]:
    """Runs the demo's nodes with a rate limit. The demo itself would write their files anew."""
    names, pids = [node["id"] for node in demo.nodes], []
    # From then on, the files name the nodes' ports.
    demo.restart_all(*names)
    demo.kill(*names)
    for name in names:
        file, limit = demo.folder / f"{name}.yaml", "requests_per_second: "
        file.write_text(file.read_text().replace(f"{limit}10000", f"{limit}{rate}"))
        log = stack.enter_context((demo.folder / "logs" / f"{name}.log").open("a"))
        node = stack.enter_context(
            subprocess.Popen([binary(), "node", "--config", file], stderr=log)
        )
        stack.callback(node.kill)
        pids.append(node.pid)
    demo.await_all_ready()
    return pids


def play(demo: ProcessorDemo, pids: list[int], options: argparse.Namespace) -> None:
    count, account = options.customers, StripeAccount(demo.processor("stripe").base)
    account.subscribe()
    with ThreadPoolExecutor(8) as pool:
        made = 1 + sum(pool.map(lambda _: bool(account.subscribe()), range(count - 1)))
    print(f"{made} customers at Stripe", flush=True)
    # One call for each customer's cards, and one for each page of a hundred.
    least = max(count * 1.01 / options.rate, count / max(25, options.rate // 4)) / 0.8
    for outcome in ["new", "unchanged"][: 1 + options.again]:
        start, place = time.monotonic(), ["--api", demo.base, "--key", demo.key]
        done = run("move", "in", *place, "--output", "json", timeout=WAIT_SECONDS_MAX)
        took = time.monotonic() - start
        assert done.returncode == 0, done.stderr
        report = {row["type"]: row for row in json.loads(done.stdout)["run"]["report"]}
        assert report["subscription"][outcome] == count, report
        size = megabytes(pids)
        print(f"{outcome}: {took:.0f} s, the limit allows {least:.0f} s, node {size} MB")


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
            with ExitStack() as stack:
                play(demo, start_nodes(demo, options.rate, stack), options)
        finally:
            run("demo", "stop", "--dir", demo.folder, timeout=300)


if __name__ == "__main__":
    main()
