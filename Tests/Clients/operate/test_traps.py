"""A trap harms one record or one shard. With -s, the tests print how long others could not pay."""

import json
import signal
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from http.client import HTTPException
from pathlib import Path
from typing import Any

import pytest
import stripe
from support import wire
from support.cluster import pay
from support.demo import START_SECONDS, address, binary, read_page, run
from support.iso8583_host import Message, encode
from support.made_cluster import MadeCluster
from support.node import SHOP_KEY, running_gateway
from support.traps import planted, supervised
from support.waiting import eventually

pytestmark = pytest.mark.long

# BillingEngine.decide, and the part of GatewayMachine.evolve that stores a record. A plain payment
# passes neither.
BILLING = "$s7Billing0A6EngineO6decide"
EVOLVE = "$s7Gateway0A7MachineO6change"
# A step of every refund's message, and SearchIndex.blocks, which runs on the state's reader.
REFUND = "$s7Gateway16TransactionActorC13refusedRefund"
INDEX = "$s7Queries11SearchIndexV6blocks2of"
# Payment.decide, and FormDecoder.percentDecoded, which a plain form does not pass.
DECIDE = "$s8Payments7PaymentV6decide"
ESCAPE = "$s11MerchantAPI11FormDecoderO14percentDecoded"


class Shops(MadeCluster):
    """The first merchant only pays. The victim is in another shard."""

    victim: str
    victim_key: str

    def ask(self, *words: object, at: str = "a") -> Any:
        places = ["--admin", self.node_called(at)["admin"], "--operator", self.reader()]
        done = run(*words, *places, "--output", "json")
        assert done.returncode == 0, done.stderr
        return json.loads(done.stdout)

    def send(self, path: str, form: Any = None, at: str = "a", key: str = "") -> wire.Answer:
        headers = {"Authorization": f"Bearer {self.victim_key}"}
        headers |= {"Idempotency-Key": key} if key else {}
        base = address(self.node_called(at)["http"])
        return wire.send(base, "GET" if form is None else "POST", f"/v1/{path}", form, headers)

    def held(self, at: str = "a") -> list[tuple[str, str]]:
        return [(row["state"], row["name"]) for row in self.ask("work", "list", at=at)["work"]]

    def await_held(self, *rows: tuple[str, str]) -> None:
        """A command waits only two seconds for the peers, and a trap does not wait."""

        def is_everywhere() -> bool:
            assert [self.held(node) for node in self.names] == [list(rows)] * 3
            return True

        eventually(is_everywhere)

    def breaks(self) -> list[str]:
        return [found["detail"] for found in self.ask("settlement", "breaks")]

    def install(self, program: str, *options: str) -> None:
        for process in self.processes.values():
            process.terminate()
        assert [process.wait(START_SECONDS) for process in self.processes.values()] == [0, 0, 0]
        self.program, self.node_options = program, options
        for name in self.names:
            self.start_node(name)
        self.await_payments()

    def await_payments(self) -> None:
        def pays_everywhere() -> bool:
            try:
                return all(pay(client).status == "succeeded" for client in self.clients())
            except stripe.StripeError:
                return False

        eventually(pays_everywhere, within=START_SECONDS)

    def await_recovery(self, deaths: list[tuple[float, str]], count: int = 1) -> None:
        eventually(lambda: len(deaths) >= count, within=START_SECONDS)
        self.await_payments()
        seconds = time.monotonic() - deaths[0][0]
        print(f"{len(deaths)} nodes ended; all take payments {seconds:.1f} s after the first trap")

    def reports(self) -> list[str]:
        return [file.read_text() for file in self.shop.glob("*/data/traps/*.txt")]

    def leader_of_victim(self) -> str:
        """The shard has none for a moment while it changes hands."""
        shard = self.shard_of(self.victim)
        return eventually(lambda: self.page("a")["shards"][shard].get("leader"), START_SECONDS)

    def shard_of(self, merchant: str) -> int:
        return int(merchant[5:8], 32) * 4 // 32768

    def subscribe(self) -> str:
        """A subscription that is due to end in a moment."""
        price = {"currency": "usd", "unit_amount": 900, "recurring[interval]": "month"}
        form = {
            "customer": self.send("customers", {"name": "Ada Lovelace"}).json["id"],
            "items[0][price]": self.send("prices", {**price, "product_data[name]": "A"}).json["id"],
            "trial_period_days": 7,
        }

        def create_in_time() -> Any:
            """An election may hold the request until its `cancel_at` is past."""
            end = int(time.time()) + 5
            answer = self.send("subscriptions", form | {"cancel_at": end})
            assert answer.status != 400 or time.time() < end, answer.body
            return answer.json

        made = eventually(create_in_time, within=START_SECONDS)
        eventually(lambda: time.time() > made["cancel_at"])
        return made["id"]


@pytest.fixture
def shops(tmp_path: Path) -> Iterator[Shops]:
    cluster = Shops(tmp_path, "a@eu", "b@eu", "c@eu", replicas=3).start()
    try:
        taken = cluster.shard_of(cluster.clients()[0].v1.accounts.retrieve_current().id)

        def make_victim() -> bool:
            made = cluster.ask("merchants", "create", "--name", "Victim")
            cluster.victim, cluster.victim_key = made["merchant"]["id"], made["secret_key"]
            return cluster.shard_of(cluster.victim) != taken

        eventually(make_victim, within=START_SECONDS)
        eventually(lambda: cluster.send("subscriptions").status == 200, within=START_SECONDS)
        yield cluster
        cluster.assert_reconciled()
    finally:
        cluster.stop()


@pytest.fixture
def programs(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Path]:
    """Apart from the cluster's folder, which is searched for test cards."""
    folder = tmp_path_factory.mktemp("planted")
    yield folder
    (folder / "sunny").unlink(missing_ok=True)


def test_a_timer_that_traps_is_set_aside_until_it_is_retried(shops: Shops, programs: Path) -> None:
    pause = ("paused", f"timers of {shops.victim}")
    shops.ask("work", "pause", "--merchant", shops.victim)
    shops.await_held(pause)
    subscription = shops.subscribe()
    program = planted(programs, BILLING)
    shops.install(program)
    assert shops.held("c") == [pause]
    shops.install(program, "--pause-timers")
    shops.ask("work", "resume", "--merchant", shops.victim)
    assert shops.send(f"subscriptions/{subscription}").json["status"] == "trialing"
    shops.ask("work", "pause", "--merchant", shops.victim)
    shops.await_held(pause)
    shops.install(program)
    assert shops.reports() == []

    name = f"subscription timer of {shops.victim} (test): {subscription}"
    with supervised(shops) as deaths:
        # The node that is asked may be the one that traps.
        places = ["--admin", shops.node_called("a")["admin"], "--operator", shops.reader()]
        run("work", "resume", "--merchant", shops.victim, *places)
        shops.await_recovery(deaths)
        shops.await_held(("trapped", name))
        [detail] = eventually(shops.breaks)
        assert subscription in detail
    [report] = shops.reports()
    assert name in report and "sunny(+0x" in report and "Ada" not in report
    assert "\nsunny_work_set_aside 1" in read_page(address(shops.nodes[0]["admin"]) + "/metrics")[2]

    shops.install(binary())
    shops.ask("work", "retry", shops.ask("work", "list")["work"][0]["id"])
    eventually(lambda: shops.send(f"subscriptions/{subscription}").json["status"] == "canceled")
    eventually(lambda: shops.breaks() == [])
    shops.await_held()


def test_a_request_that_traps_ends_one_leader_and_a_kill_blames_none(
    shops: Shops, programs: Path
) -> None:
    item = {"customer": shops.send("customers", {}).json["id"], "amount": 500, "currency": "usd"}
    shops.install(planted(programs, BILLING))
    shops.await_all_ready()
    with supervised(shops) as deaths:
        shops.processes["b"].send_signal(signal.SIGKILL)
        shops.processes["c"].send_signal(signal.SIGILL)
        eventually(lambda: len(deaths) == 2, within=START_SECONDS)
        shops.await_all_ready()
        assert (shops.reports(), shops.held()) == ([], [])
        deaths.clear()

        def statuses(key: str) -> set[int]:
            return {shops.send("invoiceitems", item, node, key).status for node in shops.names}

        # Leaders may still move, so that the node that is asked traps itself.
        with suppress(OSError):
            follower = min(set(shops.names) - {shops.leader_of_victim()})
            assert shops.send("invoiceitems", item, follower, "first").status == 503
        shops.await_recovery(deaths)
        assert statuses("first") == statuses("second") == {503}
        assert shops.send("customers", {}).status == 200
        assert len(deaths) == 1

    shops.install(binary())
    shops.ask("work", "retry", "all")
    shops.await_held()
    assert statuses("first") == {200}
    assert len(shops.send("invoiceitems").json["data"]) == 1


def test_a_payment_and_a_job_on_another_thread_are_set_aside(shops: Shops, programs: Path) -> None:
    sale = {"amount": 700, "currency": "usd", "confirm": "true", "payment_method": "pm_card_visa"}
    payment = shops.send("payment_intents", sale).json["id"]
    refund, search = {"payment_intent": payment}, "payment_intents/search?query=amount:700"
    shops.install(planted(programs, REFUND, INDEX))
    with supervised(shops) as deaths:
        shops.await_all_ready()
        with suppress(OSError, HTTPException):
            shops.send("refunds", refund, shops.leader_of_victim(), "first")
        shops.await_recovery(deaths)
        shops.await_all_ready()

        def search_traps() -> bool:
            """A leader that is still taking over answers without beginning an index."""
            with suppress(OSError, HTTPException):
                shops.send(search, at=shops.leader_of_victim())
            return len(deaths) >= 2

        eventually(search_traps, within=START_SECONDS)
        shops.await_recovery(deaths, 2)
        assert [name for _, name in shops.held()] == [
            f"search index of shard {shops.shard_of(shops.victim)}",
            f"payment of {shops.victim} (test): {payment}",
        ]
        assert [found["id"] for found in shops.send(search).json["data"]] == [payment]
        assert shops.send("payment_intents", sale).json["status"] == "succeeded"
        assert payment in eventually(shops.breaks)[0]
        assert len(deaths) == 2

    shops.install(binary())
    shops.ask("work", "retry", "all")
    eventually(lambda: [it["status"] for it in shops.send("refunds").json["data"]] == ["succeeded"])
    eventually(lambda: shops.breaks() == [])


def test_an_entry_that_traps_closes_its_shard_and_is_not_skipped(
    shops: Shops, programs: Path
) -> None:
    # The file's merchant becomes a record some seconds after the start, which would trap too.
    eventually(lambda: shops.clients()[0].v1.accounts.retrieve_current().created, START_SECONDS)
    shops.install(planted(programs, EVOLVE))
    shops.await_all_ready()
    with supervised(shops) as deaths, ThreadPoolExecutor() as pool:
        pool.submit(shops.send, "customers", {"name": "Ada"}, shops.leader_of_victim())
        shops.await_recovery(deaths, 2)
    names = sorted(f"shard {shops.shard_of(shops.victim)} at {node}" for _, node in deaths)
    eventually(lambda: sorted(name for _, name in shops.held()) == names)

    shops.install(binary())
    shops.ask("work", "retry", "all")
    shops.await_all_ready()
    assert [customer["name"] for customer in shops.send("customers").json["data"]] == ["Ada"]


def test_a_request_without_a_key_holds_no_other_of_its_size(tmp_path: Path, programs: Path) -> None:
    with running_gateway(tmp_path) as gateway:

        def status(name: str) -> int:
            headers = {"Authorization": f"Bearer {SHOP_KEY}"}
            return wire.send(gateway.base, "POST", "/v1/customers", f"name={name}", headers).status

        gateway.restart(planted(programs, ESCAPE))
        with pytest.raises(OSError):
            status("A+B")
        gateway.process.wait(START_SECONDS)
        gateway.start()
        assert (status("A+B"), status("Ada")) == (503, 200)


def test_an_approval_that_was_held_is_reversed_in_a_later_term(
    tmp_path: Path, programs: Path
) -> None:
    with running_gateway(tmp_path) as gateway:

        def ask(*words: str) -> Any:
            done = run(*words, "--admin", gateway.admin.removeprefix("http://"), "-o", "json")
            assert done.returncode == 0, done.stderr
            return json.loads(done.stdout)

        late: list[Message] = []
        gateway.host.twist("0200", lambda _, answer: late.append(answer))
        gateway.decline(amount=700)
        # An open reversal would trap the next start, ahead of the approval.
        eventually(lambda: "0420" in [it["t"] for it in gateway.host.of_amount(700)])
        eventually(lambda: "\nsunny_reversals_open 0\n" in read_page(gateway.admin + "/metrics")[2])
        gateway.restart(planted(programs, DECIDE))
        gateway.host.send(encode(late[0]))
        gateway.process.wait(START_SECONDS)
        gateway.start()
        gateway.host.send(encode(late[0]))
        eventually(lambda: any(":held-" in found["id"] for found in ask("settlement", "breaks")))

        gateway.restart()
        ask("work", "retry", "all")
        eventually(lambda: [it["t"] for it in gateway.host.of_amount(700)].count("0420") == 2)
        eventually(lambda: ask("settlement", "breaks") == [])
