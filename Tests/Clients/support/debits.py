"""SEPA debits, and their files in the bank's folder."""

import os
import signal
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import stripe

from support import wire
from support.demo import Demo, address
from support.iso20022 import leaves
from support.money import Merchant
from support.waiting import eventually

# No test account: it pays on its day, or when its payer is played.
IBAN = "FR1420041010050500013M02606"


def folder(demo: Demo) -> Path:
    return demo.folder / "acquirer-1.files"


def debit(
    shop: Merchant, iban: str = IBAN, name: str = "Zoë Müller", **more: str
) -> stripe.PaymentIntent:
    return shop.v1.payment_intents.create(
        {
            "amount": 1050,
            "currency": "eur",
            "confirm": True,
            "payment_method_types": ["sepa_debit"],
            "payment_method_data": {
                "type": "sepa_debit",
                "sepa_debit": {"iban": iban},
                "billing_details": {"name": name, "email": "zoe@example.com"},
            },
            "mandate_data": {"customer_acceptance": {"type": "offline"}},
            **more,
        }
    )


def awaited(shop: Merchant, payment: str, status: str) -> stripe.PaymentIntent:
    eventually(lambda: shop.v1.payment_intents.retrieve(payment).status == status, what=status)
    return shop.v1.payment_intents.retrieve(payment)


@contextmanager
def intercepted(demo: Demo) -> Iterator[list[bytes]]:
    """The orders that are written meanwhile, read before the bank takes them."""
    orders: list[bytes] = []
    out = folder(demo) / "out"
    eventually(lambda: not list(out.glob("*.xml")))
    os.kill(demo.acquirer["pid"], signal.SIGSTOP)
    try:
        yield orders
        orders += [it.read_bytes() for it in eventually(lambda: list(out.glob("*.xml")))]
    finally:
        os.kill(demo.acquirer["pid"], signal.SIGCONT)
    eventually(lambda: not list(out.glob("*.xml")))


def play(demo: Demo, order: bytes, act: str) -> None:
    reference = dict(leaves(order))["GrpHdr/MsgId"].split("-")[1]
    base = address(demo.acquirer["address"])
    assert wire.send(base, "POST", f"/payer/{reference}", {"act": act}).status == 200
