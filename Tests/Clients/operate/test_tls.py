"""The API over TLS, with clients of other libraries, and commands for people."""

import json
import socket
import ssl
import subprocess
from typing import Any
from urllib.parse import urlsplit

import pytest
import stripe
from support.amounts import next_amount
from support.demo import Demo, binary, run
from support.hooks import hook_server
from support.waiting import eventually


def trusting(demo: Demo) -> ssl.SSLContext:
    return ssl.create_default_context(cafile=demo.folder / "authority" / "authority.crt")


def curl(demo: Demo, *arguments: str) -> str:
    authority = demo.folder / "authority" / "authority.crt"
    url = demo.node["https"] + "/v1/payment_intents"
    return subprocess.run(
        ["curl", "-s", "--cacert", authority, "-u", demo.key + ":", url, *arguments],
        capture_output=True,
        text=True,
        check=True,
        timeout=60,
    ).stdout


def test_the_sdk_pays_over_tls(demo: Demo, monkeypatch: pytest.MonkeyPatch) -> None:
    authority = demo.folder / "authority" / "authority.crt"
    monkeypatch.setattr(stripe, "ca_bundle_path", str(authority))
    client = stripe.StripeClient(demo.key, base_addresses={"api": demo.node["https"]})
    payment = client.v1.payment_intents.create(
        {
            "amount": next_amount(),
            "currency": "usd",
            "payment_method": "pm_card_visa",
            "confirm": True,
        }
    )
    assert payment.status == "succeeded"


@pytest.mark.parametrize("version", ["1.1", "2"])
def test_curl_pays_by_both_versions_of_http(demo: Demo, version: str) -> None:
    amount = next_amount()
    form = f"amount={amount}&currency=usd&payment_method=pm_card_visa&confirm=true"
    answer = curl(demo, f"--http{version}", "-d", form, "-w", "\n%{http_version}")
    body, used = answer.rsplit("\n", 1)
    assert used == version
    assert json.loads(body)["amount_received"] == amount


def test_a_refused_body_ends_no_other_stream(demo: Demo) -> None:
    code = ["-o", "/dev/null", "-w", "%{http_code}"]
    assert curl(demo, "--http2", "-H", "Content-Encoding: br", "-d", "a=b", *code) == "415"
    assert curl(demo, "--http2", "-d", "a=" + "b" * 100_000, *code) == "413"
    assert curl(demo, "--http2", *code) == "200"


@pytest.mark.parametrize("version", ["1.1", "2"])
def test_a_long_result_reaches_the_return_page(demo: Demo, version: str) -> None:
    order = ["-d", f"amount={next_amount()}&currency=usd"]
    secret = json.loads(curl(demo, *order))["client_secret"]
    account = demo.client.v1.accounts.retrieve_current().id

    def status(page: str, length: int) -> str:
        """Of the first request of a connection, and of a later one."""
        query = "?redirectResult=" + ("Ab" * 9 + "%2B%2F") * (length // 20)
        url = f"{demo.node['https']}/{page}/test/{account}/{secret}{query}"
        authority = demo.folder / "authority" / "authority.crt"
        words = ["curl", "-s", f"--http{version}", "--cacert", authority, "-w", "%{http_code} "]
        words += ["-o", "/dev/null", url] * 2
        return subprocess.check_output(words, text=True, timeout=60)

    assert status("processor_return", 20_000) == "200 200 "
    assert status("processor_action", 20_000) == "431 431 "


@pytest.mark.parametrize("version", ["1.1", "2"])
def test_a_head_has_the_length_of_its_get(demo: Demo, version: str) -> None:
    authority = demo.folder / "authority" / "authority.crt"
    words = ["curl", "-s", f"--http{version}", "--cacert", authority, demo.node["https"] + "/docs"]
    page = subprocess.check_output(words, timeout=60)
    head = subprocess.check_output([*words, "--head"], timeout=60)
    assert page and b"content-length: %d\r\n" % len(page) in head.lower()


def test_bytes_that_are_no_request_are_refused_within_tls(demo: Demo) -> None:
    address = urlsplit(demo.node["https"])
    with (
        socket.create_connection((address.hostname, address.port), timeout=10) as plain,
        trusting(demo).wrap_socket(plain, server_hostname="localhost") as peer,
    ):
        peer.sendall(b"BREW / HTTP/1.1\r\n\r\n")
        assert peer.recv(4096).startswith(b"HTTP/1.1 400 ")


def test_older_versions_and_foreign_names_are_refused(demo: Demo) -> None:
    address = urlsplit(demo.node["https"])
    old = trusting(demo)
    old.maximum_version = ssl.TLSVersion.TLSv1_2
    for context, name in [(old, "localhost"), (trusting(demo), "shop.example")]:
        with (
            socket.create_connection((address.hostname, address.port), timeout=10) as plain,
            pytest.raises(ssl.SSLError),
        ):
            context.wrap_socket(plain, server_hostname=name)


def tell(demo: Demo, *arguments: object) -> Any:
    done = run(*arguments, "--dir", demo.folder, "--output", "json")
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout)


def test_people_pay_and_learn_what_happened(demo: Demo) -> None:
    amount = next_amount()
    paid = tell(demo, "pay", "--amount", amount, "--card", "4242 4242 4242 4242")
    assert paid["status"] == "succeeded"
    assert paid["payment"] in [payment["id"] for payment in tell(demo, "payments", "list")]
    for asked in ([paid["payment"]], ["--amount", amount]):
        [story] = tell(demo, "payments", "explain", *asked)
        steps = [step["what"] for step in story["steps"]]
        assert steps[0] == f"created for {amount} usd"
        assert "visa …4242, sent to acquirer-1" in steps[1]
        assert f"approved for {amount} usd" in steps[2]
    event = demo.client.v1.events.list({"type": "payment_intent.succeeded", "limit": 1}).data[0]
    [story] = tell(demo, "payments", "explain", event.request.id)
    assert story["id"] == paid["payment"]
    unknown = run("payments", "explain", "req_00000000000000", "--dir", demo.folder)
    assert unknown.returncode == 64
    declined = run(
        "pay", "--amount", 900, "--card", "pm_card_visa_chargeDeclined", "--dir", demo.folder
    )
    assert declined.returncode == 1
    assert "declined" in declined.stderr


def test_events_are_brought_about_and_forwarded(demo: Demo) -> None:
    with hook_server() as server:
        listen = ["events", "listen", "--forward-to", server.url, "--count", "2"]
        program = subprocess.Popen(
            [binary(), *listen, "--api-version", "2023-10-16", "--dir", demo.folder],
            stdout=subprocess.PIPE,
            text=True,
        )
        assert program.stdout
        secret = program.stdout.readline().removeprefix("Signing secret: ").strip()
        assert "Waiting" in program.stdout.readline()
        made = tell(demo, "trigger", "customer.updated")
        program.wait(timeout=30)
        eventually(lambda: len(server.received) == 2, within=10, what="both events came")
        assert server.types(secret) == ["customer.created", "customer.updated"]
        assert server.events(secret)[1].data.object.id == made["objects"][0]
        assert server.events(secret)[1].api_version == "2023-10-16"
    wrong = run("events", "listen", "--api-version", "basil", "--dir", demo.folder)
    assert (wrong.returncode, "--api-version takes" in wrong.stderr) == (64, True)
