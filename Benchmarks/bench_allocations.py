"""Counts the allocations of a confirmed payment on three nodes, and names their largest sources.

    make bench-allocations

All processes count, the acquirer too. A source is the innermost caller beyond the standard library.
"""

import bisect
import os
import re
import struct
import subprocess
import tempfile
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import requests
from support.demo import Demo, address, binary, run

# A prime, so that no period of the work is sampled at one place.
SAMPLE = 211
DEPTH = 12
CONNECTIONS = 16
PAYMENTS = 4000
SALE = {"amount": 1000, "currency": "usd", "payment_method": "pm_card_visa", "confirm": "true"}


def pay(demo: Demo, name: str, count: int) -> None:
    key, nodes = demo.key, demo.nodes

    def connection(number: int) -> None:
        url = address(nodes[number % len(nodes)]["http"]) + "/v1/payment_intents"
        with requests.Session() as session:
            for turn in range(count // CONNECTIONS):
                headers = {"Idempotency-Key": f"{name}-{number}-{turn}"}
                session.post(url, SALE, auth=(key, ""), headers=headers).raise_for_status()

    with ThreadPoolExecutor(CONNECTIONS) as pool:
        list(pool.map(connection, range(CONNECTIONS)))


def output(*command: str, given: str = "") -> list[str]:
    done = subprocess.run(command, input=given, capture_output=True, text=True, check=True)
    return done.stdout.splitlines()


def sources(samples: bytes) -> Counter[str]:
    lines = output("nm", "--numeric-sort", "--defined-only", binary())
    starts = [int(line[:16], 16) for line in lines]
    found: list[str] = []
    for frames in struct.iter_unpack(f"{DEPTH}Q", samples):
        names = [lines[bisect.bisect(starts, at) - 1][19:] for at in frames if at < starts[-1]]
        found.append(next((name for name in names if re.match(r"\$s\d", name)), "others"))
    plain = output("swift", "demangle", "--simplified", given="\n".join(found))
    return Counter(
        re.sub(r"^(specialized |merged |.* partial function for )+", "", n) for n in plain
    )


def main() -> None:
    with tempfile.TemporaryDirectory() as place:
        library, samples = Path(place, "allocations.so"), Path(place, "samples")
        source = Path(__file__).with_name("allocations.c")
        flags = ["-shared", "-fPIC", f"-DSAMPLE={SAMPLE}", f"-DDEPTH={DEPTH}"]
        subprocess.run(["cc", *flags, "-o", library, source], check=True)
        samples.touch()
        demo = Demo(Path(place, "demo"), nodes=3)
        demo.shape += ["--regions", 1, "--software-vault"]
        os.environ.update(LD_PRELOAD=str(library), SUNNY_ALLOCATIONS=str(samples))
        try:
            demo.start()
            del os.environ["LD_PRELOAD"]
            pay(demo, "warm", PAYMENTS // 4)
            start = samples.stat().st_size
            pay(demo, "counted", PAYMENTS)
            counted = samples.read_bytes()[start:]
        finally:
            run("demo", "stop", "--dir", demo.folder)
    counts = sources(counted)
    print(f"{counts.total() * SAMPLE / PAYMENTS:7.0f}  allocations a payment")
    for name, count in counts.most_common(11):
        print(f"{count * SAMPLE / PAYMENTS:7.0f}  {name[:90]}")


if __name__ == "__main__":
    main()
