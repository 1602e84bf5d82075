"""A subscriber on a test clock, and the payments of its invoices."""

import time
from typing import Any

from support.waiting import eventually

DAY, HOUR = 86_400, 3600


class Member:
    """A customer on a test clock, with a daily subscription."""

    def __init__(self, v1: Any, card: str | None = None, currency: str = "usd"):
        self.v1, self.now = v1, int(time.time())
        self.clock = v1.test_helpers.test_clocks.create({"frozen_time": self.now}).id
        self.id = v1.customers.create({"test_clock": self.clock}).id
        price = {"currency": currency, "unit_amount": 7700, "recurring": {"interval": "day"}}
        self.price = v1.prices.create(price | {"product_data": {"name": "News"}}).id
        self.card = card and self.attach(card)

    def attach(self, card: str) -> str:
        return self.v1.payment_methods.attach(f"pm_card_{card}", {"customer": self.id}).id

    def subscribe(self, **more: Any) -> Any:
        terms = {"customer": self.id, "items": [{"price": self.price}]}
        if self.card:
            terms["default_payment_method"] = self.card
        self.subscription = self.v1.subscriptions.create(terms | more).id
        return self.invoice()

    def renew(self, days: int = 1) -> Any:
        self.now += days * DAY
        clocks = self.v1.test_helpers.test_clocks
        clocks.advance(self.clock, {"frozen_time": self.now + 2 * HOUR})
        eventually(lambda: clocks.retrieve(self.clock).status == "ready")
        return self.invoice()

    def read(self) -> Any:
        return self.v1.subscriptions.retrieve(self.subscription)

    def invoice(self) -> Any:
        return self.v1.invoices.retrieve(self.read().latest_invoice, {"expand": ["payments"]})

    def payment(self) -> Any:
        id = self.invoice().payments.data[0].payment.payment_intent
        return self.v1.payment_intents.retrieve(id, {"expand": ["latest_charge"]})

    def cards(self) -> int:
        return len(self.v1.payment_methods.list({"customer": self.id}).data)

    def confirm(self, card: str) -> Any:
        method = card if card.startswith("pm_") else f"pm_card_{card}"
        form = {"payment_method": method, "return_url": "https://shop.example"}
        return self.v1.payment_intents.confirm(self.payment().id, form)


def give_mandate(member: Member, iban: str) -> Any:
    form = {"customer": member.id, "payment_method_types": ["sepa_debit"], "confirm": True}
    form["mandate_data"] = {"customer_acceptance": {"type": "offline"}}
    form["payment_method_data"] = {
        "type": "sepa_debit",
        "sepa_debit": {"iban": iban},
        "billing_details": {"name": "Zoë", "email": "zoe@example.com"},
    }
    setup = member.v1.setup_intents.create(form)
    member.card = setup.payment_method
    return setup
