"""Imports of sound card files, for tests of their rows."""

import csv
from collections.abc import Callable
from pathlib import Path

from support.demo import Demo
from support.money import operate
from support.openpgp import Gpg


def importer(demo: Demo, merchant: str, folder: Path) -> Callable[..., list[dict[str, str]]]:
    """Makes the import key. The result takes a file's text and options, and gives the mapping."""
    key = operate(demo, "cards", "key", "create", "--merchant", merchant)["public_key"]
    file, mapping = folder / "cards.gpg", folder / "ids.csv"

    def imported(content: bytes, *options: str) -> list[dict[str, str]]:
        with Gpg() as gpg:
            file.write_bytes(gpg.encrypt(content, key))
        place = ["--mapping", str(mapping), "--merchant", merchant]
        operate(demo, "cards", "import", str(file), *place, *options)
        return list(csv.DictReader(mapping.read_text().splitlines()))

    return imported
