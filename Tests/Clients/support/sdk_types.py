"""Holds JSON against the type annotations of the `stripe` package.

Stripe generates them from the same description as its SDKs for Go, Rust, Java and .NET, which
cannot decode an object that lacks a required member or has one of another type.
"""

import ast
import importlib
import inspect
import sys
import threading
from collections.abc import Iterator
from decimal import Decimal
from functools import cache
from typing import Any, ClassVar, ForwardRef, Literal, Union, get_args, get_origin

import stripe
from stripe._object_classes import OBJECT_CLASSES
from stripe._stripe_object import UntypedStripeObject

LISTS = (stripe.ListObject, stripe.SearchResultObject)

# Stripe has no such objects and events.
OWN_OBJECTS = {
    "billing_settings",
    "move",
    "move_finding",
    "mail",
    "mail_settings",
    "offline_settings",
    "publishable_key",
    "radar.rule",
    "radar.rule_test",
    "radar.threshold_preview",
    "radar.thresholds",
    "restore_notice",
}
OWN_EVENTS = {"restore_notice.created", "webhook_endpoint.disabled"}
# The stable SDK lacks the preview of redaction jobs, and exports and devices are Sunny's own.
PREVIEW = ("privacy.", "device")
# Python 3.11 may raise a SystemError when two threads build syntax trees at once.
PARSING = threading.Lock()


def class_of(kind: str) -> type:
    """The class for the `object` of an answer."""
    module, name = OBJECT_CLASSES[kind]
    return getattr(importlib.import_module(module), name)


@cache
def imports(module: str) -> dict[str, tuple[str, str]]:
    """A module's imported names, with those that only type checkers see."""
    with PARSING:
        tree = ast.parse(inspect.getsource(sys.modules[module]))
    return {
        alias.asname or alias.name: (node.module, alias.name)
        for node in ast.walk(tree)
        if isinstance(node, ast.ImportFrom) and node.module
        for alias in node.names
    }


def alternatives(hint: Any, module: str) -> list[Any]:
    """The types of a union, with classes in the place of their names."""
    if get_origin(hint) is Union:
        return [one for part in get_args(hint) for one in alternatives(part, module)]
    name = hint.__forward_arg__ if isinstance(hint, ForwardRef) else hint
    if not isinstance(name, str):
        return [hint]
    source, name = imports(module).get(name, (module, name))
    return [getattr(importlib.import_module(source), name)]


@cache
def members(kind: type) -> dict[str, list[Any]]:
    """The types that each member of a class may have."""
    return {
        name: alternatives(hint, kind.__module__)
        for name, hint in inspect.get_annotations(kind).items()
        if get_origin(hint) is not ClassVar and not name.startswith("_")
    }


def is_object(hint: Any) -> bool:
    return inspect.isclass(hint) and issubclass(hint, stripe.StripeObject)


def faults(answer: dict[str, Any]) -> list[str]:
    """The places of an answer or an event that a typed SDK cannot read."""
    if "error" in answer and "object" not in answer:
        return list(object_faults(answer["error"], stripe.PaymentIntent.LastPaymentError, "error"))
    return list(any_faults(answer, answer["object"]))


def any_faults(value: dict[str, Any], place: str) -> Iterator[str]:
    """Of an object whose type only its member `object` tells."""
    kind = value["object"]
    if kind in ("list", "search_result"):
        yield from list_faults(value, place)
        for item in value["data"]:
            yield from any_faults(item, f"{place}.data")
    elif kind == "event":
        is_unknown = value["type"] in OWN_EVENTS or value["type"].startswith(PREVIEW)
        known = {**value, "type": "charge.updated"} if is_unknown else value
        yield from object_faults(known, stripe.Event, place)
        yield from any_faults(value["data"]["object"], value["type"])
    elif kind not in OWN_OBJECTS and not kind.startswith(PREVIEW):
        yield from object_faults(value, class_of(kind), place)


def list_faults(value: dict[str, Any], place: str) -> Iterator[str]:
    for name, kind in {"data": list, "has_more": bool, "object": str, "url": str}.items():
        if not isinstance(value.get(name), kind):
            yield f"{place}.{name} is no {kind.__name__}"


def object_faults(value: dict[str, Any], kind: type, place: str) -> Iterator[str]:
    for name, hints in members(kind).items():
        if name in value:
            yield from value_faults(value[name], hints, kind.__module__, f"{place}.{name}")
        elif type(None) not in hints and not value.get("deleted"):
            yield f"{place}.{name} is missing"


def value_faults(value: Any, hints: list[Any], module: str, place: str) -> list[str]:
    """Those of the alternative that fits best."""
    found = [hint_faults(value, hint, module, place) for hint in hints]
    fitting = [it for it in found if it is not None]
    return min(fitting, key=len) if fitting else [f"{place} cannot be {value!r:.60}"]


def hint_faults(value: Any, hint: Any, module: str, place: str) -> list[str] | None:
    """None for a value of another kind."""
    origin, arguments = get_origin(hint), get_args(hint)
    found: list[str] = []
    if origin is Literal:
        return found if value in arguments else None
    if origin is list and isinstance(value, list):
        items = value
    elif origin in LISTS and isinstance(value, dict):
        found, items = list(list_faults(value, place)), value.get("data", [])
    elif origin is UntypedStripeObject and isinstance(value, dict):
        items = list(value.values())
    elif is_object(hint) and isinstance(value, dict):
        return list(object_faults(value, hint, place))
    else:
        written = {Decimal: (str,), float: (int, float)}.get(hint, (hint,))
        return found if hint is Any or type(value) in written else None
    hints = alternatives(arguments[0], module)
    return found + [it for item in items for it in value_faults(item, hints, module, place)]


def expandable_paths(kind: type, entered: set[type], depth: int = 4) -> set[str]:
    """The paths that end at a reference or at a list, as `expand` has them.

    They go through the classes in `entered` and their inner classes, and one step into others.
    """
    paths: set[str] = set()
    for name, hints in members(kind).items() if depth else ():
        for hint in hints:
            origin, steps, inner = get_origin(hint), [name], [hint]
            if origin in (list, *LISTS):
                inner = alternatives(get_args(hint)[0], kind.__module__)
            if origin in LISTS:
                paths.add(name)
                steps.append("data")
            for target in filter(is_object, inner):
                if str in hints:
                    paths.add(name)
                rest = max(0, depth - len(steps))
                if "." not in target.__qualname__ and target not in entered:
                    # Beside an entered class, such as a transfer as a source, it is left out.
                    rest = 0 if entered.intersection(hints) else min(rest, 1)
                paths |= {".".join([*steps, it]) for it in expandable_paths(target, entered, rest)}
    return paths
