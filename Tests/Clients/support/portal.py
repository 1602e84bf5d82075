"""A subscriber, and a visitor of an invoice's page or the portal whose browser has no script."""

import html
import re
from typing import Any
from urllib.parse import urljoin

import requests

from support import cards
from support.checkout import EMAIL, NAME
from support.waiting import eventually

DAY = 86_400
# The first of April 2027: its month has 30 days.
START = 1_806_537_600


class Visitor:
    """Follows redirects, also those of a `Refresh` header, and keeps cookies."""

    def __init__(self, url: str, language: str = "en"):
        self.http = requests.Session()
        self.http.headers["Accept-Language"] = language
        self.open(url)

    def open(self, url: str) -> "Visitor":
        return self._arrive(self.http.get(urljoin(getattr(self, "url", url), url), timeout=30))

    def _arrive(self, answer: requests.Response) -> "Visitor":
        self.answer, self.url, self.source = answer, answer.url, answer.text
        onward = answer.headers.get("Refresh", "").partition("0; url=")[2]
        return self.open(onward) if onward.startswith(("/", "http://127.0.0.1:")) else self

    @property
    def words(self) -> str:
        return " ".join(html.unescape(re.sub(r"<[^>]*>", " ", self.source)).split())

    def link(self, text: str) -> str:
        links = re.findall(r'<a [^>]*href="([^"]*)"[^>]*>(.*?)</a>', self.source, re.DOTALL)
        found = [url for url, label in links if text in label]
        assert found, f"no link {text!r} in: {self.words}"
        return urljoin(self.url, html.unescape(found[0]))

    def click(self, text: str) -> "Visitor":
        return self.open(self.link(text))

    def form(self, **entries: str) -> tuple[str, dict[str, str]]:
        """The address and the fields of the page's form."""
        assert "<form" in self.source, self.words
        action = re.findall(r'<form [^>]*action="([^"]*)"', self.source)
        hidden = re.findall(r'"hidden" name="(\w+)" value="([^"]*)"', self.source)
        return urljoin(self.url, html.unescape("".join(action[:1]))), dict(hidden) | entries

    def post(self, url: str, fields: dict[str, str]) -> "Visitor":
        return self._arrive(self.http.post(url, fields, timeout=30))

    def send(self, **entries: str) -> "Visitor":
        return self.post(*self.form(**entries))

    def amount(self, name: str) -> int:
        """The cents in the element with this id."""
        [text] = re.findall(rf'id="{name}"><bdi>(.*?)<', self.source)
        return int(re.sub(r"\D", "", text))


def card(number: str = cards.VISA) -> dict[str, str]:
    return {"card[number]": number, "expiry": "12/34", "card[cvc]": "123", "name": NAME}


class Club:
    """A merchant's product with two monthly prices and a yearly one."""

    def __init__(self, v1: Any):
        self.v1, self.product = v1, v1.products.create({"name": "Tea club"}).id
        self.small, self.large = self.price(1000), self.price(3000)
        self.yearly = self.price(10_000, "year")

    def price(self, amount: int, interval: str = "month") -> str:
        terms = {"currency": "usd", "unit_amount": amount, "recurring": {"interval": interval}}
        return self.v1.prices.create({**terms, "product": self.product}).id

    def configuration(self, proration: str = "always_invoice", **features: Any) -> str:
        offer = {
            "product": self.product,
            "prices": [self.small, self.large, self.yearly],
            "adjustable_quantity": {"enabled": True, "maximum": 5},
        }
        changes = {
            "enabled": True,
            "default_allowed_updates": ["price", "quantity", "promotion_code"],
            "products": [offer],
            "proration_behavior": proration,
        }
        on = ("invoice_history", "payment_method_update", "subscription_cancel")
        whole = {name: {"enabled": True} for name in on} | {"subscription_update": changes}
        return self.v1.billing_portal.configurations.create({"features": whole | features}).id


class Member:
    """A customer on a test clock, who has paid the first month of the small price."""

    def __init__(self, club: Club, **terms: Any):
        self.v1 = v1 = club.v1
        self.clock = v1.test_helpers.test_clocks.create({"frozen_time": START}).id
        self.id = v1.customers.create({"test_clock": self.clock, "email": EMAIL, "name": NAME}).id
        self.use("pm_card_visa")
        order = {"customer": self.id, "items": [{"price": club.small}]}
        self.subscription_id = v1.subscriptions.create(order | terms).id

    def use(self, token: str) -> str:
        method = self.v1.payment_methods.attach(token, {"customer": self.id}).id
        self.v1.customers.update(self.id, {"invoice_settings": {"default_payment_method": method}})
        return method

    def advance(self, days: int) -> None:
        clocks = self.v1.test_helpers.test_clocks
        clocks.advance(self.clock, {"frozen_time": START + days * DAY})
        eventually(lambda: clocks.retrieve(self.clock).status == "ready")

    @property
    def subscription(self) -> Any:
        return self.v1.subscriptions.retrieve(self.subscription_id)

    @property
    def invoice(self) -> Any:
        return self.v1.invoices.retrieve(self.subscription.latest_invoice)

    @property
    def plan(self) -> tuple[str, int]:
        [item] = self.subscription["items"].data
        return item.price.id, item.quantity

    @property
    def charged(self) -> list[int]:
        """The oldest first."""
        charges = self.v1.charges.list({"customer": self.id, "limit": 100}).data
        return [it.amount for it in charges if it.status == "succeeded"][::-1]

    def session(self, configuration: str | None = None, **terms: Any) -> Any:
        named = {"configuration": configuration} if configuration else {}
        return self.v1.billing_portal.sessions.create({"customer": self.id, **named, **terms})

    def visit(self, configuration: str | None = None, **terms: Any) -> Visitor:
        return Visitor(self.session(configuration, **terms).url)
