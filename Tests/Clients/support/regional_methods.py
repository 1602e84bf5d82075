"""The parameters of a sale by each regional method."""

from typing import Any

SUCCEEDS, DISPUTES = "at61 1904 3002 3457 3201", "AT591904300235473203"
ONLINE = {"ip_address": "192.0.2.77", "user_agent": "Lynx/2"}
ACCEPTED = {"mandate_data": {"customer_acceptance": {"type": "online", "online": ONLINE}}}
# The currency, and the type of the next action.
METHODS = {
    "pix": ("brl", "pix_display_qr_code"),
    "sepa_debit": ("eur", None),
    "ideal": ("eur", "redirect_to_url"),
    "alipay": ("cny", "alipay_handle_redirect"),
    "wechat_pay": ("usd", "wechat_pay_display_qr_code"),
    "upi": ("inr", "upi_handle_redirect_or_display_qr_code"),
    "mobile_money": ("kes", None),
}


def data(kind: str, iban: str = SUCCEEDS) -> Any:
    billing = {"name": "Zoë", "email": "zoe@example.com"}
    own = {
        "pix": {"billing_details": {**billing, "tax_id": "390.533.447-05"}},
        "sepa_debit": {"sepa_debit": {"iban": iban}},
        "ideal": {"ideal": {"bank": "ing"}},
        "mobile_money": {"mobile_money": {"phone": "0712 345678"}},
    }
    return {"type": kind, "billing_details": billing, **own.get(kind, {})}


def terms(kind: str, **changes: Any) -> Any:
    return {"amount": 2500, "currency": METHODS[kind][0], "payment_method_types": [kind], **changes}


def sale(kind: str, iban: str = SUCCEEDS, **changes: Any) -> Any:
    more = ACCEPTED if kind == "sepa_debit" else {"return_url": "https://shop.example/back"}
    return terms(kind, confirm=True, payment_method_data=data(kind, iban), **more, **changes)
