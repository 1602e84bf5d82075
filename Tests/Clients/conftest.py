"""The gateway under test: `sunny demo` as a user starts it.

Tests share one demo where they only make objects of their own, and have one to themselves where
they break something.

A node holds a sixth of a gigabyte for its journal before the first payment, and some
hundred nodes run here; therefore a folder goes with its test, unless the test has failed.
"""

import ctypes
import gc
import os
import re
import shutil
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path

import pytest
from playwright.sync_api import Browser
from support.browser import running_browser
from support.cards import find_card_numbers
from support.demo import Demo
from support.paths import CLIENTS
from support.processor_time import ProcessorTime
from support.site import Site, running_site
from support.tiers import Tier
from support.waiting import pass_midnight

CLONE_NEWNET = 0x4000_0000

# Tests wait for timers about as long as they compute, and long ones twice as long. Swift tests fill
# the gaps. More workers end no sooner on two cores, and make nodes miss their heartbeats.
WORKER_COUNT, LONG_WORKER_COUNT = 3, 4

# On one disk, every node's sync would wait for the writes of all other tests.
MEMORY_FOLDER = "/dev/shm"
# Two dozen journals and a Debian, twice over.
MEMORY_BYTES_MIN = 10 << 30

# The long files begin first, so that none of them runs alone in the end. Those that compute stand
# between those that wait.
LONGEST = [
    *("shops", "membership", "package", "restore", "console_pages", "operator_console"),
    *("go_live", "calendar", "traps", "lost_access"),
    *("rolling_upgrade", "vault_cluster", "openapi", "link_credentials", "checkout_page"),
    *("chaos_deployed", "cut_over", "restore_window", "web_links", "webhooks"),
    *("chaos_processes", "signer", "routing", "shop", "bench", "cluster", "lake", "backups"),
    *("processor_books", "stripe_js", "crashes", "releases", "privacy", "console", "settlement"),
    *("processor_faults", "operators", "growth", "hsms", "evidence", "reports", "till", "canary"),
    *("restore_splits", "rule_packs", "devices", "vault", "retention", "lifecycle", "totals"),
    *("till_hour", "telemetry", "sample_demo"),
]

# The folders that are given back, each with how many tests had failed when it was lent.
RETURNED = pytest.StashKey[list[tuple[Path, int]]]()


def pytest_xdist_auto_num_workers(config: pytest.Config) -> int:
    """Several files at a time, where each can have a network of its own."""
    probe = subprocess.run(["unshare", "--net", "true"], capture_output=True, check=False)
    count = LONG_WORKER_COUNT if config.getoption("tier") == "long" else WORKER_COUNT
    return count if probe.returncode == 0 else 0


def has_memory_folder() -> bool:
    """Whether it has room, and may hold the programs and devices of a Debian."""
    if not os.access(MEMORY_FOLDER, os.W_OK):
        return False
    found = os.statvfs(MEMORY_FOLDER)
    is_restricted = found.f_flag & (os.ST_NOEXEC | os.ST_NODEV)
    return not is_restricted and found.f_bavail * found.f_frsize >= MEMORY_BYTES_MIN


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--tier", choices=["first", "long", "virtual"], help="see support/tiers.py")
    parser.addoption("--records", type=Path, help="a folder for the tests' names and times")


def with_part(argument: str) -> str:
    """Completes `test_refunds.py::test_a` to `integrate/test_refunds.py::test_a`."""
    name = argument.partition("::")[0]
    parts = [it.parent for it in CLIENTS.glob("*/test_*.py") if it.name == name]
    return f"{parts[0]}/{argument}" if parts else argument


def pytest_configure(config: pytest.Config) -> None:
    config.args = [with_part(it) for it in config.args]
    config.pluginmanager.register(Tier(config))
    config.pluginmanager.register(ProcessorTime(config))
    # By default the collector walks the SDKs' million objects too often.
    gc.set_threshold(10_000)
    if "TMPDIR" not in os.environ and has_memory_folder():
        os.environ["TMPDIR"] = tempfile.tempdir = MEMORY_FOLDER
    # Otherwise one worker could take the port of a node that another has just killed.
    if "PYTEST_XDIST_WORKER" in os.environ:
        assert ctypes.CDLL(None).unshare(CLONE_NEWNET) == 0
        subprocess.run(["ip", "link", "set", "lo", "up"], check=True)


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    places = {f"test_{name}": place for place, name in enumerate(LONGEST)}
    items.sort(key=lambda item: (places.get(item.path.stem, len(places)), item.path.name))


@pytest.hookimpl(wrapper=True)
def pytest_runtest_protocol(item: pytest.Item) -> Iterator[None]:
    # Only here is it known how the last fixture ended, which compares the books.
    outcome = yield
    returned = item.session.stash.setdefault(RETURNED, [])
    while returned:
        folder, failures = returned.pop()
        if item.session.testsfailed == failures:
            shutil.rmtree(folder)
    return outcome


@pytest.fixture(scope="module", autouse=True)
def file_within_a_day() -> None:
    """Midnight settles and pays out, which a test that counts its days does not expect."""
    pass_midnight(within=150)


@pytest.fixture(autouse=True)
def case_within_a_day() -> None:
    """A longer file meets midnight between two tests."""
    pass_midnight(within=60)


def lent(request: pytest.FixtureRequest, factory: pytest.TempPathFactory) -> Iterator[Path]:
    """A folder that is removed after its tests, if none of them failed."""
    failures = request.session.testsfailed
    folder = factory.mktemp(re.sub(r"\W", "_", request.node.name)[:40] or "session")
    yield folder
    request.session.stash.setdefault(RETURNED, []).append((folder, failures))


@pytest.fixture
def tmp_path(
    request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[Path]:
    """A folder for one test."""
    yield from lent(request, tmp_path_factory)


@pytest.fixture(scope="module")
def module_path(
    request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[Path]:
    """A folder for what the tests of one module share."""
    yield from lent(request, tmp_path_factory)


def started(folder: Path) -> Iterator[Demo]:
    """A demo whose books must agree with the acquirer's in the end, whatever was done to it."""
    demo = Demo(folder)
    try:
        yield demo.start()
        demo.assert_reconciled()
    finally:
        demo.stop()


@pytest.fixture(scope="session")
def demo(
    request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[Demo]:
    """The demo that all tests share which leave it as they found it."""
    for folder in lent(request, tmp_path_factory):
        yield from started(folder)


@pytest.fixture(scope="module")
def regional_demo(module_path: Path) -> Iterator[Demo]:
    """A demo with all payment methods. Its tests may leave payers waiting.

    Its seven processes use more of the processor in half an idle minute than for a new start.
    """
    demo = Demo(module_path / "regional-demo", methods=True)
    try:
        yield demo.start()
    finally:
        demo.stop()


@pytest.fixture
def new_demo(tmp_path: Path) -> Iterator[Demo]:
    """A demo for one test."""
    yield from started(tmp_path / "demo")


@pytest.fixture(scope="module")
def own_demo(module_path: Path) -> Iterator[Demo]:
    """A demo for the tests of one module, which may kill what it consists of."""
    yield from started(module_path / "own-demo")


@pytest.fixture
def site(tmp_path: Path) -> Iterator[Site]:
    with running_site(tmp_path) as site:
        yield site
    assert not find_card_numbers(site.backups)


@pytest.fixture(scope="module")
def browser() -> Iterator[Browser]:
    """For one module: its driver runs an event loop, beside which other tests can run none."""
    with running_browser() as browser:
        yield browser
