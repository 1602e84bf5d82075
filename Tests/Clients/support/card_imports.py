"""Imports of sound card files, for tests of their rows."""

import csv
from collections.abc import Callable
from pathlib import Path

from support.demo import Demo, run
from support.money import operate
from support.openpgp import Gpg


def importer(demo: Demo, merchant: str, folder: Path) -> Callable[..., list[dict[str, str]]]:
    """Makes the import key, unless the merchant has one. The result takes a file's text and
    options, and gives the mapping."""
    place = ["--merchant", merchant]
    has_key = run("cards", "key", "show", *place, "--dir", demo.folder).returncode == 0
    key = operate(demo, "cards", "key", "show" if has_key else "create", *place)["public_key"]
    file, mapping = folder / "cards.gpg", folder / "ids.csv"

    def imported(content: bytes, *options: str) -> list[dict[str, str]]:
        with Gpg() as gpg:
            file.write_bytes(gpg.encrypt(content, key))
        operate(demo, "cards", "import", str(file), "--mapping", str(mapping), *place, *options)
        return list(csv.DictReader(mapping.read_text().splitlines()))

    return imported
