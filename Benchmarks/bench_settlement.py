"""Measures a settlement file under payments, and `sunny reconcile` after it.

    make bench-settlement ARGS="--lines 1000000 --nodes 1"

Makes the payments by the API, and closes the day. Meanwhile payments come at a steady rate; each
is timed from the moment at which it was due.
"""

import argparse
import asyncio
import itertools
import os
import re
import subprocess
import tempfile
import time
from collections.abc import Awaitable, Iterator
from pathlib import Path
from urllib.parse import urlsplit

from support.demo import Demo, binary, run
from support.money import Merchant, operate
from support.paced_requests import BODY

RATE = 100


async def pay(demo: Demo, key: str, dues: Iterator[float], seconds: list[float]) -> None:
    """One connection, which makes a payment at each of the times."""
    address = urlsplit(demo.base)
    reader, writer = await asyncio.open_connection(address.hostname, address.port)
    request = (
        f"POST /v1/payment_intents HTTP/1.1\r\nHost: shop\r\nAuthorization: Bearer {key}\r\n"
        f"Content-Length: {len(BODY)}\r\n\r\n{BODY}"
    ).encode()
    for due in dues:
        if due:
            await asyncio.sleep(due - time.monotonic())
        writer.write(request)
        head = await reader.readuntil(b"\r\n\r\n")
        body = await reader.readexactly(int(re.findall(rb"(?i)content-length: (\d+)", head)[0]))
        assert head.startswith(b"HTTP/1.1 200"), body
        seconds.append(time.monotonic() - due)
    writer.close()


async def load(demo: Demo, keys: list[str], dues: Iterator[float]) -> list[float]:
    seconds: list[float] = []
    await asyncio.gather(*(pay(demo, key, dues, seconds) for key in keys * 8))
    return sorted(seconds)


def megabytes(pids: list[int]) -> int:
    texts = [Path(f"/proc/{pid}/status").read_text() for pid in pids]
    return max(int(re.findall(r"RssAnon:\s*(\d+)", text)[0]) for text in texts) >> 10


async def measure(name: str, demo: Demo, keys: list[str], work: Awaitable[object]) -> None:
    task, start = asyncio.ensure_future(work), time.monotonic()
    dues = itertools.takewhile(lambda _: not task.done(), itertools.count(start + 0.2, 1 / RATE))
    paying = asyncio.ensure_future(load(demo, keys, dues))
    pids, peak = [node["pid"] for node in demo.nodes], 0
    while not task.done():
        peak = max(peak, megabytes(pids))
        await asyncio.wait([task], timeout=1)
    took = time.monotonic() - start
    await task
    seconds = await paying
    p50, p99 = (seconds[len(seconds) * share // 100] * 1000 for share in (50, 99))
    print(f"{name}: {took:.0f} s, p50 {p50:.1f} ms, p99 {p99:.1f} ms, node {peak} MB", flush=True)


def close_day(demo: Demo) -> None:
    done = run("clock", "advance", "1d", "--wait", 3600, "--dir", demo.folder, timeout=3700)
    assert done.returncode == 0, done.stderr


async def play(demo: Demo, count: int) -> None:
    shops = [Merchant(demo) for _ in range(8)]
    for shop in shops:
        operate(demo, "merchants", "update", shop.id, "--key-requests", 60_000)
    keys = [shop.key for shop in shops]
    for done in range(0, count, 100_000):
        start, part = time.monotonic(), min(100_000, count - done)
        await load(demo, keys, itertools.repeat(0, part))
        print(f"{done + part} payments, {part / (time.monotonic() - start):.0f}/s", flush=True)
    await measure("warming up", demo, keys, asyncio.sleep(10))
    await measure("payments alone", demo, keys, asyncio.sleep(30))
    await measure("with the file", demo, keys, asyncio.to_thread(close_day, demo))
    print(run("settlement", "list", "--dir", demo.folder).stdout, flush=True)


def reconcile(demo: Demo) -> None:
    start = time.monotonic()
    process = subprocess.Popen([binary(), "reconcile", "--dir", demo.folder])
    peak = 0
    while process.poll() is None:
        found = re.findall(r"VmHWM:\s*(\d+)", Path(f"/proc/{process.pid}/status").read_text())
        peak = max([peak, *map(int, found)])
        time.sleep(0.2)
    assert process.returncode == os.EX_OK
    print(f"reconcile: {time.monotonic() - start:.0f} s, {peak >> 10} MB")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--lines", type=int, default=1_000_000)
    parser.add_argument("--nodes", type=int, default=1)
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        demo = Demo(Path(folder), nodes=options.nodes).start()
        try:
            asyncio.run(play(demo, options.lines))
            reconcile(demo)
        finally:
            run("demo", "stop", "--dir", folder, timeout=300)


if __name__ == "__main__":
    main()
