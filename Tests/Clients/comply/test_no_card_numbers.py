"""A cluster with `cluster.card_numbers: false`: its refusals, its evidence and its checks."""

import json
import re
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml
from support import cards, wire
from support.checkout import fetch, new_form, new_session
from support.demo import START_SECONDS, binary, run
from support.device import Device
from support.processors import ProcessorDemo, running_demo
from support.site import must, refused
from support.vault import OperatedCluster
from support.waiting import eventually

pytestmark = pytest.mark.long

CODE = "card_numbers_not_accepted"
# No test card, so that live mode would take it.
LIVE_NUMBER = "4000001234567899"
# Both kinds of key reach these.
CARD_ROUTES = {"/v1/payment_methods", "/v1/tokens"}
PLACES = ["card[number]", "payment_method_data[card][number]", "source[number]"]


@pytest.fixture(scope="module")
def shop(module_path: Path) -> Iterator[ProcessorDemo]:
    demo = ProcessorDemo(module_path / "demo")
    demo.shape = ["--nodes", 3, "--edges", 1, "--no-card-numbers"]
    with running_demo(demo):
        yield demo


def key_of(shop: ProcessorDemo, mode: str) -> str:
    made = must("merchants", "create", "--name", "Other", "--mode", mode, "--dir", shop.folder)
    return made["secret_key"]


def post(base: str, key: str, path: str, form: dict[str, Any]) -> wire.Answer:
    return wire.send(base, "POST", path, form, {"Authorization": f"Bearer {key}"})


def evidence(*options: object) -> dict[str, Any]:
    done = run("compliance", "evidence", *options, "-o", "json")
    assert done.stdout, done.stderr
    report = json.loads(done.stdout)
    checks = {it["check"]: it for it in report["checks"]}
    exempt = [it["id"] for it in report["controls"] if it["state"] == "not-applicable"]
    return {"checks": checks, "mode": checks.get("no-card-numbers"), "exempt": exempt}


@pytest.mark.parametrize("mode", ["test", "live", "browser"])
def test_every_route_refuses_a_number(shop: ProcessorDemo, mode: str) -> None:
    key = shop.description["publishable_key"] if mode == "browser" else key_of(shop, mode)
    number = LIVE_NUMBER if mode == "live" else cards.VISA
    paths = yaml.load(shop.get("/openapi.yaml").body, yaml.CSafeLoader)["paths"]
    walked = set()
    for path, item in paths.items():
        if "post" not in item or not path.startswith("/v1/") or path == "/v1/files":
            continue
        schemes = [name for it in item["post"].get("security", [{"secret": []}]) for name in it]
        is_open = "publishable" in schemes or path in CARD_ROUTES
        if not is_open if mode == "browser" else schemes == ["publishable"]:
            continue
        for place in PLACES:
            answer = post(shop.base, key, re.sub(r"\{\w+\}", "x", path), {place: number})
            assert (answer.status, answer.error.get("code")) == (400, CODE), (path, answer.body)
            assert "processor_page" in answer.error["message"]
            assert number.encode() not in answer.body
        walked.add(path)
    assert CARD_ROUTES <= walked
    assert len(walked) >= (4 if mode == "browser" else 50)


def test_edges_commands_and_devices_refuse_too(shop: ProcessorDemo) -> None:
    edge = shop.description["edges"][0]["http"]
    assert post(edge, shop.key, "/v1/tokens", {"card[number]": cards.VISA}).error["code"] == CODE
    done = run("pay", "--amount", 500, "--card", cards.VISA, "--dir", shop.folder)
    assert done.returncode != 0 and "never takes card numbers" in done.stderr
    assert "--page" in done.stderr
    merchant = must("merchants", "create", "--name", "Files", "--dir", shop.folder)["merchant"]
    done = run("cards", "key", "create", "--merchant", merchant["id"], "--dir", shop.folder)
    assert done.returncode != 0 and "takes no card numbers" in done.stderr
    answer = shop.post("/v1/devices", {"public_key": "x"})
    assert (answer.status, answer.error["code"]) == (403, CODE)


def test_the_payment_page_takes_no_number_from_its_form(shop: ProcessorDemo) -> None:
    v1 = shop.client.v1
    session = new_session(v1, 1234)
    assert b"card[number]" not in fetch(session.url).body
    assert fetch(session.url, new_form(session.url)).status == 303
    intent = v1.checkout.sessions.retrieve(session.id).payment_intent
    payment = v1.payment_intents.retrieve(intent, {"expand": ["payment_method"]})
    assert (payment.status, payment.payment_method.type) == ("requires_action", "processor_page")
    v1.checkout.sessions.expire(session.id)


def test_tokens_and_bank_accounts_still_work(shop: ProcessorDemo) -> None:
    assert "succeeded" in shop.tell("pay", "--amount", 1099)
    for event in ("charge.refunded", "payment_intent.payment_failed", "payment_method.attached"):
        shop.tell("trigger", event)
    debit = {"type": "sepa_debit", "sepa_debit[iban]": "DE89370400440532013000"}
    payer = {"billing_details[name]": "A. Schneider", "billing_details[email]": "a@example.com"}
    assert shop.post("/v1/payment_methods", debit | payer).json["sepa_debit"]["last4"] == "3000"


def test_pay_saves_a_card_on_the_page_and_charges_it_again(shop: ProcessorDemo) -> None:
    command = [binary(), "pay", "--amount", "1099", "--page", "--save", "-o", "json"]
    with subprocess.Popen(
        [*command, "--dir", shop.folder], stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True
    ) as paying:
        try:
            card = {"number": cards.VISA, "exp_month": "12", "exp_year": "2034", "cvc": "123"}
            fetch(paying.stderr.readline().split()[-1], card | {"result": "pay"})
            paid = json.loads(paying.communicate(timeout=START_SECONDS)[0])
        finally:
            paying.kill()
    saved = shop.client.v1.payment_methods.retrieve(paid["saved_card"])
    assert (saved.card.last4, saved.customer) == ("4242", paid["customer"])
    assert "succeeded" in shop.tell("pay", "--amount", 500, "--card", saved.id)
    sale = shop.tell("pay", "--amount", 500, "--card", saved.id, "--off-session")
    assert "succeeded" in sale
    told = shop.tell("payments", "explain", sale.split()[0])
    assert "routed to acquirer-1, the link that keeps the card" in told
    assert told.count("the processor calls attempt 0") == 1

    form = {"amount": 700, "currency": "usd", "confirm": "true", "off_session": "true"}
    form |= {"payment_method": saved.id, "customer": saved.customer}
    headers = {"Authorization": f"Bearer {shop.key}", "Idempotency-Key": saved.id}

    def charge() -> wire.Answer:
        return wire.send(shop.base, "POST", "/v1/payment_intents", form, headers)

    shop.tell("links", "drain", "acquirer-1")
    try:
        answer = charge()
    finally:
        shop.tell("links", "undrain", "acquirer-1")
    assert answer.status == 503 and "keeps this card is unavailable" in answer.error["message"]
    assert "payment_intent" not in answer.error
    eventually(lambda: charge().status == 200, what="the retry with the same key")
    assert shop.processor("stripe").story(700).count(("hold", 700)) == 1


@pytest.mark.parametrize("kind", ["stripe", "adyen"])
def test_a_check_saves_charges_and_removes_a_card(shop: ProcessorDemo, kind: str) -> None:
    processor = shop.processor(kind)
    cases = json.loads(shop.tell("links", "check", processor.id, "-o", "json"))["cases"]
    [case] = [it for it in cases if it["name"] == "saved_card"]
    assert case["result"] == "passed" and "test token" in case["detail"]
    kept = [json.loads(it) for it in processor.control("cards")[1:]]
    [card] = [it for it in kept if it["last4"] == "4444"]
    assert card["removed"]
    stories = [[it.kind for it in processor.lines() if it.payment == id] for id in card["payments"]]
    assert [it for it in stories if "hold" in it] == [
        ["hold", "capture", "refund"],
        ["hold", "cancel"],
    ]


def test_the_evidence_sets_only_the_controls_for_cards_aside(
    shop: ProcessorDemo, tmp_path: Path
) -> None:
    report = evidence("--dir", shop.folder, "--into", tmp_path)
    assert report["mode"]["verdict"] == "passed"
    assert {len(it["subjects"]) for it in report["mode"]["observations"]} == {3}
    assert {it[:3] for it in report["exempt"]} == {"3.3", "3.4", "3.5", "3.6", "3.7"}
    assert "hsm" not in report["checks"] and "api-tls" in report["checks"]
    assert "No key protects a stored card number." in (tmp_path / "evidence.html").read_text()
    text = run("compliance", "evidence", "--dir", shop.folder).stdout
    assert "Not applicable without card numbers" in text
    assert re.search(r"(?m)^ok +vault .*needs no HSM", run("doctor", "--dir", shop.folder).stdout)


def test_options_that_contradict_the_mode_are_refused(tmp_path: Path) -> None:
    demo = ["demo", "--dir", tmp_path / "demo", "--no-card-numbers"]
    assert "ISO 8583" in refused(64, *demo, "--processors", "stripe,iso8583")
    init = ["cluster", "init", tmp_path / "shop", "--node", "a@eu=127.0.0.1:1", "--no-card-numbers"]
    assert "ISO 8583" in refused(64, *init)
    must(*init, "--production", "--live-acquirer", "stripe=stripe")
    settings = yaml.safe_load((tmp_path / "shop/a/node.yaml").read_text())
    assert settings["cluster"]["card_numbers"] is False and "software" in settings["vault"]


def test_a_switched_cluster_is_not_called_free_of_numbers(tmp_path: Path) -> None:
    cluster = OperatedCluster(tmp_path, "eu-1@eu", "eu-2@eu", "eu-3@eu")

    def switch(*names: str) -> None:
        for name in names:
            cluster.kill(name)
            settings = yaml.safe_load(cluster.file(name).read_text())
            settings["cluster"]["card_numbers"] = False
            link = {"name": "stripe", "kind": "stripe", "address": "http://127.0.0.1:1"}
            settings["links"] = [link | {"mode": "test"}]
            cluster.file(name).write_text(yaml.safe_dump(settings))
            cluster.start_node(name)

    def await_faults(*texts: str) -> None:
        def has_them() -> bool:
            report = evidence(*asked)
            assert report["mode"], "the switched node does not answer yet"
            seen = [
                it["text"] for it in report["mode"]["observations"] if it["verdict"] != "passed"
            ]
            assert sorted(it.split(":")[0] for it in seen) == sorted(texts)
            assert bool(report["exempt"]) == (not texts)
            return ("hsm" in report["checks"]) == bool(texts)

        eventually(has_them, within=START_SECONDS)

    try:
        cluster.start()
        asked, base = cluster.asked("eu-1"), f"http://127.0.0.1:{cluster.ports['eu-1'][1]}"
        eventually(lambda: must("cluster", "version", "--raise", *asked), within=START_SECONDS)
        made = eventually(
            lambda: must("merchants", "create", "--name", "S", "--mode", "live", *asked)
        )
        card = {"card[number]": LIVE_NUMBER, "card[exp_month]": 12, "card[exp_year]": 2050}
        method = post(base, made["secret_key"], "/v1/payment_methods", {"type": "card"} | card).json
        device = Device(base, cluster.key).allow()
        sale = device.sale()
        assert evidence(*asked)["mode"] is None

        stored = "still stores numbers of live cards"
        switch("eu-2")
        await_faults("takes card numbers", stored)
        assert "cluster.card_numbers in the file differ" in run("doctor", *asked).stdout
        switch("eu-1", "eu-3")
        await_faults(stored)
        eventually(lambda: device.send([sale]).error["code"] == CODE, within=START_SECONDS)
        assert device.api("GET", "/v1/device_sales")["data"] == []
        must("vault", "erase", method["id"], *asked)
        await_faults()
    finally:
        cluster.stop()
