"""Fraud screening as a merchant meets it: outcomes, reviews, rules and card testing."""

import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from urllib.parse import parse_qs, urlsplit

import pytest
import stripe
from playwright.sync_api import Browser
from support import cards, checkout, wire
from support.amounts import next_amount
from support.browser import visitor
from support.cluster import Cluster
from support.demo import Demo, address, run
from support.money import Merchant, operate
from support.radar import COUNTRIES, NUMBERS, attempt, explain, rules
from support.waiting import eventually


@pytest.fixture
def shop(own_demo: Demo) -> Merchant:
    return Merchant(own_demo)


def feature(text: str, name: str) -> int:
    return int(re.findall(rf"\b{name}=(\d+)", text)[-1])


def test_without_a_model_a_payment_goes_by_rules_and_says_so(shop):
    charge = attempt(shop, 1000, radar_options={"session": "browser-1"})
    assert (charge.outcome.type, charge.outcome.risk_level) == ("authorized", "not_assessed")
    assert (charge.review, charge.radar_options.session) == (None, "browser-1")
    attempt(shop, 1000)
    story = explain(shop, charge.id)
    assert "no model installed: decided by rules" in story
    assert feature(story, "card_payments_hour") == 0


@pytest.mark.parametrize("card", ["radarBlock", "riskLevelHighest"])
def test_a_blocked_payment_reaches_no_acquirer_and_takes_another_card(shop, card):
    amount = next_amount()
    sale = {"amount": amount, "currency": "usd", "payment_method": f"pm_card_{card}"}
    errors = []
    for _ in range(2):
        with pytest.raises(stripe.CardError) as caught:
            shop.v1.payment_intents.create({**sale, "confirm": True}, {"idempotency_key": "order"})
        errors.append(caught.value.json_body["error"])
    assert errors[0] == errors[1]
    assert (errors[0]["code"], errors[0]["decline_code"]) == ("card_declined", "fraudulent")
    charge = shop.v1.charges.retrieve(errors[0]["charge"])
    outcome = charge.outcome
    assert (outcome.type, outcome.network_status) == ("blocked", "not_sent_to_network")
    assert (outcome.reason, outcome.risk_level) == ("highest_risk_level", "highest")
    assert outcome.risk_score >= 75 and charge.fraud_details.stripe_report == "fraudulent"
    assert shop.events("charge.*") == ["charge.failed"]
    assert not shop.demo.journal.movements(amount)
    paid = shop.v1.payment_intents.confirm(charge.payment_intent, {"payment_method": "pm_card_us"})
    assert paid.status == "succeeded"


def test_reviews_open_and_close(shop):
    charges = [attempt(shop, 1000, "riskLevelElevated") for _ in range(4)]
    held = attempt(shop, 1000, "riskLevelElevated", capture_method="manual")
    outcome = charges[0].outcome
    assert (outcome.type, outcome.reason) == ("manual_review", "elevated_risk_level")
    assert shop.v1.payment_intents.retrieve(held.payment_intent).review == held.review
    shop.v1.payment_intents.cancel(held.payment_intent)
    shop.v1.refunds.create({"charge": charges[0].id, "reason": "fraudulent"})
    shop.v1.refunds.create({"charge": charges[1].id})
    # Each is closed before the page behind it is read.
    approved = [
        shop.v1.reviews.approve(review.id).charge
        for review in shop.v1.reviews.list({"limit": 1}).auto_paging_iter()
    ]
    assert approved == [charges[3].id, charges[2].id]
    shop.v1.refunds.create({"charge": charges[2].id})
    shop.v1.reviews.approve(charges[0].review)
    found = [shop.v1.reviews.retrieve(charge.review) for charge in [*charges, held]]
    reasons = ["refunded_as_fraud", "refunded", "approved", "approved", "canceled"]
    assert [(it.open, it.closed_reason) for it in found] == [(False, it) for it in reasons]
    assert shop.v1.reviews.list().data == []
    assert shop.events("review.*") == ["review.opened"] * 5 + ["review.closed"] * 5
    opened = shop.v1.events.list({"type": "review.opened"}).data
    assert [event.data.object.open for event in opened] == [True] * 5

    other = Merchant(shop.demo).v1.reviews
    for act in (other.retrieve, other.approve, lambda it: other.list({"starting_after": it})):
        with pytest.raises(stripe.InvalidRequestError, match="No such review"):
            act(held.review)


def test_rules_act_in_the_order_of_their_actions(shop, tmp_path):
    file = tmp_path / "rules.txt"
    file.write_text(
        "# The order of the lines does not count.\n"
        "Review if :amount_in_usd: > 100\n"
        "Block if :amount_in_usd: > 1000 or :card_funding: = 'prepaid'\n\n"
        "Allow if ::trusted:: = 'yes'\n"
    )
    review, block, allow = (rule["id"] for rule in rules(shop, "set", file)["rules"])
    trusted = {"metadata": {"trusted": "yes"}}
    for charge, expected in [
        (attempt(shop, 10_001), ("manual_review", review)),
        (attempt(shop, 100_001), ("blocked", block)),
        (attempt(shop, 500, "mastercard_prepaid"), ("blocked", block)),
        (attempt(shop, 100_001, **trusted), ("authorized", allow)),
        (attempt(shop, 500, "riskLevelHighest", **trusted), ("authorized", allow)),
    ]:
        assert (charge.outcome.type, charge.outcome.rule.id) == expected
        assert charge.outcome.reason == "rule"
    assert attempt(shop, 500, "radarBlock", **trusted).outcome.type == "blocked"
    assert attempt(shop, 10_000).outcome.type == "authorized"
    assert attempt(Merchant(shop.demo), 100_001).outcome.type == "authorized"

    blocked = attempt(shop, 100_001)
    rules(shop, "remove", block)
    assert attempt(shop, 100_001).outcome.type == "manual_review"
    # The decision is a fact.
    assert shop.v1.charges.retrieve(blocked.id, {"expand": ["outcome.rule"]}) == blocked
    assert rules(shop, "add", "review if :amount_in_usd: > 100")["id"] == review
    assert [rule["id"] for rule in rules(shop, "list")["rules"]] == [review, allow]
    file.write_text("")
    assert rules(shop, "set", file) == {"rules": []}


def test_a_rule_sees_the_address_of_the_customer(shop: Merchant) -> None:
    customer = shop.v1.customers.create({"email": "ada@fraud.example"}).id
    rule = "Block if :email_domain: = 'fraud.example'"
    before = attempt(shop, 1000, customer=customer)
    assert rules(shop, "test", rule)["examples"] == [before.id]
    assert rules(shop, "add", rule)["warnings"] == []
    assert attempt(shop, 1000, customer=customer).outcome.type == "blocked"
    assert attempt(shop, 1000, customer=customer, receipt_email="ada@shop.example").paid


def test_a_rule_over_what_is_not_known_matches_nothing_and_says_so(shop: Merchant) -> None:
    rule = "Block if :risk_level: != 'normal'"
    done = run("rules", "add", rule, "--dir", shop.demo.folder, "--key", shop.key)
    assert done.returncode == 0 and "warning: No risk model is installed" in done.stderr
    (warning,) = rules(shop, "test", rule)["warnings"]
    assert rules(shop, "list")["rules"][0]["warnings"] == [warning]
    assert attempt(shop, 1000).outcome.type == "authorized"
    assert attempt(shop, 1000, "riskLevelElevated").outcome.type == "blocked"
    rules(shop, "add", "Review if :risk_level: = 'not_assessed'")
    assert attempt(shop, 1000).outcome.type == "manual_review"


@pytest.mark.parametrize("capture", ["automatic", "manual"])
def test_an_approval_with_a_wrong_code_is_reversed(shop: Merchant, capture: str) -> None:
    review = rules(shop, "add", "Review if :cvc_check: = 'fail'")["id"]
    watched = attempt(shop, 1000, "cvcCheckFail", capture_method=capture)
    assert (watched.outcome.type, watched.outcome.rule.id) == ("manual_review", review)
    assert [it.charge for it in shop.v1.reviews.list()] == [watched.id]

    block, amount = rules(shop, "add", "Block if :cvc_check: = 'fail'")["id"], next_amount()
    charge = attempt(shop, amount, "cvcCheckFail", capture_method=capture)
    outcome = charge.outcome
    assert (outcome.type, outcome.reason, outcome.rule.id) == ("blocked", "rule", block)
    assert outcome.network_status == "reversed_after_approval"
    assert (charge.status, charge.failure_code) == ("failed", "incorrect_cvc")
    assert charge.payment_method_details.card.checks.cvc_check == "fail"
    assert [row["state"] for row in shop.demo.journal.movements(amount)] == ["reversed"]
    assert shop.events("charge.failed") == ["charge.failed"]
    assert "approved with cvc_check fail, and blocked" in explain(shop, charge.id)
    matched = rules(shop, "test", "Block if :cvc_check: = 'fail'")["matched"]
    assert (matched["blocked"], matched["succeeded"]) == (1, 1)
    paid = shop.v1.payment_intents.confirm(charge.payment_intent, {"payment_method": "pm_card_us"})
    assert paid.status in ("succeeded", "requires_capture") and paid.review is None


def test_a_rule_asks_the_cardholder(shop):
    rules(shop, "add", "Request 3D Secure if :amount_in_usd: >= 50")
    rules(shop, "add", "Block if :amount_in_usd: >= 50 and not :is_3d_secure:")
    amount = 5000 + next_amount()
    payment = shop.pay(amount, return_url="https://shop.example/")
    assert payment.status == "requires_action" and not shop.demo.journal.movements(amount)
    page = urlsplit(payment.next_action.redirect_to_url.url).path
    assert wire.send(shop.demo.base, "POST", page, {"answer": "approve"}).status == 303
    assert shop.v1.payment_intents.retrieve(payment.id).status == "succeeded"
    assert explain(shop, payment.id).count("3-D Secure was requested") == 1
    assert attempt(shop, 5000, off_session=True).outcome.type == "blocked"


def test_a_rule_is_tested_on_the_features_of_the_past(shop):
    _, second, third = (attempt(shop, 1000) for _ in range(3))
    attempt(shop, 1000, "chargeDeclined")
    report = {"fraud_details": {"user_report": "fraudulent"}}
    assert shop.v1.charges.update(third.id, report).fraud_details.user_report == "fraudulent"
    tally = rules(shop, "test", "Block if :total_charges_per_card_number_hourly: >= 1")
    none = dict.fromkeys(["blocked", "declined", "fraudulent", "refunded", "succeeded"], 0)
    assert tally["tested"] == {**none, "succeeded": 2, "fraudulent": 1, "declined": 1}
    assert tally["matched"] == {**none, "succeeded": 1, "fraudulent": 1}
    assert tally["examples"] == [third.id, second.id] and rules(shop, "list") == {"rules": []}
    # The card remembers the report, once.
    shop.v1.refunds.create({"charge": third.id, "reason": "fraudulent"})
    assert feature(explain(shop, attempt(shop, 1000).id), "card_frauds") == 1


def test_wrong_rules_and_options_are_rejected_with_their_place(shop, tmp_path):
    file = tmp_path / "rules.txt"
    file.write_text("Allow if :has_cvc:\nBlock if :risk_scor: > 5\n")
    done = run("rules", "check", file)
    assert done.returncode == 64 and f"{file}:2:10" in done.stderr
    assert "did you mean :risk_score:?" in done.stderr
    shown, mark = done.stderr.splitlines()[-2:]
    assert shown.index(":risk_scor:") == mark.index("^")
    assert ":ring_size:  number" in run("rules", "attributes").stdout

    route, many = "/v1/radar/rules", [f"Block if :risk_score: = {it}" for it in range(201)]
    sale = {"amount": 500, "currency": "usd", "payment_method": "pm_card_visa"}
    for path, form, message in [
        (route, {"rule": "Block if :risk_score: >"}, "column 24: expected a number"),
        (route, {"rule": f"Block if ::card:: = '{cards.REAL_LOOKING}'"}, "card number"),
        (f"{route}/replace", {}, "Missing"),
        (f"{route}/replace", {f"rules[{n}]": it for n, it in enumerate(many)}, "200 rules"),
        ("/v1/payment_intents", {**sale, "radar_options[session]": "a"}, "confirm=true"),
        ("/v1/payment_intents", {**sale, "radar_options[ip_address]": "1.2.3"}, "IPv4"),
    ]:
        answer = shop.demo.post(path, form)
        assert answer.status == 400 and message in answer.error["message"]
    assert shop.demo.send("DELETE", f"{route}/rule_00000000000000000").status == 404


def test_card_testing_at_the_payment_page_is_challenged_at_its_twentieth_card(shop):
    link = shop.v1.payment_links.create({"line_items": [checkout.line(101)]})
    for number in NUMBERS[:22]:
        checkout.send_form(link.url, number)
    intents = shop.v1.payment_intents.list({"limit": 100}).data[::-1]
    assert [it.status for it in intents] == ["succeeded"] * 19 + ["requires_action"] * 3
    story = explain(shop, intents[19].id)
    assert "card testing: 19 cards in a row from one address," in story
    assert "3-D Secure was requested" in story

    rules(shop, "add", "Block if :is_card_testing:")
    checkout.send_form(link.url, NUMBERS[22])
    charges = shop.v1.charges.list({"limit": 100}).data[::-1]
    assert [it.outcome.type for it in charges] == ["authorized"] * 19 + ["blocked"]
    assert len(shop.demo.journal.movements(101)) == 19
    story = explain(shop, charges[19].id)
    assert "card testing: 19 cards in a row from one address," in story
    assert "blocked: no acquirer has seen it" in story
    # The shop's server, at the same address, is no payer.
    assert attempt(shop, 1000, "amex").outcome.type == "authorized"


def test_many_good_cards_from_one_address_are_no_card_testing(shop):
    office = {"radar_options": {"ip_address": "198.51.100.7"}}
    for country in COUNTRIES:
        assert shop.pay(2500, country, **office).status == "succeeded"


def test_an_offices_approved_coffees_are_reviewed_or_challenged(shop: Merchant) -> None:
    office = {"radar_options": {"ip_address": "198.51.100.7"}}
    charges = [
        attempt(shop, 180, it, error_on_requires_action=True, **office) for it in COUNTRIES[:21]
    ]
    assert [it.outcome.type for it in charges] == ["authorized"] * 19 + ["manual_review"] * 2
    assert shop.pay(180, COUNTRIES[21], **office).status == "requires_action"


def test_a_ring_is_an_attribute(shop):
    rules(shop, "add", "Review if :ring_size: >= 6")
    device = {"radar_options": {"session": "one-phone"}}
    charges = [
        attempt(shop, 2500, country, customer=shop.v1.customers.create().id, **device)
        for country in COUNTRIES[:6]
    ]
    assert [it.outcome.type for it in charges] == ["authorized"] * 5 + ["manual_review"]
    assert "ring: at least 6 accounts" in explain(shop, charges[-1].id)


@pytest.mark.long
def test_the_page_sends_its_rhythm_as_a_signal(shop, browser: Browser):
    session = checkout.new_session(shop.v1, 1500)
    with visitor(browser) as page:
        page.goto(session.url)
        checkout.fill(page)
        page.fill("#number", "")
        page.locator("#number").press_sequentially(cards.VISA)
        with page.expect_request(lambda request: request.method == "POST") as sent:
            page.click("#pay")
        checkout.persist(page)
    rhythm = parse_qs(sent.value.post_data)["rhythm"][0]
    gaps = [int(gap) for gap in rhythm.split(";")[0].split(",")]
    assert len(gaps) >= 16 and gaps == sorted(gaps) and not any(gap % 10 for gap in gaps)

    for sent_rhythm, expected in [("10," * 15 + "10;", ["100"]), ("<b>", []), ("", [])]:
        session = checkout.new_session(shop.v1, 1500)
        checkout.send_form(session.url, rhythm=sent_rhythm)
        paid = shop.v1.checkout.sessions.retrieve(session.id)
        assert paid.status == "complete"
        assert re.findall(r"robot_likeness=(\d+)", explain(shop, paid.payment_intent)) == expected


def test_erasure_takes_the_payer_and_the_profiles(shop):
    customer = shop.v1.customers.create().id
    payer = {"radar_options": {"ip_address": "203.0.113.9", "session": "phone-of-ada"}}
    rules(shop, "add", "Review if :ip_address: = '203.0.113.9'")
    charge = attempt(shop, 1000, customer=customer, **payer)
    assert shop.v1.reviews.retrieve(charge.review).ip_address == "203.0.113.9"
    operate(shop.demo, "vault", "erase", customer)
    shop.demo.kill_node()
    shop.demo.restart_node()
    review = shop.v1.reviews.retrieve(charge.review, {"expand": ["charge.outcome.rule"]})
    assert review.open and "203.0.113.9" not in str(review) and "of-ada" not in str(review)
    story = explain(shop, attempt(shop, 1000, **payer).id)
    counts = ["card_payments_hour", "address_payments_hour", "device_payments_day"]
    assert [feature(story, name) for name in counts] == [0, 0, 0]


@pytest.fixture
def cluster(tmp_path: Path) -> Iterator[Cluster]:
    cluster = Cluster(tmp_path / "cluster")
    cluster.shape = ["--nodes", 3, "--acquirers", 1]
    try:
        yield cluster.start()
        cluster.assert_reconciled()
    finally:
        cluster.stop()


@pytest.mark.long
def test_a_run_of_declined_cards_dies_at_its_twentieth_under_a_new_leader(cluster):
    def outcome(base: str, country: str, payer: str = "203.0.113.5") -> Any:
        v1 = cluster.client_at(base, 5).v1
        sale = {"amount": 2500, "currency": "usd", "payment_method": f"pm_card_{country}"}
        with pytest.raises(stripe.CardError) as caught:
            v1.payment_intents.create(
                {**sale, "confirm": True, "radar_options": {"ip_address": payer}}
            )
        return v1.charges.retrieve(caught.value.error.charge).outcome

    eventually(lambda: cluster.get("/v1/radar/rules").status == 200)
    operate(cluster, "rules", "add", "Block if :ip_address: = '203.0.113.6'")
    leader = cluster.leader()
    cluster.control("decline 51")
    found = [outcome(cluster.base, country).type for country in COUNTRIES[:19]]
    assert found == ["issuer_declined"] * 19
    cluster.kill(leader)
    base = address(cluster.node_called(next(it for it in cluster.names if it != leader))["http"])
    assert outcome(base, "us", "203.0.113.6").type == "blocked"
    # The first payments of a term may go without their features.
    eventually(lambda: outcome(base, "us", "203.0.113.6").risk_level != "unknown")
    assert [outcome(base, country).type for country in COUNTRIES[19:]] == ["blocked"] * 5
    cluster.restart_all(leader)
