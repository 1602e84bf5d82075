"""The parameters of payments by regional methods at Stripe and Adyen."""

from typing import Any

from support.adyen_shop import RETURN
from support.amounts import next_amount

PUSHED = {"pix": "brl", "ideal": "eur", "alipay": "eur", "wechat_pay": "eur", "upi": "inr"}
ORDINARY = "NL91ABNA0417164300"


def terms(method: str, iban: str = ORDINARY) -> Any:
    """A confirmed intent, as both Stripe and the gateway take it."""
    billing = {"name": 'Zoë "A" & amount=1', "email": "zoe@example.com"}
    data: dict[str, Any] = {"type": method, "billing_details": billing}
    more: dict[str, Any] = {"return_url": RETURN}
    if method == "pix":
        billing["tax_id"] = "000.000.000-00"
    if method == "wechat_pay":
        more["payment_method_options"] = {"wechat_pay": {"client": "web"}}
    if method == "sepa_debit":
        data["sepa_debit"] = {"iban": iban}
        online = {"ip_address": "192.0.2.1", "user_agent": "Browser/1"}
        more = {"mandate_data": {"customer_acceptance": {"type": "online", "online": online}}}
    return {
        "amount": next_amount(),
        "currency": PUSHED.get(method, "eur"),
        "confirm": True,
        "allowed_payment_method_types": [method],
        "payment_method_data": data,
        **more,
    }
