"""Devices at the gateway: each number is charged once, and everything else has a name."""

import json
import shutil
import time

import pytest
from playwright.sync_api import Browser, expect
from support import wire
from support.amounts import next_amount
from support.browser import visitor
from support.console import join
from support.console_pages import Tab
from support.demo import Demo, run
from support.device import CARD, Device, encoded
from support.journal import AcquirerJournal
from support.money import Merchant, breaks, operate
from support.paths import ROOT
from support.processor_books import cluster_at
from support.processors import ACCOUNTS, running_processor
from support.restores import adopt_line, lost_after, opened
from support.retention import age, keep, stop_files
from support.site import Site, SiteCluster, must
from support.waiting import eventually


@pytest.fixture
def shop(own_demo: Demo) -> Merchant:
    return Merchant(own_demo)


@pytest.fixture
def device(shop: Merchant) -> Device:
    return Device(shop.demo.base, shop.key).allow()


def charge_counts(journal: AcquirerJournal, *amounts: int) -> list[int]:
    """Without the attempts that a new leader has reversed."""
    return [sum(row["state"] == "captured" for row in journal.movements(it)) for it in amounts]


def test_typed_and_stored_cards_are_charged_once(shop: Merchant, device: Device) -> None:
    customer = shop.v1.customers.create({"payment_method": "pm_card_mastercard"}).id
    stored = shop.v1.customers.payment_methods.list(customer).data[0].id
    amounts = [next_amount() for _ in range(3)]
    sales = [
        device.sale(amounts[0], CARD | {"description": "Tea & ☕", "metadata[n]": "7"}, hours=-2),
        device.sale(amounts[1], {"payment_method": stored, "customer": customer}, hours=5),
        device.sale(amounts[2], CARD | {"card[number]": "4000000000000002"}),
    ]
    results = device.results(*sales)
    typed, kept, declined = map(device.payment, results)
    assert (typed["description"], typed["metadata"]) == ("Tea & ☕", {"n": "7"})
    assert (typed["offline"]["device"], typed["offline"]["number"]) == (device.id, 1)
    assert typed["offline"]["stored_at"] <= time.time() - 7200
    assert kept["offline"]["stored_at"] <= kept["created"] and kept["customer"] == customer
    assert [it["id"] for it in device.events("payment_intent.payment_failed")] == [declined["id"]]
    assert len(device.events("payment_intent.succeeded")) == 2

    # With other signatures, and without a hint at the decline.
    assert device.results(*sales, sales[0]) == [*results, results[0]]
    assert charge_counts(shop.demo.journal, *amounts) == [1, 1, 0]
    assert len(shop.v1.payment_intents.list().data) == 3


def test_a_card_number_that_a_till_has_missed_is_masked(device: Device) -> None:
    sale = device.sale(next_amount(), CARD | {"description": "Tea, 5555\t5555\t5555\t4444"})
    assert device.payment(device.results(sale)[0])["description"] == "Tea, (hidden)"


def test_a_refusal_has_a_name_and_an_event_and_is_final(shop: Merchant, device: Device) -> None:
    device.allow(amount=1000, total=1500, age=3600)
    foreign = shop.demo.client.v1.payment_methods.create(
        {"type": "card", "card": {"number": "4242424242424242", "exp_month": 1, "exp_year": 2050}}
    )
    sell = device.sale
    cases = [
        ("accepted", sell(1000)),
        ("sum_limit_exceeded", sell(501)),
        ("amount_limit_exceeded", sell(1001)),
        ("amount_invalid", sell(1)),
        ("offline_disabled", sell(100, currency="eur")),
        ("too_old", sell(100, hours=-1.1)),
        ("clock_wrong", sell(100, hours=25)),
        ("clock_wrong", sell(100, hours=-400_000)),
        ("verification_code_stored", sell(100, CARD | {"card[cvc]": "123"})),
        ("card_number_invalid", sell(100, CARD | {"card[number]": "4242424242424241"})),
        ("card_expiry_invalid", sell(100, CARD | {"card[exp_year]": 2020})),
        ("card_not_accepted", sell(100, CARD | {"card[number]": "4539578763621486"})),
        ("payment_method_unavailable", sell(100, {"payment_method": foreign.id})),
        ("form_invalid", sell(100, CARD | {"amount": 99})),
        ("form_invalid", sell(100, CARD | {"description": CARD["card[number]"]})),
        ("form_invalid", sell(100, b"\xff%")),
        ("seal_broken", sell(100)[:-8] + bytes(8)),
        ("accepted", sell(500)),
        ("accepted", sell(1000, queue_start=device.number + 1)),
    ]
    codes, sales = [code for code, _ in cases], [sale for _, sale in cases]
    assert device.codes(*sales) == codes
    assert device.allow().codes(*sales) == codes
    assert [it["code"] for it in device.events("device.sale.refused")] == codes[1:-2]
    assert len(shop.v1.payment_intents.list().data) == 3
    assert shop.demo.metric("sunny_device_sales_total", outcome="too_old") == 1
    manual = (ROOT / "docs/reference/api/devices.md").read_text()
    assert [code for code in codes if f"`{code}`" not in manual] == []


def test_a_long_queue_of_small_sales_is_not_taken_for_card_testing(device: Device) -> None:
    numbers = ["4242424242424242", "5555555555554444", "4000056655665556", "4000000000000002"]
    sales = [device.sale(150, CARD | {"card[number]": it}) for it in numbers * 50]
    for start in range(0, 200, 50):
        assert device.codes(*sales[start : start + 50]) == ["accepted"] * 50
    eventually(lambda: device.api("GET", "/v1/offline_settings")["waiting"]["count"] == 0, 60)
    assert device.api("GET", "/v1/balance")["pending"][0]["amount"] == 150 * (150 - 30)


def test_a_queue_outlasts_a_rotation(shop: Merchant, device: Device) -> None:
    sale = device.sale()
    run("vault", "rotate", "--timeout", 0, "--dir", shop.demo.folder)
    eventually(lambda: device.upload([])["intake_key"]["id"] != device.intake_key["id"], 60)
    assert device.payment(*device.results(sale))["status"] == "succeeded"


def test_a_gap_is_reported_until_its_sales_come(device: Device) -> None:
    first, second, third, fourth = (device.sale() for _ in range(4))
    assert device.upload([first, fourth])["device"]["gaps"] == [{"first": 2, "last": 3}]
    assert device.upload([third])["device"]["gaps"] == [{"first": 2, "last": 2}]
    assert device.codes(second) == ["accepted"]
    assert (device.shown()["gaps"], device.shown()["missing_count"]) == ([], 0)
    assert [it["missing_count"] for it in device.events("device.gap_detected")] == [2]


@pytest.mark.long
def test_a_clone_is_a_break_and_is_revoked_in_the_console(
    shop: Merchant, device: Device, browser: Browser
) -> None:
    demo = shop.demo
    own, cloned = device.sale(number=3), device.sale(777, number=3)
    assert device.codes(own, cloned, cloned, own, device.sale(1)) == [
        *("accepted", "number_reused", "number_reused", "accepted", "amount_invalid")
    ]
    (told,) = device.events("device.sale.conflicted")
    assert [it["amount"] for it in told["conflicts"]] == [777]
    assert shop.id in json.dumps([it for it in breaks(demo) if it["id"] == device.id])
    eventually(lambda: demo.metric("sunny_settlement_breaks") == 1)

    with visitor(browser) as page:
        tab = Tab(page, demo)
        tab.adopt(join(demo, shop.id))
        tab.open("devices/sales")
        expect(tab.row("Payment")).to_contain_text("Reused for $7.77")
        tab.review("device-sales")
        tab.open("devices")
        expect(tab.row("Stall")).to_contain_text("2 missingMay be cloned")
        tab.review("devices")
        tab.act("Revoke")
        expect(tab.row("Stall")).to_contain_text("Revoked")
    late = [device.sale(), device.sale(number=1)]
    assert device.codes(own, *late) == ["accepted", "device_revoked", "device_revoked"]
    assert len(shop.v1.payment_intents.list().data) == 1
    operate(demo, "settlement", "resolve", device.id, "--note", "revoked")
    assert breaks(demo) == []


def test_an_upload_needs_the_devices_own_signatures(shop: Merchant, device: Device) -> None:
    other, sale = Device(device.base, shop.key), device.sale()
    unread = ["", "?", sale[:40], sale + b"x", other.sale(), device.sale(number=0)]
    unread += [device.sale(number=2**53), device.sale(number=1, currency="xxx")]
    assert device.codes(*unread) == ["sale_malformed"] * 8
    assert device.codes(encoded(sale + other.signature(sale))) == ["signature_invalid"]
    device.intake_key["id"] = encoded(bytes(8))
    assert device.codes(device.sale()) == ["intake_key_unknown"]
    assert device.send([sale] * 51).json["error"]["code"] == "batch_too_large"
    for path in [device.path, other.path.replace("/test/", "/live/"), "/devices/x"]:
        other.path = path
        answer = other.send([sale])
        assert (answer.status, answer.json["error"]["code"]) == (401, "device_unknown")
        assert answer.headers["access-control-allow-origin"] == "*"
    assert device.shown()["last_number"] == 0

    operate(shop.demo, "merchants", "close", shop.id)
    assert device.send([sale]).json["error"]["code"] == "account_closed"


def test_the_command_line_registers_lists_and_revokes(shop: Merchant, device: Device) -> None:
    at = ["--key", shop.key, "--api", device.base.removeprefix("http://")]
    made = must("devices", "register", device.public_key, "--label", "Van", *at)
    for _ in range(2):
        must("devices", "revoke", made["id"], *at)
    listed = must("devices", "list", *at)["devices"]
    assert {it["label"]: it["status"] for it in listed} == {"Van": "revoked", "Stall": "active"}
    assert len(device.events("device.revoked")) == 1
    answer = shop.demo.post("/v1/devices", {"public_key": encoded(b"\x04" + bytes(64))})
    assert answer.error["param"] == "public_key"
    assert wire.send(device.base, "POST", device.path, {}).status == 400


@pytest.mark.long
def test_a_restore_keeps_an_uploaded_sale_that_was_never_sent(site: Site) -> None:
    original = SiteCluster(site).start()
    device = Device(original.base, original.key).allow()
    backup = original.back_up()
    device.payment(*device.results(device.sale()))
    stop_files(site)
    assert device.codes(device.sale(450)) == ["accepted"]
    original.back_up()
    original.kill(*original.names)
    copy = SiteCluster(site, like=original).restore("--backup", backup)
    assert eventually(lambda: must(*copy.reconcile, "--adopt"))["dropped"] == []
    assert copy.payments()[450].status == "processing"


def charge_and_die(cluster: SiteCluster, device: Device, sale: bytes) -> None:
    """The sale's entries never reach the archive."""
    site = cluster.site
    cluster.kill(*cluster.names)
    kept = shutil.copytree(site.backups, site.folder / "kept")
    cluster.start()
    assert device.payment(*device.results(sale))["status"] == "succeeded"
    cluster.kill(*cluster.names)
    shutil.rmtree(site.backups)
    shutil.move(kept, site.backups)


@pytest.mark.long
def test_a_sale_that_a_processor_may_have_charged_waits_for_an_operator(site: Site) -> None:
    with running_processor("stripe", site.folder / "stripe") as processor:
        original = cluster_at(site, processor)
        device = Device(original.base, original.key).allow()
        # The adopted charge has zeros for its unknown digits, which must not count as this card's.
        zeros = CARD | {"card[number]": "4000001240000000"}
        sales = [device.sale(450), device.sale(450, zeros), device.sale(700)]
        backup = original.back_up()
        charge_and_die(original, device, sales[0])
        processor.control("settle")
        copy = SiteCluster(site, like=original).restore("--backup", backup)
        assert eventually(lambda: must("reconcile", *copy.asked, "--adopt"))["payments"] == 1
        device.base = copy.base
        sales.append(device.sale(450, hours=0.1))
        charged, alike, *others = device.results(*sales)

        assert charged["code"] == "duplicate_of_adopted_payment"
        assert [device.payment(it)["amount_received"] for it in others] == [700, 450]

        def breaks() -> dict[str, str]:
            return {it["kind"]: it["id"] for it in must("settlement", "breaks", *copy.asked)}

        # Only its amount is known of the adopted charge, so the new sale of 450 is named too.
        eventually(lambda: sorted(breaks()) == ["double", "unproven"])
        held = breaks()["unproven"]
        assert held == f"{alike['payment_intent']}:restored"
        must("settlement", "resend", held, "--note", "it is another sale", *copy.asked)
        assert device.payment(alike)["status"] == "succeeded"
        assert len({line.payment for line in processor.lines(450)}) == 3

        # An advance of the test clock does not date a waiting sale before the opening.
        must("links", "drain", "stripe", *copy.asked)
        [waiting] = device.results(device.sale(450))
        must("clock", "advance", "2h", *copy.asked)
        must("links", "undrain", "stripe", *copy.asked)
        assert device.payment(waiting)["status"] == "succeeded"


@pytest.mark.long
def test_zeros_beside_a_hosts_sale_without_digits_wait_for_an_operator(site: Site) -> None:
    original = SiteCluster(site).start()
    device = Device(original.base, original.key).allow()
    zeros = CARD | {"card[number]": "4000001240000000"}
    sales = [device.sale(450, zeros), device.sale(450, zeros)]
    copy = lost_after(original, lambda: device.payment(*device.results(sales[0])))
    opened(copy)
    copy.await_all_ready()
    must("clock", "advance", "2d", *copy.asked)
    adopt_line(copy, 450)

    device.base = copy.base
    lost, other = results = device.results(*sales)
    assert [it["status"] for it in results] == ["accepted"] * 2
    held = [f"{it['payment_intent']}:restored" for it in results]
    eventually(lambda: set(held) <= {it["id"] for it in must("settlement", "breaks", *copy.asked)})
    for action, name in zip(("fail", "resend"), held, strict=True):
        must("settlement", action, name, "--note", "by the till's receipts", *copy.asked)
    assert [device.payment(it)["status"] for it in (lost, other)] == ["canceled", "succeeded"]
    assert charge_counts(site.journal, 450) == [2]


@pytest.mark.long
def test_a_sale_whose_lost_hold_has_ended_needs_no_operator(site: Site) -> None:
    """The copy is recovered from an old disk, without any archive."""
    with running_processor("stripe", site.folder / "stripe") as processor:
        original = cluster_at(site, processor, {"backup": None})
        device = Device(original.base, original.key).allow()
        sale, account = device.sale(450), ACCOUNTS["stripe"]
        original.kill(*original.names)
        disk = shutil.copytree(original.shop / "eu-1/data", site.folder / "disk")
        original.start()
        # No route takes the notifications, so Stripe repeats them until the copy does.
        processor.set_accounts([account | {"notice_urls": [f"{original.base}/notices/none"]}])
        processor.control("dark advice")
        device.results(sale)
        eventually(lambda: processor.lines(450))
        original.kill(*original.names)

        copy = SiteCluster(site, like=original)
        must("cluster", "recover", "--from", disk, "--accept-loss", *copy.files)
        opened(copy.start(until="restored, and closed"))
        copy.await_all_ready()
        processor.set_accounts([account | {"notice_urls": [f"{copy.base}/notices/stripe"]}])
        eventually(lambda: 450 in copy.payments(), within=60)
        processor.control("reset\ncancel")
        eventually(lambda: copy.payments()[450].status == "canceled")

        device.base = copy.base
        [result] = device.results(sale)
        assert device.payment(result)["status"] == "succeeded"
        assert [it.kind for it in processor.lines(450)].count("capture") == 1
        assert must("settlement", "breaks", *copy.asked) == []


@pytest.mark.long
def test_a_number_outlives_a_restore_and_its_payment(site: Site) -> None:
    original = SiteCluster(site).start()
    device = Device(original.base, original.key).allow()
    amounts = [next_amount() for _ in range(4)]
    saved, archived, lost, queued = sales = [device.sale(amount) for amount in amounts]
    device.payment(*device.results(saved))
    backup = original.back_up()
    named = device.payment(*device.results(archived))["id"]
    original.back_up()
    charge_and_die(original, device, lost)

    copy = SiteCluster(site, like=original).restore("--backup", backup)
    eventually(copy.adopt)
    device.base = copy.base
    assert device.codes(*sales) == ["accepted"] * 2 + ["duplicate_of_adopted_payment", "accepted"]
    assert copy.v1.payment_intents.retrieve(named).amount_received == amounts[1]
    device.payment(*device.results(queued))

    must("clock", "advance", "3d", *copy.asked)
    eventually(lambda: [it.status for it in copy.v1.payouts.list()] == ["paid"], within=60)
    stop_files(site)
    age(*copy.asked)
    keep(copy, "payments", 540)
    assert device.codes(*sales) == ["number_closed"] * 4
    assert copy.payments() == {}
    assert charge_counts(site.journal, *amounts) == [1] * 4
