"""Receipts, and the logo on them and on the payment page."""

import json
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import stripe
from playwright.sync_api import Browser, Locator, expect
from support import checkout, wire
from support.browser import inspect, visitor
from support.cluster import Cluster
from support.console import await_console, join
from support.console_pages import PHONE, Tab
from support.demo import address
from support.hooks import hook_server
from support.logos import logo_path, png, set_logo, upload
from support.money import PDF, Merchant, advance, operate
from support.site import Site, SiteCluster, must
from support.waiting import eventually

SCRIPT = "<img src=x onerror=alert(1)>"
LANGUAGES = ["ar", "de", "en", "es", "fr", "he", "it", "ja", "nl", "pl", "pt", "zh"]


@pytest.fixture(scope="module")
def cluster(module_path: Path) -> Iterator[Cluster]:
    cluster = Cluster(module_path / "cluster")
    try:
        await_console(cluster.start())
        yield cluster
    finally:
        cluster.stop()


@pytest.fixture
def shop(cluster: Cluster) -> Merchant:
    return Merchant(cluster)


def at_every_node(cluster: Cluster, url: str) -> wire.Answer:
    answers = [checkout.fetch(url, base=address(node["http"])) for node in cluster.nodes]
    assert len({(answer.status, answer.body) for answer in answers}) == 1
    return answers[0]


def receipt_of(shop: Merchant, payment: stripe.PaymentIntent) -> str:
    return shop.v1.charges.retrieve(payment.latest_charge).receipt_url


def sums(url: str) -> list[tuple[str, str]]:
    section = checkout.fetch(url).body.decode().split('id="sums"')[1]
    return re.findall(r"<dt>([^<]*?) ?<.*?<dd><bdi>(.*?)</bdi>", section)


def width_of(image: Locator) -> int:
    return image.evaluate("async (image) => (await image.decode(), image.naturalWidth)")


def test_a_receipt_has_one_address_in_answers_replays_and_events(cluster: Cluster, shop: Merchant):
    sale = {"amount": 1099, "currency": "usd", "source": "tok_visa", "description": SCRIPT}
    with hook_server() as hooks:
        shop.v1.webhook_endpoints.create({"url": hooks.url, "enabled_events": ["charge.succeeded"]})
        charge = shop.v1.charges.create(sale, {"idempotency_key": "once"})
        delivered = json.loads(eventually(lambda: hooks.received)[0][1])
    url, other = charge.receipt_url, shop.at(1)
    assert url.startswith(cluster.base)
    assert other.charges.create(sale, {"idempotency_key": "once"}).receipt_url == url
    assert other.charges.retrieve(charge.id).receipt_url == url
    assert delivered["data"]["object"]["receipt_url"] == url

    answer = at_every_node(cluster, url)
    page = answer.body.decode()
    assert (answer.headers["cache-control"], answer.status) == ("no-store", 200)
    assert all(text in page for text in ("Shop", "$10.99", "Visa •••• 4242", "&lt;img src=x"))
    secret = shop.v1.payment_intents.retrieve(charge.payment_intent).client_secret
    assert secret.split("_")[-1] not in url + page


def test_a_wrong_address_shows_nothing(shop: Merchant):
    url, other = (receipt_of(shop, shop.pay(amount)) for amount in (1100, 1200))
    start, token = url.rsplit("/", 1)
    for wrong in [
        f"{start}/{other.rsplit('/', 1)[1]}",
        f"{start}/{token[:-1]}",
        f"{start}/",
        f"{start[:-1]}z/{token}",
        url.replace("/test/", "/live/"),
        url.replace(shop.id, Merchant(shop.demo).id),
    ]:
        assert checkout.fetch(wrong).status == 404, wrong
    with pytest.raises(stripe.CardError) as decline:
        shop.pay(1300, "chargeDeclined")
    assert shop.v1.charges.retrieve(decline.value.error.charge).receipt_url is None


def test_a_receipt_follows_captures_refunds_and_cancellations(shop: Merchant):
    kept, dropped = (shop.pay(5000, capture_method="manual") for _ in range(2))
    url = receipt_of(shop, kept)
    assert sums(url) == [("Reserved, not charged yet", "$50.00")]
    shop.v1.payment_intents.capture(kept.id, {"amount_to_capture": 4000})
    assert sums(url) == [("Amount paid", "$40.00")]
    for amount in (500, 250):
        shop.v1.refunds.create({"payment_intent": kept.id, "amount": amount})
    refunds = [("Refund", "$5.00"), ("Refund", "$2.50")]
    assert sums(url) == [("Amount paid", "$40.00"), *refunds, ("Total after refunds", "$32.50")]
    shop.v1.payment_intents.cancel(dropped.id)
    assert sums(receipt_of(shop, dropped)) == [("Canceled, not charged", "$0.00")]


def test_a_receipt_shows_nothing_of_an_erased_person(shop: Merchant):
    session = shop.v1.checkout.sessions.create(
        {
            "mode": "payment",
            "line_items": [checkout.line(1400, name="A portrait of Erasmus")],
            "payment_intent_data": {"description": "For Erasmus"},
        }
    )
    checkout.send_form(session.url)
    url = shop.v1.charges.list().data[0].receipt_url
    assert b"A portrait of Erasmus" in checkout.fetch(url).body
    operate(shop.demo, "vault", "erase", session.id)
    page = checkout.fetch(url).body.decode()
    assert "$14.00" in page
    assert "Erasmus" not in page
    assert "••••" not in page


@pytest.mark.long
def test_a_customer_goes_from_the_payment_page_to_a_receipt(browser: Browser, shop: Merchant):
    lines = [checkout.line(1250, "eur", quantity=2), checkout.line(300, "eur", name=SCRIPT)]
    session = shop.v1.checkout.sessions.create({"mode": "payment", "line_items": lines})
    options: dict[str, Any] = {"locale": "de-DE", "timezone_id": "Europe/Berlin", "viewport": PHONE}
    with visitor(browser, **options) as page:
        photo = page.screenshot(type="jpeg", clip={"x": 0, "y": 0, "width": 200, "height": 128})
        set_logo(shop.v1, upload(shop.v1, photo).id)
        checkout.pay(page, session.url)
        assert width_of(page.locator(".logo")) == 200
        inspect(page, "checkout-logo")
        charge = shop.v1.charges.list().data[0]
        shop.v1.refunds.create({"charge": charge.id, "amount": 300})
        page.get_by_role("link", name="Beleg ansehen").click()
        expect(page).to_have_url(charge.receipt_url)
        expect(page.locator("#goods dt")).to_have_text(["2 × Green tea", SCRIPT])
        expect(page.locator("#sums dd")).to_have_text(["28,00 €", "3,00 €", "25,00 €"])
        expect(page.locator("#facts time")).to_contain_text(re.compile("MES?Z"))
        assert width_of(page.locator(".logo")) == 200
        inspect(page, "receipt")

        page.emulate_media(color_scheme="dark")
        page.goto(f"{charge.receipt_url}?locale=ar")
        inspect(page, "receipt-arabic")
        assert page.evaluate("document.documentElement.scrollWidth") <= PHONE["width"]
        expect(page.locator("#print")).to_be_visible()
        page.emulate_media(media="print")
        expect(page.locator("#print")).to_be_hidden()
        expect(page.locator("h1")).to_have_css("color", "rgb(0, 0, 0)")

    pages = [checkout.fetch(charge.receipt_url, accept_language=it).body for it in LANGUAGES]
    assert len({tuple(re.findall(rb"<dt>(\D*?)<", page)) for page in pages}) == len(LANGUAGES)


def test_a_logo_is_served_by_every_node_and_stays_while_in_use(cluster: Cluster, shop: Merchant):
    v1, image = shop.v1, png(400, 400)
    old, new = upload(v1, png(128, 128)), upload(v1, image)
    evidence = upload(v1, PDF, "dispute_evidence")
    assert [it.id for it in v1.files.list({"purpose": "business_logo"})] == [new.id, old.id]
    assert [it.id for it in v1.files.list({"purpose": "dispute_evidence"})] == [evidence.id]
    assert at_every_node(cluster, logo_path(shop.id, new.id)).status == 404

    assert set_logo(v1, old.id, idempotency_key="first").settings.branding.logo == old.id
    set_logo(v1, new.id)
    assert set_logo(v1, old.id, idempotency_key="first").settings.branding.logo == old.id
    assert shop.at(2).accounts.retrieve_current().settings.branding.logo == new.id
    for path in (logo_path(shop.id, old.id), logo_path(shop.id, new.id, "live")):
        assert at_every_node(cluster, path).status == 404

    advance(cluster, 31)
    eventually(lambda: [it.id for it in v1.files.list()] == [new.id])
    answer = at_every_node(cluster, logo_path(shop.id, new.id))
    assert (answer.body, answer.headers["content-type"]) == (image, "image/png")
    assert answer.headers["x-content-type-options"] == "nosniff"
    assert "set-cookie" not in answer.headers
    assert set_logo(v1, "").settings.branding.logo is None
    assert at_every_node(cluster, logo_path(shop.id, new.id)).status == 404


def test_only_a_small_image_of_the_merchant_becomes_its_logo(shop: Merchant):
    v1, other = shop.v1, Merchant(shop.demo)
    for content, message in [
        (b'<svg xmlns="http://www.w3.org/2000/svg"/>', "JPEG or PNG"),
        (b"\x89PNG<html>", "JPEG or PNG"),
        (b"\xff\xd8\xff<html>", "JPEG or PNG"),
        (PDF, "JPEG or PNG"),
        (b"", "JPEG or PNG"),
        (png(420, 420), "512 KB"),
        (png(4097, 1), "4096 pixels"),
        (png(0, 1), "4096 pixels"),
    ]:
        with pytest.raises(stripe.InvalidRequestError, match=message):
            upload(v1, content)
    evidence, foreign = upload(v1, png(9, 9), "dispute_evidence"), upload(other.v1, png(9, 9))
    for file in (evidence.id, foreign.id, "https://shop.example/logo.png"):
        with pytest.raises(stripe.InvalidRequestError, match="purpose business_logo"):
            set_logo(v1, file)
    with pytest.raises(stripe.InvalidRequestError, match="No such account"):
        v1.accounts.update(other.id, {"settings": {"branding": {"logo": foreign.id}}})
    with pytest.raises(stripe.InvalidRequestError, match=r"settings\[payouts\]"):
        v1.accounts.update(shop.id, {"settings": {"payouts": {"schedule": {"interval": "manual"}}}})
    # As evidence, it would be removed with its dispute.
    with pytest.raises(stripe.InvalidRequestError, match="names a file"):
        other.v1.disputes.update(other.disputed(1500).id, {"evidence": {"receipt": foreign.id}})


@pytest.mark.long
def test_the_console_leads_to_a_receipt_and_changes_the_logo(browser: Browser, shop: Merchant):
    with visitor(browser) as page:
        tab = Tab(page, shop.demo)
        tab.adopt(join(shop.demo, shop.id))
        tab.open(f"payments/{shop.pay(1600).id}")
        with page.expect_popup() as receipt:
            tab.main.get_by_role("link", name="View receipt").click()
        expect(receipt.value.locator("#sums")).to_contain_text("$16.00")

        tab.open("branding")
        tab.button("Upload logo").click()

        def send(content: bytes) -> None:
            file = {"name": "logo.png", "mimeType": "image/png", "buffer": content}
            tab.dialog.get_by_label("Image").set_input_files(file)
            tab.send()

        send(PDF)
        expect(tab.dialog.get_by_role("alert")).to_contain_text("JPEG or PNG")
        send(png(300, 128))
        assert width_of(tab.main.get_by_alt_text("Your logo")) == 300
        inspect(page, "console-branding-logo")
        tab.act("Remove logo")
        expect(tab.main).to_contain_text("No logo yet")


@pytest.mark.long
def test_a_backup_has_the_logo_and_the_receipts(site: Site):
    original, image = SiteCluster(site).start(), png(200, 128)
    bases = dict.fromkeys(("api", "files"), original.base)
    v1 = stripe.StripeClient(original.key, base_addresses=bases).v1
    logo = upload(v1, image)
    account = set_logo(v1, logo.id)
    url = v1.charges.retrieve(original.pay(701).latest_charge).receipt_url
    backup = original.back_up()
    set_logo(v1, "")
    original.processes["eu-1"].terminate()
    assert original.processes["eu-1"].wait(30) == 0

    copy = SiteCluster(site, like=original)
    [restored] = must("backup", "restore", "--backup", backup, *copy.files)
    assert restored["dropped"] == [f"{account.id}, test mode: changes of the logo"]
    copy.start(until="restored, and closed")
    base, path = copy.base, logo_path(account.id, logo.id)
    assert path in checkout.fetch(url, base=base).body.decode()
    assert checkout.fetch(path, base=base).body == image
