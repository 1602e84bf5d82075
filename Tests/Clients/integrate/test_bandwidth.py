"""Little bandwidth: compressed and compact answers, compressed requests, pages on a bad link."""

import base64
import gzip
import json
import random
import re
import string
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any
from urllib.parse import urlsplit

import pytest
from playwright.sync_api import Browser, Page, Route, expect
from support import cards, slow_link, wire
from support.amounts import next_amount
from support.browser import visitor
from support.checkout import line, new_session, submit
from support.console import join
from support.demo import Demo
from support.memory import find_in_memory
from support.shop_page import shop_page
from support.slow_customer import PAY_BY_CARD, SlowCustomer, Visit, bad_link, trusting_browser
from support.waiting import eventually

GZIP = {"Accept-Encoding": "gzip"}
PACKED = {"Content-Encoding": "gzip"}
PAY = "/v1/payment_intents"


def sale(**changes: object) -> dict[str, object]:
    terms = {"amount": next_amount(), "currency": "usd", "payment_method": "pm_card_visa"}
    return {**terms, "confirm": "true", **changes}


def packed(form: dict[str, Any]) -> bytes:
    return gzip.compress(wire.encode(form) or b"")


@pytest.fixture(scope="module")
def charges(demo: Demo) -> str:
    """The address of a list of charges with their payments."""
    for number in range(20):
        assert demo.post(PAY, sale(description=f'Größe "{number}": null, \\')).status == 200
    return "/v1/charges?limit=20&expand[]=data.payment_intent"


# Answers


def test_a_list_is_compressed_around_its_secrets(demo: Demo, charges: str) -> None:
    plain, short = demo.get(charges), demo.send("GET", charges, headers=GZIP)
    assert plain.headers["vary"] == short.headers["vary"] == "Accept-Encoding"
    assert gzip.decompress(short.body) == plain.body
    assert len(short.body) < len(plain.body) / 6
    for charge in plain.json["data"]:
        assert charge["receipt_url"].encode() in short.body
        assert charge["payment_intent"]["client_secret"].encode() in short.body
    listed = demo.client.v1.charges.list({"limit": 20})
    assert listed.last_response.headers["Content-Encoding"] == "gzip" and len(listed.data) == 20


def test_a_right_guess_at_a_secret_is_no_shorter(demo: Demo) -> None:
    guess, other = ("".join(random.Random(n).choices(string.ascii_letters, k=40)) for n in (1, 2))
    path = f"{PAY}/{demo.post(PAY, sale(description=guess + '.' * 900)).json['id']}"

    def length(name: str, value: str) -> int:
        return len(demo.send("POST", path, {f"metadata[{name}]": value}, headers=GZIP).body)

    assert length("token", guess) == length("token", other)
    assert length("note", guess) < length("note", other)


def test_only_what_is_accepted_and_safe_is_compressed(demo: Demo, charges: str) -> None:
    basic = {**GZIP, "Authorization": "Basic " + base64.b64encode(f"{demo.key}:".encode()).decode()}
    for headers, coding in [
        ({"Accept-Encoding": "br, GZIP ; q=0.5"}, "gzip"),
        ({"Accept-Encoding": "gzip;q=0.0, br"}, None),
        ({"Accept-Encoding": ",;=,"}, None),
        (basic, "gzip"),
        ({**basic, "User-Agent": "Mozilla/5.0"}, None),
    ]:
        answer = demo.send("GET", charges, headers=headers)
        assert (answer.status, answer.headers.get("content-encoding")) == (200, coding), headers
    assert "content-encoding" not in demo.send("POST", PAY, sale(), headers=GZIP).headers


def test_nothing_is_compressed_for_a_cookie(demo: Demo, charges: str) -> None:
    # The merchant of the node's file becomes an account a moment after the start.
    owner = eventually(lambda: join(demo, demo.get("/v1/account").json["id"]))
    answer = owner.send("GET", charges, None, GZIP)
    assert "content-encoding" not in answer.headers and len(answer.json["data"]) == 20


def test_pages_are_compressed_and_their_assets_only_once(demo: Demo) -> None:
    def read(path: str) -> str:
        return gzip.decompress(wire.send(demo.base, "GET", path, headers=GZIP).body).decode()

    page = read(urlsplit(new_session(demo.client.v1, next_amount()).url).path)
    assert "function" in read(re.findall(r'src="(/assets/[^"]+)', page)[0])
    assert "fields.js" in read("/v3/field")


def test_compact_answers_have_the_same_values(demo: Demo, charges: str) -> None:
    def without_nulls(members: dict[str, Any]) -> dict[str, Any]:
        return {name: value for name, value in members.items() if value is not None}

    plain = demo.get(charges).body
    for preference, hook in [("compact", None), ("omit-values=nulls", without_nulls)]:
        answer = demo.send("GET", charges, headers={**GZIP, "Prefer": f"wait=5, {preference}"})
        assert answer.headers["preference-applied"] == preference
        value = json.loads(plain, object_hook=hook)
        expected = json.dumps(value, separators=(",", ":"), ensure_ascii=False)
        assert gzip.decompress(answer.body).decode() == expected
    assert demo.send("GET", charges, headers={"Prefer": "return=minimal"}).body == plain


# Requests


def test_a_compressed_request_is_the_same_request(demo: Demo) -> None:
    form = sale()
    first = demo.send("POST", PAY, packed(form), "gzip", {**PACKED, "Prefer": "compact"})
    again = demo.post(PAY, form, "gzip")
    assert first.json["status"] == "succeeded" and again.json == first.json
    assert len(demo.journal.movements(first.json["amount"])) == 1


def test_bad_compressed_requests_are_named_and_pay_nothing(demo: Demo) -> None:
    good = packed(sale(amount=(amount := next_amount())))
    for path, body, coding, status, words in [
        (PAY, good + gzip.compress(b"&" * 1_000_000) * 60, "gzip", 413, "decompressed"),
        (PAY, good + gzip.compress(b"") * 4000, "gzip", 413, "too large"),
        (PAY, good + gzip.compress(b"&" * 60_000), "gzip", 413, "20 times"),
        (PAY, good[:-1], "gzip", 400, "body is not"),
        (PAY, gzip.decompress(good), "gzip", 400, "body is not"),
        (PAY, gzip.compress(good), "gzip, gzip", 415, "not supported"),
        ("/v1/files", good, "gzip", 415, "none for a file"),
    ]:
        answer = demo.send("POST", path, body, headers={"Content-Encoding": coding})
        assert answer.status == status and words in answer.error["message"], answer
    assert not demo.journal.movements(amount)


def test_a_compressed_card_does_not_stay_in_memory(new_demo: Demo) -> None:
    good = packed({"type": "card", **cards.flat_card(cards.MEMORY_PROBE)})
    # Zlib makes its window for a stream that does not end at once.
    for body, status in [(good, 200), (good[:-9], 400)]:
        assert new_demo.send("POST", "/v1/payment_methods", body, headers=PACKED).status == status
    forms = cards.written(cards.MEMORY_PROBE) | {"compressed": good[10:-9]}
    eventually(lambda: not find_in_memory(new_demo.node["pid"], forms))


# Pages


class Outage:
    """Requests arrive and their answers are lost, while the browser's clock runs fast."""

    def __init__(self, page: Page, pattern: str):
        self.page, self.count = page, 0
        page.route(pattern, self._lose)

    def _lose(self, route: Route) -> None:
        route.fetch()
        route.abort()
        self.count += 1

    def last_until(self, has_given_up: Callable[[], object]) -> None:
        seen = 0

        def step() -> object:
            nonlocal seen
            if self.count > seen:
                seen = self.count
                self.page.clock.fast_forward(10_000)
            return has_given_up()

        eventually(step, within=90)
        self.page.unroute_all()
        assert self.count > 5


@pytest.mark.long
def test_the_page_shows_the_first_payment_after_a_long_outage(browser: Browser, demo: Demo) -> None:
    link = demo.client.v1.payment_links.create({"line_items": [line(amount := next_amount())]})
    with visitor(browser) as page:
        page.clock.install()
        page.goto(link.url)
        outage = Outage(page, link.url)
        submit(page)
        outage.last_until(page.locator("#alert").text_content)
        page.reload()
        submit(page, cards.AMEX)
        expect(page.locator("h1")).to_have_text("Payment received")
    assert len(demo.journal.movements(amount)) == 1


def test_the_field_gives_the_first_payment_after_one(browser: Browser, demo: Demo) -> None:
    payment = demo.client.v1.payment_intents.create({"amount": next_amount(), "currency": "usd"})
    with shop_page(browser, demo.base, demo.description["publishable_key"]) as (shop, _):
        shop.page.clock.install()
        shop.open().mount("card")
        shop.fill("card")
        outage = Outage(shop.page, "**/confirm")
        shop.begin(f"{PAY_BY_CARD}.then((end) => (window.end = end))", payment.client_secret)
        outage.last_until(lambda: shop.run("window.end"))
        assert shop.result["error"]["type"] == "api_connection_error"
        second, third = (shop.run(PAY_BY_CARD, payment.client_secret) for _ in range(2))
    assert second["paymentIntent"]["status"] == "succeeded"
    assert third["error"]["code"] == "payment_intent_unexpected_state"
    assert len(demo.journal.movements(payment.amount)) == 1


@pytest.mark.long
@pytest.mark.skipif(not slow_link.is_available(), reason="needs a network namespace and tun")
def test_page_and_field_pay_once_on_a_bad_link_that_drops(demo: Demo) -> None:
    def buy(pay: Callable[[SlowCustomer], Visit]) -> None:
        with trusting_browser(demo) as browser, bad_link(seed=1) as link:
            visit = pay(SlowCustomer(browser, demo, link))
        assert len(demo.journal.movements(visit.amount)) == 1
        assert link.up.lost and link.down.lost

    # Side by side, as both mostly wait.
    with ThreadPoolExecutor() as pool:
        list(pool.map(buy, [SlowCustomer.pay_on_page, SlowCustomer.pay_in_field]))
