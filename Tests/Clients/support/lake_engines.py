"""Others' programs that read a table of the lake. In their queries it is called `t`."""

import json
import subprocess
import sys
import sysconfig
import tempfile
from pathlib import Path
from typing import Any

DUCKDB = Path(sysconfig.get_path("platlib")) / "duckdb_cli" / "duckdb"

# Each runs in a process of its own: they are large, and bring threads and signal handlers.
_CLICKHOUSE = """
import sys, chdb
print(chdb.connect(":memory:?config-file=" + sys.argv[1]).query(sys.argv[2], "JSONEachRow"))
"""
_OFFLINE = """<clickhouse>
  <send_crash_reports><enabled>false</enabled></send_crash_reports>
</clickhouse>"""
_DELTA = """
import json, os, sys, deltalake
table = deltalake.DeltaTable(sys.argv[1])
for item in {}:
    print(json.dumps(item, default=str))
sys.stdout.flush()
os._exit(0)
"""


def _lines(*command: object, folder: Path | None = None) -> list[Any]:
    done = subprocess.run(
        list(map(str, command)),
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        cwd=folder,
        env={"AWS_EC2_METADATA_DISABLED": "true", "HOME": "/nonexistent", "TZ": "UTC"},
        timeout=300,
        check=False,
    )
    assert done.returncode == 0, done.stderr
    return [json.loads(line) for line in done.stdout.splitlines() if line]


def delta_files(table: Path) -> list[str]:
    """The present files, as `deltalake` reads the log."""
    return _lines(sys.executable, "-c", _DELTA.format("table.file_uris()"), table)


def delta_rows(table: Path) -> list[dict[str, Any]]:
    """All signed rows, by `deltalake` and `pyarrow`. Times are texts."""
    program = _DELTA.format("table.to_pyarrow_table().to_pylist()")
    return _lines(sys.executable, "-c", program, table)


def duckdb(table: Path, sql: str) -> list[dict[str, Any]]:
    """The table must have rows."""
    script = f"""
        SET autoinstall_known_extensions = false; SET autoload_known_extensions = false;
        CREATE VIEW t AS FROM read_parquet({delta_files(table)});
        SELECT to_json(found) FROM ({sql}) AS found"""
    return _lines(DUCKDB, "-init", "/dev/null", "-list", "-noheader", "-c", script)


def clickhouse(table: Path, sql: str) -> list[dict[str, Any]]:
    """ClickHouse reads the log itself, below its working directory."""
    query = f"WITH t AS (SELECT * FROM deltaLakeLocal('{table}')) SELECT * FROM ({sql})"
    with tempfile.TemporaryDirectory() as folder:
        settings = Path(folder, "config.xml")
        settings.write_text(_OFFLINE)
        return _lines(sys.executable, "-c", _CLICKHOUSE, settings, query, folder=table.parent)
