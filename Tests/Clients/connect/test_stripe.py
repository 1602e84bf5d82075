"""The Stripe connector and the simulated Stripe, each held to Stripe's own SDK."""

import io
import json
import os
import re
from collections.abc import Iterator
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any, get_args
from urllib.parse import urlsplit

import pytest
import stripe
from stripe.params.reporting import ReportRunCreateParamsParameters
from support import cards, checkout, sdk_parameters, sdk_types
from support.amounts import next_amount
from support.demo import Demo
from support.hooks import HookServer, hook_server
from support.money import PDF, advance, breaks
from support.paths import ROOT
from support.processors import Processor, ProcessorDemo, running_demo, running_processor
from support.stripe_shop import SHOP, assert_fits_sdk, awaited, client, leave
from support.waiting import eventually

RETURN = "https://shop.example/thanks"
PROOF = {
    "version": "2.2.0",
    "cryptogram": "AAAB+/kkQQAAAABgJSRBEEFgdI8=",
    "transaction_id": "f38e6948-5388-41a6-bca4-b49723c19437",
    "electronic_commerce_indicator": "05",
    "ares_trans_status": "Y",
    "exemption_indicator": "none",
    "requestor_challenge_indicator": "02",
}


def test_the_check_finds_wrong_parameters() -> None:
    def faults(body: str) -> list[str]:
        found = sdk_parameters.faults("POST", "/v1/payment_intents", body)
        return [it.removeprefix("/v1/payment_intents.") for it in found]

    valid = "amount=1&currency=usd&metadata[a]=b&expand[]=c"
    assert faults(valid) == []
    assert faults("amount=1.5") == ["amount cannot be '1.5'", "currency is missing"]
    assert faults(f"{valid}&captur_method=manual") == ["captur_method is unknown"]
    assert faults(f"{valid}&capture_method=later") == ["capture_method cannot be 'later'"]
    assert faults(f"{valid}&payment_method_options[card][three_d_secure][version]=2.2.0")


def literals(hint: Any) -> set[str]:
    """The words of the `Literal` in a type."""
    if isinstance(hint, str):
        return {hint}
    return {word for part in get_args(hint) for word in literals(part)}


@pytest.mark.parametrize("table", ["events", "transactions"])
def test_every_type_of_the_sdk_has_one_meaning(table: str) -> None:
    source = ROOT / "Sources/Core/StripeConnector/StripeTypes.swift"
    rows = source.read_text().split(f"static let {table}:")[1].split("\n    ]\n")[0]
    patterns = re.findall(r'"(.+?)"', rows)
    names = literals(stripe.Event.__annotations__["type"])
    if table == "transactions":
        names = literals(stripe.BalanceTransaction.__annotations__["type"])
        category, _ = sdk_parameters.members(ReportRunCreateParamsParameters)["reporting_category"]
        assert "partial_capture_reversal" in literals(category)
        names |= literals(category)
    assert len(names) > 50
    assert [it for it in names if sum(fnmatchcase(it, one) for one in patterns) != 1] == []
    assert [one for one in patterns if not any(fnmatchcase(it, one) for it in names)] == []


# The SDK as the simulation's client


@pytest.fixture(scope="module")
def hooks() -> Iterator[HookServer]:
    with hook_server() as server:
        yield server


@pytest.fixture(scope="module")
def simulated(module_path: Path, hooks: HookServer) -> Iterator[Processor]:
    accounts = [
        {**SHOP, "notice_urls": [hooks.url]},
        {**SHOP, "name": "uncleared", "api_key": "sk_test_uncleared", "card_numbers": False},
    ]
    with running_processor("stripe", module_path / "stripe", accounts) as processor:
        yield processor
        processor.await_notices()
        assert_fits_sdk(processor)


def pay(v1: Any, card: str | None = "pm_card_visa", **changes: Any) -> Any:
    terms = {"amount": next_amount(), "currency": "usd", "confirm": True, "payment_method": card}
    return v1.payment_intents.create({**terms, **changes})


def typed(number: str = cards.VISA) -> dict[str, Any]:
    return {"type": "card", "card": cards.card(number)}


def saved_cards(processor: Processor) -> list[dict[str, Any]]:
    return [json.loads(it) for it in processor.control("cards")[1:]]


def test_the_sdk_pays_and_verifies_the_events(simulated: Processor, hooks: HookServer) -> None:
    v1 = client(simulated)
    held = pay(v1, None, payment_method_data=typed(), capture_method="manual")
    assert (held.status, held.amount_capturable) == ("requires_capture", held.amount)
    expand = ["latest_charge.balance_transaction"]
    paid = v1.payment_intents.capture(held.id, {"amount_to_capture": 1000, "expand": expand})
    assert paid.latest_charge.balance_transaction.net == 975
    assert v1.refunds.create({"payment_intent": held.id}).amount == 1000
    with pytest.raises(stripe.InvalidRequestError) as refusal:
        v1.payment_intents.cancel(held.id)
    assert refusal.value.code == "payment_intent_unexpected_state"
    with pytest.raises(stripe.CardError) as decline:
        pay(v1, "pm_card_visa_chargeDeclinedInsufficientFunds")
    assert decline.value.error and decline.value.error.decline_code == "insufficient_funds"
    simulated.await_notices()
    assert set(hooks.types(SHOP["notice_secret"])) >= {
        *("payment_intent.amount_capturable_updated", "payment_intent.succeeded"),
        *("payment_intent.payment_failed", "refund.created"),
    }
    with pytest.raises(stripe.SignatureVerificationError):
        hooks.events("whsec_other")


def test_keys_and_clearance_belong_to_one_account(simulated: Processor) -> None:
    with pytest.raises(stripe.AuthenticationError):
        pay(client(simulated, "sk_live_simulated"))
    uncleared = client(simulated, "sk_test_uncleared")
    with pytest.raises(stripe.StripeError, match="generally unsafe"):
        pay(uncleared, None, payment_method_data=typed())
    with pytest.raises(stripe.InvalidRequestError, match="unknown parameter: transfer_group"):
        pay(uncleared, transfer_group="a")
    with pytest.raises(stripe.InvalidRequestError, match="No such"):
        client(simulated).payment_intents.retrieve(pay(uncleared).id)


def test_a_key_replays_its_first_result_also_an_error(simulated: Processor) -> None:
    intents = client(simulated).payment_intents
    terms, key = {"amount": next_amount(), "currency": "usd"}, {"idempotency_key": "first"}
    made = intents.create(terms, key)
    assert intents.create(terms, key).id == made.id
    with pytest.raises(stripe.IdempotencyError):
        intents.create({**terms, "currency": "eur"}, key)
    early = {"idempotency_key": "early"}
    with pytest.raises(stripe.InvalidRequestError, match="requires_payment_method"):
        intents.capture(made.id, {}, early)
    intents.confirm(made.id, {"payment_method": "pm_card_visa"})
    with pytest.raises(stripe.InvalidRequestError, match="requires_payment_method"):
        intents.capture(made.id, {}, early)


def test_the_page_leads_through_a_challenge(simulated: Processor) -> None:
    v1 = client(simulated)
    session = checkout.new_session(v1, next_amount(), success_url=RETURN)
    card = {"number": checkout.ASKS_CARDHOLDER, "exp_month": "1", "exp_year": "40"}
    challenge = checkout.fetch(session.url, card).headers["location"]
    assert checkout.fetch(challenge, {"result": "pass"}).headers["location"] == RETURN
    done = v1.checkout.sessions.retrieve(session.id, {"expand": ["payment_intent"]})
    assert (done.status, done.payment_intent.status) == ("complete", "succeeded")
    with pytest.raises(stripe.InvalidRequestError):
        v1.checkout.sessions.expire(session.id)


def test_the_sdk_attaches_charges_and_detaches_a_card(
    simulated: Processor, hooks: HookServer
) -> None:
    v1 = client(simulated)
    owner, other = (v1.customers.create().id for _ in range(2))
    card = v1.payment_methods.attach("pm_card_de", {"customer": owner})
    assert (card.customer, card.card.country) == (owner, "DE")
    paid = pay(v1, card.id, customer=owner, off_session=True)
    with pytest.raises(stripe.InvalidRequestError, match="does not belong"):
        pay(v1, card.id, customer=other)
    assert simulated.control(f"replace-card payment {paid.id}") == ["ok replace-card count 1"]
    assert v1.payment_methods.retrieve(card.id).card.last4 == "0017"
    assert v1.payment_methods.detach(card.id).customer is None
    with pytest.raises(stripe.InvalidRequestError, match="not attached"):
        v1.payment_methods.detach(card.id)
    with pytest.raises(stripe.InvalidRequestError, match="may not be used again"):
        pay(v1, card.id, customer=owner)
    (kept,) = (it for it in saved_cards(simulated) if it["id"] == card.id)
    assert (kept["payments"], kept["removed"]) == ([paid.id], True)
    assert v1.customers.delete(other).deleted
    simulated.await_notices()
    events = {it.type: it.to_dict()["data"] for it in hooks.events(SHOP["notice_secret"])}
    assert events["payment_method.detached"]["previous_attributes"] == {"customer": owner}
    assert events["payment_method.automatically_updated"]["object"]["card"]["last4"] == "0017"


def test_a_page_sets_up_the_card_of_a_wallet(simulated: Processor) -> None:
    v1 = client(simulated)
    terms = {"mode": "setup", "currency": "usd", "customer_creation": "always"}
    session = v1.checkout.sessions.create({**terms, "success_url": RETURN})
    assert checkout.fetch(session.url, {"result": "google_pay"}).headers["location"] == RETURN
    expand = ["setup_intent.payment_method", "setup_intent.latest_attempt"]
    done = v1.checkout.sessions.retrieve(session.id, {"expand": expand})
    card = done.setup_intent.payment_method
    assert (card.customer, card.card.wallet.type) == (done.customer, "google_pay")
    with pytest.raises(stripe.InvalidRequestError) as refusal:
        v1.setup_intents.cancel(done.setup_intent.id)
    assert refusal.value.code == "setup_intent_unexpected_state"


def test_a_payout_is_the_sum_of_its_transactions(simulated: Processor) -> None:
    v1 = client(simulated)
    pay(v1, amount=100_000, currency="eur")
    disputed = pay(v1, "pm_card_createDispute", currency="eur")
    (dispute,) = v1.disputes.list({"payment_intent": disputed.id})
    file = v1.files.create({"purpose": "dispute_evidence", "file": io.BytesIO(PDF)})
    evidence = {"receipt": file.id, "uncategorized_text": "winning_evidence"}
    assert v1.disputes.update(dispute.id, {"evidence": evidence}).status == "under_review"
    assert v1.disputes.retrieve(dispute.id).status == "won"
    simulated.control("settle")
    (payout,) = (it for it in v1.payouts.list() if it.currency == "eur")
    query = {"payout": payout.id, "limit": 2, "expand": ["data.source"]}
    lines = list(v1.balance_transactions.list(query).auto_paging_iter())
    assert [it.source.object for it in lines] == ["payout", *["dispute"] * 2, *["charge"] * 2]
    assert sum(it.net for it in lines[1:]) == payout.amount


def act_in_every_way(processor: Processor, hooks: HookServer) -> list[dict[str, Any]]:
    """Returns the objects of the events, and the balance transactions."""
    processor.await_notices()
    v1, before = client(processor), len(hooks.events(SHOP["notice_secret"]))
    for acts in (
        ["cancel"],
        ["expire"],
        ["capture", "settle-elsewhere"],
        ["capture 900", "refund 100", "dispute", "reverse-dispute", "dispute-again"],
    ):
        held = pay(v1, capture_method="manual", currency="chf")
        for act in acts:
            assert processor.control(f"{act} payment {held.id}")[0].endswith("count 1"), act
    processor.await_notices()
    events = [it.to_dict() for it in hooks.events(SHOP["notice_secret"])[before:]]
    return [it["data"]["object"] for it in events] + [
        it.to_dict() for it in v1.balance_transactions.list()
    ]


def test_acts_without_optional_members_have_the_types_of_the_sdk(
    simulated: Processor, hooks: HookServer
) -> None:
    simulated.control("optional-members off")
    try:
        objects = act_in_every_way(simulated, hooks)
    finally:
        simulated.control("reset")
    assert "'capture_before'" not in str(objects) and ": None" not in str(objects)
    assert [fault for it in objects for fault in sdk_types.faults(it)] == []


def test_acts_have_the_members_of_stripes_samples(simulated: Processor, hooks: HookServer) -> None:
    folder = os.environ.get("SUNNY_OUTSIDE_DATA")
    if folder is None:
        pytest.skip("SUNNY_OUTSIDE_DATA is not set")
    samples = json.loads((Path(folder) / "stripe/fixtures3.json").read_text())["resources"]
    objects = act_in_every_way(simulated, hooks)
    assert {it["object"] for it in objects} == {
        *("payment_intent", "charge", "refund", "dispute", "payout", "balance_transaction")
    }
    for one in objects:
        given = {name for name, value in one.items() if value is not None}
        assert given - set(samples[one["object"]]) == set()


# The connector as a client


def use_cards(demo: Demo) -> list[Any]:
    """Pays in every way that needs no browser, and returns the payments that keep their money."""
    v1 = demo.client.v1
    with pytest.raises(stripe.CardError) as decline:
        pay(v1, "pm_card_visa_chargeDeclinedInsufficientFunds")
    assert decline.value.error and decline.value.error.decline_code == "insufficient_funds"
    v1.payment_intents.cancel(pay(v1, capture_method="manual").id)
    billing = {"name": "Ada", "address": {"line1": "1 Way", "postal_code": "1", "country": "DE"}}
    card = {**typed(), "billing_details": billing}
    sale = pay(v1, None, payment_method_data=card, statement_descriptor_suffix="TEA")
    refund = v1.refunds.create({"payment_intent": sale.id, "amount": 100})
    options = {"card": {"three_d_secure": PROOF}}
    proven = pay(v1, "pm_card_threeDSecure2Required", payment_method_options=options)
    customer = v1.customers.create().id
    setup = {"customer": customer, "payment_method": "pm_card_visa", "confirm": True}
    assert v1.setup_intents.create(setup).status == "succeeded"
    first = pay(v1, customer=customer, setup_future_usage="off_session")
    later = pay(v1, first.payment_method, customer=customer, off_session=True)
    options = {"card": {"mit_exemption": {"network_transaction_id": "123456789012345"}}}
    elsewhere = pay(
        v1,
        "pm_card_authenticationRequiredOnSetup",
        off_session=True,
        payment_method_options=options,
    )
    assert refund.status in ("pending", "succeeded")
    return [awaited(v1, it, "succeeded") for it in (sale, proven, first, later, elsewhere)]


def ask_browser(demo: Demo) -> tuple[Any, str, Any, str]:
    """A challenge and a processor's page, with their addresses. A second page is given up."""
    v1 = demo.client.v1
    options = {"card": {"request_three_d_secure": "challenge"}}
    challenged = pay(v1, return_url=RETURN, payment_method_options=options)
    page = {"payment_method_data": {"type": "processor_page"}, "return_url": RETURN}
    v1.payment_intents.cancel(pay(v1, None, **page).id)
    paged = pay(v1, None, **page)
    first, second = (leave(it.next_action.redirect_to_url.url, demo) for it in (challenged, paged))
    return challenged, first, paged, second


def win_dispute(demo: Demo) -> None:
    bases: Any = {"api": demo.base, "files": demo.base}
    v1: Any = stripe.StripeClient(demo.key, base_addresses=bases, max_network_retries=0).v1
    pay(v1, "pm_card_createDispute")
    (dispute,) = eventually(lambda: v1.disputes.list().data)
    file = v1.files.create({"purpose": "dispute_evidence", "file": io.BytesIO(PDF)})
    evidence = {"receipt": file.id, "uncategorized_text": "winning_evidence"}
    v1.disputes.update(dispute.id, {"evidence": evidence})
    eventually(lambda: v1.disputes.retrieve(dispute.id).status == "won")


@pytest.mark.long
def test_every_call_of_the_connector_has_the_types_of_the_sdk(tmp_path: Path) -> None:
    with running_demo(ProcessorDemo(tmp_path / "demo", "stripe")) as demo:
        processor = demo.processor("stripe")
        use_cards(demo)
        challenged, challenge, paged, page = ask_browser(demo)
        checkout.fetch(challenge, {"result": "pass"})
        checkout.fetch(page, {"number": cards.VISA, "exp_month": "1", "exp_year": "40"})
        for intent in (challenged, paged):
            awaited(demo.client.v1, intent, "succeeded")
        win_dispute(demo)
        processor.control("settle")
        last = ("payout=po_", "/cancel", "/expire")
        eventually(lambda: all(it in str(processor.traffic("call")) for it in last))
        calls = {it.removesuffix("Params") for it in assert_fits_sdk(processor)}
        assert calls >= {
            *(
                f"PaymentIntent{it}"
                for it in ("Create", "Confirm", "Retrieve", "Capture", "Cancel")
            ),
            *("SessionCreate", "SessionRetrieve", "SessionExpire", "SetupIntentCreate"),
            *("RefundCreate", "PayoutList", "BalanceTransactionList", "FileCreate"),
            *("DisputeList", "DisputeRetrieve", "DisputeUpdate"),
        }


def save_cards(demo: ProcessorDemo) -> None:
    """Saves cards on the page, in a payment and in setups, and uses and removes them."""
    v1: Any = demo.client.v1
    processor, customer = demo.processor("stripe"), v1.customers.create().id
    page = {"payment_method_data": {"type": "processor_page"}, "return_url": RETURN}

    def opened(intent: Any) -> str:
        return leave(intent.next_action.redirect_to_url.url, demo)

    def set_up(**terms: Any) -> Any:
        return v1.setup_intents.create({"customer": customer, "confirm": True, **terms})

    first = pay(v1, None, customer=customer, setup_future_usage="off_session", **page)
    checkout.fetch(opened(first), {"result": "apple_pay"})
    awaited(v1, first, "succeeded")
    setup = set_up(**page)
    checkout.fetch(opened(setup), {"number": cards.VISA, "exp_month": "1", "exp_year": "40"})
    eventually(lambda: v1.setup_intents.retrieve(setup.id).status == "succeeded")
    card = v1.setup_intents.retrieve(setup.id).payment_method
    awaited(v1, pay(v1, card, customer=customer, off_session=True), "succeeded")
    assert [len(it["payments"]) for it in saved_cards(processor)] == [1, 2]
    processor.control("update-card")
    eventually(lambda: v1.payment_methods.retrieve(card).card.exp_year == 2041)
    v1.payment_methods.detach(card)
    eventually(lambda: [it["removed"] for it in saved_cards(processor)] == [False, True])

    lost = saved_cards(processor)[0]
    client(processor).customers.delete(lost["customer"])
    with pytest.raises(stripe.CardError) as gone:
        pay(v1, first.payment_method, customer=customer, off_session=True)
    assert gone.value.code == "payment_method_not_available"

    asking = {"payment_method": "pm_card_authenticationRequired", "return_url": RETURN}
    passed = set_up(**asking)
    checkout.fetch(opened(passed), {"result": "pass"})
    eventually(lambda: v1.setup_intents.retrieve(passed.id).status == "succeeded")
    v1.setup_intents.cancel(set_up(**asking).id)
    eventually(lambda: "/cancel" in str(processor.traffic("call")))


def test_without_clearance_cards_travel_as_tokens_and_references(tmp_path: Path) -> None:
    with running_demo(ProcessorDemo(tmp_path / "demo", "stripe:page")) as demo:
        v1, processor = demo.client.v1, demo.processor("stripe")
        # Both numbers end in 0002.
        awaited(v1, pay(v1, "pm_card_br"), "succeeded")
        with pytest.raises(stripe.CardError):
            pay(v1, None, payment_method_data=typed(checkout.DECLINED))
        bodies = [it.request for it in processor.traffic("call") if it.target.endswith("/confirm")]
        assert [it.rsplit("&", 1)[1] for it in bodies] == [
            "payment_method=pm_card_br",
            "payment_method=pm_card_visa_chargeDeclined",
        ]
        save_cards(demo)
        assert assert_fits_sdk(processor) >= {
            *("PaymentMethodRetrieveParams", "PaymentMethodDetachParams", "SessionCreateParams"),
            *("SetupIntentCreateParams", "SetupIntentRetrieveParams", "SetupIntentCancelParams"),
        }


@pytest.mark.long
def test_one_gateway_is_the_stripe_of_another(tmp_path: Path, own_demo: Demo) -> None:
    front, back = ProcessorDemo(tmp_path / "front", "stripe"), own_demo.client.v1
    try:
        front.start()
        hook: Any = {"url": f"{front.base}/notices/acquirer-1", "enabled_events": ["*"]}
        secrets = tmp_path / "secrets"
        secrets.write_text(
            f"api_key={own_demo.key}\nnotice_secret={back.webhook_endpoints.create(hook).secret}\n"
        )
        front.tell("links", "credentials", "roll", "acquirer-1", "--file", secrets)
        file = front.folder / "settings.json"
        settings = json.loads(file.read_text())
        settings["acquirers"][0]["port"] = urlsplit(own_demo.base).port
        file.write_text(json.dumps(settings))
        front.restart_node()

        paid = use_cards(front)
        challenged, challenge, paged, page = ask_browser(front)
        checkout.fetch(challenge, {"answer": "approve"})
        checkout.send_form(page)
        paid += [awaited(front.client.v1, it, "succeeded") for it in (challenged, paged)]

        def outcomes() -> dict[str, list[int]]:
            found: dict[str, list[int]] = {}
            for intent in back.payment_intents.list({"limit": 100}):
                found.setdefault(intent.status, []).insert(0, intent.amount_received)
            return found

        eventually(lambda: outcomes().get("succeeded") == [it.amount for it in paid])
        # A new owner of the link sends no close within its quiet period.
        eventually(lambda: "requires_capture" not in outcomes())
        eventually(lambda: [it.amount for it in back.refunds.list()] == [100])
        eventually(lambda: front.client.v1.refunds.list().data[0].status == "succeeded")
        ended = ["complete", "expired"]
        eventually(lambda: [it.status for it in back.checkout.sessions.list()] == ended)

        win_dispute(front)
        advance(own_demo, 1)
        eventually(lambda: back.balance.retrieve().pending[0].amount == 0)
        advance(own_demo, 1)
        # Only the other gateway's payout makes this one's money available.
        eventually(lambda: front.client.v1.balance.retrieve().pending[0].amount == 0)
        assert breaks(front) == []
        assert front.processor("stripe").lines() == []
    finally:
        front.stop()
