"""Plays chaos scenarios, and reads their verdicts."""

import json
from typing import Any

from support.demo import run
from support.paths import ROOT
from support.waiting import eventually

FAULTS = ROOT / "Sources/Simulation/CFaults/library.txt"
SCENARIOS = ROOT / "Chaos"
# Tests in virtual time run at the lowest priority, and may wait for all others to end.
VIRTUAL_SECONDS_MAX = 3600


def play(*arguments: object, timeout: float = VIRTUAL_SECONDS_MAX) -> list[dict[str, Any]]:
    done = run(
        "chaos", "run", *arguments, "--scenarios", SCENARIOS, "--output", "json", timeout=timeout
    )
    assert done.stdout, done.stderr
    verdicts = json.loads(done.stdout)
    assert (done.returncode == 0) == all(verdict["is_passed"] for verdict in verdicts)
    return verdicts


def broken(verdict: dict[str, Any]) -> list[str]:
    return [
        *[text for promise in verdict["promises"] for text in promise["details"]],
        *[f"{one['what']}: {one.get('value')}" for one in verdict["figures"] if not one["is_kept"]],
        *[f"{step['name']} had no effect" for step in verdict["steps"] if "evidence" not in step],
    ]


def scenario(folder, seconds, *steps):
    path = folder / "mine.yaml"
    path.write_text(
        f"about: a\nexpect: b\nload: {{duration: {seconds}s}}\nrecovery: 1min\nsteps:\n"
        + "".join(f"- {{{step}}}\n" for step in steps)
    )
    return path


def allow(demo, value):
    def look():
        done = run("cluster", "flags", "set", "chaos", value, "--dir", demo.folder)
        assert done.returncode == 0, done.stderr
        for node in demo.nodes:
            done = run("cluster", "status", "--admin", node["admin"], "--output", "json")
            assert done.stdout, done.stderr
            page = json.loads(done.stdout)
            flags = {flag["name"]: flag["is_on"] for flag in page["flags"]}
            assert page["is_ready"]
            assert flags["chaos"] == (value == "on")
        return True

    eventually(look, within=60)
