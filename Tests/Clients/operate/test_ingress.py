"""A node behind a load balancer, and beside clients that are slow."""

import email.utils
import http.client
import json
import resource
import socket
import subprocess
import time
from collections.abc import Iterator
from contextlib import ExitStack, closing
from pathlib import Path
from urllib.parse import urlsplit

import pytest
import stripe
from support import wire
from support.amounts import next_amount
from support.checkout import DECLINED, new_session, send_form
from support.demo import Demo
from support.iso8583_host import Host
from support.money import operate
from support.node import SHOP_KEY, Gateway, running_gateway

WRONG_KEY_COUNT_MAX = 300


@pytest.fixture(scope="module")
def gateway(module_path: Path) -> Iterator[Gateway]:
    with running_gateway(module_path, further="trusted_proxies: [127.0.0.1]\n") as gateway:
        yield gateway


def connect(gateway: Gateway, source: str = "127.0.0.1") -> http.client.HTTPConnection:
    port = urlsplit(gateway.base).port
    return http.client.HTTPConnection("127.0.0.1", port, timeout=8, source_address=(source, 0))


def status(connection: http.client.HTTPConnection, key: str, forwarded_for: str = "") -> int:
    headers = {"Authorization": f"Bearer {key}", "X-Forwarded-For": forwarded_for}
    connection.request("GET", "/v1/payment_intents", headers=headers)
    with connection.getresponse() as answer:
        answer.read()
        return answer.status


def test_limits_go_by_the_address_that_a_trusted_proxy_names(gateway: Gateway) -> None:
    with closing(connect(gateway)) as proxy, closing(connect(gateway, "127.0.0.2")) as stranger:
        for number in range(WRONG_KEY_COUNT_MAX):
            assert status(proxy, "sk_test_typo", f"192.0.2.{number % 200}, 198.51.100.7") == 401
        assert status(proxy, "sk_test_typo", "198.51.100.7") == 429
        assert status(proxy, "sk_test_typo", "198.51.100.8") == 401
        assert status(stranger, "sk_test_typo", "198.51.100.7") == 401
        assert status(proxy, SHOP_KEY, "198.51.100.7") == 200


def test_an_answer_has_the_date(gateway: Gateway) -> None:
    before = int(time.time())
    date = wire.send(gateway.base, "GET", "/v1/account").headers["date"]
    # The node reads the kernel's coarse clock, which is up to a tick behind.
    seconds = range(before - 1, int(time.time()) + 1)
    assert date in [email.utils.formatdate(second, usegmt=True) for second in seconds]


def test_declines_of_payers_refuse_no_key_at_their_address(demo: Demo) -> None:
    made = operate(demo, "merchants", "create", "--name", "Near", "--address-declines", 1)
    v1 = stripe.StripeClient(made["secret_key"], base_addresses={"api": demo.base}).v1
    url = new_session(v1, next_amount()).url
    assert [send_form(url, DECLINED).split("=")[-1] for _ in range(2)] == ["declined", "tooMany"]
    assert v1.charges.create(
        {"amount": next_amount(), "currency": "usd", "source": "tok_visa"}
    ).paid


def test_slow_heads_shut_no_shop_out(gateway: Gateway) -> None:
    hard = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (hard, hard))
    address = ("127.0.0.1", urlsplit(gateway.base).port or 0)
    dropped = gateway.metric("sunny_http_connections_dropped_total")
    with ExitStack() as stack:
        shop = stack.enter_context(closing(connect(gateway, "127.0.1.1")))
        assert status(shop, SHOP_KEY) == 200
        for number in range(4300):
            # First more than one address may have, and then more than the node takes.
            source = (f"127.0.1.{1 if number < 1100 else 2 + number % 50}", 0)
            slow = stack.enter_context(socket.create_connection(address, 8, source))
            slow.sendall(b"GET /v1/payment_intents HTTP/1.1\r\nHost: a")
            # An answer shows that the node has accepted all so far, and keeps its backlog short.
            if number % 100 == 99:
                assert wire.send(gateway.base, "GET", "/v1/charges", None, {}).status == 401
        with closing(connect(gateway, "127.0.1.1")) as newcomer:
            assert status(newcomer, SHOP_KEY) == 200
        assert status(shop, SHOP_KEY) == 200
        assert gateway.metric("sunny_http_connections_dropped_total") >= dropped + 200


def test_the_proxy_header_is_required_in_front_of_http_and_tls(tmp_path: Path) -> None:
    made = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost"
    files = ["-keyout", "https.key", "-out", "https.crt"]
    subprocess.run(["openssl", *made.split(), *files], cwd=tmp_path, check=True)
    host = Host()
    node = Gateway(tmp_path, host)
    listen = ["proxy_protocol: true", "https: 127.0.0.1:0", "certificate: https.crt"]
    lines = "\n  ".join(["listen:", *listen, "key: https.key"])
    node.configuration.write_text(node.configuration.read_text().replace("listen:", lines))

    def curl(base: str, *options: str) -> str:
        shown = ["-sk", "-o", "/dev/null", "-w", "%{http_code} %{http_version}"]
        command = ["curl", *shown, "-u", f"{SHOP_KEY}:", f"{base}/v1/payment_intents", *options]
        done = subprocess.run(command, capture_output=True, text=True, timeout=60, check=False)
        return done.stdout

    try:
        node.start()
        secure = "https://" + json.loads((tmp_path / "ports.json").read_text())["https"]
        for base, version in [(node.base, "1.1"), (secure, "1.1"), (secure, "2")]:
            assert curl(base, f"--http{version}", "--haproxy-protocol") == f"200 {version}"
            assert curl(base, f"--http{version}") == "000 0"
        assert node.metric("sunny_http_connections_dropped_total") == 3
    finally:
        node.process.kill()
        node.process.wait()
        host.close()
