"""Merchants export and erase persons; operators close merchants."""

import io
import json
from collections import Counter
from collections.abc import Iterator
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import pytest
import stripe
from playwright.sync_api import Browser, expect
from support import cards, checkout, wire
from support.apps import App
from support.browser import visitor
from support.console import Visitor, join
from support.console_pages import DESK, Tab
from support.demo import Demo
from support.hooks import hook_server
from support.money import PDF, Merchant, operate
from support.privacy import Privacy
from support.sanctions import VORTAN, create, decide, hits, install
from support.site import Site, SiteCluster, must, refused
from support.splits import client, movable_merchant
from support.waiting import eventually

JOBS = "redaction_jobs"


@pytest.fixture(scope="module")
def cluster(module_path: Path) -> Iterator[Demo]:
    demo = Demo(module_path / "demo", nodes=3)
    try:
        demo.start()
        eventually(lambda: demo.get(f"/v1/privacy/{JOBS}").status == 200, within=60)
        yield demo
        demo.assert_reconciled()
    finally:
        demo.stop()


@pytest.fixture
def shop(cluster: Demo) -> Merchant:
    made = Merchant(cluster)
    made.v1 = made.at(0, retries=5)
    return made


def new_card(shop: Merchant, name: str) -> str:
    card = {"type": "card", "card": cards.card(), "billing_details": {"name": name}}
    return shop.v1.payment_methods.create(card).id


def leave_traces(shop: Merchant, name: str) -> str:
    """A customer with the text NAME_PLACE in each of `PLACES`."""
    v1, card = shop.v1, new_card(shop, f"{name}_card")
    shop.pay(1000, payment_method=card, description=f"{name}_guest")
    customer = v1.customers.create({"name": f"{name}_former"}).id
    v1.customers.update(customer, {"name": f"{name}_name"})
    own = {"customer": customer, "payment_method": card}
    v1.setup_intents.create({"confirm": True, "description": f"{name}_setup", **own})
    payer = {"session": f"{name}_device", "ip_address": "192.0.2.1"}
    paid = shop.pay(1100, radar_options=payer, return_url=f"https://a.example/{name}_url", **own)
    refund = v1.refunds.create({"payment_intent": paid.id, "metadata": {"a": f"{name}_refund"}})
    eventually(lambda: v1.refunds.retrieve(refund.id).status == "succeeded")
    lines = [checkout.line(900, name=f"{name}_line")]
    checkout.new_session(v1, 0, customer=customer, line_items=lines)
    listed = v1.radar.value_lists.create({"alias": name.lower(), "name": "Names"}).id
    v1.radar.value_list_items.create({"value_list": listed, "value": f"{name}_name"})
    return customer


PLACES = ["card", "guest", "former", "name", "setup", "device", "url", "refund", "line"]


def errors(job: dict[str, Any]) -> list[tuple[str, str | None]]:
    assert job["status"] == "failed"
    found = job["validation_errors"]["data"]
    return [(it["code"], (it["erroring_object"] or {}).get("id")) for it in found]


def test_a_person_is_exported_and_erased_and_others_stay(shop: Merchant) -> None:
    privacy = Privacy(shop)
    customer, other = leave_traces(shop, "Erasmus"), leave_traces(shop, "Constance")
    export, others = (privacy.create("exports", customers=it) for it in (customer, other))
    # Two of the nodes ask the leader.
    for node in range(3):
        objects = Privacy(shop, node=node).objects_of(export)
        assert [it for it in PLACES if f"Erasmus_{it}" not in str(objects)] == []
        assert "Constance" not in str(objects) and cards.VISA not in str(objects)
    kinds = Counter(it["object"] for it in objects)
    assert (kinds["customer"], kinds["charge"], kinds["radar.value_list_item"]) == (1, 2, 1)

    kept, balance = str(privacy.objects_of(others)).count("Constance"), sum(shop.balance())
    job = privacy.create(customers=customer)
    assert (job["status"], job["objects"]["customers"]) == ("ready", [customer])
    assert shop.v1.customers.retrieve(customer).name == "Erasmus_name"
    assert privacy.step(job, "run")["status"] == "succeeded"
    events = list(shop.v1.events.list({"limit": 100}).auto_paging_iter())
    assert "erasmus_" not in f"{privacy.objects_of(export)}{events}".lower()
    assert str(privacy.objects_of(others)).count("Constance") == kept
    assert sum(shop.balance()) == balance
    told = [it.split(".")[-1] for it in shop.events("privacy.*")]
    assert told == ["created", "ready", "succeeded"]
    assert [it["id"] for it in privacy.send("get", JOBS)["data"]] == [job["id"]]
    assert privacy.send("get", JOBS, status="ready")["data"] == []


def test_a_guest_is_named_by_any_object_but_a_customers_is_not(shop: Merchant) -> None:
    privacy, v1 = Privacy(shop), shop.v1
    card = new_card(shop, "Gus")
    first, second = (shop.pay(1000, payment_method=card, description="Gus") for _ in range(2))
    stranger = shop.pay(1000, description="Sam")
    privacy.erase(charges=first.latest_charge)
    assert v1.payment_intents.retrieve(second.id).description is None
    assert v1.payment_methods.retrieve(card).billing_details.name is None
    session = checkout.new_session(v1, 900)
    checkout.send_form(session.url)
    setup, loose = v1.setup_intents.create({"description": "Gus"}).id, new_card(shop, "Gus")
    privacy.erase(checkout_sessions=session.id, setup_intents=setup, payment_methods=loose)
    left = f"{v1.charges.list()}{v1.setup_intents.list()}{v1.payment_methods.retrieve(loose)}"
    assert checkout.EMAIL not in left and '"Gus"' not in left and '"Sam"' in left

    customer = v1.customers.create({"payment_method": stranger.payment_method}).id
    job = privacy.create(payment_intents=stranger.id)
    assert errors(job) == [("invalid_cascading_source", customer)]
    export = privacy.create("exports", payment_intents=stranger.id)
    assert customer in export["error"]
    with pytest.raises(stripe.InvalidRequestError, match="no items"):
        privacy.objects_of(export)
    assert privacy.step(job, "cancel")["status"] == "canceled"


def test_open_payments_stop_a_job_until_they_have_ended(shop: Merchant) -> None:
    privacy, v1 = Privacy(shop), shop.v1
    customer = v1.customers.create({"name": "Ada"}).id
    job = privacy.create(customers=customer)
    others = [
        shop.pay(1000, capture_method="manual", **whose).id
        for whose in ({}, {"customer": v1.customers.create().id})
    ]
    # Both come after the validation.
    hold = shop.pay(1000, customer=customer, capture_method="manual").id
    disputed = shop.pay(1100, "createDispute", customer=customer).id
    (dispute,) = eventually(lambda: v1.disputes.list().data)
    found = errors(privacy.step(job, "run"))
    assert set(found) == {("invalid_state", hold), ("invalid_state", disputed)}
    path = f"{JOBS}/{job['id']}"
    first, second = privacy.send("get", f"{path}/validation_errors")["data"]
    rest = privacy.send("get", f"{path}/validation_errors", starting_after=first["id"])
    assert rest["data"] == [second]
    with pytest.raises(stripe.InvalidRequestError, match="runs when it is ready"):
        privacy.step(job, "run")

    assert privacy.send("post", path, validation_behavior="fix")["status"] == "failed"
    assert errors(privacy.step(job, "validate")) == [("invalid_state", disputed)]
    file = v1.files.create({"purpose": "dispute_evidence", "file": io.BytesIO(PDF)}).id
    v1.disputes.update(dispute.id, {"evidence": {"receipt": file}, "submit": False})
    objects = privacy.objects_of(privacy.create("exports", customers=customer))
    assert {file, dispute.id} <= {it.get("id") for it in objects}
    v1.disputes.close(dispute.id)
    assert privacy.step(job, "validate")["status"] == "ready"
    assert v1.payment_intents.retrieve(hold).status == "requires_capture"
    assert privacy.step(job, "run")["status"] == "succeeded"
    assert v1.payment_intents.retrieve(hold).cancellation_reason == "requested_by_customer"
    assert {v1.payment_intents.retrieve(it).status for it in others} == {"requires_capture"}
    assert v1.customers.retrieve(customer).deleted
    assert len(shop.events("privacy.redaction_job.validation_error")) == 2


def test_a_legal_hold_refuses_every_erasure(shop: Merchant) -> None:
    privacy, demo, card = Privacy(shop), shop.demo, new_card(shop, "Ada")
    as_guest = shop.pay(1000, payment_method=card).id
    customer = shop.v1.customers.create({"name": "Ada", "payment_method": card}).id
    job = privacy.create(customers=customer)
    for subject in (as_guest, shop.pay(1000, customer=customer).id, customer, shop.id):
        operate(demo, "compliance", "holds", "place", subject, "--matter", "case-17")
        failed = privacy.step(job, "run")
        assert errors(failed) == [("invalid_state", None)] and "case-17" not in str(failed)
        assert "legal hold" in refused(64, "vault", "erase", customer, "--dir", demo.folder)
        if subject != as_guest:
            with pytest.raises(stripe.InvalidRequestError, match="has to be kept"):
                shop.v1.customers.delete(customer)
        operate(demo, "compliance", "holds", "release", subject, "--matter", "case-17")
        assert privacy.step(job, "validate")["status"] == "ready"
    assert shop.v1.customers.retrieve(customer).name == "Ada"
    assert privacy.step(job, "run")["status"] == "succeeded"


def test_bad_requests_and_other_merchants_objects_are_refused(shop: Merchant) -> None:
    privacy, customer, paid = Privacy(shop), shop.v1.customers.create().id, shop.pay(1000)
    session = checkout.new_session(shop.v1, 900).id
    for objects, told in [
        ({}, "Missing required param"),
        ({"customers": [paid.id]}, "No such customer"),
        ({"charges": [paid.latest_charge[:-1] + "5"]}, "No such charge"),
        ({"checkout_sessions": [session.replace("_test_", "_live_")]}, "No such checkout"),
        ({"customers": [customer[:-1] + it for it in "abcdefghijk"]}, "up to 10"),
        ({"invoices": ["in_1"]}, "not supported"),
        ({"persons": ["Ada"]}, "unknown parameter"),
    ]:
        with pytest.raises(stripe.InvalidRequestError, match=told):
            privacy.send("post", JOBS, objects=objects)
    live = operate(shop.demo, "keys", "create", shop.id, "--live")["secret_key"]
    for stranger in (Privacy(Merchant(shop.demo)), Privacy(shop, live)):
        for named in ({"customers": customer}, {"payment_intents": paid.id}):
            with pytest.raises(stripe.InvalidRequestError, match="No such"):
                stranger.create("exports", **named)
    export = privacy.create("exports", customers=customer)["id"]
    for method, path in [
        ("get", f"{JOBS}/prj_{export[4:]}"),
        ("post", f"{JOBS}/prj_{export[4:]}/run"),
        ("get", f"exports/{export}/items?starting_after=pexi_{export[4:]}99"),
    ]:
        with pytest.raises(stripe.InvalidRequestError, match="No such"):
            privacy.send(method, path)


def test_the_jobs_of_a_day_are_bounded(shop: Merchant) -> None:
    privacy, customer = Privacy(shop), shop.v1.customers.create().id
    # These fail without a search.
    cart = shop.v1.payment_intents.create({"amount": 500, "currency": "usd", "customer": customer})
    for _ in range(10):
        for _ in range(19):
            privacy.send("post", "exports", objects={"payment_intents": [cart.id]})
        privacy.create("exports", payment_intents=cart.id)
    with pytest.raises(stripe.RateLimitError, match="200 in 24 hours"):
        privacy.create(customers=customer)


@pytest.mark.long
def test_an_owner_exports_and_erases_in_the_console(shop: Merchant, browser: Browser) -> None:
    customer, owner = shop.v1.customers.create({"name": "Ada"}).id, join(shop.demo, shop.id)
    hold = shop.pay(1000, customer=customer, capture_method="manual").id
    with visitor(browser, viewport=DESK) as page:
        tab = Tab(page, shop.demo)
        tab.adopt(owner)
        tab.open(f"customers/{customer}")
        with page.expect_download() as file:
            tab.act("Export data")
        assert json.loads(Path(file.value.path()).read_text())[0]["name"] == "Ada"
        tab.act("Erase data")
        expect(tab.row("Ada")).to_contain_text("uncaptured amount", timeout=30_000)
        tab.review("privacy")
        tab.act("Cancel")
        tab.act("Erase data", {"ID": customer, "Uncaptured payments": ("Are canceled",)})
        expect(tab.button("Erase")).to_be_visible(timeout=30_000)
        tab.act("Erase")
    eventually(lambda: "deleted" in shop.v1.customers.retrieve(customer))
    assert shop.v1.payment_intents.retrieve(hold).status == "canceled"
    actions = {it["action"] for it in owner.must("GET", "/audit")["data"]}
    assert {"privacy.export.create", "privacy.redaction_job.run"} <= actions


def status_with(key: str, base: str, method: str = "GET", path: str = "/v1/customers") -> int:
    form = cards.flat_card() if method == "POST" else None
    return wire.send(base, method, path, form, {"Authorization": f"Bearer {key}"}).status


def test_a_closed_merchant_has_no_access_and_takes_no_payment(shop: Merchant) -> None:
    demo, v1 = shop.demo, shop.v1
    owner, app = join(demo, shop.id), App(demo, shop.id)
    token, refresh = app.tokens()["access_token"], app.tokens(owner)["refresh_token"]
    link = v1.payment_links.create({"line_items": [checkout.line(900)]})
    forms = {it.url: checkout.new_form(it.url) for it in (link, checkout.new_session(v1, 900))}
    shop.pay(1000)
    assert status_with(token, demo.base) == 200
    with hook_server() as hooks:
        endpoint = v1.webhook_endpoints.create({"url": hooks.url, "enabled_events": ["*"]}).id
        closed = operate(demo, "merchants", "close", shop.id)
        assert operate(demo, "merchants", "close", shop.id) == closed and closed["closed"]
        assert [status_with(it, demo.base) for it in (shop.key, token)] == [401, 401]
        for later in (app.tokens(), app.ask("refresh_token", refresh_token=refresh).json):
            assert status_with(later["access_token"], demo.base) == 401
        assert owner.get("/session").status == 401
        assert Visitor(demo).post("/sign_in", owner.credentials()).status == 401
        assert "is closed" in refused(75, "keys", "create", shop.id, "--dir", demo.folder)
        for url, form in forms.items():
            assert b'name="form"' not in checkout.fetch(url).body
            assert checkout.fetch(url, form).status < 500

        assert "closed" not in operate(demo, "merchants", "reopen", shop.id)
        assert [status_with(it, demo.base) for it in (shop.key, token)] == [401, 200]
        assert len(owner.must("GET", "/v1/payment_intents")["data"]) == 1
        checkout.send_form(link.url)
        assert owner.must("GET", f"/v1/webhook_endpoints/{endpoint}")["status"] == "disabled"
        assert hooks.received == []


@pytest.mark.long
def test_open_live_money_refuses_a_closing(site: Site) -> None:
    inbox = site.folder / "live.files/in"
    inbox.mkdir(parents=True)
    link = {"name": "live", "mode": "live", "address": f"127.0.0.1:{site.port}"}
    link |= {"quiet_period": "1s", "folder": str(inbox.parent)}
    bank = {"name": "bank", "mode": "live", "folder": f"{site.folder}/bank.files"}
    cluster = SiteCluster(site, links=[link], banks=[bank], merchants=[], backup=None).start()
    merchant = must("merchants", "create", "--name", "Shop", *cluster.asked)["merchant"]["id"]
    cluster.key = must("keys", "create", merchant, "--live", *cluster.asked)["secret_key"]
    v1, close = cluster.v1, ["merchants", "close", merchant, *cluster.asked]

    def pay(amount: int, **changes: str) -> str:
        card = v1.payment_methods.create({"type": "card", "card": cards.card("4111111111111111")})
        return cluster.pay(amount, payment_method=card.id, **changes).id

    def send_file(number: int, line: str) -> None:
        text = f"header,1,live,{number},{datetime.now(UTC).date()},\n{line}\ntrailer,1,5000\n"
        (site.folder / "draft").write_text(text)
        (site.folder / "draft").rename(inbox / f"{number:08}.csv")

    hold = pay(1000, capture_method="manual")
    assert "uncaptured" in refused(75, *close)
    site.tell_acquirer("refuse reversal 96")
    v1.payment_intents.cancel(hold)
    assert "unfinished" in refused(75, *close)
    site.tell_acquirer("reset")
    pay(5000)
    eventually(lambda: "balance is not zero" in refused(75, *close), within=60)

    sale = site.journal.movement(5000)
    send_file(1, f"sale,{sale['rrn']},{sale['terminal']}-{sale['stan']},5000,usd,,")
    eventually(lambda: v1.balance.retrieve().available[0].amount)
    account = ["--account", "DE89370400440532013000", "--holder", "Shop"]
    must("payouts", merchant, "--mode", "live", *account, *cluster.asked)
    v1.payouts.create({"amount": 1000, "currency": "usd"})
    assert "payout is on its way" in refused(75, *close)
    send_file(2, f"dispute,{sale['rrn']},1,5000,usd,fraudulent,2099-01-01")
    eventually(lambda: v1.disputes.list().data)
    assert "open live disputes" in refused(75, *close)
    assert must(*close, "--force")["closed"]
    assert status_with(cluster.key, cluster.base) == 401


def test_a_sanctions_hit_refuses_a_closing_until_it_is_cleared(site: Site) -> None:
    cluster = SiteCluster(site).start()
    install(cluster, VORTAN)
    close = ["merchants", "close", create(cluster, "Vortan Shipping"), *cluster.asked]
    (hit,) = eventually(lambda: hits(cluster))
    assert "sanctions hit" in refused(75, *close)
    decide(cluster, "clear", hit["id"])
    assert must(*close)["closed"]


@pytest.mark.long
def test_a_merchant_of_the_files_can_be_closed(new_demo: Demo) -> None:
    demo = new_demo
    eventually(lambda: demo.get(f"/v1/privacy/{JOBS}").status == 200)
    (merchant,) = eventually(lambda: operate(demo, "merchants", "list"))
    public = demo.get("/v1/publishable_keys").json["data"][0]["key"]
    assert status_with(public, demo.base, "POST", "/v1/tokens") == 200
    intent = demo.client.v1.payment_intents.create({"amount": 900, "currency": "usd"})
    reading = f"/v1/payment_intents/{intent.id}?client_secret={intent.client_secret}"
    assert status_with(public, demo.base, "GET", reading) == 200
    operate(demo, "merchants", "close", merchant["id"])
    assert status_with(public, demo.base, "GET", reading) == 401
    assert status_with(public, demo.base, "POST", "/v1/tokens") == 401
    # The second needs nothing of the merchant's shard.
    assert [demo.get(it).status for it in ("/v1/customers", "/v1/accounts")] == [401, 401]


@pytest.mark.long
def test_a_job_follows_a_split_and_no_restore_undoes_it_or_a_closing(site: Site) -> None:
    original = SiteCluster(site).start()
    _, key, split = eventually(lambda: movable_merchant(original), within=60)
    other = must("merchants", "create", "--name", "Gone", *original.asked)
    customer = client(original, key).customers.create({"name": "Ada"}).id
    job = Privacy(original, key).create(customers=customer)
    must("cluster", "split", *split, *original.asked)
    backup = original.back_up()
    assert Privacy(original, key).step(job, "run")["status"] == "succeeded"
    must("merchants", "close", other["merchant"]["id"], *original.asked)
    original.back_up()
    original.kill(*original.names)

    copy = SiteCluster(site, like=original).restore("--backup", backup)
    copy.adopt()
    assert Privacy(copy, key).at_rest(f"{JOBS}/{job['id']}")["status"] == "succeeded"
    assert client(copy, key).customers.retrieve(customer).deleted
    assert status_with(other["secret_key"], copy.base) == 401
