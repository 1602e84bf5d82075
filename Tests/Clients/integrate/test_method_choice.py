"""Regional methods where merchants and payers choose them: the configuration, the console, and the
script at `/v3/`."""

import json
from collections.abc import Iterator
from typing import Any

import pytest
import requests
import stripe
from playwright.sync_api import Browser, FrameLocator, expect
from support import sdk_types
from support.browser import inspect, visitor
from support.console import join
from support.console_pages import DESK, Tab
from support.demo import Demo, run
from support.money import Merchant, operate
from support.shop_page import ShopPage, shop_page
from support.waiting import eventually

PAY = "stripe.confirmPayment({elements, confirmParams: {return_url: it}})"
PAY_HERE = "stripe.confirmPayment({elements, redirect: 'if_required'})"
ON, OFF = ({"display_preference": {"preference": word}} for word in ("on", "off"))
ADA = {"name": "Ada Lindqvist", "email": "ada@example.com"}
IBAN, IBAN_OF_DISPUTE = "AT611904300234573201", "AT591904300235473203"
# Digits of the IBANs, the phone number and the tax id that the tests type.
SEALED = ("300234573", "20116238", "712345678", "529982247")


@pytest.fixture
def v1(regional_demo: Demo) -> Any:
    return regional_demo.client.v1


@pytest.fixture
def shop(
    request: pytest.FixtureRequest, browser: Browser, regional_demo: Demo
) -> Iterator[ShopPage]:
    key, locale = regional_demo.description["publishable_key"], getattr(request, "param", "en-US")
    with shop_page(browser, regional_demo.base, key, locale=locale, secrets=SEALED) as (shop, _):
        yield shop.open()


def intent(v1: Any, currency: str, **more: Any) -> Any:
    automatic = {"automatic_payment_methods": {"enabled": True}}
    return v1.payment_intents.create({"amount": 25000, "currency": currency, **automatic, **more})


def form_of(shop: ShopPage, payment: Any, **options: Any) -> FrameLocator:
    shop.mount("payment", {"clientSecret": payment.client_secret}, **options)
    return shop.frame("payment")


def fill(form: FrameLocator, **values: str) -> None:
    for name, value in values.items():
        form.locator(f"#{name}").fill(value)


def play(url: str | None, act: str = "pay") -> None:
    assert url
    requests.post(url, {"act": act}, timeout=30, allow_redirects=False).raise_for_status()


def payer_page(shop: ShopPage) -> str | None:
    return shop.dialog.frame_locator("iframe").locator("#play").get_attribute("href")


# The configuration


def test_a_merchant_has_cards_alone_until_it_switches_others_on(regional_demo: Demo) -> None:
    merchant = Merchant(regional_demo)
    configurations = merchant.v1.payment_method_configurations
    [first] = configurations.list().auto_paging_iter()
    assert (first.card.available, first.pix.available, first.pix.has_link) == (True, False, True)
    assert intent(merchant.v1, "brl").payment_method_types == ["card"]

    configurations.update(first.id, {"pix": ON, "ideal": ON})
    changed = configurations.update(first.id, {"ideal": OFF})
    assert (changed.pix.available, changed.ideal.display_preference.value) == (True, "off")
    assert configurations.retrieve(first.id).to_dict() == changed.to_dict()
    assert sdk_types.faults(json.loads(str(changed))) == []
    assert set(intent(merchant.v1, "brl").payment_method_types) == {"card", "pix"}

    [foreign] = regional_demo.client.v1.payment_method_configurations.list().data
    for target, change, name in [
        (foreign.id, {"pix": OFF}, "configuration"),
        (first.id, {"card": OFF}, "card"),
        (first.id, {"klarna": ON}, "klarna"),
        (first.id, {"pix": {"display_preference": {"preference": "yes"}}}, "pix"),
    ]:
        with pytest.raises(stripe.InvalidRequestError) as refusal:
            configurations.update(target, change)
        assert str(refusal.value.param).startswith(name)

    key = ["--key", merchant.key]
    operate(regional_demo, "methods", "enable", "upi", "upi", *key)
    report = operate(regional_demo, "methods", "disable", "pix", *key)
    assert [it["type"] for it in report["methods"] if it["enabled"]] == ["card", "upi"]
    assert operate(regional_demo, "methods", "list", *key) == report
    assert "sepa_debit" in run("methods", "enable", "sepa", "--dir", regional_demo.folder).stderr


# The console


@pytest.mark.long
def test_the_console_switches_a_method_and_tells_its_payments(
    browser: Browser, regional_demo: Demo
) -> None:
    merchant = Merchant(regional_demo)
    operate(regional_demo, "merchants", "update", merchant.id, "--settlement-currencies", "eur")
    owner = join(regional_demo, merchant.id)
    customer = merchant.v1.customers.create(ADA).id
    account = {
        "type": "sepa_debit",
        "sepa_debit": {"iban": IBAN_OF_DISPUTE},
        "billing_details": ADA,
    }
    debit = merchant.v1.payment_intents.create(
        {
            "amount": 4200,
            "currency": "eur",
            "confirm": True,
            "customer": customer,
            "payment_method_types": ["sepa_debit"],
            "payment_method_data": account,
            "mandate_data": {"customer_acceptance": {"type": "offline"}},
            "setup_future_usage": "off_session",
        }
    )
    with visitor(browser, viewport=DESK, locale="en-US") as page:
        tab = Tab(page, regional_demo)
        tab.adopt(owner)
        tab.open("methods")
        pix = tab.main.get_by_role("listitem").filter(has_text="Pix")
        tab.act("Switch on", within=pix)
        expect(tab.button("Switch off", pix)).to_be_visible()
        assert owner.must("GET", "/audit")["data"][0]["detail"] == "on are card, pix"
        owner.mode = "live"
        [live] = owner.must("GET", "/v1/payment_method_configurations")["data"]
        assert live["pix"]["display_preference"]["value"] == "off" and not live["pix"]["has_link"]

        method = {"payment_method_data": {"type": "pix"}, "return_url": "https://shop.example"}
        payment = intent(merchant.v1, "brl", confirm=True, **method)
        tab.open(f"payments/{payment.id}")
        expect(tab.main).to_contain_text("Pix waits for the payer until")
        with page.expect_popup() as opened:
            tab.main.get_by_role("link", name="Open the payer's page").click()
        play(opened.value.locator("#play").get_attribute("href"), "pay_twice")
        eventually(lambda: "surpluses" in merchant.v1.payment_intents.retrieve(payment.id))
        tab.open(f"payments/{payment.id}")
        expect(tab.row("Paid twice")).to_contain_text("R$250.00")
        [posted] = [it for it in merchant.transactions() if it.exchange_rate]
        for text in (f"Converted to€{posted.amount / 100:.2f}", "1 BRL = 0.", "Conversion fee€"):
            expect(tab.main).to_contain_text(text)
        tab.review("pix")

        [dispute] = eventually(lambda: merchant.v1.disputes.list().data)
        for path, text in {
            f"payments/{debit.id}": "Repeated payments",
            f"disputes/{dispute.id}": "allows no objection",
            f"customers/{customer}": "SEPA Direct Debit ···· 3203",
            "balance": "converted to EUR",
        }.items():
            tab.open(path)
            expect(tab.main).to_contain_text(text)
        owner.mode = "test"
        assert b'"sepa_debit 3203"' in owner.post("/exports/payments").body

        tab.adopt(join(regional_demo, merchant.id, "support"))
        tab.open("methods")
        expect(pix).to_contain_text("On")
        expect(tab.main.get_by_role("button")).to_have_count(0)


# The script


@pytest.mark.long
@pytest.mark.parametrize("shop", ["pt-BR"], indirect=True)
def test_pix_shows_its_code_which_outlives_the_dialog(shop: ShopPage, v1: Any) -> None:
    payment = intent(v1, "brl")
    form = form_of(shop, payment, defaultValues={"billingDetails": ADA})
    expect(form.locator(".Tab")).to_have_text(["Pix", "Cartão"])
    fill(form, taxId="529.982.247-26")
    error = shop.run(PAY_HERE)["error"]
    assert error["code"] == "tax_id_invalid" and "CPF ou" in error["message"]
    fill(form, taxId=" 529.982.247-25")
    shop.begin(PAY_HERE)
    for part in ("#qr", "#left"):
        expect(shop.dialog.frame_locator("iframe").locator(part)).to_be_in_viewport()
    inspect(shop.page, "script-pix")
    shop.dialog.locator("#cancel").click()
    assert shop.result["error"]["payment_intent"]["status"] == "requires_payment_method"

    shop.begin("stripe.confirmPixPayment(it, {payment_method: {}})", payment.client_secret)
    shop.dialog.locator("#close").click()
    assert shop.result["paymentIntent"]["status"] == "requires_action"
    shop.begin("stripe.handleNextAction({clientSecret: it})", payment.client_secret)
    play(payer_page(shop))
    assert shop.result["paymentIntent"]["status"] == "succeeded"


def test_a_card_replaces_an_open_code(shop: ShopPage, v1: Any) -> None:
    payment = intent(v1, "cny")
    call = "stripe.confirmWechatPayPayment(it, {}, {handleActions: false})"
    action = shop.run(call, payment.client_secret)["paymentIntent"]["next_action"]
    assert action["type"] == "wechat_pay_display_qr_code"
    form_of(shop, payment).get_by_role("radio", name="Card").check()
    shop.fill("payment")
    assert shop.run(PAY_HERE)["paymentIntent"]["status"] == "succeeded"


@pytest.mark.long
@pytest.mark.parametrize("shop", ["de-DE"], indirect=True)
def test_a_debit_has_its_mandate_and_returns_at_once(shop: ShopPage, v1: Any) -> None:
    payment = intent(v1, "eur")
    form = form_of(shop, payment)
    expect(form.locator(".note:visible")).to_contain_text("Gläubiger-Identifikationsnummer: DE")
    fill(form, iban=IBAN[:-1] + "2", holder=ADA["name"], email=ADA["email"])
    assert shop.run(PAY_HERE)["error"]["code"] == "invalid_iban"
    # A Swiss account needs its holder's address.
    fill(form, iban="iban: ch93 0076 2011 6238 5295 7\u202c ")
    assert shop.run(PAY_HERE)["error"]["code"] == "incomplete_address"
    for view in shop.page, shop.page.frames[1]:
        inspect(view, "script-debit")
    fill(form, line1="Seeweg 1", city="Konstanz")
    form.locator("#country").select_option(label="Deutschland")
    shop.begin(PAY, shop.thanks)
    assert shop.returned()["redirect_status"] == "pending"
    [charge] = v1.charges.list({"payment_intent": payment.id}).data
    assert charge.billing_details.address.country == "DE"
    mandate = v1.mandates.retrieve(charge.payment_method_details.sepa_debit.mandate)
    online = mandate.customer_acceptance.online
    assert online.ip_address == "127.0.0.1" and "Chrome" in online.user_agent


def test_the_iban_element_sets_an_account_up(shop: ShopPage, v1: Any) -> None:
    customer = v1.customers.create({"payment_method": "pm_card_visa"}).id
    setup = v1.setup_intents.create({"customer": customer, "payment_method_types": ["sepa_debit"]})
    shop.mount("iban", supportedCountries=["SEPA"])
    fill(shop.frame("iban"), iban=IBAN)
    made = shop.run("stripe.createPaymentMethod('sepa_debit', iban, {billing_details: it})", ADA)
    shown = made["paymentMethod"]["sepa_debit"]
    assert shown["last4"] == "3201" and "fingerprint" not in shown
    assert shop.last("change")["country"] == "AT"
    method = "{payment_method: {sepa_debit: iban, billing_details: it[1]}}"
    result = shop.run(f"stripe.confirmSepaDebitSetup(it[0], {method})", [setup.client_secret, ADA])
    payment = intent(v1, "eur", customer=customer)

    # The account does not take the place of a saved card.
    features = {"payment_method_redisplay": "enabled", "payment_method_redisplay_limit": 1}
    components = {"payment_element": {"enabled": True, "features": features}}
    secret = v1.customer_sessions.create(
        {"customer": customer, "components": components}
    ).client_secret
    shop.mount(
        "payment", {"clientSecret": payment.client_secret, "customerSessionClientSecret": secret}
    )
    expect(shop.frame("payment").locator(".saved")).to_contain_text("4242")
    stored = {"payment_method": result["setupIntent"]["payment_method"]}
    result = shop.run("stripe.confirmSepaDebitPayment(...it)", [payment.client_secret, stored])
    assert result["paymentIntent"]["status"] == "processing"


@pytest.mark.long
def test_a_phone_is_asked_declines_and_pays(shop: ShopPage, v1: Any) -> None:
    form = form_of(shop, intent(v1, "kes"))
    fill(form, phone="0712 345 678", email=ADA["email"])
    shop.begin(PAY_HERE)
    play(payer_page(shop), "decline")
    # No notice tells a refusal, and a reload has the gateway ask at once.
    shop.dialog.locator("body").evaluate("() => frames[0]?.location.reload()")
    assert "pay another way" in shop.result["error"]["message"]
    inspect(shop.page, "script-phone")
    shop.begin(PAY_HERE)
    shop.dialog.locator("#close").click()
    assert shop.result["paymentIntent"]["status"] == "processing"
    shop.begin(PAY, shop.thanks)
    play(payer_page(shop))
    assert shop.returned()["redirect_status"] == "succeeded"


@pytest.mark.parametrize("shop", ["nl-NL"], indirect=True)
def test_a_deferred_form_follows_its_amount_and_leaves_for_the_bank(
    shop: ShopPage, v1: Any
) -> None:
    shop.mount("payment", {"mode": "payment", "amount": 25000, "currency": "inr"})
    tabs = shop.frame("payment").locator(".Tab")
    expect(tabs.first).to_have_text("UPI")
    shop.run("elements.update({amount: 90000000})")
    expect(tabs).to_have_count(0)
    shop.run("elements.update({amount: 25000, currency: 'eur'})")
    expect(tabs.first).to_have_text("iDEAL")
    fill(shop.frame("payment"), holder=ADA["name"])
    assert shop.run("elements.submit()") == {"selectedPaymentMethod": "ideal"}
    options = {"clientSecret": intent(v1, "eur").client_secret, "redirect": "if_required"}
    call = "stripe.confirmPayment({elements, ...it})"
    assert "return_url" in shop.run(call, options)["error"]["message"]
    shop.begin(call, {**options, "confirmParams": {"return_url": shop.thanks}})
    shop.page.locator("button[value=pay]").click()
    assert shop.returned()["redirect_status"] == "succeeded"


@pytest.mark.parametrize("name", ["Ideal", "Alipay"])
def test_a_methods_own_call_comes_back_from_a_refusal(shop: ShopPage, v1: Any, name: str) -> None:
    data = {"payment_method": {"billing_details": ADA}, "return_url": shop.thanks}
    shop.begin(f"stripe.confirm{name}Payment(...it)", [intent(v1, "eur").client_secret, data])
    shop.page.locator("button[value=decline]").click()
    assert shop.returned()["redirect_status"] == "failed"


def test_a_browser_cannot_set_what_is_the_merchants(regional_demo: Demo, v1: Any) -> None:
    key = regional_demo.description["publishable_key"]
    public: Any = stripe.StripeClient(key, base_addresses={"api": regional_demo.base}).v1
    payment = intent(v1, "brl")
    of_cards = v1.payment_intents.create(
        {"amount": 900, "currency": "brl", "payment_method_types": ["card"]}
    )
    forged = {"type": "online", "online": {"ip_address": "192.0.2.1"}}
    for target, more, name in [
        (payment, {"payment_method_options": {"pix": {"expires_after_seconds": 99999}}}, "options"),
        (payment, {"mandate_data": {"customer_acceptance": {"type": "offline"}}}, "mandate_data"),
        (payment, {"mandate_data": {"customer_acceptance": forged}}, "mandate_data"),
        (of_cards, {}, "payment_method_types"),
    ]:
        pix = {"client_secret": target.client_secret, "payment_method_data": {"type": "pix"}}
        with pytest.raises(stripe.InvalidRequestError, match=name):
            public.payment_intents.confirm(target.id, {**pix, **more})
