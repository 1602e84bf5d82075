"""Scenarios that break a cluster, as reliability engineers play them."""

import json
import re
from pathlib import Path

import pytest
from support.chaos import SCENARIOS, broken, play
from support.demo import run


@pytest.mark.long
@pytest.mark.virtual
def test_every_scenario_passes_in_virtual_time() -> None:
    verdicts = play("--all")
    assert {verdict["scenario"]: broken(verdict) for verdict in verdicts if broken(verdict)} == {}
    assert [verdict["scenario"] for verdict in verdicts if verdict["idle_workloads"]] == []
    names = {path.stem for path in SCENARIOS.glob("*.yaml")}
    assert names - {verdict["scenario"] for verdict in verdicts} == {"duplicated-packets"}


@pytest.mark.long
def test_a_printed_random_scenario_is_the_same_run(tmp_path: Path) -> None:
    path = tmp_path / "mine.yaml"
    path.write_text(run("chaos", "random", "--seed", 7, "--print").stdout)
    drawn = json.loads(run("chaos", "random", "--seed", 7, "--output", "json").stdout)
    [verdict] = play(path)
    assert verdict["payments"] == drawn["payments"]
    assert verdict["duration_milliseconds"] // 1000 == drawn["virtual_seconds"]
    assert verdict["counts"] == drawn["counts"]


def test_an_abort_condition_removes_every_fault(tmp_path: Path) -> None:
    path = tmp_path / "mine.yaml"
    path.write_text(
        "about: a\nexpect: b\nload: {duration: 60s}\n"
        "abort: [{probe: prompt, at_least: 50%, for: 2s}]\nsteps:\n"
        "- {fault: kill, target: node 1, at: 2s, for: 50s}\n"
        "- {fault: disk-stall, target: node 2, at: 2s, for: 50s}\n"
        "- {fault: partition, target: node 3, at: 2s, for: 50s}\n"
        "- {fault: acquirer-silent, at: 1s, for: 50s}\n"
    )
    [verdict] = play(path)
    assert verdict["abort_reason"].startswith("prompt is")
    assert verdict["removal_milliseconds"] <= 1000
    assert all(step["end_milliseconds"] < 10_000 for step in verdict["steps"])
    assert all(promise["is_kept"] for promise in verdict["promises"])


def test_the_verdict_names_each_sale_that_was_not_charged(tmp_path: Path) -> None:
    path = tmp_path / "mine.yaml"
    # Unlike the fault acquirer-declining, a line to the host's control port excuses no sale.
    path.write_text(
        "about: a\nexpect: b\ncluster: {nodes: [eu]}\nhypothesis: []\n"
        "load: {duration: 5s, rate: 0/s, devices: 1, webhooks: false}\n"
        "steps: [{fault: acquirer-command, by: decline 51 count 2, at: 1ms}]\n"
    )
    [verdict] = play(path)
    details = [text for promise in verdict["promises"] for text in promise["details"]]
    line = r"P1 not charged: pi_\w+, sale \d+ of device1, is \w+: card_declined"
    assert len(details) == 2 and all(re.fullmatch(line, text) for text in details)


def test_a_condition_that_never_comes_fails_the_run(tmp_path: Path) -> None:
    path = tmp_path / "mine.yaml"
    path.write_text(
        "about: a\nexpect: b\nload: {duration: 5s}\n"
        "steps: [{fault: kill, target: leader, when: breaker open, for: 1s}]\n"
    )
    done = run("chaos", "run", path)
    assert done.returncode == 1
    assert "kill never began" in done.stdout


@pytest.mark.parametrize(
    "text,line",
    [
        ("about: a\nexpect: b\nsteps:\n  - {fault: kil, target: leader, at: 1s, for: 1s}\n", 4),
        ("about: a\nexpect: b\nsteps:\n\t- {fault: kill}\n", 4),
        ("about: a\nexpects: b\n", 2),
        ("about: a\nexpect: b\nsteps:\n  - {fault: acquirer-command, by: sing, at: 1s}\n", 4),
    ],
)
def test_a_mistake_is_refused_with_its_line(tmp_path: Path, text: str, line: int) -> None:
    path = tmp_path / "mine.yaml"
    path.write_text(text)
    done = run("chaos", "run", path)
    assert done.returncode == 78
    assert f"mine.yaml:{line}: " in done.stderr


def test_a_fault_that_a_back_end_lacks_is_refused_before_anything_starts(tmp_path: Path) -> None:
    path = tmp_path / "mine.yaml"
    path.write_text("about: a\nexpect: b\nsteps: [{fault: upgrade, target: every node, at: 1s}]\n")
    done = run("chaos", "run", path, "--backend", "proxy", timeout=5)
    assert done.returncode == 64
    assert "upgrade is not possible here" in done.stderr


def test_parts_that_real_processes_cannot_combine_are_a_mistake(tmp_path: Path) -> None:
    path = tmp_path / "mine.yaml"
    path.write_text("about: a\nexpect: b\nsteps: [{fault: restore, at: 1s}]\n")
    done = run("chaos", "run", path, "--backend", "proxy", timeout=5)
    assert done.returncode == 78
    assert "a restore with load.webhooks" in done.stderr


def test_a_second_acquirer_is_refused_with_real_processes() -> None:
    done = run("chaos", "run", SCENARIOS / "processor-silent.yaml", "--backend", "proxy", timeout=5)
    assert done.returncode == 64
    assert "a second acquirer is not possible here" in done.stderr


@pytest.mark.long
def test_a_simulated_seed_says_which_faults_met_which_phases():
    done = run(
        *["simulate", "gateway", "--nodes", "3", "--seed", "1", "--phases", "--output", "json"]
    )
    seed = json.loads(done.stdout)
    assert seed["phases"].keys() <= seed["faults"].keys()
    for fault, phases in seed["phases"].items():
        assert max(phases.values()) <= seed["faults"][fault]
    # Clients pay all the time.
    assert sum(phases["authorization"] for phases in seed["phases"].values()) > 0
