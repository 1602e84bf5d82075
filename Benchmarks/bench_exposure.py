"""Measures the list of merchants by exposure, on three nodes. Each merchant has one payment.

make bench-exposure ARGS="--merchants 10000"
"""

import argparse
import hashlib
import json
import secrets
import statistics
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from support import wire
from support.demo import Demo, address
from support.signed_reads import signed_by
from support.waiting import eventually


def fill(demo: Demo, count: int) -> list[str]:
    """Returns the merchants by rising sales. It starts no process for each, to be quick."""
    base, admin = demo.base, address(demo.node["admin"])
    cluster = json.loads(demo.page("/admin/cluster")[2])["cluster"]

    def post(to: str, target: str, body: Any, headers: dict[str, str]) -> Any:
        answer = wire.send(to, "POST", target, body, headers)
        assert answer.status == 200, answer.body
        return answer.json

    def change(action: str) -> Any:
        target = f"/admin/merchants/{action}"
        return post(
            admin, target, None, signed_by(demo.folder / "operator", cluster, f"POST {target}")
        )

    def sell(number: int) -> str:
        merchant = change(f"create?name=Shop{number}")["id"]
        key = f"sk_test_{merchant.removeprefix('acct_')}{secrets.token_hex(12)}"
        digest = hashlib.sha256(key.encode()).hexdigest()
        change(f"add-key?merchant={merchant}&digest={digest}&hint={key[-4:]}&mode=test")
        sale = {"amount": 100 + 10 * number, "currency": "usd", "payment_method": "pm_card_visa"}
        headers = {"Authorization": f"Bearer {key}"}
        post(base, "/v1/payment_intents", sale | {"confirm": "true"}, headers)
        return merchant

    with ThreadPoolExecutor(16) as pool:
        return list(pool.map(sell, range(count)))


def measure(demo: Demo, merchants: list[str]) -> None:
    seconds, listed, after = [], [], ""
    while len(seconds) < 10 and len(listed) < len(merchants):
        begun = time.monotonic()
        page = json.loads(demo.page(f"/admin/exposure?mode=test{after}")[2])
        seconds.append(time.monotonic() - begun)
        listed += [merchant["id"] for merchant in page["merchants"]]
        after = f"&after={page.get('next')}"
    assert listed == merchants[::-1][: len(listed)]
    print(
        f"{len(merchants):,} merchants: the first page in {seconds[0]:.3f} s; "
        f"{len(seconds)} pages in {statistics.median(seconds):.3f} s each, "
        f"{max(seconds):.3f} s at most"
    )


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--merchants", type=int, default=10_000)
    count = parser.parse_args().merchants
    with tempfile.TemporaryDirectory() as folder:
        demo = Demo(Path(folder) / "demo", nodes=3).start()
        try:
            eventually(lambda: demo.get("/v1/balance").status == 200)
            measure(demo, fill(demo, count))
        finally:
            demo.stop()


if __name__ == "__main__":
    main()
