"""Merchants with subscriptions and invoices on a test clock."""

from typing import Any
from urllib.parse import urlencode

from stripe._encode import _api_encode

from support import sdk_types, wire
from support.demo import Demo
from support.money import Merchant, operate
from support.waiting import eventually

BEFORE_BASIL, BASIL, CLOVER = "2025-02-24.acacia", "2025-03-31.basil", "2025-09-30.clover"
# 1 January 2027. The month has 31 days.
START, DAY = 1_798_761_600, 86_400
END = START + 31 * DAY


class Club:
    """A merchant with two monthly prices. It holds the newest version's answers to the SDK."""

    def __init__(self, demo: Demo):
        self.merchant = Merchant(demo)
        self.product = self("POST products", name="Club")["id"]
        self.small, self.large = self.price(1000), self.price(3000)

    def send(self, route: str, version: str = "", key: str = "", **form: Any) -> wire.Answer:
        method, path = route.split()
        headers = {"Authorization": f"Bearer {key or self.merchant.key}"}
        headers |= {"Stripe-Version": version} if version else {}
        text = urlencode(list(_api_encode(form))).replace("=True", "=true")
        if method == "POST":
            return self.merchant.demo.send(method, f"/v1/{path}", text, headers=headers)
        return self.merchant.demo.send(method, f"/v1/{path}?{text}", headers=headers)

    def __call__(self, route: str, version: str = "", key: str = "", **form: Any) -> Any:
        answer = self.send(route, version, key, **form)
        assert answer.status == 200, answer.body
        assert version or sdk_types.faults(answer.json) == []
        return answer.json

    def refusal(self, route: str, **form: Any) -> tuple[int, str | None]:
        answer = self.send(route, **form)
        return answer.status, answer.json.get("error", {}).get("param")

    def price(self, amount: int, interval: str = "month", currency: str = "usd") -> str:
        terms = {"currency": currency, "unit_amount": amount, "recurring": {"interval": interval}}
        return self("POST prices", product=self.product, **terms)["id"]

    def member(self, card: str | None = "visa", **facts: Any) -> str:
        """A customer on a clock of its own."""
        clock = self("POST test_helpers/test_clocks", frozen_time=START)["id"]
        if card:
            token = f"pm_card_{card}"
            facts |= {"payment_method": token}
            facts.setdefault("invoice_settings", {})["default_payment_method"] = token
        return self("POST customers", test_clock=clock, **facts)["id"]

    def subscribe(self, customer: str = "", version: str = "", **terms: Any) -> Any:
        terms = {"items": [{"price": self.small}]} | terms
        return self("POST subscriptions", version, customer=customer or self.member(), **terms)

    def advance(self, subscription: Any, to: int) -> Any:
        """The subscription at that time."""
        clock = f"test_helpers/test_clocks/{subscription['test_clock']}"
        self(f"POST {clock}/advance", frozen_time=to)
        eventually(lambda: self(f"GET {clock}")["status"] == "ready")
        return self(f"GET subscriptions/{subscription['id']}", expand=["latest_invoice"])

    def events(self, pattern: str, customer: str, version: str = "") -> list[Any]:
        """The oldest first."""
        found = self("GET events", version, type=pattern, limit=100)["data"]
        return [it for it in found[::-1] if it["data"]["object"]["customer"] == customer]

    def key(self, access: str) -> str:
        made = operate(self.merchant.demo, "keys", "create", self.merchant.id, "--access", access)
        return made["secret_key"]


class Office(Club):
    def draft(self, *amounts: int, customer: str = "", **terms: Any) -> Any:
        customer = customer or self.member()
        made = self("POST invoices", customer=customer, currency="usd", **terms)
        lines = [{"amount": it} for it in amounts]
        return self(f"POST invoices/{made['id']}/add_lines", lines=lines) if lines else made

    def act(self, invoice: Any, action: str, **form: Any) -> Any:
        return self(f"POST invoices/{invoice['id']}/{action}", **form)

    def ids(self, collection: str, **filters: Any) -> list[str]:
        return [it["id"] for it in self(f"GET {collection}", **filters)["data"]]

    def told(self, pattern: str, version: str = "") -> list[Any]:
        """The newest events, the oldest first."""
        return self("GET events", version, type=pattern, limit=100)["data"][::-1]

    def key(self, access: str) -> str:
        made = operate(self.merchant.demo, "keys", "create", self.merchant.id, "--access", access)
        return made["secret_key"]
