#!/usr/bin/env python3
"""Says which lines of Core, System and Server the tests have run.

    line_coverage.py BUILT PROFILES FOLDER

BUILT has the programs and tests with counters, and PROFILES what their processes have counted.
FOLDER gets uncovered.txt, and lcov.info for editors. Exits with 1 below the goal.
"""

import argparse
import itertools
import json
import subprocess
import sys
from collections import Counter, defaultdict
from pathlib import Path

LAYERS = ("Core", "System", "Server")
PROGRAMS = ("sunny", "sunny-lab", "sunnyPackageTests.xctest")
GOAL_PERCENT = 95


def exported(built: Path, profiles: Path, folder: Path) -> str:
    """The counts of all processes together, in the format of LCOV."""
    raw = sorted(profiles.glob("*.profraw"))
    if not raw:
        sys.exit(f"{profiles} has no profiles: make coverage")
    # Those on the PATH may be of another LLVM, which cannot read the profiles.
    paths = json.loads(subprocess.check_output(["swiftc", "-print-target-info"]))["paths"]
    tools = Path(paths["runtimeResourcePath"]).parents[1] / "bin"
    merged = folder / "merged.profdata"
    subprocess.run([tools / "llvm-profdata", "merge", "-sparse", "-o", merged, *raw], check=True)
    objects = [f"-object={built / name}" for name in PROGRAMS]
    options = ["-format=lcov", "-skip-functions", "-skip-branches", f"-instr-profile={merged}"]
    return subprocess.check_output([tools / "llvm-cov", "export", *options, *objects], text=True)


class Coverage:
    """Each line with code counts once. llvm-cov's sums count it for every closure that it is in."""

    def __init__(self, lcov: str) -> None:
        self.files: dict[Path, dict[int, bool]] = defaultdict(dict)
        self.llvm: Counter[str] = Counter()
        path = None
        for line in lcov.splitlines():
            key, _, value = line.partition(":")
            if key == "SF":
                path = Path(value.rpartition("/Sources/")[2])
            elif path is None or path.parts[0] not in LAYERS:
                continue
            elif key == "DA":
                number, count = map(int, value.split(","))
                # A count may be the difference of two counters, and then is negative, printed
                # without its sign, where threads have raced.
                self.files[path][number] = 0 < count < 1 << 63
            elif key in ("LH", "LF"):
                self.llvm[key] += int(value)

    def count(self, folder: Path) -> tuple[int, int]:
        """The lines below a folder of Sources: those that ran, and all."""
        files = [lines for path, lines in self.files.items() if path.is_relative_to(folder)]
        return sum(sum(lines.values()) for lines in files), sum(map(len, files))

    def table(self) -> str:
        targets = sorted({Path(*path.parts[:2]) for path in self.files})
        rows = [(str(it), *self.count(it)) for it in [*targets, *map(Path, LAYERS)]]
        rows.append(("in all", *self.count(Path())))
        rows.append(("as llvm-cov sums", self.llvm["LH"], self.llvm["LF"]))
        # Rounded down, so that a missed goal never reads as reached.
        return f"{'':28}{'lines':>8}{'not run':>9}{'run':>9}\n" + "\n".join(
            f"{name:28}{lines:8}{lines - run:9}{1000 * run // lines / 10:7.1f} %"
            for name, run, lines in rows
            if lines
        )

    def uncovered(self) -> str:
        found = []
        for path, lines in sorted(self.files.items()):
            for has_run, group in itertools.groupby(sorted(lines), lines.get):
                if not has_run:
                    numbers = list(group)
                    last = f"-{numbers[-1]}" if len(numbers) > 1 else ""
                    found.append(f"Sources/{path}:{numbers[0]}{last}\n")
        return "".join(found)


def main() -> int:
    parser = argparse.ArgumentParser(description="Says which lines the tests have run.")
    for name in ("built", "profiles", "folder"):
        parser.add_argument(name, type=Path)
    options = parser.parse_args()
    lcov = exported(options.built, options.profiles, options.folder)
    coverage = Coverage(lcov)
    (options.folder / "lcov.info").write_text(lcov)
    (options.folder / "uncovered.txt").write_text(coverage.uncovered())
    print(f"{coverage.table()}\nThe lines that did not run: {options.folder / 'uncovered.txt'}")
    run, lines = coverage.count(Path())
    if not lines or 100 * run < GOAL_PERCENT * lines:
        print(f"FAILED: the goal is {GOAL_PERCENT} %")
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
