"""Starts others' programs, each with the Python of its own environment, which `make` made."""

import json
import os
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

HERE = Path(__file__).parent
# django-payments needs nothing that pretix does not have.
ENVIRONMENTS = {"djpayments": "pretix"}


def require_isolation() -> None:
    with open("/proc/net/route") as routes:
        assert len(routes.readlines()) <= 1, "run these by test_shops.py"


def launch(
    program: str, command: str, folder: Path, api: str, key: str, publishable_key: str
) -> subprocess.Popen[str]:
    require_isolation()
    environment = Path(sys.prefix) / "shops" / ENVIRONMENTS.get(program, program)
    variables = {
        "PATH": os.environ["PATH"],
        "PYTHONPATH": f"{HERE / program}:{HERE / 'web'}",
        "SUNNY_API": api,
        "STRIPE_SECRET_KEY": key,
        "STRIPE_PUBLISHABLE_KEY": publishable_key,
        "TEST_NETWORK": "1",
        # Tryton takes most of a minute to make its empty database.
        "DB_CACHE": str(environment),
    }
    return subprocess.Popen(
        [environment / "bin/python", "-m", "shop", command],
        env=variables,
        cwd=folder,
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        text=True,
    )


class Served:
    """A shop behind its `Front`."""

    def __init__(self, process: subprocess.Popen[str], folder: Path) -> None:
        self.process, self.folder = process, folder
        self.base: str = self._read()

    def __call__(self, command: str, *arguments: object) -> Any:
        print(json.dumps([command, *arguments]), file=self.process.stdin, flush=True)
        return self._read()

    def _read(self) -> Any:
        assert self.process.stdout
        line = self.process.stdout.readline()
        assert line, "the shop has ended"
        return json.loads(line)

    @property
    def requests(self) -> bytes:
        """All that browsers and the gateway have sent it."""
        return (self.folder / "requests.log").read_bytes()


@contextmanager
def serving(
    program: str, folder: Path, api: str, key: str, publishable: str, command: str = "serve"
) -> Iterator[Served]:
    with launch(program, command, folder, api, key, publishable) as process:
        try:
            yield Served(process, folder)
        finally:
            process.kill()
