#!/usr/bin/env python3
"""Runs the parts of `make test` or `make test-long`, and says how long each took.

    run.py BUILT --tier first|long --records FOLDER  builds into BUILT, and runs a tier
    run.py BUILT --only PATTERN     the Swift tests whose names match, as they are built
    run.py BUILT --profiles FOLDER  every test of a build with counters; FOLDER gets the counts

A process runs its Swift tests one by one, so that a test with a deadline never competes with an
explorer. Tests in virtual time get the processor time that the client tests leave.
"""

import argparse
import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import time
from collections import Counter
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from pathlib import Path

import weight

ROOT = Path(__file__).resolve().parents[1]

# Targets whose tests use sockets, other programs or the machine's clock.
REAL_TIME = re.compile(
    r"(Acquirer|HTTPClient|Ingress|NodeTLS|PostQuantum|Settings|Signing|Transport|Webhooks)Tests\b"
)
# Begun first, so that no core works alone in the end.
SLOW = re.compile(
    r"SimulatorTests\.GatewayScenario|(Raft|Payments)Tests\.(Model|Explorer|Share)|TransportTests"
)

# Swift Testing would unwind the stack at every thrown error, of which explorers and fuzzers throw
# millions, for backtraces that it does not print.
VARIABLES = {"NO_COLOR": "1", "SWT_SWIFT_ERROR_BACKTRACING_ENABLED": "0"}

# Swift's threads set their own niceness, which would undo `nice` for root.
WHEN_IDLE = ["chrt", "--idle", "0"]

TEST_ENDED = re.compile(
    r"\S Test (?!run |case )(.+?)(?: with \d+ test cases?)? (passed|failed) after"
)
TEST_SKIPPED = re.compile(r"\S Test .+ skipped")
RUN_ENDED = re.compile(r"\S Test run with (\d+) tests? ")
SLOWEST_COUNT = 10


@dataclass
class Tally:
    """The Swift tests that have run."""

    outcomes: Counter[str] = field(default_factory=Counter)
    processor_seconds: list[tuple[float, str]] = field(default_factory=list)
    suite_seconds: Counter[str] = field(default_factory=Counter)
    ran: list[str] = field(default_factory=list)

    def add(self, other: "Tally") -> None:
        self.outcomes += other.outcomes
        self.processor_seconds += other.processor_seconds
        self.suite_seconds += other.suite_seconds
        self.ran += other.ran


def processor_seconds(pid: int) -> float:
    fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    return sum(map(int, fields[11:15])) / os.sysconf("SC_CLK_TCK")


def group_of(name: str, tier: str | None) -> str:
    """The tests of a target share a process, whose start costs more than most suites do."""
    suite = name.partition("/")[0]
    is_slow = SLOW.match(suite) or (suite.startswith("Simulator") and tier != "first")
    return suite if is_slow else name.partition(".")[0]


def listed_tests(command: list[str]) -> dict[str, str]:
    """The tier of each test. Only the first version of the event stream has the tags."""
    with tempfile.NamedTemporaryFile("r") as stream:
        events = ["--event-stream-output-path", stream.name, "--event-stream-version", "0"]
        names = subprocess.check_output([*command, "--list-tests", *events], text=True).splitlines()
        records = [json.loads(line)["payload"] for line in stream]
    # A function's id ends in its place in the source. A suite's tag holds for all its tests.
    tagged = tuple(
        (it["id"].rpartition(")/")[0] + ")" if it["kind"] == "function" else it["id"] + "/")
        for it in records
        if ".long" in it.get("_tags", [])
    )
    return {name: "long" if name.startswith(tagged) else "first" for name in names}


class SwiftTests:
    """The tests of a bundle that are in a tier, or whose names match a pattern."""

    def __init__(self, built: Path, pattern: str = "", tier: str | None = None) -> None:
        self.command = [
            str(built / "sunnyPackageTests.xctest"),
            "--testing-library",
            "swift-testing",
        ]
        self.tally = Tally()
        self.listed = listed_tests(self.command)
        self.suites: dict[str, list[str]] = {}
        for name, its_tier in self.listed.items():
            if re.search(pattern, name) and tier in (None, its_tier):
                group = name.partition("/")[0] if pattern else group_of(name, tier)
                self.suites.setdefault(group, []).append(name)
        chosen = {name for names in self.suites.values() for name in names}
        self.partial_suites = {name.partition("/")[0] for name in self.listed.keys() - chosen}

    def run(self, real_time: bool) -> bool:
        suites = [name for name in self.suites if bool(REAL_TIME.match(name)) == real_time]
        suites.sort(key=lambda name: (not SLOW.match(name), not name.startswith("Simulator")))
        failed = self.tally.outcomes["failed"]
        with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
            for tally in pool.map(lambda suite: self.run_suite(suite, real_time), suites):
                self.tally.add(tally)
        return self.tally.outcomes["failed"] == failed

    def run_suite(self, suite: str, real_time: bool) -> Tally:
        names = self.suites[suite]
        # Swift Testing matches every test against every alternative, so whole suites are named.
        suites = {name: name.partition("/")[0] for name in names}
        starts = {name if its in self.partial_suites else its for name, its in suites.items()}
        wanted = "|".join(map(re.escape, sorted(starts)))
        command = [*self.command, "--no-parallel", "--filter", f"^({wanted})(/|$)"]
        tally, lines, spent, count = Tally(), [], 0.0, 0
        with subprocess.Popen(
            command if real_time else [*WHEN_IDLE, *command],
            cwd=ROOT,
            env={**os.environ, **VARIABLES},
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            errors="replace",
        ) as process:
            for line in process.stdout or []:
                lines.append(line)
                if ended := TEST_ENDED.match(line):
                    before, spent = spent, processor_seconds(process.pid)
                    tally.outcomes[ended[2]] += 1
                    tally.processor_seconds.append((spent - before, f"{suite} {ended[1]}"))
                elif TEST_SKIPPED.match(line):
                    tally.outcomes["skipped"] += 1
                elif ended := RUN_ENDED.match(line):
                    count = int(ended[1])
        tally.suite_seconds[suite] = spent
        tally.ran = names if count == len(names) else []
        if process.returncode != 0 or count != len(names):
            # A crash, or a test that was listed and did not run, has no line of its own.
            tally.outcomes["failed"] = max(1, tally.outcomes["failed"])
            say(f"{''.join(lines)}{suite} FAILED; {count} of its {len(names)} tests ran")
        else:
            # Explorers and simulations print how much they have visited.
            printed = "".join(line for line in lines if re.match(r"[a-z]+\b", line))
            say(f"{printed}{suite}: {tally.outcomes['passed']} passed")
        return tally

    def print_times(self) -> None:
        say("\nThe slowest Swift tests, in seconds of the processor:")
        for seconds, name in sorted(self.tally.processor_seconds, reverse=True)[:SLOWEST_COUNT]:
            say(f"{seconds:7.1f}  {name}")

    def record(self, folder: Path) -> None:
        for kind, names in (("listed", self.listed), ("ran", self.tally.ran)):
            (folder / f"swift.{kind}").write_text("".join(f"{name}\n" for name in names))
        suites = self.tally.suite_seconds.items()
        seconds = {(folder.name, "processor", suite): it for suite, it in suites}
        (folder / "swift.weight").write_text(weight.lines(seconds))
        tests = sorted(self.tally.processor_seconds, reverse=True)
        (folder / "swift.tests").write_text("".join(f"{it:.1f} {name}\n" for it, name in tests))

    def summary(self) -> str:
        counts = self.tally.outcomes
        return "swift: " + ", ".join(f"{counts[w]} {w}" for w in ("passed", "failed", "skipped"))


def say(text: str) -> None:
    sys.stdout.write(text + "\n")
    sys.stdout.flush()


def clock(seconds: float) -> str:
    return f"{int(seconds) // 60:3}:{int(seconds) % 60:02}"


def make(*targets: str) -> Callable[[], bool]:
    command = ["make", "--no-print-directory", *targets]
    return lambda: subprocess.run(command, cwd=ROOT, check=False).returncode == 0


class Parts:
    """Runs parts, and keeps a line about each."""

    def __init__(self) -> None:
        self.lines: list[str] = []
        self.begun = time.monotonic()

    def print_times(self) -> None:
        took = clock(time.monotonic() - self.begun)
        say("\n".join(["\nThe parts:", *self.lines, f"{took}  in all"]))

    def run(self, parts: dict[str, Callable[[], bool]]) -> bool:
        """Runs these side by side; whether all passed."""

        def timed(name: str) -> bool:
            say(f"== {name}")
            begun = time.monotonic()
            passed = parts[name]()
            beside = "" if name == next(iter(parts)) else ", meanwhile"
            took = clock(time.monotonic() - begun)
            self.lines.append(f"{took}  {name}{beside}{'' if passed else ': FAILED'}")
            return passed

        with ThreadPoolExecutor(len(parts)) as pool:
            return all(list(pool.map(timed, parts)))


class Tier:
    """The programs and Swift tests of one build, and the folder of what they have run."""

    def __init__(self, built: Path, name: str | None = None, records: Path | None = None) -> None:
        """Without a name, every test runs."""
        self.built, self.name, self.records, self.parts = built, name, records, Parts()
        self.tests: SwiftTests | None = None

    def clients(self, target: str = "test-clients") -> Callable[[], bool]:
        options = [f"--tier={self.name}"] if self.name and target == "test-clients" else []
        options += [f"--records={self.records}"] if self.records else []
        return make(target, f"BINARY={self.built / 'sunny'}", f"ARGS={shlex.join(options)}")

    def swift(self, real_time: bool) -> bool:
        self.tests = self.tests or SwiftTests(self.built, tier=self.name)
        return self.tests.run(real_time)

    def run_first(self) -> bool:
        """The client tests wait for timers about half of their time. Other work fills that."""

        def build_and_run() -> bool:
            return make("build-quick-tests")() and self.swift(real_time=False)

        tools = {"the tests' tools, lint and WebAssembly": make("test-setup", "lint", "wasm")}
        if not self.build({"build": make("build-quick"), **tools}):
            return False
        passed = self.parts.run(
            {"client tests": self.clients(), "Swift tests: build, and virtual time": build_and_run}
        )
        return self.tests is not None and self.run_real_time() and passed

    def run_long(self) -> bool:
        tools = {"the long tests' tools": make("test-long-setup")}
        if not self.build({"build": make("build-long-tests"), **tools}):
            return False
        assert self.records
        sizes = weight.optimized_code(self.built).items()
        code = {("long", "code", module): size for module, size in sizes}
        (self.records / "code.weight").write_text(weight.lines(code))
        return self.run_built({"client tests in virtual time": self.clients("test-virtual")})

    def build(self, parts: dict[str, Callable[[], bool]]) -> bool:
        # Downloads and the build's first steps each leave a core idle.
        return self.parts.run({"set-up": make("build-setup")}) and self.parts.run(parts)

    def run_real_time(self) -> bool:
        return self.parts.run({"Swift tests in real time": lambda: self.swift(real_time=True)})

    def run_built(self, beside: dict[str, Callable[[], bool]]) -> bool:
        virtual = {"Swift tests in virtual time": lambda: self.swift(real_time=False)}
        passed = self.run_real_time()
        return self.parts.run({"client tests": self.clients(), **virtual, **beside}) and passed

    def report(self) -> None:
        if self.tests:
            self.tests.print_times()
            if self.records:
                self.tests.record(self.records)
                say(weight.report(self.records))
            say(self.tests.summary())
        self.parts.print_times()


def run_tier(built: Path, name: str, records: Path) -> bool:
    """tiers.py and weight.py read the tier's folder in `records`."""
    tier = Tier(built, name, records / name)
    shutil.rmtree(records / name, ignore_errors=True)
    (records / name).mkdir(parents=True)
    passed = tier.run_first() if name == "first" else tier.run_long()
    tier.report()
    return passed


def run_counted(built: Path, profiles: Path) -> bool:
    """Processes count in mapped files (%c), two for each program (%2m), so a kill loses nothing."""
    shutil.rmtree(profiles, ignore_errors=True)
    # On a disk, a process would wait whenever a page of its counters is written back.
    with tempfile.TemporaryDirectory(prefix="sunny-profiles-", dir="/dev/shm") as folder:
        os.environ["LLVM_PROFILE_FILE"] = f"{folder}/%2m%c.profraw"
        tier = Tier(built)
        try:
            return tier.run_built({})
        finally:
            tier.report()
            shutil.copytree(folder, profiles)


def run_only(built: Path, pattern: str) -> bool:
    try:
        tests = SwiftTests(built, pattern)
    except re.error as error:
        sys.exit(f"{pattern} is not a regular expression: {error}")
    if not tests.suites:
        sys.exit(f"no test matches {pattern}; a test is called like RaftTests.FuzzTests/messages()")
    passed = tests.run(real_time=True) & tests.run(real_time=False)
    say(tests.summary())
    return passed


def main() -> int:
    parser = argparse.ArgumentParser(description="Runs the parts of make test.")
    parser.add_argument("built", type=Path, help="the folder of programs and tests")
    parser.add_argument("--tier", choices=["first", "long"], default="first")
    parser.add_argument("--records", metavar="FOLDER", type=Path, help="gets what a tier has run")
    parser.add_argument("--only", metavar="PATTERN", help="only the Swift tests that match")
    parser.add_argument("--profiles", metavar="FOLDER", type=Path, help="replaced by the counts")
    options = parser.parse_args()
    if options.profiles is not None:
        return 0 if run_counted(options.built, options.profiles) else 1
    if options.only is not None:
        return 0 if run_only(options.built, options.only) else 1
    return 0 if run_tier(options.built, options.tier, options.records) else 1


if __name__ == "__main__":
    sys.exit(main())
