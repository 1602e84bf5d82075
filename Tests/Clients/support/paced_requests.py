"""Requests as bytes, each sent at its planned time."""

import asyncio
import re
import time
from collections.abc import Iterator

BODY = "amount=1099&currency=usd&payment_method=pm_card_visa&confirm=true"


def payment(key: str) -> bytes:
    return (
        f"POST /v1/payment_intents HTTP/1.1\r\nHost: shop\r\nAuthorization: Bearer {key}\r\n"
        f"X-Forwarded-For: 203.0.113.1\r\nContent-Length: {len(BODY)}\r\n\r\n{BODY}"
    ).encode()


def exchange(port: int, plan: Iterator[tuple[float, bytes]], status: bytes) -> list[float]:
    """Sends each request at its time, over 32 connections, and returns the times from then on."""
    seconds: list[float] = []

    async def connection() -> None:
        reader, writer = await asyncio.open_connection("127.0.0.1", port)
        for due, request in plan:
            await asyncio.sleep(due - time.monotonic())
            writer.write(request)
            head = await reader.readuntil(b"\r\n\r\n")
            body = await reader.readexactly(int(re.findall(rb"(?i)content-length: (\d+)", head)[0]))
            assert head.startswith(b"HTTP/1.1 " + status), body
            seconds.append(time.monotonic() - due)
        writer.close()

    async def together() -> None:
        await asyncio.gather(*(connection() for _ in range(32)))

    asyncio.run(together())
    return seconds
