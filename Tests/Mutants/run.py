"""Builds the sources with every bug planted and plays seeds and worlds until each is found.

    python3 run.py --scratch DIR [--seconds N] [--gateway] [--bugs 1 7 12] [--flags=FLAGS]

The bugs of the gateway's shells need a program that takes minutes to build: they are played with
--gateway, or when they are named.

Prints a table: the bug, who found it, the seconds, what was broken, and the seed or world; then
the bugs that were not found. Exit code 0 when every bug was found within its time and nothing was
found without one, 1 otherwise.
"""

import argparse
import concurrent.futures
import functools
import os
import re
import signal
import subprocess
import sys
import time
from pathlib import Path

import plant

HERE = Path(__file__).resolve().parent

# The values of a bug's `finds`, and the seeds or worlds that have to be played without a finding
# where no bug is planted, so that a finding means something. Of worlds these are the small ones.
# The gateway replays the seed of each finding without its bug instead.
FINDERS = {
    plant.GATEWAY_FINDER: 0,
    "simulate raft": 100,
    "raft model": 22,
    "liveness worlds": 300,
    "liveness explorer": 7,
}

# How a broken invariant ends a program. Another signal is none: the system ends a program that
# takes too much memory.
TRAPS = [-signal.SIGILL, -signal.SIGTRAP, -signal.SIGABRT]

# More seeds and worlds than fit any budget.
AMOUNT = "100000"

# An unaimed search has ten minutes on two cores, and runs on one here.
SEARCH_SECONDS = 1200


def program_of(finder: str) -> str:
    return "gatewayMutants" if finder == plant.GATEWAY_FINDER else "mutants"


def build(scratch: Path, programs, flags: list[str]) -> Path:
    """Builds the programs, and says where they are. The gateway's takes minutes, the first time."""
    package = scratch / "package"
    subprocess.run([sys.executable, str(HERE / "plant.py"), "--out", str(package)], check=True)
    for program in programs:
        command = [
            "swift",
            "build",
            "-c",
            "release",
            *flags,
            "--scratch-path",
            str(scratch / "build"),
            "--product",
            program,
        ]
        subprocess.run(command, cwd=package, check=True)
    return scratch / "build" / "release"


def finder_and_world(bug):
    """A bug's finder, with its world, or the number of seeds or worlds."""
    finder, _, world = bug.finds.partition(": ")
    return finder, world or AMOUNT


@functools.cache
def play(programs: Path, number: int, finder: str, amount: str, seconds: float, *seed: str):
    """The finding, or None; the last place searched; and the seconds."""
    begun = time.monotonic()
    program = programs / program_of(finder)
    command = ["stdbuf", "-oL", str(program), str(number), finder.replace(" ", "-"), amount, *seed]
    # The Makefile preloads a faster allocator.
    environment = {"SWIFT_BACKTRACE": "enable=no", "LD_PRELOAD": os.getenv("LD_PRELOAD", "")}
    try:
        done = subprocess.run(
            command,
            capture_output=True,
            errors="replace",
            timeout=seconds,
            env=environment,
            check=False,
        )
    except subprocess.TimeoutExpired as late:
        lines = (late.stdout or b"").decode(errors="replace").splitlines()
        return None, f"no end within {seconds:.0f} s, at {place(lines)}", seconds
    if done.returncode == 64 or not done.stdout:
        raise SystemExit(done.stdout + done.stderr)
    lines = done.stdout.splitlines()
    where = place(lines)
    took = time.monotonic() - begun
    if done.returncode == 0:
        return None, "played", took
    if done.returncode == 3:
        return lines[-1].removeprefix("found "), where, took
    if done.returncode in TRAPS:
        return trap(done.stderr), where, took
    return None, f"{where}, ended with code {done.returncode}", took


def place(lines: list[str]) -> str:
    """The last seed or world of a program's output, and below it the notes of a search."""
    places = [line for line in lines if line.startswith(("seed ", "world "))]
    notes = [line.removeprefix("note: ") for line in lines if line.startswith("note: ")]
    if notes:
        notes.append(f"{len(places)} seeds were played, from {places[0]} on")
    return "\n      ".join(places[-1:] + notes)


def search(programs: Path, number: int, finder: str, amount: str, seconds: float):
    """As `play`, but a seed of the gateway counts only if it is clean without the bug."""
    found, where, took = play(programs, number, finder, amount, seconds)
    if found and finder == plant.GATEWAY_FINDER:
        accused, end, _ = play(programs, 0, finder, amount, seconds, where.split()[1])
        if end != "played":
            return None, f"{where} also fails without the bug: {accused or end}", took
    return found, where, took


def trap(text: str) -> str:
    """The invariant that a program has named as it ended, cut to a line of the table."""
    message = re.search(r"Fatal error: (?:broken invariant: )?(.*)", text)
    return "a trap" + (f" ({message[1][:60].strip()})" if message else "")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--scratch", type=Path, required=True)
    parser.add_argument("--seconds", type=float, default=240)
    parser.add_argument("--gateway", action="store_true")
    parser.add_argument("--bugs", type=int, nargs="*")
    parser.add_argument("--flags", type=str.split, default=[], help="for swift build")
    options = parser.parse_args()
    parts, errors = plant.read_bugs(HERE / "bugs")
    bugs = plant.first_parts(parts)
    if errors:
        print("\n".join(errors))
        return 1
    wanted = [bug for bug in bugs if not options.bugs or bug.number in options.bugs]
    left_out = []
    if not options.bugs and not options.gateway:
        left_out = [bug for bug in wanted if finder_and_world(bug)[0] == plant.GATEWAY_FINDER]
        wanted = [bug for bug in wanted if bug not in left_out]
    strange = [bug for bug in wanted if finder_and_world(bug)[0] not in FINDERS]
    if strange:
        print("\n".join(f"{bug.path.name}: nothing is called {bug.finds}" for bug in strange))
        return 1
    finders = sorted({finder_and_world(bug)[0] for bug in wanted})
    names = sorted({program_of(finder) for finder in finders})
    programs = build(options.scratch.resolve(), names, options.flags)
    missed = []
    # One bug for each core; an explorer takes about a gibibyte.
    with concurrent.futures.ThreadPoolExecutor(2) as pool:
        clean = [
            (finder, pool.submit(play, programs, 0, finder, str(FINDERS[finder]), 600))
            for finder in finders
            if FINDERS[finder]
        ]
        for finder, run in clean:
            accused, where, took = run.result()
            if accused or where != "played":
                print(f"without a bug, {finder}: {accused or 'nothing'}, {where}")
                return 1
            print(
                f"without a bug, {finder}: {FINDERS[finder]} played in {took:.0f} s, nothing found",
                flush=True,
            )
        runs = []
        for bug in wanted:
            finder, world = finder_and_world(bug)
            seconds = SEARCH_SECONDS if world == "mixed" else options.seconds
            runs.append((bug, pool.submit(search, programs, bug.number, finder, world, seconds)))
        for bug, run in runs:
            found, where, took = run.result()
            if found is None:
                missed.append(bug)
            print(
                f"{bug.number:3} {bug.name:36} {finder_and_world(bug)[0]:17} {took:6.1f} s"
                f"  {found or 'NOT FOUND'}, {where}",
                flush=True,
            )
    print(f"{len(wanted) - len(missed)} of {len(wanted)} planted bugs were found")
    for bug in missed:
        print(f"not found: {bug.number} {bug.name} ({bug.finds}): {bug.breaks}")
    if left_out:
        print(f"{len(left_out)} of the gateway were not played: make mutants ARGS=--gateway")
    return 1 if missed else 0


if __name__ == "__main__":
    sys.exit(main())
