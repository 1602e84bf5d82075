"""Measures the first view of the merchants' console, and what its live overview costs.

make bench-console
"""

import argparse
import statistics
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from bench_operator_console import shares
from playwright.sync_api import Browser
from support.browser import running_browser, visitor
from support.console import Person, join
from support.console_pages import Tab
from support.demo import Demo
from support.money import Merchant


@contextmanager
def overview(browser: Browser, person: Person) -> Iterator[tuple[int, float]]:
    """Shows the overview with an empty cache. Yields the bytes, and the seconds until its data."""
    with visitor(browser) as page:
        tab = Tab(page, person.demo)
        tab.adopt(person)
        start = time.monotonic()
        tab.open("overview")
        seconds = time.monotonic() - start
        sizes = page.evaluate("performance.getEntries().map((entry) => entry.transferSize ?? 0)")
        yield sum(sizes), seconds


def measure(browser: Browser, demo: Demo, rounds: int, seconds: float) -> None:
    """Rounds in turn, so that the machine's moods meet both alike."""
    shop = Merchant(demo)
    for amount in range(1000, 1200):
        shop.pay(amount)
    person, nodes = join(demo, shop.id), [[node["pid"] for node in demo.nodes]]
    alone, watched, views = [], [], []
    for _ in range(rounds):
        alone += shares(nodes, seconds)
        with overview(browser, person) as view:
            views.append(view)
            watched += shares(nodes, seconds)
    size, load = (statistics.median(view[place] for view in views) for place in (0, 1))
    without, with_viewer = statistics.median(alone), statistics.median(watched)
    print(f"first view: {size / 1000:.0f} KB, {load:.2f} s in the median")
    print(f"all nodes: {without:.2f} % of a core without a viewer, {with_viewer:.2f} % with one")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--seconds", type=float, default=30, help="of each half of a round")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        demo = Demo(Path(folder), nodes=3, acquirers=2).start()
        try:
            with running_browser() as browser:
                measure(browser, demo, options.rounds, options.seconds)
        finally:
            demo.stop()


if __name__ == "__main__":
    main()
