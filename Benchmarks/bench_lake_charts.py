"""The time and the memory of charts over one merchant's year: bench_lake_charts.py [PAYMENTS]."""

import re
import shutil
import statistics
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import suppress
from pathlib import Path

from support.charts import chart, invent, lake_demo, zone
from support.console import join
from support.money import Merchant

YEAR = {"days": 365}
CHARTS: list[tuple[str, dict[str, object]]] = [
    ("volume", {"days": 30}),
    ("volume", {**YEAR, "step": "day", "by": "country"}),
    ("approval_rate", {**YEAR, "step": "day", "by": "link"}),
    ("fees", {**YEAR, "step": "month", "by": "method"}),
    ("dispute_rate", {**YEAR, "by": "brand"}),
    ("customers", {**YEAR}),
    ("cohorts", {**YEAR}),
    ("volume_forecast", {}),
    ("dispute_limits", {}),
]


def peak_megabytes(pid: int | str) -> int:
    """Of the largest engine below this process."""
    peaks = [0]
    with suppress(OSError):
        for task in Path(f"/proc/{pid}/task").iterdir():
            for child in (task / "children").read_text().split():
                status = Path(f"/proc/{child}/status").read_text()
                found = re.findall(r"(?s)^Name:\s+duckdb.*VmHWM:\s+(\d+)", status)
                peaks += [int(it) // 1024 for it in found] + [peak_megabytes(child)]
    return max(peaks)


def main(count: int) -> None:
    with tempfile.TemporaryDirectory() as folder, lake_demo(Path(folder, "demo")) as demo:
        owner = join(demo, Merchant(demo).id)
        lake = invent(demo, count, owner.merchant)
        print(f"{count} payments; median and slowest of 5 requests, and the engine's memory")
        slowest, pid = 0.0, demo.node["pid"]
        for measure, choices in CHARTS:
            asked, seconds, peak = {**choices, **zone("Europe/Berlin")}, [], 0
            for _ in range(5):
                start = time.monotonic()
                assert chart(owner, measure, **asked)["data"]
                seconds.append(time.monotonic() - start)
            with ThreadPoolExecutor(1) as thread:
                request = thread.submit(chart, owner, measure, **asked)
                while not wait([request], 0.005).done:
                    peak = max(peak, peak_megabytes(pid))
            median = statistics.median(seconds)
            print(f"{median:5.2f} s {max(seconds):5.2f} s {peak:4} MiB  {measure} {choices}")
            slowest = max(slowest, median)
        print("goal, each under a second:", "met" if slowest < 1 else "MISSED")
        # A demo that stops is searched for card numbers, which would take minutes here.
        shutil.rmtree(lake)


if __name__ == "__main__":
    main(int(sys.argv[1]) if sys.argv[1:] else 10_000_000)
