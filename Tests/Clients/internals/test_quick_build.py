"""The flags of the build that `make demo`, `make test` and `make check` share."""

import subprocess
from pathlib import Path

import pytest
from support.paths import ROOT


@pytest.mark.parametrize("test", ["Webhook", "test_refunds.py"])
def test_the_demo_compiles_whole_modules_until_the_first_check(tmp_path: Path, test: str) -> None:
    def flags(*arguments: str) -> str:
        """Those that the target gives to SwiftPM. It stops there, and nothing is built."""
        done = ["web", "test-long-setup", "Sources/System/CProcess/build.h"]
        command = ["make", "-s", *(f"--old-file={it}" for it in done), f"SUNNY_SCRATCH={tmp_path}"]
        command += ["MAKE=true", """SWIFT_BUILD=sh -c 'echo "flags: $$*"; false' sh""", *arguments]
        said = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False).stdout
        return said.split("flags: ")[1].splitlines()[0].split(" --product")[0]

    def of_the_demo() -> set[str]:
        targets = ("demo-program", "demo-chaos", "build-quick", "build-quick-tests")
        return {*map(flags, targets), flags("docs", "-obuild-packages", "SUNNY_BIN=")}

    [first] = of_the_demo()
    assert "-whole-module-optimization" in first
    of_check = flags("check", f"TEST={test}")
    assert "-whole-module-optimization" not in of_check
    assert of_the_demo() == {of_check}
