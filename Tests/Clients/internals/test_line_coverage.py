"""The report of `make coverage`, on a small program with the same counters."""

import os
import signal
import subprocess
from pathlib import Path

from support.paths import ROOT

REPORT = ROOT / "Tests/line_coverage.py"
PROGRAM = """\
import Glibc
func act(_ count: Int32) {
    if count == 2 {
        raise(SIGKILL)
    }
    if count == 3 {
        print("the")
        print("rest")
    }
}
act(CommandLine.argc)
"""


def test_processes_count_together_also_when_killed(tmp_path: Path) -> None:
    source, program = tmp_path / "Sources/Core/Small/main.swift", tmp_path / "sunny"
    source.parent.mkdir(parents=True)
    source.write_text(PROGRAM)
    counters = "-profile-generate -profile-coverage-mapping -Xllvm -runtime-counter-relocation"
    subprocess.run(["swiftc", *counters.split(), source, "-o", program], check=True)
    for name in ("sunny-lab", "sunnyPackageTests.xctest"):
        os.link(program, tmp_path / name)

    def run(*command: str | Path) -> subprocess.CompletedProcess[str]:
        variables = os.environ | {"LLVM_PROFILE_FILE": f"{tmp_path}/%2m%c.profraw"}
        return subprocess.run(command, env=variables, capture_output=True, text=True, check=False)

    report = [REPORT, tmp_path, tmp_path, tmp_path]
    assert "has no profiles" in run(*report).stderr

    assert run(program).returncode == 0
    assert run(program, "killed").returncode == -signal.SIGKILL
    missed = run(*report)
    assert missed.returncode == 1
    assert missed.stdout.splitlines()[1].split() == ["Core/Small", "10", "3", "70.0", "%"]
    assert (tmp_path / "uncovered.txt").read_text() == "Sources/Core/Small/main.swift:7-9\n"

    run(program, "the", "rest")
    assert run(*report).returncode == 0
    assert (tmp_path / "uncovered.txt").read_text() == ""
