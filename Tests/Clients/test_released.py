"""Data that release 65bbff1 has stored: a demo of one node, and one of three that were killed.

Each archive holds the demo's folder, and in answers.json what its API answered of everything in it.
"""

import json
import socket
import tarfile
from pathlib import Path
from typing import Any

import pytest
from support.amounts import next_amount
from support.demo import Demo, run

ARCHIVES = Path(__file__).parent / "released"


def unpack(name: str, folder: Path) -> Path:
    """The demo's folder, with ports that are free here."""
    with tarfile.open(ARCHIVES / f"{name}.tar.xz") as archive:
        archive.extractall(folder, filter="data")
    path = folder / name / "settings.json"
    settings = json.loads(path.read_text())
    parts = [*settings["acquirers"], *settings["nodes"], settings.get("signer") or {}]
    keys = [(part, key) for part in parts for key in part if key.endswith("port")]
    held = [socket.create_server(("127.0.0.1", 0)) for _ in keys]
    for (part, key), server in zip(keys, held, strict=True):
        part[key] = server.getsockname()[1]
    for server in held:
        server.close()
    path.write_text(json.dumps(settings))
    return folder / name


def without_news(now: Any, then: Any) -> Any:
    """An answer of now, without what the release did not tell."""
    if isinstance(now, dict) and isinstance(then, dict):
        return {key: without_news(now.get(key), value) for key, value in then.items()}
    return now


@pytest.mark.parametrize("name", ["one", "three"])
def test_what_the_first_release_stored_opens_whole_and_goes_on(name: str, tmp_path: Path) -> None:
    folder = unpack(name, tmp_path)
    answers = json.loads((folder / "answers.json").read_text())
    settings = json.loads((folder / "settings.json").read_text())
    demo = Demo(folder, len(settings["nodes"]), len(settings["acquirers"]))
    try:
        demo.start()
        for path, then in answers.items():
            now = demo.get(f"/v1/{path}").json
            assert without_news(now, then) == then, path
        intents = demo.client.v1.payment_intents
        [held] = [one for one in answers.values() if one.get("status") == "requires_capture"]
        assert intents.capture(held["id"]).amount_received == held["amount"]
        sale = {"amount": next_amount(), "currency": "usd", "payment_method": "pm_card_visa"}
        assert intents.create({**sale, "confirm": True}).status == "succeeded"
        demo.assert_reconciled()
        version = run("cluster", "version", "--admin", demo.node["admin"])
        assert "the cluster works in version 7" in version.stdout
    finally:
        demo.stop()
