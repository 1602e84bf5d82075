"""Measures the first view of the operators' console, and what a live view costs.

make bench-operator-console ARGS="--nodes 5"
"""

import argparse
import statistics
import tempfile
import time
from pathlib import Path

from playwright.sync_api import Browser, CDPSession
from support.browser import running_browser, visitor
from support.demo import Demo
from support.operator_console import OperatorConsole, first_view, running_console


def processor_seconds(pid: int) -> float:
    """Of all threads, also ended ones: the clock that clock_getcpuclockid(3) names."""
    return time.clock_gettime((~pid << 3) | 2)


def tab_seconds(tab: CDPSession) -> float:
    metrics = tab.send("Performance.getMetrics")["metrics"]
    return next(metric["value"] for metric in metrics if metric["name"] == "ProcessTime")


def shares(groups: list[list[int]], seconds: float) -> list[float]:
    """The per cent of a core that each group of processes takes."""

    def read() -> list[float]:
        return [sum(map(processor_seconds, pids)) for pids in groups]

    before = read()
    time.sleep(seconds)
    return [100 * (now - old) / seconds for old, now in zip(before, read(), strict=True)]


def first_views(browser: Browser, console: OperatorConsole) -> None:
    views = []
    for _ in range(5):
        with visitor(browser) as page:
            views.append(first_view(page, console))
        # The console forgets what it has read.
        time.sleep(10)
    size, seconds = max(view[0] for view in views), [view[1] for view in views]
    print(
        f"first view: {size / 1000:.0f} KB, {statistics.median(seconds):.2f} s in the median, "
        f"{max(seconds):.2f} s at most"
    )


def live_view(
    browser: Browser, console: OperatorConsole, demo: Demo, rounds: int, seconds: float
) -> None:
    """Rounds in turn, so that the machine's moods meet both alike."""
    groups = [[node["pid"] for node in demo.nodes], [console.pid]]
    alone, watched, tabs = [], [], []
    for _ in range(rounds):
        alone.append(shares(groups, seconds))
        with visitor(browser) as page:
            first_view(page, console)
            time.sleep(4)
            tab = page.context.new_cdp_session(page)
            tab.send("Performance.enable")
            before = tab_seconds(tab)
            watched.append(shares(groups, seconds))
            tabs.append(100 * (tab_seconds(tab) - before) / seconds)
    added = 0.0
    for place, name in enumerate(["all nodes", "sunny console"]):
        without, with_viewer = (
            statistics.median(one[place] for one in found) for found in (alone, watched)
        )
        added += with_viewer - without
        print(f"{name}: {without:.2f} % of a core without a viewer, {with_viewer:.2f} % with one")
    print(f"a live view costs {added:.2f} % of a core")
    print(f"the browser's process for the tab takes {statistics.median(tabs):.2f} % besides")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--nodes", type=int, default=3, choices=[1, 3, 5])
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--seconds", type=float, default=30, help="of each half of a round")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        demo = Demo(Path(folder), nodes=options.nodes, acquirers=2).start()
        try:
            with running_console("--dir", folder) as console, running_browser() as browser:
                first_views(browser, console)
                live_view(browser, console, demo, options.rounds, options.seconds)
        finally:
            demo.stop()


if __name__ == "__main__":
    main()
