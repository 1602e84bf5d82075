"""The merchant's console in Chromium, against a demo. `test_console.py` has its server's side."""

import csv
import re
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path

import pytest
import stripe
from playwright.sync_api import Browser, Route, expect
from support import cards
from support.browser import running_browser, visitor
from support.checkout import new_session, send_form
from support.console import PASSWORD, invite, join, totp
from support.console_pages import DESK, PHONE, Stock, Tab, pages_of, stock
from support.demo import Demo
from support.hooks import HookServer, hook_server
from support.money import PDF, Merchant, operate
from support.waiting import eventually

pytestmark = pytest.mark.long

SCRIPT = "<img src=x onerror=alert(1)>"
OpenTab = Callable[..., Tab]


@pytest.fixture(scope="module")
def browser() -> Iterator[Browser]:
    with running_browser() as browser:
        yield browser


@pytest.fixture(scope="module")
def hooks() -> Iterator[HookServer]:
    with hook_server() as server:
        yield server


@pytest.fixture(scope="module")
def stocked(own_demo: Demo, hooks: HookServer) -> tuple[Merchant, Stock]:
    """For the tests that change none of its objects."""
    shop = Merchant(own_demo)
    return shop, stock(shop, hooks.url)


@pytest.fixture
def shop(own_demo: Demo) -> Merchant:
    return Merchant(own_demo, schedule="manual")


@pytest.fixture
def open_tab(browser: Browser, own_demo: Demo) -> Iterator[OpenTab]:
    """Opens a browser: a stranger's, or that of a new team member of a shop."""
    with ExitStack() as stack:

        def opened(shop: Merchant | None = None, role: str = "owner") -> Tab:
            options = {"viewport": DESK, "locale": "en-US", "timezone_id": "UTC"}
            tab = Tab(stack.enter_context(visitor(browser, **options)), own_demo)
            if shop:
                tab.adopt(join(own_demo, shop.id, role))
            return tab

        yield opened


# Signing in


def test_a_passkey_joins_signs_in_and_is_replaced_by_a_recovery_code(shop, open_tab):
    tab = open_tab()
    tab.add_authenticator()
    link = invite(shop.demo, shop.id, "owner", "maya@example.com")
    tab.page.goto(link)
    tab.fill({"Your name": "Maya Okafor"})
    tab.button("Join").click()
    expect(tab.heading).to_have_text("Save your recovery codes")
    codes = tab.main.get_by_role("listitem").all_inner_texts()
    assert "#" not in tab.page.url
    tab.review("recovery-codes")
    tab.page.get_by_role("link", name="I have saved them").click()
    expect(tab.main).to_contain_text("No test payments yet")
    tab.review("overview-empty")

    tab.page.get_by_role("button", name="Sign out").click()
    expect(tab.main.get_by_label("Account ID")).to_have_value(shop.id)
    tab.review("sign-in")
    tab.button("Sign in with a passkey").click()
    expect(tab.heading).to_have_text("Overview")

    other = open_tab()
    other.page.goto(link)
    expect(other.heading).to_have_text("This invitation is not valid")
    other.open(f"security?account={shop.id}")
    other.fill({"Email": "maya@example.com", "Code": codes[0]})
    other.button("Sign in").click()
    expect(other.main).to_contain_text(f"{len(codes) - 1} left")
    other.add_authenticator()
    other.act("Add passkey", {"Name": "New phone"})
    lost = other.main.get_by_role("listitem").filter(has_text="First passkey")
    other.act("Remove", within=lost)
    expect(lost).to_have_count(0)

    tab.page.get_by_role("button", name="Sign out").click()
    tab.button("Sign in with a passkey").click()
    expect(tab.main.get_by_role("alert")).to_be_visible()


def test_a_password_needs_the_code_of_its_app(shop, open_tab):
    tab = open_tab()
    tab.page.goto(invite(shop.demo, shop.id, "admin", "ben@example.com"))
    tab.button("Password and app").click()
    secret = tab.totp_secret()
    tab.review("join")
    tab.fill({"Your name": "Ben", "New password": PASSWORD, "Code from the app": totp(secret)})
    tab.button("Join").click()
    tab.page.get_by_role("link", name="I have saved them").click()
    tab.page.get_by_role("button", name="Sign out").click()

    code = totp(secret, steps_ahead=1)
    tab.fill({"Email": "ben@example.com", "Password": "not the password", "Code": code})
    tab.button("Sign in").click()
    expect(tab.main.get_by_role("alert")).to_be_visible()
    tab.fill({"Password": PASSWORD})
    tab.page.keyboard.press("Enter")
    expect(tab.heading).to_have_text("Overview")


def test_an_ended_session_asks_for_a_sign_in_and_returns_to_its_page(shop, open_tab):
    payment, first, second = shop.pay(1099), open_tab(shop), open_tab()
    second.open(f"security?account={shop.id}")
    second.sign_in(first.email, first.recovery_codes[0])
    first.open(f"payments/{payment.id}")
    first.begin("Refund", {})
    second.act("End")

    first.page.evaluate("document.querySelector('dialog form')?.requestSubmit()")
    expect(first.main).to_contain_text("Your session has ended")
    expect(first.page.locator("body")).not_to_contain_text("10.99")
    assert shop.v1.refunds.list().data == []
    first.sign_in(first.email, first.recovery_codes[1])
    expect(first.heading).to_have_text("$10.99")


def test_a_sensitive_change_goes_on_after_a_new_sign_in(shop, open_tab):
    tab = open_tab(shop)

    def as_if_signed_in_long_ago(route: Route) -> None:
        route.fulfill(status=403, json={"error": {"code": "sign_in_again"}})

    def confirm(code: str) -> None:
        expect(tab.dialog).to_contain_text("Confirm that it is you")
        tab.fill({"Password": PASSWORD, "Code": code}, tab.dialog)
        tab.send()

    tab.open("security")
    tab.page.route("**/api/me/recovery_codes", as_if_signed_in_long_ago, times=1)
    tab.begin("Make new codes", {})
    tab.send()
    confirm(tab.recovery_codes[0])
    code = tab.dialog.get_by_role("listitem").first.inner_text()
    tab.button("Done", tab.dialog).click()

    tab.page.route("**/api/me/totp", as_if_signed_in_long_ago, times=1)
    tab.button("Change password").click()
    confirm(code)
    fields = {"New password": PASSWORD[::-1], "Code from the app": totp(tab.totp_secret())}
    tab.fill(fields, tab.dialog)
    tab.send()
    expect(tab.main).to_contain_text("The password is set")


# Roles

FOR_ALL = (
    "Overview, Charts, Payments, Refunds, Disputes, Reviews, Rules, Customers, Products, "
    "Payment links, Coupons, Balance, Payouts, Subscriptions, Invoices, Tax, Reports, Events"
)
FOR_SUPPORT = FOR_ALL.replace(" Reports,", "")
FOR_DEVELOPERS = (
    FOR_ALL.replace("Reports,", "Reports, Move from Stripe,").replace(
        "Coupons,", "Coupons, Branding,"
    )
    + ", Webhooks, API keys, Apps, Firewall, Requests, Faults, Payment methods, Mail, Privacy"
)
ALL_ACTIONS = {"Refund", "Respond", "Edit", "Pay out", "Export", "Make a test payment"}


@pytest.mark.parametrize(
    ("role", "pages", "actions"),
    [
        ("owner", f"{FOR_DEVELOPERS}, Team, Card export, Audit log", ALL_ACTIONS),
        ("admin", f"{FOR_DEVELOPERS}, Team, Card export, Audit log", ALL_ACTIONS),
        ("developer", FOR_DEVELOPERS, ALL_ACTIONS),
        ("support", f"{FOR_SUPPORT}, Payment methods, Mail", {"Refund", "Respond", "Edit"}),
        ("viewer", f"{FOR_ALL}, Payment methods, Mail", {"Export"}),
    ],
    ids=lambda value: value if isinstance(value, str) and value.islower() else "",
)
def test_a_role_is_offered_what_it_may_do(stocked, open_tab, role, pages, actions):
    shop, objects = stocked
    tab, offered = open_tab(shop, role), set()
    for name in ["payments", "payment", "dispute", "customer", "balance"]:
        tab.open(pages_of(objects)[name])
        offered |= set(tab.main.get_by_role("button").all_inner_texts())
    assert offered & ALL_ACTIONS == actions
    links = tab.page.get_by_role("navigation", name="Main").locator("a")
    expect(links).to_have_text([*pages.split(", "), "Your security"])
    tab.open("team")
    expect(tab.heading).to_have_text("Team" if "Team" in pages else "Access denied")


def test_an_admin_invites_changes_and_removes_but_leaves_owners_alone(shop, open_tab):
    owner, admin, guest = open_tab(shop), open_tab(shop, "admin"), open_tab()
    admin.open("team")
    expect(admin.row(owner.email).get_by_role("button")).to_have_count(0)
    link = admin.act_for_secret("Invite", {"Email": "cy@example.com", "Role": ("Support",)})
    guest.add_authenticator()
    guest.page.goto(link)
    guest.fill({"Your name": "Cy"})
    guest.button("Join").click()
    guest.page.get_by_role("link", name="I have saved them").click()
    expect(guest.page.get_by_role("banner")).to_contain_text("Cy Support")

    row = admin.row("cy@example.com")
    admin.act("Role", {"Role": ("Viewer",)}, row)
    expect(row).to_contain_text("Viewer")
    admin.act("Remove", within=row)
    expect(row).to_have_count(0)
    guest.page.keyboard.type("gp")
    expect(guest.heading).to_have_text("Sign in to Sunny")


# Payments and money


def test_support_captures_refunds_and_cancels_and_the_owner_finds_it(shop, open_tab):
    hold, unwanted = (shop.pay(5000, capture_method="manual") for _ in range(2))
    tab = open_tab(shop, "support")
    tab.open(f"payments/{hold.id}")
    tab.act("Capture", {"Amount in USD": "40"})
    expect(tab.page.locator(".page-title")).to_contain_text("Succeeded")
    tab.begin("Refund", {"Amount in USD": "40.01"})
    tab.send()
    expect(tab.dialog.get_by_role("alert")).to_contain_text("40.01")
    tab.review("refund")
    tab.fill({"Amount in USD": "15,50", "Reason": ("Duplicate",)}, tab.dialog)
    tab.send()
    expect(tab.page.locator(".page-title")).to_contain_text("Partly refunded")
    story = ["Payment started", "$50.00 authorized", "$40.00 captured", "$15.50"]
    expect(tab.page.locator(".timeline li")).to_contain_text(story)
    expect(tab.row("payment_intent.created")).to_have_count(1)
    expect(tab.row("refund.created")).to_have_count(1)
    assert [(it.amount, it.reason) for it in shop.v1.refunds.list()] == [(1550, "duplicate")]

    tab.open(f"payments/{unwanted.id}")
    tab.act("Cancel payment")
    assert shop.v1.payment_intents.retrieve(unwanted.id).status == "canceled"

    owner = open_tab(shop)
    owner.open("audit")
    entries = owner.main.get_by_role("listitem").filter(has_text=tab.email)
    expect(entries).to_contain_text(
        ["payment_intent.cancel", "of $15.50", "Failed", "payment_intent.capture", ".join"]
    )


@pytest.mark.parametrize(
    ("currency", "paid", "title", "typed", "refunded"),
    [
        ("jpy", 5400, "¥5,400", "400", 400),
        ("kwd", 12340, "KWD 12.340", "1.5", 1500),
        ("isk", 90000, "ISK 900", "300", 30000),
    ],
)
def test_a_refund_sent_twice_acts_once_in_the_units_of_its_currency(
    shop, open_tab, currency, paid, title, typed, refunded
):
    def lose_the_answer(route: Route) -> None:
        route.fetch()
        route.abort()

    tab = open_tab(shop)
    tab.open(f"payments/{shop.pay(paid, currency=currency).id}")
    expect(tab.heading).to_have_text(title)
    tab.page.route("**/api/v1/refunds", lose_the_answer, times=1)
    tab.begin("Refund", {f"Amount in {currency.upper()}": typed})
    tab.send()
    expect(tab.dialog).to_contain_text("may still have been made")
    tab.dialog.locator("form").evaluate("form => { form.requestSubmit(); form.requestSubmit() }")
    expect(tab.dialog).to_have_count(0)
    assert [refund.amount for refund in shop.v1.refunds.list()] == [refunded]


@pytest.mark.parametrize(
    ("locale", "currency", "doubtful", "question"),
    [
        ("en-US", "kwd", "1,000", "Does 1,000 mean 1 or 1000?"),
        ("de-DE", "kwd", "1.250", "Does 1.250 mean 1,25 or 1250?"),
        ("fr-FR", "usd", "1,000", "Does 1,000 mean 1 or 1000?"),
        ("ar-EG", "usd", "€5", "Write an amount above zero"),
    ],
)
def test_an_amount_is_read_as_it_is_printed_or_asked_about(
    browser: Browser, shop: Merchant, locale: str, currency: str, doubtful: str, question: str
) -> None:
    payment, field = shop.pay(1_234_560, currency=currency), f"Amount in {currency.upper()}"
    with visitor(browser, viewport=DESK, locale=locale) as page:
        tab = Tab(page, shop.demo)
        tab.adopt(join(shop.demo, shop.id))
        tab.open(f"payments/{payment.id}")
        printed = tab.heading.inner_text()
        tab.begin("Refund", {field: doubtful})
        tab.send()
        expect(tab.dialog.get_by_role("alert")).to_contain_text(question)
        tab.fill({field: printed}, tab.dialog)
        tab.send()
        expect(tab.dialog).to_have_count(0)
        tab.search(printed)
        expect(tab.main.locator(".row-link")).to_have_text([printed])
    assert [refund.amount for refund in shop.v1.refunds.list()] == [payment.amount]


def test_a_search_understands_what_people_type(stocked, open_tab):
    shop, objects = stocked
    tab = open_tab(shop, "viewer")
    tab.open("overview")
    for text, amounts in {
        "128.50": ["$128.50"],
        "4444": ["$42.00"],
        "5400": ["¥5,400"],
        "¥5,400": ["¥5,400"],
        "12.34 kwd": ["KWD 12.340"],
        "ADA@example.com": ["$128.50"],
        "order:1042": ["$128.50"],
        "failed visa": ["$79.00"],
        "uncaptured": ["$310.00"],
        "wool scarf": ["$42.00"],
        'currency:"usd" AND amount>10000': ["$310.00", "$128.50"],
        'a "quote" and a \\': [],
    }.items():
        tab.search(text)
        tab.await_data()
        expect(tab.main.locator(".row-link"), text).to_have_text(amounts)
    expect(tab.main).to_contain_text("No payment matches")

    tab.search(shop.v1.refunds.list().data[0].id)
    expect(tab.page).to_have_url(re.compile(objects.payment))
    tab.search("4242 4242 4242 4242")
    expect(tab.main).to_contain_text("last four digits of a card, not by its number")
    # The port may hold any digits.
    assert "4242" not in tab.page.url.split("/", 3)[3]


def test_every_id_of_a_payment_leads_to_it(shop: Merchant, open_tab: OpenTab) -> None:
    session = new_session(shop.v1, 4200, payment_intent_data={"metadata": {"order": "po_1042"}})
    send_form(session.url)
    id = eventually(lambda: shop.v1.checkout.sessions.retrieve(session.id).payment_intent)
    charge = eventually(lambda: shop.v1.charges.list({"payment_intent": id}).data)[0]
    refund = shop.v1.refunds.create({"payment_intent": id, "amount": 100})
    reference = refund.destination_details.card.reference
    transaction = eventually(lambda: shop.transactions(type="charge"))[0]
    tab = open_tab(shop, "support")
    for text in [id, charge.id, refund.id, session.id, transaction.id]:
        tab.open("refunds")
        tab.search(text)
        expect(tab.heading).to_have_text("$42.00")
    expect(tab.main.get_by_role("table", name="Refunds")).to_contain_text(reference)
    for text in [charge.payment_method, reference, "po_1042"]:
        tab.open("refunds")
        tab.search(text)
        expect(tab.row("$42.00")).to_be_visible()
    tab.search(shop.v1.events.list({"type": "refund.created"}).data[0].id)
    tab.main.get_by_role("link", name=id).click()
    expect(tab.heading).to_have_text("$42.00")
    tab.search(new_session(shop.v1, 900).id)
    expect(tab.main).to_contain_text("has no payment")


def test_a_paid_out_payment_names_its_customer_and_its_payout(
    stocked: tuple[Merchant, Stock], open_tab: OpenTab
) -> None:
    shop, objects = stocked
    tab = open_tab(shop, "support")
    tab.open(f"payments/{objects.payment}")
    expect(tab.main.get_by_role("link", name="Ada Lindqvist")).to_be_visible()
    payout = tab.main.locator(f"a[href$='{objects.payout}']")
    expect(payout).to_be_visible()
    expect(tab.main).not_to_contain_text(re.compile("available", re.IGNORECASE))
    payout.click()
    expect(tab.row("Order 1043")).to_contain_text(re.compile("Paid out|Payout"))


def test_support_reads_names_in_one_request_and_removes_a_card(
    shop: Merchant, open_tab: OpenTab
) -> None:
    for name in ["Ada", "Ben", SCRIPT]:
        customer = shop.v1.customers.create({"name": name, "payment_method": "pm_card_visa"}).id
        shop.pay(500, customer=customer)
    tab, viewer, owner = open_tab(shop, "support"), open_tab(shop, "viewer"), open_tab(shop)
    requests: list[str] = []
    tab.page.on("request", lambda request: requests.append(request.url))
    tab.open("payments")
    expect(tab.main.locator("tbody bdi")).to_have_text([SCRIPT, "Ben", "Ada"])
    assert sum("/customer" in url for url in requests) == 1

    viewer.open(f"customers/{customer}")
    expect(viewer.main.get_by_role("table", name="Stored methods")).to_contain_text("4242")
    expect(viewer.button("Remove")).to_have_count(0)
    tab.open(f"customers/{customer}")
    [card] = shop.v1.customers.payment_methods.list(customer)
    paid = shop.pay(600, customer=customer, payment_method=card.id)
    tab.act("Remove")
    expect(tab.main).to_contain_text("No payment method is saved")
    assert shop.v1.refunds.create({"payment_intent": paid.id}).status != "failed"
    assert not shop.v1.customers.payment_methods.list(customer).data
    owner.open("audit")
    expect(owner.main.get_by_role("listitem").filter(has_text=card.id)).to_contain_text(tab.email)


def test_the_sidebar_fits_a_laptop_with_any_group_open(
    stocked: tuple[Merchant, Stock], open_tab: OpenTab
) -> None:
    tab = open_tab(stocked[0])
    # A screen of 1280 by 720, less the browser's own bars.
    tab.page.set_viewport_size({"width": 1280, "height": 610})
    side = tab.page.get_by_role("banner")
    tab.open("keys")
    expect(side.get_by_role("link", name="API keys")).to_be_visible()
    for group, page in [("Money", "Payouts"), ("Account", "Team"), ("Developers", "Faults")]:
        tab.button(group, side).click()
        expect(side.get_by_role("link", name=page)).to_be_visible()
        assert side.evaluate("side => side.scrollHeight <= side.clientHeight"), group


def test_lists_are_live_turn_pages_and_keep_to_their_mode(shop, open_tab):
    tab = open_tab(shop)
    tab.page.clock.install()
    tab.open("payments")
    for number in range(26):
        shop.pay(1000 + number)
    tab.page.clock.fast_forward(5000)
    links = tab.main.locator(".row-link")
    expect(links).to_have_count(25)
    tab.button("Older").click()
    expect(links).to_have_text(["$10.00"])
    links.click()
    expect(tab.heading).to_have_text("$10.00")
    tab.page.go_back()
    expect(links).to_have_text(["$10.00"])

    tab.page.keyboard.type("go")
    expect(tab.page.locator(".stat-value").first).to_have_text("$263.25")
    expect(tab.main).to_contain_text("26 of 26 attempts")
    tab.page.get_by_role("button", name="Live").click()
    expect(tab.main).to_contain_text("No live payments yet")
    expect(tab.button("Make a test payment")).to_have_count(0)


def test_a_hidden_tab_rests_and_a_failed_poll_keeps_the_data(stocked, open_tab):
    tab = open_tab(stocked[0], "viewer")
    tab.page.clock.install()
    tab.open("refunds")
    show = """hidden => {
        Object.defineProperty(document, "hidden", {value: hidden, configurable: true});
        document.dispatchEvent(new Event("visibilitychange"));
    }"""
    tab.page.evaluate(show, True)
    tab.page.evaluate("() => { const f = fetch; window.n = 0; fetch = (...a) => (n++, f(...a)) }")
    tab.page.clock.run_for(120_000)
    assert tab.page.evaluate("n") == 0

    tab.page.context.set_offline(True)
    tab.page.evaluate(show, False)
    expect(tab.main).to_contain_text("This may be out of date")
    expect(tab.row("$64.25")).to_be_visible()
    tab.page.context.set_offline(False)
    tab.button("Try again").click()
    expect(tab.main).not_to_contain_text("out of date")


def test_a_dispute_is_answered_with_a_file_or_accepted(shop, open_tab):
    fought, conceded = shop.disputed(2000), shop.disputed(3000)
    tab = open_tab(shop, "support")
    tab.open(f"disputes/{fought.id}")
    tab.begin("Respond", {"Product description": "A lamp"})
    receipt = {"name": "receipt.pdf", "mimeType": "application/pdf", "buffer": PDF}
    tab.dialog.get_by_label("File", exact=True).set_input_files(receipt)
    tab.dialog.get_by_label("Only save a draft").check()
    tab.review("respond")
    tab.send()
    expect(tab.main).to_contain_text("A draft")
    with tab.page.expect_download() as download:
        tab.button("Download").click()
    assert Path(download.value.path()).read_bytes() == PDF
    tab.act("Respond", {"Statement": "winning_evidence"})
    eventually(lambda: shop.v1.disputes.retrieve(fought.id).status == "won")
    assert shop.v1.disputes.retrieve(fought.id).evidence.product_description == "A lamp"

    tab.open(f"disputes/{conceded.id}")
    tab.act("Accept dispute")
    expect(tab.page.locator(".page-title")).to_contain_text("Lost")


def test_a_customer_is_added_changed_found_and_deleted(shop, open_tab):
    tab = open_tab(shop, "support")
    tab.open("customers")
    tab.act("Add customer", {"Name": "Ines Duarte", "Email": "ines@example.com"})
    tab.act("Edit", {"Email": "", "Phone": "+351 210 000 000"})
    (customer,) = shop.v1.customers.list().data
    assert (customer.email, customer.phone) == (None, "+351 210 000 000")
    tab.search("duar")
    tab.row("Ines Duarte").click()
    tab.act("Delete")
    expect(tab.main).to_contain_text("This customer was deleted")


def test_links_get_tax_and_invoices(shop: Merchant, open_tab: OpenTab) -> None:
    office = {"country": "DE", "postal_code": "53111", "city": "Bonn", "line1": "Markt 1"}
    shop.v1.tax.settings.update({"head_office": {"address": office}})
    terms = {"currency": "eur", "unit_amount": 900, "product_data": {"name": "Editor"}}
    price, tab = shop.v1.prices.create(terms).id, open_tab(shop, "developer")
    tab.open(f"prices/{price}")
    tab.begin("Make link", {})
    for label in ("Automatic tax", "VAT number", "Create invoices"):
        tab.dialog.get_by_label(label).check()
    tab.send()
    expect(tab.dialog.locator(".secret")).to_be_visible()
    names = ("automatic_tax", "tax_id_collection", "invoice_creation")
    flags = [f"--{it.replace('_', '-')}" for it in names]
    operate(shop.demo, "payment-links", "create", "--price", price, "--key", shop.key, *flags)
    assert [it[name].enabled for it in shop.v1.payment_links.list() for name in names] == [True] * 6


def test_a_product_is_added_priced_linked_and_archived(shop: Merchant, open_tab: OpenTab) -> None:
    tab = open_tab(shop, "developer")
    tab.open("products")
    tab.act("Add product", {"Name": SCRIPT, "Amount": "12", "Currency": "EUR"})
    expect(tab.heading).to_have_text(SCRIPT)
    tab.act("Edit product", {"Name": "Mug", "Pictures": "https://shop.example/mug.png"})
    tab.act("Add price", {"Amount": "9.50", "Lookup key": "sale"})
    tab.begin("Edit", {"Nickname": "Sale"}, tab.row("€9.50"))
    tab.dialog.get_by_label("Make it the default price").check()
    tab.send()
    tab.act("Archive", within=tab.row("€12.00"))
    expect(tab.row("€12.00")).to_contain_text("Archived")
    [mug] = shop.v1.products.list({"expand": ["data.default_price"]}).data
    assert (mug.name, mug.images) == ("Mug", ["https://shop.example/mug.png"])
    assert (mug.default_price.unit_amount, mug.default_price.nickname) == (950, "Sale")

    url = tab.act_for_secret("Make link", {"Quantity": "2"})
    tab.open("payment-links")
    tab.act("Deactivate", within=tab.row("€19.00"))
    assert [(it.url, it.active) for it in shop.v1.payment_links.list()] == [(url, False)]

    tab.open(f"prices/{mug.default_price.id}")
    tab.act("Archive product")
    tab.open("products")
    tab.search("mug")
    expect(tab.main).to_contain_text("No product matches")
    tab.button("Archived").click()
    expect(tab.row("Mug")).to_contain_text("€9.50")


def test_a_payout_by_hand_leaves_the_balance_and_returns_when_canceled(shop, open_tab):
    shop.pay(10030, "bypassPending")
    tab = open_tab(shop)
    tab.open("balance")
    tab.act("Pay out", {"Amount in USD": "60"})
    expect(tab.page.locator(".stat-value")).to_have_text("$40.00")
    tab.row("-$60.00").click()
    tab.act("Cancel payout")
    assert shop.balance() == (0, 10000)


def test_an_export_joins_its_parts_and_keeps_cells_text(shop, open_tab):
    def add(number: int) -> int:
        headers = {"Authorization": f"Bearer {shop.key}"}
        customer = {"name": f"=1+{number}"}
        return shop.demo.send("POST", "/v1/customers", customer, headers=headers).status

    with ThreadPoolExecutor(8) as pool:
        assert set(pool.map(add, range(1001))) == {200}
    tab = open_tab(shop, "viewer")
    tab.open("customers")
    with tab.page.expect_download() as download:
        tab.act("Export")
    text = Path(download.value.path()).read_text(encoding="utf-8")
    rows = list(csv.DictReader(text.removeprefix("\ufeff").splitlines()))
    assert len(rows) == len({row["id"] for row in rows}) == 1001
    assert not any(row["name"].startswith("=") for row in rows)


# Developers


def test_a_developer_makes_a_key_sees_its_requests_and_revokes_it(shop, open_tab):
    tab = open_tab(shop, "developer")
    tab.open("keys")
    key = tab.act_for_secret("Create key", {"Name": "Web shop"})
    client = stripe.StripeClient(key, base_addresses={"api": shop.demo.base}).v1
    with pytest.raises(stripe.InvalidRequestError):
        client.payment_intents.create({"amount": 1, "currency": "usd"})
    tab.open("requests?failed=true")
    expect(tab.row("POST /v1/payment_intents")).to_contain_text("amount_too_small")
    tab.open("keys")
    expect(tab.main).not_to_contain_text(key)
    tab.act("Revoke", within=tab.row("Web shop"))
    with pytest.raises(stripe.AuthenticationError):
        client.balance.retrieve()
    tab.act("Create publishable key", {"Name": "Card field"})
    public = tab.row("Card field").locator("code").inner_text()
    browser = stripe.StripeClient(public, base_addresses={"api": shop.demo.base}).v1
    assert browser.tokens.create({"card": cards.card()}).card.last4 == "4242"
    tab.review("keys-publishable")


def test_a_webhook_meets_a_fault_and_is_resent_rolled_and_disabled(shop, open_tab):
    tab = open_tab(shop, "developer")
    with hook_server() as hooks:
        tab.open("webhooks")
        fields = {"URL": hooks.url, "Events": "payment_intent.succeeded quote.accepted"}
        secret = tab.act_for_secret("Add endpoint", {**fields, "API version": "2025-03-31.basil"})
        tab.open("faults")
        tab.act("Try", within=tab.main.get_by_role("listitem").filter(has_text="webhook-twice"))
        expect(tab.heading).to_have_text("$100.00")
        eventually(lambda: hooks.types(secret) == ["payment_intent.succeeded"] * 2)
        assert hooks.events(secret)[0].api_version == "2025-03-31.basil"

        tab.open("webhooks")
        tab.row(hooks.url).click()
        expect(tab.main).to_contain_text("Never sent: quote.accepted. Sunny has no")
        rolled = tab.act_for_secret("Roll secret", {"The old secret ends": ("At once",)})
        hooks.received.clear()
        tab.button("Resend", tab.row("200").first).click()
        eventually(lambda: "payment_intent.succeeded" in hooks.types(rolled))
        tab.act("Disable")
        assert shop.v1.webhook_endpoints.list().data[0].status == "disabled"


# Bad input


def test_script_stays_text(shop, open_tab):
    operate(shop.demo, "merchants", "update", shop.id, "--name", SCRIPT)
    texts = {"description": SCRIPT, "metadata": {SCRIPT: SCRIPT, "constructor": "x"}}
    customer = shop.v1.customers.create({"name": SCRIPT, **texts})
    payment = shop.pay(1099, customer=customer.id, **texts)
    event = shop.v1.events.list({"type": "customer.created"}).data[0]
    tab = open_tab(shop)
    paths = [f"payments/{payment.id}", f"customers/{customer.id}", f"events/{event.id}"]
    for path in [*paths, "customers", "balance", f"payments?q={SCRIPT}"]:
        tab.open(path)
        expect(tab.main).to_contain_text(SCRIPT)
        expect(tab.page.get_by_role("banner")).to_contain_text(SCRIPT)
        expect(tab.page.locator("img")).to_have_count(0)


def test_a_firewall_rule_counts_in_the_shadow_and_then_refuses(
    shop: Merchant, open_tab: OpenTab
) -> None:
    def status() -> int:
        key = {"Authorization": f"Bearer {shop.key}"}
        return shop.demo.send("GET", "/v1/balance", headers=key).status

    tab = open_tab(shop, "developer")
    tab.open("firewall")
    tab.begin("Add rule", {"Rule": "Block if :colour: = 'red'"})
    tab.send()
    expect(tab.dialog).to_contain_text("Invalid rule")
    example = tab.dialog.locator(".field-hint").inner_text().split("as in: ")[1]
    tab.fill({"Rule": example}, tab.dialog)
    tab.send()
    expect(tab.main).to_contain_text("In the shadow")
    assert status() == 200
    tab.act("Enforce")
    expect(tab.main).to_contain_text("1 match")
    assert status() == 403
    tab.review("firewall")
    tab.act("Remove")
    assert status() == 200


def test_ids_of_another_merchant_and_odd_addresses_find_nothing(stocked, shop, open_tab):
    tab = open_tab(shop)
    for noun in ["payment", "dispute", "customer", "payout", "event", "webhook"]:
        tab.open(pages_of(stocked[1])[noun])
        expect(tab.main).to_contain_text(f"No such {noun}")
    for path in ["payments/..%2F..%2Fmembers", "constructor", "payments/%"]:
        tab.open(path)
        expect(tab.heading).to_have_text("Page not found")


# The design


def test_every_page_is_accessible_in_light_and_dark_and_fits_a_phone(stocked, open_tab):
    shop, objects = stocked
    tab = open_tab(shop)
    for name, path in pages_of(objects).items():
        tab.open(path)
        expect(tab.main.get_by_role("alert"), name).to_have_count(0)
        tab.review(name)
    tab.page.set_viewport_size(PHONE)
    tab.page.get_by_role("button", name="Menu").click()
    tab.page.get_by_role("button", name="Money").click()
    tab.page.get_by_role("link", name="Payouts").click()
    tab.row("Paid").click()
    expect(tab.row("Order 1043")).to_contain_text("$41.70")


def test_the_keyboard_is_enough(stocked, open_tab):
    tab = open_tab(stocked[0])
    tab.open("overview")
    keyboard = tab.page.keyboard
    keyboard.press("Tab")
    expect(tab.page.get_by_role("link", name="Skip to content")).to_be_focused()
    keyboard.press("Enter")
    expect(tab.main).to_be_focused()
    keyboard.type("gr")
    expect(tab.row("$64.25")).to_be_visible()
    keyboard.type("j\n")
    tab.button("Refund").press("Enter")
    expect(tab.dialog.get_by_label("Amount in USD")).to_be_focused()
    keyboard.press("Escape")
    expect(tab.button("Refund")).to_be_focused()
    keyboard.type("?")
    expect(tab.dialog).to_contain_text("Audit log")


def test_the_first_view_is_small_and_asks_no_third_party(stocked, open_tab):
    tab = open_tab(stocked[0])
    tab.open("overview")
    entries = tab.page.evaluate("performance.getEntries().map(entry => entry.toJSON())")
    sizes = [(it["name"], it["transferSize"]) for it in entries if "transferSize" in it]
    assert all(name.startswith(tab.base) and size > 0 for name, size in sizes), sizes
    total = sum(size for _, size in sizes)
    print(f"first view: {total} bytes")
    assert 0 < total < 200_000
