"""Measures the firewall on nodes of its own: cost, dearest requests, errors, and floods.

make bench-firewall ARGS="cost --baseline /usr/bin/sunny"
"""

import argparse
import base64
import itertools
import multiprocessing
import os
import random
import resource
import socket
import statistics
import tempfile
import time
from collections import Counter, deque
from collections.abc import Iterator
from contextlib import ExitStack, suppress
from multiprocessing.sharedctypes import Synchronized
from pathlib import Path

from bench_operations import keys_of, processor_seconds
from support.paced_requests import BODY, exchange, payment
from support.site import Site, must, running_site
from support.traffic import CLASSES, GuardedNode, Sample, addresses, attacks, ordinary
from support.waiting import eventually

PAYMENT_RATE, FLOOD_RATE, SLOW_COUNT = 200, 3000, 10_000


def cost(folder: Path, baseline: str | None, scale: float) -> None:
    """Short rounds in turn, so that all nodes meet the same machine."""
    with ExitStack() as stack:
        runs, chance, count = {}, random.Random(1), max(32, int(400 * scale))
        for name in ["baseline"] * bool(baseline) + ["off", "block"]:
            (folder / name).mkdir()
            node = GuardedNode(stack.enter_context(running_site(folder / name)), mode=name)
            if name == "baseline":
                node.program = baseline
                node.configure(node.files[0], firewall=None)
            node.start_node("eu-1")
            node.await_all_ready()
            runs[name] = (node, [payment(key) for key in keys_of(node)], [])
        for _ in range(max(3, int(16 * scale))):
            before = {name: processor_seconds(run[0]) for name, run in runs.items()}
            for _ in range(6):
                for node, requests, _ in chance.sample(list(runs.values()), len(runs)):
                    exchange(node.port, zip([0] * count, itertools.cycle(requests)), b"200")
            # The state is written later, and counts too.
            time.sleep(1.5)
            for name, (node, _, times) in runs.items():
                times.append((processor_seconds(node) - before[name]) / count / 6 * 1e6)
        first = next(iter(runs.values()))[2]
        for name, (_, _, times) in runs.items():
            more = [100 * (a / b - 1) for a, b in zip(times[1:], first[1:], strict=True)]
            error = 2 * statistics.stdev(more) / len(more) ** 0.5
            print(
                f"a payment, {name}: {statistics.mean(times[1:]):.0f} µs of the node, "
                f"{statistics.mean(more):+.1f} % ± {error:.1f}"
            )


def dear_payments(node: GuardedNode) -> Iterator[tuple[str, Sample]]:
    """Each under as many fraud rules as a request can set."""
    shop = {"Authorization": f"Bearer {node.key}"}
    for field, part in itertools.product((":charge_description:", "::a::"), ("", "é" * 30)):
        tests = " or ".join([f"{field} includes '{part}b'"] * 15)
        count = min(200, 60_000 // (len(tests.encode()) + 50))
        rules = "&".join(f"rules[]=Block if {tests} or ::b:: > {it}" for it in range(count))
        change = Sample("POST", "/v1/radar/rules/replace", shop, rules)
        assert node.send(change)[0] == 200
        yield f"setting {count} fraud rules", change
        body = f"{BODY}&description={'é' * 1000}&metadata[a]={'é' * 500}"
        yield f"{count} fraud rules on {field}", Sample("POST", "/v1/payment_intents", shop, body)


def dear_requests(node: GuardedNode) -> Iterator[tuple[str, Sample]]:
    stranger, shop = {"Authorization": ""}, {"Authorization": f"Bearer {node.key}"}
    for unit in [*"\n <{(;'\"\\é1", "$(", "\n ", "<a ", "/*", "a=b ", "select ", "%25", "4 "]:
        # A longer text is not inspected.
        text = "`a(" + unit * (8000 // len(unit.encode()))
        yield f"one text of {unit!r}", Sample(headers=stranger, body=f"a={text}")
        fields = "&".join(f"metadata[n{number}]={text[:230]}" for number in range(130))
        yield f"many texts of {unit!r}", Sample(body=fields)
    forms = {
        "many fields": "&".join(f"a{number}=;" for number in range(8000)),
        "deep names": "&".join(f"a{number}{'[b]' * 5}={';' * 100}" for number in range(500)),
        "a long name": "a" + "[b]" * 21_000 + "=1",
    }
    for name, body in forms.items():
        yield f"{name} without a key", Sample(headers=stranger, body=body)
        yield f"{name} with a secret key", Sample(headers=shop, body=body)
    texts = "&".join(f"a{number}=" + "b;" * 4000 for number in range(8))
    headers = {f"X-{number}": "a;" * 60 for number in range(50)}
    yield "a long head", Sample("POST", "/" + "a;" * 4000, headers | stranger, texts)
    for size in (600, 3000):
        part = base64.urlsafe_b64encode(b'{"a":' + b"[" * size).decode().rstrip("=")
        token = f"{part}.{part}.{'A' * 86}"
        yield f"a token of {len(token)} bytes", Sample(headers={"Authorization": f"Bearer {token}"})
    yield (
        "a long assertion",
        Sample("POST", "/oauth/token", stranger, f"client_assertion={token * 7}"),
    )
    yield from dear_payments(node)
    # As many comparisons as the operators' rules have room for.
    for number in range(27):
        rule = "Block if " + " or ".join([f"::x:: like '%aaaaaaaaaaaaaaaa{number}%'"] * 16)
        must("firewall", "rules", "add", rule, *node.asked)
    yield "all rules", Sample("GET", headers={"X": "a" * 8000})
    yield "all rules and a text", Sample(headers={"X": "a" * 8000}, body=texts)


def dearest(site: Site, scale: float) -> None:
    node, times = GuardedNode(site).open_shop(), {}
    node.send(next(ordinary(1)))
    for name, sample in dear_requests(node):
        tries = []
        for _ in range(max(1, int(5 * scale))):
            before = processor_seconds(node)
            node.send(sample)
            time.sleep(0.002)
            tries.append(processor_seconds(node) - before)
            time.sleep(0.04)
        times[name] = statistics.median(tries)
    for name, seconds in Counter(times).most_common(5):
        print(f"dearest of {len(times)} requests: {seconds * 1000:.1f} ms, {name}")
    assert node.inspections("busy") + node.inspections("unavailable") == 0


def errors(site: Site, scale: float) -> None:
    node, since, counted = GuardedNode(site).open_shop(), time.monotonic(), 0.0

    def outcomes(samples: Iterator[Sample]) -> Counter[str]:
        nonlocal since, counted
        found: Counter[str] = Counter()
        for number, sample in enumerate(samples):
            # Stays within the inspector's share of the processor, so that it sees every request.
            if number % 100 == 0:
                used = node.metric("sunny_inspection_seconds_sum")
                time.sleep(max(0, since + 5 * (used - counted) - time.monotonic()))
                since, counted = time.monotonic(), used
            status, refusal, answer = node.send(sample)
            if status == 200:
                node.assert_stored_as_sent(sample, answer)
            found["rules" if refusal else "schema" if status == 400 else "passed"] += 1
            assert status in (200, 400, 401, 403, 404), answer
        return found

    def tell(name: str, found: Counter[str]) -> None:
        count = found["rules"] + found["schema"]
        print(
            f"{name}: {count} of {found.total()} refused ({100 * count / found.total():.1f} %), "
            f"{found['schema']} of them by the schema"
        )

    tell("ordinary requests", outcomes(ordinary(int(5000 * scale), seed=2)))
    mean = node.metric("sunny_inspection_seconds_sum") / node.metric(
        "sunny_inspection_seconds_count"
    )
    print(f"an inspection: {mean * 1000:.2f} ms; {node.inspections('unfinished')} unfinished")
    classes = {kind: outcomes(attacks(kind, int(100 * scale), seed=2)) for kind in CLASSES}
    for kind, found in classes.items():
        tell(f"class {kind}", found)
    tell("attacks", sum(classes.values(), Counter()))
    assert node.inspections("busy") + node.inspections("unavailable") == 0


def slow_connections(port: int, count: Synchronized) -> None:
    """Opens them at once, and then replaces each after ten seconds, as the node ends it by then."""
    os.nice(19)
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    held: deque[socket.socket] = deque()
    for number in itertools.count():
        with suppress(ConnectionError, TimeoutError):
            source = (f"127.0.1.{1 + number % 250}", 0)
            held.append(socket.create_connection(("127.0.0.1", port), 5, source))
            held[-1].send(b"GET / HTTP/1.1\r\nHost: s")
            count.value += 1
        if len(held) > SLOW_COUNT:
            held.popleft().close()
            time.sleep(10 / SLOW_COUNT)


def requests_without_keys(port: int, count: Synchronized) -> None:
    """Each has a new address and a suspicious query: the dearest kind, as no ban applies."""
    os.nice(19)

    def plan() -> Iterator[tuple[float, bytes]]:
        for due, address in zip(itertools.count(time.monotonic(), 1 / FLOOD_RATE), addresses()):
            count.value += 1
            head = f"GET /v1/charges?q=a;b HTTP/1.1\r\nHost: s\r\nX-Forwarded-For: {address}"
            yield due, f"{head}\r\n\r\n".encode()

    exchange(port, plan(), b"4")


def floods(site: Site, scale: float) -> None:
    node = GuardedNode(site).open_shop()

    def pay(seconds: float) -> list[float]:
        dues = itertools.count(time.monotonic() + 0.1, 1 / PAYMENT_RATE)
        requests = [payment(node.key)] * int(seconds * scale * PAYMENT_RATE)
        return exchange(node.port, zip(dues, requests), b"200")

    pay(2)
    times = {"alone": pay(5)}
    for flood in (slow_connections, requests_without_keys):
        count = multiprocessing.Value("q", 0)
        process = multiprocessing.Process(target=flood, args=(node.port, count))
        process.start()
        try:
            eventually(lambda count=count: count.value >= SLOW_COUNT * scale, within=60)
            before, start = count.value, time.monotonic()
            seconds = pay(15)
            rate = (count.value - before) / (time.monotonic() - start)
            assert process.is_alive()
        finally:
            process.kill()
            process.join()
        times[f"beside {flood.__name__.replace('_', ' ')} ({rate:.0f} new a second)"] = seconds
        time.sleep(2)
        times["alone"] += pay(5)
    for name, seconds in times.items():
        marks = statistics.quantiles(seconds, n=100)
        print(f"payments {name}: p50 {marks[49] * 1000:.1f} ms, p99 {marks[98] * 1000:.1f} ms")


def main() -> None:
    parts = {"dearest": dearest, "errors": errors, "floods": floods}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("parts", nargs="*", default=["cost", *parts])
    parser.add_argument("--baseline", help="a sunny without the firewall, to compare the cost with")
    parser.add_argument("--scale", type=float, default=1, help="below 1 for a short, rough run")
    options = parser.parse_args()
    for name in options.parts:
        with tempfile.TemporaryDirectory() as folder:
            if name == "cost":
                cost(Path(folder), options.baseline, options.scale)
            else:
                with running_site(Path(folder)) as site:
                    parts[name](site, options.scale)


if __name__ == "__main__":
    main()
