"""A shop that calls the simulated Adyen with Adyen's own SDK."""

import json
from typing import Any
from urllib.parse import urlsplit

import Adyen
import requests
from Adyen.util import is_valid_hmac_notification, is_valid_hmac_payload

from support.hooks import HookServer
from support.processors import ACCOUNTS, Processor
from support.waiting import eventually

ACCOUNT = ACCOUNTS["adyen"]
SHOP = {"merchantAccount": ACCOUNT["name"]}
RETURN = "http://127.0.0.1/thanks"


class Shop:
    """A merchant that uses Adyen's SDK."""

    def __init__(self, processor: Processor, hooks: HookServer, key: str = ACCOUNT["api_key"]):
        self.processor, self.hooks = processor, hooks
        sdk = Adyen.Adyen(xapikey=key, platform="test")
        self.payments = sdk.checkout.payments_api
        self.modifications = sdk.checkout.modifications_api
        self.links = sdk.checkout.payment_links_api
        self.tokens = sdk.checkout.recurring_api
        self.disputes = sdk.disputes.disputes_api
        for api in (self.payments, self.modifications, self.links, self.tokens):
            api.baseUrl = f"{processor.base}/v72"
        self.disputes.baseUrl = f"{processor.base}/ca/services/DisputeService/v30"

    def pay(
        self, reference: str, holder: str = "A. Shopper", key: str | None = None, **more: Any
    ) -> Any:
        method = {
            "type": "scheme",
            "encryptedCardNumber": "test_4111111111111111",
            "encryptedExpiryMonth": "test_03",
            "encryptedExpiryYear": "test_2030",
            "encryptedSecurityCode": "test_737",
            "holderName": holder,
        }
        request = {
            **SHOP,
            "amount": euros(1000),
            "reference": reference,
            "paymentMethod": method,
            "returnUrl": RETURN,
            "additionalData": {"manualCapture": "true"},
        }
        return self.payments.payments({**request, **more}, idempotency_key=key).message

    def store(self, shopper: str) -> str:
        """Makes a token without money, and returns its id."""
        terms = {"storePaymentMethod": True, "recurringProcessingModel": "CardOnFile"}
        answer = self.pay(f"store-{shopper}", amount=euros(0), shopperReference=shopper, **terms)
        return answer["additionalData"]["tokenization.storedPaymentMethodId"]

    def stored(self, shopper: str) -> list[Any]:
        query = {**SHOP, "shopperReference": shopper}
        answer = self.tokens.get_tokens_for_stored_payment_details(query_parameters=query)
        return answer.message.get("storedPaymentMethods", [])

    def token_event(self, operation: str, token: str) -> Any:
        """Waits for a tokenization webhook, whose signature the SDK verifies."""

        def find() -> Any:
            for headers, raw in list(self.hooks.received):
                body = json.loads(raw)
                is_meant = body.get("type") == f"recurring.token.{operation}"
                if is_meant and body["data"]["storedPaymentMethodId"] == token:
                    return {name.lower(): value for name, value in headers.items()}, raw
            return None

        headers, raw = eventually(find, what=operation)
        assert is_valid_hmac_payload(headers["hmacsignature"], ACCOUNT["notice_secret"], raw)
        return json.loads(raw)["data"]

    def event(self, code: str, reference: str) -> Any:
        """Waits for a webhook, whose signature the SDK verifies."""

        def find() -> Any:
            for _, raw in list(self.hooks.received):
                for entry in json.loads(raw).get("notificationItems", []):
                    item = entry["NotificationRequestItem"]
                    if (item["eventCode"], item["merchantReference"]) == (code, reference):
                        return item
            return None

        item = eventually(find, what=code)
        assert is_valid_hmac_notification(item, ACCOUNT["notice_secret"])
        assert not is_valid_hmac_notification(item, "77" * 32)
        return item


def euros(value: int) -> dict[str, Any]:
    return {"currency": "EUR", "value": value}


def browse(url: str, **form: str) -> requests.Response:
    assert urlsplit(url).hostname == "127.0.0.1"
    return requests.post(url, form, allow_redirects=False, timeout=30)
