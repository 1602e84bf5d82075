"""The planted bugs still fit the sources, without a build."""

import re
import subprocess
import sys

import plant
from support.paths import ROOT


def test_every_planted_bug_fits_the_sources() -> None:
    script = ROOT / "Tests/Mutants/plant.py"
    done = subprocess.run([sys.executable, script], capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr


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
