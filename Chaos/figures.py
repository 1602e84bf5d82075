"""Measures times of recovery, and the availability of a year, by scenarios in virtual time.

    python3 Chaos/figures.py PATH-OF-SUNNY [--seeds 100]

docs/internals/benchmarks.md has the results, and the source of the rates of failure.
"""

import argparse
import json
import math
import subprocess
import tempfile
from pathlib import Path
from typing import Any, NamedTuple

Verdict = dict[str, Any]

ONE_REGION = "{nodes: [eu, eu, eu]}"
ROUND_TRIPS = "[eu us 80ms, eu ap 160ms, us ap 120ms]"
# Each node is in a data centre of its own, and has a replica of every shard.
THREE_NODES = ["eu", "us", "ap"]
FIVE_NODES = ["eu/a", "us/a", "ap/a", "eu/b", "us/b"]
MINUTE, HOUR, YEAR = 60, 3600, 365 * 86400


class Failure(NamedTuple):
    """Something that happens to each node so many times a year, for so many seconds."""

    name: str
    fault: str
    count: float
    seconds: float


# A failure of a part of a data centre meets a node by the share of its 1,800 machines.
FAILURES = [
    Failure("machine crashes", "power-loss", 2, 10 * MINUTE),
    Failure("disk dies", "lost-disk", 0.05, 6 * HOUR),
    Failure("rack fails", "power-loss", 20 * 60 / 1800, 3.5 * HOUR),
    Failure("power unit fails", "power-loss", 750 / 1800, 6 * HOUR),
    Failure("data centre overheats", "power-loss", 0.5, 36 * HOUR),
    Failure("racks are moved", "stop", 750 / 1800, 6 * HOUR),
    Failure("network is rewired", "stop", 1, 0.05 * 48 * HOUR),
    Failure("rack loses packets", "loss, by: 50%", 5 * 60 / 1800, HOUR),
    Failure("network maintenance", "flapping, by: 10s", 4, 30 * MINUTE),
    Failure("router reloads", "partition", 12, 2 * MINUTE),
    Failure("router fails", "partition", 3, HOUR),
    Failure("monthly upgrade", "stop", 12, MINUTE),
]


def spread(nodes: list[str]) -> str:
    return f"{{nodes: [{', '.join(nodes)}], round_trips: {ROUND_TRIPS}}}"


def play(sunny: str, cluster: str, load: str, steps: list[str]) -> list[Verdict]:
    """Plays a scenario for each step, each with a seed of its own."""
    with tempfile.TemporaryDirectory() as folder:
        for seed, step in enumerate(steps, 1):
            Path(folder, f"{seed}.yaml").write_text(
                f"about: a\nexpect: b\nseed: {seed}\ncluster: {cluster}\nrecovery: 10min\n"
                f"load: {{{load}, webhooks: false}}\nsteps: [{{{step}}}]\n"
            )
        command = [sunny, "chaos", "run", "--all", "--scenarios", folder, "--output", "json"]
        done = subprocess.run(command, stdout=subprocess.PIPE, check=False)
    verdicts = json.loads(done.stdout or "[]")
    if done.returncode != 0:
        seeds = [verdict["seed"] for verdict in verdicts if not verdict["is_passed"]]
        raise SystemExit(f"{steps[0]}: seeds {seeds} failed")
    return verdicts


def print_recovery(sunny: str, name: str, cluster: str, fault: str, seeds: int) -> None:
    steps = [f"fault: {fault}, target: leader, at: 5s, for: 8s"] * seeds
    times = []
    for verdict in play(sunny, cluster, "rate: 1/s, duration: 14s, mix: {holds: 0%}", steps):
        begin = verdict["steps"][0]["begin_milliseconds"]
        changes = [leader["since_milliseconds"] - begin for leader in verdict["leaders"]]
        times.append(min((change for change in changes if change > 0), default=math.inf))
    times.sort()
    median, p99 = times[seeds // 2], times[math.ceil(seeds * 0.99) - 1]
    print(f"{name}: a new leader serves after {median} ms, p99 {p99} ms, longest {times[-1]} ms")


def unserved(verdicts: list[Verdict], part: slice) -> float:
    """The share of these seconds that was an outage. Customers come at an even rate."""
    seconds = [second for verdict in verdicts for second in verdict["seconds"][part]]
    return 1 - sum(one["served"] for one in seconds) / sum(one["payments"] for one in seconds)


def cost(sunny: str, nodes: list[str], fault: str) -> tuple[float, float]:
    """The seconds of outage for a fault of a minute, and for each further second of it."""
    numbers = range(1, len(nodes) + 1)
    steps = [f"fault: {fault}, target: node {node}, at: 10s, for: 1min" for node in numbers]
    verdicts = play(sunny, spread(nodes), "rate: 3/s, duration: 100s", steps * 2)
    return 90 * unserved(verdicts, slice(10, 100)), unserved(verdicts, slice(30, 70))


def print_year(sunny: str, nodes: list[str]) -> None:
    size = len(nodes)
    print(f"\n{size} nodes: {', '.join(nodes)}", flush=True)
    costs = {fault: cost(sunny, nodes, fault) for fault in {failure.fault for failure in FAILURES}}
    outages = {}
    for name, fault, count, seconds in FAILURES:
        first_minute, later = costs[fault]
        outages[name] = size * count * (first_minute + later * (seconds - MINUTE))
    away = sum(failure.count * failure.seconds for failure in FAILURES) / YEAR
    outages["a majority away at once"] = YEAR * sum(
        math.comb(size, lost) * away**lost * (1 - away) ** (size - lost)
        for lost in range(size // 2 + 1, size + 1)
    )
    for name, seconds in outages.items():
        print(f"{name:24} {seconds:6.0f} s a year")
    print(f"availability: {100 * (1 - sum(outages.values()) / YEAR):.4f} %")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("sunny")
    parser.add_argument("--seeds", type=int, default=100)
    options = parser.parse_args()
    print_recovery(options.sunny, "leader killed in one region", ONE_REGION, "kill", options.seeds)
    regions = spread(THREE_NODES)
    print_recovery(options.sunny, "its region lost", regions, "power-loss", options.seeds)
    print_year(options.sunny, FIVE_NODES)
    print_year(options.sunny, THREE_NODES)


if __name__ == "__main__":
    main()
