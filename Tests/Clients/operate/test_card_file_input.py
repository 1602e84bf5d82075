"""Card files as gpg makes them, and as they arrive after an accident."""

import csv
import json
import secrets
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from support.cards import MASTERCARD, REAL_LOOKING, VISA, find_card_numbers
from support.demo import Demo, run
from support.money import Merchant, operate
from support.openpgp import Gpg, stripe_cards

# An import key takes seconds to make.
pytestmark = pytest.mark.long

BAD_FILE = 78


class Importer:
    """A merchant with an import key, and the processor that encrypts to it."""

    def __init__(self, demo: Demo, gpg: Gpg, folder: Path):
        self.demo, self.gpg, self.folder, self.shop = demo, gpg, folder, Merchant(demo)
        self.key = operate(demo, "cards", "key", "create", "--merchant", self.shop.id)

    def encrypt(self, content: bytes, *options: str) -> bytes:
        return self.gpg.encrypt(content, self.key["public_key"], *options)

    def _run(self, message: bytes, *options: object) -> Any:
        file, self.mapping = self.folder / "cards.gpg", self.folder / secrets.token_hex(4)
        file.write_bytes(message)
        place = ["--merchant", self.shop.id, "--dir", self.demo.folder, "--output", "json"]
        done = run("cards", "import", file, "--mapping", self.mapping, *place, *options)
        file.unlink()
        assert VISA[:8] not in done.stdout + done.stderr
        assert not find_card_numbers(self.folder)
        return done

    def imported(self, message: bytes, *options: object) -> list[dict[str, str]]:
        """The lines of the mapping."""
        done = self._run(message, *options)
        assert done.returncode == 0, done.stderr
        return list(csv.DictReader(self.mapping.read_text().splitlines()))

    def refused(self, message: bytes, *options: object) -> str:
        """The complaint about a file of which nothing was stored."""
        before = self.shop.v1.customers.list({"limit": 1}).data
        done = self._run(message, *options)
        assert done.returncode == BAD_FILE, done.stderr
        assert self.shop.v1.customers.list({"limit": 1}).data == before
        return done.stdout + done.stderr


@pytest.fixture(scope="module")
def importer(demo: Demo, module_path: Path) -> Iterator[Importer]:
    with Gpg() as gpg:
        yield Importer(demo, gpg, module_path)


def rows(count: int) -> list[dict[str, str]]:
    """With random texts, so that some hundred make a file of several pieces."""
    return [
        {
            "id": f"cus_{secrets.token_hex(7)}",
            "card.id": f"card_{secrets.token_hex(12)}",
            "card.number": VISA,
            "description": "".join(secrets.choice("abcdefghijklmnop") for _ in range(2000)),
        }
        for _ in range(count)
    ]


def test_gpg_reads_the_import_key(importer: Importer) -> None:
    listed = importer.gpg.run(
        "--with-colons", "--show-keys", given=importer.key["public_key"].encode()
    )
    records = [line.split(":") for line in listed.decode().splitlines()]
    keys = [(it[0], it[2], "e" in it[11]) for it in records if it[0] in ("pub", "sub")]
    assert keys == [("pub", "4096", False), ("sub", "4096", True)]
    assert records[1][9] == importer.key["fingerprint"]
    assert round((int(records[0][6]) - int(records[0][5])) / 86_400) == 180


def test_files_are_read_however_gpg_packs_them(importer: Importer) -> None:
    sender, _ = importer.gpg.new_key()
    for options in (
        ["--armor"],
        ["--compress-algo", "none", "--cipher-algo", "AES128"],
        ["--compress-algo", "bzip2", "--sign", "--local-user", sender, "--recipient", sender],
    ):
        (row,) = rows(1)
        (line,) = importer.imported(importer.encrypt(stripe_cards([row]), *options))
        assert (line["outcome"], line["payment_method"]) == ("created", row["card.id"]), options


def test_nothing_of_a_cut_damaged_or_doubled_file_is_stored(importer: Importer) -> None:
    content = stripe_cards(rows(150))
    packed = importer.encrypt(content)
    plain = importer.encrypt(content, "--compress-algo", "none")
    armored = importer.encrypt(stripe_cards(rows(1)), "--armor")

    def flipped(message: bytes, place: int) -> bytes:
        return message[:place] + bytes([message[place] ^ 1]) + message[place + 1 :]

    for name, message in {
        "cut in the key": packed[:100],
        "cut in the middle": packed[: len(packed) // 2],
        "without its last byte": plain[:-1],
        "damaged": flipped(packed, len(packed) // 2),
        "damaged in its header row": flipped(plain, 650),
        "damaged at its end": flipped(plain, len(plain) - 5),
        "twice": packed + packed,
        "with a further byte": packed + b"\n",
        "armored, twice": armored + armored,
    }.items():
        assert "the file is damaged" in importer.refused(message), name


def test_a_file_has_to_be_encrypted_to_the_key_and_protected(importer: Importer) -> None:
    gpg, content = importer.gpg, stripe_cards(rows(1))
    for complaint, message in [
        ("another key", gpg.encrypt(content, gpg.new_key()[1])),
        ("another key", gpg.run("--symmetric", "--s2k-mode=1", "--passphrase=a", given=content)),
        ("not encrypted", content),
        ("not encrypted", b""),
        ("not encrypted", gpg.run("--store", given=content)),
        ("not encrypted", gpg.run("--store", "--armor", given=content)),
        ("no integrity protection", importer.encrypt(content, "--rfc2440")),
    ]:
        assert complaint in importer.refused(message)


def test_a_file_may_not_unpack_beyond_the_bound(importer: Importer) -> None:
    message = importer.encrypt(stripe_cards(rows(1)) + (b" " * 999 + b"\n") * 20_000)
    assert len(message) < 100_000
    assert "unpack" in importer.refused(message, "--unpacked-max", 100_000)


def test_a_spreadsheets_file_is_read_and_its_rounded_number_is_an_error(importer: Importer) -> None:
    lines = [
        "Karten, Stand Dezember",
        "",
        "Kunde;Token;Kartennummer;Gültig bis;Inhaber",
        f"k-1;t-1;{MASTERCARD};03/31;Jürgen Groß",
        "k-2;t-2;4,24242E+15;03/31;",
        f"k-3;t-3;{REAL_LOOKING};03/31;",
        f"k-4;{VISA};{VISA};03/31;",
    ]
    named = ["customer=Kunde", "method=Token", "number=Kartennummer", "expiry=Gültig bis"]
    options = [f"--column={it}" for it in [*named, "holder=Inhaber"]]
    message = importer.encrypt("\r\n".join(lines).encode("utf-16"))
    assert "--column customer=HEADING" in importer.refused(message)
    complaint = importer.refused(message, *options)
    assert "row 5: number was rounded" in complaint and "24242" not in complaint

    mapping = importer.imported(message, *options, "--skip-invalid")
    assert [(it["row"], it["old_method"], it["outcome"], it["reason"]) for it in mapping] == [
        ("4", "t-1", "created", ""),
        ("5", "", "invalid", "number_rounded"),
        ("6", "", "invalid", "number_live_card"),
        ("7", "", "invalid", "method_holds_number"),
    ]
    method = importer.shop.v1.payment_methods.retrieve(mapping[0]["payment_method"])
    assert (method.card.last4, method.card.exp_year) == ("4444", 2031)
    assert method.billing_details.name == "Jürgen Groß"

    again = importer.encrypt("\r\n".join(lines[:4]).encode("cp1252"))
    assert importer.imported(again, *options) == [mapping[0] | {"outcome": "unchanged"}]


def test_stripes_json_brings_metadata(importer: Importer) -> None:
    card = {"id": "card_fromJSON", "number": VISA, "exp_month": 1, "exp_year": 2034}
    customer = {"id": "cus_fromJSON", "metadata": {"colour": "red"}, "cards": [card]}
    content = json.dumps({"customers": [customer]}, indent=2).encode()
    assert "JSON" in importer.refused(importer.encrypt(content[:-3]))
    importer.imported(importer.encrypt(content))
    assert importer.shop.v1.customers.retrieve("cus_fromJSON").metadata["colour"] == "red"
    paid = importer.shop.pay(1000, payment_method="card_fromJSON", customer="cus_fromJSON")
    assert paid.status == "succeeded"
    place = ["--api", importer.demo.base, "--key", importer.shop.key]
    done = run("pay", "--amount", 500, "--card", "card_fromJSON", "--off-session", *place)
    assert "succeeded" in done.stdout, done.stderr


def test_an_export_refuses_a_key_that_would_not_protect_it(importer: Importer) -> None:
    demo, gpg, file = importer.demo, importer.gpg, importer.folder / "key.asc"
    place = ["--merchant", importer.shop.id]
    (fingerprint, good), past = gpg.new_key(), "--faked-system-time=20200101T000000"
    # A valid key whose only subkey has expired.
    old = gpg.new_key("ed25519", "sign", past)[0]
    later = "--faked-system-time=20200102T000000"
    gpg.run(later, "--passphrase=", "--quick-set-expire", old, "never")
    gpg.run(later, "--passphrase=", "--quick-add-key", old, "cv25519", "encr", "1d")
    operate(demo, "cards", "approve", "--fingerprint", fingerprint, *place)
    operate(demo, "cluster", "flags", "set", "card_export", "on")
    try:
        for complaint, key in [
            ("fewer than 2048 bits", gpg.new_key("rsa1024", "encr")[1]),
            ("that can encrypt", gpg.run("--export", old)),
            ("expired", gpg.new_key("future-default", "default", past)[1]),
            ("exactly one key", good + gpg.new_key()[1]),
            ("a secret key", gpg.run("--passphrase=", "--export-secret-keys", fingerprint)),
            ("not an OpenPGP key", good[:200]),
        ]:
            file.write_bytes(key)
            files = ["--key", file, "--out", importer.folder / "out"]
            done = run("cards", "export", *files, *place, "--dir", demo.folder)
            assert done.returncode == BAD_FILE and complaint in done.stderr, done.stderr
    finally:
        operate(demo, "cluster", "flags", "unset", "card_export")
