"""Measures a restore of three nodes, from empty folders to the first new payment.

    make bench-restore ARGS="--payments 1000000"

The ISO 8583 host gives only daily files, and all timers have their defaults. The original has one
node, which fills faster and leaves the same archive: a backup with nine tenths of the payments,
and a log with the rest.
"""

import argparse
import asyncio
import re
import shutil
import tempfile
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path
from urllib.parse import urlsplit

from bench_operations import keys_of
from support.paced_requests import BODY
from support.site import Site, SiteCluster, must, running_site
from support.waiting import eventually

GOAL_SECONDS = 600
PART = 50_000


async def pay(base: str, key: str, numbers: Iterator[int]) -> None:
    address = urlsplit(base)
    reader, writer = await asyncio.open_connection(address.hostname, address.port)
    request = (
        f"POST /v1/payment_intents HTTP/1.1\r\nHost: shop\r\nAuthorization: Bearer {key}\r\n"
        f"Content-Length: {len(BODY)}\r\n\r\n{BODY}"
    ).encode()
    length = re.compile(rb"(?i)content-length: (\d+)")
    for _ in numbers:
        while True:
            writer.write(request)
            head = await reader.readuntil(b"\r\n\r\n")
            answer = await reader.readexactly(int(length.findall(head)[0]))
            if head[9:12] == b"200":
                break
            # A busy machine misses deadlines.
            assert head[9:12] in (b"402", b"429", b"503"), answer
            await asyncio.sleep(0.1)
    writer.close()


async def fill(cluster: SiteCluster, keys: list[str], count: int, seconds: float) -> int:
    """Returns the number of payments, which is lower if the time does not suffice."""
    done, end = 0, time.monotonic() + seconds
    while done < count and (start := time.monotonic()) < end:
        part = min(PART, count - done)
        numbers = iter(range(part))
        await asyncio.gather(*(pay(cluster.base, key, numbers) for key in keys * 16))
        done += part
        print(f"  {done} payments, {part / (time.monotonic() - start):.0f}/s", flush=True)
    return done


@contextmanager
def step(name: str) -> Iterator[None]:
    start = time.monotonic()
    yield
    print(f"{name}: {time.monotonic() - start:.0f} s", flush=True)


def new_original(site: Site) -> SiteCluster:
    link = {"name": "acquirer", "mode": "test", "address": f"127.0.0.1:{site.port}"}
    return SiteCluster(
        site,
        links=[link | {"folder": f"{site.folder}/acquirer.files"}],
        backup={"destination": str(site.backups), "every_hours": 0},
    ).start()


def restore(original: SiteCluster, moment: list[str]) -> SiteCluster:
    with step("the new cluster's files and keys"):
        copy = SiteCluster(original.site, "eu-1@eu", "eu-2@eu", "eu-3@eu", like=original)

    def restore_node(file: Path) -> int:
        # `--latest` is refused until the original has been silent for half a minute.
        [done] = eventually(lambda: must("backup", "restore", *moment, file), within=60)
        return int(done["bytes"])

    with step("backup restore, on all nodes at once"), ThreadPoolExecutor(3) as threads:
        print(f"  {max(threads.map(restore_node, copy.files)) / 1e6:.0f} MB read by each node")
    with step("the start of the closed copy"):
        copy.start(until="restored, and closed")
    with step("reconcile --adopt"):
        report = must("reconcile", *copy.asked, "--adopt", "--original-is-off")
        sources = [it["source"] for it in report["doubts"]]
        assert "acquirer" in sources
        print(f"  {report['payments']} payments replayed; in doubt: {', '.join(sources)}")
    with step("the first new payment"):
        copy.await_all_ready()
        assert copy.pay(1200).status == "succeeded"
    return copy


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--payments", type=int, default=1_000_000)
    parser.add_argument(
        "--fill-seconds", type=float, default=float("inf"), help="make fewer payments after these"
    )
    parser.add_argument(
        "--replay", action="store_true", help="restore the backup, so that --adopt replays the log"
    )
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder, running_site(Path(folder)) as site:
        original = new_original(site)
        keys, first = keys_of(original), original.pay(1000)
        with step("the payments of the backup"):
            wanted = options.payments - options.payments // 10
            count = asyncio.run(fill(original, keys, wanted, options.fill_seconds * 0.9))
        with step("the backup"):
            backup = original.back_up("--full")
        with step("the payments of the later log"):
            later = options.payments - count if count == wanted else count // 9
            count += asyncio.run(fill(original, keys, later, float("inf")))
        last = original.pay(1100)
        with step("the original's stop, which archives the rest"):
            process = original.processes.pop("eu-1")
            process.terminate()
            assert process.wait() == 0
        for path in (original.shop / "eu-1/data").iterdir():
            if path.is_dir():
                shutil.rmtree(path)

        start = time.monotonic()
        copy = restore(original, ["--backup", backup] if options.replay else ["--latest"])
        print(
            f"{count} payments, from empty folders to the first new payment: "
            f"{time.monotonic() - start:.0f} s; the goal for a million is {GOAL_SECONDS} s"
        )
        for payment in (first, last):
            assert copy.v1.payment_intents.retrieve(payment.id).status == "succeeded"


if __name__ == "__main__":
    main()
