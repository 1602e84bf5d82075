"""A build prints one line, and its whole log after a failure."""

import os
import re
import signal
import subprocess
import sys
from pathlib import Path

from support.paths import ROOT

STEPS = "echo '[1/2] Compiling A'; echo '[2/2] Linking b' >&2"
LOG = "[1/2] Compiling A\n[2/2] Linking b\n"


def build(folder: Path, script: str, output: int = subprocess.PIPE) -> subprocess.Popen[str]:
    return subprocess.Popen(
        [sys.executable, ROOT / "Packaging/progress.py", folder / "log", "sh", "-c", script],
        stdin=subprocess.PIPE,
        stdout=output,
        stderr=subprocess.PIPE,
        env=os.environ | {"TERM": "xterm", "COLUMNS": "80"},
        text=True,
    )


def test_only_a_failure_prints_the_log(tmp_path: Path) -> None:
    for code, word, log in [(0, "finished", ""), (3, "failed", LOG)]:
        process = build(tmp_path, f"{STEPS}; exit {code}")
        line, errors = process.communicate()
        assert re.fullmatch(rf"Building {word} after \d+:\d\d\n", line)
        assert (process.returncode, errors, (tmp_path / "log").read_text()) == (code, log, LOG)
    assert "gave warnings" in build(tmp_path, "echo warning: unused").communicate()[0]
    linker = build(tmp_path, "echo libFoundationEssentials.a: warning: the use of mktemp")
    assert "gave warnings" not in linker.communicate()[0]


def test_a_terminal_shows_the_step_until_ctrl_c(tmp_path: Path) -> None:
    screen, terminal = os.openpty()
    with build(tmp_path, f"{STEPS}; exec cat", terminal) as process, open(screen, "rb", 0) as file:
        os.close(terminal)
        shown = b""
        while b"[2/2] Linking b" not in shown:
            shown += file.read(1000)
        assert b"\n" not in shown
        process.send_signal(signal.SIGINT)
        assert (process.communicate()[1], process.returncode) == ("", 130)


def test_the_manifest_uses_each_package_and_excludes_golden_files() -> None:
    manifest = (ROOT / "Package.swift").read_text()
    unused = {
        it for it in re.findall(r'url: ".*?/([^/"]+)"', manifest) if f'"{it}"' not in manifest
    }
    # SwiftPM does not warn of these.
    assert unused == {"swift-async-algorithms", "swift-configuration", "async-http-client"}
    assert manifest.count('excluding: ["Golden"]') == len([*ROOT.glob("Tests/*/*Tests/Golden")])
