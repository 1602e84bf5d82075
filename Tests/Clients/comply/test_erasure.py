"""`sunny vault erase`: a person is gone from every row, and the money is not."""

import json
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest
import stripe
from support import cards
from support.demo import run
from support.formats import token
from support.vault import HardwareGateway, hardware_gateway, must


def new_card(gateway: HardwareGateway, name: str) -> str:
    details = {"billing_details": {"name": name}, "metadata": {"holder": name}}
    return gateway.client.v1.payment_methods.create(
        {"type": "card", "card": cards.card(), **details}
    ).id


def shop(gateway: HardwareGateway, name: str) -> tuple[str, str, stripe.PaymentIntent]:
    """Leaves the name in every place that takes one; returns customer, card and a payment."""
    api, tagged = gateway.client.v1, {"metadata": {"buyer": name}}
    shipping = {"name": name, "address": {"line1": f"{name} Street"}}
    method, former = new_card(gateway, name), new_card(gateway, name)
    # As a guest, before the card is the customer's.
    gateway.pay(payment_method=method, description=name)
    customer = api.customers.create({"name": name, "shipping": shipping, **tagged}).id
    api.customers.update(customer, {"email": f"{name}@example.com"})
    api.payment_methods.attach(former, {"customer": customer})
    api.payment_methods.detach(former)
    own = {"customer": customer, "payment_method": method, "description": name, **tagged}
    api.setup_intents.create({"confirm": True, **own})
    cart = api.payment_intents.create({"amount": 500, "currency": "usd", **tagged})
    api.payment_intents.update(cart.id, {"customer": customer})
    paid = gateway.pay(
        shipping=shipping,
        receipt_email=f"{name}@example.com",
        return_url=f"https://example.com/{name}",
        **own,
    )
    api.refunds.create({"payment_intent": paid.id, "amount": 100, **tagged})
    return customer, method, paid


def erase(gateway: HardwareGateway, subject: str) -> dict:
    return json.loads(must("vault", "erase", subject, *gateway.asked, "--output", "json"))


def test_a_customer_is_erased_and_others_stay(tmp_path: Path) -> None:
    with hardware_gateway(tmp_path, link="card_in_advices: true") as gateway:
        api = gateway.client.v1
        customer, method, paid = shop(gateway, "Erasmus")
        other, other_method, _ = shop(gateway, "Constance")
        loose = new_card(gateway, "Lucy")
        gateway.pay(payment_method=loose, description="Lucy")
        held = gateway.pay(customer=customer, payment_method=method, capture_method="manual")

        for subject, code, told in (
            (customer, 75, held.id),
            (method, 64, customer),
            ("cus_00000000000000000", 64, "there is no"),
            (paid.id, 64, "name a customer"),
        ):
            done = run("vault", "erase", subject, *gateway.asked, "--timeout", 0)
            assert (done.returncode, told in done.stderr) == (code, True), done.stderr
        assert api.customers.retrieve(customer).name == "Erasmus"
        api.payment_intents.capture(held.id)

        def shown() -> str:
            lists = (api.events, api.payment_intents, api.charges, api.refunds, api.setup_intents)
            return str([list(one.list({"limit": 100}).auto_paging_iter()) for one in lists])

        before = shown()
        result = erase(gateway, customer)
        assert (result["cards"], result["links_without_refunds"]) == (2, ["other"])
        date = datetime.strptime(result["backups_unreadable_from"] + "+0000", "%Y-%m-%d %X UTC%z")
        assert abs(date - datetime.now(UTC) - timedelta(days=30 + 35)) < timedelta(hours=1)
        assert erase(gateway, customer)["rows"] == 0
        assert erase(gateway, loose)["cards"] == 1
        after = shown()
        assert "Erasmus" in before and "Erasmus" not in after and "Lucy" not in after
        assert after.count("Constance") == before.count("Constance")

        # The journal has the erasure, too.
        gateway.restart()
        api = gateway.client.v1
        assert api.customers.retrieve(customer).deleted
        assert api.payment_intents.retrieve(paid.id).amount_received == paid.amount
        for erased in (method, loose):
            with pytest.raises(stripe.InvalidRequestError):
                gateway.pay(payment_method=erased)
        api.refunds.create({"payment_intent": paid.id})
        assert "2" not in gateway.host.received[-1]
        assert gateway.pay(customer=other, payment_method=other_method).status == "succeeded"
        assert customer in must("audit", *gateway.asked)
        gateway.stop()

        with token(gateway.vault) as hsm:
            rows, header = hsm.rows(gateway.data), hsm.card_header(hsm.data_keys()[1])
        assert all(row.version == 1 for row in rows)
        assert [row for row in rows if b"Erasmus" in row.plain or b"Lucy" in row.plain] == []
        with_cards = [row for row in rows if header in row.plain]
        assert with_cards and all(b"Constance" in row.plain for row in with_cards)
