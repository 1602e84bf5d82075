"""Fills a shard with copies of one sale, for reports to authorities."""

import asyncio
import re
from collections.abc import Iterator
from urllib.parse import urlsplit

from support.demo import Demo
from support.money import Merchant

SALE = "amount=1099&currency=eur&payment_method=pm_card_fr&confirm=true"


def fill(demo: Demo, shop: Merchant, count: int, first: int = 0) -> None:
    async def pay(numbers: Iterator[int]) -> None:
        reader, writer = await asyncio.open_connection("127.0.0.1", urlsplit(demo.base).port)
        for number in numbers:
            key = str(number)
            for _ in range(60):
                writer.write(
                    "POST /v1/payment_intents HTTP/1.1\r\nHost: shop\r\n"
                    f"Authorization: Bearer {shop.key}\r\nIdempotency-Key: {key}\r\n"
                    f"Content-Length: {len(SALE)}\r\n\r\n{SALE}".encode()
                )
                head = await reader.readuntil(b"\r\n\r\n")
                body = await reader.readexactly(int(re.findall(rb"(?i)-length: (\d+)", head)[0]))
                if b'"succeeded"' in body:
                    break
                # A busy machine misses deadlines. A payment that has failed is made anew.
                key += "x" * (head[9:12] == b"402")
                await asyncio.sleep(0.5)
            else:
                raise AssertionError(body)
        writer.close()

    async def together() -> None:
        numbers = iter(range(first, count))
        await asyncio.gather(*(pay(numbers) for _ in range(32)))

    asyncio.run(together())
