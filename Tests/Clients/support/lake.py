"""Exports to the lake, and the present rows of its tables."""

import json
import subprocess
from pathlib import Path
from typing import Any

from pyarrow.parquet import ParquetFile

from support.demo import run
from support.waiting import eventually


def signed_rows(table: Path) -> list[dict[str, Any]]:
    """As `delta_rows`, without a process for each look."""
    entries = sorted(table.glob("_delta_log/*.json"))
    assert entries
    actions = [json.loads(line) for it in entries for line in it.read_text().splitlines()]
    added, removed = (
        {it[kind]["path"] for it in actions if kind in it} for kind in ("add", "remove")
    )
    files = [ParquetFile(table / name).read(use_threads=False) for name in added - removed]
    return [row for file in files for row in file.to_pylist()]


def present(table: Path) -> dict[str, dict[str, Any]]:
    """Fails for a row that comes twice, or that is taken back in another form."""
    rows: dict[str, dict[str, Any]] = {}
    for row in sorted(signed_rows(table), key=lambda it: (it["version"], it["sign"])):
        del row["version"]
        if row.pop("sign") == 1:
            assert rows.setdefault(row["id"], row) is row
        else:
            assert rows.pop(row["id"]) == row
    return rows


def export(*options: object) -> Path:
    """Repeats after "not now": a new cluster has its version after a moment."""

    def attempt() -> subprocess.CompletedProcess[str]:
        done = run("lake", "export", "--once", *options, "-o", "json", timeout=300)
        assert done.returncode != 75, done.stderr
        return done

    done = eventually(attempt, within=60)
    assert done.returncode == 0, done.stderr
    return Path(json.loads(done.stdout)["lake"])
