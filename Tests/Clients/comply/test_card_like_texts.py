"""Merchants' texts that resemble card numbers."""

import pytest
import stripe
from support import cards
from support.checkout import new_session, send_form
from support.console import join
from support.demo import Demo, run
from support.money import Merchant, operate

VOUCHER = "6228 4801 2345 6790 013"


def test_an_exempt_field_takes_gift_cards_and_not_the_card_of_its_request(demo: Demo) -> None:
    shop, notes = Merchant(demo), {"metadata": {"voucher": VOUCHER}}
    exempt = ("merchants", "exempt", "--merchant", shop.id, "--field")
    assert "metadata[KEY]" in run(*exempt, "name", "--dir", demo.folder).stderr
    assert operate(demo, *exempt, "metadata[voucher]")["exempt_fields"] == ["metadata[voucher]"]
    assert "metadata[voucher] is exempt" in str(operate(demo, "audit"))

    customer = shop.v1.customers.create(notes)
    send_form(new_session(shop.v1, 1200, payment_intent_data=notes).url)
    [paid] = shop.v1.payment_intents.list().data
    assert (paid.status, paid.metadata["voucher"]) == ("succeeded", VOUCHER)

    card = {"number": cards.VISA, "exp_month": 1, "exp_year": 2040}
    own = {"type": "card", "card": card, "metadata": {"voucher": cards.VISA}}
    for service, fields in (
        (shop.v1.payment_methods, own),
        (shop.v1.customers, notes | {"description": VOUCHER}),
        (demo.client.v1.customers, notes),
    ):
        with pytest.raises(stripe.InvalidRequestError, match="looks like a card number"):
            service.create(fields)
    public = operate(demo, "keys", "create", shop.id, "--publishable")["publishable_key"]
    with pytest.raises(stripe.InvalidRequestError, match="looks like a card number"):
        shop.v1.payment_methods.create(own | notes, {"api_key": public})
    assert shop.v1.payment_methods.create(own | notes).metadata["voucher"] == VOUCHER

    assert "exempt_fields" not in operate(demo, *exempt, "metadata[voucher]", "--remove")
    with pytest.raises(stripe.InvalidRequestError, match="looks like a card number"):
        shop.v1.customers.create(notes)
    assert shop.v1.customers.update(customer.id, {"name": "Ann"}).metadata["voucher"] == VOUCHER


def test_the_console_changes_a_product_whose_id_is_doubtful(demo: Demo) -> None:
    shop = Merchant(demo)
    product = shop.v1.products.create({"id": "Cardigan_2612262205456009", "name": "Red"})
    join(demo, shop.id).must("POST", f"/v1/products/{product.id}", {"name": "Blue"})
    assert shop.v1.products.retrieve(product.id).name == "Blue"
