"""The guards in front of all changes of the admin port."""

import json
from typing import Any
from urllib.parse import quote

from support import wire
from support.demo import Demo, address
from support.site import must, refused

CARD = "4539578763621486"


def send(demo: Demo, method: str, target: str) -> wire.Answer:
    return wire.send(address(demo.node["admin"]), method, target)


def logged(demo: Demo) -> str:
    return json.dumps(must("audit", "--dir", demo.folder))


def routes(demo: Demo) -> Any:
    found = send(demo, "GET", "/admin/routes").json
    assert len(found) > 70
    return found


def test_every_change_refuses_a_card_number_in_every_text(demo: Demo) -> None:
    text = quote(f"guarded card {CARD}")
    for route in routes(demo):
        for field in [*route["fields"], "person"]:
            answer = send(demo, "POST", f"{route['path']}?{field}={text}")
            assert answer.status == 400, route["path"]
            assert answer.body.decode().startswith(f"{field} has a card number"), route["path"]
    assert "guarded" not in logged(demo)


def test_a_change_that_needs_an_operator_refuses_other_callers(demo: Demo) -> None:
    rules = {route["path"]: route["rule"] for route in routes(demo)}
    unsigned = {path for path in rules if rules[path] == "unsigned"}
    assert unsigned == {"/admin/cards/piece", "/admin/packs/piece"}
    sections = {path.split("/")[2] for path in rules if rules[path] == "open"}
    assert sections == {"backups", "cluster", "links", "release"}
    for path, rule in rules.items():
        if rule in ("named", "business"):
            assert send(demo, "POST", path).status == 401, path


def test_a_command_names_the_field_and_keeps_long_account_numbers(demo: Demo) -> None:
    merchant = must("merchants", "create", "--name", "Long Digits", "--dir", demo.folder)
    payouts = ["payouts", merchant["merchant"]["id"], "--dir", demo.folder]
    account = ["--account", f"110000000/{CARD}"]
    said = refused(64, *payouts, *account, "--holder", f"Unlogged {CARD}")
    assert "holder has a card number" in said and CARD not in said
    assert "Unlogged" not in logged(demo)
    plan = must(*payouts, *account, "--holder", "Ada Lovelace")
    assert [it["ends_in"] for it in plan["accounts"]] == [CARD[-4:]]


def test_a_wrong_request_is_told_what_is_wrong(demo: Demo) -> None:
    for method, target, status, words in [
        ("POST", "/admin/cluster/transfer?shard=x&to=eu-1", 400, "parameter shard"),
        ("POST", "/admin/cluster/drain", 400, "parameter node"),
        ("POST", "/admin/cluster/drain?node=" + "a" * 8200, 400, "too long"),
        ("POST", "/admin/cluster/unknown", 400, "no such change"),
        ("GET", "/admin/cluster/drain", 405, "only POST"),
        ("POST", "/admin/cluster", 405, "only GET"),
        ("GET", "/admin/unknown", 404, "/admin/routes"),
    ]:
        answer = send(demo, method, target)
        assert (answer.status, words in answer.body.decode()) == (status, True), target[:60]
