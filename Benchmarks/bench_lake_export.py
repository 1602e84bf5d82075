"""Measures the processor time that the export adds to a payment, and the speed of a first export.

Two clusters of three nodes take short bursts in turn, so that both meet the same machine. They are
compared before and after one of them gets an exporter, which cancels their own difference.
"""

import argparse
import itertools
import statistics
import subprocess
import tempfile
import time
from contextlib import ExitStack
from pathlib import Path

from bench_operations import keys_of
from support.demo import binary
from support.paced_requests import exchange, payment
from support.site import THREE, SiteCluster, must, running_site
from support.waiting import eventually

BURST_COUNT = 6


def seconds_of(*pids: int) -> float:
    threads = [it for pid in pids for it in Path(f"/proc/{pid}/task").glob("*/schedstat")]
    return sum(int(it.read_text().split()[0]) for it in threads) / 1e9


class Loaded:
    def __init__(self, cluster: SiteCluster):
        self.cluster = cluster.start()
        self.requests = [payment(key) for key in keys_of(cluster)]
        self.pids = [it.pid for it in cluster.processes.values()]
        must("cluster", "flags", "set", "rebalancing", "off", *cluster.asked)

    def burst(self, count: int) -> None:
        plan = zip([0] * count, itertools.cycle(self.requests))
        exchange(self.cluster.ports["eu-1"][1], plan, b"200")


def measure(pair: list[Loaded], rounds: int, burst: int) -> tuple[float, float, float]:
    """The second cluster's time over the first's, that ratio's error, and the second's seconds."""
    ratios, total = [], 0.0
    for _ in range(rounds):
        before = [seconds_of(*it.pids) for it in pair]
        for loaded in (pair + pair[::-1]) * (BURST_COUNT // 2):
            loaded.burst(burst)
        # The state is written later, and counts too.
        time.sleep(1.2)
        plain, other = (seconds_of(*it.pids) - at for it, at in zip(pair, before, strict=True))
        ratios.append(other / plain)
        total += other
    return statistics.mean(ratios), 2 * statistics.stdev(ratios) / rounds**0.5, total


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=12)
    parser.add_argument("--burst", type=int, default=500, help="the payments of a burst")
    options = parser.parse_args()
    with ExitStack() as stack:
        folders = [Path(stack.enter_context(tempfile.TemporaryDirectory())) for _ in range(2)]
        sites = [stack.enter_context(running_site(it)) for it in folders]
        pair = [Loaded(SiteCluster(it, *THREE, backup=None)) for it in sites]
        lake = [*map(str, pair[1].cluster.asked), "--to", f"{folders[1]}/lake"]
        measure(pair, 2, options.burst)
        without, error_without, _ = measure(pair, options.rounds, options.burst)

        start = time.monotonic()
        rows = must("lake", "export", "--once", *lake)["rows"]
        print(f"first export: {rows // 2} payments in {time.monotonic() - start:.1f} s")
        exporter = stack.enter_context(subprocess.Popen([binary(), "lake", "export", *lake]))
        stack.callback(exporter.kill)
        ratio, error, seconds = measure(pair, options.rounds, options.burst)
        count = options.rounds * BURST_COUNT * options.burst
        eventually(
            lambda: (
                sum(it["rows"] for it in must("lake", "status", *lake)["tables"])
                == rows + 2 * count
            ),
            within=60,
        )
        own = seconds_of(exporter.pid)
        print(
            f"a payment: {seconds / count * 1e6:.0f} µs of three nodes, "
            f"{100 * (ratio / without - 1):+.1f} % "
            f"± {100 * (error**2 + error_without**2) ** 0.5:.1f} by the export; "
            f"{own / count * 1e6:.1f} µs of the exporter, {100 * own / seconds:.1f} %"
        )


if __name__ == "__main__":
    main()
