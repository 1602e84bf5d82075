"""Copies of the program with a trap in one function, and a service manager that restarts nodes."""

import platform
import shutil
import subprocess
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from support.demo import binary
from support.made_cluster import MadeCluster

# The instruction by which Swift itself traps.
TRAP = {"x86_64": bytes.fromhex("0f0b"), "aarch64": bytes.fromhex("200020d4")}
# RestartSec of the package's service.
RESTART_SECONDS = 2


def planted(folder: Path, *symbols: str) -> str:
    """A copy of the program that traps in the functions whose mangled names begin so."""
    table = subprocess.check_output(["nm", "--defined-only", "--no-sort", binary()], text=True)
    addresses: list[int] = []
    for symbol in symbols:
        rows = [line.split() for line in table.splitlines() if f" {symbol}" in line]
        # A merged function is shared with others.
        found = [int(at, 16) for at, kind, name in rows if kind in "tT" and name[-2:] != "Tm"]
        assert found, f"the program has no function {symbol}"
        addresses += found
    headers = subprocess.check_output(["readelf", "--segments", "--wide", binary()], text=True)
    [code] = [line.split() for line in headers.splitlines() if "LOAD" in line and "R E" in line]
    copy = shutil.copy(binary(), folder / "sunny")
    with open(copy, "r+b") as file:
        for address in addresses:
            file.seek(address - int(code[2], 16) + int(code[1], 16))
            file.write(TRAP[platform.machine()])
    return str(copy)


@contextmanager
def supervised(cluster: MadeCluster) -> Iterator[list[tuple[float, str]]]:
    """Restarts the nodes that end, and collects the time and the name of each."""
    deaths: list[tuple[float, str]] = []
    stopping = threading.Event()

    def watch() -> None:
        ended: dict[str, float] = {}
        while not stopping.wait(0.02):
            for name, process in list(cluster.processes.items()):
                if name not in ended and process.poll() is not None:
                    ended[name] = time.monotonic()
                    deaths.append((ended[name], name))
                elif name in ended and time.monotonic() > ended[name] + RESTART_SECONDS:
                    cluster.start_node(name)
                    del ended[name]

    thread = threading.Thread(target=watch)
    thread.start()
    try:
        yield deaths
    finally:
        stopping.set()
        thread.join()
