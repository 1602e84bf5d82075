"""Payments whose screening shows a card's history at other merchants."""

from typing import Any

import stripe

from support.waiting import eventually

FRAUD = {"fraud_details": {"user_report": "fraudulent"}}


def attempt(v1: Any, method: str, **more: Any) -> stripe.Charge:
    """The charge of a payment that had its features, which the first of a term may lack."""

    def screened() -> stripe.Charge:
        card = {"number": method, "exp_month": 12, "exp_year": 2044, "cvc": "123"}
        made = method.isdigit() and v1.payment_methods.create({"type": "card", "card": card}).id
        sale = {"amount": 2000, "currency": "usd", "payment_method": made or method, **more}
        try:
            name = v1.payment_intents.create({**sale, "confirm": True}).latest_charge
        except stripe.CardError as error:
            name = error.error.charge
        charge: stripe.Charge = v1.charges.retrieve(name)
        assert charge.outcome.risk_level != "unknown"
        assert charge.paid or charge.outcome.type == "blocked"
        return charge

    return eventually(screened)
