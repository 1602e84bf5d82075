"""The sizes of a list, and payments in Chromium on a bad link.

Usage: bench_bandwidth.py [SEEDS]. Needs root, and SUNNY_BIN.
"""

import statistics
import sys
import tempfile
import time
from pathlib import Path

from playwright.sync_api import Browser, Error
from support.amounts import next_amount
from support.demo import Demo
from support.slow_customer import SlowCustomer, bad_link, trusting_browser


def measure_list(demo: Demo) -> None:
    for number in range(100):
        brand = ("visa", "mastercard", "amex")[number % 3]
        sale = {"amount": next_amount(), "currency": "usd", "payment_method": f"pm_card_{brand}"}
        sale |= {"confirm": "true", "description": f"Order {number}"}
        assert demo.post("/v1/payment_intents", sale).status == 200
    for preference in ("none", "compact", "omit-values=nulls"):
        for coding in ("identity", "gzip"):
            headers, times = {"Prefer": preference, "Accept-Encoding": coding}, []
            for _ in range(11):
                start = time.monotonic()
                size = len(demo.send("GET", "/v1/charges?limit=100", headers=headers).body)
                times.append(1000 * (time.monotonic() - start))
            print(f"{preference:18} {coding:9} {size:8,} bytes {statistics.median(times):6.1f} ms")


def spread(values: list[float]) -> str:
    return f"{statistics.median(values):.1f} (at most {max(values):.1f})"


def measure_pages(browser: Browser, demo: Demo, seed_count: int) -> bool:
    """Whether every customer has finished."""
    finished = 0
    for pay in (SlowCustomer.pay_on_page, SlowCustomer.pay_in_field):
        visits, kilobytes = [], []
        for seed in range(1, seed_count + 1):
            with bad_link(seed) as link:
                try:
                    visits.append(pay(SlowCustomer(browser, demo, link)))
                except (Error, AssertionError) as error:
                    print(f"{pay.__name__}, seed {seed}: {error}", flush=True)
                    continue
            assert len(demo.journal.movements(visits[-1].amount)) == 1
            kilobytes.append((link.up.byte_count + link.down.byte_count) / 1000)
        finished += len(visits)
        if visits:
            print(
                f"{pay.__name__}: {len(visits)} of {seed_count} paid once;",
                f"seconds to the form {spread([it.seconds_to_form for it in visits])},",
                f"to pay {spread([it.seconds_to_pay for it in visits])}; KB {spread(kilobytes)}",
                flush=True,
            )
    return finished == 2 * seed_count


def main(seed_count: int = 20) -> int:
    with tempfile.TemporaryDirectory() as folder:
        demo = Demo(Path(folder) / "demo").start()
        try:
            measure_list(demo)
            with trusting_browser(demo) as browser:
                is_good = measure_pages(browser, demo, seed_count)
            print(f"slow heads: {demo.metric('sunny_http_connections_dropped_total'):.0f}")
            demo.assert_reconciled()
        finally:
            demo.stop()
    return 0 if is_good else 1


if __name__ == "__main__":
    sys.exit(main(*map(int, sys.argv[1:])))
