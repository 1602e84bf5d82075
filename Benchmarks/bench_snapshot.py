"""Measures a snapshot from one leader to one learner, under payments.

    make bench-snapshot ARGS="--gib 17"

Fills the first of one node's two shards with files of evidence, and adds a second node, to which
that shard moves. The learner is killed at a third of the transfer, and stays down until the leader
has compacted its log. The temporary folder needs 3.25 times the size, and 2 GiB: both states, and
the leader's snapshot.
"""

import argparse
import http.client
import itertools
import math
import os
import re
import shutil
import tempfile
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any

from bench_settlement import RATE
from support.demo import run
from support.made_cluster import MadeCluster
from support.paced_requests import BODY
from support.site import must

LEADER, LEARNER = "eu-1", "eu-2"
FILE_BYTES = 5 << 20
# The least that such a file takes in a snapshot, with the ids and seals of its rows.
SNAPSHOT_BYTES_OF_FILE = 5_370_000
# A merchant uploads up to 200 files a day.
FILES_OF_MERCHANT = 190
# More than the 64 MiB of log that a shard keeps in memory.
LATER_FILE_COUNT = 16
# The payments that the new leader has to answer, in seconds of the rate.
LEADING_SECONDS = 10


def post(cluster: MadeCluster, key: str, path: str, body: bytes, kind: str) -> int:
    """The status of the leader's answer; 0 without one."""
    connection = http.client.HTTPConnection(cluster.node_called(LEADER)["http"], timeout=90)
    try:
        headers = {"Authorization": f"Bearer {key}", "Content-Type": kind}
        connection.request("POST", path, body, headers)
        answer = connection.getresponse()
        answer.read()
        return answer.status
    except (OSError, http.client.HTTPException):
        return 0
    finally:
        connection.close()


def operate(cluster: MadeCluster, *arguments: object) -> Any:
    admin = cluster.node_called(LEADER)["admin"]
    return must(*arguments, "--admin", admin, "--operator", cluster.reader())


def new_key(cluster: MadeCluster) -> str:
    """The key of a new merchant of the first shard."""
    last = int(cluster.page(LEADER)["shards"][0]["slots"].split("-")[1])
    while True:
        shop = operate(cluster, "merchants", "create", "--name", "Shop", "--key-requests", 60_000)
        if int(shop["merchant"]["id"].removeprefix("acct_")[:3], 32) <= last:
            return shop["secret_key"]


def upload(cluster: MadeCluster, count: int) -> None:
    """Payments would take hours. Random bytes, so that nothing can be compressed."""
    keys = [new_key(cluster) for _ in range(max(3, math.ceil(count / FILES_OF_MERCHANT)))]
    mark = os.urandom(16).hex()
    part = f'--{mark}\r\nContent-Disposition: form-data; name="'
    head = f'{part}purpose"\r\n\r\ndispute_evidence\r\n{part}file"; filename="a.pdf"\r\n\r\n'
    content = b"%PDF-1.4\n" + os.urandom(FILE_BYTES - 9)
    body = head.encode() + content + f"\r\n--{mark}--\r\n".encode()

    def send(number: int) -> None:
        kind = f"multipart/form-data; boundary={mark}"
        for _ in range(5):
            status = post(cluster, keys[number % len(keys)], "/v1/files", body, kind)
            if status == 200:
                return
        raise AssertionError(f"upload {number}: {status}")

    with ThreadPoolExecutor(2) as threads:
        list(threads.map(send, range(count)))


class Payments:
    """At a steady rate, each timed from the moment at which it was due, by phase."""

    def __init__(self, cluster: MadeCluster):
        self.cluster, self.key = cluster, new_key(cluster)
        self.phase = "before"
        self.answers: dict[str, list[tuple[float, int]]] = {}
        self.peaks = {LEADER: 0, LEARNER: 0}
        self.is_over = threading.Event()

    def _pay(self, dues: Iterator[float]) -> None:
        for due in dues:
            if self.is_over.wait(max(0, due - time.monotonic())):
                return
            phase, kind = self.phase, "application/x-www-form-urlencoded"
            status = post(self.cluster, self.key, "/v1/payment_intents", BODY.encode(), kind)
            self.answers.setdefault(phase, []).append((time.monotonic() - due, status))

    def _watch_memory(self) -> None:
        while not self.is_over.wait(0.2):
            for name, process in list(self.cluster.processes.items()):
                with suppress(OSError, IndexError):
                    status = Path(f"/proc/{process.pid}/status").read_text()
                    used = int(re.findall(r"RssAnon:\s*(\d+)", status)[0]) >> 10
                    self.peaks[name] = max(self.peaks[name], used)

    @contextmanager
    def running(self, rate: float) -> Iterator[None]:
        dues = itertools.count(time.monotonic() + 0.1, 1 / rate)
        with ThreadPoolExecutor(33) as threads:
            tasks = [threads.submit(self._pay, dues) for _ in range(32)]
            tasks.append(threads.submit(self._watch_memory))
            try:
                yield
            finally:
                self.is_over.set()
        for task in tasks:
            task.result()

    def await_answers(self, phase: str, count: float) -> None:
        self.phase = phase
        while len(self.answers.get(phase, [])) < count:
            time.sleep(0.1)

    def failed_count(self) -> int:
        return sum(status != 200 for answers in self.answers.values() for _, status in answers)

    def report(self) -> None:
        for phase, answers in self.answers.items():
            seconds = sorted(it for it, _ in answers)
            p50, p99 = (seconds[len(seconds) * share // 100] * 1000 for share in (50, 99))
            print(
                f"payments {phase}: {len(answers)}, {sum(it != 200 for _, it in answers)} failed, "
                f"p50 {p50:.1f} ms, p99 {p99:.1f} ms, longest {seconds[-1] * 1000:.0f} ms"
            )
        print(f"peak memory: leader {self.peaks[LEADER]} MB, learner {self.peaks[LEARNER]} MB")


def await_snapshot(cluster: MadeCluster, share: float) -> dict[str, Any]:
    """The leader's status of its snapshot, once the learner has this share of it."""
    told = time.monotonic()
    while True:
        assert all(it.poll() is None for it in cluster.processes.values()), "a node has ended"
        assert "waits for room" not in cluster.log(LEADER) + cluster.log(LEARNER), "no room"
        [snapshot] = cluster.page(LEADER)["shards"][0].get("snapshots", [{}])
        if "total_bytes" in snapshot and snapshot["bytes"] >= share * snapshot["total_bytes"]:
            return snapshot
        if facts(cluster, LEADER, "delivered"):
            assert share == 1, "the transfer was too short to interrupt: use a larger --gib"
            return snapshot
        if time.monotonic() - told > 30:
            told = time.monotonic()
            print(f"  {snapshot}", flush=True)
        time.sleep(0.1)


def facts(cluster: MadeCluster, name: str, event: str) -> list[dict[str, int]]:
    """The numbers in a node's log lines about the shard's snapshot."""
    lines = [it for it in cluster.log(name).splitlines() if f"snapshot {event}" in it]
    found = [dict(re.findall(r'(\w+)"?[=:]"?(\d+)', it)) for it in lines]
    return [{key: int(it) for key, it in one.items()} for one in found if one.get("shard") == "0"]


def transfer(cluster: MadeCluster, payments: Payments) -> None:
    payments.phase, start = "while it is made", time.monotonic()
    cluster.join(f"{LEARNER}@eu")
    total = await_snapshot(cluster, 0)["total_bytes"]
    payments.phase, made = "while it is sent", time.monotonic()
    print(f"made: {total / 2**30:.2f} GiB in {made - start:.0f} s", flush=True)

    sent = await_snapshot(cluster, 1 / 3)["bytes"]
    cluster.kill(LEARNER)
    payments.phase, killed = "while the learner is down, beside uploads", time.monotonic()
    status = run("cluster", "status", "--admin", cluster.node_called(LEADER)["admin"]).stdout
    print(*re.findall(r"shard 0: sending a snapshot .*", status), flush=True)
    upload(cluster, LATER_FILE_COUNT)
    while not list((cluster.shop / LEADER / "data/snapshots").glob("*-log")):
        time.sleep(0.1)
    cluster.start_node(LEARNER)
    payments.phase, down = "while it is sent", time.monotonic() - killed

    while not facts(cluster, LEADER, "delivered"):
        await_snapshot(cluster, 1)
        time.sleep(0.1)
    took = time.monotonic() - made - down
    payments.phase = "while the learner takes over"
    while cluster.page(LEARNER)["shards"][0]["role"] != "leader":
        time.sleep(0.1)
    [resumed], [delivered] = facts(cluster, LEARNER, "resumed"), facts(cluster, LEADER, "delivered")
    assert len(facts(cluster, LEADER, "made")) == 1
    # Only the block that was incomplete is sent again.
    assert resumed["bytes"] > sent - (2 << 20) and delivered["entries_from_disk"] > 0
    print(
        f"killed at {sent / 1e6:.0f} MB, down for {down:.0f} s, resumed at "
        f"{resumed['bytes'] / 1e6:.0f} MB; {delivered['entries_from_disk']} entries from disk\n"
        f"sent, stored and caught up: {took:.0f} s, {total / took / 1e6:.0f} MB/s\n"
        f"from the join until the learner leads: {time.monotonic() - start:.0f} s"
    )


def measure(folder: Path, gib: float, rate: float) -> None:
    needed, free = 3.25 * gib + 2, shutil.disk_usage(folder).free / 2**30
    assert free >= needed, f"{folder} has {free:.0f} GiB free, and needs {needed:.0f}"
    cluster = MadeCluster(folder, f"{LEADER}@eu", options=["--shards", "2"]).start()
    try:
        operate(cluster, "cluster", "flags", "set", "splitting", "off")
        start = time.monotonic()
        upload(cluster, math.ceil(gib * 2**30 / SNAPSHOT_BYTES_OF_FILE))
        print(f"filled: {gib} GiB in {time.monotonic() - start:.0f} s", flush=True)
        payments = Payments(cluster)
        with payments.running(rate):
            # A checkpoint compacts the log meanwhile.
            time.sleep(12)
            transfer(cluster, payments)
            payments.await_answers("after the learner leads", LEADING_SECONDS * rate)
        payments.report()
        assert payments.failed_count() == 0, f"{payments.failed_count()} payments failed"
    finally:
        for name in cluster.names:
            lines = cluster.log(name).splitlines()
            print(*(it for it in lines if "snapshot" in it or "halt" in it), sep="\n")
        cluster.kill(*cluster.names)
        cluster.acquirer.kill()
        cluster.acquirer.wait()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--gib", type=float, default=17, help="the size of the snapshot")
    parser.add_argument("--rate", type=float, default=RATE, help="payments a second")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        measure(Path(folder), options.gib, options.rate)


if __name__ == "__main__":
    main()
