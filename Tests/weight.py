#!/usr/bin/env python3
"""The weight of a run: the seconds of its files of tests, and its bytes of optimized code.

    weight.py RECORDS    keeps the weight of both tiers as that of the last release

A run leaves files `*.weight` in its tier's folder of RECORDS, and prints them beside the release's.
"""

import json
import subprocess
import sys
from collections import Counter
from pathlib import Path

RELEASED = Path(__file__).with_name("released_weight.txt")
HEAD = "# The weight of the last release: see weight.py. `make weight` writes this file.\n"
TITLES = {
    "processor": "The slowest files and Swift suites, in seconds of the processor",
    "clock": "The slowest files of client tests, in seconds on the clock",
    "code": "The largest optimized modules, in bytes of code",
}
ROW_COUNT = 20

# The tier, a key of TITLES, and the name of a file, suite or module.
Key = tuple[str, str, str]


def read(*files: Path) -> Counter[Key]:
    """Each line has a number and a key. The numbers of one key are added."""
    weights: Counter[Key] = Counter()
    for file in files:
        for line in file.read_text().splitlines():
            if not line.startswith("#"):
                number, tier, kind, name = line.split(maxsplit=3)
                weights[tier, kind, name] += round(float(number))
    return weights


def lines(weights: dict[Key, float]) -> str:
    return "".join(f"{weights[key]:.0f} {' '.join(key)}\n" for key in sorted(weights))


def optimized_code(built: Path) -> dict[str, int]:
    """The bytes of machine code in each Swift module that a build has optimized."""
    commands = json.loads((built / "description.json").read_text())["swiftCommands"]
    sizes = {}
    for command in commands.values():
        objects = [it for it in command["objects"] if Path(it).exists() and Path(it).stat().st_size]
        if objects and "-Onone" not in command["otherArguments"]:
            table = subprocess.check_output(["size", "--format=gnu", "-t", *objects], text=True)
            sizes[command["moduleName"]] = int(table.splitlines()[-1].split()[0])
    return sizes


def table(now: Counter[Key], then: Counter[Key], tier: str, kind: str) -> str:
    """The heaviest of a kind beside the last release's. Empty if the run has none."""
    own, released = (
        Counter({key[2]: number for key, number in weights.items() if key[:2] == (tier, kind)})
        for weights in (now, then)
    )
    rows = [(number, released.get(name), name) for name, number in own.most_common(ROW_COUNT)]
    rows.append((own.total(), released.total() or None, "in all"))
    text = f"\n{TITLES[kind]}:\n{'now':>11} {'release':>11}\n"
    for number, before, name in rows:
        text += f"{number:11,} {'-' if before is None else f'{before:,}':>11}  {name}\n"
    return text if own else ""


def report(records: Path) -> str:
    """The tables of a tier, from its folder."""
    now, then = read(*records.glob("*.weight")), read(RELEASED)
    return "".join(table(now, then, records.name, kind) for kind in TITLES)


def main(records: Path) -> None:
    weights = read(*records.glob("*/*.weight"))
    RELEASED.write_text(HEAD + lines({key: it for key, it in weights.items() if it}))


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    main(Path(sys.argv[1]))
