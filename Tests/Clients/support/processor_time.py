"""A plugin that records the processor time of each test, with all that the tests start."""

import ctypes
import os
import platform
import struct
from collections import Counter
from collections.abc import Generator
from pathlib import Path

import pytest

PERF_EVENT_OPEN = {"x86_64": 298, "aarch64": 241}
# Of perf_event_attr: a software event, the attribute's size, the task clock; children inherit it.
TASK_CLOCK = struct.pack("IIQQQQQ", 1, 64, 1, 0, 0, 0, 0b10).ljust(64, b"\0")
CLOSE_ON_EXEC = 8
SLOWEST_TEST_COUNT = 10


class ProcessorClock:
    """Counts this process and all that descend from it, also demos that have detached."""

    def __init__(self) -> None:
        number = PERF_EVENT_OPEN.get(platform.machine())
        call = ctypes.CDLL(None).syscall
        self.counter = call(number, TASK_CLOCK, 0, -1, -1, CLOSE_ON_EXEC) if number else -1
        self.last = 0.0

    def lap(self) -> float:
        """Seconds since the last call. Where the kernel refuses a counter, demos are missing."""
        if self.counter < 0:
            now = sum(os.times()[:4])
        else:
            now = struct.unpack("Q", os.read(self.counter, 8))[0] / 1e9
        spent, self.last = now - self.last, now
        return spent


class ProcessorTime:
    """A shared cluster counts for the test that runs while it works."""

    def __init__(self, config: pytest.Config) -> None:
        self.clock = ProcessorClock()
        self.records: Path | None = config.getoption("records")
        self.tier: str | None = config.getoption("tier")
        # By the test, and by its set-up, call and tear-down.
        self.spent: Counter[tuple[str, str]] = Counter()
        self.waited: Counter[tuple[str, str]] = Counter()

    def pytest_collection_finish(self) -> None:
        self.clock.lap()

    @pytest.hookimpl(wrapper=True)
    def pytest_runtest_makereport(self) -> Generator[None, pytest.TestReport, pytest.TestReport]:
        report = yield
        report.processor_seconds = self.clock.lap()
        return report

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        self.spent[report.nodeid, report.when] += getattr(report, "processor_seconds", 0)
        self.waited[report.nodeid, report.when] += report.duration

    def pytest_terminal_summary(self, terminalreporter: pytest.TerminalReporter) -> None:
        terminalreporter.write_line("\nThe slowest client tests, in seconds of the processor:")
        for (test, phase), seconds in self.spent.most_common(SLOWEST_TEST_COUNT):
            terminalreporter.write_line(f"{seconds:7.1f}  {test} ({phase})")
        if self.records:
            self.record(self.records)

    def record(self, folder: Path) -> None:
        """Writes the seconds of each file for Tests/weight.py, and those of each test."""
        files: Counter[str] = Counter()
        for kind, counted in (("processor", self.spent), ("clock", self.waited)):
            for (test, _), seconds in counted.items():
                files[f"{folder.name} {kind} {test.partition('::')[0]}"] += seconds
        lines = (f"{seconds:.1f} {key}\n" for key, seconds in files.items())
        (folder / f"clients-{self.tier}.weight").write_text("".join(lines))
        lines = (
            f"{seconds:.2f} {self.waited[test, phase]:.2f} {phase} {test}\n"
            for (test, phase), seconds in self.spent.most_common()
        )
        (folder / f"clients-{self.tier}.tests").write_text("".join(lines))
