"""Measures the cost of telemetry, payments during a backup, and a restore, on one node.

make bench-operations ARGS="telemetry backup --gigabytes 10"
"""

import argparse
import asyncio
import itertools
import os
import statistics
import tempfile
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from functools import partial
from pathlib import Path
from unittest.mock import patch

import requests
from bench_settlement import RATE, load
from support.collector import Collector
from support.site import SiteCluster, must, running_site


def keys_of(cluster: SiteCluster) -> list[str]:
    create = ["merchants", "create", "--name", "Shop", "--key-requests", 60_000, *cluster.asked]
    return [must(*create)["secret_key"] for _ in range(8)]


def processor_seconds(cluster: SiteCluster) -> float:
    fields = Path(f"/proc/{cluster.processes['eu-1'].pid}/stat").read_text().split()
    return (int(fields[13]) + int(fields[14])) / os.sysconf("SC_CLK_TCK")


def telemetry(folder: Path, baseline: str | None) -> None:
    """Rounds in turn, so that the machine's moods meet all alike."""
    own, count = os.environ["SUNNY_BIN"], 2000
    kinds = {"traces off": (own, None), "traces on": (own, {"endpoint": Collector().url})}
    with ExitStack() as stack:
        runs = {}
        for name, (program, traces) in (
            ({"baseline": (baseline, None)} if baseline else {}) | kinds
        ).items():
            (folder / name).mkdir()
            site = stack.enter_context(running_site(folder / name))
            cluster = SiteCluster(site, backup=None, traces=traces)
            with patch.dict(os.environ, SUNNY_BIN=program):
                cluster.start_node("eu-1")
            cluster.await_all_ready()
            runs[name] = (cluster, keys_of(cluster), [])
        for _ in range(15):
            for cluster, keys, rates in runs.values():
                start = time.monotonic()
                asyncio.run(load(cluster, keys, itertools.repeat(0, count)))
                cluster.read("/metrics")
                rates.append(count / (time.monotonic() - start))
        for name, (cluster, _, rates) in runs.items():
            each = processor_seconds(cluster) / count / len(rates) * 1e6
            low, median, high = statistics.quantiles(rates)
            print(
                f"{name}: {median:.0f}/s ({low:.0f} to {high:.0f}), {each:.0f} µs of the node each"
            )


def fill(cluster: SiteCluster, keys: list[str], gigabytes: float) -> None:
    """Files of evidence: payments would take hours."""
    content = b"%PDF-1.4\n" + os.urandom(4_000_000)

    def upload(number: int) -> None:
        answer = requests.post(
            f"{cluster.base}/v1/files",
            {"purpose": "dispute_evidence"},
            files={"file": ("a.pdf", content)},
            auth=(keys[number % len(keys)], ""),
            timeout=90,
        )
        assert answer.ok, answer.text

    with ThreadPoolExecutor(2) as threads:
        list(threads.map(upload, range(int(gigabytes * 250))))


def latencies(cluster: SiteCluster, keys: list[str], work: Callable[[], object]) -> list[float]:
    """Of payments at a steady rate, while `work` runs."""
    with ThreadPoolExecutor(1) as thread:
        task, dues = thread.submit(work), itertools.count(time.monotonic() + 0.1, 1 / RATE)
        seconds = asyncio.run(
            load(cluster, keys, itertools.takewhile(lambda _: not task.done(), dues))
        )
        task.result()
    return seconds


def restore(cluster: SiteCluster) -> None:
    start, backup = time.monotonic(), cluster.back_up("--full")
    copy, middle = SiteCluster(cluster.site, like=cluster), time.monotonic()
    [done] = must("backup", "restore", "--backup", backup, *copy.files)
    copy.start(until="restored").kill("eu-1")
    print(
        f"{done['bytes'] / 1e6:.0f} MB: backup {middle - start:.0f} s, "
        f"restore {time.monotonic() - middle:.0f} s",
        flush=True,
    )


def backup(folder: Path, payments: int, gigabytes: float) -> None:
    with running_site(folder) as site:
        cluster = SiteCluster(
            site, backup={"destination": str(site.backups), "every_hours": 0}
        ).start()
        keys = keys_of(cluster)
        if payments:
            asyncio.run(load(cluster, keys, itertools.repeat(0, payments)))
            latencies(cluster, keys, lambda: time.sleep(20))
            alone, during = [], []
            while len(during) < 60 * RATE:
                during += (more := latencies(cluster, keys, lambda: cluster.back_up("--full")))
                alone += latencies(cluster, keys, partial(time.sleep, len(more) / RATE))
            for name, seconds in [("payments alone", alone), ("during full backups", during)]:
                marks = statistics.quantiles(seconds, n=100)
                print(f"{name}: p50 {marks[49] * 1000:.1f} ms, p99 {marks[98] * 1000:.1f} ms")
            restore(cluster)
        if gigabytes:
            # A merchant uploads up to 200 files a day.
            more = [key for _ in range(int(gigabytes / 6)) for key in keys_of(cluster)]
            fill(cluster, keys + more, gigabytes)
            restore(cluster)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("parts", nargs="*", default=["telemetry", "backup"])
    parser.add_argument("--baseline", help="another sunny, to compare the throughput with")
    parser.add_argument("--payments", type=int, default=60_000)
    parser.add_argument("--gigabytes", type=float, default=0)
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        if "telemetry" in options.parts:
            telemetry(Path(folder), options.baseline)
        if "backup" in options.parts:
            backup(Path(folder), options.payments, options.gigabytes)


if __name__ == "__main__":
    main()
