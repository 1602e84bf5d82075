"""Tests and benchmarks lie where CONTRIBUTING.md says, and the files that it names exist."""

import re
import subprocess
import sys

from support.paths import CLIENTS, ROOT

TESTS = sorted(CLIENTS.rglob("test_*.py"))
BENCHMARKS = sorted(ROOT.glob("Benchmarks/bench_*.py"))


def output(*command: str) -> str:
    return subprocess.check_output(command, cwd=ROOT, text=True)


def test_a_client_test_lies_in_a_part_of_the_manual_under_a_name_of_its_own() -> None:
    parts = {CLIENTS / it.parent.name for it in ROOT.glob("docs/*/README.md")}
    assert [it for it in TESTS if it.parent not in parts] == []
    assert len({it.name for it in TESTS}) == len(TESTS) > 200


def test_no_file_imports_a_test() -> None:
    """Such an import would work only when the other file's folder has been collected."""
    files = [*ROOT.glob("Tests/**/*.py"), *BENCHMARKS]
    importers = [it for it in files if re.search(r"(?m)^ *(from|import) test_", it.read_text())]
    assert importers == [], "move the helper to support"


def test_a_test_is_found_without_its_part() -> None:
    name = "test_layout.py::test_no_file_imports_a_test"
    command = [sys.executable, "-m", "pytest", "-q", "--collect-only", name]
    assert f"internals/{name}\n" in subprocess.check_output(command, cwd=CLIENTS, text=True)


def test_the_listed_benchmarks_run_every_script() -> None:
    make = ["make", "--no-print-directory", "-C", "Benchmarks", "MAKE=true"]
    listed = [line.split()[0] for line in output(*make).splitlines()]
    scripts = re.findall(r"Benchmarks/\S+\.py", output(*make, "--dry-run", *listed))
    assert sorted(ROOT / it for it in scripts) == BENCHMARKS


def test_the_files_that_the_maps_of_the_code_name_exist() -> None:
    files = output("git", "ls-files", "--cached", "--others", "--exclude-standard")
    pages = [f"docs/internals/{it}.md" for it in ("architecture", "walkthroughs", "tests")]
    for page in ("CONTRIBUTING.md", *pages):
        named = re.findall(r"`([\w+/-]+\.(?:swift|py))`", (ROOT / page).read_text())
        gone = [it for it in named if f"/{it}\n" not in files and f"\n{it}\n" not in files]
        assert named and gone == [], page
