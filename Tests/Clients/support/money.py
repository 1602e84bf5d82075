"""A merchant with a balance of its own, and the operator's commands about money."""

import json
from pathlib import Path
from typing import Any

import stripe

from support.demo import Demo, address, run
from support.waiting import eventually

PDF = b"%PDF-1.4\n"
DISPUTE_FEE = 1500


def operate(demo: Demo, *arguments: object) -> Any:
    """The result of a command that has to succeed."""
    done = run(*arguments, "--dir", demo.folder, "--output", "json", timeout=300)
    assert done.returncode == 0, f"{done.stdout}\n{done.stderr}"
    return json.loads(done.stdout)


def advance(demo: Demo, days: int) -> None:
    operate(demo, "clock", "advance", f"{days}d")


def breaks(demo: Demo, *options: str) -> list[dict[str, Any]]:
    return operate(demo, "settlement", "breaks", *options)


def file_of(demo: Demo, number: int, source: str = "acquirer-1") -> Path:
    return demo.folder / f"{source}.files/in/{number:08}.csv"


class Merchant:
    """Pays 30 minor units for a charge, and `DISPUTE_FEE` for a dispute."""

    def __init__(self, demo: Demo, schedule: str = "daily"):
        fees = ["--basis-points", 0, "--dispute-minor-units", DISPUTE_FEE]
        # A new cluster has its version after a moment.
        eventually(lambda: demo.get("/v1/balance").status == 200)
        made = operate(demo, "merchants", "create", "--name", "Shop", *fees)
        self.demo, self.id, self.key = demo, made["merchant"]["id"], made["secret_key"]
        self.v1 = self.at(0)
        if schedule != "daily":
            self.plan("--schedule", schedule)

    def at(self, node: int, retries: int = 0) -> Any:
        base = address(self.demo.nodes[node]["http"])
        bases = {"api": base, "files": base}
        return stripe.StripeClient(self.key, base_addresses=bases, max_network_retries=retries).v1

    def plan(self, *options: str) -> dict[str, Any]:
        return operate(self.demo, "payouts", self.id, *options)

    def pay(self, amount: int, card: str = "visa", **changes: Any) -> stripe.PaymentIntent:
        sale = {"amount": amount, "currency": "usd", "payment_method": f"pm_card_{card}"}
        return self.v1.payment_intents.create({**sale, "confirm": True, **changes})

    def balance(self, currency: str = "usd") -> tuple[int, int]:
        """Pending, and available."""
        found = self.v1.balance.retrieve()
        pending, available = (
            sum(funds.amount for funds in side if funds.currency == currency)
            for side in (found.pending, found.available)
        )
        return pending, available

    def transactions(self, **filters: Any) -> list[stripe.BalanceTransaction]:
        return list(self.v1.balance_transactions.list({"limit": 100, **filters}).auto_paging_iter())

    def payouts(self, **filters: Any) -> list[stripe.Payout]:
        return list(self.v1.payouts.list(filters).auto_paging_iter())

    def events(self, pattern: str) -> list[str]:
        """Their types, the oldest first."""
        return [it.type for it in self.v1.events.list({"type": pattern}).auto_paging_iter()][::-1]

    def disputed(self, amount: int, card: str = "createDispute") -> stripe.Dispute:
        payment = self.pay(amount, card)
        return eventually(lambda: self.v1.disputes.list({"payment_intent": payment.id}).data)[0]

    def answer(self, dispute: stripe.Dispute, text: str, status: str) -> stripe.Dispute:
        """Submits evidence, and waits for the issuer."""
        self.v1.disputes.update(dispute.id, {"evidence": {"uncategorized_text": text}})
        eventually(lambda: self.v1.disputes.retrieve(dispute.id).status == status)
        return self.v1.disputes.retrieve(dispute.id)
