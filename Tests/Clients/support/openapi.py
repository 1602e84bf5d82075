"""Calls whose answers are held to the served OpenAPI document."""

import re
from collections.abc import Mapping
from functools import cache
from typing import Any
from urllib.parse import quote, urlencode

import jsonschema_rs
import pytest
import yaml

from support import sdk_types, wire
from support.amounts import next_amount
from support.demo import Demo
from support.shown_ids import ShownIds

SERVED: dict[str, Any] = {}
PAY = "POST /v1/payment_intents"


@pytest.fixture(autouse=True, scope="module")
def served(own_demo: Demo) -> None:
    """Loads the document that belongs to the program under test."""
    answer = wire.send(own_demo.base, "GET", "/openapi.yaml")
    assert (answer.status, answer.headers["content-type"]) == (200, "application/yaml")
    SERVED.update(yaml.load(answer.body, yaml.CSafeLoader))


def document() -> dict[str, Any]:
    """The program's description of its API."""
    return SERVED


def pairs(value: Any, name: str = "") -> list[tuple[str, str]]:
    """Parameters as a form has them, with nested names in brackets."""
    if isinstance(value, Mapping):
        members = list(value.items())
    elif isinstance(value, list | tuple):
        members = list(enumerate(value))
    else:
        if value is None or isinstance(value, bool):
            value = {None: "", True: "true", False: "false"}[value]
        return [(name, str(value))]
    return [
        pair
        for key, member in members
        for pair in pairs(member, f"{name}[{key}]" if name else str(key))
    ]


def resolved(part: dict[str, Any]) -> dict[str, Any]:
    """The part of the document that a reference names."""
    while "$ref" in part:
        found: Any = document()
        for name in part["$ref"].removeprefix("#/").split("/"):
            found = found[name]
        part = found
    return part


@cache
def validator(route: str, status: int) -> tuple[jsonschema_rs.Draft202012Validator, list[str]]:
    """Of an answer's body, and the headers that it must have."""
    method, path = route.split()
    answers = document()["paths"][path][method.lower()]["responses"]
    answer = answers.get(str(status)) or answers.get(f"{status // 100}XX")
    assert answer, f"{route}: {status} is not documented"
    answer = resolved(answer)
    schema = answer["content"]["application/json"]["schema"]
    headers = [
        name for name, it in answer.get("headers", {}).items() if resolved(it).get("required")
    ]
    components = document()["components"]
    return jsonschema_rs.Draft202012Validator({**schema, "components": components}), headers


class Caller:
    """Compares every answer with the document, and notes the routes and the ids."""

    def __init__(self, demo: Demo):
        self.demo = demo
        self.routes: set[str] = set()
        self.ids = ShownIds()

    def __call__(
        self,
        route: str,
        *ids: str,
        status: int = 200,
        headers: Mapping[str, str] | None = None,
        **parameters: Any,
    ) -> Any:
        method, path = route.split()
        given = iter(ids)
        target = re.sub(r"\{\w+\}", lambda _: quote(next(given), safe=""), path)
        form = urlencode(pairs(parameters))
        if method == "POST":
            answer = self.demo.send(method, target, form, headers=headers)
        else:
            answer = self.demo.send(method, f"{target}?{form}", headers=headers)
        assert answer.status == status, f"{route}: {answer.status} {answer.body!r}"
        self.routes.add(route)
        assert_documented(route, answer)
        self.ids.note(answer.json)
        return answer.json


def assert_documented(route: str, answer: wire.Answer) -> None:
    body, headers = validator(route, answer.status)
    assert answer.headers["content-type"] == "application/json"
    for name in headers:
        assert name.lower() in answer.headers, f"{route}: {name} is missing"
    errors = [
        f"{'.'.join(map(str, error.instance_path))}: {error.message}"
        for error in body.iter_errors(answer.json)
    ]
    method, path = route.split()
    # The SDKs' types are those of secret keys.
    if "security" not in document()["paths"][path][method.lower()]:
        errors += sdk_types.faults(answer.json)
    assert not errors, f"{route}: {answer.status}\n" + "\n".join(errors)


def sale(**changes: Any) -> dict[str, Any]:
    """The parameters of a payment that succeeds."""
    return {
        "amount": next_amount(),
        "currency": "usd",
        "payment_method": "pm_card_visa",
        "confirm": True,
        **changes,
    }
