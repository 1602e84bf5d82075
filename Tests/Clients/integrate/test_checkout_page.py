"""The payment page in Chromium, with and without its script."""

import html
import re
from concurrent.futures import ThreadPoolExecutor
from typing import Any
from urllib.parse import urlsplit

import pytest
import stripe
import yaml
from playwright.sync_api import Browser, expect
from support import cards, checkout
from support.amounts import next_amount
from support.balancer import Balancer
from support.browser import inspect, visitor
from support.checkout import (
    ASKS_CARDHOLDER,
    DECLINED,
    NO_FUNDS,
    fetch,
    fill,
    line,
    new_session,
    send_form,
    submit,
)
from support.cluster import Cluster
from support.console import Person, console_origin
from support.console_pages import Tab
from support.demo import Demo, address, run
from support.money import operate
from support.site import must
from support.waiting import eventually

PHONE = {"viewport": {"width": 320, "height": 640}}
SCRIPT = "\"'><script>window.ran=1</script><img src=x onerror=window.ran=1>"
LOCALES = [
    *("en-US", "en-GB", "en-AU", "en-CA", "en-IN", "de-DE", "de-AT", "de-CH", "fr-FR", "fr-CA"),
    *("fr-CH", "es-ES", "es-419", "es-MX", "it-IT", "pt-BR", "pt-PT", "nl-NL", "pl-PL", "ja-JP"),
    *("zh-CN", "ar", "ar-EG", "ar-SA", "he-IL", "hi-IN", "sw-TZ", "sw-KE", "id-ID", "tr-TR"),
]


def merchant(demo, name, base=None):
    eventually(lambda: demo.get("/v1/payment_links").status == 200)
    key = operate(demo, "merchants", "create", "--name", name)["secret_key"]
    return stripe.StripeClient(key, base_addresses={"api": base or demo.base}).v1


@pytest.fixture(scope="module")
def v1(own_demo):
    return merchant(own_demo, "Morning Tea Co")


def order(v1, currency="usd", **changes):
    lines = [
        line(1250, currency, 2, name="Sencha, first flush", description="100 g from Shizuoka"),
        line(next_amount(), currency, name="Cast iron teapot"),
    ]
    return new_session(v1, 0, line_items=lines, cancel_url="http://127.0.0.1/cart", **changes)


def status(v1, session):
    return v1.checkout.sessions.retrieve(session.id).status


def with_shop(page):
    """Gives the browser a shop to come back to, and returns its `success_url`."""
    page.context.route(
        "http://127.0.0.1/thanks*",
        lambda route: route.fulfill(content_type="text/html", body="<h1>Thanks</h1>"),
    )
    return "http://127.0.0.1/thanks?session={CHECKOUT_SESSION_ID}"


@pytest.mark.long
def test_the_form_helps_while_typing(browser, v1):
    session = order(v1)
    with visitor(browser) as page:
        page.goto(session.url)
        inspect(page, "checkout-form")
        number, expiry = page.locator("#number"), page.locator("#expiry")
        expect(number).to_have_attribute("autocomplete", "cc-number")
        for brand, digits in cards.BRANDS.items():
            number.fill(digits)
            assert page.inner_text("#brand").lower().startswith(brand)
            assert page.inner_text("#number-error") == ""
        expect(number).to_have_attribute("autocomplete", "off")
        number.fill(cards.AMEX)
        expect(number).to_have_value("3782 822463 10005")
        number.fill("")
        # Visa's numbers may go on to 19 digits, and Mastercard's end at 16.
        number.press_sequentially("4242424242424241")
        expect(page.locator("#number-error")).to_have_text("")
        number.fill("5555555555554443")
        expect(page.locator("#number-error")).to_have_text("Check the card number.")
        for key in ("Home", "ArrowRight", "9", "8"):
            number.press(key)
        assert number.input_value().startswith("5985 5555")
        dates = {"434": "04", "1/34": "01", "١٢٢٠٣٤": "12", "234": "02", "2034-03": "03"}
        for typed, month in dates.items():
            expiry.fill("")
            expiry.press_sequentially(typed)
            expect(expiry).to_have_value(f"{month} / 34")
        expiry.fill("01/21")
        expect(page.locator("#expiry-error")).to_contain_text("expired")
        page.click("#pay")
        expect(page.locator("#email")).to_be_focused()
        inspect(page, "checkout-errors")

        submit(page, NO_FUNDS)
        expect(page.locator("#alert")).to_contain_text("insufficient funds")
        inspect(page, "checkout-declined")
        submit(page, "4000000000000127")
        expect(page.locator("#code-error")).to_contain_text("security code")
        # The other entries are still there.
        number.fill(cards.VISA)
        number.press("Enter")
        expect(page.locator("h1")).to_have_text("Payment received")
        inspect(page, "checkout-paid")
    assert status(v1, session) == "complete"


@pytest.mark.parametrize("has_script", [True, False])
def test_the_form_reads_what_is_pasted(browser: Browser, v1: Any, has_script: bool) -> None:
    # The payer has to complete this address.
    session = order(v1, customer=v1.customers.create({"email": "zoe@example"}).id)
    entries = {
        "#email": "\u00a0zoë\uff20example.com\u200b",
        "#number": "\u202a४२४२\u00a0৪২৪২\u202f๔๒๔๒\u20134242",
        "#expiry": "2039-03",
        "#code": " \U0001d7d9\U0001d7da\U0001d7db ",
        "#name": "Zoë\u00a0Adams ",
    }
    with visitor(browser, java_script_enabled=has_script) as page:
        page.goto(session.url)
        for field, text in entries.items():
            page.fill(field, text)
        page.click("#pay")
        expect(page.locator("h1")).to_have_text("Payment received")
    paid = v1.checkout.sessions.retrieve(session.id, {"expand": ["payment_intent.payment_method"]})
    card, payer = (paid.payment_intent.payment_method[it] for it in ("card", "billing_details"))
    assert (card.last4, card.exp_month, card.exp_year) == ("4242", 3, 2039)
    assert (payer.email, payer.name) == ("zoë@example.com", "Zoë Adams")


def with_check_digit(prefix: str, length: int) -> str:
    body = prefix.ljust(length - 1, "7")
    total = sum(sum(divmod(int(it) * (2 - place % 2), 10)) for place, it in enumerate(body[::-1]))
    return f"{body}{-total % 10}"


def test_the_script_takes_the_brands_and_lengths_of_the_api(
    browser: Browser, own_demo: Demo, v1: Any
) -> None:
    key = operate(own_demo, "keys", "create", v1.accounts.retrieve_current().id, "--live")
    live = stripe.StripeClient(key["secret_key"], base_addresses={"api": own_demo.base}).v1
    kinds = [
        *(("visa", "41", 13), ("visa", "41", 18), ("jcb", "3530", 17), ("unionpay", "62", 14)),
        *(("maestro", "50", 12), ("maestro", "6759", 19), ("mir", "2204", 16)),
        *(("elo", "636368", 16), ("elo", "401178", 16), ("troy", "9792", 16)),
    ]
    with visitor(browser) as page:
        page.goto(order(v1).url)
        for brand, prefix, length in kinds:
            number = with_check_digit(prefix, length)
            card = {"number": number, "exp_month": 12, "exp_year": 2039}
            assert live.payment_methods.create({"type": "card", "card": card}).card.brand == brand
            page.fill("#number", number)
            page.locator("#number").blur()
            assert page.input_value("#number").replace(" ", "") == number
            shown = page.inner_text("#brand").lower(), page.inner_text("#number-error")
            assert shown == (brand, "")


def test_a_blocked_card_is_declined_and_not_asked_for_again(v1: Any) -> None:
    assert send_form(order(v1).url, "4100000000000019").endswith("problem=declined")
    assert send_form(order(v1).url, "4000000000000119").endswith("problem=retry")


@pytest.mark.parametrize("email", ["ada@gmail", "ada@gmail.", "ada@gmail..com", "ada@gmail,com.br"])
def test_an_address_needs_a_whole_domain(v1: Any, email: str) -> None:
    assert send_form(order(v1).url, email=email).endswith("problem=email")
    with pytest.raises(stripe.InvalidRequestError, match="whole domain"):
        order(v1, customer_email=email)


def test_a_statement_has_the_name_in_latin_letters(own_demo: Demo) -> None:
    refused = run("merchants", "create", "--name", "茶舗", "--dir", own_demo.folder)
    assert refused.returncode != 0 and "Latin letters" in refused.stderr
    v1 = merchant(own_demo, "茶舗 Müller")
    send_form(order(v1).url)
    assert [it.calculated_statement_descriptor for it in v1.charges.list()] == ["Muller"]
    account = v1.accounts.retrieve_current()
    assert account.settings.payments.statement_descriptor == "Muller"
    shown = run("merchants", "show", account.id, "--dir", own_demo.folder)
    assert "Card statements show: Muller" in shown.stdout


@pytest.mark.long
@pytest.mark.parametrize("has_script", [True, False])
def test_a_customer_pays_through_the_bank_and_history_has_no_card(browser, v1, has_script):
    with visitor(browser, java_script_enabled=has_script) as page:
        session = order(v1, success_url=with_shop(page))
        addresses = []
        page.on("request", lambda request: addresses.append(request.url))
        page.goto(session.url)
        submit(page, DECLINED)
        expect(page.locator("#alert")).to_contain_text("declined")
        content = page.content().replace(session.url, "")
        assert "0002" not in content.replace(urlsplit(session.url).netloc, "")
        expect(page.locator("#name")).to_have_value(checkout.NAME)

        submit(page, ASKS_CARDHOLDER)
        page.click("text=Refuse")
        expect(page.locator("#alert")).to_contain_text("not confirmed")
        # With the bank's question gone, each earlier page is the form again.
        while page.url != session.url:
            page.go_back()
            assert page.input_value("#number") == page.input_value("#code") == ""

        submit(page, ASKS_CARDHOLDER)
        page.click("text=Approve >> visible=true >> nth=-1")
        expect(page).to_have_url(f"http://127.0.0.1/thanks?session={session.id}")
        page.goto(session.url)
        expect(page.locator("h1")).to_have_text("Payment received")
        assert page.context.storage_state() == {"cookies": [], "origins": []}
    assert not [it for it in addresses if ASKS_CARDHOLDER[-8:] in it or "0000+0" in it]
    assert {urlsplit(it).hostname for it in addresses} == {"127.0.0.1"}


@pytest.mark.long
@pytest.mark.parametrize("has_script", [True, False])
def test_two_tabs_and_a_changed_price_pay_the_order_once(browser, own_demo, v1, has_script):
    session = new_session(v1, amount := next_amount())
    with visitor(browser, java_script_enabled=has_script) as page:
        tabs = [page, page.context.new_page()]
        for tab in tabs:
            tab.goto(session.url)
            fill(tab)
        page.evaluate(
            """() => {
                document.querySelector("#total").textContent = "$0.50";
                const field = {type: "hidden", name: "amount", value: "50"};
                card.append(Object.assign(document.createElement("input"), field));
            }"""
        )
        for tab in tabs:
            tab.dblclick("#pay")
        for tab in tabs:
            expect(tab.locator("h1")).to_have_text("Payment received")
    assert len(own_demo.journal.movements(amount)) == 1


def test_a_lost_answer_is_asked_for_again_and_pays_once(browser, own_demo, v1):
    link = v1.payment_links.create({"line_items": [line(amount := next_amount())]})

    def lose(route):
        route.fetch()
        route.abort()

    with visitor(browser) as page:
        page.goto(link.url)
        page.route(link.url, lose, times=1)
        submit(page)
        expect(page.locator("h1")).to_have_text("Payment received")
    assert len(own_demo.journal.movements(amount)) == 1


def test_merchants_and_customers_write_text_and_no_script(browser, own_demo):
    v1 = merchant(own_demo, "<script>ran=1</script>")
    url = 'http://127.0.0.1/"><script>window.ran=1</script>'
    lines = [line(next_amount(), name=SCRIPT, description=SCRIPT)]
    session = new_session(v1, 0, line_items=lines, cancel_url=url, metadata={"<b>": SCRIPT})
    done = {"type": "hosted_confirmation", "hosted_confirmation": {"custom_message": SCRIPT}}
    link = v1.payment_links.create({"line_items": lines, "after_completion": done})
    send_form(session.url, DECLINED, name=SCRIPT)
    with visitor(browser, **PHONE) as page:
        page.goto(f"{session.url}?problem={SCRIPT}&locale={SCRIPT}")
        expect(page.locator(".shop bdi")).to_have_text("<script>ran=1</script>")
        expect(page.locator("#name")).to_have_value(SCRIPT)
        expect(page.locator(".back")).to_have_attribute("href", url)
        assert page.inner_text(".items").count(SCRIPT) == 2
        assert page.evaluate("[window.ran, document.scripts.length]") == [None, 1]
        checkout.pay(page, link.url)
        expect(page.locator(".notice")).to_contain_text(SCRIPT)
        assert page.evaluate("[window.ran, document.images.length]") == [None, 0]
    policy = fetch(session.url).headers["content-security-policy"]
    assert "default-src 'none'" in policy and "frame-ancestors 'none'" in policy
    assert "unsafe" not in policy


@pytest.mark.long
@pytest.mark.parametrize("scheme,locale", [("light", "ar"), ("dark", "de")])
def test_every_state_is_accessible_on_a_phone(browser, own_demo, v1, scheme, locale):
    session, ended = order(v1, "eur"), order(v1)
    v1.checkout.sessions.expire(ended.id)
    setup = v1.checkout.sessions.create({"mode": "setup", "customer_email": "grace@example.com"})
    with visitor(browser, color_scheme=scheme, locale=locale, **PHONE) as page:

        def look(name, url, shown):
            page.goto(url)
            expect(page.locator(shown)).to_be_visible()
            assert page.evaluate("document.documentElement.scrollWidth") == 320
            inspect(page, f"checkout-{locale}-{name}")

        look("form", f"{session.url}?problem=code", "#code-error:not(:empty)")
        assert page.get_attribute("html", "dir") == ("rtl" if locale == "ar" else "ltr")
        send_form(session.url, ASKS_CARDHOLDER)
        look("bank", session.url, ".notice.wait")
        look("issuer", own_demo.base + page.get_attribute("a.button", "href"), ".bank")
        page.go_back()
        page.click("button.quiet")
        submit(page)
        expect(page.locator(".notice.done")).to_be_visible()
        look("paid", session.url, ".notice.done")
        look("setup", setup.url, "#card")
        look("ended", ended.url, ".notice.end")
        look("missing", f"{own_demo.base}/pay/nothing", ".notice.end")


@pytest.mark.long
def test_a_page_that_is_opened_during_the_payment_waits_for_its_end(browser, own_demo, v1):
    with visitor(browser) as page:
        session = order(v1)
        own_demo.control("delay authorization 5000 count 1")
        with ThreadPoolExecutor(1) as pool:
            pool.submit(send_form, session.url)
            eventually(lambda: v1.checkout.sessions.retrieve(session.id).payment_intent)
            waiting = fetch(session.url)
        # As it was then: first standing still, and then with its header.
        headers = {"content-type": waiting.headers["content-type"]}
        page.route(
            session.url, lambda route: route.fulfill(body=waiting.body, headers=headers), times=2
        )
        page.goto(session.url)
        expect(page.locator("h1")).to_have_text("One moment…")
        inspect(page, "checkout-waiting")
        headers["refresh"] = waiting.headers["refresh"]
        page.reload()
        expect(page.locator("h1")).to_have_text("Payment received")


@pytest.mark.long
def test_amounts_are_written_as_the_browser_writes_them(browser, own_demo, v1):
    document = yaml.load(own_demo.get("/openapi.yaml").body, yaml.CSafeLoader)
    codes = document["components"]["schemas"]["CurrencyParameter"]["enum"]
    assert len(codes) > 150
    # The API counts these in hundredths, of which none can be charged.
    whole = {"isk", "ugx"}
    cases = []
    for code in codes:
        lines = [line(1_234_567_800, code), line(123_400, code)]
        url = new_session(v1, 0, line_items=lines).url
        shown = re.findall(r"</span> <bdi>(.*?)</bdi>", fetch(url).body.decode())
        digits = len(shown[0].partition(".")[2])
        unit = 100 if code in whole else 10**digits
        for locale in LOCALES:
            page = fetch(url, Accept_Language=locale).body.decode()
            found = re.findall(r"</span> <bdi>(.*?)</bdi>", page)
            for text, amount in zip(found, (1_234_567_800, 123_400), strict=True):
                cases.append([locale, code, digits, amount / unit, html.unescape(text)])
    assert [it[2] for it in cases if it[0] == "ar" and it[1] in ("jpy", "kwd")] == [0, 0, 3, 3]
    with visitor(browser) as page:
        differences = page.evaluate(
            r"""cases => cases.flatMap(([locale, currency, digits, amount, ours]) => {
                const options = {minimumFractionDigits: digits, maximumFractionDigits: digits};
                const theirs = amount.toLocaleString(
                    locale, {style: "currency", currency, ...options});
                const plain = (text) => text.replace(/[\u200e\u200f]/g, "");
                return plain(theirs) === plain(ours) ? [] : [[locale, ours, theirs]];
            })""",
            cases,
        )
    assert not differences[:20]


def test_the_language_is_the_merchants_choice_or_the_browsers(v1):
    def language(session, accepted):
        page = fetch(session.url, Accept_Language=accepted).body.decode()
        return re.search('lang="(.*?)"', page)[1], re.search("<h1>(.*?)<", page)[1]

    free, german = order(v1), order(v1, locale="de")
    assert len({language(free, locale)[1] for locale in LOCALES}) == 16
    assert language(free, "sv, fr;q=0.5, pl;q=0.8, ja;q=0")[0] == "pl"
    assert language(free, "sv,;;q=x,-")[0] == "en"
    assert language(german, "fr-CH, de-CH;q=0.9") == ("de-ch", "Mit Karte bezahlen")


def test_the_page_is_small_and_quick_on_a_slow_line(browser, v1):
    session = order(v1)
    with visitor(browser) as page:
        network = page.context.new_cdp_session(page)
        network.send("Network.enable")
        # Lighthouse's slow 4G.
        line = {"latency": 150, "downloadThroughput": 200_000, "uploadThroughput": 93_750}
        network.send("Network.emulateNetworkConditions", {"offline": False, **line})
        page.goto(session.url)
        loads = page.evaluate(
            """["navigation", "resource"].flatMap((type) => performance.getEntriesByType(type))
                .map((it) => it.toJSON())"""
        )
    print(f"{sum(it['transferSize'] for it in loads)} bytes, {loads[0]['loadEventEnd']:.0f} ms")
    # Two rounds of 150 ms and 60 KB take 600 ms.
    assert len(loads) == 3
    assert sum(it["decodedBodySize"] for it in loads) < 60_000


def refund_in_the_console(browser, cluster, dead, v1, payment):
    """The merchant sees a payment, refunds it and finds both in the audit log, without `dead`."""
    node = next(place for place, name in enumerate(cluster.names) if name != dead)
    admin = cluster.nodes[node]["admin"].removeprefix("http://")
    asked = ["--admin", admin, "--operator", cluster.folder / "operator"]
    invitation = [v1.accounts.retrieve_current().id, "ada@shop.example", "--role", "owner"]
    link = must("team", "invite", *invitation, "--url", console_origin(cluster, node), *asked)
    with visitor(browser, locale="en-US") as page:
        tab = Tab(page, cluster, node)
        tab.adopt(Person(cluster, link["invitation_url"], node=node))
        tab.open("payments")
        # Four sessions, and the payment that found the leader.
        expect(tab.row("Succeeded")).to_have_count(5)
        tab.open(f"payments/{payment}")
        tab.act("Refund")
        [refund] = v1.refunds.list({"payment_intent": payment})
        tab.open("audit")
        entry = tab.main.get_by_role("listitem").filter(has_text="refund.create")
        for part in ("ada@shop.example", payment, refund.id):
            expect(entry).to_contain_text(part)
    assert must("audit", "--verify", *asked)["is_verified"]


@pytest.mark.long
def test_customers_pay_in_three_languages_while_a_node_dies(browser, tmp_path):
    cluster = Cluster(tmp_path / "demo").start()
    balancer = Balancer(address(node["http"]) for node in cluster.nodes)
    try:
        cluster.await_all_ready()
        v1 = cluster.client_at(balancer.base, retries=3).v1
        eventually(lambda: cluster.get("/v1/payment_links").status == 200)
        # One session at all nodes at once.
        shared = new_session(v1, next_amount())
        forms = [(checkout.new_form(shared.url), base) for base in balancer.nodes * 2]
        with ThreadPoolExecutor(len(forms)) as pool:
            list(pool.map(lambda sent: send_form(shared.url, *sent), forms))
        assert len(cluster.movements(shared.amount_total)) == 1

        # The merchant of the nodes' files gets its account only while all nodes are up.
        eventually(lambda: cluster.get("/v1/account").json.get("created"))
        leader = cluster.leader()
        receipts = {
            "de": "Zahlung erhalten",
            "ja": "お支払いが完了しました",
            "ar": "تم استلام الدفعة",
        }
        with visitor(browser) as first:
            tabs = [first, first.context.new_page(), first.context.new_page()]
            sessions = [new_session(v1, next_amount(), locale=it) for it in receipts]
            for tab, session in zip(tabs, sessions, strict=True):
                tab.goto(session.url)
                fill(tab)
            # The first is with its issuer when the node dies, and the others come after that.
            cluster.control("delay authorization 3000 count 1")
            first.click("#pay")
            eventually(lambda: v1.checkout.sessions.retrieve(sessions[0].id).payment_intent)
            cluster.kill(leader)
            for tab in tabs[1:]:
                tab.click("#pay")
            for tab, receipt in zip(tabs, receipts.values(), strict=True):
                checkout.persist(tab)
                expect(tab.locator("h1")).to_have_text(receipt)
        for session in sessions:
            paid = v1.checkout.sessions.retrieve(session.id, {"expand": ["payment_intent"]})
            assert paid.payment_intent.amount_received == session.amount_total
        assert len(v1.events.list({"type": "checkout.session.completed"}).data) == 4
        refund_in_the_console(browser, cluster, leader, v1, paid.payment_intent.id)
        cluster.restart_all(leader)
        cluster.assert_reconciled()
    finally:
        balancer.close()
        cluster.stop()
