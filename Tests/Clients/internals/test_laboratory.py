"""`sunny` leaves simulate, chaos and bench to `sunny-lab`, and does all else without it."""

import json
import os
import re
import shutil
import signal
import subprocess
from pathlib import Path

import pytest
from support.chaos import SCENARIOS
from support.demo import Demo, binary, run
from support.waiting import eventually

COMMANDS = ["simulate", "chaos", "bench"]
MODULES = [
    *("Laboratory", "Bench", "Simulator", "CoreSimulator", "SQLiteDisk", "Linearizability"),
    "Histogram",
]
# A Swift name begins with its module and that one's length. The last two are of the C targets.
PREFIXES = [f"$s{len(name)}{name}" for name in MODULES] + ["CSwiftRedirect", "sunny_fault_library"]


def laboratory_in(program: Path) -> list[str]:
    symbols = subprocess.check_output(["nm", "--defined-only", program], text=True)
    return [prefix for prefix in PREFIXES if f" {prefix}" in symbols]


def test_only_the_second_program_has_the_symbols_of_the_laboratory() -> None:
    sunny = Path(binary())
    assert laboratory_in(sunny.with_name("sunny-lab")) == PREFIXES
    assert laboratory_in(sunny) == []


def test_both_programs_list_the_same_commands() -> None:
    told = run("--help").stdout
    lab = Path(binary()).with_name("sunny-lab")
    assert told == subprocess.check_output([lab, "--help"], text=True)
    assert set(COMMANDS) < set(re.findall(r"^  ([a-z]+) ", told, re.MULTILINE))


@pytest.mark.long
def test_help_and_completions_reach_into_the_laboratory() -> None:
    assert "USAGE: sunny chaos <subcommand>" in run("help", "chaos").stdout
    assert "--backend" in run("chaos", "run", "--help").stdout
    assert "--backend" in run("--generate-completion-script", "bash").stdout


@pytest.mark.parametrize(("words", "nearest"), [("chaso", "chaos"), ("simulate ratf", "raft")])
def test_a_mistyped_command_is_corrected(words: str, nearest: str) -> None:
    done = run(*words.split(), "--output", "json")
    assert done.returncode == 64
    assert json.loads(done.stderr)["error"]["remedy"] == f"did you mean {nearest}?"


def test_many_seeds_hand_their_flags_to_each_process() -> None:
    command = [binary(), "simulate", "money", "--iso20022", "--seeds", "1..60"]
    with subprocess.Popen(command, stdout=subprocess.DEVNULL, start_new_session=True) as player:

        def plays_the_first_part() -> bool:
            found = []
            for file in Path("/proc").glob("[0-9]*/cmdline"):
                try:
                    found.append(file.read_bytes())
                except OSError:
                    continue
            return any(b"\0money\0--iso20022\0--seeds\x001..50\0" in it for it in found)

        try:
            eventually(plays_the_first_part)
        finally:
            os.killpg(player.pid, signal.SIGKILL)


@pytest.mark.long
def test_the_chaos_command_that_a_demo_prints_gives_a_verdict(demo: Demo) -> None:
    told = run("demo", "hints", "--dir", demo.folder).stdout
    [command] = [line.split() for line in told.splitlines() if " chaos run " in line]
    verdict = subprocess.check_output(command, cwd=SCENARIOS.parent, text=True)
    assert verdict.startswith("passed  leader-killed")


def test_a_symbolic_link_finds_the_laboratory(tmp_path: Path) -> None:
    link = tmp_path / "sunny"
    link.symlink_to(binary())
    assert "partition" in subprocess.check_output([link, "chaos", "list", "--faults"], text=True)


@pytest.fixture(scope="module")
def copy(module_path: Path) -> Path:
    return Path(shutil.copy(binary(), module_path))


@pytest.fixture
def alone(copy: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """The program under test, in a folder without the second."""
    monkeypatch.setenv("SUNNY_BIN", str(copy))
    return copy


@pytest.mark.parametrize("command", COMMANDS)
def test_a_missing_laboratory_is_named(alone: Path, command: str) -> None:
    done = run("help", command)
    assert (done.returncode, done.stdout) == (69, "")
    assert f"sunny {command} needs the program sunny-lab" in done.stderr
    error = json.loads(run(command, "--output", "json").stderr)["error"]
    assert (error["exit_code"], error["place"]) == (69, f"{alone}-lab")


@pytest.mark.long
def test_a_laboratory_of_another_build_is_refused(alone: Path) -> None:
    """Like a released one, this laboratory checks nothing itself."""
    own, lab = run("--version").stdout, alone.with_name("sunny-lab")
    try:
        for told, cause in [
            (re.sub("^sunny .*", "sunny 0.1.0", own), 'it reports "sunny 0.1.0", not "sunny '),
            (re.sub(r"(commit +)\S+", r"\g<1>1c29f23a", own), 'it reports "commit 1c29f23a of '),
            ("", "it does not report its version"),
        ]:
            lab.write_text(f"#!/bin/sh\nprintf %s '{told}'\n")
            lab.chmod(0o755)
            done = run("chaos", "list")
            assert (done.returncode, done.stdout) == (69, "")
            assert cause in done.stderr and "make build" in done.stderr
        assert "--config" in run("--generate-completion-script", "bash").stdout
    finally:
        lab.unlink()


@pytest.mark.long
@pytest.mark.usefixtures("alone")
def test_a_demo_and_the_completions_need_no_laboratory(tmp_path: Path) -> None:
    assert "--config" in run("--generate-completion-script", "bash").stdout
    demo = Demo(tmp_path / "demo").start()
    try:
        paid = run("pay", "--amount", 1099, "--dir", demo.folder, "--output", "json")
        assert json.loads(paid.stdout)["status"] == "succeeded", paid.stderr
    finally:
        demo.stop()
