"""Measures the time and memory of a CESOP report, in which every payment is reported.

    make bench-filings ARGS="--payments 10000000"

A node is filled to a tenth of the payments, and then to all. Filling takes far longer than the
report, so the command also reads `--replayed` payments from a server that repeats a page of the
node: that shows the command's memory, and not the node's.
"""

import argparse
import json
import re
import subprocess
import tempfile
import threading
import time
from contextlib import suppress
from datetime import UTC, datetime
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

from support.demo import Demo, binary, run
from support.filings import fill
from support.money import Merchant, operate

PAGE_COUNT = 2048


def megabytes(pid: int) -> int:
    with suppress(OSError, IndexError):
        return (
            int(re.findall(r"RssAnon:\s*(\d+)", Path(f"/proc/{pid}/status").read_text())[0]) >> 10
        )
    return 0


def measure(name: str, admin: str, node: int) -> None:
    now = datetime.now(UTC)
    with tempfile.TemporaryDirectory() as folder:
        command = f"compliance report cesop {now.year}-Q{(now.month + 2) // 3} --bic SUNNDEFF"
        command += f" --test --so-far --admin {admin} -o json --into {folder}"
        start, before, own, theirs = time.monotonic(), megabytes(node), 0, 0
        with subprocess.Popen([binary(), *command.split()], stdout=subprocess.PIPE) as process:
            while process.poll() is None:
                own, theirs = max(own, megabytes(process.pid)), max(theirs, megabytes(node))
                time.sleep(0.02)
            report = json.loads(process.communicate()[0])
        sizes = [Path(it).stat().st_size for it in report["files"]]
        print(
            f"{name}: {report['ledger'][0]['count']} payments in {time.monotonic() - start:.1f} s, "
            f"{sum(sizes) // 10**6} MB in {len(sizes)} files; the command {own} MB, "
            f"the node from {before} to {theirs} MB",
            flush=True,
        )


def replay(demo: Demo, shop: Merchant, count: int) -> None:
    pages: list[str] = []
    left = iter(range(-(-count // PAGE_COUNT) + 1))

    class Repeater(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            if shop.id not in self.path:
                text = demo.page(self.path)[2]
            elif next(left, None) is None:
                text = demo.page(self.path.replace("mode=test", "mode=live"))[2]
            else:
                pages[:] = pages or [demo.page(self.path)[2]]
                text = pages[0]
            self.send_response_only(200)
            self.send_header("Content-Length", str(len(text.encode())))
            self.send_header("Connection", "close")
            self.end_headers()
            self.wfile.write(text.encode())

    with HTTPServer(("127.0.0.1", 0), Repeater) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        measure("replayed", f"127.0.0.1:{server.server_port}", demo.node["pid"])
        server.shutdown()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--payments", type=int, default=300_000, help=f"at least {PAGE_COUNT}")
    parser.add_argument("--replayed", type=int, default=10_000_000)
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        demo = Demo(Path(folder)).start()
        try:
            shop, tenth = Merchant(demo), options.payments // 10
            operate(
                demo, "merchants", "update", shop.id, "--country", "DE", "--key-requests", 60_000
            )
            for first, count in ((0, tenth), (tenth, options.payments)):
                fill(demo, shop, count, first)
                measure("from a node", demo.node["admin"], demo.node["pid"])
            replay(demo, shop, options.replayed)
        finally:
            run("demo", "stop", "--dir", demo.folder, timeout=300)


if __name__ == "__main__":
    main()
