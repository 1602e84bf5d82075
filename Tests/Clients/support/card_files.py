"""A merchant's imports and exports of card files."""

import csv
import secrets
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from support.cards import card
from support.console import Authenticator, Person, invite
from support.demo import Demo
from support.money import Merchant, operate
from support.site import must, refused


class Shop(Merchant):
    """A merchant with an owner, at a cluster with a second operator."""

    def __init__(self, demo: Demo, folder: Path):
        super().__init__(demo)
        self.folder = folder / self.id
        self.folder.mkdir()
        self.place = ["--merchant", self.id, "--dir", demo.folder]
        self.owner = self.member("owner")
        self.anna = self.operator("anna")

    def member(self, role: str) -> Person:
        return Person(self.demo, invite(self.demo, self.id, role), Authenticator())

    def operator(self, name: str) -> list[object]:
        folders = ["--folder", self.demo.folder / "authority", "--into", self.folder / name]
        must("cluster", "operator", "create", name, *folders)
        return ["--operator", self.folder / name]

    def cards(self, *arguments: object) -> Any:
        return must("cards", *arguments, *self.place)

    def refuses(self, code: int, *arguments: object) -> str:
        return refused(code, "cards", *arguments, *self.place)

    def file(self, content: bytes) -> Path:
        path = self.folder / secrets.token_hex(4)
        path.write_bytes(content)
        return path

    def customer_with(self, number: str) -> tuple[str, str]:
        customer = self.v1.customers.create({"name": "Zoë, of Köln"}).id
        method = self.v1.payment_methods.create({"type": "card", "card": card(number)}).id
        self.v1.payment_methods.attach(method, {"customer": customer})
        return customer, method

    def approve(self, fingerprint: str) -> None:
        self.cards("approve", "--fingerprint", fingerprint)
        self.cards("approve", "--fingerprint", fingerprint, *self.anna)
        self.owner.must("POST", "/card_export", {"fingerprint": fingerprint})

    def exporting(self, key: bytes, name: str = "out") -> list[object]:
        return ["export", "--key", self.file(key), "--out", self.folder / name]

    def imported(self, file: Path) -> list[dict[str, str]]:
        self.cards("import", file, "--mapping", self.folder / "ids.csv")
        return rows((self.folder / "ids.csv").read_bytes())


def rows(content: bytes) -> list[dict[str, str]]:
    return list(csv.DictReader(content.decode().splitlines()))


@contextmanager
def exports_on(demo: Demo) -> Iterator[None]:
    operate(demo, "cluster", "flags", "set", "card_export", "on")
    try:
        yield
    finally:
        operate(demo, "cluster", "flags", "unset", "card_export")
