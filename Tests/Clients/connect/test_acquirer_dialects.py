"""`sunny acquirer` in each dialect: for a client of pyiso8583 and psec, and in a demo."""

import itertools
import json
import socket
import ssl
import subprocess
from collections.abc import Iterator
from dataclasses import replace
from datetime import UTC, datetime
from pathlib import Path

import pytest
import stripe
from support import cards
from support.amounts import next_amount
from support.demo import START_SECONDS, Demo, binary, run
from support.guarded_host import Authority
from support.iso8583_dialects import KEY, MERCHANT, SHIPPED, Dialect, Facts, Message, Switch
from support.iso8583_host import read_exactly
from support.journal import AcquirerJournal
from support.money import Merchant, advance, breaks
from support.paths import CLIENTS
from support.waiting import eventually

SWITCH = CLIENTS / "support" / Switch.name


class Client:
    """A running acquirer, and a connection to it."""

    def __init__(self, dialect: Dialect, folder: Path):
        self.dialect, self.folder = dialect, folder
        self.journal = AcquirerJournal(folder / "acquirer.sqlite")
        self.stans = itertools.count(1)
        authority = Authority(folder, "ca")
        certificate, key = authority.issue("host", "host.example")
        self.tls = ssl.create_default_context(cafile=authority.file)
        self.tls.load_cert_chain(*authority.issue("link", "gateway.example"))
        self.arguments = [
            *("--dialect", SWITCH if isinstance(dialect, Switch) else dialect.name),
            *("--merchant-number", MERCHANT, "--terminals", dialect.terminal),
            *("--tls-certificate", certificate, "--tls-key", key),
            *("--tls-client-authorities", authority.file, "--journal", self.journal.path),
            *("--listen", "127.0.0.1:0", "--control", "127.0.0.1:0"),
        ]
        if dialect.has_mac:
            (folder / "mac.key").write_text(KEY.hex() + "\n")
            self.arguments += ["--mac-key-file", folder / "mac.key"]

    def start(self) -> None:
        ports = self.folder / "ports.json"
        ports.unlink(missing_ok=True)
        with (self.folder / "acquirer.log").open("a") as log:
            command = [binary(), "acquirer", *self.arguments, "--ports-file", ports]
            self.process = subprocess.Popen(command, stdout=log, stderr=log)
        eventually(lambda: ports.exists() or self.process.poll(), within=START_SECONDS)
        assert ports.exists(), (self.folder / "acquirer.log").read_text()
        self.port = int(json.loads(ports.read_text())["address"].rpartition(":")[2])
        self.connection = self.connect(self.tls)

    def connect(self, tls: ssl.SSLContext) -> ssl.SSLSocket:
        plain = socket.create_connection(("127.0.0.1", self.port), timeout=20)
        return tls.wrap_socket(plain, server_hostname="host.example")

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()

    def facts(
        self, operation: str, amount: int = 0, original: Facts | None = None, **rest
    ) -> Facts:
        stan = f"{next(self.stans):06}"
        facts = Facts(
            *(operation, stan, datetime.now(UTC), amount, cards.VISA, "4112"),
            cvc=None if original else "123",
            terminal=self.dialect.terminal,
            reference=original.reference if original else f"PYTHON{stan}",
            original=original,
        )
        return replace(facts, **rest)

    def exchange(self, message: Message, key: bytes = KEY) -> Message:
        """The answer, whose frame, MAC, type and identity are checked."""
        dialect = self.dialect
        self.connection.sendall(dialect.frame(dialect.encode(message, key), is_answer=False))
        answer = dialect.decode(
            dialect.read_frame(lambda count: read_exactly(self.connection, count), is_answer=True)
        )
        assert answer["t"] == dialect.answer_type(message["t"])
        for field in {"4", "11", "41", "49"} & set(message):
            assert answer[field] == message[field]
        assert not {"2", "14", "35"} & set(answer)
        return answer

    def ask(self, facts: Facts) -> Message:
        return self.exchange(self.dialect.request(facts))

    def approved(self, facts: Facts) -> Message:
        answer = self.ask(facts)
        assert answer["39"] == self.dialect.approved(self.dialect.types[facts.operation])
        return answer

    def row(self, amount: int) -> tuple[str, int, int, int]:
        row = self.journal.movement(amount)
        return row["state"], row["captured_amount"], row["reversed_amount"], row["refunded_amount"]

    def refusal(self, message: Message, key: bytes = KEY) -> str:
        """The journal's code for a message that is not approved."""
        assert self.exchange(message, key)["39"] != self.dialect.approved(message["t"])
        return self.journal.query("SELECT * FROM messages ORDER BY sequence")[-1]["response_code"]


@pytest.fixture(scope="module", params=[*SHIPPED, Switch()], ids=lambda dialect: dialect.name)
def client(request: pytest.FixtureRequest, module_path: Path) -> Iterator[Client]:
    folder = module_path / f"of-{request.param.name}"
    folder.mkdir()
    client = Client(request.param, folder)
    try:
        client.start()
        yield client
    finally:
        client.kill()
    assert cards.find_card_numbers(folder) == []


def test_sign_on_and_echo(client: Client) -> None:
    client.approved(client.facts("sign_on"))
    client.approved(client.facts("echo"))


def test_a_sale_is_refunded_once_also_after_a_restart(client: Client) -> None:
    sale = client.facts("sale", next_amount())
    approval = client.approved(sale)
    assert approval["44"] == "M"
    assert approval["38"] == client.journal.movement(sale.amount)["approval_code"]
    assert approval["37"].isdigit() == client.dialect.assigns_references
    refund = client.facts("refund", 900, sale, approval=approval)
    client.approved(refund)
    client.kill()
    client.start()
    assert client.approved(sale) == approval
    client.approved(replace(refund, is_repeat=True))
    assert client.row(sale.amount) == ("captured", sale.amount, 0, 900)


def test_a_hold_is_raised_captured_in_part_and_released(client: Client) -> None:
    hold = client.facts("hold", next_amount())
    approval, total = client.approved(hold), hold.amount
    if "increment" in client.dialect.types:
        client.approved(client.facts("increment", 501, hold, approval=approval))
        total += 501
    client.approved(client.facts("capture", 7_000, hold, approval=approval))
    client.approved(client.facts("release", total, hold, approval=approval, remaining=7_000))
    assert client.row(hold.amount) == ("captured", 7_000, hold.amount - 7_000, 0)
    if "increment" in client.dialect.types:
        assert client.row(501) == ("reversed", 0, 501, 0)


def test_a_request_without_an_answer_is_reversed(client: Client) -> None:
    sale = client.facts("sale", next_amount())
    client.approved(sale)
    client.approved(client.facts("reverse", sale.amount, sale))
    assert client.row(sale.amount) == ("reversed", 0, sale.amount, 0)


def test_a_reversal_that_comes_first_is_remembered_if_the_dialect_says_so(client: Client) -> None:
    hold = client.facts("hold", next_amount())
    reversal = client.facts("reverse", hold.amount, hold)
    client.approved(reversal)
    client.ask(hold)
    if client.dialect.name != "iso1987-bcd":
        assert client.row(hold.amount)[0] == "declined"
        return
    assert client.row(hold.amount)[0] == "approved"
    client.approved(replace(reversal, is_repeat=True))
    assert client.row(hold.amount)[0] == "reversed"


def test_cards_are_verified_and_declined_by_their_numbers(client: Client) -> None:
    client.approved(client.facts("verify"))
    poor = client.facts("sale", next_amount(), card="4000000000009995")
    assert client.ask(poor)["39"] == client.dialect.insufficient_funds
    assert client.journal.movement(poor.amount)["response_code"] == "51"


def test_foreign_identities_a_used_stan_and_a_wrong_mac_move_no_money(client: Client) -> None:
    amount, request = next_amount(), client.dialect.request
    terminal = "X" + client.dialect.terminal[1:]
    assert client.refusal(request(client.facts("sale", amount, terminal=terminal))) == "58"
    assert client.refusal({**request(client.facts("sale", amount)), "42": "1" * 15}) == "03"
    first = client.facts("sale", next_amount())
    client.approved(first)
    later = first.time.replace(minute=(first.time.minute + 1) % 60)
    assert (
        client.refusal(request(client.facts("sale", amount, stan=first.stan, time=later))) == "94"
    )
    if client.dialect.has_mac:
        assert client.refusal(request(client.facts("sale", amount)), KEY[::-1]) == "63"
    assert client.journal.movements(amount) == []


def test_a_client_without_a_certificate_gets_no_answer(client: Client) -> None:
    with pytest.raises(ssl.SSLError, match="CERTIFICATE_REQUIRED"):
        client.connect(ssl.create_default_context(cafile=client.folder / "ca.crt")).recv(1)


@pytest.mark.parametrize(
    "arguments,words",
    [
        (["--dialect", "iso1994"], "iso1993"),
        (["--dialect", "iso1993"], "--mac-key-file is missing"),
        (["--dialect", "iso1987", "--mac-key-file", SWITCH], "no key of 32 hexadecimal digits"),
        (["--mac-key-file", SWITCH], "the dialect has no MAC"),
        (["--terminals", "T1,T00000002"], "1 to 8 letters and digits"),
        (["--kind", "stripe", "--dialect", "iso1993"], "--dialect needs --kind iso8583"),
    ],
)
def test_options_that_do_not_fit_are_refused(
    tmp_path: Path, arguments: list[object], words: str
) -> None:
    addresses = ["--listen", "127.0.0.1:0", "--control", "127.0.0.1:0"]
    done = run("acquirer", "--journal", tmp_path / "journal", *addresses, *arguments)
    assert done.returncode != 0
    assert words in done.stderr
    assert not (tmp_path / "journal").exists()


@pytest.mark.long
@pytest.mark.parametrize("dialect", ["iso1987-bcd", SWITCH], ids=["iso1987-bcd", "a file"])
def test_a_demo_pays_settles_and_reconciles(tmp_path: Path, dialect: str | Path) -> None:
    demo = Demo(tmp_path / "demo")
    demo.shape += ["--dialect", dialect, "--software-vault"]
    demo.start()
    try:
        shop = Merchant(demo, "manual")
        sale, hold = shop.pay(10_000), shop.pay(4_000, capture_method="manual")
        shop.v1.payment_intents.capture(hold.id, {"amount_to_capture": 2_000})
        shop.v1.refunds.create({"payment_intent": sale.id, "amount": 900})
        with pytest.raises(stripe.CardError) as caught:
            shop.pay(5_000, "chargeDeclinedInsufficientFunds")
        assert caught.value.error.decline_code == "insufficient_funds"
        # An unknown outcome, whose reversal has no reference of the host.
        demo.control("decline 68 count 1")
        with pytest.raises(stripe.CardError):
            shop.pay(6_000)
        advance(demo, 1)
        eventually(lambda: shop.balance() == (0, 12_000 - 2 * 30 - 900))
        assert breaks(demo) == []
        demo.assert_reconciled()
    finally:
        demo.stop()
