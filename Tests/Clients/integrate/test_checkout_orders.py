"""Stored prices, orders of zero, updates and the payer's details in Checkout, on three nodes."""

import re
import time
from collections.abc import Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from functools import partial
from pathlib import Path
from typing import Any

import pytest
import stripe
from playwright.sync_api import Browser, Route, expect
from support import cards, checkout, sdk_types
from support.amounts import next_amount
from support.browser import inspect, visitor
from support.checkout import (
    ADDRESS,
    ASKS_CARDHOLDER,
    DECLINED,
    EMAIL,
    ENTRIES,
    NAME,
    QUESTIONS,
    fetch,
    line,
    new_form,
    new_session,
    send_form,
)
from support.cluster import Cluster
from support.demo import address, run
from support.hooks import HookServer, hook_server
from support.money import Merchant, operate
from support.waiting import eventually

THANKS = "http://127.0.0.1/thanks"
LANGUAGES = ("en", "de", "fr", "es", "it", "pt", "nl", "pl", "ja", "zh", "ar", "he")
PICTURE = '<svg xmlns="http://www.w3.org/2000/svg" width="9" height="9"><circle r="9"/></svg>'


def has_catalog(cluster: Cluster, node: dict[str, Any]) -> bool:
    url = f"{address(node['http'])}/v1/prices"
    return fetch(url, Authorization=f"Bearer {cluster.key}").status == 200


@pytest.fixture(scope="module")
def cluster(module_path: Path) -> Iterator[Cluster]:
    cluster = Cluster(module_path / "demo").start()
    try:
        cluster.await_all_ready()
        for node in cluster.nodes:
            eventually(partial(has_catalog, cluster, node))
        yield cluster
        cluster.assert_reconciled()
    finally:
        cluster.stop()


@pytest.fixture(scope="module")
def shop(cluster: Cluster) -> Merchant:
    return Merchant(cluster)


def fresh(shop: Merchant, session: Any, *expand: str) -> Any:
    return shop.v1.checkout.sessions.retrieve(session.id, {"expand": list(expand)})


def new_price(shop: Merchant, amount: int, currency: str = "usd", **product: Any) -> Any:
    made = shop.v1.products.create({"name": "Mug", **product})
    return shop.v1.prices.create({"product": made.id, "unit_amount": amount, "currency": currency})


def stored(price: Any, quantity: int = 1) -> dict[str, Any]:
    return {"price": price.id, "quantity": quantity}


def refusal(call: Any, *arguments: Any, **named: Any) -> str:
    with pytest.raises(stripe.InvalidRequestError) as caught:
        call(*arguments, **named)
    return f"{caught.value.param}: {caught.value.user_message}"


# The shop's webhook


def listen(shop: Merchant, hooks: HookServer, event: str = "checkout.session.completed") -> None:
    shop.v1.webhook_endpoints.create({"url": hooks.url, "enabled_events": [event]})


def leaves(url: str, base: str | None = None) -> bool:
    return fetch(url, base=base).headers["refresh"] == f"0; url={THANKS}"


@pytest.fixture(scope="module", autouse=True)
def silent_wait(cluster: Cluster) -> Iterator[Future[float]]:
    """The seconds that a page waits for a shop that never answers; measured beside the tests."""

    def measure() -> float:
        shop = Merchant(cluster)
        with hook_server() as hooks:
            listen(shop, hooks)
            hooks.may_answer.clear()
            url = new_session(shop.v1, next_amount(), success_url=THANKS).url
            begun = time.monotonic()
            after = send_form(url)
            eventually(lambda: leaves(after))
            return time.monotonic() - begun

    with ThreadPoolExecutor(1) as pool:
        yield pool.submit(measure)


@pytest.mark.long
def test_every_node_waits_for_the_webhook(cluster: Cluster, browser: Browser) -> None:
    shop, bases = Merchant(cluster), [address(node["http"]) for node in cluster.nodes]
    with hook_server() as hooks, visitor(browser) as page, ThreadPoolExecutor(3) as pool:
        page.context.route(THANKS, lambda route: route.fulfill(body="Thanks"))
        hooks.may_answer.clear()
        listen(shop, hooks, "charge.succeeded")
        assert leaves(send_form(new_session(shop.v1, next_amount(), success_url=THANKS).url))

        listen(shop, hooks)
        assert "refresh" not in fetch(send_form(new_session(shop.v1, next_amount()).url)).headers
        url = new_session(shop.v1, next_amount(), success_url=THANKS).url
        page.goto(url)
        checkout.submit(page)
        eventually(lambda: fetch(url).body.count(b"Payment received"))
        assert list(pool.map(lambda base: leaves(f"{url}?sent=1", base), bases)) == [False] * 3
        assert page.url != THANKS
        hooks.may_answer.set()
        assert all(leaves(f"{url}?sent=1", base) for base in bases)
        page.wait_for_url(THANKS)


def test_a_new_leader_goes_on_waiting_for_the_webhook(cluster: Cluster) -> None:
    shop, name = Merchant(cluster), cluster.names[0]
    with hook_server() as hooks:
        hooks.may_answer.clear()
        listen(shop, hooks)
        url = new_session(shop.v1, next_amount(), success_url=THANKS).url
        shards, begun = cluster.status(name)["shards"], time.monotonic()
        after = send_form(url)
        for shard in shards:
            target = next(it for it in cluster.names if it != shard["leader"])
            admin = cluster.node_called(name)["admin"]
            run("cluster", "transfer", shard["shard"], "--to", target, "--admin", admin)
        assert not leaves(after) or time.monotonic() - begun >= 10
        hooks.may_answer.set()
        eventually(lambda: leaves(after))


# Stored prices


def test_a_session_keeps_the_prices_with_which_it_began(shop: Merchant) -> None:
    v1, price = shop.v1, new_price(shop, next_amount(), description="Blue")
    own = {"currency": "usd", "product": price.product, "unit_amount_decimal": "250.00"}
    lines = [stored(price, 2), {"price_data": own, "quantity": 1}, line(100)]
    parameters, key = {"mode": "payment", "line_items": lines}, {"idempotency_key": "mugs"}
    session = v1.checkout.sessions.create(parameters, key)
    assert (session.amount_total, session.currency) == (2 * price.unit_amount + 350, "usd")

    v1.prices.update(price.id, {"active": False, "nickname": "Old"})
    v1.products.update(price.product, {"name": "Cup"})
    assert v1.checkout.sessions.create(parameters, key).id == session.id
    assert fetch(session.url).body.count(b"<bdi>Mug</bdi>") == 2
    send_form(session.url)
    paid = fresh(shop, session, "payment_intent", "line_items.data.price.product")
    assert paid.payment_intent.amount_received == session.amount_total
    assert sdk_types.faults(paid.to_dict(for_json=True)) == []
    assert [it.price.product.name for it in paid.line_items] == ["Cup", "Cup", "Green tea"]
    first, second, _ = v1.checkout.sessions.line_items.list(session.id)
    assert (first.description, first.price.id, first.price.nickname) == ("Mug", price.id, "Old")
    assert (second.price.product, second.price.unit_amount) == (price.product, 250)


def test_a_link_follows_its_products(shop: Merchant) -> None:
    v1, price = shop.v1, new_price(shop, next_amount())
    link = v1.payment_links.create({"line_items": [stored(price)], "expand": ["line_items"]})
    assert link.line_items.data[0].price.id == price.id
    v1.products.update(price.product, {"name": "Cup"})
    form = new_form(link.url)
    for service, id in ((v1.prices, price.id), (v1.products, price.product)):
        service.update(id, {"active": False})
        assert b"no longer available" in fetch(send_form(link.url, form)).body
        service.update(id, {"active": True})
    assert not v1.checkout.sessions.list({"payment_link": link.id}).data
    assert b"<bdi>Cup</bdi>" in fetch(send_form(link.url, form)).body
    assert len(shop.demo.movements(price.unit_amount)) == 1


def test_prices_that_cannot_be_bought_are_refused_by_name(shop: Merchant) -> None:
    v1, good, archived = shop.v1, new_price(shop, 500), new_price(shop, 500)
    v1.prices.update(archived.id, {"active": False})
    retired = new_price(shop, 500)
    v1.products.update(retired.product, {"active": False})
    tiny = v1.prices.create(
        {"product": good.product, "currency": "usd", "unit_amount_decimal": "0.5"}
    )
    foreign = new_price(Merchant(shop.demo), 500)

    def data(**changes: Any) -> dict[str, Any]:
        return {"quantity": 1, "price_data": {"currency": "usd", **changes}}

    for second, words in [
        (stored(archived), "[price]: The price specified is inactive"),
        (stored(retired), "[price]: This line item is not available"),
        (stored(new_price(shop, 500, "eur")), "[price]: All line items must have the same"),
        (stored(foreign), "[price]: No such price"),
        (stored(tiny, 1000), "[price]: Checkout does not support prices with a fraction"),
        ({**line(500), "price": good.id}, "[price]: You may only specify one"),
        ({"price": good.id}, "[quantity]: Missing"),
        (data(product=foreign.product, unit_amount=5), "[price_data][product]: No such product"),
        (data(product=retired.product, unit_amount=5), "[price_data][product]: This line item"),
        (data(product=good.product, unit_amount_decimal="1.5"), "[price_data][unit_amount_dec"),
    ]:
        order = {"line_items": [stored(good), second]}
        assert refusal(new_session, v1, 0, **order).startswith(f"line_items[1]{words}")
        assert refusal(v1.payment_links.create, order).startswith(f"line_items[1]{words}")
    assert "same currency" in refusal(
        v1.payment_links.create, {"line_items": [stored(good)], "currency": "eur"}
    )
    assert "at least" in refusal(new_session, v1, 0, line_items=[stored(new_price(shop, 5))])
    key = operate(shop.demo, "keys", "create", shop.id, "--live")["secret_key"]
    order = {"line_items": [stored(good)]}
    assert "No such price" in refusal(v1.payment_links.create, order, {"api_key": key})


# Orders of zero


def test_an_order_of_zero_needs_no_card(shop: Merchant, browser: Browser) -> None:
    link = shop.v1.payment_links.create({"line_items": [stored(new_price(shop, 0))], **QUESTIONS})
    form = new_form(link.url) | ENTRIES
    with ThreadPoolExecutor(3) as pool:
        assert len(set(pool.map(lambda _: send_form(link.url, form), range(3)))) == 1
    [done] = shop.v1.checkout.sessions.list({"payment_link": link.id, "expand": ["data.customer"]})
    assert (done.payment_status, done.payment_intent) == ("no_payment_required", None)
    assert (done.customer.email, done.customer.shipping.address.city) == (EMAIL, ADDRESS["city"])

    known = shop.v1.customers.create().id
    session = new_session(shop.v1, 0, customer=known)
    assert (session.amount_total, session.payment_status) == (0, "unpaid")
    with visitor(browser) as page:
        page.goto(session.url)
        expect(page.locator("#number")).to_have_count(0)
        inspect(page, "checkout-free")
        page.fill("#email", EMAIL)
        page.get_by_role("button", name="Complete order").click()
        expect(page.locator("h1")).to_have_text("Order complete")
    [event] = shop.v1.events.list({"type": "checkout.session.completed", "limit": 1}).data
    assert (event.data.object.id, event.data.object.customer) == (session.id, known)
    assert shop.v1.customers.retrieve(known).email == EMAIL


# Updates


def test_a_form_pays_only_the_order_that_it_showed(shop: Merchant) -> None:
    sessions, price = shop.v1.checkout.sessions, new_price(shop, next_amount())
    session = new_session(shop.v1, 0, line_items=[line(700), line(300)], metadata={"a": "1"})
    send_form(session.url, DECLINED)
    outdated = new_form(session.url)
    gone, kept = sessions.line_items.list(session.id)
    lines = [{"id": kept.id, "quantity": 2}, stored(price)]
    updated = sessions.update(session.id, {"line_items": lines, "expand": ["line_items"]})
    assert updated.amount_total == 600 + price.unit_amount
    assert updated.line_items.data[0].id == kept.id
    assert updated.line_items.data[1].id not in (gone.id, kept.id)
    for wrong, words in [
        ([{"id": gone.id}], "No such line item"),
        ([{}, {"id": kept.id}], "line_items[0]: Missing"),
        ([{"id": kept.id}] * 2, "only once"),
        ([line(500, "eur")], "same currency"),
        ([line(0)], "at least"),
        ("", "line_items"),
    ]:
        assert words in refusal(sessions.update, session.id, {"line_items": wrong})
    assert "not supported" in refusal(
        sessions.update, session.id, {"shipping_options": [{"shipping_rate": "shr_1"}]}
    )
    assert "No such" in refusal(Merchant(shop.demo).v1.checkout.sessions.update, session.id)

    assert b"The order has changed" in fetch(send_form(session.url, outdated)).body
    challenge = send_form(session.url, ASKS_CARDHOLDER)
    assert "at this moment" in refusal(sessions.update, session.id, {"line_items": [line(500)]})
    fetch(challenge, {"answer": "approve"})
    assert "Only an open" in refusal(sessions.update, session.id, {"line_items": [line(500)]})
    paid = sessions.update(session.id, {"metadata": {"b": "2"}, "expand": ["payment_intent"]})
    assert paid.metadata.to_dict() == {"a": "1", "b": "2"}
    assert paid.payment_intent.amount_received == updated.amount_total


def test_a_free_form_does_not_complete_an_order_that_now_costs(shop: Merchant) -> None:
    session = new_session(shop.v1, 0)
    form = new_form(session.url)
    shop.v1.checkout.sessions.update(session.id, {"line_items": [line(next_amount())]})
    assert send_form(session.url, form).endswith("problem=changed")
    assert send_form(session.url, form, revision="1", expiry="").endswith("problem=expiry")
    assert fresh(shop, session).status == "open"


def test_the_questions_of_a_link_change(shop: Merchant) -> None:
    links = shop.v1.payment_links
    link = links.create({"line_items": [line(next_amount())], **QUESTIONS})
    assert sdk_types.faults(link.to_dict(for_json=True)) == []
    form = new_form(link.url) | ENTRIES
    off = {"custom_fields": "", "shipping_address_collection": ""}
    link = links.update(link.id, {**off, "billing_address_collection": "auto"})
    assert (link.custom_fields, link.shipping_address_collection) == ([], None)
    assert send_form(link.url, form).endswith("problem=changed")
    assert send_form(link.url).endswith("field=phone")
    assert send_form(link.url, phone=ENTRIES["phone"]).endswith("sent=1")


# Addresses, phone and custom fields


@pytest.mark.long
@pytest.mark.parametrize("has_script", [True, False])
def test_the_payers_details_reach_the_merchant(
    shop: Merchant, browser: Browser, has_script: bool
) -> None:
    session = new_session(shop.v1, next_amount(), customer_creation="always", **QUESTIONS)
    with visitor(browser, java_script_enabled=has_script) as page:
        page.goto(session.url)
        expect(page.locator("#billing_city")).to_be_hidden()
        expect(page.locator("#custom_0")).to_have_value("None")
        checkout.answer_questions(page)
        page.fill("#shipping_city", "Mistyped")
        checkout.submit(page, DECLINED)
        expect(page.locator("#alert")).to_contain_text("declined")
        assert fresh(shop, session).collected_information is None

        page.fill("#shipping_city", ADDRESS["city"])
        page.uncheck("[name=same_address]")
        page.select_option("#billing_country", label="Hong Kong SAR China")
        page.fill("#billing_line1", "1 Queen's Road")
        page.fill("#billing_postal_code", "")
        page.fill("#billing_city", "Central")
        checkout.submit(page)
        expect(page.locator("h1")).to_have_text("Payment received")

    paid = fresh(shop, session, "payment_intent.payment_method", "customer")
    assert sdk_types.faults(paid.to_dict(for_json=True)) == []
    payment, customer = paid.payment_intent, paid.customer
    shipping = paid.collected_information.shipping_details
    for shown in (shipping, payment.shipping, customer.shipping):
        assert (shown.name, shown.address.to_dict()) == ("Grace Hopper", ADDRESS)
    for shown in (paid.customer_details, payment.payment_method.billing_details, customer):
        assert (shown.name, shown.phone) == (NAME, "+442079460000")
        assert (shown.address.country, shown.address.city) == ("HK", "Central")
    assert [it[it.type].value for it in paid.custom_fields] == ["For Grace", "0042", "large"]


def test_a_wrong_detail_is_named_and_stores_nothing(shop: Merchant) -> None:
    session = new_session(shop.v1, next_amount(), **QUESTIONS)
    form = new_form(session.url) | ENTRIES
    for field, changes in [
        *((name, {name: " "}) for name in ("phone", "shipping_name", "shipping_postal_code")),
        ("phone", {"phone": "020 7946 0000"}),
        ("shipping_country", {"shipping_country": "FR"}),
        ("shipping_state", {"shipping_country": "US"}),
        ("shipping_line1", {"shipping_line1": "x" * 201}),
        ("shipping_line2", {"shipping_line2": cards.MASTERCARD}),
        # Unlike a published test number, this one could pass for a parcel's.
        ("shipping_name", {"shipping_name": "4539148803436467"}),
        ("billing_country", {"same_address": ""}),
        ("custom_0", {"custom_0": "x".join(cards.VISA)}),
        *(("custom_1", {"custom_1": it}) for it in ("4", "12345", "4e2")),
        ("custom_2", {"custom_2": "huge"}),
    ]:
        after = send_form(session.url, form | changes)
        assert after.endswith(f"?problem=entry&field={field}")
        assert re.search(f'id="{field}"[^>]* aria-invalid', fetch(after).body.decode())
    assert fresh(shop, session).payment_intent is None
    send_form(session.url, form, custom_0="", custom_1="٤٢")
    paid = fresh(shop, session)
    assert [it[it.type].value for it in paid.custom_fields] == [None, "42", "large"]
    assert paid.customer_details.address.to_dict() == ADDRESS


def test_wrong_questions_are_refused_by_name(shop: Merchant) -> None:
    text, number, size = QUESTIONS["custom_fields"]
    twice = {"options": size["dropdown"]["options"] * 2}
    for fields, param in [
        ([{**text, "key": f"k{n}"} for n in range(4)], ""),
        ([text, text], "[1][key]"),
        ([{**text, "key": "a b"}], "[0][key]"),
        ([{**text, "type": "date"}], "[0][type]"),
        ([{**text, "type": "numeric"}], "[0][text]"),
        ([{**size, "dropdown": {}}], "[0][dropdown][options]"),
        ([{**size, "dropdown": twice}], "[0][dropdown][options][2][value]"),
        ([{**number, "numeric": {"default_value": "x"}}], "[0][numeric][default_value]"),
        ([{**text, "text": {"minimum_length": 3, "maximum_length": 2}}], "[0][text][maximum_le"),
    ]:
        found = refusal(new_session, shop.v1, 500, custom_fields=fields)
        assert found.startswith(f"custom_fields{param}")
    nowhere = {"allowed_countries": ["DE", "XX"]}
    assert "[1]: Invalid country" in refusal(
        new_session, shop.v1, 500, shipping_address_collection=nowhere
    )
    assert "setup mode" in refusal(shop.v1.checkout.sessions.create, {"mode": "setup", **QUESTIONS})


@pytest.mark.parametrize("is_free", [False, True])
def test_the_details_are_erased(shop: Merchant, is_free: bool) -> None:
    price = new_price(shop, 0 if is_free else next_amount())
    session = new_session(shop.v1, 0, line_items=[stored(price)], **QUESTIONS)
    secrets = {"shipping_line1": f"Secret {is_free}", "custom_0": f"Secret {is_free}"}
    phone = f"+442079461{int(is_free)}11"
    for number in (DECLINED, cards.VISA)[is_free:]:
        send_form(session.url, new_form(session.url, number) | ENTRIES, phone=phone, **secrets)
    shop.v1.checkout.sessions.update(session.id, {"metadata": {"a": "b"}})

    def shown() -> str:
        whole = fresh(shop, session, "payment_intent.payment_method", "customer", "line_items")
        return f"{whole}{shop.v1.events.list({'limit': 15})}"

    assert f"Secret {is_free}" in shown() and phone in shown()
    operate(shop.demo, "vault", "erase", fresh(shop, session).customer or session.id)
    assert f"Secret {is_free}" not in shown() and phone not in shown()


@pytest.mark.long
def test_the_questions_are_accessible_in_every_language(shop: Merchant, browser: Browser) -> None:
    link = shop.v1.payment_links.create({"line_items": [line(500)], **QUESTIONS})
    pages = [fetch(f"{link.url}?locale={it}").body.decode() for it in LANGUAGES]
    assert len({re.findall("<legend>(.*?)<", it)[0] for it in pages}) == len(LANGUAGES)
    assert all(len(set(re.findall('<option value="([A-Z]{2})"', it))) == 252 for it in pages)
    with visitor(browser, viewport={"width": 320, "height": 640}) as page:
        for locale, scheme in (("de", "dark"), ("ar", "light")):
            page.emulate_media(color_scheme=scheme)
            page.goto(f"{link.url}?locale={locale}")
            page.uncheck("[name=same_address]")
            page.click("#pay")
            expect(page.locator("#shipping_city-error")).not_to_be_empty()
            inspect(page, f"checkout-questions-{locale}")
            assert page.evaluate("document.documentElement.scrollWidth") == 320


# Pictures


def test_pictures_come_from_their_hosts_alone(shop: Merchant, browser: Browser) -> None:
    price = new_price(shop, 500, images=["https://127.0.0.1:8443/mug.svg?a=1&b=2"])
    wrong = ("https://a;script-src */x", "https://*/x", "javascript:1", "https://a@b/", "/x")
    lines = [stored(price), *(line(1, images=[it]) for it in wrong)]
    session = new_session(shop.v1, 0, line_items=lines)
    policy = fetch(session.url).headers["content-security-policy"]
    assert "img-src 'self' data: https://127.0.0.1:8443; " in policy
    seen = []

    def serve(route: Route) -> None:
        seen.append((route.request.url, route.request.headers.get("referer", "")))
        route.fulfill(content_type="image/svg+xml", body=PICTURE)

    with visitor(browser) as page:
        page.context.route("https://127.0.0.1:8443/**", serve)
        page.goto(session.url)
        expect(page.locator(".items img")).to_have_js_property("naturalWidth", 9)
        inspect(page, "checkout-pictures")
    assert seen == [("https://127.0.0.1:8443/mug.svg?a=1&b=2", "")]


def test_a_silent_shop_is_waited_for_ten_seconds(silent_wait: Future[float]) -> None:
    # The sender gives up after twenty.
    assert 10 <= silent_wait.result() < 19
