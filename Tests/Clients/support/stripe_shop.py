"""A shop at the simulated Stripe, and the check of calls against Stripe's SDK."""

import json
from typing import Any

import stripe

from support import checkout, sdk_parameters, sdk_types
from support.demo import Demo
from support.processors import ACCOUNTS, Processor
from support.waiting import eventually

SHOP = ACCOUNTS["stripe"]


def assert_fits_sdk(processor: Processor) -> set[str]:
    """Checks all messages of the API in both directions, and returns the types of the calls."""
    kinds = set()
    for one in processor.traffic():
        if one.direction == "notice":
            assert sdk_types.faults(json.loads(one.request)) == []
        elif one.target.startswith("/v1/"):
            assert one.request_headers["stripe-version"] == stripe.api_version
            assert sdk_types.faults(json.loads(one.response or "")) == []
            kinds.add(sdk_parameters.type_of(one.method, one.target.split("?")[0]).__name__)
            if one.target != "/v1/files":
                assert sdk_parameters.faults(one.method, one.target, one.request) == []
    return kinds


def client(processor: Processor, key: str = SHOP["api_key"]) -> Any:
    bases: Any = {"api": processor.base, "files": processor.base}
    return stripe.StripeClient(key, base_addresses=bases, max_network_retries=0).v1


def awaited(v1: Any, intent: Any, status: str) -> Any:
    eventually(lambda: v1.payment_intents.retrieve(intent.id).status == status, what=status)
    return v1.payment_intents.retrieve(intent.id, {"expand": ["latest_charge"]})


def leave(url: str, demo: Demo) -> str:
    """Follows the gateway's own redirects, and returns the first address elsewhere."""
    while url.startswith(demo.base):
        url = checkout.fetch(url).headers["location"]
    return url
