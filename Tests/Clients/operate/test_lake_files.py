"""The lake's files as other programs read them, and the limits of `sunny lake query`."""

import json
import os
import subprocess
import sys
from itertools import cycle
from pathlib import Path
from typing import Any

import pytest
from support.bucket import CREDENTIALS, REGION, bucket_server
from support.demo import run
from support.lake_engines import DUCKDB, clickhouse, delta_rows, duckdb
from support.site import must, refused

pytestmark = pytest.mark.long


def fill(place: object, count: int, batch: int) -> None:
    sizes = "--count", count, "--batch", batch
    done = run("bench", "lake", "--to", place, "--jurisdiction", "eu", *sizes, timeout=300)
    assert done.returncode == 0, done.stderr


def query(place: object, sql: str) -> Any:
    return must("lake", "query", "--from", place, "--jurisdiction", "eu", sql)["rows"]


@pytest.fixture(autouse=True)
def engine(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("SUNNY_DUCKDB", str(DUCKDB))


@pytest.fixture(scope="module")
def lake(module_path: Path) -> Path:
    fill(module_path / "lake", 1500, 50)
    return module_path / "lake"


def test_all_readers_agree_behind_a_checkpoint(lake: Path) -> None:
    table = lake / "eu/charges"
    assert min((table / "_delta_log").iterdir()).name == f"{20:020}.checkpoint.parquet"
    rows = delta_rows(table)
    assert len({row["id"] for row in rows}) == len(rows) == 1500
    # These filters go by the statistics.
    day = sorted(row["created"] for row in rows)[700][:10]
    chosen = [row for row in rows if row["created"] >= day and row["currency"] == "eur"]
    expected = {
        "total": sum(row["amount"] for row in chosen),
        "failed": sum(row["failure_code"] is not None for row in chosen),
        "least": min(row["payer"] for row in chosen),
    }
    sql = f"""SELECT sum(amount) AS total, count(failure_code) AS failed, min(payer) AS least
        FROM t WHERE created >= '{day}' AND currency = 'eur' AND NOT livemode"""
    assert duckdb(table, sql) == clickhouse(table, sql) == [expected]
    assert query(lake, "WITH t AS (FROM charges) " + sql) == [expected]


def test_old_drafts_of_a_killed_exporter_are_removed(tmp_path: Path) -> None:
    for name in ("charges", "charges/_delta_log", "_export"):
        folder = tmp_path / "eu" / name
        folder.mkdir(parents=True)
        (folder / ".partial-recent").touch()
        (folder / ".partial-killed").touch()
        os.utime(folder / ".partial-killed", (0, 0))
    fill(tmp_path, 2, 1)
    assert [path.name for path in tmp_path.rglob(".partial-*")] == [".partial-recent"] * 3


def test_a_table_without_rows_has_the_same_types(lake: Path) -> None:
    assert query(lake, "DESCRIBE raw.payouts")[:7] == query(lake, "DESCRIBE raw.charges")[:7]


def test_texts_and_numbers_arrive_as_they_are(lake: Path, tmp_path: Path) -> None:
    odd = tmp_path / "it's ä=lake"
    fill(odd, 3, 3)
    sql = "SELECT 'NaN\";\n.exit ü''' AS text, 0 / 0 AS rate, sum(version) AS sum FROM charges;"
    assert query(odd, sql) == [{"text": "NaN\";\n.exit ü'", "rate": None, "sum": 3}]
    done = run("lake", "query", "--from", lake, "SELECT count(*) AS n, 'x' AS m FROM charges")
    assert done.stdout == "n     m\n1500  x\n"


@pytest.mark.parametrize(
    ("words", "code", "said"),
    [
        (["SELECT nonsense FROM charges"], 64, "nonsense"),
        (["SELECT 1; SELECT 2"], 64, "single SELECT"),
        (["COPY charges TO 'copy.csv'"], 64, "single SELECT"),
        ([f"FROM read_text('{__file__}')"], 64, "Permission"),
        (["SELECT repeat('x', 1000) FROM range(10000)"], 1, "larger than 8 MiB"),
        (["SELECT list(range) FROM range(1e9::INT)", "--megabytes", 64], 1, "memory limit"),
        (["SELECT sum(hash(range)) FROM range(1e15::LONG)", "--timeout", "1s"], 1, "time limit"),
        (["SELECT 1", "--jurisdiction", "us"], 69, "nothing has been exported"),
        (["SELECT 1", "--jurisdiction", "../lake/eu"], 64, "not the name of a jurisdiction"),
    ],
)
def test_bad_queries_are_named(lake: Path, words: list[object], code: int, said: str) -> None:
    assert said in refused(code, "lake", "query", "--from", lake, *words)


def test_the_engine_is_found_behind_pips_script(
    lake: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.delenv("SUNNY_DUCKDB")
    monkeypatch.setenv("PATH", str(lake))
    assert "pip install duckdb-cli" in refused(69, "lake", "query", "--from", lake, "SELECT 1")
    monkeypatch.setenv("PATH", str(Path(sys.executable).parent))
    assert query(lake, "SELECT 1 AS one") == [{"one": 1}]


def test_the_kernel_confines_any_engine(
    lake: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    kept = tmp_path / "kept"
    kept.touch()
    attempts = {
        "read": f'open("{kept}", O_RDONLY) >= 0',
        "write": f'open("{kept}", O_WRONLY) >= 0',
        "remove": f'unlink("{kept}") == 0',
        "socket": "socket(AF_INET, SOCK_STREAM, 0) >= 0",
        "fork": "fork() >= 0",
        "memory": "sbrk((1408 + 64 * sysconf(_SC_NPROCESSORS_ONLN)) << 20) != (void *)-1",
        "environment": 'getenv("SUNNY_DUCKDB") != NULL',
    }
    headers = ["fcntl", "stdio", "stdlib", "sys/socket", "unistd"]
    source = "".join(f"#include <{name}.h>\n" for name in headers) + "int main() {"
    for name, attempt in attempts.items():
        source += f"if ({attempt}) puts({json.dumps(json.dumps({'may': name}))});"
    command = ["gcc", "-x", "c", "-", "-o", str(tmp_path / "engine")]
    subprocess.run(command, input=source + "}", text=True, check=True)
    monkeypatch.setenv("SUNNY_DUCKDB", command[-1])
    assert query(lake, "SELECT 1") == [{"may": "read"}]


def test_a_lake_in_a_bucket_that_fails(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    with bucket_server("lakes") as front:
        for name, value in {
            "AWS_ENDPOINT_URL": front.url,
            "AWS_REGION": REGION,
            "AWS_ACCESS_KEY_ID": CREDENTIALS.access_key,
            "AWS_SECRET_ACCESS_KEY": CREDENTIALS.secret_key,
            "AWS_SESSION_TOKEN": CREDENTIALS.token,
            "XDG_CACHE_HOME": str(tmp_path),
        }.items():
            monkeypatch.setenv(name, value)
        front.faults = cycle([*[None] * 5, "cut", *[None] * 6, "503"])
        fill("s3://lakes/shop", 20, 10)
        assert query("s3://lakes/shop", "SELECT count(*) AS n FROM charges") == [{"n": 20}]
        [copy] = tmp_path.glob("sunny/*/charges")
        (copy / "1-replaced.parquet").touch()
        assert query("s3://lakes/shop", "SELECT count(*) AS n FROM charges") == [{"n": 20}]
        assert len(list(copy.iterdir())) == 2
        assert front.wrong_signatures == []
