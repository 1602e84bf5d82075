"""GnuPG as another processor uses it, and the files that it encrypts."""

import csv
import io
import shutil
import subprocess
import tempfile
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Self

# docs.stripe.com/get-started/data-migrations/export-file-formats
CARD_HEADER = (
    "description,name,email,id,card.address_city,card.address_country,card.address_line1,"
    "card.address_line2,card.address_state,card.address_zip,card.exp_month,card.exp_year,card.id,"
    "card.name,card.number,default_source,card.transaction_ids"
)


def stripe_cards(rows: Iterable[Mapping[str, object]], header: bool = True) -> bytes:
    """Stripe's CSV of rows by its headings. Cards expire in December 2034 unless they say."""
    text = io.StringIO()
    writer = csv.DictWriter(text, CARD_HEADER.split(","))
    if header:
        writer.writeheader()
    writer.writerows({"card.exp_month": 12, "card.exp_year": 2034, **row} for row in rows)
    return text.getvalue().encode()


class Gpg:
    """Has a home of its own, and asks no key server."""

    def __init__(self) -> None:
        # A short path, as the agent's socket is in it.
        self.home = Path(tempfile.mkdtemp(prefix="gpg"))
        self.command = ["gpg", "--homedir", str(self.home), "--no-options", "--batch", "--quiet"]
        self.command += ["--disable-dirmngr", "--auto-key-locate=clear", "--no-auto-key-retrieve"]
        self.command += ["--trust-model=always", "--pinentry-mode=loopback"]

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        subprocess.run(["gpgconf", "--homedir", self.home, "--kill", "gpg-agent"], check=True)
        shutil.rmtree(self.home, ignore_errors=True)

    def run(self, *arguments: object, given: bytes = b"") -> bytes:
        command = [*self.command, *map(str, arguments)]
        done = subprocess.run(command, input=given, capture_output=True, check=False)
        assert done.returncode == 0, done.stderr.decode()
        return done.stdout

    def new_key(
        self, algorithm: str = "future-default", usage: str = "default", *options: str
    ) -> tuple[str, bytes]:
        """Its fingerprint, and its public part. It is valid for a month."""
        making = ["--quick-generate-key", "Receiver", algorithm, usage, "30d"]
        status = self.run("--yes", "--passphrase=", "--status-fd=1", *options, *making)
        fingerprint = status.split(b"KEY_CREATED")[1].split()[1].decode()
        return fingerprint, self.run("--armor", "--export", fingerprint)

    def encrypting(self, public_key: bytes | str) -> list[str]:
        """The arguments that encrypt to a key."""
        file = self.home / "receiver.asc"
        file.write_bytes(public_key.encode() if isinstance(public_key, str) else public_key)
        return ["--recipient-file", str(file), "--encrypt"]

    def encrypt(self, content: bytes, public_key: bytes | str, *options: str) -> bytes:
        return self.run(*options, *self.encrypting(public_key), given=content)

    def decrypt(self, message: bytes) -> bytes:
        return self.run("--decrypt", given=message)
