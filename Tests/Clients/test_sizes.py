"""Records that are as large and as many as they may be end no node."""

import time
from collections.abc import Iterator
from typing import Any

import pytest
import stripe
from support.demo import START_SECONDS, read_page
from support.node import Gateway, running_gateway
from support.waiting import eventually

pytestmark = pytest.mark.long


def largest_metadata(letter: str = "x") -> dict[str, str]:
    return {f"key{number}": letter * 500 for number in range(50)}


@pytest.fixture(scope="module")
def gateway(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Gateway]:
    with running_gateway(tmp_path_factory.mktemp("sizes")) as running:
        eventually(lambda: running.send("GET", "/v1/invoices").status == 200, within=START_SECONDS)
        yield running
        assert "\nsunny_work_defects_total 0" in read_page(running.admin + "/metrics")[2]


@pytest.mark.parametrize("ending", ["timer", "request"])
def test_a_subscription_ends_with_more_invoices_than_an_entry_holds(
    gateway: Gateway, ending: str
) -> None:
    api: Any = gateway.client.v1
    monthly = {"currency": "usd", "unit_amount": 900, "recurring": {"interval": "month"}}
    price = api.prices.create({**monthly, "product_data": {"name": "Seat"}})
    customer = api.customers.create().id
    subscription = api.subscriptions.create(
        {"customer": customer, "items": [{"price": price.id}], "trial_period_days": 7}
    ).id
    draft = {"customer": customer, "subscription": subscription, "auto_advance": True}
    for _ in range(60):
        api.invoices.create({**draft, "metadata": largest_metadata()})

    def schedule_end() -> bool:
        """False if a stall has held the request until its `cancel_at` was past."""
        end = int(time.time()) + 3
        try:
            api.subscriptions.update(subscription, {"cancel_at": end})
        except stripe.InvalidRequestError as error:
            if error.param == "cancel_at" and time.time() >= end:
                return False
            raise
        return True

    if ending == "request":
        api.subscriptions.cancel(subscription)
    else:
        eventually(schedule_end)
    eventually(lambda: api.subscriptions.retrieve(subscription).status == "canceled", within=90)

    def advances() -> list[bool]:
        drafts = api.invoices.list({"customer": customer, "status": "draft"}).auto_paging_iter()
        return [invoice.auto_advance for invoice in drafts]

    eventually(lambda: advances() == [False] * 60)


def test_a_payment_with_too_many_updates_refuses_more_and_is_refunded(gateway: Gateway) -> None:
    api, payment = gateway.client.v1, gateway.pay().id
    with pytest.raises(stripe.InvalidRequestError, match="8 MiB of updates"):
        for count in range(200):
            api.payment_intents.update(payment, {"metadata": largest_metadata("xy"[count % 2])})
            api.payment_intents.update(payment, {"description": f"update {count}"})
    assert count > 150
    assert api.refunds.create({"payment_intent": payment}).status in ("pending", "succeeded")
