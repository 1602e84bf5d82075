"""A demo with a lake, and its charts."""

import os
import shutil
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import datetime
from functools import cache
from pathlib import Path
from typing import Any
from unittest.mock import patch
from urllib.parse import urlencode
from zoneinfo import ZoneInfo

from support.console import Visitor
from support.demo import Demo, run
from support.lake_engines import DUCKDB
from support.money import operate


@contextmanager
def lake_demo(folder: Path) -> Iterator[Demo]:
    demo = Demo(folder)
    demo.shape += ["--lake", "--software-vault"]
    with patch.dict(os.environ, SUNNY_DUCKDB=str(DUCKDB)):
        demo.start()
        try:
            yield demo
        finally:
            demo.stop()


def invent(demo: Demo, count: int, *accounts: str) -> Path:
    """Replaces the lake by a year of invented payments, and returns the folder of its tables."""
    lake = Path(operate(demo, "lake", "export", "--once")["lake"])
    assert run("demo", "kill", "lake", "--dir", demo.folder).returncode == 0
    shutil.rmtree(lake, ignore_errors=True)
    options = ["--to", lake.parent, "--jurisdiction", lake.name, "--count", count]
    done = run("bench", "lake", *options, *(f"--account={it}" for it in accounts), timeout=3600)
    assert done.returncode == 0, done.stderr
    return lake


@cache
def zone(name: str) -> dict[str, str]:
    """The parameters that a browser sends, for a zone that changes its clocks on the hour."""
    rules, last, hour = [], None, int(datetime.now(ZoneInfo(name)).timestamp()) // 3600
    for second in range((hour - 20_000) * 3600, (hour + 1000) * 3600, 3600):
        offset = datetime.fromtimestamp(second, ZoneInfo(name)).utcoffset()
        if offset is not None and offset != last:
            rules.append(f"{second}:{offset.total_seconds():.0f}")
            last = offset
    return {"time_zone": name, "utc_offsets": ",".join(rules)}


def chart(person: Visitor, measure: str, **choices: object) -> Any:
    return person.must("GET", "/chart?" + urlencode({"measure": measure, **choices}))
