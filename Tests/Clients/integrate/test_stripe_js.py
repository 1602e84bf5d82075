"""The script at `/v3/` in Chromium, in a shop's page of another site."""

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import requests
from playwright.sync_api import Browser, Route, expect
from support import cards, checkout
from support.amounts import next_amount
from support.browser import inspect
from support.checkout import ASKS_CARDHOLDER, EMAIL, NO_FUNDS
from support.demo import Demo
from support.processors import KINDS, ONLY, ProcessorDemo, running_demo
from support.shop_page import CODE, ShopPage, shop_page
from support.waiting import eventually

PAY = "stripe.confirmPayment({elements, confirmParams: {return_url: it}})"
PAY_HERE = "stripe.confirmPayment({elements, redirect: 'if_required'})"
PAY_BY_CARD = "stripe.confirmCardPayment(it, {payment_method: {card}})"
DEFERRED = {"mode": "payment", "amount": 1099, "currency": "usd"}


def shop_of(browser: Browser, demo: Demo, **options: Any) -> Any:
    return shop_page(browser, demo.base, demo.description["publishable_key"], **options)


@pytest.fixture
def shop(browser: Browser, demo: Demo) -> Iterator[ShopPage]:
    with shop_of(browser, demo) as (shop, _):
        yield shop.open()


@pytest.fixture
def v1(demo: Demo) -> Any:
    return demo.client.v1


def intent(v1: Any, **more: Any) -> Any:
    return v1.payment_intents.create({"amount": next_amount(), "currency": "usd", **more})


def challenged(v1: Any, **more: Any) -> Any:
    card = {"payment_method": "pm_card_threeDSecure2Required", "payment_method_types": ["card"]}
    return intent(v1, confirm=True, **card, **more)


def inspect_frames(shop: ShopPage, name: str) -> None:
    """axe does not enter frames of other origins, so that each is inspected as a page."""
    inspect(shop.page, name)
    for frame in shop.page.frames[1:]:
        if frame.frame_element().is_visible():
            inspect(frame, name)


# The payment element


@pytest.mark.long
def test_the_payment_element_checks_declines_and_pays(shop: ShopPage, v1: Any) -> None:
    payment = intent(v1)
    assert shop.mount("payment", {"clientSecret": payment.client_secret}) == {
        "elementType": "payment"
    }
    error = shop.run(PAY, shop.thanks)["error"]
    assert (error["type"], error["code"]) == ("validation_error", "incomplete_number")
    expect(shop.frame("payment").locator("#number-error")).to_have_text(error["message"])
    inspect_frames(shop, "script-payment")

    shop.fill("payment", NO_FUNDS)
    error = shop.run(PAY, shop.thanks)["error"]
    assert (error["type"], error["decline_code"]) == ("card_error", "insufficient_funds")
    assert error["payment_intent"]["status"] == "requires_payment_method"
    assert shop.last("change")["complete"] and shop.last("change")["value"]["type"] == "card"

    shop.fill("payment")
    shop.begin(PAY, shop.thanks)
    assert shop.returned() == {
        "cart": "7",
        "payment_intent": payment.id,
        "payment_intent_client_secret": payment.client_secret,
        "redirect_status": "succeeded",
    }
    found = shop.open().run("stripe.retrievePaymentIntent(it)", payment.client_secret)
    assert found["paymentIntent"]["status"] == "succeeded"


@pytest.mark.long
def test_a_challenge_is_refused_closed_and_approved(browser: Browser, demo: Demo, v1: Any) -> None:
    payment = intent(v1)
    with shop_of(browser, demo) as (shop, server):
        shop.open().mount("payment", {"clientSecret": payment.client_secret})
        shop.fill("payment", ASKS_CARDHOLDER)
        for give_up in (
            lambda: shop.answer("refuse"),
            lambda: shop.dialog.locator("#cancel").click(),
            lambda: shop.dialog.locator("#cancel").press("Escape"),
        ):
            shop.begin(PAY, shop.thanks)
            give_up()
            assert shop.result["error"]["code"] == "payment_intent_authentication_failure"
            expect(shop.page.locator("dialog")).to_be_hidden()
            assert v1.payment_intents.retrieve(payment.id).status == "requires_payment_method"
        shop.begin(PAY, shop.thanks)
        expect(shop.dialog.frame_locator("iframe").locator("h1")).to_contain_text("Approve")
        inspect_frames(shop, "script-challenge")
        assert "in flight" in shop.thrown(PAY_HERE)
        shop.answer("approve")
        assert shop.returned()["redirect_status"] == "succeeded"
    # The dialog itself has not gone to the shop.
    assert len([path for path in server.asked if path.startswith("/thanks")]) == 1


def test_only_the_customers_closing_of_the_dialog_cancels(shop: ShopPage, v1: Any) -> None:
    # A browser reports a closed dialog with its next paint: here, as the next challenge begins.
    shop.page.add_init_script(
        """addEventListener("message", ({data}) => window.isLate && data.isOpen &&
            document.querySelector("dialog").dispatchEvent(new Event("close")))"""
    )
    secret = intent(v1).client_secret
    shop.open().mount("card")
    shop.fill("card", ASKS_CARDHOLDER)
    shop.begin(PAY_BY_CARD, secret)
    expect(shop.page.locator("dialog")).to_be_visible()
    shop.run("document.querySelector('dialog').close()")
    assert shop.result["error"]["code"] == "payment_intent_authentication_failure"
    shop.run("window.isLate = true")
    shop.begin(PAY_BY_CARD, secret)
    shop.answer("approve")
    assert shop.result["paymentIntent"]["status"] == "succeeded"


@pytest.mark.long
@pytest.mark.parametrize("kind", ["Payment", "Setup"])
def test_a_card_replaces_a_challenge_that_a_reload_has_left(
    shop: ShopPage, v1: Any, kind: str
) -> None:
    secret = (intent(v1) if kind == "Payment" else v1.setup_intents.create()).client_secret
    call = f"stripe.confirmCard{kind}(it, {{payment_method: {{card}}}})"
    shop.mount("card")
    shop.fill("card", ASKS_CARDHOLDER)
    shop.begin(call, secret)
    expect(shop.dialog.locator("#cancel")).to_be_visible()
    shop.open().mount("card")
    shop.fill("card")
    result = shop.run(call, secret)
    assert result.get("error") is None
    assert result[f"{kind.lower()}Intent"]["status"] == "succeeded"
    assert shop.run(call, secret)["error"]["code"] == f"{kind.lower()}_intent_unexpected_state"


@pytest.mark.long
def test_a_shop_in_another_sites_frame_shows_a_challenge(shop: ShopPage, v1: Any) -> None:
    shop.page.goto(shop.thanks.replace("localhost", "127.0.0.1"))
    frame = {"name": "widget", "src": shop.thanks, "width": 600, "height": 600}
    shop.run(
        "void document.body.append(Object.assign(document.createElement('iframe'), it))", frame
    )
    expect(shop.page.frame_locator("[name=widget]").locator("h1")).to_be_visible()
    widget = ShopPage(shop.page.frame("widget"), shop.origin, **shop.query).open()
    widget.mount("card")
    widget.fill("card", ASKS_CARDHOLDER)
    widget.begin(PAY_BY_CARD, intent(v1).client_secret)
    widget.answer("approve")
    assert widget.result["paymentIntent"]["status"] == "succeeded"


def test_a_deferred_intent_with_an_email_address(shop: ShopPage, v1: Any) -> None:
    shop.mount("payment", DEFERRED, fields={"billingDetails": {"name": "always"}})
    shop.run("add('linkAuthentication', '#b')")
    shop.fill("payment")
    assert shop.run("elements.submit()")["error"]["code"] == "incomplete_email"
    shop.frame("linkAuthentication").locator("#email").fill(EMAIL)
    shop.run("elements.update({amount: 2000, locale: 'de'})")
    expect(shop.frame("payment").get_by_label("Kartennummer")).to_have_value("4242 4242 4242 4242")
    assert shop.run("elements.submit()")["error"]["message"].startswith("Geben Sie den Namen")
    shop.frame("payment").locator("#name").fill("Ada")
    assert shop.run("elements.submit()") == {"selectedPaymentMethod": "card"}
    assert {"email": EMAIL} in shop.run("events.map(({value}) => value)")

    params = {"billing_details": {"phone": "+4912345", "address": {"line2": ""}}}
    method = shop.run("stripe.createPaymentMethod({elements, params: it})", params)["paymentMethod"]
    details = method["billing_details"]
    assert (details["name"], details["email"], details["phone"]) == ("Ada", EMAIL, "+4912345")
    call = "stripe.confirmPayment({elements, clientSecret: it, redirect: 'if_required'})"
    assert shop.run(call, intent(v1).client_secret)["paymentIntent"]["status"] == "succeeded"


@pytest.mark.long
def test_a_card_is_set_up_and_then_offered(shop: ShopPage, v1: Any) -> None:
    customer = v1.customers.create().id
    setup = v1.setup_intents.create({"customer": customer})
    shop.mount("payment", {"clientSecret": setup.client_secret})
    expect(shop.frame("payment").locator(".note")).to_contain_text("keep this card")
    shop.fill("payment", ASKS_CARDHOLDER)
    shop.begin("stripe.confirmSetup({elements, confirmParams: {return_url: it}})", shop.thanks)
    shop.answer("approve")
    assert shop.returned()["setup_intent"] == setup.id

    def offer() -> None:
        names = ("redisplay", "save", "remove")
        features = {f"payment_method_{name}": "enabled" for name in names}
        features["payment_method_save_usage"] = "on_session"
        components = {"payment_element": {"enabled": True, "features": features}}
        session = v1.customer_sessions.create({"customer": customer, "components": components})
        secret = intent(v1, customer=customer).client_secret
        shared = {"clientSecret": secret, "customerSessionClientSecret": session.client_secret}
        shop.open().mount("payment", shared)

    def saved() -> list[str]:
        return [it.card.last4 for it in v1.customers.payment_methods.list(customer).data]

    offer()
    form = shop.frame("payment")
    expect(form.get_by_role("radio", name="3220")).to_be_checked()
    inspect_frames(shop, "script-saved-cards")
    form.get_by_role("button", name="Remove").click()
    shop.fill("payment")
    assert saved() == []
    form.get_by_label("Save card").check()
    assert shop.run(PAY_HERE)["paymentIntent"]["status"] == "succeeded"
    eventually(lambda: saved() == ["4242"])
    offer()
    expect(form.locator("#number")).to_be_hidden()
    assert shop.run(PAY_HERE)["paymentIntent"]["status"] == "succeeded"


def test_a_wrong_secret_is_a_load_error(shop: ShopPage, v1: Any) -> None:
    event = shop.mount("payment", {"clientSecret": f"{intent(v1).id}_secret_wrong"})
    assert event["error"]["type"] == "invalid_request_error"
    assert shop.run(PAY_HERE)["error"] == event["error"]


# The card element and the separate fields


@pytest.mark.long
def test_the_card_element_tells_its_states(shop: ShopPage) -> None:
    style = {
        "base": {"fontFamily": '"Open Sans", serif', "fontSize": "20px", "border": "1px solid"},
        "invalid": {"color": "rgb(160, 0, 0)"},
    }
    shop.mount("card", style=style, classes={"invalid": "has-error red"})
    box, number = shop.page.locator("#a"), shop.frame("card").locator("#number")
    expect(box).to_have_class("StripeElement StripeElement--empty")
    expect(number).to_have_css("font-size", "20px")
    expect(shop.page.locator("#a > *")).to_have_css("height", "24px")
    assert shop.last("change") is None

    shop.page.click("label")
    expect(number).to_be_focused()
    shop.page.keyboard.type("4242424242424241")
    expect(box).to_have_class("StripeElement StripeElement--focus has-error red")
    expect(number).to_have_css("color", "rgb(160, 0, 0)")
    change = shop.last("change")
    assert (change["brand"], change["error"]["code"]) == ("visa", "invalid_number")
    # One event for the brand, and one for the fault: none tells a digit or their count.
    assert shop.run("events.filter(({name}) => name === 'change').length") == 2
    inspect_frames(shop, "script-card")

    shop.page.keyboard.press("Backspace")
    shop.page.keyboard.type("20120")
    shop.page.keyboard.press("Tab")
    eventually(lambda: shop.last("change").get("error"))
    assert shop.last("change")["error"]["code"] == "invalid_expiry_year_past"
    shop.fill("card")
    expect(box).to_contain_class("StripeElement--complete")
    shop.page.keyboard.press("Enter")
    shop.page.keyboard.press("Escape")
    eventually(lambda: shop.last("escape"))
    assert shop.run("submits") == 1

    shop.run("(card.blur(), card.clear(), void card.update({disabled: true}))")
    expect(number).to_be_disabled()
    expect(box).to_have_class("StripeElement StripeElement--empty")
    expect(number).to_have_css("font-size", "20px")
    assert "Can only create one" in shop.thrown("elements.create('card')")
    shop.run("card.destroy()")
    expect(box).to_be_empty()
    assert "destroyed" in shop.thrown("card.mount('#a')")
    assert shop.run("add('card')") == {"elementType": "card"}


def test_the_card_element_makes_methods_tokens_and_payments(shop: ShopPage, v1: Any) -> None:
    shop.mount("card", value={"postalCode": "10115"})
    shop.fill("card", cards.MASTERCARD)
    for call in ("'card', card, {}", "{type: 'card', card}"):
        method = shop.run(f"stripe.createPaymentMethod({call})")["paymentMethod"]
        assert (method["card"]["last4"], method["card"]["exp_year"]) == ("4444", 2034)
        assert method["billing_details"]["address"]["postal_code"] == "10115"
    token = shop.run("stripe.createToken(card, {name: 'Ada'})")["token"]
    assert token["card"]["name"] == "Ada"
    for given in (method["id"], {"card": {"token": token["id"]}}):
        call = "stripe.confirmCardPayment(it[0], {payment_method: it[1]})"
        paid = shop.run(call, [intent(v1).client_secret, given])
        assert paid["paymentIntent"]["status"] == "succeeded"
    call = "stripe.confirmCardSetup(it, {payment_method: {card}})"
    setup = v1.setup_intents.create().client_secret
    assert shop.run(call, setup)["setupIntent"]["status"] == "succeeded"
    assert shop.run("stripe.retrieveSetupIntent(it)", setup)["setupIntent"]["status"] == "succeeded"

    shop.fill("card", ASKS_CARDHOLDER)
    secret = intent(v1, capture_method="manual").client_secret
    call = "stripe.confirmCardPayment(it, {payment_method: {card}}, {handleActions: false})"
    assert shop.run(call, secret)["paymentIntent"]["status"] == "requires_action"
    shop.begin("stripe.confirmCardPayment(it)", secret)
    shop.answer("approve")
    assert shop.result["paymentIntent"]["status"] == "requires_capture"


@pytest.mark.long
def test_three_separate_frames_hold_one_card(shop: ShopPage, v1: Any) -> None:
    shop.mount("cardNumber")
    shop.frame("cardNumber").locator("#number").fill(cards.AMEX)
    assert "number and expiry" in shop.thrown("stripe.createToken(cardNumber)")
    shop.run("Promise.all([add('cardExpiry', '#b'), add('cardCvc', '#c', {placeholder: 'CID'})])")
    shop.frame("cardExpiry").locator("#expiry").fill("12/34")
    shop.frame("cardCvc").get_by_placeholder("CID").fill(CODE)
    assert shop.run("stripe.createToken(cardNumber)")["error"]["code"] == "incomplete_cvc"
    inspect_frames(shop, "script-separate")
    shop.frame("cardNumber").locator("#number").fill(cards.VISA)
    expect(shop.page.locator("#c")).to_contain_class("StripeElement--complete")
    call = "stripe.confirmCardPayment(it, {payment_method: {card: cardNumber}})"
    with shop.page.expect_request("**/confirm") as sent:
        assert shop.run(call, intent(v1).client_secret)["paymentIntent"]["status"] == "succeeded"
    form = sent.value.post_data_json
    assert form["payment_method_data[card][cvc]"] == CODE and ";" in form["rhythm"]


def test_a_lost_answer_is_asked_for_again(shop: ShopPage, v1: Any) -> None:
    def lose(route: Route) -> None:
        route.fetch()
        route.abort()

    payment = intent(v1)
    shop.page.route("**/v3/controller*", lambda route: route.abort(), times=1)
    shop.page.route("**/confirm", lose, times=1)
    shop.mount("card")
    shop.fill("card")
    assert shop.run(PAY_BY_CARD, payment.client_secret)["paymentIntent"]["status"] == "succeeded"
    assert len(v1.charges.list({"payment_intent": payment.id}).data) == 1


def test_a_proxys_refusal_is_no_success(shop: ShopPage, v1: Any) -> None:
    shop.mount("card")
    shop.fill("card")
    for body in ({"message": "Forbidden"}, {"error": "Forbidden"}):
        shop.page.route(
            "**/confirm", lambda route, _, body=body: route.fulfill(status=403, json=body), times=1
        )
        result = shop.run(PAY_BY_CARD, intent(v1).client_secret)
        assert list(result) == ["error"] and result["error"]["type"] == "api_connection_error"


# Calls without elements


def test_actions_of_intents_that_the_server_has_confirmed(shop: ShopPage, v1: Any) -> None:
    manual = challenged(v1, confirmation_method="manual")
    shop.begin("stripe.handleCardAction(it)", manual.client_secret)
    shop.answer("approve")
    assert shop.result["paymentIntent"]["status"] == "requires_confirmation"
    assert v1.payment_intents.confirm(manual.id).status == "succeeded"

    secret = challenged(v1, return_url=shop.thanks, use_stripe_sdk=True).client_secret
    shop.begin("stripe.handleNextAction({clientSecret: it})", secret)
    shop.answer("approve")
    assert shop.result["paymentIntent"]["status"] == "succeeded"
    assert "no action" in shop.thrown("stripe.handleNextAction({clientSecret: it})", secret)


def test_redirect_to_checkout(shop: ShopPage, v1: Any) -> None:
    call = "stripe.redirectToCheckout({sessionId: it})"
    assert shop.run(call, "cs_test_none")["error"]["type"] == "invalid_request_error"
    session = checkout.new_session(v1, next_amount())
    shop.begin(call, session.id)
    shop.page.wait_for_url(session.url)


def test_wallets_are_unavailable_and_other_calls_are_named(shop: ShopPage) -> None:
    # WooCommerce asks in this mode for a cart with a free trial.
    trial = {"mode": "subscription", "amount": 0, "currency": "usd"}
    for kind in ("paymentRequestButton", "expressCheckout"):
        assert shop.mount(kind, trial) == {"elementType": kind, "availablePaymentMethods": None}
    expect(shop.page.locator("iframe")).to_have_count(0)
    shop.run("void (window.elements = stripe.elements())")
    assert shop.run("stripe.paymentRequest({}).on('token', () => {}).canMakePayment()") is None
    assert shop.thrown("elements.create('paymentRequestButton', {}).mount('#b')") == "nothing"
    for code, name in {
        "stripe.confirmKlarnaPayment('x')": "stripe.confirmKlarnaPayment()",
        "stripe.createSource({})": "stripe.createSource()",
        "stripe.createToken('pii', {})": "pii",
        "stripe.createPaymentMethod({type: 'klarna'})": "klarna",
        "stripe.createPaymentMethod({type: 'card', card: {number: '4'}})": "Element",
        "stripe.confirmPayment({clientSecret: 'pi_1_secret_1'})": "return_url",
        "stripe.confirmCardSetup('pi_1_secret_1')": "seti_",
        "stripe.retrievePaymentIntent('pi_1/../x_secret_1')": "client secret",
        "stripe.elements({mode: 'subscription'}).create('payment')": "subscription",
        "elements.create('idealBank')": "idealBank",
        "elements.create('payment')": "clientSecret",
        "Stripe('sk_test_1')": "publishable",
    }.items():
        thrown = shop.thrown(code)
        assert thrown.startswith("IntegrationError") and name in thrown, code


def test_it_has_what_stripes_loader_and_react_binding_look_for(shop: ShopPage) -> None:
    names = ["elements", "createToken", "createPaymentMethod", "confirmCardPayment"]
    assert shop.run("it.every((name) => typeof stripe[name] === 'function')", names)
    assert shop.run("Stripe.version === 3 && !stripe.then && !stripe._registerWrapper")
    shop.mount("card")
    assert shop.run("elements.getElement(Object.assign(() => {}, {__elementType: 'card'})) == card")
    shop.run("void card.off('focus').once('blur', () => submits++).focus()")
    expect(shop.page.locator("#a")).to_contain_class("StripeElement--focus")
    assert shop.last("focus") is None


# Bad input


def test_a_style_loads_and_runs_nothing(shop: ShopPage) -> None:
    for value in ("url(/x)", "u\\72l(/x)", "image-set('/x' 1x)", "red}*{color:red", "<script>"):
        style = {"base": {"::placeholder": {"backgroundColor": value}}}
        thrown = shop.thrown("stripe.elements().create('card', {style: it})", style)
        assert "style.base.::placeholder.backgroundColor" in thrown
        appearance = {"variables": {"colorText": value}}
        assert "colorText" in shop.thrown("stripe.elements({appearance: it})", appearance)
    eased = {"rules": {".Input": {"transition": "color 1s cubic-bezier(0.4, 0, 0.2, 1)"}}}
    assert shop.thrown("stripe.elements({appearance: it})", eased) == "nothing"


def test_the_frame_checks_styles_itself(shop: ShopPage, demo: Demo) -> None:
    shop.mount("payment", DEFERRED)
    rules = {
        ".Input": {"color": "rgb(1, 2, 3)", "borderImage": "url(/x)", "position": "fixed"},
        ".Input[value^='4']": {"color": "red"},
    }
    shared = {"appearance": {"rules": rules, "variables": {"colorText": "url(/x)"}}}
    message = {"kind": "settings", "settings": {"options": {}, "shared": shared}}
    shop.run("document.querySelector('#a iframe').contentWindow.postMessage(it, '*')", message)
    number = shop.frame("payment").locator("#number")
    expect(number).to_have_css("color", "rgb(1, 2, 3)")
    added = number.evaluate("() => [...document.styleSheets[0].cssRules].map((it) => it.cssText)")
    assert added[-2:] == ["html:root { }", ".form .Input { color: rgb(1, 2, 3); }"]


def test_messages_of_foreign_frames_are_ignored(shop: ShopPage) -> None:
    shop.mount("card")
    shop.fill("card")
    forged = {"kind": "event", "name": "escape"}
    # Another frame of the shop's own origin, and then the shop's window itself.
    shop.run("void document.body.append(Object.assign(document.createElement('iframe'), it))", {
        "src": "/thanks", "name": "foreign"
    })  # fmt: skip
    expect(shop.page.frame_locator("[name=foreign]").locator("h1")).to_be_visible()
    shop.page.frame("foreign").evaluate(
        """(forged) => {
            parent.postMessage(forged, "*");
            for (let place = 0; place < parent.length; place++)
                parent[place].postMessage({kind: "clear"}, "*");
        }""",
        forged,
    )
    assert shop.run("stripe.createToken(card)")["token"]["card"]["last4"] == "4242"

    # The element's own frame, once it shows another origin.
    shop.run("void (document.querySelector('#a iframe').src = '/thanks')")
    page = shop.frame("card").locator("h1")
    page.evaluate("(_, forged) => parent.postMessage(forged, '*')", forged)
    shop.run("stripe.retrievePaymentIntent('pi_1_secret_1')")
    assert shop.last("escape") is None


def test_a_challenge_is_framed_by_the_dialog_and_its_shop_only(shop: ShopPage, v1: Any) -> None:
    def ancestors(payment: Any, query: str = "", site: str = "cross-site") -> str:
        url = payment.next_action.redirect_to_url.url + query
        answer = requests.get(url, headers={"Sec-Fetch-Site": site}, timeout=30)
        return answer.headers["Content-Security-Policy"].split("frame-ancestors ")[1]

    plain, dialog = challenged(v1), "?dialog=https://shop.example"
    assert ancestors(plain) == ancestors(plain, dialog) == "'none'"
    assert ancestors(plain, dialog, "same-origin") == "'self' https://shop.example"
    assert ancestors(plain, "?dialog=nested") == "'none'"
    for bad in ("*", "https://*", "https://a%20b", "https://a;script-src%20*", "data:"):
        assert ancestors(plain, f"?dialog={bad}", "same-origin") == "'none'"

    payment = challenged(v1, return_url=shop.thanks)
    assert ancestors(payment) == shop.origin
    frame = {"src": payment.next_action.redirect_to_url.url}
    shop.run("void a.append(Object.assign(document.createElement('iframe'), it))", frame)
    own = shop.page.frame_locator("#a iframe")
    own.locator("button[value=approve]").click()
    expect(own.locator("h1")).to_have_text("Thanks")
    assert shop.page.frames[1].url.endswith("redirect_status=succeeded")


# Figures


def test_the_script_is_served_for_any_page(demo: Demo) -> None:
    for path in ("/v3", "/v3/", "/v3/?_=1"):
        answer = requests.get(demo.base + path, timeout=30)
        assert answer.headers["Content-Type"].startswith("text/javascript")
        assert answer.headers["Cache-Control"] == "public, max-age=300"
    answer = requests.get(f"{demo.base}/v3/field?locale=%22%3E%3Cscript%3E", timeout=30)
    assert answer.text.count("<script") == 1
    policy = answer.headers["Content-Security-Policy"]
    assert "default-src 'none'" in policy and "frame-src" not in policy


@pytest.mark.parametrize(("kind", "usable"), [("card", "ready"), ("payment", "loaderstart")])
def test_the_field_is_small_and_quick_on_a_slow_line(
    browser: Browser, demo: Demo, kind: str, usable: str
) -> None:
    # Of the gateway's site, so that the frames are in the process that is slowed.
    with shop_of(browser, demo, host="127.0.0.1") as (shop, _):
        network = shop.page.context.new_cdp_session(shop.page)
        network.send("Network.enable")
        line = {"latency": 150, "downloadThroughput": 200_000, "uploadThroughput": 93_750}
        network.send("Network.emulateNetworkConditions", {"offline": False, **line})
        shop.open(
            f"""window.elements = stripe.elements({DEFERRED});
            window.loaded = add("{kind}");
            window.pending = new Promise((resolve) =>
                {kind}.on("{usable}", () => resolve(performance.now())));"""
        )
        ready = shop.result
        expect(shop.frame(kind).locator("#number")).to_be_editable()
        shop.run("loaded")
        entries = """() => ["navigation", "resource"]
            .flatMap((type) => performance.getEntriesByType(type)).map((it) => it.toJSON())"""
        [script] = [it for it in shop.page.evaluate(entries) if "/v3/?" in it["name"]]
        loads = shop.frame(kind).locator("body").evaluate(entries)
    whole = requests.get(f"{demo.base}/v3/", timeout=30)
    sent = int(whole.headers["Content-Length"]) + sum(it["encodedBodySize"] for it in loads)
    print(f"{kind}: {sent} bytes, usable {ready - script['startTime']:.0f} ms after the tag")
    # The script, the frame, and its two assets together: three rounds of 150 ms, and 40 KB take
    # 200 ms. Typing does not wait for the session of `payment`.
    assert len(loads) == (4 if kind == "payment" else 3)
    assert sent < 40_000 and len(whole.content) < 40_000


# Processors


@pytest.fixture(scope="module")
def cleared(module_path: Path) -> Iterator[ProcessorDemo]:
    with running_demo(ProcessorDemo(module_path / "cleared").steered()) as demo:
        yield demo


@pytest.mark.long
@pytest.mark.parametrize("kind", KINDS)
def test_a_processors_challenge_is_in_the_dialog(
    browser: Browser, cleared: ProcessorDemo, kind: str
) -> None:
    options = {"card": {"request_three_d_secure": "any"}}
    payment = intent(cleared.client.v1, currency=ONLY[kind], payment_method_options=options)
    with shop_of(browser, cleared) as (shop, server):
        shop.open().mount("payment", {"clientSecret": payment.client_secret})
        # The simulated Adyen has a form for a Mastercard, which the gateway's page posts.
        shop.fill("payment", cards.MASTERCARD)
        for give_up in (lambda: shop.answer("fail"), shop.dialog.locator("#cancel").click):
            shop.begin(PAY_HERE)
            give_up()
            assert shop.result["error"]["code"] == "payment_intent_authentication_failure"
        shop.begin(PAY, shop.thanks)
        shop.answer("pass")
        assert shop.returned()["redirect_status"] == "succeeded"
    assert len([path for path in server.asked if path.startswith("/thanks")]) == 1


@pytest.mark.long
def test_without_clearance_the_card_is_entered_at_the_processor(
    browser: Browser, tmp_path: Path
) -> None:
    shape = ProcessorDemo(tmp_path / "uncleared", "stripe:page,adyen:page")
    with running_demo(shape.steered()) as demo, shop_of(browser, demo) as (shop, _):
        payment = intent(demo.client.v1)
        shop.open().mount("payment", {"clientSecret": payment.client_secret})
        expect(shop.frame("payment").locator(".note")).to_contain_text("next page")
        expect(shop.frame("payment").locator("#number")).to_be_hidden()
        assert "confirmPayment" in shop.thrown("stripe.createPaymentMethod({elements})")
        shop.begin(PAY, shop.thanks)
        # The customer comes back without paying, and tries again.
        shop.page.wait_for_selector("input[name=number]")
        shop.open().mount("payment", {"clientSecret": payment.client_secret})
        shop.begin(PAY, shop.thanks)
        card = {"number": cards.VISA, "exp_month": "12", "exp_year": "2034", "cvc": CODE}
        for name, value in card.items():
            shop.page.fill(f"input[name={name}]", value)
        shop.page.click("button[value=pay]")
        assert shop.returned()["redirect_status"] == "succeeded"
        # In test mode a card field goes on working.
        shop.open().mount("card")
        shop.fill("card")
        call = "stripe.confirmCardPayment(it, {payment_method: {card}})"
        result = shop.run(call, intent(demo.client.v1).client_secret)
        assert result["paymentIntent"]["status"] == "succeeded"
