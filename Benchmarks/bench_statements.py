"""Measures the time and memory in which a bank's statement is read.

    make bench-statements ARGS="--entries 500000"

Reads a tenth of the entries and all of them, each as a payout of its own and as the details of one
entry, by `sunny settlement inspect`. Memory should be the same in every row.
"""

import argparse
import re
import subprocess
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path

from support.demo import binary
from support.iso20022 import DETAILS, debit, statement, transaction


def entries(count: int, is_batched: bool) -> Iterator[str]:
    references = (f"PO-000{number:014}-20000" for number in range(count))
    if not is_batched:
        yield from (debit(1050, transaction(it, 1050), f"B{it[6:20]}") for it in references)
        return
    start, end = debit(1050 * count, DETAILS, "B1").split(DETAILS)
    yield start
    yield from (transaction(it, 1050) for it in references)
    yield end


def measure(path: Path, count: int, is_batched: bool) -> None:
    start, end = statement(DETAILS, closing=-1050 * count).split(DETAILS)
    with path.open("w") as file:
        file.write(start)
        file.writelines(entries(count, is_batched))
        file.write(end)
    began = time.monotonic()
    process = subprocess.Popen([binary(), "settlement", "inspect", path], stdout=subprocess.DEVNULL)
    peak = 0
    while process.poll() is None:
        status = Path(f"/proc/{process.pid}/status").read_text()
        peak = max([peak, *map(int, re.findall(r"RssAnon:\s*(\d+)", status))])
        time.sleep(0.05)
    assert process.returncode == 0
    took = time.monotonic() - began
    print(
        f"{count:>9} {'details of one entry' if is_batched else 'entries':<20} "
        f"{path.stat().st_size >> 20:>5} MB of XML: {took:5.1f} s, {count / took:7.0f}/s, "
        f"{peak >> 10} MB of memory",
        flush=True,
    )


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--entries", type=int, default=500_000)
    count = parser.parse_args().entries
    with tempfile.TemporaryDirectory() as folder:
        for is_batched in (False, True):
            for size in (count // 10, count):
                measure(Path(folder) / "camt053.xml", size, is_batched)


if __name__ == "__main__":
    main()
