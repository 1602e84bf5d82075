"""An account at the simulated Stripe that runs a business: a catalog, customers, subscriptions."""

from collections.abc import Iterator
from functools import cached_property
from typing import Any
from urllib.parse import urlencode

from support import wire
from support.processors import ACCOUNTS

Object = dict[str, Any]

# The states that `subscribe` makes at once. `ending` is active until its period's end.
STATES = (
    *("active", "trialing", "ending", "past_due", "unpaid", "paused", "canceled"),
    *("incomplete", "incomplete_expired"),
)
IBAN = "DE89370400440532013000"


def flat(value: Any, name: str = "") -> Iterator[tuple[str, Any]]:
    if isinstance(value, dict | list):
        for key, inner in value.items() if isinstance(value, dict) else enumerate(value):
            yield from flat(inner, f"{name}[{key}]" if name else key)
    else:
        yield name, str(value).lower() if isinstance(value, bool) else value


class StripeAccount:
    """Paths lack `/v1/`, and parameters are nested. Its calls also fit a gateway's address."""

    def __init__(self, base: str, key: str = ACCOUNTS["stripe"]["api_key"]):
        self.base, self.key = base, key

    def send(self, method: str, path: str, /, **form: Any) -> wire.Answer:
        text, headers = urlencode(list(flat(form))), {"Authorization": f"Bearer {self.key}"}
        if method == "POST":
            return wire.send(self.base, method, f"/v1/{path}", text, headers)
        return wire.send(self.base, method, f"/v1/{path}?{text}", None, headers)

    def call(self, method: str, path: str, /, **form: Any) -> Object:
        answer = self.send(method, path, **form)
        assert answer.status == 200, (method, path, answer.body)
        return answer.json

    def get(self, path: str, /, **form: Any) -> Object:
        return self.call("GET", path, **form)

    def post(self, path: str, /, **form: Any) -> Object:
        return self.call("POST", path, **form)

    def all(self, path: str, /, **form: Any) -> list[Object]:
        """All pages of a list, the newest first."""
        found: list[Object] = []
        while True:
            cursor = {"starting_after": found[-1]["id"]} if found else {}
            page = self.get(path, limit=100, **form, **cursor)
            found += page["data"]
            if not page["has_more"]:
                return found

    def new_price(self, amount: int, interval: str = "month", currency: str = "usd") -> str:
        terms = {"unit_amount": amount, "currency": currency, "recurring": {"interval": interval}}
        return self.post("prices", product_data={"name": f"Plan {amount}"}, **terms)["id"]

    @cached_property
    def price(self) -> str:
        """15 dollars a month."""
        return self.new_price(1500)

    def new_customer(self, card: str | None = "visa", **form: Any) -> Object:
        """With the test token `pm_card_CARD` as its default."""
        if card:
            form["payment_method"] = f"pm_card_{card}"
            form["invoice_settings"] = {"default_payment_method": f"pm_card_{card}"}
        return self.post("customers", **{"name": "Ada", "email": "ada@example.com", **form})

    def add_debit(self, customer: str, iban: str = IBAN) -> Object:
        """Makes a SEPA account the default. The setup intent names it and its mandate."""
        holder = {"name": "Ada", "email": "ada@example.com"}
        data = {"type": "sepa_debit", "sepa_debit": {"iban": iban}, "billing_details": holder}
        setup = self.post(
            "setup_intents",
            customer=customer,
            confirm=True,
            payment_method_data=data,
            mandate_data={"customer_acceptance": {"type": "offline"}},
        )
        default = {"default_payment_method": setup["payment_method"]}
        self.post(f"customers/{customer}", invoice_settings=default)
        return setup

    def subscribe(self, state: str = "active", **form: Any) -> Object:
        """A subscription in one of `STATES`, by default of a new customer and to `price`."""
        is_declined = state in ("past_due", "unpaid", "incomplete", "incomplete_expired")
        if "customer" not in form:
            card = "chargeCustomerFail" if is_declined else None if state == "paused" else "visa"
            form["customer"] = self.new_customer(card)["id"]
        if "items" not in form:
            form["items"] = [{"price": self.price}]
        if state in ("trialing", "past_due", "unpaid", "paused"):
            form.setdefault("trial_period_days", 14)
        if state == "paused":
            form["trial_settings"] = {"end_behavior": {"missing_payment_method": "pause"}}
        one = self.post("subscriptions", **form)
        path = f"subscriptions/{one['id']}"
        if state in ("past_due", "unpaid", "paused"):
            one = self.post(path, trial_end="now")
        if state == "ending":
            one = self.post(path, cancel_at_period_end=True)
        if state == "canceled":
            one = self.call("DELETE", path)
        if state == "unpaid":
            for _ in range(3):
                self.send("POST", f"invoices/{one['latest_invoice']}/pay")
            one = self.get(path)
        if state == "incomplete_expired":
            self.post(f"invoices/{one['latest_invoice']}/void")
            one = self.get(path)
        assert one["status"] == {"ending": "active"}.get(state, state), one
        return one

    def fill(self, count: int) -> list[Object]:
        """Subscriptions of as many customers. Of each twenty, twelve are active: plain, with a
        coupon, a promotion code, a tax, two items, or a credit. The others have the other states.
        """
        extra = self.new_price(400)
        tenth = self.post("coupons", percent_off=10, duration="repeating", duration_in_months=2)
        fixed = self.post("coupons", amount_off=200, currency="usd", duration="forever")
        code = self.post("promotion_codes", promotion={"type": "coupon", "coupon": fixed["id"]})
        tax = self.post("tax_rates", display_name="VAT", percentage=7.5, inclusive=False)
        kinds: list[tuple[str, Object]] = [
            *((state, {}) for state in STATES),
            ("active", {"discounts": [{"coupon": tenth["id"]}]}),
            ("active", {"discounts": [{"promotion_code": code["id"]}]}),
            ("active", {"default_tax_rates": [tax["id"]]}),
            ("active", {"items": [{"price": self.price}, {"price": extra, "quantity": 3}]}),
            ("active", {"metadata": {"credit": 700}}),
            *[("active", {})] * 6,
        ]
        made = []
        for number in range(count):
            state, form = kinds[number % len(kinds)]
            made.append(self.subscribe(state, **form))
            if "metadata" in form:
                path = f"customers/{made[-1]['customer']}/balance_transactions"
                self.post(path, amount=-700, currency="usd")
        return made

    def periods(self, subscription: str) -> list[tuple[int, int]]:
        """One for each invoice that is not void, the earliest first."""
        return sorted(
            period
            for invoice in self.all("invoices", subscription=subscription)
            if invoice["status"] != "void"
            for period in {
                (line["period"]["start"], line["period"]["end"])
                for line in invoice["lines"]["data"]
                if line["parent"]["type"] == "subscription_item_details"
            }
        )
