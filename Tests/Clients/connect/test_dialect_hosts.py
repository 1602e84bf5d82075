"""A node pays at hosts that pyiso8583 and psec speak for: one of each shipped dialect, and one
whose file an operator has written. All demand a client certificate and assign the identities."""

import shutil
import uuid
from collections.abc import Iterator
from dataclasses import replace
from datetime import UTC, datetime
from pathlib import Path

import pytest
import stripe
from support import cards
from support.amounts import next_amount
from support.guarded_host import Authority, context_of
from support.iso8583_dialects import (
    ACQUIRER,
    CATEGORY,
    KEY,
    MERCHANT,
    SHIPPED,
    Dialect,
    Facts,
    Message,
    Switch,
)
from support.iso8583_host import Host
from support.node import Gateway, running_gateway
from support.paths import CLIENTS
from support.waiting import eventually

LINK = """dialect: {dialect.name}
    acquirer_id: {acquirer}
    tls:
      {{authorities: ca.crt, server_name: host.example, certificate: link.crt, key: link.key}}
    identity:
      {{merchant_number: "{merchant}", category: "{category}", terminals: {dialect.terminal}}}"""


@pytest.fixture(scope="module", params=[*SHIPPED, Switch()], ids=lambda dialect: dialect.name)
def gateway(request: pytest.FixtureRequest, module_path: Path) -> Iterator[Gateway]:
    dialect: Dialect = request.param
    folder = module_path / f"at-{dialect.name}"
    folder.mkdir()
    if isinstance(dialect, Switch):
        shutil.copy(CLIENTS / "support" / dialect.name, folder)
    authority = Authority(folder, "ca")
    authority.issue("link", "gateway.example")
    host = Host(dialect, context_of(authority.issue("host", "host.example"), authority))
    link = LINK.format(dialect=dialect, acquirer=ACQUIRER, merchant=MERCHANT, category=CATEGORY)
    if dialect.has_mac:
        (folder / "mac.key").touch(0o600)
        (folder / "mac.key").write_text(KEY.hex())
        link += "\n    mac_key_file: mac.key"
    with running_gateway(folder, link=link, host=host) as gateway:
        yield gateway


class Judge:
    """Holds the messages that the host gets from now on to those of its own dialect."""

    def __init__(self, gateway: Gateway):
        self.host, self.dialect = gateway.host, gateway.host.dialect
        self.seen = len(self.messages())
        self.answers: dict[str, Message] = {}

    def messages(self) -> list[Message]:
        return [message for message in self.host.received if message["t"][1] != "8"]

    def note_answer(self, operation: str) -> None:
        self.host.twist(
            self.dialect.types[operation],
            lambda message, answer: self.answers.setdefault(message["11"], answer),
        )

    def next(self, operation: str, amount: int, original: Facts | None = None, **rest) -> Facts:
        """The facts of the next message, which has to be all that this operation has, and only."""
        message = eventually(lambda: self.messages()[self.seen :])[0]
        self.seen += 1
        now = datetime.now(UTC)
        # A message of the last night of the year is read in the next.
        times = [f"{year}{message['7']}Z" for year in (now.year - 1, now.year)]
        time = min(
            (datetime.strptime(time, "%Y%m%d%H%M%S%z") for time in times),
            key=lambda time: abs(now - time),
        )
        assert abs(now - time).total_seconds() < 300
        facts = Facts(
            operation,
            message["11"],
            time,
            amount,
            card=cards.VISA,
            expiry=f"{(now.year + 1) % 100:02}12",
            cvc=None if original else "123",
            terminal=self.dialect.terminal,
            reference=original.reference if original else self.dialect.reference(message),
            original=original,
            approval=original and self.answers.get(original.stan),
        )
        facts = replace(facts, **rest)
        assert message == self.dialect.request(facts)
        return facts


@pytest.fixture
def judge(gateway: Gateway) -> Iterator[Judge]:
    judge = Judge(gateway)
    yield judge
    assert judge.messages()[judge.seen :] == []
    assert gateway.host.complaints == []


def test_the_link_signs_on_and_sends_echoes(gateway: Gateway) -> None:
    host = gateway.host
    for operation, message in zip(
        ("sign_on", "echo"), eventually(lambda: host.received[1:] and host.received), strict=False
    ):
        time = datetime.strptime(f"{datetime.now(UTC).year}{message['7']}Z", "%Y%m%d%H%M%S%z")
        assert message == host.dialect.request(Facts(operation, message["11"], time))


def test_the_link_answers_the_hosts_echo(gateway: Gateway) -> None:
    host, dialect = gateway.host, gateway.host.dialect
    echo = dialect.request(Facts("echo", "900001", datetime.now(UTC)))
    host.twist(echo["t"], lambda _, answer: host.frame(answer) + host.frame(echo))
    [answer] = eventually(lambda: [one for one in host.received if one["11"] == "900001"])
    assert (answer["t"], answer["39"]) == (dialect.answer_type(echo["t"]), dialect.approved("0800"))


def test_a_sale_and_its_refund(gateway: Gateway, judge: Judge) -> None:
    judge.note_answer("sale")
    payment = gateway.pay(expand=["latest_charge"])
    sale = judge.next("sale", payment.amount)
    card = payment.latest_charge.payment_method_details.card
    assert payment.status == "succeeded"
    assert (card.authorization_code, card.checks.cvc_check) == (
        judge.answers[sale.stan]["38"],
        "pass",
    )
    refund = gateway.client.v1.refunds.create({"payment_intent": payment.id, "amount": 900})
    assert refund.status == "succeeded"
    judge.next("refund", 900, sale)


def test_a_card_number_of_odd_length_and_a_code_of_four_digits(
    gateway: Gateway, judge: Judge
) -> None:
    card = cards.card(cards.AMEX, exp_month=3, exp_year=2041, cvc="0876")
    payment = gateway.pay(payment_method=None, payment_method_data={"type": "card", "card": card})
    judge.next("sale", payment.amount, card=cards.AMEX, expiry="4103", cvc="0876")


def test_a_hold_is_raised_captured_in_part_and_released(gateway: Gateway, judge: Judge) -> None:
    judge.note_answer("hold")
    intents = gateway.client.v1.payment_intents
    options = {"card": {"request_incremental_authorization": "if_available"}}
    payment = gateway.pay(capture_method="manual", payment_method_options=options)
    hold = judge.next("hold", payment.amount)
    total = payment.amount
    if "increment" in judge.dialect.types:
        total += 500
        raised = intents.increment_authorization(payment.id, {"amount": total})
        assert raised.amount_capturable == total
        judge.next("increment", 500, hold)
    else:
        with pytest.raises(stripe.CardError):
            intents.increment_authorization(payment.id, {"amount": total + 500})
        assert intents.retrieve(payment.id).amount_capturable == total
    assert intents.capture(payment.id, {"amount_to_capture": 7_000}).amount_received == 7_000
    judge.next("capture", 7_000, hold)
    judge.next("release", total, hold, remaining=7_000)


def test_a_cancelled_hold_is_reversed_until_the_host_can_take_it(
    gateway: Gateway, judge: Judge
) -> None:
    judge.note_answer("hold")
    payment = gateway.pay(capture_method="manual")
    hold = judge.next("hold", payment.amount)
    busy = "909" if judge.dialect.name == "iso1993" else "96"
    gateway.host.twist(judge.dialect.types["reverse"], lambda _, answer: {**answer, "39": busy})
    assert gateway.client.v1.payment_intents.cancel(payment.id).status == "canceled"
    first = judge.next("reverse", payment.amount, hold)
    assert judge.next("reverse", payment.amount, hold, is_repeat=True).stan == first.stan


def test_a_card_is_verified(gateway: Gateway, judge: Judge) -> None:
    setup = gateway.client.v1.setup_intents.create(
        {"payment_method": "pm_card_visa", "confirm": True}, {"idempotency_key": f"{uuid.uuid4()}"}
    )
    assert setup.status == "succeeded"
    judge.next("verify", 0)


def test_a_decline_has_its_reason_and_no_reversal(gateway: Gateway, judge: Judge) -> None:
    amount, dialect = next_amount(), judge.dialect
    code = dialect.insufficient_funds
    gateway.host.twist(dialect.types["sale"], lambda _, answer: {**answer, "39": code})
    assert gateway.decline(amount=amount).error.decline_code == "insufficient_funds"
    judge.next("sale", amount)


def test_an_unlisted_code_is_unknown_and_reversed(gateway: Gateway, judge: Judge) -> None:
    amount, dialect = next_amount(), judge.dialect
    if dialect.unlisted is None:
        pytest.skip("the dialect lists every code")
    gateway.host.twist(dialect.types["sale"], lambda _, answer: {**answer, "39": dialect.unlisted})
    assert gateway.decline(amount=amount).code == "processing_error"
    judge.next("reverse", amount, judge.next("sale", amount))


def test_silence_is_reversed_and_so_is_the_late_approval(gateway: Gateway, judge: Judge) -> None:
    amount, host, late = next_amount(), gateway.host, []
    host.twist(judge.dialect.types["hold"], lambda _, answer: late.append(answer))
    error = gateway.decline(amount=amount, capture_method="manual")
    hold = judge.next("hold", amount)
    first = judge.next("reverse", amount, hold)
    host.twist(judge.dialect.types["echo"], lambda _, echo: host.frame(echo) + host.frame(late[0]))
    assert judge.next("reverse", amount, hold).stan != first.stan
    assert gateway.status(error.error.payment_intent.id) == "requires_payment_method"


def test_an_approval_with_a_wrong_mac_is_reversed(gateway: Gateway, judge: Judge) -> None:
    amount, dialect = next_amount(), judge.dialect
    if not dialect.has_mac:
        pytest.skip("the dialect has no MAC")
    gateway.host.twist(
        dialect.types["sale"],
        lambda _, answer: dialect.frame(dialect.encode(answer, KEY[::-1]), is_answer=True),
    )
    assert gateway.decline(amount=amount).code == "processing_error"
    judge.next("reverse", amount, judge.next("sale", amount))
    assert gateway.metric("sunny_link_wrong_macs_total") == 1
