"""Measures the time and memory of a trial balance and a journal, on three nodes.

    make bench-books
    make bench-books ARGS="--payments 1000000 --repeat 1"

Filling takes far longer than the reports. So they also run through a proxy that fetches each full
portion of lines `--repeat` times: the nodes and the command then do the work of a larger month,
except that its pages are cached. A settled payment has two entries.
"""

import argparse
import asyncio
import itertools
import json
import re
import subprocess
import tempfile
import threading
import time
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import UTC, datetime, timedelta
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

from bench_filings import megabytes
from bench_settlement import close_day, load
from support.demo import Demo, binary, run
from support.money import Merchant, operate

NUMBER = "(?:[89a-f].)*[0-7]."
# `PostingAsk` for lines of test mode: the shard's slot, a day and a page's number, and the end.
LINES = re.compile(f"/admin/postings\\?ask=({NUMBER})000300{NUMBER}{NUMBER}(.+)")


@contextmanager
def repeating(demo: Demo, count: int) -> Iterator[str]:
    """A reader that gets the previous portion again asks for the same place again."""
    previous: dict[object, str] = {}
    asked: Counter[str] = Counter()

    class Repeater(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            path = re.sub(r"now=\d+&", "", self.path)
            if found := LINES.fullmatch(path):
                asked[path] += 1
                if asked[path] >= count:
                    previous[found.groups()] = path
                path = previous.setdefault(found.groups(), path)
            body = demo.page(path)[2].encode()
            self.send_response_only(200)
            self.send_header("Content-Length", str(len(body)))
            self.send_header("Connection", "close")
            self.end_headers()
            self.wfile.write(body)

    with HTTPServer(("127.0.0.1", 0), Repeater) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"127.0.0.1:{server.server_port}"
        server.shutdown()


def measure(demo: Demo, admin: str, name: str) -> None:
    def nodes() -> int:
        return max(megabytes(node["pid"]) for node in demo.nodes)

    today, margin = datetime.now(UTC).date(), timedelta(days=2)
    file = demo.folder / name
    command = f"books {file.stem} --from {today - margin} --through {today + margin} --mode test"
    command += f" --admin {admin} -o json --into {file}"
    start, before, own, theirs = time.monotonic(), nodes(), 0, 0
    with subprocess.Popen([binary(), *command.split()], stdout=subprocess.PIPE) as process:
        while process.poll() is None:
            own, theirs = max(own, megabytes(process.pid)), max(theirs, nodes())
            time.sleep(0.02)
        count = json.loads(process.communicate()[0]).get("entries")
    size = f", {count} entries in {file.stat().st_size // 10**6} MB" if count else ""
    print(
        f"{name}: {time.monotonic() - start:.1f} s{size}; the command {own} MB, "
        f"a node from {before} to {theirs} MB",
        flush=True,
    )
    file.unlink()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--payments", type=int, default=100_000)
    parser.add_argument("--repeat", type=int, default=11)
    options = parser.parse_args()
    reports = ["balance.csv", "journal.csv", "journal.beancount"]
    with tempfile.TemporaryDirectory() as folder:
        demo = Demo(Path(folder), nodes=3).start()
        try:
            shops = [Merchant(demo) for _ in range(8)]
            for shop in shops:
                operate(demo, "merchants", "update", shop.id, "--key-requests", 60_000)
            asyncio.run(load(demo, [it.key for it in shops], itertools.repeat(0, options.payments)))
            close_day(demo)
            for name in reports:
                measure(demo, demo.node["admin"], name)
            for name in reports if options.repeat > 1 else []:
                with repeating(demo, options.repeat) as admin:
                    measure(demo, admin, name)
        finally:
            run("demo", "stop", "--dir", folder, timeout=300)


if __name__ == "__main__":
    main()
