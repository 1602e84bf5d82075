"""Measures a card file's import, its export and a key rotation, beside the merchant's payments.

    make bench-cards ARGS="--cards 1000000 --nodes 3"

Each card has a customer of its own, and so four rows with their aliases.
Ids begin with their time, as Stripe's do.
"""

import argparse
import asyncio
import itertools
import json
import random
import string
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from bench_settlement import measure
from support.card_files import Shop, exports_on
from support.cards import BRANDS
from support.demo import Demo, run
from support.money import operate
from support.openpgp import Gpg, stripe_cards

LETTERS = string.digits + string.ascii_uppercase + string.ascii_lowercase
WAIT_SECONDS_MAX = 7200
# The text of a whole file would take a gigabyte.
BATCH_ROWS = 10_000


def rows(count: int, has_random_ids: bool) -> Iterator[dict[str, str]]:
    chance, numbers = random.Random(1), list(BRANDS.values())
    for place in range(count):
        time = chance.randrange(62**2) if has_random_ids else place * 62**2 // count
        stem = LETTERS[time // 62] + LETTERS[time % 62] + "".join(chance.choices(LETTERS, k=21))
        yield {
            "id": f"cus_{stem[:14]}",
            "name": f"Customer {place}",
            "email": f"customer{place}@example.com",
            "card.id": f"pm_1{stem}",
            "card.number": chance.choice(numbers),
            "card.address_line1": f"{chance.randrange(200)} Main Street",
            "card.address_country": "US",
            "card.transaction_ids": f"{chance.randrange(10**14):015}",
            "default_source": f"pm_1{stem}",
        }


async def timed(name: str, shop: Shop, *arguments: object) -> Any:
    words = ["cards", *arguments, *shop.place, "--output", "json"]
    work = asyncio.ensure_future(asyncio.to_thread(run, *words, timeout=WAIT_SECONDS_MAX))
    await measure(name, shop.demo, [shop.key], work)
    assert work.result().returncode == 0, work.result().stderr
    return json.loads(work.result().stdout)


async def play(shop: Shop, gpg: Gpg, options: argparse.Namespace) -> None:
    demo, count, file = shop.demo, options.cards, shop.folder / "cards.gpg"
    operate(demo, "merchants", "update", shop.id, "--key-requests", 60_000)
    # After the import, the owner's sign-in may be too old for an approval.
    fingerprint, receiver = gpg.new_key()
    shop.approve(fingerprint)
    encrypting = gpg.encrypting(shop.cards("key", "create")["public_key"])
    made, starts = rows(count, options.random_ids), range(0, count, BATCH_ROWS)
    parts = (stripe_cards(itertools.islice(made, BATCH_ROWS), header=it == 0) for it in starts)
    gpg.run("--output", file, *encrypting, given=b"".join(parts))
    await measure("warming up", demo, [shop.key], asyncio.sleep(options.alone / 3))
    await measure("payments alone", demo, [shop.key], asyncio.sleep(options.alone))
    report = await timed("import", shop, "import", file, "--mapping", shop.folder / "ids.csv")
    assert report["created"] == count, report
    await timed("export", shop, *shop.exporting(receiver))
    assert gpg.run("--decrypt", shop.folder / "out/cards.csv.gpg").count(b"\n") == count + 1
    words = ["vault", "rotate", "--timeout", f"{WAIT_SECONDS_MAX}s", "--dir", demo.folder]
    rotation = asyncio.ensure_future(asyncio.to_thread(run, *words, timeout=WAIT_SECONDS_MAX))
    await measure("rotation", demo, [shop.key], rotation)
    assert rotation.result().returncode == 0, rotation.result().stderr


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--cards", type=int, default=1_000_000)
    parser.add_argument("--nodes", type=int, default=3)
    parser.add_argument("--alone", type=float, default=60, help="seconds of payments alone")
    parser.add_argument("--random-ids", action="store_true", help="ids in no order, the worst case")
    options = parser.parse_args()
    if options.cards < 10_000 or options.alone < 3:
        parser.error("--cards has to be at least 10000, and --alone at least 3")
    with tempfile.TemporaryDirectory() as folder, Gpg() as gpg:
        demo = Demo(Path(folder) / "demo", nodes=options.nodes)
        try:
            shop = Shop(demo.start(), Path(folder))
            with exports_on(demo):
                asyncio.run(play(shop, gpg, options))
        finally:
            run("demo", "stop", "--dir", demo.folder, timeout=300)


if __name__ == "__main__":
    main()
