"""Holds the reference of the configuration to the keys that the program reads, both ways.

`sunny config check` answers an unknown key with the keys of its section, so each section of the
page is put to the program with an unknown key in it. A row such as `routing.*` stands for all keys
of a section, which that row or a page that it links to has to name.
"""

import json
import re
import subprocess
from collections.abc import Iterator
from functools import cache
from pathlib import Path
from typing import Any

import yaml
from pages import ROOT, cells

PAGE = "docs/reference/configuration.md"
SAMPLES = Path(__file__).with_name("samples.yaml")

# Too far from every key for the program to suggest one.
UNKNOWN = "q" * 40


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
    for sample in yaml.load_all(SAMPLES.read_text(encoding="utf-8"), yaml.CSafeLoader):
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


def render(text: str, program: str) -> str:
    """The texts are written in the page itself, so it is either right or an error."""
    described: dict[str, dict[str, str]] = {}
    for line in filter(cells, text.splitlines()):
        steps = cells(line)[0].strip("`").split(".")
        for depth, step in enumerate(steps):
            described.setdefault(".".join(steps[:depth]), {})[step.removesuffix("[]")] = line
    faults = []
    for section, rows in described.items():
        keys = accepted(program, section)
        faults += [
            f"add a row for {below(section, key)}"
            for key in keys
            if key not in rows and not explains(rows.get("*", ""), key)
        ]
        faults += [
            f"remove {below(section, key)}, which the program does not read"
            for key in rows
            if key not in [*keys, "*"]
        ]
    if faults:
        raise SystemExit("\n".join(f"{PAGE}: {it}" for it in faults))
    return text
