"""The two tiers of client tests, and the check that every test is in one, on a small project."""

import os
import runpy
import subprocess
import sys
from pathlib import Path

from support.paths import CLIENTS

in_neither = runpy.run_path(str(CLIENTS.parent / "tiers.py"))["in_neither"]

FILES = {
    "conftest.py": """
from pathlib import Path
from support.tiers import Tier
def pytest_addoption(parser):
    parser.addoption("--tier")
    parser.addoption("--records", type=Path)
def pytest_configure(config):
    config.pluginmanager.register(Tier(config))
""",
    "test_mixed.py": """
import pytest
def test_new(): pass
@pytest.mark.long
def test_slow(): pass
@pytest.mark.long
@pytest.mark.virtual
def test_seeds(): pass
""",
    "test_whole.py": """
import sys
import pytest
assert "--tier=long" in sys.argv, "the first tier lacks this file's libraries"
"""
    + "pytestmark = pytest.mark.long\ndef test_slow(): pass\n",
}
PATHS = ["Tests/Clients/test_mixed.py", "Tests/Clients/test_whole.py"]


def run_tier(project: Path, tier: str) -> list[str]:
    records = project / "records" / ("long" if tier == "virtual" else tier)
    records.mkdir(parents=True, exist_ok=True)
    options = [f"--tier={tier}", f"--records={records}", "--disable-plugin-autoload"]
    variables = os.environ | {"PYTHONPATH": str(CLIENTS)}
    subprocess.run(
        [sys.executable, "-m", "pytest", *options], cwd=project, env=variables, check=True
    )
    return (records / f"clients-{tier}.ran").read_text().replace("Tests/Clients/", "").split()


def test_a_test_is_in_the_first_tier_unless_it_is_marked_and_none_is_lost(tmp_path: Path) -> None:
    for name, text in FILES.items():
        (tmp_path / name).write_text(text)
    records = tmp_path / "records"

    assert run_tier(tmp_path, "first") == ["test_mixed.py::test_new"]
    seeds = f"{PATHS[0]}::test_seeds"
    assert in_neither(records, PATHS) == [seeds, f"{PATHS[0]}::test_slow", PATHS[1]]

    assert run_tier(tmp_path, "long") == ["test_mixed.py::test_slow", "test_whole.py::test_slow"]
    assert in_neither(records, PATHS) == [seeds]

    assert run_tier(tmp_path, "virtual") == ["test_mixed.py::test_seeds"]
    assert in_neither(records, PATHS) == []
    assert in_neither(records, ["Tests/Other/test_stray.py"]) == ["Tests/Other/test_stray.py"]
