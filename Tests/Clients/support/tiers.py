"""A plugin that selects a tier of tests, and records which tests exist and which have run."""

import re
from pathlib import Path

import pytest

# Found without an import, as the first tier does not install the libraries of such a file.
LONG_FILE = re.compile(r"^pytestmark = .*pytest\.mark\.long\b", re.MULTILINE)


def tier_of(item: pytest.Item) -> str:
    if not item.get_closest_marker("long"):
        return "first"
    return "virtual" if item.get_closest_marker("virtual") else "long"


class Tier:
    """`make test` runs `first`, and `make test-long` runs `long` beside `virtual`.

    Without a name, every test runs.
    """

    def __init__(self, config: pytest.Config) -> None:
        self.name: str | None = config.getoption("tier")
        self.records: Path | None = config.getoption("records")
        self.worker: str | None = getattr(config, "workerinput", {}).get("workerid")
        self.ran: set[str] = set()

    def pytest_ignore_collect(self, collection_path: Path) -> bool | None:
        if not collection_path.match("test_*.py"):
            return None
        if self.name == "first":
            return bool(LONG_FILE.search(collection_path.read_text())) or None
        if self.name == "virtual":
            return "pytest.mark.virtual" not in collection_path.read_text() or None
        return None

    @pytest.hookimpl(tryfirst=True)
    def pytest_collection_modifyitems(self, items: list[pytest.Item]) -> None:
        # All workers collect the same.
        if self.worker in (None, "gw0"):
            self.record("listed", {item.nodeid for item in items})
        if self.name:
            items[:] = [it for it in items if tier_of(it) == self.name]

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        self.ran.add(report.nodeid)

    def pytest_sessionfinish(self) -> None:
        if self.worker is None:
            self.record("ran", self.ran)

    def record(self, kind: str, tests: set[str]) -> None:
        if self.records:
            lines = "".join(f"Tests/Clients/{test}\n" for test in sorted(tests))
            (self.records / f"clients-{self.name}.{kind}").write_text(lines)
