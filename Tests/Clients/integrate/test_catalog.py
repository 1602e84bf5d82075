"""Products and prices by the SDK and by the command line."""

from collections.abc import Iterable
from concurrent.futures import ThreadPoolExecutor
from decimal import Decimal
from typing import Any

import pytest
import stripe
from support import sdk_types
from support.checkout import send_form
from support.demo import Demo, run
from support.money import Merchant, operate
from support.waiting import eventually

TWELVE = {"currency": "usd", "unit_amount": 1200}


@pytest.fixture
def shop(demo: Demo) -> Merchant:
    eventually(lambda: demo.get("/v1/products").status == 200)
    return Merchant(demo)


@pytest.fixture(scope="module")
def stranger(demo: Demo) -> Merchant:
    return Merchant(demo)


def ids(objects: Iterable[Any]) -> list[str]:
    return [it.id for it in objects]


def told(shop: Merchant) -> list[stripe.Event]:
    events = shop.v1.events.list({"limit": 100})
    assert sdk_types.faults(events.last_response.data) == []
    return events.data[::-1]


def refused(call: Any, *arguments: Any) -> Any:
    with pytest.raises(stripe.InvalidRequestError) as failure:
        call(*arguments)
    return failure.value.error


def test_a_product_is_made_with_its_price_changed_and_archived(shop: Merchant) -> None:
    v1 = shop.v1
    details = {
        "name": "Mug",
        "description": "Blue",
        "images": ["https://shop.example/mug.png"],
        "marketing_features": [{"name": "Large"}],
        "metadata": {"sku": "7"},
        "shippable": True,
        "statement_descriptor": "MUG",
        "type": "good",
        "unit_label": "mug",
        "url": "https://shop.example/mug",
    }
    new = {**details, "default_price_data": TWELVE, "expand": ["default_price.product"]}
    mug = v1.products.create(new, {"idempotency_key": "mug"})
    assert v1.products.create(new, {"idempotency_key": "mug"}).id == mug.id
    assert isinstance(mug, stripe.Product) and mug.id.startswith("prod_") and mug.active
    assert {name: mug.last_response.data[name] for name in details} == details
    assert sdk_types.faults(mug.last_response.data) == []
    first = mug.default_price
    assert (first.product.id, first.unit_amount, first.type) == (mug.id, 1200, "one_time")

    cleared = {"description": "", "images": "", "marketing_features": "", "url": ""}
    for _ in range(2):
        changed = v1.products.update(mug.id, {**cleared, "metadata": {"a": "b"}})
    assert (changed.description, changed.images, changed.url) == (None, [], None)
    assert (changed.name, changed.marketing_features) == ("Mug", [])
    assert changed.metadata.to_dict() == {"a": "b", "sku": "7"}

    assert "default price" in refused(v1.prices.update, first.id, {"active": False}).message
    second = v1.prices.create({**TWELVE, "product": mug.id})
    v1.products.update(mug.id, {"default_price": second.id})
    assert not v1.prices.update(first.id, {"active": False}).active
    foreign = v1.prices.create({**TWELVE, "product_data": {"name": "Cup"}})
    for unfit in (first.id, foreign.id, "price_x"):
        error = refused(v1.products.update, mug.id, {"default_price": unfit})
        assert error.param == "default_price"
    assert "user-created prices" in refused(v1.products.delete, foreign.product).message
    archived = v1.products.update(mug.id, {"active": False, "default_price": ""})
    assert (archived.active, archived.default_price) == (False, None)

    events = told(shop)
    assert [it.type for it in events] == [
        *("product.created", "price.created", "product.updated", "price.created"),
        *("product.updated", "price.updated", "product.created", "price.created"),
        "product.updated",
    ]
    assert events[2].data.previous_attributes["description"] == "Blue"
    assert events[5].data.previous_attributes.to_dict() == {"active": True}


def test_a_chosen_id_is_its_merchants_own_and_free_again_after_a_deletion(
    shop: Merchant, stranger: Merchant
) -> None:
    products, mug = shop.v1.products, {"id": "mug-1", "name": "Mug"}
    products.create(mug)
    assert refused(products.create, mug).code == "resource_already_exists"
    assert refused(stranger.v1.products.retrieve, "mug-1").code == "resource_missing"
    assert stranger.v1.products.create({**mug, "name": "Theirs"}).id == "mug-1"
    cup = products.create({"name": "Cup"})

    assert products.delete("mug-1").deleted
    for call in (products.retrieve, products.update, products.delete):
        assert refused(call, "mug-1").code == "resource_missing"
    assert refused(shop.v1.prices.create, {**TWELVE, "product": "mug-1"}).param == "product"
    assert ids(products.list()) == ids(products.search({"query": "active:'true'"})) == [cup.id]
    assert told(shop)[-1].data.object.name == "Mug"

    products.create({**mug, "name": "New mug"})
    assert [it.name for it in products.list()] == ["New mug", "Cup"]
    assert [it.type for it in told(shop)[-2:]] == ["product.deleted", "product.created"]
    price = shop.v1.prices.create({**TWELVE, "product": "mug-1"})
    assert "user-created prices" in refused(products.delete, "mug-1").message
    theirs = stranger.v1
    assert theirs.products.retrieve("mug-1").name == "Theirs"
    for call in (theirs.prices.retrieve, theirs.prices.update):
        assert refused(call, price.id).code == "resource_missing"
    error = refused(theirs.products.update, "mug-1", {"default_price": price.id})
    assert error.code == "resource_missing"


def test_a_reused_id_is_listed_once(shop: Merchant) -> None:
    products = shop.v1.products
    for id in ("a", "b", "c"):
        products.create({"id": id, "name": "Old"})
    # The store has these three afterwards, and gets the next changes with a delay.
    shop.demo.restart_node()
    eventually(lambda: shop.demo.get("/v1/products").status == 200)
    products.delete("a")
    products.create({"id": "a", "name": "New"})
    older = products.list({"starting_after": "a"})
    assert ids(older) == ["c", "b"]
    found = products.search({"query": "active:'true'", "limit": 2})
    assert ids(found.auto_paging_iter()) == ["a", "c", "b"]


def test_a_lookup_key_has_one_price(shop: Merchant) -> None:
    prices = shop.v1.prices
    new = {**TWELVE, "product": shop.v1.products.create({"name": "Mug"}).id, "lookup_key": "mug"}

    def attempt(_: int) -> str:
        try:
            return prices.create(new).id
        except stripe.InvalidRequestError as error:
            assert "already uses that lookup key" in error.user_message
            return ""

    def holders() -> list[str]:
        return ids(prices.list({"lookup_keys": ["mug", "none", "mug"]}))

    with ThreadPoolExecutor(6) as pool:
        [first] = filter(None, pool.map(attempt, range(6)))
    assert holders() == [first]
    second = prices.create({**new, "transfer_lookup_key": True}).id
    assert (holders(), prices.retrieve(first).lookup_key) == ([second], None)
    assert told(shop)[-2].data.previous_attributes.to_dict() == {"lookup_key": "mug"}

    prices.update(second, {"active": False})
    assert holders() == []
    assert refused(prices.update, first, {"lookup_key": "mug"}).param == "lookup_key"
    prices.update(second, {"lookup_key": "old"})
    prices.update(first, {"lookup_key": "mug"})
    assert holders() == [first]


def test_lists_are_filtered_paged_and_searched(shop: Merchant) -> None:
    products, prices = shop.v1.products, shop.v1.prices
    for number in range(5):
        new = {"id": f"p{number}", "name": f"Tea {number}", "shippable": number < 2}
        products.create({**new, "url": f"https://shop.example/{number}", "active": number != 3})
    made = [
        prices.create({"product": "p0", "currency": "usd", "unit_amount_decimal": Decimal("0.05")}),
        prices.create({"product": "p1", "currency": "eur", "unit_amount": 0}),
        prices.create({**TWELVE, "product": "p1", "active": False, "metadata": {"a": "b"}}),
    ]
    assert [(it.unit_amount, str(it.unit_amount_decimal)) for it in made[:2]] == [
        (None, "0.05"),
        (0, "0"),
    ]

    def listed(**filters: Any) -> str:
        return " ".join(ids(products.list({"limit": 2, **filters}).auto_paging_iter()))

    assert listed() == "p4 p3 p2 p1 p0"
    assert listed(active=True, shippable=False) == "p4 p2"
    assert listed(url="https://shop.example/1") == "p1"
    assert listed(ids=["p0", "p4", "no such", "p2"]) == "p4 p2 p0"
    assert listed(type="good") == listed(created={"lt": 1}) == ""
    for filters in ({}, {"ids": ["p0", "p1", "p2", "p3"]}):
        page = products.list({"ending_before": "p0", "limit": 2, **filters})
        assert (ids(page), page.has_more) == (["p2", "p1"], True)
    assert refused(products.list, {"starting_after": "p9"}).param == "starting_after"

    cheap, free, archived = ids(made)
    assert ids(prices.list({"limit": 1}).auto_paging_iter()) == [free, cheap]
    assert ids(prices.list({"active": False, "product": "p1"})) == [archived]
    assert ids(prices.list({"currency": "eur", "type": "one_time"})) == [free]
    assert ids(prices.list({"type": "recurring"})) == []
    assert prices.list({"expand": ["data.product"]}).data[0].product.name == "Tea 1"
    assert refused(prices.list, {"product": "p9"}).param == "product"

    found = products.search({"query": "name:'tea' AND active:'true'", "limit": 3})
    assert ids(found.auto_paging_iter()) == ["p4", "p2", "p1", "p0"]
    assert ids(prices.search({"query": "product:'p1'"})) == [archived, free]
    prices.update(cheap, {"metadata": {"a": "b"}})
    assert ids(prices.search({"query": "metadata['a']:'b'"})) == [archived, cheap]

    for product in products.list({"shippable": False, "limit": 1}).auto_paging_iter():
        products.delete(product.id)
    assert listed() == "p1 p0"


BAD_PRODUCTS = [
    ({"name": None}, "name"),
    ({"name": "x" * 251}, "name"),
    ({"id": "a/b"}, "id"),
    ({"id": "search"}, "id"),
    ({"id": "x" * 256}, "id"),
    ({"images": ["javascript:alert(1)"]}, "images[0]"),
    ({"images": ["https://shop.example/a.png"] * 9}, "images"),
    ({"url": "shop.example"}, "url"),
    ({"marketing_features": [{"name": "a"}] * 16}, "marketing_features"),
    ({"default_price_data": {"currency": "usd"}}, "default_price_data[unit_amount]"),
    (
        {"default_price_data": {**TWELVE, "recurring": {"interval": "hour"}}},
        "default_price_data[recurring][interval]",
    ),
]
BAD_PRICES = [
    ({"recurring": {"interval_count": 2}}, "recurring[interval]"),
    ({"recurring": {"interval": "month", "interval_count": 37}}, "recurring[interval_count]"),
    ({"recurring": {"interval": "day", "interval_count": 0}}, "recurring[interval_count]"),
    ({"recurring": {"interval": "day", "trial_period_days": 731}}, "recurring[trial_period_days]"),
    ({"recurring": {"interval": "day", "usage_type": "metered"}}, "recurring[usage_type]"),
    ({"billing_scheme": "tiered"}, "billing_scheme"),
    ({"tiers": [{"up_to": "inf", "unit_amount": 1}]}, "tiers"),
    ({"custom_unit_amount": {"enabled": True}}, "custom_unit_amount"),
    ({"currency_options": {"eur": {"unit_amount": 1}}}, "currency_options"),
    ({"transform_quantity": {"divide_by": 2, "round": "up"}}, "transform_quantity"),
    ({"currency": "xxx"}, "currency"),
    ({"currency": "isk", "unit_amount": 1250}, "unit_amount"),
    ({"unit_amount": -1}, "unit_amount"),
    ({"unit_amount": 10**12}, "unit_amount"),
    ({"unit_amount_decimal": Decimal(1)}, "unit_amount"),
    ({"unit_amount": None, "unit_amount_decimal": "1.0000000000001"}, "unit_amount_decimal"),
    ({"product": "mug"}, "product"),
    ({"product_data": None}, "product"),
    ({"lookup_key": "k" * 201}, "lookup_key"),
]


def test_bad_input_is_refused_by_name_and_stores_nothing(shop: Merchant) -> None:
    v1, price = shop.v1, {**TWELVE, "product_data": {"name": "Mug"}}
    for change, name in BAD_PRODUCTS:
        assert refused(v1.products.create, {"name": "Mug", **change}).param == name
    for change, name in BAD_PRICES:
        assert refused(v1.prices.create, price | change).param == name
    assert told(shop) == []

    neutral = {"billing_scheme": "per_unit", "tax_behavior": "inclusive", "lookup_key": "mug"}
    made = v1.prices.create(price | neutral)
    for name, value in {"unit_amount": 1, "tax_behavior": "exclusive"}.items():
        assert refused(v1.prices.update, made.id, {name: value}).param == name
    assert refused(v1.prices.create, price | neutral).param == "lookup_key"
    assert ids(v1.products.list()) == [made.product]


def test_a_restricted_key_needs_its_resource(shop: Merchant) -> None:
    key = operate(shop.demo, "keys", "create", shop.id, "--access", "products:read")
    options = {"api_key": key["secret_key"]}
    assert shop.v1.products.list(options=options).data == []
    with pytest.raises(stripe.PermissionError, match="write products"):
        shop.v1.products.create({"name": "Mug"}, options)
    with pytest.raises(stripe.PermissionError, match="read prices"):
        shop.v1.prices.list(options=options)


@pytest.mark.parametrize("version", ["2020-08-27", "2025-12-15.clover"])
def test_the_calls_of_stripes_checkout_samples(shop: Merchant, version: str) -> None:
    v1, options = shop.v1, {"stripe_version": version}
    made = v1.prices.create({**TWELVE, "product_data": {"name": "Photo"}})
    price = v1.prices.retrieve(made.id, options=options)
    assert (price["unit_amount"], price["currency"]) == (1200, "usd")
    order = {
        "mode": "payment",
        "line_items": [{"price": price.id, "quantity": "2"}],
        "payment_method_types": ["card"],
        "success_url": "http://localhost:4242/success.html?session_id={CHECKOUT_SESSION_ID}",
        "cancel_url": "http://localhost:4242/canceled.html",
    }
    session = v1.checkout.sessions.create(order, options)
    send_form(session.url)
    paid = v1.checkout.sessions.retrieve(session.id, options=options)
    assert (paid.payment_status, paid.amount_total) == ("paid", 2400)


def test_the_command_line_keeps_a_catalog_and_links_to_a_price(shop: Merchant) -> None:
    def sunny(line: str) -> Any:
        return operate(shop.demo, *line.split(), "--key", shop.key)

    mug = sunny("products create --id mug --name Mug --amount 1200 --currency eur")
    assert (mug["id"], mug["default_price"]["unit_amount"]) == ("mug", 1200)
    assert sunny("products list") == {"products": [mug]}
    sale = sunny("prices create --product mug --amount 900 --lookup-key sale")
    assert sunny("prices list --product mug") == {"prices": [sale, mug["default_price"]]}

    link = sunny(f"payment-links create --price {sale['id']} --quantity 2")
    assert (link["name"], link["amount"], link["currency"]) == ("Mug", 1800, "usd")
    send_form(link["url"])
    assert shop.v1.charges.list().data[0].amount == 1800

    assert [sunny(f"prices archive {sale['id']}")] == sunny("prices list --archived")["prices"]
    assert [sunny("products archive mug")] == sunny("products list --archived")["products"]
    assert sunny("products archive mug --undo")["active"]
    for wrong in ("", "--name Mug", f"--price {sale['id']}", "--price price_x --amount 1"):
        place = ["--dir", shop.demo.folder, "--key", shop.key]
        assert run("payment-links", "create", *wrong.split(), *place).returncode == 64
