"""Every parameter that /docs shows has a description, in Sunny's own words."""

import json
import os
import re
import runpy
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any

import pytest
import stripe
from support.paths import ROOT

OPENAPI = ROOT / "Sources/Server/MerchantAPI/openapi"
# Shorter runs, such as "the id of the customer", are common to any two texts on payments.
COPIED_WORD_COUNT = 8

Node = dict[str, Any]


def resolved(part: Node, document: Node) -> Node:
    """As on the page, a description beside a reference wins over the target's."""
    own = dict(part)
    if "$ref" not in own:
        return own
    _, _, kind, name = own.pop("$ref").split("/")
    return resolved(document["components"][kind][name] | own, document)


def members(place: str, schema: Node, document: Node) -> Iterator[tuple[str, str]]:
    """The place and the description of each member, at any depth."""
    schema = resolved(schema, document)
    for name, member in schema.get("properties", {}).items():
        yield f"{place} {name}", resolved(member, document).get("description", "")
        yield from members(f"{place} {name}", member, document)
    if "items" in schema:
        yield from members(place, schema["items"], document)
    # Beside a type, `anyOf` only says which members go together.
    if "type" not in schema:
        for form in schema.get("anyOf", []):
            yield from members(place, form, document)


@pytest.fixture(scope="module")
def descriptions() -> list[tuple[str, str]]:
    join = runpy.run_path(str(OPENAPI / "join.py"))
    document = join["joined"](OPENAPI)
    found: list[tuple[str, str]] = []
    for _, _, operation in join["operations"](document["paths"]):
        named = [resolved(it, document) for it in operation.get("parameters", [])]
        address = {it["name"]: it["schema"] | it for it in named if it["in"] != "header"}
        bodies = resolved(operation.get("requestBody", {}), document).get("content", {})
        for schema in [{"properties": address}, *(it["schema"] for it in bodies.values())]:
            found += members(operation["operationId"], schema, document)
    assert "createSubscription items price_data recurring interval" in dict(found)
    return found


def words(text: str) -> list[str]:
    return re.findall(r"[a-z0-9_]+", text.lower())


def phrases(text: str) -> Iterator[str]:
    """Each run of words that counts as a copy, and each shorter sentence as a whole."""
    for sentence in re.split(r"\.\s", re.sub(r"\]\([^)]*\)|</?\w[^>]*>", "", text)):
        found = words(sentence)
        for start in range(max(len(found) - COPIED_WORD_COUNT + 1, 1) if len(found) > 2 else 0):
            yield " ".join(found[start : start + COPIED_WORD_COUNT])


def copies(descriptions: list[tuple[str, str]], originals: Iterable[str]) -> dict[str, str]:
    theirs = {it for text in set(originals) for it in phrases(text)}
    assert len(theirs) > 5000
    return {it: place for place, text in descriptions for it in phrases(text) if it in theirs}


def test_each_description_says_more_than_the_name(descriptions: list[tuple[str, str]]) -> None:
    def added(place: str, text: str) -> set[str]:
        return set(words(text)) - set(re.split("[ _]", place)) - {"a", "an", "of", "s", "the"}

    assert [place for place, text in descriptions if len(added(place, text)) < 3] == []


def test_no_description_is_from_stripes_sdk(descriptions: list[tuple[str, str]]) -> None:
    """The SDK has the specification's texts, also for routes that our copy of that lacks."""
    files = (Path(stripe.__file__).parent / "params").rglob("*_params.py")
    texts = (text for file in files for text in file.read_text("utf-8").split('"""')[1::2])
    assert copies(descriptions, texts) == {}


def test_no_description_is_from_stripes_specification(descriptions: list[tuple[str, str]]) -> None:
    if "SUNNY_OUTSIDE_DATA" not in os.environ:
        pytest.skip("SUNNY_OUTSIDE_DATA is not set")
    file = Path(os.environ["SUNNY_OUTSIDE_DATA"]) / "billing/billing-openapi-2026-08-26.json"
    texts: list[object] = []
    json.loads(file.read_bytes(), object_hook=lambda it: texts.append(it.get("description")))
    assert copies(descriptions, (it for it in texts if isinstance(it, str))) == {}
