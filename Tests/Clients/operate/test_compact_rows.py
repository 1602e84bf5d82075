"""A node's state before cluster version 13, during its moves to bundles, and behind them."""

import sqlite3
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path

import pytest
from support import wire
from support.demo import START_SECONDS, address
from support.vault import OperatedCluster, edit, must
from support.waiting import eventually

pytestmark = pytest.mark.long

COUNT = 300
# A restart leaves some hundred bytes of its own, which must not count as a payment's.
MEASURED_COUNT = 900
SALE = {"amount": 1000, "currency": "usd", "payment_method": "pm_card_visa", "confirm": True}
# SQLite fills most of these pages, so this is about 700 bytes of the file.
BYTES_MAX = 675


def test_rows_move_across_a_kill_and_a_payment_takes_700_bytes(tmp_path: Path) -> None:
    cluster = OperatedCluster(tmp_path, "eu-1@eu", replicas=1)
    cluster.version_min = 1
    edit(cluster.file("eu-1"), "\ncluster:\n", "\ncluster:\n  upgrade: manual\n")

    def ask(query: str) -> int:
        place = f"file:{cluster.shop}/eu-1/data/state.sqlite?mode=ro"
        with closing(sqlite3.connect(place, uri=True)) as state:
            return int(state.execute(query).fetchone()[0])

    def pay(name: str, count: int = COUNT) -> list[str]:
        intents = cluster.clients()[0].v1.payment_intents

        def one(number: int) -> str:
            return str(intents.create(SALE, {"idempotency_key": f"{name}{number}"}))

        with ThreadPoolExecutor(8) as pool:
            return list(pool.map(one, range(count)))

    def pay_quickly(number: int) -> int:
        """Without the SDK, whose slowness spreads the stored times, which then pack worse."""
        headers = {"Authorization": f"Bearer {cluster.key}", "Idempotency-Key": f"new{number}"}
        base, form = address(cluster.nodes[0]["http"]), SALE | {"confirm": "true"}
        return wire.send(base, "POST", "/v1/payment_intents", form, headers).status

    def restart() -> None:
        cluster.kill("eu-1")
        cluster.start_node("eu-1")
        cluster.await_all_ready()

    def stored_bytes() -> int:
        """A node that stops writes everything."""
        cluster.processes["eu-1"].terminate()
        assert cluster.processes["eu-1"].wait(START_SECONDS) == 0
        count = ask("SELECT sum(pgsize - unused) FROM dbstat")
        restart()
        return count

    schema = "SELECT value FROM meta WHERE name = 'schema_version'"
    try:
        cluster.start()
        old = pay("old")
        wide = stored_bytes()
        assert ask(schema) == 3
        eventually(lambda: must("cluster", "version", "--raise", *cluster.asked("eu-1")))
        eventually(lambda: ask(schema) >= 4)
        restart()
        assert pay("old", 50) == old[:50]
        eventually(lambda: ask("SELECT count(*) FROM aggregate") == 0)
        eventually(lambda: ask(schema) == 5)
        restart()
        assert pay("old", 50) == old[:50]
        # A key begins with its shard and its kind. Rows that moved later would hide new bytes.
        unmoved = "SELECT count(*) FROM item WHERE substr(key, 2, 1) IN (x'01', x'02', x'07')"
        eventually(lambda: ask(unmoved) == 0)
        moved = stored_bytes()
        assert moved < 0.6 * wide

        new = pay("new", 5)
        intents = cluster.clients()[0].v1.payment_intents
        for intent in intents.list({"limit": 5}):
            intents.update(intent.id, {"description": "changed since"})
        before = stored_bytes()
        assert pay("new", 5) == new
        with ThreadPoolExecutor(8) as pool:
            assert set(pool.map(pay_quickly, range(5, MEASURED_COUNT))) == {200}
        assert (stored_bytes() - before) / (MEASURED_COUNT - 5) <= BYTES_MAX
        intents = cluster.clients()[0].v1.payment_intents
        assert len(list(intents.list({"limit": 100}).auto_paging_iter())) == COUNT + MEASURED_COUNT
        cluster.assert_reconciled()
    finally:
        cluster.stop()
