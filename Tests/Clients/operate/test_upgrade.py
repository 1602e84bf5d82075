"""Nodes of a release are replaced one at a time while payments go on: `make upgrade`."""

import os
import subprocess
import threading
from pathlib import Path

import pytest
import stripe
from support.amounts import next_amount
from support.demo import Demo, run
from support.money import DISPUTE_FEE, Merchant, breaks
from support.waiting import eventually

pytestmark = pytest.mark.long

RELEASED = os.environ.get("SUNNY_RELEASED")


class Customers:
    """Pay by way of every node in turn, each payment until it has an outcome."""

    def __init__(self, demo: Demo):
        self.demo = demo
        self.declined: list[str] = []
        self.paid: dict[str, int] = {}
        self.is_over = threading.Event()
        self.thread = threading.Thread(target=self.pay)

    def pay(self) -> None:
        number = 0
        while not self.is_over.is_set():
            number += 1
            amount = next_amount()
            self.pay_once(f"customer-{number}", amount, number)

    def wait_for_payments(self, count: int) -> None:
        goal = len(self.paid) + count
        eventually(lambda: len(self.paid) > goal, within=60)

    def pay_once(self, key: str, amount: int, number: int) -> None:
        sale = {"amount": amount, "currency": "usd", "payment_method": "pm_card_visa"}
        for attempt in range(1000):
            node = self.demo.nodes[(number + attempt) % len(self.demo.nodes)]
            client = stripe.StripeClient(
                self.demo.description["api_key"],
                base_addresses={"api": node["http"]},
                max_network_retries=0,
            )
            try:
                payment = client.v1.payment_intents.create(
                    {**sale, "confirm": True}, {"idempotency_key": key}
                )
                self.paid[payment.id] = amount
                return
            except stripe.CardError as error:
                self.declined.append(str(error))
                return
            except stripe.StripeError:
                self.is_over.wait(0.05)


@pytest.mark.skipif(RELEASED is None, reason="make upgrade builds the release")
def test_nodes_of_a_release_are_replaced_one_at_a_time(tmp_path: Path) -> None:
    demo = Demo(tmp_path / "demo", nodes=3)
    command = [str(RELEASED), "demo", "--dir", str(demo.folder), "--detach", "--nodes", "3"]
    subprocess.run(command, check=True, stdout=subprocess.DEVNULL, timeout=120)
    customers = Customers(demo)
    customers.thread.start()
    try:
        for node in demo.nodes:
            customers.wait_for_payments(20)
            demo.restart(node)

        def is_raised() -> bool:
            admin = demo.node["admin"]
            return "version 26" in run("cluster", "version", "--admin", admin).stdout.split("\n")[0]

        eventually(is_raised, within=60, what="the cluster works in version 26")
        customers.wait_for_payments(20)
    finally:
        customers.is_over.set()
        customers.thread.join()
    try:
        assert customers.declined == []
        for payment, amount in customers.paid.items():
            assert demo.client.v1.payment_intents.retrieve(payment).amount_received == amount
        demo.assert_reconciled()
    finally:
        demo.stop()


@pytest.mark.skipif(RELEASED is None, reason="make upgrade builds the release")
def test_a_share_that_the_release_stored_wrongly_is_a_break_until_corrected(tmp_path: Path) -> None:
    if "settlement" not in subprocess.getoutput(f"'{RELEASED}' --help"):
        pytest.skip("this release has no disputes: make upgrade RELEASE=0.2.0")
    if "correct" in subprocess.getoutput(f"'{RELEASED}' settlement --help"):
        pytest.skip("this release stores shares rightly: make upgrade RELEASE=0.2.0")
    demo = Demo(tmp_path / "demo")
    command = [str(RELEASED), "demo", "--dir", str(demo.folder), "--detach", "--nodes", "1"]
    subprocess.run(command, check=True, stdout=subprocess.DEVNULL, timeout=120)
    try:
        shop = Merchant(demo, "manual")
        payment = shop.pay(5000, "createMultipleDisputes")
        eventually(lambda: len(shop.v1.disputes.list().data) == 2)
        first, second = sorted(shop.v1.disputes.list().data, key=lambda it: it.id)
        shop.answer(first, "winning_evidence", "won")
        shop.answer(second, "losing_evidence", "lost")
        demo.restart_node()
        [found] = eventually(lambda: breaks(demo), within=60)
        assert (found["subject"], shop.balance()[1]) == (payment.id, -2 * DISPUTE_FEE)
        assert demo.reconcile("--wait", 0).returncode == 1

        correct = ("settlement", "correct", payment.id, "--note", "told", "--dir", demo.folder)
        eventually(lambda: run(*correct).returncode == 0, within=60)
        assert shop.balance()[1] == -5000 - 2 * DISPUTE_FEE
        assert shop.transactions()[0].description.startswith("Correction")
        demo.assert_reconciled()
    finally:
        demo.stop()
