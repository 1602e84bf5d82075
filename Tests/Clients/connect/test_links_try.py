"""`sunny links try`: every call to a processor, with only a key."""

import json
import os
import re
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest
import requests
from support.demo import binary, run
from support.paths import ROOT
from support.processors import ACCOUNTS, KINDS, Processor, running_processor
from support.waiting import eventually

SOURCES = ROOT / "Sources"
CARD = {"number": "4111111111111111", "exp_month": "3", "exp_year": "2030", "cvc": "737"}
METHODS = {"pix", "sepa_debit", "ideal", "alipay", "wechat_pay", "upi"}
INVOICES = (1999, 2022)
Cases = dict[str, dict[str, Any]]


@contextmanager
def started(
    processor: Processor, *options: str, key: str | None = None
) -> Iterator[subprocess.Popen[str]]:
    folder, account = processor.journal.parent, processor.accounts[0]
    name = f"account={account['name']}" if processor.kind == "adyen" else ""
    (folder / "key.env").write_text(f"api_key={key or account['api_key']}\n{name}")
    where = ["--address", processor.base, "--file", "key.env", "-o", "json"]
    with subprocess.Popen(
        [binary(), "links", "try", processor.kind, *where, *options],
        cwd=folder,
        env=os.environ | {"XDG_STATE_HOME": str(folder)},
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
    ) as process:
        try:
            yield process
        finally:
            process.kill()


def obey(prompt: str, processor: Processor) -> str:
    """Does what the command asks of a person, and returns what that person types."""
    if prompt.startswith("dispute:"):
        sent = eventually(
            lambda: [it for it in processor.traffic("notice") if '"CHARGEBACK"' in it.request]
        )
        [item] = json.loads(sent[-1].request)["notificationItems"]
        return "{pspReference} {merchantReference}\n".format(**item["NotificationRequestItem"])
    urls = re.findall(re.escape(processor.base) + r"/\S+", prompt)
    assert urls, prompt
    form = {"result": "pass"} if prompt.startswith("challenge:") else {"result": "pay", **CARD}
    answer = requests.post(urls[0], form, allow_redirects=False, timeout=30)
    return answer.headers["Location"] + "\n" if "paste" in prompt else ""


def tried(processor: Processor, *options: str, key: str | None = None) -> Cases:
    with started(processor, "--timeout", "30s", *options, key=key) as process:
        for prompt in process.stderr:
            process.stdin.write(obey(prompt, processor))
            process.stdin.flush()
        cases = {it["name"]: it for it in json.load(process.stdout)["cases"]}
        assert process.wait() == (1 if having("failed", cases) else 0)
    return cases


def having(result: str, cases: Cases) -> dict[str, str]:
    return {
        name: " ".join([it["detail"], *it["refusals"]])
        for name, it in cases.items()
        if it["result"] == result
    }


def unsettled(processor: Processor) -> list[Any]:
    """The holds that are neither released, refunded nor disputed, and the cards that are kept."""
    stories: dict[str, set[str]] = {}
    for line in processor.lines():
        stories.setdefault(line.payment, set()).add(line.kind)
    # Stripe itself has charged the first invoices of the move, and these stay paid.
    for line in processor.lines():
        if line.kind == "capture" and line.amount in INVOICES:
            del stories[line.payment]
    cards = [json.loads(it) for it in processor.control("cards")[1:]]
    return [
        it for it in stories.values() if "hold" in it and not it & {"cancel", "refund", "dispute"}
    ] + [it for it in cards if not it["removed"]]


def declared(kind: str) -> tuple[set[str], set[str]]:
    """The names of a connector's calls, and the words of their paths, as its sources have them."""
    folder = SOURCES / "Core" / f"{kind.title()}Connector"
    body = (folder / f"{kind.title()}Call.swift").read_text().split("\n}\n")[0]
    lines = re.findall(r"(?m)^    case (.*)", body)
    names = {it.split("= ")[-1].strip('"') for line in lines for it in line.split(", ")}
    code = "".join(it.read_text() for it in folder.glob("*.swift") if it.stem != "TextPDF")
    paths = "".join(re.findall(r'"(/[^"\s]+)"', code))
    return names, set(re.findall(r"/([A-Za-z_]+)(?=/|$)", paths))


@pytest.mark.parametrize("kind", KINDS)
def test_it_passes_with_every_call_of_the_connector(kind: str, tmp_path: Path) -> None:
    with running_processor(kind, tmp_path) as processor:
        if kind == "adyen":
            # The person reads the dispute's reference in the traffic. Nothing takes the notices.
            processor.set_accounts([ACCOUNTS[kind] | {"notice_urls": [f"{processor.base}/none"]}])
        cases = tried(processor, "--card-numbers")
        assert having("failed", cases) == {}
        expected = {"notification", "batch", "reports" if kind == "adyen" else "passed_on"}
        assert set(having("skipped", cases)) - METHODS == expected
        assert unsettled(processor) == []
        assert list(tmp_path.glob("sunny/*.json")) == []

        names, words = declared(kind)
        recording = (tmp_path / f"{kind}-recording.json").read_text()
        assert len(names) > 15 and len(words) > 8
        assert names - set(re.findall(r'"call": ?"(\w+)"', recording)) == set()
        targets = " ".join(it.target for it in processor.traffic("call"))
        assert words - set(re.findall(r"/(\w+)", targets)) == set()

        replayed = run("simulate", "recording", tmp_path / f"{kind}-recording.json")
        assert replayed.returncode == 0, replayed.stdout

        processor.control("settle")
        later = tried(processor, "--case", "reports", "--case", "batch")
        assert set(having("passed", later)) == {"credentials", "reports", "batch", "clean_up"}


def test_a_dispute_of_another_payment_is_left_alone(tmp_path: Path) -> None:
    with running_processor("adyen", tmp_path) as processor:
        for reference in ("", "order-7", "000" + "Z" * 23):
            with started(processor, "--case=dispute") as process:
                printed = process.communicate(f"FOREIGN123456789 {reference}\n")[0]
            cases = {it["name"]: it for it in json.loads(printed)["cases"]}
            assert "a check's merchant reference" in having("skipped", cases)["dispute"]
        assert not [it for it in processor.traffic("call") if "FOREIGN" in it.request]


UNKNOWN = {"type": "invalid_request_error", "code": "parameter_unknown", "param": "cancel_url"}
MISSING = {"errorType": "validation", "errorCode": "14_0", "message": "Field 'store' is missing"}
# For a case: a refusal, another value and a lacking member, each with the words that name it.
PLANTED: dict[str, dict[str, tuple[dict[str, Any], str]]] = {
    "stripe": {
        "page": (
            {"call": "POST /v1/checkout/sessions", "status": 400, "body": {"error": UNKNOWN}},
            "POST /checkout/sessions: HTTP 400, parameter_unknown, parameter cancel_url, request",
        ),
        "verification": (
            {"call": "POST /v1/setup_intents", "member": "status", "value": "verified"},
            "the verification has an answer that the connector cannot read",
        ),
        "dispute": ({"call": "POST /v1/files", "member": "id"}, "an uploaded file has no id"),
    },
    "adyen": {
        "page": (
            {"call": "POST /paymentLinks", "status": 422, "body": MISSING},
            "POST /paymentLinks: HTTP 422, 14_0, parameter store, request",
        ),
        "sale": (
            {"call": "POST /payments/*/captures", "member": "amount.value", "value": 7},
            "the capture has an answer that the connector cannot read",
        ),
        "stored_card": (
            {"call": "POST /payments", "member": "additionalData.networkTxReference"},
            "the approval lacks the network's transaction id",
        ),
    },
}


@pytest.mark.parametrize("kind", KINDS)
def test_it_names_three_planted_differences(kind: str, tmp_path: Path) -> None:
    account = ACCOUNTS[kind] | {"differences": [it for it, _ in PLANTED[kind].values()]}
    with running_processor(kind, tmp_path, [account]) as processor:
        cases = tried(processor, "--card-numbers", "--timeout", "0s")
        failed = having("failed", cases)
        for name, (_, words) in PLANTED[kind].items():
            assert words in failed[name]
        assert {"decline", "cancel", "clean_up"} <= set(having("passed", cases))
        assert unsettled(processor) == []


@pytest.mark.parametrize("kind", KINDS)
def test_a_step_without_its_person_is_skipped(kind: str, tmp_path: Path) -> None:
    steps = {"challenge", "page_payment", "page_setup", "ideal"}
    steps |= {"dispute"} if kind == "adyen" else set()
    with running_processor(kind, tmp_path) as processor:
        chosen = [f"--case={it}" for it in steps]
        cases = tried(processor, "--timeout", "0s", "--method", "ideal", *chosen)
        assert (set(having("skipped", cases)), having("failed", cases)) == (steps, {})


@pytest.mark.parametrize("kind", KINDS)
def test_a_live_key_reads_and_opens_one_page(kind: str, tmp_path: Path) -> None:
    key = ACCOUNTS[kind]["api_key"].replace("_test_", "_live_")
    with running_processor(kind, tmp_path, [ACCOUNTS[kind] | {"live": True, "api_key": key}]) as it:
        cases = tried(it, "--mode", "live")
        assert having("failed", cases) == {} and cases["page"]["result"] == "passed"
        writes = " ".join(one.target for one in it.traffic("call") if one.method != "GET")
        pattern = {
            "stripe": r"/v1/checkout/sessions /v1/checkout/sessions/\w+/expire",
            "adyen": r"/v72/paymentMethods /v72/paymentLinks /v72/paymentLinks/\w+",
        }
        assert re.fullmatch(pattern[kind], writes) and it.lines() == []


def test_a_wrong_mode_and_a_missing_permission_are_named(tmp_path: Path) -> None:
    account = ACCOUNTS["stripe"] | {"restricted_keys": {"rk_test_a": ["account", "checkout"]}}
    with running_processor("stripe", tmp_path, [account]) as stripe:
        for key, mode in [("sk_live_Canary", "test"), ("sk_test_Canary", "live")]:
            with started(stripe, "--mode", mode, key=key) as process:
                error = process.communicate()[1]
            assert process.returncode == 78 and "wrong mode" in error and "Canary" not in error
        assert stripe.traffic() == []
        cases = tried(stripe, "--case=account", "--case=page", "--case=sale", key="rk_test_a")
        [(name, words)] = having("failed", cases).items()
        assert name == "page" and re.search("lacks a permission: .*rak_checkout", words)


@pytest.mark.parametrize("kind", KINDS)
def test_an_interrupted_run_is_undone_by_the_next(kind: str, tmp_path: Path) -> None:
    with running_processor(kind, tmp_path) as processor:
        with started(processor, "--case=renewal", "--case=page_payment") as process:
            prompt = process.stderr.readline()
            with started(processor) as second:
                assert second.wait() == 75
        obey(prompt, processor)
        assert len(unsettled(processor)) == 3
        assert tried(processor, "--case=page")["earlier_run"]["result"] == "passed"
        assert unsettled(processor) == []
        assert "earlier_run" not in tried(processor, "--case=page")
