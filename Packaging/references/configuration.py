"""The reference of the configuration, with the program's keys and defaults.

`sunny config check` answers an unknown key with the keys of its section, so each section of the
page is put to the program with an unknown key in it. A row such as `routing.*` stands for all keys
of a section, which that row or a page that it links to has to name.

The defaults are the values that `sunny config show` adds to the samples.
"""

import json
import re
import subprocess
from collections.abc import Iterator
from functools import cache
from pathlib import Path
from typing import Any

import yaml
from pages import ROOT, cells, row

PAGE = "docs/reference/configuration.md"
SAMPLES = Path(__file__).with_name("samples.yaml")

# Too far from every key for the program to suggest one.
UNKNOWN = "q" * 40

# The tables with the defaults of another kind of link than iso8583.
LINK_KINDS = {"Links over HTTPS": "stripe", "Links for SEPA debits": "sepa"}

# The value in a default: "4, or the sum of the placements", "Stripe: 100, in test mode 25".
# A default that is all words, such as "that of the shard", has none.
VALUE = re.compile(r"^(`[^`]*`|\d[\w.]*|none$|required$|$)|(?<=in test mode )\d+")


@cache
def samples() -> list[dict[str, Any]]:
    return list(yaml.load_all(SAMPLES.read_text(encoding="utf-8"), yaml.CSafeLoader))


def planted(mapping: dict[str, Any], steps: list[str]) -> Iterator[dict[str, Any]]:
    """Copies with the unknown key below `steps`: one for each item of a list on the way."""
    if not steps:
        yield mapping | {UNKNOWN: 1}
    elif (key := steps[0].removesuffix("[]")) == steps[0]:
        yield from (mapping | {key: it} for it in planted(mapping.get(key, {}), steps[1:]))
    else:
        for item in mapping.get(key, [{}]):
            yield from (mapping | {key: [it]} for it in planted(item, steps[1:]))


@cache
def accepted(program: str, section: str) -> list[str]:
    """The keys of a section such as `links[].tls`, or of the whole file."""
    command = [program, "config", "check", "-", "--without-certificate", "--output", "json"]
    for sample in samples():
        for file in planted(sample, section.split(".") if section else []):
            done = subprocess.run(
                command, input=json.dumps(file), capture_output=True, text=True, check=False
            )
            error = json.loads(done.stderr)["error"] if done.returncode else {"what": "no error"}
            if re.sub(r"\[\d+\]", "[]", error["what"]) == f"unknown key {below(section, UNKNOWN)}":
                return error["remedy"].removeprefix("the keys here are ").split(", ")
    raise SystemExit(
        f"the program does not read {section} ({error['what']}). Remove its rows from {PAGE}, "
        f"or add a file that has it to {SAMPLES}."
    )


def below(section: str, key: str) -> str:
    return f"{section}.{key}" if section else key


def explains(line: str, key: str) -> bool:
    """Whether a row, or a page that it links to, names a key."""
    pages = re.findall(r"\]\(([^)#]+)", line)
    texts = [line, *((ROOT / PAGE).parent.joinpath(it).read_text("utf-8") for it in pages)]
    return any(re.search(rf"[`.]{key}[`.\[]|\b{key}:", text) for text in texts)


def leaves(tree: Any, key: str = "", kind: str = "") -> Iterator[tuple[tuple[str, str], Any]]:
    """Each value, by its key and the kind of its link."""
    if isinstance(tree, dict):
        for name, value in tree.items():
            yield from leaves(value, below(key, name), tree.get("kind", kind))
    elif isinstance(tree, list) and all(isinstance(it, dict) for it in tree):
        for item in tree:
            yield from leaves(item, f"{key}[]", kind)
    else:
        yield (key, "" if kind == "iso8583" else kind), tree


@cache
def defaults(program: str) -> dict[tuple[str, str], str]:
    found: dict[tuple[str, str], str] = {}
    for sample in samples():
        command = [program, "config", "show", "-", "--output", "json"]
        shown = subprocess.check_output(command, input=json.dumps(sample), text=True)
        given = dict(leaves(sample))
        for place, value in leaves(json.loads(shown)):
            text = json.dumps(value).replace('"', "")
            # A value with "sample" in it follows from another key.
            if place not in given and text and "sample" not in text:
                found.setdefault(place, text if text[0].isdigit() else f"`{text}`")
    return found


def compared(rows: list[list[str]], program: str) -> tuple[list[str], set[str]]:
    """The keys without a meaning, and the rows' keys that the program does not read."""
    sections: dict[str, dict[str, list[list[str]]]] = {}
    for it in rows:
        steps = it[0].strip("`").split(".")
        for depth, step in enumerate(steps):
            section = sections.setdefault(".".join(steps[:depth]), {})
            section.setdefault(step.removesuffix("[]"), []).append(it)
    missing, gone = [], set()
    for name, described in sections.items():
        keys = accepted(program, name)
        rest = " ".join(row(it) for it in described.pop("*", []))
        missing += [below(name, it) for it in keys if not (it in described or explains(rest, it))]
        gone |= {it[0] for key in described.keys() - keys for it in described[key]}
    return missing + [it[0].strip("`") for it in rows if not it[-1] and it[0] not in gone], gone


def render(text: str, program: str) -> str:
    """Keeps each row's place, its meaning, and the words about its default."""
    missing, gone = compared([it for line in text.splitlines() if (it := cells(line))], program)
    if missing:
        rows = "\n".join(
            row([f"`{it}`", defaults(program).get((it, ""), ""), ""]) for it in missing
        )
        raise SystemExit(f"{PAGE} lacks meanings. Explain each key in its topic's table:\n{rows}")
    lines, kind = [], ""
    for line in text.splitlines():
        if line.startswith("## "):
            kind = LINK_KINDS.get(line.removeprefix("## "), "")
        if not (old := cells(line)):
            lines.append(line)
        elif old[0] not in gone:
            key, default, meaning = old
            value = defaults(program).get((key.strip("`"), kind))
            if value and (stated := VALUE.search(default)):
                default = default[: stated.start()] + value + default[stated.end() :]
            lines.append(row([key, default, meaning]))
    return "\n".join(lines) + "\n"
