"""Measures the cost of telemetry, payments during a backup, a restore and archive_first.

    make bench-operations ARGS="telemetry backup --gigabytes 10"

The part `history` times a full backup and a key rotation of the stored payments, beside new ones.
"""

import argparse
import asyncio
import itertools
import os
import random
import re
import shutil
import signal
import statistics
import subprocess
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
from support.demo import run
from support.site import SiteCluster, must, running_site

# The functions that count, log or trace, as Swift mangles their names.
TELEMETRY = re.compile(
    r"\$s(9Telemetry|7Logging|6Remote|7Gateway0A7Metrics|11MerchantAPI0A7ServiceC6record)"
)


def keys_of(cluster: SiteCluster) -> list[str]:
    create = ["merchants", "create", "--name", "Shop", "--key-requests", 60_000, *cluster.asked]
    return [must(*create)["secret_key"] for _ in range(8)]


def processor_seconds(cluster: SiteCluster) -> float:
    threads = Path(f"/proc/{cluster.processes['eu-1'].pid}/task").glob("*/schedstat")
    return sum(int(thread.read_text().split()[0]) for thread in threads) / 1e9


def profile(cluster: SiteCluster, keys: list[str], folder: Path) -> None:
    """Metrics and logs have no switch, so their share is that of the samples below them."""
    data, pid = folder / "perf.data", cluster.processes["eu-1"].pid
    record = ["perf", "record", "-q", "-g", "-e", "cpu-clock", "-F", "999", "-o", data]
    with subprocess.Popen([*record, "-p", str(pid)]) as perf:
        for _ in range(2):
            asyncio.run(load(cluster, keys, itertools.repeat(0, 10_000)))
            cluster.read("/metrics")
        perf.send_signal(signal.SIGINT)
    script = ["perf", "script", "-F", "ip,sym", "--no-inline", "-i", data]
    stacks = subprocess.check_output(script, text=True).strip().split("\n\n")
    count = sum(1 for stack in stacks if TELEMETRY.search(stack))
    print(f"metrics, logs and traces: {100 * count / len(stacks):.2f} % of {len(stacks)} samples")


def telemetry(folder: Path, baseline: str | None) -> None:
    """Counts the node's processor time, in short rounds in turn, which meet the same machine."""
    own, count = os.environ["SUNNY_BIN"], 500
    kinds = {"traces off": (own, None), "traces on": (own, {"endpoint": Collector().url})}
    with ExitStack() as stack:
        runs = {}
        for name, (program, traces) in (
            kinds | ({"baseline": (baseline, None)} if baseline else {})
        ).items():
            (folder / name).mkdir()
            site = stack.enter_context(running_site(folder / name))
            cluster = SiteCluster(site, backup=None, traces=traces)
            with patch.dict(os.environ, SUNNY_BIN=program):
                cluster.start_node("eu-1")
            cluster.await_all_ready()
            runs[name] = (cluster, keys_of(cluster), [])
        chance = random.Random(1)
        for _ in range(20):
            # A node writes its state while the others have their turns, so all of that counts.
            before = {name: processor_seconds(run[0]) for name, run in runs.items()}
            for _ in range(6):
                for cluster, keys, _ in chance.sample(list(runs.values()), len(runs)):
                    asyncio.run(load(cluster, keys, itertools.repeat(0, count)))
            time.sleep(1.5)
            for name, (cluster, _, times) in runs.items():
                times.append((processor_seconds(cluster) - before[name]) / count / 6 * 1e6)
        for name, (_, _, times) in runs.items():
            more = [100 * (a / b - 1) for a, b in zip(times, runs["traces off"][2], strict=True)]
            error = 2 * statistics.stdev(more) / len(more) ** 0.5
            print(
                f"{name}: {statistics.mean(times):.0f} µs of the node a payment, "
                f"{statistics.mean(more):+.1f} % ± {error:.1f}",
                flush=True,
            )
        if shutil.which("perf"):
            profile(*runs["traces on"][:2], folder)


def fill(cluster: SiteCluster, keys: list[str], gigabytes: float) -> None:
    """Files of evidence: payments would take hours."""
    content = b"%PDF-1.4\n" + os.urandom(4_000_000)

    def upload(number: int) -> None:
        for _ in range(5):
            answer = requests.post(
                f"{cluster.base}/v1/files",
                {"purpose": "dispute_evidence"},
                files={"file": ("a.pdf", content)},
                auth=(keys[number % len(keys)], ""),
                timeout=90,
            )
            if answer.status_code != 503:
                break
            print(f"upload {number}: 503 after {answer.elapsed.total_seconds():.0f} s", flush=True)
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


def history(folder: Path, payments: int) -> None:
    with running_site(folder) as site:
        backups = {"destination": str(site.backups), "every_hours": 0}
        cluster = SiteCluster(site, backup=backups).copy_keyring_to(folder / "keyring").start()
        keys = keys_of(cluster)
        asyncio.run(load(cluster, keys, itertools.repeat(0, payments)))
        latencies(cluster, keys, lambda: time.sleep(20))
        rotate = ["vault", "rotate", "--timeout", "2h", *cluster.asked]
        for name, work in [
            ("full backup", lambda: cluster.back_up("--full")),
            ("rotation", lambda: run(*rotate, timeout=7200).check_returncode()),
        ]:
            start = time.monotonic()
            latencies(cluster, keys, work)
            print(f"{name}: {payments / (time.monotonic() - start):.0f} payments a second")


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


def archive_first(folder: Path, payments: int) -> None:
    """The same load without and with the link's option, in turn."""
    with ExitStack() as stack:
        runs = []
        for is_on in (False, True):
            (folder / f"first-{is_on}").mkdir()
            site = stack.enter_context(running_site(folder / f"first-{is_on}"))
            cluster = SiteCluster(site, backup={"destination": str(site.backups), "every_hours": 0})
            [link] = cluster.sections["links"]
            cluster.configure(cluster.files[0], links=[link | {"archive_first": is_on}])
            runs.append((is_on, cluster.start(), keys_of(cluster), list[float](), list[float]()))
        for _ in range(3):
            for _, cluster, keys, seconds, rates in runs:
                start = time.monotonic()
                asyncio.run(load(cluster, keys, itertools.repeat(0, payments // 3)))
                rates.append(payments // 3 / (time.monotonic() - start))
                time.sleep(2)
                seconds += latencies(cluster, keys, lambda: time.sleep(10))
        for is_on, _, _, seconds, rates in runs:
            marks = statistics.quantiles(seconds, n=100)
            print(
                f"archive_first: {is_on}: p50 {marks[49] * 1000:.1f} ms, "
                f"p99 {marks[98] * 1000:.1f} ms at {RATE} a second; "
                f"{statistics.median(rates):.0f} a second at 64 connections"
            )


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("parts", nargs="*", default=["telemetry", "backup"])
    parser.add_argument("--baseline", help="another sunny, to compare the time with")
    parser.add_argument("--payments", type=int, default=60_000)
    parser.add_argument("--gigabytes", type=float, default=0)
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        if "telemetry" in options.parts:
            telemetry(Path(folder), options.baseline)
        if "backup" in options.parts:
            backup(Path(folder), options.payments, options.gigabytes)
        if "history" in options.parts:
            history(Path(folder), options.payments)
        if "archive-first" in options.parts:
            archive_first(Path(folder), options.payments)


if __name__ == "__main__":
    main()
