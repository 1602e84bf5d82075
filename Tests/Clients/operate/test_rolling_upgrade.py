"""`sunny cluster upgrade` under payments. `make upgrade` names an older release to begin with."""

import json
import os
import subprocess
import threading
from contextlib import suppress
from http.client import HTTPException
from http.server import BaseHTTPRequestHandler, HTTPServer, SimpleHTTPRequestHandler
from pathlib import Path

import pytest
from support.demo import Demo, binary
from support.load import Load
from support.site import must, refused
from support.waiting import eventually

OLD = os.environ.get("SUNNY_RELEASED") or binary()


@pytest.fixture
def demo(tmp_path, monkeypatch):
    demo = Demo(tmp_path / "demo", nodes=3)
    command = [OLD, "demo", "--dir", demo.folder, "--detach", "--nodes", "3"]
    subprocess.run(command, check=True, stdout=subprocess.DEVNULL, timeout=120)
    monkeypatch.setenv("SUNNY_ADMIN", demo.node["admin"])
    monkeypatch.chdir(tmp_path)
    try:
        eventually(lambda: "held_back_by" not in must("cluster", "status"))
        yield demo
    finally:
        demo.stop()


def set_flags():
    status = eventually(lambda: must("cluster", "status"))
    return [flag for flag in status["flags"] if flag["is_set"]]


def restart(program, word):
    return f"echo {word} $SUNNY_NODE >>steps && {program} demo restart $SUNNY_NODE --dir demo"


def upgrade(install):
    return [
        "cluster",
        "upgrade",
        "--observe",
        2,
        "--install",
        install,
        "--revert",
        restart(OLD, "old"),
    ]


@pytest.mark.long
def test_a_cluster_is_upgraded_under_load_and_held_until_it_is_confirmed(demo, tmp_path):
    # Without this floor under the usual p99, a pause of a busy machine could count as harm.
    demo.control("delay all 10")
    load = Load(demo, thread_count=1)
    try:
        load.await_answers(100)
        before = must("cluster", "version")["version"]
        must("cluster", "flags", "set", "rebalancing", "off")
        done = must(*upgrade(restart(binary(), "new")), "--max-slowdown", 250)
        assert (done["state"], done["version"]) == ("held", before)
        assert "held until" in refused(0, "cluster", "version")
        newest = must("cluster", "upgrade", "--confirm")["version"]
        eventually(lambda: must("cluster", "version")["version"] == newest)
        # The first version has no audit log, which keeps the operator's setting.
        kept = {"rebalancing": False} if before > 1 else {}
        eventually(lambda: {flag["name"]: flag["is_on"] for flag in set_flags()} == kept)
        load.await_answers(20)
    finally:
        load.stop()
    assert (tmp_path / "steps").read_text().split()[1::2] == [node["id"] for node in demo.nodes]
    assert "cannot go back" in refused(64, "cluster", "upgrade", "--abort", "--revert", "true")
    assert not {"402", "503"} & set(load.outcomes)
    demo.assert_reconciled()
    load.check(across_releases=OLD != binary())

    # An older release's hold, whose confirmation was interrupted once the version had risen.
    must("cluster", "flags", "unset", "state_checksums")
    for flag in (("state_checksums", "on"), ("rebalancing", "off"), ("rebalancing", "off")):
        must("cluster", "flags", "set", *flag)
    eventually(lambda: len(set_flags()) == 2)
    assert must("cluster", "upgrade", "--confirm")["state"] == "confirmed"
    eventually(
        lambda: [(it["name"], it["is_on"]) for it in set_flags()] == [("rebalancing", False)]
    )
    assert "no upgrade waits" in refused(64, "cluster", "upgrade", "--confirm")
    # In this order, an interruption between the two cannot leave the hold's `rebalancing off`.
    log = json.dumps(must("audit")["lines"])
    assert log.rindex("name=rebalancing") < log.rindex("name=state_checksums")


@pytest.mark.long
def test_an_upgrade_that_does_harm_goes_back(demo, tmp_path):
    first, second, _ = (node["id"] for node in demo.nodes)
    # One pause of a busy machine can set the usual p99, which is the bound of a bucket: 1, 2.5 or
    # 5 s. The delay lies beyond these, and within the link's `answer_timeout`.
    control = demo.acquirer["control"].replace(":", "/")
    slow = f"bash -c 'echo delay authorization 5100 >/dev/tcp/{control}'"
    load = Load(demo, thread_count=1)
    try:
        load.await_answers(100)
        # A delayed request ends in each period, and only the p99 can stop the upgrade.
        limits = ["--max-slowdown", 1, "--observe", 10, "--max-errors", 100]
        harmful = [*upgrade(f"{restart(binary(), 'new')} && {slow}"), *limits]
        assert "the p99 at" in refused(1, *harmful)
        demo.control("reset")
    finally:
        load.stop()
    failing = f"[ $SUNNY_NODE = {first} ] && {restart(binary(), 'new')}"
    assert f"the command for {second} ended with 1" in refused(1, *upgrade(failing))
    steps = [f"new {first}", f"old {first}", f"new {first}", f"old {second}", f"old {first}"]
    assert (tmp_path / "steps").read_text().splitlines() == steps
    assert not set_flags()
    demo.assert_reconciled()


class ScriptedNode(BaseHTTPRequestHandler):
    """A node's admin port, at which every request takes as long as the last of `steps` says."""

    cluster: str
    build: str
    steps: Path
    requests = 0

    def do_GET(self) -> None:
        if self.path != "/metrics":
            return self.answer(self.cluster)
        *earlier, seconds = self.steps.read_text().split()
        ScriptedNode.requests += 100
        return self.answer(
            f"{self.build}\nprocess_start_time_seconds {1 + len(earlier)}\n"
            f"sunny_http_request_seconds_count {self.requests}\n"
            f'sunny_http_request_seconds_bucket{{le="{seconds}"}} {self.requests}\n'
        )

    def do_POST(self) -> None:
        self.answer("done\n")

    def answer(self, text: str) -> None:
        self.send_response(200)
        self.end_headers()
        self.wfile.write(text.encode())


@pytest.mark.long
def test_harm_begins_above_the_slowdown_and_a_quarter_second(
    new_demo: Demo, tmp_path: Path
) -> None:
    """By scripted metrics: the pauses of a busy machine would blur the bounds."""
    eventually(lambda: "held_back_by" not in new_demo.page("/admin/cluster")[2])
    ScriptedNode.cluster = new_demo.page("/admin/cluster")[2]
    metrics = new_demo.page("/metrics")[2].splitlines()
    [ScriptedNode.build] = [line for line in metrics if line.startswith("sunny_build_info")]
    ScriptedNode.steps = steps = tmp_path / "steps"
    with HTTPServer(("127.0.0.1", 0), ScriptedNode) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        for before, after, code, told in [
            (0.0625, 0.25, 0, "all nodes are upgraded"),
            (0.0625, 0.0625, 0, "too few payments to compare"),
            (0.0625, 0.251, 1, "rose from 62 to 251 ms"),
            (0.25, 0.75, 0, "all nodes are upgraded"),
            (0.25, 0.751, 1, "rose from 250 to 751 ms"),
        ]:
            steps.write_text(f"{before}\n")
            assert told in refused(
                code,
                *("cluster", "upgrade", "--admin", f"127.0.0.1:{server.server_port}"),
                *("--observe", 0, "--max-slowdown", 3),
                *("--install", f"echo {after} >>{steps}", "--revert", f"echo {before} >>{steps}"),
            )
        server.shutdown()


@pytest.mark.long
def test_an_upgrade_that_makes_requests_fail_goes_back(demo, tmp_path):
    """Requests fail by an ordered fault for as long as the new release is installed."""
    first, steps, is_over = demo.node["id"], tmp_path / "steps", threading.Event()

    def pay():
        while not is_over.wait(0.02):
            is_new = steps.exists() and steps.read_text().split()[-2:-1] == ["new"]
            fault = {"Sunny-Fault": "request-500"} if is_new else {}
            with suppress(OSError, HTTPException):
                demo.send("POST", "/v1/customers", {}, headers=fault)

    shop = threading.Thread(target=pay)
    shop.start()
    try:
        told = refused(1, *upgrade(restart(binary(), "new")), "--max-slowdown", 250)
    finally:
        is_over.set()
        shop.join()
    assert f"requests failed at {first}" in told
    assert steps.read_text().splitlines() == [f"new {first}", f"old {first}"]
    assert not set_flags()
    # The first release has no customers.
    assert demo.post("/v1/payment_intents", {"amount": 1000, "currency": "usd"}).status == 200


@pytest.mark.long
def test_an_upgrade_after_which_payments_are_declined_goes_back(demo, tmp_path):
    # The p99 is judged first. This floor keeps a pause of a busy machine from being the reason.
    demo.control("delay all 10")
    steps, is_over = tmp_path / "steps", threading.Event()

    def pay():
        while not is_over.wait(0.01):
            card = "pm_card_visa_chargeDeclined" if steps.exists() else "pm_card_visa"
            form = {"amount": 1000, "currency": "usd", "payment_method": card, "confirm": "true"}
            with suppress(OSError, HTTPException):
                demo.post("/v1/payment_intents", form)

    shop = threading.Thread(target=pay)
    shop.start()
    try:
        limits = ["--max-slowdown", 250, "--max-errors", 100, "--observe", 4]
        told = refused(1, *upgrade(restart(binary(), "new")), *limits)
    finally:
        is_over.set()
        shop.join()
    assert "payments failed; at most" in told


def test_a_third_release_and_an_older_one_are_refused(new_demo, tmp_path, monkeypatch):
    """By a node's page, with the versions of releases that are not at hand."""
    page = json.loads(new_demo.page("/admin/cluster")[2])
    (tmp_path / "admin").mkdir()
    monkeypatch.chdir(tmp_path)
    with HTTPServer(("127.0.0.1", 0), SimpleHTTPRequestHandler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        for version, supported in [(4, "1 to 5"), (99, "1 to 99")]:
            page["version"], page["members"][0]["versions"] = version, supported
            (tmp_path / "admin/cluster").write_text(json.dumps(page))
            assert supported in refused(
                78, *upgrade("false"), "--admin", f"127.0.0.1:{server.server_port}"
            )
        server.shutdown()
