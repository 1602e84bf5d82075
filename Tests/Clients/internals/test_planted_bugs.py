"""The planted bugs still fit the sources, without a build."""

import re
import subprocess
import sys
from pathlib import Path

import plant
from support.paths import ROOT


def test_every_planted_bug_fits_the_sources(tmp_path: Path) -> None:
    command = [sys.executable, ROOT / "Tests/Mutants/plant.py", "--out", tmp_path / "copy"]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    # The copy compiles without the files that `make` generates, but needs all others.
    embedded = [
        source.parent / name
        for source in tmp_path.rglob("*.c")
        for name in re.findall(r'#embed "(?!built/)(.+)"', source.read_text())
    ]
    assert embedded and [it for it in embedded if not it.exists()] == []


def test_the_runners_have_every_type_that_their_explorers_take_from_the_tests() -> None:
    """Only `make mutants` builds them, and no tier runs that."""
    for patterns in (plant.EXPLORERS, plant.GATEWAY_EXPLORERS):
        matched = [path for pattern in patterns for path in ROOT.glob(pattern)]
        copied = {path for path in matched if "import Testing" not in path.read_text()}
        used = set(re.findall(r"\w+", "".join(path.read_text() for path in copied)))
        others = {other for path in copied for other in path.parent.glob("*.swift")} - copied
        declared = r"(?m)^(?:final )?(?:struct|enum|class|protocol|typealias) (\w+)"
        left_out = {name for path in others for name in re.findall(declared, path.read_text())}
        assert sorted(used & left_out) == []
