"""Measures the figures that a reader decides by, and writes their tables into the benchmarks page.

    make bench-release ARGS="--against PATH"

PATH is the optimized `sunny` of the last release, as `make upgrade` builds it. Both programs take
turns in each round, so that they meet the same machine. On two cores, a round of both takes half an
hour with 20,000 renewals and 50,000 cards. The defaults are five times as large.
"""

import argparse
import json
import os
import re
import statistics
import subprocess
import sys
from collections import defaultdict
from pathlib import Path
from typing import Any

from support.demo import binary

PAGE = Path(__file__).parent.parent / "docs/internals/benchmarks.md"
PEAK = "peak.nodes_3.connections_64"
# By name, the value of each round.
Figures = dict[str, list[float]]

# A title, the figure's name, its unit, and its goal.
TABLES = {
    "payments": [
        ("payments a second", PEAK, "", ""),
        ("etcd's puts a second, by JSON", f"{PEAK} reference", "", ""),
        ("payments to those puts", f"{PEAK} ratio", "", "1"),
        ("payments to puts by gRPC", f"{PEAK}.grpc ratio", "", ""),
        ("p99 of the payments", f"{PEAK}.p99", "ms", ""),
        ("p99 of the puts by JSON", f"{PEAK}.p99 reference", "ms", ""),
        ("the payments' p99, to the puts'", f"{PEAK}.p99 ratio", "", "1"),
        ("CPU time of a payment, all processes", "processor.nodes_3", "ms", ""),
        ("the same, to etcd's put", "processor.nodes_3.to_put ratio", "", "1"),
        ("live payments a second", "live", "", ""),
        ("their p99", "live.p99", "ms", ""),
        ("their CPU time, to plain ones", "live.processor ratio", "", "1.2"),
        ("retrieves at the leader, to a bare echo", "reads.leader ratio", "", "0.5"),
        ("retrieves at a follower, to a bare echo", "reads.follower ratio", "", "0.5"),
        ("disk for a payment, each replica", "memory.disk", "bytes", "600"),
        ("memory of an idle node", "memory.idle", "MB", "100"),
        ("from `kill -9` of a leader to the next commit", "failover", "ms", ""),
    ],
    "bounds": [
        ("a shard's leader, and so one merchant", "bounds.merchant", "", ""),
        ("the owner of a region's links, which also follows that shard", "bounds.owner", "", ""),
        ("its links alone", "bounds.links", "", ""),
        ("a follower", "bounds.follower", "", ""),
    ],
    "overload": [
        ("at twice the peak: served in a second, to the peak", "overload.goodput ratio", "", "0.8"),
        ("beside a flood: another merchant's rate", "overload.others ratio", "", "0.95"),
        ("its p99, to that under the same admitted load", "overload.others.p99 ratio", "", "1.2"),
    ],
    "jobs": [
        ("renewals a second on an idle cluster", "idle renewals", "", ""),
        ("the same, to plain payments", "idle renewals ratio", "", "0.5"),
        *(
            row
            for job, title in [
                ("renewals", "renewals at one moment"),
                ("import", "import of the cards"),
                ("export", "their export"),
                ("rotation", "rotation of their keys"),
            ]
            for row in [
                (title, job, "s", ""),
                ("p99 of the payments beside it, to that alone", f"{job} ratio", "", "1.1"),
            ]
        ),
        ("stored payments a second in a full backup", "full backup of payments", "", ""),
        ("the same in a rotation", "rotation of payments", "", ""),
    ],
}


def output(*command: object, **environment: str) -> str:
    words = [str(word) for word in command]
    return subprocess.check_output(words, env=os.environ | environment, text=True)


def bench(program: str, *words: object) -> Any:
    return json.loads(output(binary(), "bench", *words, "--binary", program, "--output", "json"))


def payments(program: str) -> dict[str, float]:
    words = "payments --only peak,reads,live,bounds,overload,memory --nodes 3 --connections 64"
    rows = bench(program, *words.split(), "--postgres-scale", 0, "--rounds", 3)["rows"]
    found = {row["id"]: row["figure"]["median"] for row in rows}
    for row in rows:
        if row.get("ratio") is not None:
            found[f"{row['id']} ratio"] = row["ratio"]
            found[f"{row['id']} reference"] = row["reference"]["median"]
    return found


def failover() -> dict[str, float]:
    text = output(binary(), "bench", "--cluster-only")
    return {"failover": float(re.findall(r"kill -9 .* median (\d+) ms", text)[0])}


def renewals(program: str, count: int, peak: float) -> dict[str, float]:
    words = ["subscriptions", "--renewals", count, "--waiting", 0]
    # With its warm-up, the period outlasts the nodes' memory of the fill's requests.
    _, *idle = bench(program, *words, "--rate", 0, "--period", "15s")["payments"]
    alone, *night = bench(program, *words, "--period", "30s")["payments"]
    rate = count / sum(part["seconds"] for part in idle)
    return {
        "idle renewals": rate,
        "idle renewals ratio": rate / peak,
        "renewals": sum(part["seconds"] for part in night),
        "renewals ratio": max(it["p99_milliseconds"] for it in night) / alone["p99_milliseconds"],
    }


def cards(program: str, count: int) -> dict[str, float]:
    script = Path(__file__).with_name("bench_cards.py")
    text = output(sys.executable, script, "--cards", count, "--alone", 30, SUNNY_BIN=program)
    lines = re.findall(r"(?m)^(.+): (\d+) s, .* p99 ([\d.]+) ms", text)
    jobs = {name: (float(seconds), float(p99)) for name, seconds, p99 in lines}
    alone = jobs["payments alone"][1]
    return {name: seconds for name, (seconds, _) in jobs.items()} | {
        f"{name} ratio": p99 / alone for name, (_, p99) in jobs.items()
    }


def history(count: int) -> dict[str, float]:
    script = Path(__file__).with_name("bench_operations.py")
    text = output(sys.executable, script, "history", "--payments", count)
    lines = re.findall(r"(?m)^(.+): (\d+) payments a second", text)
    return {f"{name} of payments": float(rate) for name, rate in lines}


def cell(values: list[float], unit: str) -> str:
    if not values:
        return "not measured"
    digits = 0 if statistics.median(values) >= 20 else 2
    median, least, most = (f"{f(values):,.{digits}f}" for f in (statistics.median, min, max))
    return f"{median} {unit}".strip() + (f" ({least} to {most})" if len(values) > 1 else "")


def version(program: str) -> str:
    return output(program, "version").split()[1]


def tables(results: dict[str, Figures], rounds: int, options: argparse.Namespace) -> dict[str, str]:
    head = ["measurement", *map(version, results), "goal"]
    found = {}
    for name, rows in TABLES.items():
        cells = [
            [title, *(cell(figures[key], unit) for figures in results.values()), goal]
            for title, key, unit, goal in rows
        ]
        count = len(head) if any(goal for *_, goal in rows) else len(head) - 1
        lines = [f"| {' | '.join(row[:count])} |" for row in [head, *cells]]
        found[name] = "\n".join([lines[0], "|---" * count + "|", *lines[1:]])
    processor = re.findall(r"model name\s*: (.*)", Path("/proc/cpuinfo").read_text())
    found["setup"] = (
        "| processor | cores | rounds | renewals | cards | stored payments |\n"
        "|---|---|---|---|---|---|\n"
        f"| {(processor or ['unknown'])[0]} | {os.cpu_count()} | {rounds} "
        f"| {options.renewals:,} | {options.cards:,} | {options.stored:,} |"
    )
    return found


def write(found: dict[str, str]) -> None:
    """Each table replaces the one behind its comment."""
    text = PAGE.read_text()
    for name, table in found.items():
        head, mark, rest = text.partition(f"<!-- make bench-release: {name} -->\n\n")
        assert mark, f"{PAGE} has no place for the table {name}"
        text = head + mark + table + "\n" + re.sub(r"\A(\|.*\n)*", "", rest)
    PAGE.write_text(text)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--against", metavar="PATH", help="another build of sunny, to compare")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--renewals", type=int, default=100_000)
    parser.add_argument("--cards", type=int, default=250_000, help="each has four rows")
    parser.add_argument("--stored", type=int, default=100_000, help="payments, for a rotation")
    options = parser.parse_args()
    if options.rounds < 1 or min(options.renewals, options.cards, options.stored) < 10_000:
        parser.error("--rounds has to be at least 1, and each size at least 10000")
    programs = [binary(), *([os.path.abspath(options.against)] if options.against else [])]
    results: dict[str, Figures] = {program: defaultdict(list) for program in programs}
    for number in range(1, options.rounds + 1):
        for program, figures in results.items():
            print(f"round {number} of {options.rounds}: {program}", file=sys.stderr)
            found = payments(program)
            found |= renewals(program, options.renewals, found[PEAK])
            found |= cards(program, options.cards)
            # These need this build's laboratory and configuration keys.
            if program == binary():
                found |= failover() | history(options.stored)
            for name, value in found.items():
                figures[name].append(value)
        # A run takes hours, and one that is interrupted keeps its whole rounds.
        found_tables = tables(results, number, options)
        write(found_tables)
    print(*found_tables.values(), sep="\n\n")


if __name__ == "__main__":
    main()
