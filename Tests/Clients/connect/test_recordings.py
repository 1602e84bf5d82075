"""The recording of `sunny links try`, its replay, and the check's move."""

import http.client
import json
import os
import re
import subprocess
import threading
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

import pytest
import stripe
from support.demo import binary, run
from support.paths import CLIENTS, ROOT
from support.processors import ACCOUNTS, KINDS, Processor, running_processor

NUMBER = "4000056655665556"
SECRETS = ["Quirin", "quirin", NUMBER, "DE02120300000000202051", "203.0.113.77", "19740229"]
Edit = Callable[[str, int, bytes], tuple[int, bytes]]


@contextmanager
def edited(processor: Processor, edit: Edit) -> Iterator[str]:
    """The address of a proxy that changes a processor's answers."""

    class Handler(BaseHTTPRequestHandler):
        def forward(self) -> None:
            body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            with closing(http.client.HTTPConnection(processor.base.split("/")[2])) as connection:
                connection.request(self.command, self.path, body, dict(self.headers))
                answer = connection.getresponse()
                status, body = edit(f"{self.command} {self.path}", answer.status, answer.read())
            self.send_response_only(status)
            for name in ("Request-Id", "pspReference"):
                if name in answer.headers:
                    self.send_header(name, answer.headers[name])
            self.send_header("Set-Cookie", "Quirin")
            self.send_header("Connection", "close")
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        do_GET = do_POST = do_PATCH = do_DELETE = forward

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=[0.01], daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()


def start(kind: str, address: str, folder: Path, *more: str) -> subprocess.Popen[bytes]:
    account = f"account={ACCOUNTS[kind]['name']}\n" if kind == "adyen" else ""
    (folder / "key").write_text(f"api_key={ACCOUNTS[kind]['api_key']}\n{account}")
    words = ["links", "try", kind, "--address", address, "--file", "key", "--timeout", "0s"]
    return subprocess.Popen(
        [binary(), *words, "--recording", "recording.json", *more],
        cwd=folder,
        env={**os.environ, "XDG_STATE_HOME": str(folder)},
        stdin=subprocess.DEVNULL,
    )


def record(kind: str, address: str, folder: Path, *more: str) -> dict[str, Any]:
    start(kind, address, folder, *more).wait(120)
    return json.loads((folder / "recording.json").read_text())


def replay(recording: dict[str, Any], folder: Path) -> subprocess.CompletedProcess[str]:
    (folder / "replayed.json").write_text(json.dumps(recording))
    return run("simulate", "recording", folder / "replayed.json")


def test_kept_recordings_replay() -> None:
    files = sorted((CLIENTS / "recordings").glob("*.json"))
    assert files
    for file in files:
        done = run("simulate", "recording", file)
        assert done.returncode == 0, f"{file.name}\n{done.stdout}{done.stderr}"


@pytest.mark.parametrize("kind", KINDS)
def test_a_recording_replays_and_has_no_planted_secret(kind: str, tmp_path: Path) -> None:
    key, account = ACCOUNTS[kind]["api_key"], ACCOUNTS[kind]["name"]
    planted = {
        **dict.fromkeys(("id", "name", "code", "reference", "description", "new"), SECRETS),
        **dict.fromkeys(("type", "status", "amount"), (key, NUMBER, "quirin@mail.test")),
        "customer": "cus_Quirin",
        "client_secret": "pi_1_secret_Quirin",
        "url": "https://shop.test/quirin",
        "born": 19740229,
        "total": int(NUMBER),
        "metadata": {"Quirin": "a", "type": "Quirin", "amount": "19740229"},
        "additionalData": {"metadata.Quirin": "a", "refusalReasonRaw": "05 : Quirin"},
        "error": {"message": f"No {' or '.join(SECRETS)} for {key} at {account}."},
        "quirin@mail.test": True,
    }
    report = f"""Report for Quirin
Merchant Account,Psp Reference,Merchant Reference,Type,Net Credit (NC),Shopper Name
{account},{NUMBER},Quirin,Settled,1.00,"Ann\nQuirin"
a,b,c,Quirin,19740229,d,e
"""

    def plant(call: str, status: int, body: bytes) -> tuple[int, bytes]:
        if call == "GET /v1/account":
            profile = {"annual_revenue": {"amount": 19740229}}
            body = json.dumps({**json.loads(body), "business_profile": profile}).encode()
        if call.endswith(".csv"):
            return 200, report.encode()
        return status, body and json.dumps({**json.loads(body), "planted": planted}).encode()

    with running_processor(kind, tmp_path / kind) as processor, edited(processor, plant) as address:
        recording = record(kind, address, tmp_path)
    text = json.dumps(recording)
    assert [
        it for it in [*SECRETS, key, account, "whsec_", "_secret_", "test_737"] if it in text
    ] == []
    failed = {name for name, result in recording["cases"].items() if result == "failed"}
    assert failed <= {"batch"} and "planted" in text and ("Settled" in text) == (kind == "adyen")
    sale = [it for it in recording["calls"] if it["case"] == "sale"]
    assert all(it["request_id"] for it in sale) and sale[0]["parameters"]
    done = replay(recording, tmp_path)
    assert done.returncode == 0, done.stdout + done.stderr

    # The connector reads the answers anew, and writes the requests anew.
    sale[0]["status"] = 400
    assert "NOT as expected: sale" in replay(recording, tmp_path).stdout
    recording["cases"] = {"sale": "request_changed"}
    assert replay(recording, tmp_path).returncode == 1
    sale[0]["parameters"] = []
    assert replay(recording, tmp_path).returncode == 0
    recording["cases"] = {"sale": "goes_on"}
    recording["calls"].remove(sale[0])
    assert replay(recording, tmp_path).returncode == 0
    assert "member seed" in replay({**recording, "seed": None}, tmp_path).stderr


def test_an_interrupted_move_is_cleaned_up_and_touches_nothing_else(tmp_path: Path) -> None:
    with running_processor("stripe", tmp_path / "stripe") as processor:
        key, base = ACCOUNTS["stripe"]["api_key"], processor.base
        api = stripe.StripeClient(key, base_addresses={"api": base}).v1
        terms = {"currency": "usd", "unit_amount": 500, "recurring": {"interval": "month"}}
        price = api.prices.create({**terms, "product_data": {"name": "Tea"}})
        customer = api.customers.create({"email": "move@sunny-check.example.com"})
        api.subscriptions.create(
            {"customer": customer.id, "items": [{"price": price.id}], "trial_period_days": 9}
        )
        api.webhook_endpoints.create({"url": base, "enabled_events": ["payout.paid"]})

        def objects() -> list[str]:
            kinds = "customers subscriptions webhook_endpoints products prices coupons tax_rates"
            lists = [getattr(api, kind).list().data for kind in [*kinds.split(), "promotion_codes"]]
            return [str(it) for found in lists for it in found if getattr(it, "active", True)]

        def interrupt(call: str, status: int, body: bytes) -> tuple[int, bytes]:
            if call.startswith("POST /v1/subscriptions/"):
                first.kill()
            return status, body

        before = objects()
        with edited(processor, interrupt) as address:
            first = start("stripe", address, tmp_path, "--case", "move")
            assert first.wait(120) < 0 and objects() != before
            recording = record("stripe", address, tmp_path, "--case", "move")
        assert objects() == before
    assert recording["cases"]["earlier_run"] == recording["cases"]["move"] == "passed"
    assert replay(recording, tmp_path).returncode == 0

    # Each path and parameter in the sources of a move has been sent.
    sent = json.dumps([(it["path"], it["parameters"]) for it in recording["calls"]])
    sources = [ROOT / "Sources" / it for it in ("Server/Mover", "Core/Moving")]
    text = "".join(it.read_text() for folder in sources for it in folder.rglob("*.swift"))
    words = set(
        re.findall(r'[")](/[a-z_/]*[a-z])', text) + re.findall(r'[ \[]\("([a-z_]+)", ', text)
    )
    # The gateway's own addresses, and those of passed requests.
    others = {"/moves", "/notices", "/test", "/v", "/meter_events", "/usage_records"}
    others |= {"/meter_event_session"}
    # Pairs that are no parameters.
    others |= {"once", "repeating", "invoice_items", "tax_exempt", "sunny_old_endpoint"}
    assert sorted(it for it in words - others if it not in sent) == []
