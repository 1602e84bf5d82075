"""Nodes of release 65bbff1 are replaced one at a time while payments go on: `make upgrade`."""

import os
import subprocess
import threading
from pathlib import Path

import pytest
import stripe
from support.amounts import next_amount
from support.demo import Demo, run
from support.waiting import eventually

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
def test_nodes_of_the_first_release_are_replaced_one_at_a_time(tmp_path: Path) -> None:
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
            return "version 8" in run("cluster", "version", "--admin", admin).stdout.split("\n")[0]

        eventually(is_raised, within=60, what="the cluster works in version 8")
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
