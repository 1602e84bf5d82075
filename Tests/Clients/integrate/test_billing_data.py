"""Billing in reports, exports, erasures, the lake, retention, restores and `sunny trigger`."""

import re
from typing import Any

import pytest
from support.billing import DAY, END, Office
from support.demo import Demo, run
from support.lake import export, present
from support.money import operate
from support.privacy import Privacy
from support.reports import ACTIVITY, BALANCE, report
from support.retention import RETENTION, age, swept
from support.site import Site, SiteCluster, must, refused
from support.waiting import eventually

INVOICES = "invoices.itemized.1"


@pytest.fixture(scope="module")
def office(demo: Demo) -> Office:
    return Office(demo)


def payer(office: Office, card: str = "visa", **facts: Any) -> str:
    """A customer in the cluster's own time."""
    token = f"pm_card_{card}"
    facts.setdefault("invoice_settings", {})["default_payment_method"] = token
    return office("POST customers", payment_method=token, **facts)["id"]


def test_a_report_has_the_finalized_invoices_and_others_name_them(demo: Demo) -> None:
    office = Office(demo)
    shop, customer = office.merchant, payer(office, name="=Ada")
    subscription = office.subscribe(customer, expand=["latest_invoice"])
    office.draft(700, customer=customer)
    voided = office.draft(500, customer=customer, metadata={"order": "7"})
    office.act(voided, "finalize")
    voided, paid = office.act(voided, "void"), subscription["latest_invoice"]
    end = shop.v1.reporting.report_types.retrieve(BALANCE).data_available_end + 1

    rows = report(shop, INVOICES, interval_end=end)
    shown = [[it[name] for name in ("invoice_number", "status", "total")] for it in rows]
    assert shown == [[paid["number"], "paid", "10.00"], [voided["number"], "void", "5.00"]]
    columns = ["customer_name", "invoice_metadata[order]"]
    rows = report(shop, INVOICES, interval_end=end, columns=columns)
    assert [list(it.values()) for it in rows] == [["'=Ada", ""], ["'=Ada", "7"]]
    [row] = report(shop, ACTIVITY, columns=["invoice_id", "invoice_number", "subscription_id"])
    assert list(row.values()) == [paid["id"], paid["number"], subscription["id"]]

    Privacy(shop).erase(customers=customer)
    runs = shop.v1.reporting.report_runs.list().data
    assert [it.result is None for it in runs] == [False, True, False]


def test_an_erasure_ends_billing_and_leaves_the_amounts(office: Office) -> None:
    demo, privacy = office.merchant.demo, Privacy(office.merchant)
    footer = {"footer": "Erasmus_footer"}
    customer = payer(office, name="Erasmus_name", invoice_settings=footer)
    subscription = office.subscribe(customer, description="Erasmus_subscription")["id"]
    office(f"POST customers/{customer}/tax_ids", type="eu_vat", value="Erasmus_vat")
    owed = office.act(office.draft(900, customer=customer), "finalize")
    draft = office.draft(customer=customer, auto_advance=True, description="Erasmus_draft")
    lines = [{"amount": 100, "description": f"Erasmus_line{it}"} for it in range(11)]
    assert office.act(draft, "add_lines", lines=lines)["next_payment_attempt"]
    owing = {"amount": 100, "currency": "usd"}
    office("POST invoiceitems", customer=customer, **owing, description="Erasmus_item")
    at = f"customers/{customer}/balance_transactions"
    office(f"POST {at}", **owing, description="Erasmus_balance")

    objects = privacy.objects_of(privacy.create("exports", customers=customer))
    own = str([it for it in objects if it["object"] != "event"])
    places = ["name", "footer", "subscription", "draft", "line0", "line10", "item", "balance"]
    places.append("vat")
    assert [it for it in places if f"Erasmus_{it}" not in own] == []

    hold = ["compliance", "holds", "place", customer, "--matter", "case-18"]
    operate(demo, *hold)
    assert "legal hold" in refused(64, "vault", "erase", customer, "--dir", demo.folder)
    assert office(f"GET subscriptions/{subscription}")["status"] == "active"
    operate(demo, *hold[:2], "release", *hold[3:])

    privacy.erase(customers=customer)
    assert office(f"GET subscriptions/{subscription}")["status"] == "canceled"
    lists = ["events", "invoices", "invoiceitems", "subscriptions", "payment_intents", at]
    for name in lists:
        everything = {"status": "all"} if name == "subscriptions" else {}
        assert "Erasmus" not in str(office(f"GET {name}", limit=100, **everything)), name
    invoices = office("GET invoices", customer=customer)["data"]
    assert [(it["status"], it["total"], it["next_payment_attempt"]) for it in invoices] == [
        ("draft", 1100, None),
        ("open", 900, None),
        ("paid", 1000, None),
    ]
    assert office.refusal(f"POST invoices/{owed['id']}/pay")[0] == 400
    assert office.act(owed, "void")["number"] == owed["number"]


def test_billings_texts_take_no_card_number(office: Office) -> None:
    customer, number = payer(office), "4242 4242 4242 4242"
    draft, owing = office.draft(100, customer=customer), {"amount": 100, "currency": "usd"}
    for route, form in {
        f"customers/{customer}": {"invoice_settings": {"footer": number}},
        f"customers/{customer}/balance_transactions": owing | {"description": number},
        "invoiceitems": owing | {"customer": customer, "metadata": {"a": number}},
        f"invoices/{draft['id']}": {"custom_fields": [{"name": "Card", "value": number}]},
        f"invoices/{draft['id']}/add_lines": {"lines": [{"amount": 1, "description": number}]},
    }.items():
        answer = office.send(f"POST {route}", **form)
        assert answer.status == 400 and b"card number" in answer.body, route


@pytest.mark.long
def test_trigger_makes_each_event_of_billing(demo: Demo) -> None:
    office = Office(demo)
    pattern = r"^\s+((?:customer\.subscription|invoice\w*|plan|coupon|promotion_code)\.\w+)$"
    events = re.findall(pattern, run("trigger", "--help").stdout, re.MULTILINE)
    assert len(events) == 20
    for event in events:
        before = len(office.told(event))
        operate(demo, "trigger", event, "--key", office.merchant.key)
        eventually(lambda event=event, before=before: len(office.told(event)) > before)


@pytest.mark.long
def test_the_lake_follows_subscriptions_and_invoices(new_demo: Demo) -> None:
    office = Office(new_demo)
    options = ["--dir", new_demo.folder, "--into", new_demo.folder / "lake"]
    office.merchant.pay(1000)
    lake = export(*options)
    assert not (lake / "invoices/_delta_log").exists()

    yearly = office.subscribe(items=[{"price": office.price(24_000, "year")}])
    failing = office.subscribe()
    office.draft(500)
    export(*options)
    card = "POST payment_methods/pm_card_chargeCustomerFail/attach"
    bad = office(card, customer=failing["customer"])["id"]
    office(f"POST subscriptions/{failing['id']}", default_payment_method=bad)
    renewal = office.advance(failing, END + DAY // 2)["latest_invoice"]["id"]
    office(f"DELETE subscriptions/{yearly['id']}")

    def check(status: str, renewal_status: str, *more: str) -> None:
        export(*options, *more)
        shown = {
            name: (it["status"], it["ended_at"] is not None, it["cancellation_reason"])
            for name, it in present(lake / "subscriptions").items()
        }
        assert shown == {
            yearly["id"]: ("canceled", True, "cancellation_requested"),
            failing["id"]: (status, False, None),
        }
        names = ["status", "total", "monthly_amount", "failed_attempts"]
        shown = {key: [it[n] for n in names] for key, it in present(lake / "invoices").items()}
        assert shown == {
            yearly["latest_invoice"]: ["paid", 24_000, 2000, 0],
            failing["latest_invoice"]: ["paid", 1000, 1000, 0],
            renewal: [renewal_status, 1000, 1000, 1],
        }

    check("past_due", "open")
    office(f"POST invoices/{renewal}/pay", paid_out_of_band=True)
    check("active", "paid")
    check("active", "paid", "--rebuild")


@pytest.mark.long
def test_retention_keeps_contracts_and_claims_until_a_party_is_gone(new_demo: Demo) -> None:
    office, asked = Office(new_demo), ["--dir", new_demo.folder]
    member, creditor, debtor, gone, idle = (payer(office, name="Ada") for _ in range(5))
    office.subscribe(member, items=[{"price": office.price(1000, "year")}], trial_period_days=730)
    office(f"POST customers/{creditor}", balance=-500)
    owed, orphan = (office.act(office.draft(900, customer=it), "finalize") for it in (debtor, gone))
    office(f"DELETE customers/{gone}")
    # Customers age by the stamps of payments that have outlived the period.
    office.merchant.pay(1000)
    operate(new_demo, "clock", "advance", "3d")
    eventually(lambda: office.merchant.balance()[0] == 0)
    age(*asked)
    for kind in ("personal_data", "customers"):
        operate(new_demo, *RETENTION, "set", kind, 540, "--yes")
        swept(*asked)

    def stays(customer: str) -> bool:
        return "deleted" not in office(f"GET customers/{customer}")

    assert [stays(it) for it in (member, creditor, debtor, idle)] == [True, True, True, False]
    assert office(f"GET customers/{member}/payment_methods")["data"][0]["card"]["fingerprint"]
    names = [office(f"GET invoices/{it['id']}")["customer_name"] for it in (owed, orphan)]
    assert names == ["Ada", None]
    assert office.act(owed, "pay")["status"] == "paid"


@pytest.mark.long
def test_a_restore_keeps_later_invoices_and_a_later_erasure(site: Site) -> None:
    original = SiteCluster(site).start()
    v1, monthly = original.v1, {"currency": "usd", "recurring": {"interval": "month"}}
    terms = {**monthly, "unit_amount": 900, "product_data": {"name": "Club"}}
    items = [{"price": eventually(lambda: v1.prices.create(terms)).id}]
    erased, kept = (v1.customers.create({"source": "tok_visa", "name": it}).id for it in "AB")
    ended = v1.subscriptions.create({"customer": erased, "items": items})
    backup = original.back_up()
    later = v1.subscriptions.create({"customer": kept, "items": items})
    must("vault", "erase", erased, *original.asked)
    before = v1.invoices.list().data
    assert [it.customer_name for it in before] == ["B", None]
    original.back_up()
    original.kill("eu-1")

    copy = SiteCluster(site, like=original).restore("--backup", backup)
    copy.adopt()
    assert [it.to_dict() for it in copy.v1.invoices.list()] == [it.to_dict() for it in before]
    statuses = [copy.v1.subscriptions.retrieve(it.id).status for it in (ended, later)]
    assert statuses == ["canceled", "active"]
    copy.assert_reconciled()
