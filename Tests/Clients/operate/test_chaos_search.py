"""The mixed world: its seeds, its search, and the files that failures become."""

import contextlib
import json
import os
import signal
import subprocess
from pathlib import Path

import pytest
from support.chaos import SCENARIOS, VIRTUAL_SECONDS_MAX, broken, play
from support.demo import binary, run

SMALL = "about: a\nexpect: b\ncluster: {nodes: [eu], shards: 1}\n"


@pytest.mark.long
@pytest.mark.virtual
def test_every_regression_passes() -> None:
    verdicts = play(*sorted(SCENARIOS.glob("regressions/*.yaml")))
    assert {one["scenario"]: broken(one) + one["idle_workloads"] for one in verdicts} == {
        one["scenario"]: [] for one in verdicts
    }


@pytest.mark.long
@pytest.mark.virtual
def test_mixed_seeds_keep_every_promise(tmp_path: Path) -> None:
    options = ["--seeds", "1..12", "--into", tmp_path, "-o", "json"]
    done = run("chaos", "search", *options, timeout=VIRTUAL_SECONDS_MAX)
    report = json.loads(done.stdout)
    assert (report["seeds"], report["failures"]) == (12, [])
    assert len(report["faults"]) > 15
    assert report["pairs"]["customers"]["node faults"] > 0
    assert list(tmp_path.iterdir()) == []


@pytest.mark.long
def test_a_failure_shrinks_to_a_file_that_fails_alike(tmp_path: Path) -> None:
    path, small = tmp_path / "mine.yaml", tmp_path / "small.yaml"
    # The clients repeat the requests that the kill cuts off, wrongly with new keys.
    path.write_text(
        SMALL + "load: {rate: 0/s, duration: 5s, webhooks: false,\n"
        "  workloads: [{kind: contention, size: 2, flaw: fresh-keys}]}\n"
        "steps: [{fault: backup, at: 1s}, {fault: acquirer-slow, by: 3s, at: 0s, for: 4s},\n"
        "  {fault: kill, target: node 1, at: 2s, for: 1s}]\n"
    )
    done = run("chaos", "shrink", path, "--into", small, timeout=600)
    assert done.returncode == 0, done.stderr
    assert "backup" not in small.read_text()
    [verdict] = play(small)
    comment = small.read_text().splitlines()[0].removeprefix("# Failed with: ")
    assert any(" ".join(text.split()).startswith(comment) for text in broken(verdict))


def kill_children(parent: int) -> None:
    for name in filter(str.isdigit, os.listdir("/proc")):
        # Processes end meanwhile.
        with contextlib.suppress(OSError):
            if f"\nPPid:\t{parent}\n".encode() in Path("/proc", name, "status").read_bytes():
                os.kill(int(name), signal.SIGKILL)


def test_a_plan_whose_process_dies_is_shrunk_too(tmp_path: Path) -> None:
    words = ["chaos", "search", "--seeds", "1..99", "--first", "--jobs", "1", "--into", tmp_path]
    with subprocess.Popen(
        [f"{binary()}-lab", *words, "-o", "json"], stdout=subprocess.PIPE
    ) as search:
        while search.poll() is None:
            kill_children(search.pid)
            with contextlib.suppress(subprocess.TimeoutExpired):
                search.wait(0.01)
        [failure] = json.loads(search.communicate()[0])["failures"]
    assert search.returncode == 1
    assert failure["violations"] == ["its process ended with 137"]
    assert failure["shrunk"]["steps"] == 0
    assert run("chaos", "explain", failure["shrunk"]["path"]).returncode == 0


def test_each_seed_has_a_verdict_that_names_idle_workloads_and_stale_cases(tmp_path: Path) -> None:
    path = tmp_path / "mine.yaml"
    path.write_text(
        SMALL + "load: {rate: 1/s, duration: 5s, webhooks: false, subscriptions: 1}\n"
        "cases: [miracle]\n"
    )
    verdicts = play(path, "--seeds", "4..5")
    assert [verdict["seed"] for verdict in verdicts] == [4, 5]
    assert verdicts[1:] == play(path, "--seed", 5)
    assert verdicts[0]["idle_workloads"] == ["load.subscriptions"]
    assert broken(verdicts[0]) == ["the case miracle occurs: seen 0 times"]
