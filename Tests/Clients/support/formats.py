"""The keyring, rows and cards as another implementation reads and writes them: python-pkcs11."""

import ctypes
import hmac
import os
import sqlite3
import struct
from collections.abc import Iterator
from contextlib import closing, contextmanager
from ctypes import c_ulong
from dataclasses import dataclass
from pathlib import Path
from tempfile import NamedTemporaryFile
from unittest import mock

import pkcs11
from pkcs11 import Attribute, GCMParams, KeyType, Mechanism, ObjectClass

from support.state_file import StoredRow, replace_payload, stored_rows, unpack, varint
from support.wire import crc32c

SOFTHSM = "/usr/lib/softhsm/libsofthsm2.so"
METHOD_KIND = 2
# Shards of merchants have the numbers below.
SHARD_COUNT_MAX = 1024


def counted(*parts: str | bytes) -> bytes:
    encoded = [part.encode() if isinstance(part, str) else part for part in parts]
    return b"".join(varint(len(part)) + part for part in encoded)


def hkdf(key: bytes, info: bytes) -> bytes:
    return hmac.digest(hmac.digest(b"", key, "sha256"), info + b"\x01", "sha256")


def derived(key: bytes, use: str) -> bytes:
    return hkdf(key, f"sunny software vault 1 {use}".encode())


class Keyring:
    """A node's file of wrapped keys. A date of these decades has six bytes."""

    HEAD, ACTIVE, RETIRED = 102, 1, 2

    def __init__(self, folder: Path):
        self.path = folder / "keyring"
        content = self.path.read_bytes()
        self.head, rest = content[: self.HEAD], content[self.HEAD + 1 : -4]
        # By number: the wrapped key, and its dates and stage.
        self.versions: dict[int, tuple[bytes, bytes]] = {}
        while rest:
            end = 57 if rest[50] == self.RETIRED else 51
            self.versions[int.from_bytes(rest[:4], "little")] = rest[4:44], rest[44:end]
            rest = rest[end:]

    def put(self, number: int, wrapped: bytes, created: float, retired: float = 0) -> None:
        def date(seconds: float) -> bytes:
            return varint(int(seconds) * 2000)

        stage = bytes([self.RETIRED]) + date(retired) if retired else bytes([self.ACTIVE])
        self.versions[number] = wrapped, date(created) + stage
        content = self.head + varint(len(self.versions))
        for each, parts in sorted(self.versions.items()):
            content += struct.pack("<I", each) + b"".join(parts)
        self.path.write_bytes(content + struct.pack("<I", crc32c(content)))


class ProtectedKeys:
    """A node's file of key-encryption keys, as far as its first one."""

    def __init__(self, folder: Path):
        self.path = folder / "protected-keys"
        self._rest = self.path.read_bytes()[8:]
        self.owner = self._counted().decode()
        assert self._number() == 1, "it names an HSM key"
        self.label, self.mechanism = self._counted().decode(), self._counted().decode()
        self.maker = self._counted().decode() if self._number() else None
        _created, _round, self.count, _version = (self._number() for _ in range(4))
        self.check, self.bytes = self._counted(), self._counted()

    def change_a_bit(self) -> None:
        """Of the protected key, as one who also corrects the file's checksum."""
        changed = bytes([self.bytes[0] ^ 1]) + self.bytes[1:]
        content = self.path.read_bytes()[:-4].replace(self.bytes, changed)
        self.path.write_bytes(content + struct.pack("<I", crc32c(content)))

    def _number(self) -> int:
        byte, self._rest = self._rest[0], self._rest[1:]
        return byte if byte < 0x80 else byte & 0x7F | self._number() << 7

    def _counted(self) -> bytes:
        count = self._number()
        value, self._rest = self._rest[:count], self._rest[count:]
        return value


@dataclass
class Row:
    slot: int
    kind: int
    id: str
    columns: bytes
    # Of the data key that opened it.
    version: int
    plain: bytes
    stored: StoredRow


class Token:
    """The token of a node that does not run."""

    def __init__(self, session: pkcs11.Session, folder: Path):
        self.session = session
        self.folder = folder

    def labels(self) -> list[str]:
        return sorted(each.label for each in self.session.get_objects())

    @property
    def hsm_key(self) -> pkcs11.SecretKey:
        return self.session.get_key(ObjectClass.SECRET_KEY, label=ProtectedKeys(self.folder).label)

    def encryption_key(self) -> bytes:
        keys = ProtectedKeys(self.folder)
        context = counted("sunny protected key 1", keys.owner, keys.check)
        return self.hsm_key.decrypt(
            keys.bytes[12:],
            mechanism=Mechanism.AES_GCM,
            mechanism_param=GCMParams(keys.bytes[:12], context),
        )

    def make_older(self) -> None:
        """Turns the vault into one of a release before cluster version 11."""
        keys = ProtectedKeys(self.folder)
        if keys.owner not in self.labels():
            self.session.create_object(
                {
                    Attribute.CLASS: ObjectClass.SECRET_KEY,
                    Attribute.KEY_TYPE: KeyType.AES,
                    Attribute.VALUE: self.encryption_key(),
                    Attribute.LABEL: keys.owner,
                    Attribute.ID: b"sunny",
                    **dict.fromkeys((Attribute.TOKEN, Attribute.SENSITIVE), True),
                    Attribute.EXTRACTABLE: True,
                }
            )
        self.hsm_key.destroy()
        keys.path.unlink()

    @contextmanager
    def _key(self, value: bytes) -> Iterator[pkcs11.SecretKey]:
        key = self.session.create_object(
            {
                Attribute.CLASS: ObjectClass.SECRET_KEY,
                Attribute.KEY_TYPE: KeyType.AES,
                Attribute.VALUE: value,
                Attribute.EXTRACTABLE: True,
            }
        )
        try:
            yield key
        finally:
            key.destroy()

    def wrap(self, value: bytes) -> bytes:
        with self._key(self.encryption_key()) as outer, self._key(value) as key:
            return outer.wrap_key(key, mechanism=Mechanism.AES_KEY_WRAP)

    def data_keys(self) -> dict[int, bytes]:
        readable = {Attribute.SENSITIVE: False, Attribute.EXTRACTABLE: True}
        with self._key(self.encryption_key()) as outer:
            return {
                number: outer.unwrap_key(
                    *(ObjectClass.SECRET_KEY, KeyType.AES, wrapped),
                    mechanism=Mechanism.AES_KEY_WRAP,
                    template=readable,
                )[Attribute.VALUE]
                for number, (wrapped, _) in Keyring(self.folder).versions.items()
            }

    def _gcm(self, operation: str, value: bytes, nonce: bytes, beside: bytes, data: bytes) -> bytes:
        with self._key(value) as key:
            return getattr(key, operation)(
                data, mechanism=Mechanism.AES_GCM, mechanism_param=GCMParams(nonce, beside)
            )

    # Rows

    def _row(self, operation: str, key: bytes, row: Row, header: bytes, data: bytes) -> bytes:
        use = b"sunny shard 1 rows" + struct.pack("<I", row.slot & 0xFFFFFFFF) + header[:8]
        nonce = bytes(4) + header[8:][::-1]
        return self._gcm(operation, hkdf(derived(key, "shards"), use), nonce, row.columns, data)

    def rows(self, data: Path) -> list[Row]:
        """The merchants' rows in a data folder; version 0 where no key opens one."""
        with closing(sqlite3.connect(data / "state.sqlite")) as state:
            query = "SELECT slot FROM shard WHERE shard < ?"
            slots = {slot for (slot,) in state.execute(query, [SHARD_COUNT_MAX])}
            stored = [one for one in stored_rows(state) if one.slot in slots]
        keys, rows = self.data_keys(), []
        for one in stored:
            slot, kind, name, owner, created, version, is_open, payload, *_ = one
            columns = bytes([kind]) + counted(name, owner) + varint(2 * created) + varint(version)
            row = Row(slot, kind, name, columns + bytes([is_open]), 0, b"", one)
            for number, key in keys.items():
                try:
                    row.plain = self._row("decrypt", key, row, payload[:16], payload[16:])
                    row.version = number
                except pkcs11.PKCS11Error:
                    continue
            if row.version and payload[15] & 0x80:
                row.plain = unpack(row.plain, row.columns, is_second=payload[15] & 0x40 != 0)
            rows.append(row)
        return rows

    def store(self, data: Path, row: Row, key: bytes) -> None:
        header = os.urandom(15) + b"\0"
        payload = header + self._row("encrypt", key, row, header, row.plain)
        with closing(sqlite3.connect(data / "state.sqlite")) as state, state:
            replace_payload(state, row.stored, payload)

    # Cards

    @staticmethod
    def card_header(key: bytes) -> bytes:
        return b"\x01" + derived(key, "key id")[:8]

    @classmethod
    def card_in(cls, row: Row, key: bytes) -> bytes:
        start = row.plain.index(cls.card_header(key))
        return row.plain[start : start + row.plain[start - 1]]

    def _beside(self, part: int, key: bytes, context: tuple[str, str, str]) -> bytes:
        start = counted("sunny sealed") + bytes([part]) + counted(self.card_header(key), *context)
        return start + struct.pack("<I", 1)

    def open_card(self, card: bytes, key: bytes, context: tuple[str, str, str]) -> str:
        """`context` is merchant, payment method and jurisdiction."""
        outer = derived(key, "wrap")
        own = self._gcm("decrypt", outer, card[9:21], self._beside(1, key, context), card[21:69])
        beside = self._beside(2, key, context)
        return self._gcm("decrypt", own, card[69:81], beside, card[81:]).decode()

    def seal_card(self, number: str, key: bytes, context: tuple[str, str, str]) -> bytes:
        own, card = os.urandom(32), self.card_header(key)
        for part, outer, data in ((1, derived(key, "wrap"), own), (2, own, number.encode())):
            nonce = os.urandom(12)
            card += nonce + self._gcm(
                "encrypt", outer, nonce, self._beside(part, key, context), data
            )
        return card


@contextmanager
def _softhsm_in(folder: Path) -> Iterator[None]:
    with NamedTemporaryFile("w") as configuration:
        configuration.write(f"directories.tokendir = {folder / 'tokens'}\nlog.level = ERROR\n")
        configuration.flush()
        with mock.patch.dict(os.environ, SOFTHSM2_CONF=configuration.name):
            yield


def make_token(folder: Path, shared: Path | None = None) -> None:
    """Gives a vault's folder an empty token as a maker's tool would, or that of another folder."""
    folder.mkdir()
    # In the form that AWS CloudHSM takes.
    pin = b"user:password"
    (folder / "softhsm2.conf").write_text("directories.tokendir = tokens\nlog.level = ERROR\n")
    (folder / "pin").write_bytes(pin)
    (folder / "pin").chmod(0o600)
    if shared:
        (folder / "tokens").symlink_to(shared / "tokens")
        return
    (folder / "tokens").mkdir()
    module, session, count = ctypes.CDLL(SOFTHSM), c_ulong(), c_ulong(len(pin))
    with _softhsm_in(folder):
        assert module.C_Initialize(None) == 0
    try:
        assert module.C_InitToken(c_ulong(0), pin, count, b"sunny".ljust(32)) == 0
        assert module.C_OpenSession(c_ulong(0), c_ulong(6), None, None, ctypes.byref(session)) == 0
        assert module.C_Login(session, c_ulong(0), pin, count) == 0
        assert module.C_InitPIN(session, pin, count) == 0
    finally:
        module.C_Finalize(None)


@contextmanager
def token(folder: Path) -> Iterator[Token]:
    """Logs in to the SoftHSM2 of a vault's folder."""
    with _softhsm_in(folder):
        library = pkcs11.lib(SOFTHSM)
        library.reinitialize()
    pin = (folder / "pin").read_text().strip()
    try:
        with library.get_token(token_label="sunny").open(rw=True, user_pin=pin) as session:
            yield Token(session, folder)
    finally:
        library.finalize()
