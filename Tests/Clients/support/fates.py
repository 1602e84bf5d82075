"""The parameters of Stripe's SDK for each route, and the fates that Sunny declares for them."""

import importlib
import re
import textwrap
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from types import UnionType
from typing import Any, Literal, Union, get_args, get_origin

import stripe
from typing_extensions import is_typeddict

from support.paths import ROOT
from support.sdk_parameters import members

DECLARATIONS = ROOT / "Sources/Server/MerchantAPI/Fates"

# Addresses that the SDK's services lack, and the route whose parameters each takes.
SAME_AS = {
    "GET /v1/customers/:id/discount": "GET /v1/customers/:id",
    "GET /v1/charges/:id/refunds": "GET /v1/refunds",
    "POST /v1/charges/:id/refunds": "POST /v1/refunds",
    "GET /v1/customers/:id/subscriptions": "GET /v1/customers/:id/tax_ids",
}


@dataclass(frozen=True)
class Parameter:
    """A single value in a form."""

    # As it is sent: `line_items[0][quantity]`, `metadata[a]`.
    sent: str
    # Without indexes and keys of maps: `line_items[quantity]`, `metadata`.
    name: str
    # Values of its type.
    values: tuple[str, ...]


@cache
def sdk_routes() -> dict[str, tuple[str, str]]:
    """The module and the name of each route's parameter type."""
    found = {}
    for file in Path(stripe.__file__).parent.rglob("*_service.py"):
        text = file.read_text()
        for method in text.split("\n    def ")[1:]:
            kind = re.search(r'"(\w+Params)"', method)
            call = re.search(r'"(get|post|delete)",\s*"(/v1/[^"]*)"', method)
            if kind and call:
                module = re.search(rf"from (\S+) import \(?\s*{kind[1]}\b", text)
                assert module, file
                address = re.sub(r"\{\w+\}", ":part", re.sub(r"\{\w+\}", ":id", call[2], count=1))
                found[f"{call[1].upper()} {address}"] = (module[1], kind[1])
    return found


def older_addresses() -> dict[str, str]:
    """The route that each stands for."""
    text = (DECLARATIONS.parent / "HTTP/OlderRoutes.swift").read_text()
    found = re.findall(r'\.older\(\s*"(\w+)",\s*"(\S+)",\s*of:\s*"(\S+)"', text)
    return {f"{method} {older}": f"{method} {current}" for method, older, current in found}


@cache
def parameters(route: str) -> list[Parameter]:
    module, kind = sdk_routes()[SAME_AS.get(route, route)]
    found = leaves(getattr(importlib.import_module(module), kind), "", "")
    # An older address may have the charge in it.
    addressed = {"charge", "payment_intent"} if route in SAME_AS and "/charges/" in route else ()
    return list({it.sent: it for it in found if it.name not in addressed}.values())


def below(parent: str, member: str) -> str:
    return f"{parent}[{member}]" if parent else member


def leaves(hint: Any, sent: str, name: str) -> Iterator[Parameter]:
    origin, arguments = get_origin(hint), get_args(hint)
    if origin in (Union, UnionType):
        # The first variant of a name comes last, and so counts.
        for variant in reversed(arguments):
            if variant not in (Literal[""], type(None)):
                yield from leaves(variant, sent, name)
    elif is_typeddict(hint):
        for member, (inner, _) in members(hint).items():
            yield from leaves(inner, below(sent, member), below(name, member))
    elif origin in (list, dict):
        yield from leaves(arguments[-1], below(sent, "0" if origin is list else "a"), name)
    elif origin is not None and origin is not Literal:
        # The SDK's own class for a map, beside the plain one.
        assert origin.__name__ == "UntypedStripeObject", hint
    elif origin is Literal:
        yield Parameter(sent, name, arguments)
    else:
        yield Parameter(sent, name, {bool: ("true", "false"), str: ("text",)}.get(hint, ("5",)))


@dataclass(frozen=True)
class Fate:
    # `stored`, `ignored` or `refused`.
    kind: str
    reason: str
    # Routes, and the names as they are declared.
    scopes: tuple[tuple[tuple[str, ...], tuple[str, ...]], ...]


TEXT = r'"""[^"]*"""|"[^"\n]*"'


def plain(literal: str) -> str:
    return " ".join(literal.strip('"').split())


@cache
def shared_lists() -> dict[str, str]:
    text = (DECLARATIONS / "ParameterFate.swift").read_text()
    return {name: plain(it) for name, it in re.findall(rf"static let (\w+) =\s*({TEXT})", text)}


@cache
def declared() -> list[Fate]:
    def routes(text: str) -> Iterator[str]:
        for method, addresses in re.findall(r"([A-Z]+) ([^A-Z]+)", text):
            yield from (f"{method} /v1/{address}" for address in addresses.split())

    fates = []
    for kind in ("stored", "ignored", "refused"):
        source = (DECLARATIONS / f"{kind.title()}Parameters.swift").read_text()
        for call in source.split(f".{kind}(")[1:]:
            words = re.findall(rf"{TEXT}|\w+", call)
            reason, *rest = [plain(it) if it[0] == '"' else shared_lists()[it] for it in words]
            pairs = zip(rest[::2], rest[1::2], strict=True)
            scopes = tuple((tuple(routes(at)), tuple(names.split())) for at, names in pairs)
            fates.append(Fate(kind, reason, scopes))
    return fates


def for_each_method(text: str) -> list[str]:
    methods = shared_lists()["missingMethods"].split()
    return [text.replace("METHOD", it) for it in methods] if "METHOD" in text else [text]


@cache
def rules(route: str) -> dict[str, tuple[Fate, list[str]]]:
    """The fate of each declared name, and the values that ask for nothing."""
    found: dict[str, tuple[Fate, list[str]]] = {}
    for fate in declared():
        for word in (word for at, names in fate.scopes if route in at for word in names):
            pattern, sign, written = word.partition("=")
            values = [it for value in written.split("|") for it in for_each_method(value) if sign]
            for name in for_each_method(pattern):
                assert name not in found, f"{route}: {name} has two fates"
                found[name] = (fate, values)
    return found


def fate_of(route: str, name: str) -> Fate | None:
    """That of the name itself, or of the nearest group around it."""
    while name not in rules(route):
        if "[" not in name:
            return None
        name = name[: name.rindex("[")]
    return rules(route)[name][0]


def described(document: dict[str, Any], route: str) -> set[str]:
    """The names that an OpenAPI document has for a route."""

    def resolved(part: dict[str, Any]) -> dict[str, Any]:
        while "$ref" in part:
            _, *path = part["$ref"].split("/")
            part = document[path[0]][path[1]][path[2]]
        return part

    def names(schema: dict[str, Any], name: str) -> Iterator[str]:
        schema = resolved(schema)
        yield name
        for member, inner in schema.get("properties", {}).items():
            yield from names(inner, below(name, member))
        variants = [it for key in ("anyOf", "oneOf", "allOf") for it in schema.get(key, [])]
        for inner in variants + ([schema["items"]] if "items" in schema else []):
            yield from names(inner, name)

    method, address = route.split()
    operation = document["paths"][re.sub(r":(\w+)", r"{\1}", address)][method.lower()]
    found = set()
    for parameter in map(resolved, operation.get("parameters", [])):
        if parameter["in"] == "query":
            found.update(names(parameter["schema"], parameter["name"]))
    for content in resolved(operation.get("requestBody", {})).get("content", {}).values():
        found.update(names(content["schema"], ""))
    return found


TITLES = {
    "stored": "Stored and shown",
    "ignored": "Accepted without effect",
    "refused": "Refused by name",
}


def manual(kinds: dict[str, dict[str, str]]) -> str:
    """The generated part of the manual's page, from the fate of each parameter of each route."""

    def code(words: Any) -> str:
        return ", ".join(f"`{word}`" for word in words)

    def shown(word: str) -> str:
        name, sign, values = word.partition("=")
        allowed = " or ".join(f"`{it}`" if it else "empty" for it in values.split("|"))
        return f"`{name}` unless {allowed}" if sign else f"`{name}`"

    every = [kind for route in kinds.values() for kind in route.values()]
    counts = {kind: f"{every.count(kind):,}" for kind in ("works", *TITLES)}
    summary = (
        f"Version {stripe.VERSION} of the SDK has {len(every):,} parameters for {len(kinds)} of "
        f"Sunny's routes, counting every nested one at each route. {counts['works']} work, "
        f"{counts['stored']} are stored and shown, {counts['ignored']} are accepted without "
        f"effect, and {counts['refused']} are refused."
    )
    methods = f"`METHOD` is one of {code(shared_lists()['missingMethods'].split())}."
    lines = [textwrap.fill(summary, 100), "", textwrap.fill(methods, 100)]
    for kind, title in TITLES.items():
        lines += ["", f"## {title}", "", "| reason | parameters | routes |", "|---|---|---|"]
        for fate in (it for it in declared() if it.kind == kind):
            for place, (routes, names) in enumerate(fate.scopes):
                cells = ["" if place else fate.reason, "; ".join(map(shown, names))]
                cells.append(code(it.replace("/v1/", "").removeprefix("POST ") for it in routes))
                lines.append(f"| {' | '.join(cells)} |")
    lines += ["", "## Working", "", "A group works, except for the members listed above.", ""]
    lines += ["| route | parameters |", "|---|---|"]
    for route, names in kinds.items():
        roots = {name.partition("[")[0] for name, kind in names.items() if kind == "works"}
        if roots := sorted(roots - {"expand"}):
            lines.append(f"| `{route}` | {code(roots)} |")
    return "\n".join(lines) + "\n"
