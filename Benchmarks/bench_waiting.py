"""Measures the cost of payments that wait for their payers, on one node.

    make bench-waiting ARGS="--payments 100000"

Each payment is a Pix that stays open for two weeks. Caches have bounds, so the growth from a tenth
to all of them is the cost of waiting. The simulated bank keeps its side in memory.
"""

import argparse
import asyncio
import os
import re
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path
from urllib.parse import urlencode, urlsplit

from bench_settlement import megabytes
from support.demo import Demo, run
from support.money import Merchant, operate
from support.waiting import eventually

PART = 10_000
CONNECTIONS = 64
PIX = {
    "amount": 2000,
    "currency": "brl",
    "confirm": "true",
    "payment_method_types[]": "pix",
    "payment_method_data[type]": "pix",
    "payment_method_options[pix][expires_after_seconds]": 14 * 86_400,
}


async def ask(base: str, key: str, numbers: Iterator[int]) -> None:
    address, body = urlsplit(base), urlencode(PIX)
    reader, writer = await asyncio.open_connection(address.hostname, address.port)
    request = (
        f"POST /v1/payment_intents HTTP/1.1\r\nHost: shop\r\nAuthorization: Bearer {key}\r\n"
        f"Content-Length: {len(body)}\r\n\r\n{body}"
    ).encode()
    for _ in numbers:
        # A busy machine misses deadlines.
        for _ in range(60):
            writer.write(request)
            head = await reader.readuntil(b"\r\n\r\n")
            length = int(re.findall(rb"(?i)content-length: (\d+)", head)[0])
            answer = await reader.readexactly(length)
            if b"pix_display_qr_code" in answer:
                break
            assert int(head[9:12]) in (200, 402, 429, 503), answer
            await asyncio.sleep(1)
        else:
            raise AssertionError(answer)
    writer.close()


async def fill(demo: Demo, key: str, done: int, count: int) -> None:
    for first in range(done, count, PART):
        start, end = time.monotonic(), min(count, first + PART)
        numbers = iter(range(first, end))
        await asyncio.gather(*(ask(demo.base, key, numbers) for _ in range(CONNECTIONS)))
        print(f"  {end} payments, {(end - first) / (time.monotonic() - start):.0f}/s", flush=True)


def processor_seconds(pid: int) -> float:
    fields = Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def report(name: str, demo: Demo, seconds: float) -> None:
    """Lets the node finish its writes for some seconds, and watches it for as many."""
    pid = demo.node["pid"]
    time.sleep(seconds)
    before = processor_seconds(pid)
    time.sleep(seconds)
    share = (processor_seconds(pid) - before) / seconds
    print(f"{name}: {megabytes([pid])} MB, idle at {share:.1%} of a core", flush=True)


def measure(demo: Demo, count: int, seconds: float) -> None:
    merchant = Merchant(demo)
    operate(demo, "merchants", "update", merchant.id, "--key-requests", 60_000)
    headers = {"Authorization": f"Bearer {merchant.key}"}

    def new_payment() -> str | None:
        intent = demo.send("POST", "/v1/payment_intents", urlencode(PIX), headers=headers).json
        return intent["id"] if intent.get("status") == "requires_action" else None

    oldest, done = eventually(new_payment), 1
    for goal in (1, max(1, count // 10), count):
        asyncio.run(fill(demo, merchant.key, done, goal))
        done = goal
        report(f"{goal} waiting", demo, seconds)
    demo.kill_node()
    start = time.monotonic()
    demo.restart_node()
    eventually(new_payment, within=600)
    print(f"killed and restarted: takes a payment after {time.monotonic() - start:.1f} s")
    report(f"{count} waiting, after the restart", demo, seconds)
    kept = demo.send("GET", f"/v1/payment_intents/{oldest}", headers=headers).json
    assert kept["status"] == "requires_action", kept


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--payments", type=int, default=1_000_000)
    parser.add_argument("--idle", type=float, default=20, help="seconds of each measurement")
    options = parser.parse_args()
    if options.payments < 1 or options.idle <= 0:
        parser.error("--payments and --idle have to be positive")
    with tempfile.TemporaryDirectory() as folder:
        demo = Demo(Path(folder))
        demo.shape = ["--nodes", 1, "--processors", "pix", "--software-vault"]
        try:
            measure(demo.start(), options.payments, options.idle)
        finally:
            run("demo", "stop", "--dir", demo.folder, timeout=300)


if __name__ == "__main__":
    main()
