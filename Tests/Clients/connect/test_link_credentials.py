"""Credentials of processors, their notifications, and the check of a link."""

import hashlib
import json
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from support.cluster import pay
from support.demo import read_page
from support.links import ADYEN, STRIPE, check, files_with, give, listed
from support.processors import (
    ACCOUNTS,
    KINDS,
    Processor,
    ProcessorDemo,
    notify,
    running_demo,
    running_processor,
)
from support.site import THREE, Site, SiteCluster, must, refused
from support.waiting import eventually

KEY, SECRET = ACCOUNTS["stripe"]["api_key"], ACCOUNTS["stripe"]["notice_secret"]
LINES = f"api_key={KEY}\nnotice_secret={SECRET}\n"
LIVE_KEY = "sk_live_Canary7Kept"
CASES = [
    *("credentials", "sale", "decline", "partial_capture", "cancel", "refund"),
    *("late_authorization", "verification", "stored_card", "saved_card", "repeated_capture"),
    *("page", "notification"),
]


@pytest.fixture(scope="module")
def shop(module_path: Path) -> Iterator[ProcessorDemo]:
    with running_demo(ProcessorDemo(module_path / "demo", nodes=3)) as demo:
        yield demo


@pytest.fixture
def changing(shop: ProcessorDemo) -> Iterator[ProcessorDemo]:
    """The demo, whose first link gets its credential back."""
    yield shop
    assert give(LINES, "set", STRIPE, "--dir", shop.folder).returncode == 0


def fingerprint(secret: str) -> str:
    return hashlib.sha256(secret.encode()).hexdigest()[:8]


def event(reference: str | None = None, livemode: bool = False) -> bytes:
    intent = {"object": "payment_intent", "metadata": {"sunny_reference": reference}}
    body = {"type": "payment_intent.canceled", "livemode": livemode, "data": {"object": intent}}
    return json.dumps(body).encode()


def balances(shop: ProcessorDemo, kind: str, cases: dict[str, Any]) -> dict[str, list[str]]:
    """The kinds of the journal's lines, for each payment of a check."""
    attempts = {reference[:12] for case in cases.values() for reference in case["references"]}
    stories: dict[str, list[str]] = {}
    for line in shop.processor(kind).lines():
        if line.reference[:12] in attempts:
            stories.setdefault(line.payment, []).append(line.kind)
    return stories


# The check


@pytest.mark.parametrize("kind", KINDS)
def test_a_check_passes_and_leaves_nothing_behind(shop: ProcessorDemo, kind: str) -> None:
    before = shop.get("/v1/payment_intents").json, shop.get("/v1/balance").json
    code, cases = check(shop, shop.processor(kind).id, "--wait", 20)
    # Adyen's first report may not be there yet.
    assert cases.pop("reports")["result"] in ("passed", "skipped" if kind == "adyen" else "passed")
    assert [(name, case["result"]) for name, case in cases.items()] == [
        (name, "passed") for name in CASES
    ], cases
    assert code == 0
    stories = [story for story in balances(shop, kind, cases).values() if "hold" in story]
    assert len(stories) >= 7
    for story in stories:
        assert story.count("capture") <= 1
        assert story[-1] == ("refund" if "capture" in story else "cancel"), story
    assert (shop.get("/v1/payment_intents").json, shop.get("/v1/balance").json) == before


def test_a_check_fails_on_a_refused_capture_and_releases_the_hold(shop: ProcessorDemo) -> None:
    processor = shop.processor("adyen")
    processor.control("refuse advice 05")
    try:
        code, cases = check(shop, ADYEN, "--wait", 20)
    finally:
        processor.control("reset")
    failed = {name for name, case in cases.items() if case["result"] == "failed"}
    assert code == 1
    assert failed == {"sale", "partial_capture", "refund", "saved_card", "repeated_capture"}
    assert cases["sale"]["detail"].startswith("the capture was ")
    for story in balances(shop, "adyen", cases).values():
        assert "hold" not in story or story[-1] == "cancel", story


def test_a_check_misses_notices_that_are_signed_otherwise(changing: ProcessorDemo) -> None:
    give(f"api_key={KEY}\nnotice_secret=whsec_other", "set", STRIPE, "--dir", changing.folder)
    code, cases = check(changing, STRIPE, "--wait", 1)
    assert (code, cases["sale"]["result"], cases["notification"]["result"]) == (
        1,
        "passed",
        "failed",
    )


def test_a_check_names_a_wrong_key_and_a_missing_one(changing: ProcessorDemo) -> None:
    where = ["--dir", changing.folder]
    assert b"notifications are refused" in give("api_key=sk_test_x", "set", STRIPE, *where).stderr
    head, line = refused(1, "links", "check", STRIPE, *where).splitlines()
    assert head == "CASE         RESULT  DETAIL"
    assert line.startswith("credentials  failed  the key is wrong, revoked, or lacks a permission")
    assert "(HTTP 401, " in line and "sk_test_x" not in line
    assert must("links", "credentials", "remove", STRIPE, *where)["removed"]
    assert "none is set" in refused(1, "links", "check", STRIPE, *where)
    assert "no such credential" in refused(64, "links", "credentials", "remove", STRIPE, *where)
    assert "no such link" in refused(64, "links", "check", "other", *where)


# Credentials


def page_calls(stripe: Processor) -> list[str]:
    """The last segments of the paths that have opened or changed a page."""
    posted = [it.target for it in stripe.traffic("call") if it.method == "POST"]
    return [it.split("/")[-1] for it in posted if "/checkout/" in it]


def test_a_new_credential_is_tried_without_a_payment(changing: ProcessorDemo) -> None:
    stripe, where = changing.processor("stripe"), [STRIPE, "--dir", changing.folder]
    accounts, before = stripe.accounts, stripe.lines()
    pages = page_calls(stripe)
    assert b"has failed" not in give(LINES, "set", *where).stderr
    stripe.set_accounts([accounts[0] | {"restricted_keys": {"rk_test_a": ["payouts"]}}])
    try:
        done = give("api_key=rk_test_a", "set", *where)
    finally:
        stripe.set_accounts(accounts)
    assert done.returncode == 0 and stripe.lines() == before
    assert re.search(b"warning: the check reports has failed: .*HTTP 403", done.stderr)
    assert page_calls(stripe) == pages


def test_a_link_without_a_credential_is_not_up(changing: ProcessorDemo) -> None:
    def up_count() -> int:
        pages = [read_page(node["admin"] + "/metrics")[2] for node in changing.nodes]
        return len(re.findall(rf'(?m)^sunny_link_up{{link="{STRIPE}".* 1$', "\n".join(pages)))

    before = eventually(up_count)
    changing.tell("links", "credentials", "remove", STRIPE)
    rows = [it for it in changing.tell("links", "list").splitlines() if STRIPE in it]
    assert rows and all("down (no_credential)" in it for it in rows)
    assert f"the link {STRIPE} has no credential" in changing.tell("cluster", "status")
    eventually(lambda: up_count() == 0)
    give(LINES, "set", STRIPE, "--dir", changing.folder)
    eventually(lambda: up_count() >= before)
    assert "down" not in changing.tell("links", "list")


def test_a_roll_holds_at_every_node_and_shows_no_secret(changing: ProcessorDemo) -> None:
    shop, where, new = changing, ["--dir", changing.folder], "whsec_Canary7Rolled"
    done = give(f"notice_secret={new}", "roll", STRIPE, *where, "-o", "json")
    rolled = json.loads(done.stdout)
    assert rolled["key_fingerprint"] == fingerprint(KEY)
    assert rolled["notice_secret_fingerprint"] == fingerprint(new)
    assert (rolled["changed_by"], rolled["notice_path"]) == ("demo", f"/notices/{STRIPE}")
    assert "earlier_secret_valid_until" in rolled
    for node in shop.nodes:
        assert listed(STRIPE, "--admin", node["admin"]) == [rolled]
        assert notify(node, event(), new) == notify(node, event(), SECRET) == (200, None)

    give("notice_secret=whsec_third", "roll", STRIPE, "--keep-hours", 0, *where)
    assert notify(shop.node, event(), "whsec_third")[0] == 200
    assert notify(shop.node, event(), new) == notify(shop.node, event()) == (401, "forged")

    audit = shop.tell("audit")
    assert f"credentials roll link={STRIPE}" in audit and fingerprint(new) in audit
    shop.tell("audit", "--verify")
    pages = [shop.page(path)[2] for path in ("/admin/credentials", "/admin/audit", "/metrics")]
    assert not any(new in text for text in [audit, done.stdout.decode(), *pages])
    assert files_with(new, shop.folder) == []


def test_a_merchants_credential_has_its_own_path(shop: ProcessorDemo) -> None:
    merchant = shop.get("/v1/account").json["id"]
    account, path = [STRIPE, "--merchant", merchant, "--dir", shop.folder], f"{STRIPE}/{merchant}"
    assert notify(shop.node, event(), path=path) == (404, "no_credential")
    done = give(f"api_key={KEY}\nnotice_secret=whsec_own", "set", *account)
    assert f"/notices/{path} " in done.stdout.decode() and b"paid_to: gateway" in done.stderr
    assert notify(shop.node, event(), "whsec_own", path)[0] == 200
    assert notify(shop.node, event(), SECRET, path) == (401, "forged")
    assert notify(shop.node, event(), "whsec_own") == (401, "forged")
    assert [one["merchant"] for one in listed(*account)] == [merchant]
    must("links", "credentials", "remove", *account)
    assert notify(shop.nodes[2], event(), "whsec_own", path) == (404, "no_credential")


@pytest.mark.parametrize(
    "saved",
    [
        LINES.replace("\n", "\r\n").encode("utf-8-sig"),
        LINES.encode("utf-16"),
        f"# Stripe\n\nexport STRIPE_SECRET_KEY=\"{KEY}\" # test\nSTRIPE_WEBHOOK_SECRET='{SECRET}'",
        f"---\napi_key: {KEY}\u00a0\n  notice_secret : “{SECRET}”\n",
        json.dumps({"apiKey": KEY, "noticeSecret": SECRET}, indent=2),
    ],
    ids=["windows", "utf-16", "shell", "yaml", "json"],
)
def test_a_file_is_read_as_it_was_saved(
    shop: ProcessorDemo, tmp_path: Path, saved: str | bytes
) -> None:
    file = tmp_path / "stripe.env"
    file.write_bytes(saved.encode() if isinstance(saved, str) else saved)
    found = must("links", "credentials", "set", STRIPE, "--file", file, "--dir", shop.folder)
    assert found["key_fingerprint"] == fingerprint(KEY)
    assert found["notice_secret_fingerprint"] == fingerprint(SECRET)


def test_a_wrong_credential_is_refused_without_being_repeated(shop: ProcessorDemo) -> None:
    before, unknown = listed("--dir", shop.folder), "acct_" + "0" * 16 + "1"
    for text, arguments, code, words in [
        ("api_key=sk_live_Canary", [STRIPE], 64, "begins with sk_test_"),
        ("api_key=Canary", [ADYEN], 64, "merchant account"),
        ("notice_secret=whsec_Canary", [STRIPE], 64, "has no api_key"),
        ("api_key=sk_test_Canary", ["other"], 64, f"these do: {STRIPE}, {ADYEN}"),
        ("api_key=sk_test_Canary", [STRIPE, "--merchant", unknown], 64, "no such merchant"),
        ("\nsk_test_Canary", [STRIPE], 78, "input:2: this is not a field"),
        ("api_key=sk_test_Canary b", [STRIPE], 78, "has a blank"),
        ("api_key=sk_test_Canary\napi_key=b", [STRIPE], 78, "given twice"),
        ('api_key=Canary\naccount=a"b', [ADYEN], 78, "account may only have"),
        ('{"api_key": "Canary"', [STRIPE], 78, "JSON cannot be read"),
        ("Canary" * 10_000, [STRIPE], 78, "too long"),
        ("", [STRIPE], 78, "no credential in it"),
        ("", [STRIPE, "--file", "sk_test_Canary"], 78, "cannot be read"),
    ]:
        done = give(text, "set", *arguments, "--dir", shop.folder)
        assert (done.returncode, done.stdout) == (code, b""), (words, done.stderr)
        assert words.encode() in done.stderr and b"Canary" not in done.stderr
    unsigned = give(LINES, "set", STRIPE, "--admin", shop.node["admin"])
    assert unsigned.returncode == 78 and b"operator's certificate" in unsigned.stderr
    assert listed("--dir", shop.folder) == before


# Notifications


def test_each_bad_notification_has_its_status_metric_and_line(shop: ProcessorDemo) -> None:
    node, body = shop.node, event("Canary")
    name = "sunny_link_notifications_total"
    for outcome, status, sent in [
        ("forged", 401, {"body": body, "secret": "whsec_guess"}),
        ("stale", 400, {"body": body, "age": 600}),
        ("foreign", 403, {"body": event("Canary", livemode=True)}),
        ("unreadable", 422, {"body": b"<html>Canary"}),
        ("unknown_link", 404, {"body": body, "path": "Canary"}),
        ("unknown_link", 404, {"body": body, "path": f"{STRIPE}/Canary"}),
    ]:
        count = shop.metric(name, outcome=outcome)
        for _ in range(3):
            assert notify(node, **sent) == (status, outcome)
        assert shop.metric(name, outcome=outcome) >= count + 3
    file = shop.folder / "logs" / f"{node['id']}.log"
    eventually(lambda: "reason=stale" in file.read_text())
    log = file.read_text()
    lines = [line for line in log.splitlines() if "notification refused" in line]
    assert sum("reason=stale" in line for line in lines) == 1
    assert "Canary" not in log + shop.page("/metrics")[2]
    assert notify(node, b" " * 70_000)[0] == 413


def test_a_notice_about_no_payment_is_acknowledged(shop: ProcessorDemo) -> None:
    for node in shop.nodes:
        assert notify(node, event("000" + "Z" * 23)) == (200, None)
    assert notify(shop.node, event("0Z0" + "Z" * 23)) == (200, None)
    assert shop.metric("sunny_link_notices_ignored_total", link=STRIPE) == 1


def test_a_payment_uses_the_credential_that_was_set(shop: ProcessorDemo) -> None:
    intent = pay(shop.client)
    assert intent.status == "succeeded"
    shop.processor("stripe").await_notices()


# Through faults and backups


@pytest.fixture
def live(site: Site) -> Iterator[Processor]:
    account = {"name": "acct_live", "api_key": LIVE_KEY, "notice_secret": "whsec_x", "live": True}
    with running_processor("stripe", site.folder / "stripe", [account]) as processor:
        yield processor


@pytest.mark.long
def test_a_credential_outlives_a_rotation_a_lost_quorum_and_a_restore(
    site: Site, live: Processor
) -> None:
    original = SiteCluster(site, *THREE)
    original.sections["links"].append(
        {"name": STRIPE, "kind": "stripe", "mode": "live", "address": live.base}
    )
    for file in original.files:
        original.configure(file, **original.sections)
    original.copy_keyring_to(site.folder / "keyrings").start()
    assert give(f"api_key={LIVE_KEY}", "set", STRIPE, *original.asked).returncode == 0
    assert page_calls(live) == ["sessions", "expire"]
    live.set_accounts([live.accounts[0] | {"restricted_keys": {"rk_live_a": ["checkout"]}}])
    warning = give("api_key=rk_live_a", "set", STRIPE, *original.asked).stderr
    assert re.search(b"warning: the check page has failed: .* lacks a permission", warning)
    assert give(f"api_key={LIVE_KEY}", "set", STRIPE, *original.asked).returncode == 0
    first = listed(*original.asked)

    def results(link: str) -> list[tuple[str, str]]:
        cases = must("links", "check", link, *original.asked)["cases"]
        return [(case["name"], case["result"]) for case in cases]

    assert results(STRIPE) == [(it, "passed") for it in ("credentials", "page", "reports")]
    assert all(it.method == "GET" or "/checkout/sessions" in it.target for it in live.traffic())
    assert live.lines() == []
    assert results("acquirer") == [("connection", "passed"), ("payments", "skipped")]

    must("vault", "rotate", *original.asked)
    backup, secret = original.back_up(), "whsec_Canary7Kept"
    assert give(f"notice_secret={secret}", "roll", STRIPE, *original.asked).returncode == 0
    rolled = listed(*original.asked)
    for process in original.processes.values():
        process.terminate()
        assert process.wait(30) == 0

    original.start_node("eu-1")
    alone = original.nodes[0]
    eventually(lambda: "no leader" in original.read("/readyz"))
    eventually(lambda: notify(alone, event(livemode=True), secret)[0] == 200)
    assert notify(alone, event("000" + "Z" * 23, livemode=True), secret) == (503, "not_committed")
    assert 'outcome="not_committed"} 1' in original.read("/metrics")
    original.kill("eu-1")

    copy = SiteCluster(site, like=original).restore("--backup", backup)
    assert listed(*copy.asked) == first
    # A closed copy takes a key, as its adoption may need one. The original's later roll prevails.
    assert give(f"report_key={LIVE_KEY}", "roll", STRIPE, *copy.asked).returncode == 0
    eventually(copy.adopt)
    assert listed(*copy.asked) == rolled
    for folder in (site.backups, original.shop.parent, copy.shop.parent):
        assert files_with("Canary7Kept", folder) == []
