"""Scenarios against the production guide's cluster. Every fault stays in the test's namespaces."""

import fcntl
import json
import os
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from support.chaos import broken
from support.machines import PREPARATION, Network, commands, write_package
from support.paths import ROOT

pytestmark = [pytest.mark.long, pytest.mark.skipif(os.geteuid() != 0, reason="needs root")]

NODES = {"eu-1": 1, "eu-2": 2, "eu-3": 3}
GUIDE = "operate/chaos-deployed.md"
SHELL = """
export CURL_CA_BUNDLE=api.crt SUNNY_OPERATOR=$PWD/anna XDG_STATE_HOME=$PWD/state
export SUNNY_ADMIN=127.0.0.1:8081,127.0.0.1:8082,127.0.0.1:8083 SUNNY_API=https://pay.example.com
"""
# A busy machine may take longer for an election than the default allows.
PATIENT = "--allow-live --live-outage 1min -o json"
PLAY = f"sunny chaos deployed s.yaml --faults faults/systemd.yaml --yes {PATIENT}"
CUT = "{fault: partition, target: node 3, from: node 2, at: 1ms, for: 5min}"
AWAIT_CUT = "until [[ $(ssh eu-3 nft list tables) ]]; do kill -0 $!; sleep 0.1; done"


class Site:
    def __init__(self, network: Network, folder: Path):
        self.network, self.folder = network, folder

    def run(self, script: str) -> str:
        return self.network.run(SHELL + script, self.folder)

    def write(self, *steps: str, duration: str = "5min") -> None:
        (self.folder / "s.yaml").write_text(
            f"about: A test.\nexpect: A verdict.\nload: {{rate: 2/s, duration: {duration}}}\n"
            "recovery: 60min\n" + "steps:\n" * bool(steps) + "".join(f"- {it}\n" for it in steps)
        )

    def play(self, command: str = PLAY, meanwhile: str = "") -> dict[str, Any]:
        code = self.run(f"{command} > verdict &\n{meanwhile}\nwait $! && echo 0 || echo $?")
        text = (self.folder / "verdict").read_text()
        assert text, (self.folder.parent / "trace").read_text()[-1000:]
        [verdict] = json.loads(text)
        assert int(code.split()[-1]) == (0 if verdict["is_passed"] else 1)
        return verdict

    def refusal(self, command: str) -> str:
        return self.run(f"{command} 2>&1 || echo exit $?")

    def rules(self) -> str:
        return self.run("".join(f"ssh {node} nft list ruleset\n" for node in NODES))


@pytest.fixture(scope="module")
def deployed(module_path: Path) -> Iterator[Site]:
    network = Network(module_path)
    try:
        for name, number in (NODES | {"balancer": 10}).items():
            network.add(name, number)
        site = Site(network, module_path / "desk")
        site.folder.mkdir()
        write_package(site.folder / "sunny.deb")
        site.write()
        faults = commands(GUIDE, "2. Prepare the faults")
        site.run(
            PREPARATION
            + commands("operate/production.md")
            + faults.replace("/usr/share/sunny", str(ROOT / "Packaging"))
            + f"echo $key > live.key; {PLAY} 2> without-link || true\n"
            + commands(GUIDE, "1. Add a test link")
        )
        yield site
    finally:
        network.close()


@pytest.fixture
def shop(deployed: Site) -> Iterator[Site]:
    """Every test has to leave no rule and no undo behind."""
    # The balancer takes some seconds to notice that a node is back.
    deployed.run("until curl -s $SUNNY_API; do sleep 0.2; done")
    yield deployed
    left = deployed.rules()
    assert (left, deployed.run("sunny chaos undo")) == ("", "no fault is left\n")


def test_the_guide_s_run_passes_and_names_what_it_could_not_check(shop: Site) -> None:
    page = commands(GUIDE, "3. Run").replace("--allow-live", f"{PATIENT} <<< y 2> plan")
    verdict = shop.play(page.replace("steps:", "recovery: 60min\nsteps:").strip())
    assert verdict["is_passed"], broken(verdict)
    assert verdict["payments"] > 40
    assert len(verdict["leaders"]) >= 3
    assert [step["evidence"] for step in verdict["steps"]] == [
        "the admin port fell silent",
        "a node reported its peer down",
    ]
    unchecked = [it["not_checked"] for it in verdict["promises"] if "not_checked" in it]
    assert len(unchecked) == 4
    assert "the acquirer's journal" in unchecked[0]
    assert unchecked[1] == "other rows than the run's payments"
    plan = (shop.folder / "plan").read_text()
    for part in ("node3 is eu-3 (10.0.0.3)", "LIVE links: acquirer", "systemctl start", "[y/N]"):
        assert part in plan


def test_the_other_faults_of_the_example(shop: Site) -> None:
    shop.write(
        "{fault: loss, target: node 1, by: 5%, at: 1ms, for: 4s}",
        "{fault: pause, target: node 2, at: 1ms, for: 4s, name: pause}",
        "{fault: restart, target: node 3, after: pause}",
        duration="5s",
    )
    pid = shop.run("ssh eu-3 cat /run/sunny.pid")
    merchants = json.loads(shop.run("sunny merchants list -o json"))
    verdict = shop.play()
    assert verdict["is_passed"], broken(verdict)
    assert shop.run("ssh eu-3 cat /run/sunny.pid") != pid
    known = {it["id"] for it in merchants}
    merchants = json.loads(shop.run("sunny merchants list -o json"))
    [made] = [it for it in merchants if it["id"] not in known]
    assert made["closed"]
    assert [key["mode"] for key in made["keys"]] == ["test"]


def test_a_run_without_steps_judges_the_faults_of_another_tool(shop: Site) -> None:
    shop.write(duration="5s")
    (shop.folder / "progress").write_text("")
    verdict = shop.play(
        f"sunny chaos deployed s.yaml --yes {PATIENT} --progress 2> progress",
        "until [ -s progress ]; do sleep 0.1; done; ssh eu-1 systemctl restart sunny",
    )
    assert (verdict["is_passed"], verdict["steps"]) == (True, []), broken(verdict)


def test_refusals_change_nothing(shop: Site) -> None:
    error = json.loads((shop.folder / "without-link").read_text())["error"]
    assert "no link in test mode" in error["what"]
    assert "mode: test" in error["remedy"]
    before = shop.run("sunny merchants list")
    shop.write("{fault: kill, target: leader, at: 1s, for: 1s}")
    (shop.folder / "typo.yaml").write_text("faults:\n  kill: {do: [touch, a], undo: [rm a]}")
    for old, new, words in [
        ("faults/systemd", "typo", "no executable program"),
        ("--yes", "--yes --junit nowhere/a.xml", "no report can be written"),
        ("--allow-live", "", "live links: acquirer"),
        ("--yes", "", "was not confirmed"),
        ("systemd.yaml --yes", "kubernetes.yaml", "undo: kubectl"),
        ("--faults faults/systemd.yaml", "", "no commands for kill"),
        ("--yes", "--yes --admin 127.0.0.1:8081", "no address of eu-2, eu-3"),
    ]:
        assert words in shop.refusal(PLAY.replace(old, new))
    state = shop.folder / "state/sunny/chaos"
    state.mkdir(parents=True, exist_ok=True)
    with (state / "steps.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        assert "another run with steps" in shop.refusal(PLAY)
    lost = "lost-disk, target: node 1, for: 1s"
    for fault in ("day-end", "split", "key-rotation", "restore", lost):
        shop.write(f"{{fault: {fault}, at: 1s}}")
        said = shop.refusal(PLAY)
        assert all(it in said for it in ("has no undo", "s.yaml:6", "exit 78")), said
    assert shop.run("sunny merchants list") == before


@pytest.mark.parametrize(
    ("entry", "words"),
    [
        ("kill: {do: [a]}", "undo is missing"),
        ("kill: {do: a b, undo: [a]}", "must be a list"),
        ("kill: {do: [], undo: [a]}", "names no program"),
        ("kill: {do: [sh, -c, 'echo {node}'], undo: [a]}", "must be a whole argument"),
        ("kill: {do: [a, '{to}'], undo: [a]}", "has no placeholder {to}"),
        ("split: {do: [a], undo: [a]}", "has no undo"),
    ],
)
def test_a_wrong_file_of_faults_names_its_line(deployed: Site, entry: str, words: str) -> None:
    (deployed.folder / "wrong.yaml").write_text(f"faults:\n  {entry}\n")
    said = deployed.refusal(PLAY.replace("faults/systemd", "wrong"))
    assert all(it in said for it in (words, "wrong.yaml:2", "exit 78")), said


@pytest.mark.parametrize("ending", ["kill -INT $!", "sunny chaos abort"])
def test_an_interrupt_undoes_the_faults(shop: Site, ending: str) -> None:
    shop.write(CUT)
    # `abort` looks there for runs with processes, which other tests may be playing.
    verdict = shop.play(meanwhile=f"{AWAIT_CUT}; TMPDIR=$PWD {ending}")
    assert verdict["abort_reason"] == "by hand"
    assert all(it["is_kept"] for it in verdict["promises"]), broken(verdict)


def test_one_command_undoes_the_faults_of_a_crashed_harness(shop: Site) -> None:
    shop.write(CUT)
    shop.run(f"{PLAY} & {AWAIT_CUT}; kill -KILL $!; wait $! || true")
    assert "ip saddr 10.0.0.2 tcp dport 7001 drop" in shop.rules()
    assert "sunny chaos undo" in shop.refusal(PLAY)
    # An undo that fails stays due.
    script = shop.folder / "faults/nftables.sh"
    away = script.rename(shop.folder / "away")
    said = shop.refusal("sunny chaos undo")
    away.rename(script)
    assert "the undo of partition from eu-2 to eu-3 failed" in said
    assert "undone: partition from eu-2 to eu-3" in shop.run("cd /; sunny chaos undo")


@pytest.mark.parametrize(
    ("rest", "words"),
    [("echo no way; exit 3", "failed with code 3: no way"), ("sleep 600", "did not end within")],
)
def test_a_command_that_fails_or_hangs_ends_the_run(shop: Site, rest: str, words: str) -> None:
    (shop.folder / "own.yaml").write_text(f"""
        timeout: 2s
        faults:
          disk-full: {{do: [touch, "{{node}}"], undo: [rm, "{{node}}"]}}
          disk-stall: {{do: [sh, -c, 'touch "$0"; {rest}', "{{node}}"], undo: [rm, "{{node}}"]}}
    """)
    shop.write(
        "{fault: disk-full, target: node 1, at: 1ms, for: 5min}",
        "{fault: disk-stall, target: node 2, at: 1ms, for: 5min}",
    )
    verdict = shop.play(PLAY.replace("faults/systemd", "own"))
    assert f"the command for disk-stall of eu-2 {words}" in verdict["abort_reason"]
    # Each `rm` has found its file.
    assert all(it["is_kept"] for it in verdict["promises"]), broken(verdict)
    assert not list(shop.folder.glob("eu-?"))


def test_an_undo_that_fails_stays_due_and_a_fault_without_effect_is_named(shop: Site) -> None:
    job, needed = shop.folder / "job", shop.folder / "b"
    job.mkdir()
    (job / "own.yaml").write_text(f"faults:\n  kill: {{do: [touch, a], undo: [rm, '{needed}']}}")
    shop.write("{fault: kill, target: node 1, at: 1ms, for: 200ms}")
    said = shop.refusal(PLAY.replace("faults/systemd", "job/own").replace("-o json", ""))
    needed.touch()
    # The undo does without the folder of the faults.
    job.rename(shop.folder / "gone")
    assert "undone: kill of eu-1" in shop.run("sunny chaos undo")
    for words in ("aborted: the undo of kill", "run sunny chaos undo", "had no effect", "exit 1"):
        assert words in said


def test_a_failed_live_payment_aborts_the_run(shop: Site) -> None:
    shop.write(CUT)
    pay = commands("operate/production.md", "7. Pay").strip()
    hang_up = "exec 3<> /dev/tcp/127.0.0.1/8584; echo disconnect after authorization >&3; read <&3"
    verdict = shop.play(meanwhile=f"{AWAIT_CUT}; {hang_up}; key=$(cat live.key); {pay} || true")
    assert verdict["abort_reason"] == "live payments suffer: 1 live request failed"


def test_a_lost_quorum_aborts_the_run_before_a_live_payment_fails(shop: Site) -> None:
    shop.write("{fault: pause, target: majority, at: 1ms, for: 5min}")
    verdict = shop.play(PLAY.replace("1min", "3s"))
    assert "live payments suffer: no node has served shard" in verdict["abort_reason"]
    assert all(it["is_kept"] for it in verdict["promises"]), broken(verdict)
