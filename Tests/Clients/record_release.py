"""Records a stopped demo with every stored kind, its backups and its API's answers.

    SUNNY_BIN=PROGRAM python record_release.py released/NUMBER/kinds.tar.xz

PROGRAM is the release's. The demo's keys are made for this archive, and protect nothing else.
"""

import json
import re
import shutil
import sqlite3
import subprocess
import sys
import tempfile
import time
from contextlib import closing
from pathlib import Path
from typing import Any

import yaml
from support import api_tour
from support.apps import App
from support.collection import Member
from support.console import join
from support.demo import binary, run
from support.hooks import hook_server
from support.logos import png, set_logo, upload
from support.money import Merchant, advance, breaks, operate
from support.odd_provider import odd_provider
from support.openapi import PAY, SERVED, Caller, sale
from support.paths import ROOT
from support.privacy import Privacy
from support.processors import ACCOUNTS, ProcessorDemo
from support.relay import Relay
from support.sanctions import VORTAN, ofac_files
from support.settlement import Clerk
from support.shared_cards import FRAUD, attempt
from support.shown_ids import COLLECTIONS
from support.single_sign_on import terms
from support.site import must
from support.state_file import stored_rows
from support.stripe_account import StripeAccount
from support.waiting import eventually

# Only events keep a balance. A known profile has the bytes of a profile, and gets its row only when
# 32,768 others have evicted it.
WITHOUT_ROW = {"balance", "knownProfile"}


def use_api(call: Caller) -> None:
    for part in (
        *("charges", "setups", "money", "catalog", "billing_terms", "subscriptions", "invoices"),
        *("checkout", "checkout_subscriptions", "radar", "browser", "privacy", "devices"),
    ):
        getattr(api_tour, f"use_{part}")(call)
    call("POST /v1/offline_settings", limits={"usd": {"max_amount": 5000, "max_sum": 90000}})
    call("POST /v1/refunds", payment_intent=call(PAY, **sale())["id"], amount=50)
    call(PAY, **sale(capture_method="manual"))
    waiting = {"payment_method": "pm_card_threeDSecure2Required", "return_url": "https://shop.test"}
    call("POST /v1/setup_intents", confirm=True, **waiting)
    call("POST /v1/radar/rules", rule="Review if ::watch:: = 'yes'")
    call(PAY, **sale(metadata={"watch": "yes"}))
    listed = call("POST /v1/radar/value_lists", alias="near", name="Near", item_type="country")
    call("POST /v1/radar/value_list_items", value_list=listed["id"], value="CH")
    [methods] = call("GET /v1/payment_method_configurations")["data"]
    on = {"display_preference": {"preference": "on"}}
    call("POST /v1/payment_method_configurations/{id}", methods["id"], sepa_debit=on)


def use_other_merchant(demo: ProcessorDemo) -> None:
    """Makes rows that no answer shows: a card's history, evidence, and a full page of changes."""
    shop = Merchant(demo)
    shop.v1.charges.update(attempt(shop.v1, "pm_card_nz").id, FRAUD)
    shop.answer(shop.disputed(1500), "winning_evidence", "won")
    for _ in range(128):
        shop.pay(500)


def use_mail(call: Caller, merchant: str, relay: Relay) -> None:
    """Test mode mails only the team."""
    team = [join(call.demo, merchant, role).email for role in ("support", "viewer")]
    call("POST /v1/mail_settings", enabled=True)
    relay.refusals[team[0]] = "550 5.1.1 Unknown user"
    paid = [call(PAY, **sale(receipt_email=address))["id"] for address in team]

    def ended() -> set[str]:
        return {it["source"] for it in call("GET /v1/mails")["data"] if it["status"] != "queued"}

    eventually(lambda: ended() >= set(paid))
    call("POST /v1/mail_settings", enabled=False)


def stop_a_card(demo: ProcessorDemo) -> None:
    member = Member(Merchant(demo).v1, "visa")
    member.subscribe()
    demo.control("decline 43 count 1")
    assert member.renew().status == "open"


def erase_a_buyer(demo: ProcessorDemo) -> None:
    """The copy of the buyer's invoice is kept."""
    operate(demo, "compliance", "retention", "set", "invoices", "3650d")
    shop = Merchant(demo)
    buyer = shop.v1.customers.create({"name": "Grace Hopper", "source": "tok_visa"}).id
    draft = shop.v1.invoices.create({"customer": buyer, "currency": "usd"}).id
    shop.v1.invoices.add_lines(draft, {"lines": [{"amount": 900}]})
    shop.v1.invoices.pay(draft)
    Privacy(shop).erase(customers=buyer)


def restore_in_place(demo: ProcessorDemo) -> None:
    """Leaves a restore's notice, and an archive with two histories."""
    backup = eventually(lambda: operate(demo, "backup", "create"))["id"]
    demo.kill_node()
    file, data = demo.folder / "eu-1.yaml", demo.folder / "eu-1"
    keyring = (data / "keyring").read_bytes()
    shutil.rmtree(data)
    data.mkdir(0o700)
    (data / "keyring").touch(0o600)
    (data / "keyring").write_bytes(keyring)
    must("backup", "restore", "--backup", backup, file)
    with subprocess.Popen([binary(), "node", "--config", file], stderr=subprocess.DEVNULL) as node:
        try:
            eventually(
                lambda: operate(demo, "reconcile", "--adopt", "--original-is-off"), within=60
            )
            demo.await_ready()
        finally:
            node.terminate()
    demo.restart_node()


def use_console(demo: ProcessorDemo, merchant: str) -> None:
    owner = join(demo, merchant)
    owner.must("POST", "/charts", {"name": "Fees", "measure": "fees"})
    other = Merchant(demo, "manual")
    App(demo, other.id).tokens(owner)
    set_logo(other.v1, upload(other.v1, png(128, 128)).id)
    other.pay(5000, "bypassPending")
    eventually(lambda: other.balance()[1])
    other.v1.payouts.create({"amount": 1000, "currency": "usd"})
    with odd_provider() as provider:
        owner.must("POST", "/sso", terms(provider.issuer))


def use_commands(demo: ProcessorDemo, merchant: str, place: Path) -> None:
    pack, model, payments = place / "ofac.pack", place / "fraud.model", place / "payments.csv"
    payments.write_text(run("risk", "generate", "--cards", 300, "--period", "6d").stdout)
    signer = ("--operator", demo.folder / "operator")
    must("risk", "train", payments, "--into", model, "--train", "5d", *signer)
    operate(demo, "compliance", "sanctions", "pack", *ofac_files(place, VORTAN), "--into", pack)
    for line in [
        f"packs install {pack}",
        f"risk install {model}",
        f"cards key create --merchant {merchant} --out {place}/import.asc",
        f"compliance assessments record soc2 --done {time.strftime('%F')} --by Acme",
        "compliance retention set payments 3650d",
        "features set compression 25%",
        "firewall decoys plant key --place wiki",
        f"lake export --once --into {place}/lake",
    ]:
        operate(demo, *line.split())
    operate(demo, "merchants", "create", "--name", "Vortan Shipping Corp.")
    eventually(lambda: operate(demo, "compliance", "sanctions", "hits")["hits"])


def write_off_a_break(demo: ProcessorDemo) -> None:
    clerk = Clerk(demo)
    clerk.deliver(clerk.text("sale,ZZZ000000001,T-1,5,usd"))
    [found] = [it for it in breaks(demo) if it.get("difference") == 5]
    operate(demo, "settlement", "write-off", found["id"], "--note", "too small to ask")
    demo.restart_acquirer()


def move_in(demo: ProcessorDemo, call: Caller) -> None:
    stripe = demo.processor("stripe")
    there = StripeAccount(stripe.base, ACCOUNTS["stripe"]["api_key"])
    there.subscribe()
    there.subscribe(automatic_tax={"enabled": True})
    operate(demo, "move", "in")
    operate(demo, "move", "cut-over", "--yes")
    call("GET /v1/subscriptions")
    # The release of its cards stays due.
    operate(demo, "merchants", "close", "--merchant", Merchant(demo).id)


def answers(demo: ProcessorDemo, merchant: str, ids: set[str]) -> dict[str, Any]:
    paths = ["billing_settings", "mail_settings", "offline_settings", "moves/current/findings"]
    for one in sorted(ids):
        if collection := COLLECTIONS.get(one.split("_")[0]):
            paths.append(f"{collection.format(account=merchant)}/{one}")
    asked = {path: demo.get(f"/v1/{path}") for path in paths}
    found = {path: answer.json for path, answer in asked.items() if answer.status == 200}
    # The relay is an option of each start, and is not stored.
    del found["mail_settings"]["has_relay"]
    return found


def missing_kinds(folder: Path) -> list[str]:
    source = ROOT / "Sources/Core/Payments/Objects/RecordKind.swift"
    with closing(sqlite3.connect(folder / "eu-1/state.sqlite")) as state:
        stored = {row.kind for row in stored_rows(state)}
    missing, number = [], 0
    for cases in re.findall(r"^    case (.+)", source.read_text(), re.MULTILINE):
        for name, _, given in (it.partition(" = ") for it in cases.split(", ")):
            number = int(given or number + 1)
            missing += [] if number in stored else [name]
    return [name for name in missing if name not in WITHOUT_ROW]


def record(place: Path, archive: Path, relay: Relay) -> None:
    demo = ProcessorDemo(place / "kinds")
    demo.shape = ["--nodes", 1, "--processors", "iso8583,stripe:merchant", "--software-vault"]
    demo.shape += ["--mail-relay", relay.url]
    demo.start().stop()
    file = demo.folder / "settings.json"
    settings = json.loads(file.read_text())
    file.write_text(json.dumps(settings | {"backup_folder": "backups"}))
    (demo.folder / "backups").mkdir()
    merchant, call = settings["keys"]["merchant"], Caller(demo)
    try:
        SERVED.update(yaml.load(demo.start().get("/openapi.yaml").body, yaml.CSafeLoader))
        eventually(lambda: call("GET /v1/account")["created"])
        call(PAY, **sale())
        restore_in_place(demo)
        call("GET /v1/restore_notices")
        use_commands(demo, merchant, place)
        use_console(demo, merchant)
        with hook_server() as hooks:
            call("POST /v1/webhook_endpoints", url=hooks.url, enabled_events=["customer.created"])
            call(PAY, **sale())
            advance(demo, 1)
            # A restore needs both this backup and the log after it.
            eventually(lambda: operate(demo, "backup", "create"))
            use_api(call)
            use_mail(call, merchant, relay)
            use_other_merchant(demo)
            stop_a_card(demo)
            erase_a_buyer(demo)
            write_off_a_break(demo)
            move_in(demo, call)
            reserve = "rolling-reserve --defaults --basis-points 1000 --period 90d --reason new"
            operate(demo, "controls", "set", *reserve.split())
            found = answers(demo, merchant, call.ids.waiting)
    finally:
        demo.stop()
    (demo.folder / "answers.json").write_text(json.dumps(found))
    shutil.rmtree(demo.folder / "logs")
    missing = missing_kinds(demo.folder)
    assert not missing, f"these kinds have no row: {missing}"
    print(f"{len(found)} answers")
    subprocess.run(["tar", "-cJSf", archive, "-C", place, "kinds"], check=True)


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as folder, Relay() as mail_relay:
        record(Path(folder), Path(sys.argv[1]), mail_relay)
