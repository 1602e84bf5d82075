"""Fills a till's queue and the gateway's to their bounds, and measures how they empty.

make bench-till
"""

import statistics
import tempfile
import time
from pathlib import Path

from support.demo import Demo
from support.money import operate
from support.till import NodeTill, sale
from support.waiting import eventually

# The bounds of a till, and of a merchant's deferred payments in test mode.
TILL_COUNT, DEFERRED_COUNT = 5000, 2500
AMOUNTS = range(100, 100 + TILL_COUNT)
SETTINGS = "/v1/offline_settings"
SELL = """
    const times = [];
    for (const amount of given.amounts) {
        const begun = performance.now();
        await till.sell({ ...given.sale, amount });
        times.push(performance.now() - begun);
    }
    return times"""


def fill(till: NodeTill) -> None:
    for start in range(0, TILL_COUNT, 1000):
        times = till.run(SELL, {"sale": sale(0), "amounts": list(AMOUNTS[start : start + 1000])})
        print(f"sales {start + 1} to {start + 1000}: median {statistics.median(times):.0f} ms")
    assert till.sell(sale(100)) == ["queue_full"]


def empty(demo: Demo, till: NodeTill) -> None:
    for left in (TILL_COUNT - DEFERRED_COUNT, 0):
        operate(demo, "links", "drain", "acquirer-1")
        begun = time.monotonic()
        upload = till.upload()
        print(f"{len(upload['results'])} uploaded in {time.monotonic() - begun:.0f} s")
        assert len(upload["queue"]) == left, upload.get("error")
        if left:
            print(f"{left} stay in the till: {upload['error']['code']}")
        operate(demo, "links", "undrain", "acquirer-1")
        begun = time.monotonic()
        eventually(lambda: demo.get(SETTINGS).json["waiting"]["count"] == 0, within=300)
        print(f"{DEFERRED_COUNT} sent in {time.monotonic() - begun:.0f} s")


def measure(demo: Demo, folder: Path) -> None:
    terms = {"enabled": "true", "accept_liability": "true"}
    terms |= {"limits[usd][max_amount]": "90000", "limits[usd][max_sum]": "90000000"}
    assert demo.post(SETTINGS, terms).status == 200
    till = NodeTill(folder, [demo.base])
    device = demo.post("/v1/devices", {"public_key": till.run("return till.publicKey")}).json
    till.run("await till.register(given)", device)
    fill(till)
    empty(demo, till)
    assert all(demo.journal.movement(it)["captured_amount"] == it for it in AMOUNTS)
    demo.assert_reconciled()
    print(f"each of {TILL_COUNT} was charged once")


def main() -> None:
    with tempfile.TemporaryDirectory() as folder:
        demo = Demo(Path(folder) / "demo").start()
        try:
            measure(demo, Path(folder) / "till")
        finally:
            demo.stop()


if __name__ == "__main__":
    main()
