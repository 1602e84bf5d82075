"""Routing: traffic follows approvals, rules bind, and a fallback never moves money twice."""

import json
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pytest
import stripe
from support.amounts import next_amount
from support.cards import card
from support.cluster import Cluster
from support.counters import growth
from support.demo import Demo, run
from support.journal import AcquirerJournal
from support.load import Load, expectation
from support.waiting import eventually

FIRST, SECOND = "acquirer-1", "acquirer-2"

RULES = """
routing:
  strategy: ordered
  costs:
    - {link: acquirer-1, basis_points: 200}
    - {link: acquirer-2, basis_points: 100}
  rules:
    - {name: euro, currency: [eur], links: [acquirer-2]}
    - {name: amex, brand: [amex], links: [acquirer-2]}
  shadow:
    name: thrifty
    strategy: cheapest
"""


def started(demo: Demo, policy: str) -> Iterator[Demo]:
    file = demo.folder.parent / "policy.yaml"
    file.write_text(policy)
    demo.shape += ["--routing", file]
    try:
        yield demo.start()
        demo.assert_reconciled()
    finally:
        demo.stop()


@pytest.fixture
def learning(tmp_path: Path) -> Iterator[Demo]:
    """The default policy on one node."""
    yield from started(Demo(tmp_path / "demo", acquirers=2), "routing: {strategy: best}\n")


@pytest.fixture(scope="module")
def ruled(module_path: Path) -> Iterator[Demo]:
    yield from started(Demo(module_path / "demo", acquirers=2), RULES)


@pytest.fixture
def shop(ruled: Demo) -> Iterator[Demo]:
    """One node that asks its acquirers in order, with both links up."""
    eventually(lambda: are_up(ruled))
    yield ruled
    for acquirer in (FIRST, SECOND):
        control(ruled, acquirer, "reset")


def tell(demo: Demo, *words: object) -> str:
    done = run(*words, "--dir", demo.folder)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def ask(demo: Demo, *words: object) -> Any:
    return json.loads(tell(demo, *words, "--output", "json"))


def are_up(demo: Demo) -> bool:
    [region] = ask(demo, "links", "list")["regions"]
    return all(link["session"] == "up" for link in region["links"])


def control(demo: Demo, acquirer: str, command: str) -> None:
    tell(demo, "demo", "control", acquirer, *command.split())


def states(demo: Demo, amount: int) -> list[list[str]]:
    """What each acquirer has of an amount."""
    journals = [AcquirerJournal(Path(one["journal"])) for one in demo.description["acquirers"]]
    return [[row["state"] for row in journal.movements(amount)] for journal in journals]


def pay(demo: Demo, key: str | None = None, **more: Any) -> Any:
    """The payment, whether it was declined or not."""
    parameters = {
        "amount": next_amount(),
        "currency": "usd",
        "payment_method": "pm_card_visa",
        "confirm": True,
        "automatic_payment_methods": {"enabled": True, "allow_redirects": "never"},
    }
    try:
        return demo.client.v1.payment_intents.create(
            {**parameters, **more}, {"idempotency_key": key} if key else {}
        )
    except stripe.CardError as error:
        return error.error.payment_intent


def routes(demo: Demo, payment: Any) -> list[dict[str, Any]]:
    [story] = ask(demo, "payments", "explain", payment.id)
    return [step["route"] for step in story["steps"] if "route" in step]


@pytest.mark.long
def test_an_acquirer_that_declines_loses_its_traffic_and_gets_it_back(learning: Demo) -> None:
    def at_first(count: int) -> int:
        payments = [pay(learning) for _ in range(count)]
        return sum(bool(states(learning, payment.amount)[0]) for payment in payments)

    assert at_first(60) >= 40
    control(learning, FIRST, "decline 05")
    begun = time.monotonic()
    assert at_first(15) <= 8
    lost = time.monotonic() - begun
    assert at_first(60) <= 4
    status = tell(learning, "routing", "status")
    assert f"{FIRST} degraded: approved 0 of the last" in status
    explained = tell(learning, "payments", "explain", pay(learning).id)
    assert f"{FIRST}: declines more than usual" in explained

    control(learning, FIRST, "reset")
    begun = time.monotonic()
    eventually(lambda: at_first(20) >= 15, within=90, what="the traffic is back")
    print(f"lost within {lost:.1f} s, back within {time.monotonic() - begun:.1f} s")
    assert f"{FIRST} recovered" in tell(learning, "routing", "status")

    def logs() -> str:
        return "".join(log.read_text() for log in (learning.folder / "logs").iterdir())

    eventually(lambda: "acquirer degraded" in logs() and "acquirer recovered" in logs())


@pytest.mark.long
def test_the_next_leader_knows_the_rates_and_the_fall(learning: Demo) -> None:
    for _ in range(30):
        pay(learning)
    control(learning, FIRST, "decline 05")
    eventually(
        lambda: routes(learning, pay(learning))[0]["candidates"][0]["standing"] == "degraded"
    )
    before = routes(learning, pay(learning))[0]["candidates"]
    learning.kill_node()
    learning.restart_node()
    eventually(lambda: are_up(learning))
    after = routes(learning, pay(learning))[0]["candidates"]
    assert after[0]["standing"] == "degraded"
    # A router that knows nothing expects 90 %.
    assert abs(after[1]["approval"] - before[1]["approval"]) < 100 < after[1]["approval"] - 9000


def test_a_decline_about_the_way_is_followed_by_the_next_acquirer(shop: Demo) -> None:
    method = shop.client.v1.payment_methods.create({"type": "card", "card": card()})
    control(shop, FIRST, "decline 91 count 1")
    terms = {"amount": next_amount(), "payment_method": method.id, "expand": ["latest_charge"]}
    payment = pay(shop, key="fallback", **terms)
    assert payment.status == "succeeded"
    assert payment.latest_charge.payment_method_details.card.checks.cvc_check == "pass"
    assert pay(shop, key="fallback", **terms).latest_charge.id == payment.latest_charge.id
    assert states(shop, payment.amount) == [["declined"], ["captured"]]
    events = shop.client.v1.events.list({"limit": 4}).data
    assert [event.type for event in reversed(events)] == [
        "payment_intent.created",
        "charge.failed",
        "charge.succeeded",
        "payment_intent.succeeded",
    ]
    assert shop.client.v1.refunds.create({"payment_intent": payment.id}).status == "succeeded"
    before = routes(shop, payment)
    assert [route.get("fallback") for route in before] == [None, "declined"]
    shop.restart_node()
    assert routes(shop, payment) == before


@pytest.mark.parametrize("code", ["05", "51", "43", "54"])
def test_a_decline_about_the_card_is_final(shop: Demo, code: str) -> None:
    control(shop, FIRST, f"decline {code} count 1")
    payment = pay(shop, payment_method="pm_card_visa_debit")
    assert payment.status == "requires_payment_method"
    assert states(shop, payment.amount) == [["declined"], []]


def test_a_feature_flag_switches_fallbacks_off(shop: Demo) -> None:
    tell(shop, "features", "set", "fallbacks", "off")
    try:
        control(shop, FIRST, "decline 91 count 1")
        assert states(shop, pay(shop).amount) == [["declined"], []]
    finally:
        tell(shop, "features", "reset", "fallbacks")


def test_fallbacks_end_at_the_limit_of_the_scheme(shop: Demo) -> None:
    control(shop, FIRST, "decline 91")
    control(shop, SECOND, "decline 96")
    amount = next_amount()
    for _ in range(7):
        payment = pay(shop, amount=amount, payment_method="pm_card_mastercard")
    assert payment.status == "requires_payment_method"
    assert states(shop, amount) == [["declined"] * 7, ["declined"] * 5]
    assert "2 withheld" in tell(shop, "routing", "status")


def test_an_unknown_outcome_falls_back_only_once_it_is_reversed(shop: Demo) -> None:
    control(shop, FIRST, "refuse reversal 96")
    control(shop, FIRST, "disconnect after authorization count 1")
    amount = next_amount()
    with ThreadPoolExecutor() as pool:
        answer = pool.submit(pay, shop, amount=amount)
        reference = eventually(lambda: shop.journal.movements(amount))[0]["rrn"]
        eventually(lambda: shop.journal.messages(reference).count("0430") >= 2)
        assert states(shop, amount) == [["captured"], []]
        control(shop, FIRST, "reset")
        payment = answer.result()
    assert payment.status == "succeeded"
    assert states(shop, amount) == [["reversed"], ["captured"]]
    assert routes(shop, payment)[1]["fallback"] == "reversed"


def test_a_crash_during_a_fallback_reverses_and_retries_it(shop: Demo) -> None:
    control(shop, FIRST, "decline 91 count 1")
    control(shop, SECOND, "silence authorization count 1")
    amount = next_amount()
    with ThreadPoolExecutor() as pool:
        answer = pool.submit(pay, shop, key="crash", amount=amount)
        eventually(lambda: states(shop, amount) == [["declined"], ["captured"]])
        shop.kill_node()
        assert isinstance(answer.exception(), stripe.APIConnectionError)
    shop.restart_node()
    eventually(lambda: shop.get("/v1/payment_intents?limit=1").json["data"][0]["amount_received"])
    assert pay(shop, key="crash", amount=amount).status == "succeeded"
    assert states(shop, amount) == [["declined"], ["reversed", "captured"]]


@pytest.fixture
def ordered(tmp_path: Path) -> Iterator[Demo]:
    yield from started(Cluster(tmp_path / "demo"), "routing: {strategy: ordered}\n")


@pytest.mark.long
def test_fallbacks_move_money_once_while_each_node_is_killed(ordered: Cluster) -> None:
    control(ordered, FIRST, "decline 91")
    load = Load(ordered)
    try:
        for name in ordered.names:
            load.await_answers(150)
            ordered.kill(name)
            ordered.restart_all(name)
        load.await_answers(50)
    finally:
        load.stop()
    ordered.assert_reconciled()
    paid = 0
    for payment in load.payments:
        rows = ordered.movements(payment.amount)
        approved = [row["state"] for row in rows if row["state"] not in ("declined", "tombstone")]
        assert set(approved[:-1]) <= {"reversed"}
        captured = sum(row["captured_amount"] for row in rows)
        assert captured == expectation(payment).captured, payment.id
        paid += captured > 0
    assert paid >= 10


def test_a_rule_binds_fallbacks_and_verifications_too(shop: Demo) -> None:
    control(shop, SECOND, "decline 91 count 1")
    payment = pay(shop, currency="eur")
    assert states(shop, payment.amount) == [[], ["declined"]]
    assert "rule euro" in tell(shop, "payments", "explain", payment.id)
    setup = {"payment_method": "pm_card_amex", "confirm": True, "return_url": "https://shop.test"}

    def verify() -> None:
        assert shop.client.v1.setup_intents.create(setup).status == "succeeded"

    assert growth(lambda: [shop.metric("sunny_link_outcomes_total", link=SECOND)], verify) == [1]
    tell(shop, "links", "drain", SECOND)
    try:
        with pytest.raises(stripe.APIError) as refused:
            pay(shop, currency="eur")
        assert refused.value.http_status == 503
    finally:
        tell(shop, "links", "undrain", SECOND)


def test_a_kind_that_fails_opens_its_own_breaker(shop: Demo) -> None:
    control(shop, FIRST, "silence authorization count 5")
    with ThreadPoolExecutor(5) as pool:
        holds = list(pool.map(lambda _: pay(shop, capture_method="manual"), range(5)))
    assert {hold.status for hold in holds} == {"requires_capture"}
    assert shop.metric("sunny_breaker_transitions_total", link=f"{FIRST}/hold", to="open") == 1
    assert shop.metric("sunny_breaker_transitions_total", link=FIRST, to="open") == 0
    assert states(shop, pay(shop).amount) == [["captured"], []]


def test_a_shadow_decides_nothing_and_is_replayed(shop: Demo, tmp_path: Path) -> None:
    payment = pay(shop, payment_method="pm_card_jcb")
    assert states(shop, payment.amount) == [["captured"], []]
    assert "in the shadow, policy thrifty" in tell(shop, "payments", "explain", payment.id)
    file = tmp_path / "new.yaml"
    file.write_text("routing: {name: new, rules: [{name: all, links: [acquirer-2]}]}")
    report = ask(shop, "routing", "replay", file)
    assert [row["policy"] for row in report["decided"]] == ["main"]
    shadow, new = report["estimated"]
    assert shadow["policy"] == "thrifty" and shadow["cost"] < shadow["cost_before"]
    # An order gives the second acquirer no chance, so that nothing is known about it.
    assert new["shares"][1] == {"link": SECOND, "share": 1} and new["verdict"] == "unknown"


def test_a_node_shows_its_policy(shop: Demo) -> None:
    [file] = shop.folder.glob(f"{shop.node['id']}.yaml")
    shown = run("config", "show", file).stdout
    assert "name: thrifty" in shown and "name: euro" in shown


@pytest.mark.parametrize(
    ("policy", "message"),
    [
        ("{rules: [{name: a, links: [other]}]}", "there is no link other"),
        ("{rules: [{name: a, links: [acquirer-1], weights: [1, 2]}]}", "one weight for each"),
        ("{rules: [{name: a, links: [acquirer-1], brand: []}]}", "the list is empty"),
        ("{fallback_codes: [43]}", "the schemes forbid"),
        ("{costs: [{link: acquirer-1}]}", "acquirer-2 has no cost"),
        ("{costs: [{link: acquirer-1, cards: [{origin: [abroad]}]}]}", "domestic, regional"),
        ("{costs: [{link: acquirer-1, cards: [{basis_points: 1}]}]}", "has no condition"),
        (
            "{costs: [{link: acquirer-1, cards: [{funding: [debit]}, {funding: [debit]}]}]}",
            "an earlier price already matches all these cards",
        ),
        ("{areas: [{countries: [eea, UK]}]}", "countries of two letters"),
        ("{experiment: {percent: 100}}", "from 1 to 99"),
        ("{stratgy: best}", "did you mean strategy"),
    ],
)
def test_a_wrong_policy_is_named(shop: Demo, tmp_path: Path, policy: str, message: str) -> None:
    file = tmp_path / "wrong.yaml"
    file.write_text(f"routing: {policy}\n")
    done = run("routing", "replay", file, "--dir", shop.folder)
    assert done.returncode != 0 and message in done.stderr and "wrong.yaml:1" in done.stderr
