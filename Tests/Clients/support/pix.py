"""A Pix code at the simulated bank, and the end of the bank's day."""

from typing import Any

from support import wire
from support.amounts import next_amount
from support.money import Merchant, advance, breaks
from support.processors import Processor, ProcessorDemo
from support.waiting import eventually

FEE = 30


class Code:
    """A confirmed payment, and its charge at the bank."""

    def __init__(self, shop: Merchant, bank: Processor, **billing: str):
        self.v1, self.bank, self.amount = shop.v1, bank, next_amount()
        self.intent = shop.v1.payment_intents.create(
            {
                "amount": self.amount,
                "currency": "brl",
                "payment_method_types": ["pix"],
                "payment_method_data": {"type": "pix", "billing_details": billing},
                "confirm": True,
            }
        )
        self.txid = [it for it in bank.lines() if it.kind == "request"][-1].reference

    def act(self, act: str) -> None:
        assert wire.send(self.bank.base, "POST", f"/payer/{self.txid}", {"act": act}).status == 200

    def reaches(self, status: str) -> Any:
        def read() -> Any:
            found = self.v1.payment_intents.retrieve(self.intent.id)
            return found if found.status == status else None

        return eventually(read, what=status)

    def paid(self) -> "Code":
        self.act("pay")
        self.reaches("succeeded")
        return self

    def refund(self, amount: int, status: str) -> None:
        refund = self.v1.refunds.create({"payment_intent": self.intent.id, "amount": amount})
        eventually(lambda: self.v1.refunds.retrieve(refund.id).status == status, what=status)

    def moved(self, kind: str) -> list[tuple[str, int]]:
        """The end-to-end ids and amounts of the bank's lines."""
        own = [it for it in self.bank.lines() if it.reference[:12] == self.txid[:12]]
        return [(it.payment, it.amount) for it in own if it.kind == kind]


def close_the_day(demo: ProcessorDemo) -> None:
    demo.assert_reconciled()
    advance(demo, 1)
    demo.assert_reconciled()
    assert breaks(demo) == []
