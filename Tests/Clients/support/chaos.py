"""Plays chaos scenarios, and reads their verdicts."""

import json
from pathlib import Path
from typing import Any

from support.demo import run

SCENARIOS = Path(__file__).parents[3] / "Chaos"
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
