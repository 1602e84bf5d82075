"""Data that release 65bbff1 has stored: a demo of one node, and one of three that were killed.

Each archive holds the demo's folder, and in answers.json what its API answered of everything in it.
Holds and certificates expire, so the demo runs at a time that is counted from the archive's.
"""

import json
import socket
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest
from support.amounts import next_amount
from support.demo import Demo, run
from support.waiting import eventually

ARCHIVES = Path(__file__).parent / "released"
FAULTS = Path(__file__).parents[2] / "Sources/Simulation/CFaults/library.txt"
DAY = 86_400


def unpack(name: str, folder: Path) -> Path:
    """The demo's folder, with ports that are free here."""
    archive = ARCHIVES / f"{name}.tar.xz"
    subprocess.run(["tar", "--no-same-owner", "-xf", archive, "-C", folder], check=True)
    path = folder / name / "settings.json"
    settings = json.loads(path.read_text())
    parts = [*settings["acquirers"], *settings["nodes"], settings.get("signer") or {}]
    keys = [(part, key) for part in parts for key in part if key.endswith("port")]
    held = [socket.create_server(("127.0.0.1", 0)) for _ in keys]
    for (part, key), server in zip(keys, held, strict=True):
        part[key] = server.getsockname()[1]
    for server in held:
        # For the minute of TIME_WAIT, the system gives the port only to one who names it.
        with server, socket.create_connection(server.getsockname()):
            server.accept()[0].close()
    path.write_text(json.dumps(settings))
    return folder / name


def without_news(now: Any, then: Any) -> Any:
    """An answer of now, without what the release did not tell."""
    if isinstance(now, dict) and isinstance(then, dict):
        return {key: without_news(now.get(key), value) for key, value in then.items()}
    return now


@contextmanager
def opened(name: str, seconds_later: int, place: Path) -> Iterator[tuple[Demo, dict[str, Any]]]:
    """The archive's demo, some time after its last payment, and the answers of then."""
    folder = unpack(name, place)
    answers = json.loads((folder / "answers.json").read_text())
    settings = json.loads((folder / "settings.json").read_text())
    offset = max(one.get("created", 0) for one in answers.values()) + seconds_later - time.time()
    library, faults = place / "faults.so", place / "faults"
    subprocess.run(["cc", "-shared", "-fPIC", "-x", "c", "-o", library, FAULTS], check=True)
    faults.write_bytes(int(offset * 1000).to_bytes(8, sys.byteorder, signed=True) + bytes(4088))
    demo = Demo(folder, len(settings["nodes"]), len(settings["acquirers"]))
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("LD_PRELOAD", str(library))
        patch.setenv("SUNNY_FAULTS", str(faults))
        try:
            yield demo.start(), answers
        finally:
            demo.stop()


def hold_of(answers: dict[str, Any]) -> dict[str, Any]:
    [held] = [one for one in answers.values() if one.get("status") == "requires_capture"]
    return held


@pytest.mark.parametrize("name", ["one", "three"])
def test_what_the_first_release_stored_opens_whole_and_goes_on(name: str, tmp_path: Path) -> None:
    with opened(name, 3600, tmp_path) as (demo, answers):
        for path, then in answers.items():
            now = demo.get(f"/v1/{path}").json
            assert without_news(now, then) == then, path
        intents = demo.client.v1.payment_intents
        described = {
            one["id"]
            for one in answers.values()
            if one.get("object") == "payment_intent" and "東京" in (one["description"] or "")
        }
        found = intents.search({"query": "text:'東京'", "limit": 100})
        assert described and {one.id for one in found} == described
        held = hold_of(answers)
        assert intents.capture(held["id"]).amount_received == held["amount"]
        sale = {"amount": next_amount(), "currency": "usd", "payment_method": "pm_card_visa"}
        assert intents.create({**sale, "confirm": True}).status == "succeeded"
        demo.assert_reconciled()
        version = run("cluster", "version", "--admin", demo.node["admin"])
        assert "the cluster works in version 26" in version.stdout


@pytest.mark.long
def test_a_hold_of_the_first_release_expires_after_its_week(tmp_path: Path) -> None:
    with opened("three", 8 * DAY, tmp_path) as (demo, answers):
        path = f"/v1/payment_intents/{hold_of(answers)['id']}"
        eventually(
            lambda: demo.get(path).json.get("cancellation_reason") == "expired",
            within=90,
            what="the hold has expired",
        )
        demo.assert_reconciled()
