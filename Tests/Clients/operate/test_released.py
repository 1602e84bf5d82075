"""Data that each release has stored: demos of one node, and of three that were killed.

Each archive holds the demo's folder, and in answers.json what its API answered of everything in it.
Holds and certificates expire, so the demo runs at a time that is counted from the archive's.
"""

import json
import re
import shutil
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
from support.chaos import FAULTS
from support.demo import Demo, binary, run
from support.paths import CLIENTS, ROOT
from support.site import must
from support.waiting import eventually

ARCHIVES = CLIENTS / "released"
RELEASES = [line.split() for line in (ARCHIVES / "releases.txt").read_text().splitlines()[1:]]
DAY = 86_400


def unpack(name: str, folder: Path) -> Path:
    """The demo's folder, with ports that are free here."""
    archive = ARCHIVES / f"{name}.tar.xz"
    subprocess.run(["tar", "--no-same-owner", "-xf", archive, "-C", folder], check=True)
    folder /= Path(name).name
    path = folder / "settings.json"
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
    return folder


def without_news(now: Any, then: Any) -> Any:
    """An answer of now, without what the release did not tell."""
    if isinstance(now, dict) and isinstance(then, dict):
        # A deliberate change: up to 0.4.0 a declined charge had no advice.
        if then.get("type") == "issuer_declined" and then.get("advice_code") is None:
            now = now | {"advice_code": None}
        return {key: without_news(now.get(key), value) for key, value in then.items()}
    if isinstance(now, list) and isinstance(then, list) and len(now) == len(then):
        return list(map(without_news, now, then))
    return now


@contextmanager
def opened(name: str, seconds_later: int, place: Path) -> Iterator[tuple[Demo, dict[str, Any]]]:
    """The archive's demo, some time after it was stopped, and the answers of then."""
    folder = unpack(name, place)
    answers = json.loads((folder / "answers.json").read_text())
    offset = (folder / "answers.json").stat().st_mtime + seconds_later - time.time()
    library, faults = place / "faults.so", place / "faults"
    subprocess.run(["cc", "-shared", "-fPIC", "-x", "c", "-o", library, FAULTS], check=True)
    faults.write_bytes(int(offset * 1000).to_bytes(8, sys.byteorder, signed=True) + bytes(4088))
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("LD_PRELOAD", str(library))
        patch.setenv("SUNNY_FAULTS", str(faults))
        demo = Demo(folder)
        demo.shape = []
        try:
            yield demo.start(), answers
        finally:
            demo.stop()


def newest_version() -> int:
    return int(must("version")["cluster_versions"].split()[-1])


def await_newest_version(demo: Demo) -> None:
    newest = newest_version()
    eventually(lambda: demo.metric("sunny_cluster_version") == newest, what="the newest version")


def assert_answers(demo: Demo, answers: dict[str, Any]) -> None:
    changes = {}
    for path, then in answers.items():
        # A deliberate change: up to 0.4.0 a deleted product was still active in its event.
        if then.get("type") == "product.deleted" and then["data"]["object"]["active"]:
            then["data"]["object"] |= {"active": False, "updated": then["created"]}
        # Another: Sunny now has some of the features whose subscriptions stay at Stripe.
        for finding in then["data"] if path == "moves/current/findings" else []:
            finding["message"] = finding["message"].replace("lacks.", "lacks, or cannot move.")
        now = without_news(demo.get(f"/v1/{path}").json, then)
        changes |= {f"{path} {key}": (it, now[key]) for key, it in then.items() if it != now[key]}
    assert not changes, json.dumps(changes)


def assert_goes_on(demo: Demo, has_books: bool = False) -> None:
    sale = {"amount": next_amount(), "currency": "usd", "payment_method": "pm_card_visa"}
    assert demo.client.v1.payment_intents.create({**sale, "confirm": True}).status == "succeeded"
    demo.assert_reconciled()
    await_newest_version(demo)
    # The history of a release without books is an opening balance.
    period = ["--from", "2020-01-01", "--through", "2100-01-01"]
    rows = must("books", "balance", *period, "--dir", demo.folder)["rows"]
    openings = [it["opening"] for it in rows if it["currency"] == "usd"]
    assert openings and any(openings) != has_books and sum(openings) == 0


def hold_of(answers: dict[str, Any]) -> dict[str, Any]:
    [held] = [one for one in answers.values() if one.get("status") == "requires_capture"]
    return held


@pytest.mark.parametrize("name", ["one", "three"])
def test_what_the_first_release_stored_opens_whole_and_goes_on(name: str, tmp_path: Path) -> None:
    with opened(f"0.1.0/{name}", 3600, tmp_path) as (demo, answers):
        assert_answers(demo, answers)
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
        assert_goes_on(demo)


@pytest.mark.long
def test_a_hold_of_the_first_release_expires_after_its_week(tmp_path: Path) -> None:
    with opened("0.1.0/three", 8 * DAY, tmp_path) as (demo, answers):
        path = f"/v1/payment_intents/{hold_of(answers)['id']}"
        eventually(
            lambda: demo.get(path).json.get("cancellation_reason") == "expired",
            within=90,
            what="the hold has expired",
        )
        demo.assert_reconciled()


@pytest.mark.parametrize(
    "name",
    [
        f"{number}/{archive.name.removesuffix('.tar.xz')}"
        for number, _, _ in RELEASES[1:]
        for archive in sorted((ARCHIVES / number).glob("*.tar.xz"))
    ],
)
def test_what_a_later_release_stored_opens_whole_and_goes_on(name: str, tmp_path: Path) -> None:
    with opened(name, 60, tmp_path) as (demo, answers):
        for then in answers.values():
            # A deliberate change: 0.2.0 gave this reason for a hold that had expired.
            if name.startswith("0.2.0") and then.get("cancellation_reason") == "automatic":
                then["cancellation_reason"] = "expired"
        assert_answers(demo, answers)
        assert_goes_on(demo, has_books=not name.startswith(("0.2.0", "0.3.0", "0.4.0")))


@pytest.mark.long
@pytest.mark.parametrize("number", sorted(it.parent.name for it in ARCHIVES.glob("*/kinds.tar.xz")))
def test_the_backups_of_a_release_are_restored(number: str, tmp_path: Path) -> None:
    with opened(f"{number}/kinds", 60, tmp_path) as (demo, answers):
        file, data = demo.folder / "eu-1.yaml", demo.folder / "eu-1"
        stopped = time.gmtime((demo.folder / "answers.json").stat().st_mtime + 1)
        copy = demo.folder / "copy.yaml"
        copy.write_text(file.read_text().replace("data_directory: eu-1", "data_directory: copy"))
        (demo.folder / "copy").mkdir()
        shutil.copy(data / "keyring", demo.folder / "copy")
        eventually(lambda: must("backup", "restore", "--at", time.strftime("%F %T", stopped), copy))
        demo.kill_node()
        with subprocess.Popen([binary(), "node", "--config", copy]) as node:
            try:
                status = ("cluster", "status", "--config", copy, "-o", "json")
                eventually(lambda: "restored, and closed" in run(*status).stdout, within=60)
                # It says so from its start: before its shards serve, and while its version rises.
                await_newest_version(demo)
                eventually(lambda: demo.page("/readyz")[2].startswith("not ready\nrestored, and"))
                must("reconcile", "--adopt", "--original-is-off", "--dir", demo.folder)
                demo.await_ready()
                # A restored cluster begins a new copy from Stripe, with new findings.
                del answers["moves/current/findings"]
                assert_answers(demo, answers)
            finally:
                node.kill()


def test_every_release_is_pinned_and_the_next_adds_at_most_one_version() -> None:
    numbers = re.findall(r"^## ([\d.]+)$", (ROOT / "CHANGELOG.md").read_text(), re.MULTILINE)
    assert [number for number, _, _ in reversed(RELEASES)] == numbers[1:]
    assert all(list((ARCHIVES / number).glob("*.tar.xz")) for number in numbers[1:])
    assert (ARCHIVES / numbers[1] / "kinds.tar.xz").exists()
    assert newest_version() - int(RELEASES[-1][2]) in (0, 1)
