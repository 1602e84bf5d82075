"""A bank of ISO 20022 whose answers the test writes."""

import json

from support.site import Site, SiteCluster, must
from support.waiting import eventually

IBAN = "DE89370400440532013000"
ACCOUNT = {"name": "Sunny", "iban": IBAN, "bic": "COBADEFFXXX"}


class SilentBank:
    """A cluster's bank that takes orders when the test says so, and never answers."""

    def __init__(self, site: Site):
        self.folder = site.folder / "silent.files"
        bank = {"name": "bank", "mode": "test", "folder": str(self.folder)}
        self.cluster = SiteCluster(site, banks=[bank | {"format": "iso20022", "account": ACCOUNT}])
        self.cluster.start()

    def take(self) -> list[str]:
        """The payouts whose orders have come since the last call."""
        found = sorted(it for it in self.folder.glob("out/*.xml") if it.is_file())
        for order in found:
            order.unlink()
        return [it.stem for it in found]

    def advance(self, days: int) -> None:
        must("clock", "advance", f"{days}d", "--wait", 0, *self.cluster.asked)
        eventually(lambda: json.loads(self.cluster.read("/admin/settlement"))["is_at_rest"])

    def breaks(self) -> dict[str, str]:
        found = must("settlement", "breaks", *self.cluster.asked)
        return {it["id"]: it["kind"] for it in found if ":order-" in it["id"]}

    def resend(self, order: str) -> list[object]:
        return ["settlement", "resend", order, "--note", "the bank has none", *self.cluster.asked]

    def fail(self, rejection: str) -> list[object]:
        return ["settlement", "fail", rejection, "--note", "it pays none", *self.cluster.asked]

    def payout(self) -> str:
        """Makes one by hand, which leaves tomorrow."""
        return self.cluster.v1.payouts.create({"amount": 1000, "currency": "usd"}).id

    def fund(self) -> None:
        merchant = self.cluster.sections["merchants"][0]["id"]
        must("payouts", merchant, "--schedule", "manual", *self.cluster.asked)
        self.cluster.pay(10_000, "bypassPending")
        eventually(lambda: any(it.amount for it in self.cluster.v1.balance.retrieve().available))
