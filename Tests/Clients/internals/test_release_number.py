"""The file VERSION has the release's number."""

import re

from support.demo import run
from support.paths import ROOT

VERSION = (ROOT / "VERSION").read_text().strip()


def test_the_program_has_it() -> None:
    """The package, the image and the bills ask the program."""
    assert re.fullmatch(r"\d+\.\d+\.\d+", VERSION)
    assert run("version").stdout.splitlines()[0] == f"sunny {VERSION}", "build with make"


def test_the_chart_has_it() -> None:
    chart = (ROOT / "Packaging/kubernetes/chart/Chart.yaml").read_text().splitlines()
    assert {f"version: {VERSION}", f'appVersion: "{VERSION}"'} <= set(chart)


def test_the_changelog_begins_with_it() -> None:
    entries = re.findall(r"^## (\S+)", (ROOT / "CHANGELOG.md").read_text(), re.MULTILINE)
    assert entries[0] == VERSION
