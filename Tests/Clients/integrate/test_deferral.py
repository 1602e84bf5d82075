"""Payments that wait while no link can take them, for merchants who bear the loss."""

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest
import requests
import stripe
from playwright.sync_api import Browser, expect
from support import cards, checkout
from support.amounts import next_amount
from support.browser import visitor
from support.console import join
from support.console_pages import DESK, Tab
from support.deferral import AMOUNT, SUM, opt_in, outcome, settings
from support.demo import Demo, run
from support.money import Merchant, advance, operate
from support.processors import ProcessorDemo, running_demo
from support.shop_page import shop_page
from support.site import Site, SiteCluster, must, refused
from support.waiting import eventually

CARD = {"number": cards.VISA, "exp_month": 12, "exp_year": 2040, "cvc": "123"}


@pytest.fixture
def shop(own_demo: Demo) -> Merchant:
    merchant = Merchant(own_demo)
    opt_in(own_demo.base, merchant.key)
    return merchant


@contextmanager
def drained(demo: Demo) -> Iterator[None]:
    operate(demo, "links", "drain", "acquirer-1")
    try:
        yield
    finally:
        operate(demo, "links", "undrain", "acquirer-1")


def told(shop: Merchant, subject: str) -> list[str]:
    events = reversed(shop.v1.events.list({"limit": 100}).data)
    return [it.type.split(".")[-1] for it in events if getattr(it.data.object, "id", "") == subject]


def is_taken(shop: Merchant, amount: int, card: str = "visa", **changes: Any) -> bool:
    try:
        assert shop.pay(amount, card, **changes).status == "processing"
    except stripe.APIError as error:
        assert error.http_status == 503
        return False
    return True


def test_the_terms_need_consent_and_name_their_mistakes(own_demo: Demo) -> None:
    caller = own_demo.base, Merchant(own_demo).key
    first = settings(*caller)
    assert (first["enabled"], first["limits"], first["max_age_seconds"]) == (False, {}, 86_400)
    mistakes: list[tuple[dict[str, Any], str]] = [
        ({"enabled": "true"}, "accept_liability"),
        ({"max_age_seconds": 259_201}, "max_age_seconds"),
        ({AMOUNT: 500}, SUM),
        ({AMOUNT: 500, SUM: 499}, SUM),
        ({AMOUNT: -1, SUM: 500}, AMOUNT),
        ({AMOUNT: 500, SUM: 2**63}, SUM),
        ({"limits[usd]": "5"}, "limits[usd]"),
        ({"limits[xyz][max_amount]": 500}, "limits"),
    ]
    for change, param in mistakes:
        assert settings(*caller, change)["error"]["param"].startswith(param)
    assert settings(*caller, {}) == first
    opt_in(*caller, {"limits[jpy][max_amount]": 500, "limits[jpy][max_sum]": 900})
    left = settings(*caller, {"limits[usd]": ""})["limits"]
    assert left == {"jpy": {"max_amount": 500, "max_sum": 900}}


def test_the_command_line_sets_the_terms(own_demo: Demo) -> None:
    shop = Merchant(own_demo)
    at = ["--key", shop.key, "--dir", own_demo.folder]
    limit = ["--max-amount", 500, "--max-sum", 900]
    assert "--accept-liability" in refused(64, "offline", "enable", *at)
    for wrong in ["usd", *limit[:2]], ["usd", "--remove", *limit], ["xyz", *limit]:
        refused(64, "offline", "limit", *wrong, *at)
    must("offline", "limit", "USD", *limit, *at)
    must("offline", "enable", "--accept-liability", "--max-age", 7200, *at)
    with drained(own_demo):
        assert is_taken(shop, 500) and not is_taken(shop, 401)
        shown = run("offline", *at).stdout
        assert "waiting: 1, 500 usd" in shown and "after 7200 s" in shown
        must("offline", "enable", "--accept-liability", "--no-defer-payments", *at)
        assert not is_taken(shop, 400)
    assert must("offline", "limit", "usd", "--remove", *at)["limits"] == {}
    assert must("offline", "disable", *at)["enabled"] is False
    eventually(lambda: must("offline", *at)["waiting"]["count"] == 0)


@pytest.mark.long
def test_payments_outlast_a_dead_acquirer_and_a_crash_and_are_sent_once(shop: Merchant) -> None:
    demo, v1 = shop.demo, shop.v1
    demo.kill_acquirer()
    eventually(lambda: not demo.is_ready())
    method = {"type": "card", "card": CARD}
    typed = {"amount": next_amount(), "currency": "usd", "payment_method_data": method}
    sale, again = (
        v1.payment_intents.create(typed | {"confirm": True}, {"idempotency_key": "sale"})
        for _ in range(2)
    )
    assert (again.id, sale.status, sale.latest_charge) == (sale.id, "processing", None)
    assert sale.offline.expires_at == sale.offline.stored_at + 86_400
    hold = shop.pay(next_amount(), capture_method="manual")
    declined, canceled = shop.pay(next_amount(), "chargeDeclined"), shop.pay(next_amount())
    assert v1.payment_intents.cancel(canceled.id).status == "canceled"

    demo.kill_node()
    waiting = {"count": 3, "sums": {"usd": sale.amount + hold.amount + declined.amount}}
    with ThreadPoolExecutor(1) as pool:
        # A restart waits until the node is ready, which needs the acquirer.
        restarted = pool.submit(demo.restart, demo.node)
        eventually(lambda: settings(demo.base, shop.key).get("waiting") == waiting, within=40)
        assert demo.metric("sunny_deferred_payments") == 3
        demo.restart_acquirer()
        restarted.result()
    assert outcome(v1, sale.id).latest_charge.offline.stored_at == sale.offline.stored_at
    assert outcome(v1, hold.id).status == "requires_capture"
    assert outcome(v1, declined.id).last_payment_error.code == "card_declined"
    assert told(shop, sale.id) == ["created", "processing", "succeeded"]
    assert told(shop, declined.id) == ["created", "processing", "payment_failed"]
    counts = [len(demo.journal.movements(it.amount)) for it in (sale, hold, declined, canceled)]
    assert counts == [1, 1, 1, 0]
    assert settings(demo.base, shop.key)["waiting"] == {"count": 0, "sums": {}}
    demo.assert_reconciled()


def test_only_what_the_terms_and_the_rules_cover_is_deferred(shop: Merchant) -> None:
    demo, stranger = shop.demo, Merchant(shop.demo)
    opt_in(demo.base, shop.key, {AMOUNT: 100, SUM: 700})
    rule = {"rule": "Block if :amount_in_usd: < 0.6"}
    assert requests.post(f"{demo.base}/v1/radar/rules", rule, auth=(shop.key, ""), timeout=30).ok
    before = demo.metric("sunny_deferrals_refused_total", bound="sum")
    with drained(demo):
        assert not is_taken(stranger, 100)
        assert not is_taken(shop, 101) and not is_taken(shop, 100, currency="eur")
        assert not is_taken(shop, 55)
        challenge = {"card": {"request_three_d_secure": "any"}}
        assert not is_taken(shop, 100, payment_method_options=challenge)
        with pytest.raises(stripe.APIError):
            shop.v1.charges.create({"amount": 100, "currency": "usd", "source": "tok_visa"})
        with ThreadPoolExecutor(16) as pool:
            assert sum(pool.map(lambda _: is_taken(shop, 100), range(16))) == 7
        assert demo.metric("sunny_deferrals_refused_total", bound="sum") == before + 9
        shop.v1.payment_intents.cancel(shop.v1.payment_intents.list().data[0].id)
        settings(demo.base, shop.key, {"defer_payments": "false"})
        assert not is_taken(shop, 100)
        settings(demo.base, shop.key, {"defer_payments": "true"})
        assert is_taken(shop, 100)
    eventually(lambda: shop.balance() == (7 * 70, 0))


def test_a_lost_answer_is_reversed_before_the_payment_is_sent_again(shop: Merchant) -> None:
    with drained(shop.demo):
        sale = shop.pay(next_amount())
        shop.demo.control("disconnect after authorization count 1")
    assert outcome(shop.v1, sale.id).status == "succeeded"
    states = [row["state"] for row in shop.demo.journal.movements(sale.amount)]
    assert sorted(states) == ["captured", "reversed"]
    assert "payment_failed" not in told(shop, sale.id)


def test_a_waiting_card_outlasts_its_detachment_and_a_rotation(shop: Merchant) -> None:
    demo, v1 = shop.demo, shop.v1
    customer = v1.customers.create({"name": "Erika"}).id
    card = v1.payment_methods.attach("pm_card_visa", {"customer": customer}).id
    with drained(demo):
        sale = shop.pay(next_amount(), customer=customer, payment_method=card, off_session=True)
        refused = run("vault", "erase", customer, "--timeout", 1, "--dir", demo.folder)
        assert refused.returncode != 0 and v1.customers.retrieve(customer).name == "Erika"
        v1.payment_methods.detach(card)
        run("vault", "rotate", "--timeout", 0, "--dir", demo.folder)
        eventually(lambda: "key activated" in (demo.folder / "logs/eu-1.log").read_text())
    assert outcome(v1, sale.id).status == "succeeded"
    operate(demo, "vault", "erase", customer)


def test_a_session_completes_unpaid_and_tells_its_outcome(shop: Merchant) -> None:
    sessions = shop.v1.checkout.sessions
    paid, unpaid = (checkout.new_session(shop.v1, next_amount()) for _ in range(2))
    with drained(shop.demo):
        for session, card in (paid, cards.VISA), (unpaid, checkout.NO_FUNDS):
            checkout.send_form(session.url, card)
            assert b"Payment submitted" in checkout.fetch(session.url).body
            found = sessions.retrieve(session.id)
            assert (found.status, found.payment_status) == ("complete", "unpaid")
    eventually(lambda: told(shop, paid.id) == ["completed", "async_payment_succeeded"])
    eventually(lambda: told(shop, unpaid.id) == ["completed", "async_payment_failed"])
    assert [sessions.retrieve(it.id).payment_status for it in (paid, unpaid)] == ["paid", "unpaid"]
    assert b"Payment failed" in checkout.fetch(unpaid.url).body


@pytest.mark.long
def test_a_card_field_returns_at_once_and_no_code_is_kept(own_demo: Demo, browser: Browser) -> None:
    demo, v1 = own_demo, own_demo.client.v1
    opt_in(demo.base, demo.key)
    payment = v1.payment_intents.create({"amount": next_amount(), "currency": "usd"})
    key = demo.description["publishable_key"]
    with drained(demo), shop_page(browser, demo.base, key) as (page, _):
        page.open().mount("payment", {"clientSecret": payment.client_secret})
        page.fill("payment")
        calls: list[str] = []
        page.page.on("request", lambda request: calls.append(request.url))
        result = page.run("stripe.confirmPayment({elements, redirect: 'if_required'})")
        assert result["paymentIntent"]["status"] == "processing"
        assert len([url for url in calls if payment.id in url]) <= 2
    card = outcome(v1, payment.id).latest_charge.payment_method_details.card
    assert card.checks.cvc_check == "unavailable"


@pytest.mark.long
def test_the_console_sets_the_terms_and_cancels(own_demo: Demo, browser: Browser) -> None:
    shop = Merchant(own_demo)
    owner = join(own_demo, shop.id)
    with visitor(browser, viewport=DESK, locale="en-US") as page, drained(own_demo):
        tab = Tab(page, own_demo)
        tab.adopt(owner)
        tab.open("methods")
        tab.act("Add currency", {"Currency": "USD", "Largest payment": "50", "Largest sum": "900"})
        tab.begin("Change terms", {"Hours until a payment expires": "2"})
        tab.dialog.get_by_label("I bear the loss").check()
        tab.send()
        expect(page.get_by_role("dialog")).to_have_count(0)
        assert "on, up to $900.00" in owner.must("GET", "/audit")["data"][0]["detail"]
        sale: Any = shop.pay(5000)
        assert sale.offline.expires_at == sale.offline.stored_at + 7200
        tab.open("methods")
        expect(tab.main).to_contain_text("1: $50.00")
        tab.review("offline-terms")
        tab.open(f"payments/{sale.id}")
        expect(tab.main).to_contain_text("Taken offline.")
        tab.review("offline-payment")
        tab.act("Cancel payment")
    assert shop.v1.payment_intents.retrieve(sale.id).status == "canceled"


def test_a_payment_fails_by_name_at_its_age(shop: Merchant) -> None:
    with drained(shop.demo):
        sale = shop.pay(next_amount())
        advance(shop.demo, 1)
        error = outcome(shop.v1, sale.id).last_payment_error
    assert error.code == "offline_payment_expired"
    assert told(shop, sale.id) == ["created", "processing", "payment_failed"]
    assert not shop.demo.journal.movements(sale.amount)
    again = shop.v1.payment_intents.confirm(sale.id, {"payment_method": error.payment_method.id})
    assert again.status == "succeeded"


def test_a_processor_that_refuses_connections_gets_the_payment_later(tmp_path: Path) -> None:
    with running_demo(ProcessorDemo(tmp_path / "demo", "stripe")) as demo:
        shop = Merchant(demo)
        opt_in(demo.base, shop.key)
        theirs = demo.processor("stripe")
        # An outage begins on connections that are still open.
        for fault in ("disconnect after", "503"):
            theirs.control(f"{fault} all")
            sale = shop.pay(next_amount())
            theirs.control("reset")
            assert sale.status == "processing"
            assert outcome(shop.v1, sale.id).status == "succeeded"
        demo.kill_acquirer()
        sale = shop.pay(next_amount())
        assert sale.status == "processing"
        demo.restart_acquirer()
        assert outcome(shop.v1, sale.id).status == "succeeded"


@pytest.mark.long
def test_a_restore_sends_nothing_that_its_original_may_have_sent(site: Site) -> None:
    original = SiteCluster(site).start()
    opt_in(original.base, original.key)
    must("links", "drain", "acquirer", *original.asked)
    sale = original.pay(4321)
    backup = original.back_up()
    must("links", "undrain", "acquirer", *original.asked)
    assert outcome(original.v1, sale.id).status == "succeeded"
    settings(original.base, original.key, {"enabled": "false"})
    original.processes["eu-1"].terminate()
    assert original.processes["eu-1"].wait(30) == 0

    copy = SiteCluster(site, like=original).restore("--backup", backup)
    assert copy.adopt()["payments"] == 1
    assert copy.v1.payment_intents.retrieve(sale.id).status == "succeeded"
    assert sum(it.amount_received for it in copy.v1.payment_intents.list()) == 4321
    assert not settings(copy.base, original.key)["enabled"]
    copy.assert_reconciled()
