"""Chaos with real processes: the harness's own, and those of a running demo."""

import json
import os
import shutil
import signal
import subprocess
import tempfile
from contextlib import contextmanager
from pathlib import Path

import pytest
from support.chaos import allow, broken, play, scenario
from support.demo import Demo, binary, run
from support.waiting import eventually

pytestmark = pytest.mark.long

HAS_NAMESPACES = (
    os.geteuid() == 0
    and Path("/dev/net/tun").exists()
    and subprocess.run(["unshare", "--net", "true"], check=False).returncode == 0
)
needs_host = pytest.mark.skipif(not HAS_NAMESPACES, reason="needs root and network namespaces")
LONG_PAUSE = "fault: pause, target: node 2, at: 1s, for: 100s"


@pytest.fixture(autouse=True)
def own_runs(tmp_path, monkeypatch):
    """`sunny chaos abort` finds only the runs of this test."""
    monkeypatch.setenv("TMPDIR", str(tmp_path))


def state(pid):
    """The kernel's letter for a process: T while it is stopped, Z once it has ended."""
    try:
        return Path(f"/proc/{pid}/stat").read_text().rsplit(") ", 1)[1][0]
    except OSError:
        return "Z"


@contextmanager
def harness(*arguments):
    command = [binary(), "chaos", "run", *arguments, "--output", "json"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as process:
        try:
            yield process
        finally:
            process.kill()


def await_pause(folder):
    """The processes of the cluster in a folder below this one, once one of them is stopped."""

    def look():
        files = list(folder.glob("*/demo.json"))
        pids = [node["pid"] for file in files for node in json.loads(file.read_text())["nodes"]]
        return "T" in map(state, pids) and pids

    return eventually(look, within=90)


def test_without_privileges_the_proxy_works_and_the_host_is_refused():
    with tempfile.TemporaryDirectory(dir="/tmp") as name:
        folder = Path(name)
        folder.chmod(0o777)
        program = shutil.copy(binary(), folder)
        shutil.copy(Path(binary()).with_name("sunny-lab"), folder)
        path = scenario(
            folder,
            8,
            "fault: partition, target: follower, at: 1s, for: 1s",
            "fault: disk-slow, by: 20ms, target: every node, at: 1s, for: 2s",
            "fault: lost-disk, target: leader, at: 4s, for: 2s",
        )

        def unprivileged(*arguments):
            return subprocess.run(
                [program, "chaos", "run", path, *arguments],
                user=65534 if os.geteuid() == 0 else None,
                env={"TMPDIR": name, "PATH": "/usr/bin:/bin"},
                cwd=folder,
                capture_output=True,
                text=True,
                timeout=300,
                check=False,
            )

        refused = unprivileged("--backend", "host")
        assert refused.returncode == 69
        assert "needs root" in refused.stderr
        done = unprivileged("--backend", "proxy", "--page", "a.html", "--junit", "a.xml")
        assert done.returncode == 0, done.stdout + done.stderr
        assert "<svg" in (folder / "a.html").read_text()
        assert 'failures="0"' in (folder / "a.xml").read_text()


def test_a_destroyed_cluster_is_restored_under_its_customers() -> None:
    [verdict] = play("restored-from-backups", "--backend", "proxy")
    assert broken(verdict) == []


@needs_host
def test_faults_meet_the_packets_of_the_host(tmp_path):
    faults = ["duplication", "reordering", "loss", "corruption"]
    steps = [f"fault: {fault}, by: 10%, target: node 1, at: 1s, for: 3s" for fault in faults]
    steps += [
        "fault: reset, target: node 2, at: 4s",
        "fault: partition, target: node 3, direction: in, at: 4500ms, for: 1500ms",
    ]
    [verdict] = play(scenario(tmp_path, 6, *steps), "--backend", "host")
    assert broken(verdict) == []


@pytest.mark.parametrize("backend", ["proxy", pytest.param("host", marks=needs_host)])
def test_an_abort_removes_every_fault(tmp_path, backend):
    cut = "fault: partition, target: node 1, at: 500ms, for: 100s"
    with harness(scenario(tmp_path, 100, cut, LONG_PAUSE), "--backend", backend) as process:
        await_pause(tmp_path)
        assert run("chaos", "abort").returncode == 0
        [verdict] = json.loads(process.stdout.read())
        assert process.wait() == 1
    assert verdict["abort_reason"] == "by hand"
    assert "removal_milliseconds" in verdict
    # Payments that were under way are checked all the same.
    assert [one["details"] for one in verdict["promises"] if not one["is_kept"]] == []


def test_nothing_outlives_a_killed_harness(tmp_path):
    with harness(scenario(tmp_path, 100, LONG_PAUSE), "--backend", "proxy"):
        pids = await_pause(tmp_path)
    eventually(lambda: {state(pid) for pid in pids} == {"Z"})
    eventually(lambda: not list(tmp_path.glob("sunny-chaos-*")))


@pytest.fixture(scope="module")
def running(module_path):
    demo = Demo(module_path / "demo", nodes=3)
    try:
        yield demo.start()
        demo.assert_reconciled()
    finally:
        demo.stop()


@pytest.mark.parametrize(
    "flag,step,code,text",
    [
        ("off", "kill, target: node 2", 78, "sunny cluster flags set chaos on"),
        ("on", "kill, target: region eu", 64, "would touch eu-1"),
        ("on", "acquirer-silent", 64, "would touch acquirer-1"),
        ("on", "lost-disk, target: node 2", 64, "a cluster that the harness has started"),
        ("on", "kill, target: majority", 1, "aborted: kill would touch"),
    ],
)
def test_a_running_cluster_is_touched_only_as_permitted(running, tmp_path, flag, step, code, text):
    allow(running, flag)
    pids = running.pids
    path = scenario(tmp_path, 5, f"fault: {step}, at: 1ms, for: 1s")
    done = run("chaos", "run", path, "--dir", running.folder, "--may-touch", "us-1")
    assert text in done.stdout + done.stderr
    assert done.returncode == code
    assert "Z" not in map(state, pids)


def test_a_running_cluster_is_mended_when_the_harness_dies(running, tmp_path):
    allow(running, "on")
    killed = running.nodes[2]["pid"]
    path = scenario(tmp_path, 100, "fault: kill, target: node 3, at: 500ms, for: 100s", LONG_PAUSE)
    with harness(path, "--dir", running.folder, "--may-touch", "us-1,ap-1"):
        await_pause(running.folder.parent)
        eventually(lambda: state(killed) == "Z")
    eventually(lambda: not {"T", "Z"} & {state(pid) for pid in running.pids})
    eventually(lambda: not list(tmp_path.glob("sunny-chaos-*")), within=60)


def test_a_harness_that_is_suspended_aborts(running, tmp_path):
    allow(running, "on")
    path = scenario(tmp_path, 100, LONG_PAUSE)
    with harness(path, "--dir", running.folder, "--may-touch", "us-1") as process:
        await_pause(running.folder.parent)
        process.send_signal(signal.SIGSTOP)
        [verdict] = json.loads(process.communicate(timeout=300)[0])
    assert "removal_milliseconds" in verdict
    assert [one["details"] for one in verdict["promises"] if not one["is_kept"]] == []


def test_a_node_that_starts_with_an_older_topology_does_not_end_a_run(tmp_path):
    demo = Demo(tmp_path / "demo", nodes=3)
    # Node 3 returns while nobody can tell it what is committed.
    steps = [f"fault: pause, target: node {it}, at: 100ms, for: 3s" for it in (1, 2)]
    steps += ["fault: kill, target: node 3, at: 100ms, for: 100ms"]
    words = ["--dir", demo.folder, "--may-touch", "eu-1,us-1,ap-1"]
    try:
        allow(demo.start(), "on")
        with harness(scenario(tmp_path, 5, *steps), *words) as process:
            [verdict] = json.loads(process.communicate(timeout=300)[0])
        assert "abort_reason" not in verdict
        assert "evidence" in verdict["steps"][-1]
    finally:
        demo.stop()


def test_a_run_ends_when_the_flag_is_turned_off(running, tmp_path):
    allow(running, "on")
    path = scenario(tmp_path, 100, "fault: pause, target: node 3, at: 100ms, for: 100s")
    with harness(path, "--dir", running.folder, "--may-touch", "ap-1") as process:
        await_pause(running.folder.parent)
        words = ["cluster", "flags", "set", "chaos", "off", "--admin", running.node["admin"]]
        eventually(lambda: run(*words).returncode == 0, within=60)
        [verdict] = json.loads(process.communicate(timeout=300)[0])
    assert verdict["abort_reason"] == "the cluster's flag chaos was turned off"
