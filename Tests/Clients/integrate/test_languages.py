"""Each language of payers' pages is one complete file, which the program serves."""

import json
import re
from typing import Any

import pytest
from support.checkout import fetch
from support.demo import Demo
from support.paths import ROOT

PAGES = ROOT / "Sources/Server/PayerPages"
CODES = sorted(it.stem for it in PAGES.glob("Languages/*.json"))
FORMAT_KEYS = {"layout", "group", "point"}
OPTIONAL_FORMAT_KEYS = {"groupsFrom", "groupSize", "zero", "symbols", "otherRegions"}


def unique(members: list[tuple[str, Any]]) -> dict[str, Any]:
    assert len(dict(members)) == len(members), f"a key is repeated beside {members[0][0]}"
    return dict(members)


def language(code: str) -> dict[str, Any]:
    return json.loads((PAGES / f"Languages/{code}.json").read_bytes(), object_pairs_hook=unique)


def placeholders(code: str) -> dict[str, set[str]]:
    """Of each text that is not empty."""
    return {
        f"{name}.{key}": set(text) & set("#@%")
        for name, section in language(code).items()
        if name not in ("direction", "amounts", "brands")
        for key, text in section.items()
        if text.strip()
    }


def test_english_has_the_texts_that_the_pages_read() -> None:
    locale, texts = ((PAGES / f"Texts/{it}.swift").read_text() for it in ("PageLocale", "Texts"))
    sections = dict(re.findall(r'(\w+)\(words: language\["(\w+)"\]', locale))
    types = dict(re.findall(r"^struct (\w+)(.*?)^}", texts, re.MULTILINE | re.DOTALL))
    assert types and types.keys() == sections.keys()
    for name, body in types.items():
        keys = re.findall(r"var (\w+): String { words.text\(\) }", body)
        assert set(keys) == language("en")[sections[name]].keys()


@pytest.mark.parametrize("code", CODES)
def test_a_language_has_every_key_and_placeholder(code: str) -> None:
    assert placeholders(code) == placeholders("en")
    file = language(code)
    assert file["direction"] in ("ltr", "rtl") and code in file["amounts"]
    for tag, entry in file["amounts"].items():
        assert re.fullmatch(r"[a-z]{2,3}(-[a-z]{2}|-419)?", tag) and tag.split("-")[0] == code
        assert entry.keys() - OPTIONAL_FORMAT_KEYS == FORMAT_KEYS
        assert entry["layout"] in ("before", "beforeApart", "after", "rightToLeft")


def test_the_program_serves_every_file(demo: Demo) -> None:
    for code in CODES:
        file = language(code)
        for tag in file["amounts"]:
            texts = json.loads(fetch(f"{demo.base}/v3/texts?locale={tag}").body)["texts"]
            assert (texts["language"], texts["direction"]) == (tag, file["direction"])
            assert texts["mandate"] == file["methods"]["mandate"]
    known = {*re.findall("..", texts["countries"]), "AC", "TA"}
    assert language("en")["countries"].keys() == known
