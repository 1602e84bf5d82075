"""`sunny acquirer --kind`: the host of the simulated processors, alone."""

import asyncio
import json
import resource
import time
from pathlib import Path
from urllib.parse import urlsplit

import pytest
from support import wire
from support.cards import VISA, flat_card
from support.demo import run
from support.processors import ACCOUNTS, Processor, running_processor
from support.waiting import eventually

KEY = {"Authorization": f"Bearer {ACCOUNTS['stripe']['api_key']}"}


def hold(processor: Processor, key: str, number: str = VISA) -> wire.Answer:
    parameters = {
        "amount": 1099,
        "currency": "usd",
        "capture_method": "manual",
        "confirm": "true",
        "payment_method_data[type]": "card",
        **flat_card(number, below="payment_method_data[card]"),
    }
    headers = {**KEY, "Idempotency-Key": key}
    return wire.send(processor.base, "POST", "/v1/payment_intents", parameters, headers)


def test_payments_and_keys_survive_a_kill(tmp_path: Path) -> None:
    numbers = [VISA, "4000000000009995", "4242424242424241"]
    with running_processor("stripe", tmp_path) as processor:
        answers = [hold(processor, number[-4:], number) for number in numbers]
        assert [answer.status for answer in answers] == [200, 402, 402]
    with running_processor("stripe", tmp_path) as processor:
        again = [hold(processor, number[-4:], number) for number in numbers]
        assert [answer.body for answer in again[:2]] == [answer.body for answer in answers[:2]]
        target = f"/v1/payment_intents/{answers[0].json['id']}/capture"
        assert wire.send(processor.base, "POST", target, {}, KEY).status == 200
        assert processor.story(1099) == [("hold", 1099), ("decline", 1099), ("capture", 1099)]
        processor.control("expire-keys")
        assert hold(processor, VISA[-4:]).json["id"] != answers[0].json["id"]
        assert "=424242xxxxxx4242&" in processor.traffic("call")[0].request
        assert "cvc%5D=000" in processor.traffic("call")[0].request
    for kind in ("adyen", "iso8583"):
        done = run(
            *("acquirer", "--kind", kind, "--journal", processor.journal),
            *("--listen", "127.0.0.1:0", "--control", "127.0.0.1:0"),
        )
        assert done.returncode == 78, done.stderr


def test_acts_and_a_life_survive_a_kill(tmp_path: Path) -> None:
    def record(processor: Processor) -> list[str]:
        return [
            line
            for word in ("lines", "acts", "optional-members")
            for line in processor.status(word)
        ]

    with running_processor("stripe", tmp_path) as processor:
        ids = [hold(processor, f"key-{number}").json["id"] for number in range(8)]
        assert processor.control(f"capture 700 payment {ids[0]}") == ["ok capture count 1"]
        assert processor.control("refund 701") == ["ok refund count 0"]
        assert processor.control("refund 200") == ["ok refund count 1"]
        assert processor.control("cancel payment pi_unknown") == ["ok cancel count 0"]
        assert processor.control("expire") == ["ok expire count 1"]
        processor.control("life 7 0")
        eventually(lambda: len(processor.lines()) >= 16, what="five acts by chance")
        processor.control("life off")
        processor.control("optional-members off")
        # Its answer follows the commit of all that came before.
        last = hold(processor, "last")
        before = record(processor)
    assert [(line.kind, line.payment, line.amount) for line in processor.lines()[8:11]] == [
        ("capture", ids[0], 700),
        ("refund", ids[0], 200),
        ("expiry", ids[7], 1099),
    ]
    with running_processor("stripe", tmp_path) as processor:
        assert record(processor) == before and "optional-members off" in before
        assert hold(processor, "last").body == last.body
        processor.control("reset")
        assert processor.status("optional-members") == []


def test_a_hold_right_after_a_jump_of_the_clock_does_not_expire(tmp_path: Path) -> None:
    with running_processor("stripe", tmp_path) as processor:
        for month in (1, 2, 3):
            (tmp_path / "clock").write_text(f"{month * 30 * 86_400_000}\n")
            target = f"/v1/payment_intents/{hold(processor, f'key-{month}').json['id']}/capture"
            # Waits for the host's next look at its files.
            processor.set_accounts([ACCOUNTS["stripe"] | {"reserve_percent": month}])
            assert wire.send(processor.base, "POST", target, {}, KEY).status == 200


def test_two_thousand_requests_wait_side_by_side(tmp_path: Path) -> None:
    _, most = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))

    async def ask_twice(host: str, port: int) -> None:
        reader, writer = await asyncio.open_connection(host, port)
        request = b"GET /v1/balance HTTP/1.1\r\n\r\n"
        writer.write(request + request.replace(b"\r\n", b"\r\nConnection: close\r\n", 1))
        assert (await reader.read()).count(b"HTTP/1.1 401") == 2
        writer.close()

    async def ask_all(processor: Processor) -> None:
        url = urlsplit(processor.base)
        asked = [ask_twice(str(url.hostname), url.port or 0) for _ in range(2000)]
        await asyncio.wait_for(asyncio.gather(*asked), timeout=60)

    with running_processor("stripe", tmp_path) as processor:
        processor.control("delay 1000 count 2000")
        begun = time.monotonic()
        asyncio.run(ask_all(processor))
        assert time.monotonic() - begun >= 1
        assert processor.status("connections") == ["connections 2000"]


@pytest.mark.parametrize(
    "change",
    [
        {"notice_urls": ["/notices/a"]},
        {"card_number": False},
        {"live": "yes"},
        {"api_key": None},
    ],
)
def test_a_wrong_file_of_accounts_is_named(tmp_path: Path, change: dict[str, object]) -> None:
    file, journal = tmp_path / "accounts.json", tmp_path / "journal"
    file.write_text(json.dumps([{**ACCOUNTS["adyen"], **change}]))
    done = run(
        *("acquirer", "--kind", "adyen", "--journal", journal, "--accounts", file),
        *("--listen", "127.0.0.1:0", "--control", "127.0.0.1:0"),
    )
    assert (done.returncode, str(file) in done.stderr) == (78, True)
