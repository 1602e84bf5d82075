"""Operation: addresses that change, second starts, files as they are saved, logs
and reasons in words."""

import resource
import signal
import socket
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
from support.amounts import next_amount
from support.cluster import pay
from support.demo import Demo, binary, run
from support.made_cluster import MadeCluster, free_ports
from support.node import write_configuration
from support.waiting import eventually


@pytest.fixture
def three(tmp_path: Path) -> Iterator[MadeCluster]:
    cluster = MadeCluster(tmp_path, "eu-1@eu", "us-1@us", "ap-1@ap").start()
    try:
        yield cluster
        cluster.assert_reconciled()
    finally:
        cluster.stop()


# Clusters


@pytest.mark.long
def test_nodes_that_all_have_new_addresses_find_each_other(three: MadeCluster) -> None:
    payment = pay(three.clients()[0])
    for process in three.processes.values():
        process.send_signal(signal.SIGTERM)
    for process in three.processes.values():
        assert process.wait(60) == 0
    names = three.names
    moved = dict(zip(names, free_ports(3), strict=True))
    for name in names:
        file = three.shop / name / "node.yaml"
        text = file.read_text()
        for other in names:
            text = text.replace(f":{three.ports[other][0]}\n", f":{moved[other]}\n")
        file.write_text(text)
    for name in names:
        three.ports[name] = (moved[name], *three.ports[name][1:])
        three.start_node(name)
    three.await_all_ready()
    for client in three.clients():
        assert client.v1.payment_intents.retrieve(payment.id).status == "succeeded"
        assert pay(client).status == "succeeded"


@pytest.mark.long
def test_a_second_start_with_an_empty_folder_leaves_the_first_alone(three: MadeCluster) -> None:
    file = three.shop / "ap-1" / "node.yaml"
    second = three.shop / "ap-1" / "second.yaml"
    second.write_text(file.read_text().replace("data_directory: data", "data_directory: unmounted"))
    done = run("node", "--config", second)
    assert done.returncode == 69
    assert "Address already in use" in done.stderr and "not mounted" in done.stderr
    assert three.processes["ap-1"].poll() is None
    assert "m3" not in three.log("ap-1")


@pytest.mark.long
def test_a_node_that_is_back_is_waited_for(three: MadeCluster) -> None:
    admin = three.node_called("us-1")["admin"]
    three.kill("us-1")
    done = run("cluster", "wait", "--admin", admin, "--timeout", 1)
    assert (done.returncode, "no node answers" in done.stderr) == (75, True)
    three.start_node("us-1")
    done = run("cluster", "wait", "--admin", f"http://{admin}/", "--timeout", 60)
    assert (done.returncode, done.stdout) == (0, "us-1 is ready\n"), done.stderr


# A node's output


@pytest.mark.long
def test_a_log_tells_what_happens_to_links_and_payments(own_demo: Demo) -> None:
    def log() -> str:
        return (own_demo.folder / "logs" / f"{own_demo.node['id']}.log").read_text()

    eventually(lambda: "acquirer link up link=acquirer-1" in log())
    own_demo.control("late authorization 11000 count 1")
    answer = own_demo.post(
        "/v1/payment_intents",
        {
            "amount": next_amount(),
            "currency": "usd",
            "payment_method": "pm_card_visa",
            "confirm": "true",
        },
    )
    payment = answer.error["payment_intent"]["id"]
    eventually(lambda: f"reversal started link=acquirer-1 payment={payment}" in log())
    eventually(lambda: f"reversal ended link=acquirer-1 payment={payment}" in log(), within=40)
    own_demo.kill_acquirer()
    eventually(lambda: "acquirer link lost link=acquirer-1" in log())
    reason = "no acquirer link can be used: acquirer-1 of eu down"
    eventually(lambda: reason in own_demo.page("/readyz")[2], within=30)
    assert own_demo.page("/healthz")[0] == 200
    eventually(lambda: f"not ready reason={reason}" in log())
    own_demo.restart_acquirer()
    eventually(lambda: "ready again" in log())


def test_a_node_raises_its_limit_of_open_files(tmp_path: Path) -> None:
    ports = tmp_path / "ports.json"
    hard = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    node = subprocess.Popen(
        [
            *("prlimit", f"--nofile=256:{hard}", binary()),
            *("node", "--config", write_configuration(tmp_path), "--ports-file", ports),
        ],
        stderr=subprocess.PIPE,
        text=True,
    )
    try:
        eventually(ports.exists, within=60)
    finally:
        node.send_signal(signal.SIGTERM)
        _, log = node.communicate(timeout=60)
    assert "open file limit raised from=256" in log


# Files and commands


@pytest.mark.parametrize(
    "written,right",
    [
        ("http://127.0.0.1:8583", "write 127.0.0.1:8583"),
        ("fd00::8583", "write [fd00::8583]:PORT"),
        ("acquirer one:8583", "a host name cannot contain a space"),
    ],
)
def test_an_address_that_is_none_is_refused_with_its_right_form(
    tmp_path: Path, written: str, right: str
) -> None:
    done = run("config", "check", write_configuration(tmp_path, address=f'"{written}"'))
    assert done.returncode == 78
    assert "links[0].address" in done.stderr and right in done.stderr


def test_a_file_of_another_code_page_is_refused_and_one_in_utf_16_is_read(tmp_path: Path) -> None:
    file = write_configuration(tmp_path)
    text = file.read_text().replace("First shop", "Café")
    file.write_bytes(text.encode("cp1252"))
    done = run("config", "check", file)
    assert done.returncode == 78
    assert "not UTF-8" in done.stderr and "WINDOWS-1252" in done.stderr
    file.write_bytes(text.encode("utf-16"))
    assert run("config", "check", file).returncode == 0
    assert "Café" in run("config", "show", file).stdout


def test_a_key_that_does_not_open_is_found_before_the_start(tmp_path: Path) -> None:
    file = write_configuration(tmp_path)
    key = tmp_path / "node.key"
    key.write_text("nothing")
    key.chmod(0o600)
    done = run("config", "check", file)
    assert done.returncode == 78
    assert "vault.software.key_file" in done.stderr


def test_a_mistyped_command_is_answered_with_the_right_one() -> None:
    done = run("cluster", "sttaus")
    assert done.returncode == 64
    assert done.stderr == "Error: there is no command 'sttaus'. Did you mean 'status'?\n"


def test_a_journal_that_was_left_out_is_an_error_and_no_break(demo: Demo) -> None:
    pay(demo.client)
    admin, journal = demo.node["admin"], demo.acquirer["journal"]
    done = run("reconcile", "--admin", admin, "--journal", f"acquirer={journal}")
    assert done.returncode == 64
    assert "payments went to the acquirer acquirer-1" in done.stderr
    done = run("reconcile", "--admin", admin, "--journal", f"acquirer-1={journal}", "--wait", 30)
    assert done.returncode == 0, done.stdout


# HTTP


def test_a_client_that_waits_to_be_told_to_go_on_is_told(demo: Demo) -> None:
    host, port = demo.base.removeprefix("http://").split(":")
    body = b"amount=1099&currency=usd"
    head = (
        f"POST /v1/payment_intents HTTP/1.1\r\nHost: {host}\r\nAuthorization: Bearer {demo.key}\r\n"
        "Content-Type: application/x-www-form-urlencoded\r\nExpect: 100-continue\r\n"
        f"Content-Length: {len(body)}\r\nConnection: close\r\n\r\n"
    )
    with socket.create_connection((host, int(port)), timeout=10) as connection:
        connection.sendall(head.encode())
        assert connection.recv(1000).startswith(b"HTTP/1.1 100 ")
        connection.sendall(body)
        with connection.makefile("rb") as stream:
            assert stream.readline().startswith(b"HTTP/1.1 200 ")
