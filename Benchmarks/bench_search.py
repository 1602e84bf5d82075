"""Measures lists and searches of one merchant's payments, on one node.

    make bench-search ARGS="--payments 1000000 --folder /var/tmp/million"

A folder is kept, and filled only with the payments that it lacks. Each search is for a payment of
any age, and has to find something.
"""

import argparse
import asyncio
import json
import random
import re
import statistics
import tempfile
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any
from urllib.parse import urlencode, urlsplit

import requests
from bench_settlement import megabytes
from support.demo import Demo, run
from support.money import Merchant, operate

PART = 10_000
CUSTOMERS = 2000
ROUNDS = 30


def amount(number: int) -> int:
    """Ten of a million payments share one."""
    return 1000 + number * 7919 % 100_003


class Shop:
    """The merchant of a folder, and the count of its payments, in `shop.json`."""

    def __init__(self, demo: Demo):
        self.demo, self.file, self.session = demo, demo.folder / "shop.json", requests.Session()
        if self.file.exists():
            self.facts = json.loads(self.file.read_text())
            return
        merchant = Merchant(demo)
        operate(demo, "merchants", "update", merchant.id, "--key-requests", 60_000)
        people = [merchant.v1.customers.create().id for _ in range(CUSTOMERS)]
        self.facts = {"key": merchant.key, "customers": people, "count": 0}

    def sale(self, number: int) -> dict[str, Any]:
        """One in a hundred has a customer. Held, foreign and other brands' payments are rare."""
        sale = {
            "amount": amount(number),
            "currency": "eur" if number % 5000 == 1 else "usd",
            "payment_method": "pm_card_mastercard" if number % 5000 == 2 else "pm_card_visa",
            "capture_method": "manual" if number % 5000 == 3 else "automatic",
            "confirm": "true",
            "description": f"Order {number}",
            "receipt_email": f"buyer-{number}@example.com",
            "metadata[order]": number,
        }
        if number % 100 == 0:
            sale["customer"] = self.facts["customers"][number // 100 % CUSTOMERS]
        return sale

    async def pay(self, numbers: Iterator[int]) -> None:
        address = urlsplit(self.demo.base)
        reader, writer = await asyncio.open_connection(address.hostname, address.port)
        for number in numbers:
            body = urlencode(self.sale(number))
            request = (
                "POST /v1/payment_intents HTTP/1.1\r\nHost: shop\r\n"
                f"Authorization: Bearer {self.facts['key']}\r\n"
                f"Content-Length: {len(body)}\r\n\r\n{body}"
            ).encode()
            while True:
                writer.write(request)
                head = await reader.readuntil(b"\r\n\r\n")
                length = int(re.findall(rb"(?i)content-length: (\d+)", head)[0])
                answer, status = await reader.readexactly(length), int(head[9:12])
                if status == 200:
                    break
                # A busy machine misses deadlines.
                assert status in (402, 429, 503), answer
                await asyncio.sleep(1)
        writer.close()

    async def fill(self, count: int) -> None:
        while (done := self.facts["count"]) < count:
            start, end = time.monotonic(), min(count, done + PART)
            numbers = iter(range(done, end))
            await asyncio.gather(*(self.pay(numbers) for _ in range(64)))
            self.facts["count"] = end
            self.file.write_text(json.dumps(self.facts))
            print(f"{end} payments, {(end - done) / (time.monotonic() - start):.0f}/s", flush=True)

    def get(self, path: str, **parameters: object) -> tuple[float, list[Any] | None]:
        """The milliseconds, and the objects; None for a search that gave up."""
        start = time.monotonic()
        answer = self.session.get(
            f"{self.demo.base}/v1/{path}", params=parameters, auth=(self.facts["key"], "")
        )
        took = (time.monotonic() - start) * 1000
        assert answer.ok or "None of the newest" in answer.text, answer.text
        return took, answer.json().get("data")

    def search(self, query: str, kind: str = "payment_intents", limit: int = 10) -> Any:
        return self.get(f"{kind}/search", query=query, limit=limit)


def warm_up(shop: Shop) -> None:
    start, pids = time.monotonic(), [shop.demo.node["pid"]]
    before = megabytes(pids)
    newest = shop.search(f"metadata['order']:'{shop.facts['count'] - 1}'")
    print(f"first search, of the newest payment: {newest[0]:.0f} ms", flush=True)
    while shop.demo.metric("sunny_search_indexes_warming"):
        time.sleep(0.5)
    print(
        f"index: {time.monotonic() - start:.0f} s, "
        f"{shop.demo.metric('sunny_search_index_bytes') / 1e6:.0f} MB; "
        f"the node grew from {before} to {megabytes(pids)} MB",
        flush=True,
    )


def measure(shop: Shop) -> None:
    count, chance = shop.facts["count"], random.Random(1)

    def payment(number: int) -> dict[str, Any]:
        return shop.search(f"metadata['order']:'{number}'")[1][-1]

    def charges(number: int) -> Any:
        rare = shop.search("payment_method_details.card.last4:4444", "charges")[1]
        card = rare[0]["payment_method_details"]["card"]["fingerprint"]
        created = payment(max(number, 2))["created"]
        query = f"payment_method_details.card.fingerprint:'{card}' AND created<={created}"
        return shop.search(query, "charges")

    def anywhere(number: int) -> Any:
        terms = [f"amount:{amount(number)}", f"receipt_email:'{number}'", f"customer:'{number}'"]
        return shop.search(" OR ".join([*terms, f"description:'{number}'", "amount:1"] * 2))

    cases: dict[str, Callable[[int], Any]] = {
        "list, newest 100": lambda _: shop.get("payment_intents", limit=100),
        "list, 100 from anywhere": lambda n: shop.get(
            "payment_intents", limit=100, starting_after=payment(max(n, 200))["id"]
        ),
        "metadata": lambda n: shop.search(f"metadata['order']:'{n}'"),
        "receipt_email": lambda n: shop.search(f"receipt_email:'Buyer-{n}@example.com'"),
        "description, of charges": lambda n: shop.search(f"description:'order {n}'", "charges"),
        "text": lambda n: shop.search(f"text:'Buyer-{n}@example.com'"),
        "amount": lambda n: shop.search(f"amount:{amount(n)}"),
        "customer": lambda n: shop.search(f"customer:'{shop.sale(n - n % 100)['customer']}'"),
        "a rare status": lambda _: shop.search("status:'requires_capture'"),
        "a rare currency, 100": lambda _: shop.search("currency:'eur'", limit=100),
        "a common status, 100": lambda _: shop.search("status:'succeeded'", limit=100),
        "fingerprint and created": charges,
        "ten conditions with OR": anywhere,
    }
    for name, case in cases.items():
        results = [case(chance.randrange(count)) for _ in range(ROUNDS)]
        assert all(found for _, found in results), name
        times = [took for took, _ in results]
        print(f"{name}: p50 {statistics.median(times):.0f} ms, max {max(times):.0f} ms", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--payments", type=int, default=1_000_000)
    parser.add_argument("--folder", type=Path, help="keeps the payments for the next run")
    parser.add_argument("--fill-only", action="store_true")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as passing:
        demo = Demo(options.folder or Path(passing)).start()
        try:
            shop = Shop(demo)
            asyncio.run(shop.fill(options.payments))
            if not options.fill_only:
                warm_up(shop)
                measure(shop)
        finally:
            run("demo", "stop", "--dir", demo.folder, timeout=300)


if __name__ == "__main__":
    main()
