"""A merchant's offline terms, and the outcome of a deferred payment."""

from typing import Any

import requests

from support.waiting import eventually

SETTINGS = "/v1/offline_settings"
AMOUNT, SUM = "limits[usd][max_amount]", "limits[usd][max_sum]"
TERMS = {"enabled": "true", "accept_liability": "true", AMOUNT: 900_000, SUM: 9_000_000}


def settings(base: str, key: str, change: dict[str, Any] | None = None) -> Any:
    method = "GET" if change is None else "POST"
    try:
        answer = requests.request(method, base + SETTINGS, data=change, auth=(key, ""), timeout=30)
    except requests.ConnectionError as error:
        raise AssertionError("the node does not listen") from error
    return answer.json()


def opt_in(base: str, key: str, change: dict[str, Any] | None = None) -> None:
    eventually(lambda: settings(base, key, TERMS | (change or {})).get("enabled"))


def outcome(v1: Any, payment: str) -> Any:
    eventually(lambda: v1.payment_intents.retrieve(payment).status != "processing", within=60)
    return v1.payment_intents.retrieve(payment, {"expand": ["latest_charge"]})
