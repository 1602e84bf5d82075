"""The tables of a run's slowest files and largest modules."""

import json
import runpy
import subprocess
from pathlib import Path

from support.paths import CLIENTS

weight = runpy.run_path(str(CLIENTS.parent / "weight.py"))


def test_the_heaviest_of_a_tier_stand_beside_the_releases(tmp_path: Path) -> None:
    now, then = tmp_path / "now", tmp_path / "then"
    now.write_text("2.2 long processor a.py\n1500 long processor new.py\n3 long processor a.py\n")
    then.write_text(
        "# A head\n9 long processor a.py\n4 long processor gone.py\n7 first processor x\n"
    )
    read = weight["read"]
    rows = weight["table"](read(now), read(then), "long", "processor").splitlines()[3:]
    assert [" ".join(it.split()) for it in rows] == [
        "1,500 - new.py",
        "5 9 a.py",
        "1,505 13 in all",
    ]
    assert weight["table"](read(now), read(then), "long", "code") == ""


def test_only_the_code_of_optimized_modules_counts(tmp_path: Path) -> None:
    code, empty = tmp_path / "code.o", tmp_path / "empty.o"
    source = ".text\n.skip 48\n.section .rodata\n.skip 1000\n"
    subprocess.run(["as", "-o", code], input=source, text=True, check=True)
    empty.touch()
    commands = {
        name: {"moduleName": name, "objects": list(map(str, objects)), "otherArguments": flags}
        for name, objects, flags in [
            ("Fast", [code, empty, code], ["-O"]),
            ("Plain", [code], ["-O", "-Onone"]),
            ("Unbuilt", [tmp_path / "missing.o"], ["-O"]),
        ]
    }
    (tmp_path / "description.json").write_text(json.dumps({"swiftCommands": commands}))
    assert weight["optimized_code"](tmp_path) == {"Fast": 96}
