"""Measures how fast one shard performs records that are due at one moment, beside payments.

    make bench-due ARGS="--records 100000 --nodes 3"

The records are one merchant's Checkout sessions, which expire when the test clock moves. The same
merchant takes payments at a steady rate. Other merchants have one session each, which is due a
second later.
"""

import argparse
import asyncio
import json
import re
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path
from urllib.parse import urlencode, urlsplit

from bench_settlement import measure
from support.demo import Demo, run
from support.money import Merchant, operate
from support.waiting import eventually

SESSIONS = "/v1/checkout/sessions"
CONNECTIONS = 32
# Enough that some are in the first merchant's shard.
OTHER_MERCHANTS = 32
WAIT_SECONDS_MAX = 3600


async def create(demo: Demo, key: str, expires: int, numbers: Iterator[int]) -> list[str]:
    address, ids = urlsplit(demo.base), []
    body = urlencode(
        {
            "mode": "payment",
            "expires_at": expires,
            "line_items[0][quantity]": 1,
            "line_items[0][price_data][currency]": "usd",
            "line_items[0][price_data][unit_amount]": 1099,
            "line_items[0][price_data][product_data][name]": "Tea",
        }
    )
    reader, writer = await asyncio.open_connection(address.hostname, address.port)
    request = (
        f"POST {SESSIONS} HTTP/1.1\r\nHost: shop\r\nAuthorization: Bearer {key}\r\n"
        f"Content-Length: {len(body)}\r\n\r\n{body}"
    ).encode()
    for _ in numbers:
        writer.write(request)
        head = await reader.readuntil(b"\r\n\r\n")
        answer = await reader.readexactly(int(re.findall(rb"(?i)content-length: (\d+)", head)[0]))
        assert head.startswith(b"HTTP/1.1 200"), answer
        ids.append(json.loads(answer)["id"])
    writer.close()
    return ids


def expire(demo: Demo, watched: dict[str, list[tuple[Merchant, str]]]) -> None:
    start = time.monotonic()
    done = run("clock", "advance", "3h", "--wait", 0, "--dir", demo.folder)
    assert done.returncode == 0, done.stderr
    for name, sessions in watched.items():
        for shop, session in sessions:
            while shop.v1.checkout.sessions.retrieve(session).status == "open":
                assert time.monotonic() - start < WAIT_SECONDS_MAX, f"{session} does not expire"
                time.sleep(0.5)
        print(f"  {name} expired after {time.monotonic() - start:.1f} s", flush=True)


async def play(demo: Demo, count: int, seconds: float) -> None:
    shop, *others = (Merchant(demo) for _ in range(1 + OTHER_MERCHANTS))
    operate(demo, "merchants", "update", shop.id, "--key-requests", 60_000)
    expires, numbers = int(time.time()) + 7200, iter(range(count))
    parts = [create(demo, shop.key, expires, numbers) for _ in range(CONNECTIONS)]
    ids = [session for part in await asyncio.gather(*parts) for session in part]
    late = [(one, (await create(demo, one.key, expires + 1, iter([0])))[0]) for one in others]
    await measure("warming up", demo, [shop.key], asyncio.sleep(seconds / 3))
    await measure("payments alone", demo, [shop.key], asyncio.sleep(seconds))
    # Records of one moment are performed in the order of their ids.
    watched = {"the other merchants' sessions": late, "the last session": [(shop, max(ids))]}
    work = asyncio.to_thread(expire, demo, watched)
    await measure(f"beside {count} due records", demo, [shop.key], work)
    # Sessions that began before the last one may still be committing.
    eventually(
        lambda: not shop.v1.checkout.sessions.list({"status": "open"}).data,
        within=2,
        what="no session is open",
    )


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--records", type=int, default=100_000)
    parser.add_argument("--nodes", type=int, default=3)
    parser.add_argument("--alone", type=float, default=60, help="seconds of payments alone")
    options = parser.parse_args()
    if options.records < 1 or options.alone < 3:
        parser.error("--records has to be at least 1, and --alone at least 3")
    with tempfile.TemporaryDirectory() as folder:
        demo = Demo(Path(folder), nodes=options.nodes)
        try:
            asyncio.run(play(demo.start(), options.records, options.alone))
        finally:
            run("demo", "stop", "--dir", folder, timeout=300)


if __name__ == "__main__":
    main()
