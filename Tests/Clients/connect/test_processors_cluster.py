"""A shop pays through Stripe and Adyen while nodes are killed and a processor goes dark."""

from collections import Counter
from pathlib import Path

import pytest
from support.cluster import Shoppers
from support.processors import ProcessorDemo, running_demo
from support.waiting import eventually

pytestmark = pytest.mark.long


def test_each_payment_is_charged_exactly_once(tmp_path: Path) -> None:
    demo = ProcessorDemo(tmp_path / "demo", nodes=3).steered("routing: {strategy: weighted}\n")
    with running_demo(demo):
        dark, leader = demo.processor("stripe"), demo.leader()
        for processor in demo.processors:
            # Calls are in flight whenever a node is killed.
            processor.control("delay 40")
        shoppers = Shoppers(demo, demo.names)
        try:
            shoppers.await_purchases(20)
            demo.kill(leader)
            shoppers.await_purchases(10)
            demo.restart_all(leader)
            dark.control("dark")
            second = next(name for name in demo.names if name != leader)
            shoppers.await_purchases(5)
            demo.kill(second)
            shoppers.await_purchases(5)
            dark.control("reset")
            demo.restart_all(second)
            shoppers.await_purchases(10)
        finally:
            shoppers.stop()
        # A call for its reports would wait for the rest of its minute, and `reconcile` behind it.
        dark.control("disconnect")

        def agree() -> bool:
            payments = list(demo.client.v1.payment_intents.list({"limit": 100}).auto_paging_iter())
            assert not [one.id for one in payments if one.status == "processing"]
            lines = [line for processor in demo.processors for line in processor.lines()]

            def amounts(*kinds: str) -> Counter[int]:
                return Counter(line.amount for line in lines if line.kind in kinds)

            paid = Counter(one.amount for one in payments if one.status == "succeeded")
            assert amounts("capture") == paid
            assert max(paid.values()) == 1
            assert not amounts("hold") - amounts("capture", "cancel")
            refunds = demo.client.v1.refunds.list({"limit": 100}).auto_paging_iter()
            assert amounts("refund") == Counter(refund.amount for refund in refunds)
            return True

        eventually(agree, within=90)
        for processor in demo.processors:
            assert sum(line.kind == "capture" for line in processor.lines()) > 1
        # The reports of the day settle the payments, and the bank gets their payouts.
        demo.tell("clock", "advance", "1d")
        for processor in demo.processors:
            eventually(lambda one=processor: one.lines()[-1].kind == "payout", what="a payout")
