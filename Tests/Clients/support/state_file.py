"""The rows of a node's state.sqlite in all layouts, read by the formats' descriptions."""

import sqlite3
import string
from collections.abc import Iterator
from typing import NamedTuple

from support.wire import crc32c

BASE62 = (string.digits + string.ascii_uppercase + string.ascii_lowercase).encode()
PRIMER = b"\x12req_https://www." + bytes.fromhex(
    "000001000000000000010103c90101c90101000101"
    + "00" * 17
    + "c9010101"
    + "00" * 9
    + "80"
    + "00" * 7
    + "40"
)
SECOND_PRIMER = b"\x01\x12req_https://www.http://" + bytes.fromhex(
    "0103c90101c90101000101"
    + "00" * 17
    + "c901010100000000000100000000"
    + "800000000000000040"
    + "06000000000140000029000000"
    + "02000006"
)


class StoredRow(NamedTuple):
    slot: int
    kind: int
    id: str
    owner: str
    created: int
    version: int
    is_open: int
    payload: bytes
    # In the compact layout.
    key: bytes | None = None
    # In a bundle: its number, and the place of the entry.
    place: tuple[int, int] | None = None


class Entry(NamedTuple):
    key: bytes
    note: bytes
    is_open: int
    tail: bytes


class Bits:
    def __init__(self, data: bytes):
        self.rest = "".join(f"{byte:08b}" for byte in data)

    def take(self, count: int = 1) -> int:
        bits, self.rest = self.rest[:count], self.rest[count:]
        return int(bits.ljust(count, "0"), 2)


def unpack(packed: bytes, columns: bytes, is_second: bool) -> bytes:
    text, bits = bytearray((SECOND_PRIMER if is_second else PRIMER) + columns), Bits(packed)
    first = len(text)
    while len(bits.rest) >= 8 or "0" in bits.rest:
        if not bits.take():
            text.append(bits.take(8))
        elif (form := bits.take(2)) == 0:
            text.append(bits.take())
        elif form == 1:
            count = bits.take(5) + (4 if is_second else 5)
            if is_second and bits.take():
                text.append(count)
            text.extend((BASE62 + b"-_")[bits.take(6)] for _ in range(count))
        elif form == 2:
            width = len(text).bit_length()
            is_near = is_second and width >= 10 and bits.take()
            start = len(text) - 1 - bits.take(7) if is_near else bits.take(width)
            if (count := bits.take(5) + 3) == 34 and is_second:
                count += bits.take(6)
            for place in range(start, start + count):
                text.append(text[place])
        elif not bits.take():
            text += bytes(bits.take(4) + 3)
        else:
            text.extend(bits.take(8) for _ in range(bits.take(8) + 1))
    return bytes(text[first:])


def _codes(favored: bytes) -> dict[str, int]:
    """The bytes by their codes; -1 is the end."""

    def halve(weights: list[int], code: str) -> list[str]:
        if len(weights) == 1:
            return [code]
        middle = 1
        while 2 * sum(weights[:middle]) + weights[middle] < sum(weights):
            middle += 1
        return halve(weights[:middle], code + "0") + halve(weights[middle:], code + "1")

    weights = [16384 if b in favored else 64 if b in BASE62 + b"-:_" else 1 for b in range(256)]
    return {code: byte for byte, code in enumerate(halve([1, *weights], ""), -1)}


HEXADECIMAL = b"0123456789abcdef"
CODES = _codes(BASE62), _codes(HEXADECIMAL)


def _name(coded: bytes) -> str:
    bits, name, run = Bits(coded), bytearray(), 0
    while "1" in bits.rest:
        code = ""
        while code not in CODES[run >= 4]:
            code += str(bits.take())
        name.append(CODES[run >= 4][code])
        run = run + 1 if name[-1] in HEXADECIMAL else 0
    return name.decode()


def _varint(data: bytes) -> tuple[int, bytes]:
    if data[0] < 0x80:
        return data[0], data[1:]
    high, rest = _varint(data[1:])
    return data[0] & 0x7F | high << 7, rest


def varint(value: int) -> bytes:
    return bytes([value]) if value < 0x80 else bytes([value & 0x7F | 0x80]) + varint(value >> 7)


def _seal(life: bytes, number: int) -> bytes:
    """The beginning of a packed payload."""
    return life[:8] + number.to_bytes(7, "little") + (life[8:] or b"\x80")


def entries(bundle: bytes) -> Iterator[Entry]:
    end = 8 + int.from_bytes(bundle[4:8], "little")
    coded, tails, head = iter(bundle[8:end]), bundle[end:], b""
    for first in coded:
        before, head, mask = head, b"", first
        while True:
            word = before[len(head) : len(head) + 8].ljust(8, b"\0")
            head += bytes(b ^ next(coded) if mask >> at & 1 else b for at, b in enumerate(word))
            start = 8 + (head[7] >> 1)
            if len(head) >= (count := start + int.from_bytes(head[4:7], "little")):
                break
            mask = next(coded)
        tail_count = int.from_bytes(head[:4], "little")
        yield Entry(head[start:count], head[8:start], head[7] & 1, tails[:tail_count])
        tails = tails[tail_count:]


def bundled(parts: list[Entry]) -> bytes:
    coded, before = b"", b""
    for key, note, is_open, tail in parts:
        counts = len(tail) | len(key) << 32 | (2 * len(note) + is_open) << 56
        head = counts.to_bytes(8, "little") + note + key
        head += bytes(-len(head) % 8)
        rest = [a ^ b for a, b in zip(head, before + bytes(len(head)), strict=False)]
        for word in (rest[at : at + 8] for at in range(0, len(rest), 8)):
            coded += bytes([sum(1 << at for at, b in enumerate(word) if b), *filter(None, word)])
        before = head
    coded = len(coded).to_bytes(4, "little") + coded
    return crc32c(coded).to_bytes(4, "little") + coded + b"".join(part.tail for part in parts)


def replace_payload(state: sqlite3.Connection, row: StoredRow, payload: bytes) -> None:
    """With one that is not packed."""
    if row.place:
        number, place = row.place
        [(old,)] = state.execute("SELECT bytes FROM bundle WHERE number = ?", [number])
        parts = list(entries(old))
        owner, _ = _varint(parts[place].note)
        note = b"".join(map(varint, (owner, row.created, row.version, 0)))
        parts[place] = parts[place]._replace(note=note, tail=payload)
        state.execute("UPDATE bundle SET bytes = ? WHERE number = ?", [bundled(parts), number])
    elif row.key:
        state.execute(
            "UPDATE item SET mark = mark & 1, body = ? WHERE key = ?",
            [varint(row.version) + payload, row.key],
        )
    else:
        state.execute(
            "UPDATE aggregate SET payload = ? WHERE (shard, kind, id) = (?, ?, ?)",
            [payload, row.slot, row.kind, row.id],
        )


def stored_rows(state: sqlite3.Connection) -> Iterator[StoredRow]:
    """Of all slots."""
    yield from (StoredRow(*row) for row in state.execute("SELECT * FROM aggregate"))
    if not state.execute("SELECT 1 FROM sqlite_schema WHERE name = 'item'").fetchall():
        return
    labels = {row[0]: row[1:] for row in state.execute("SELECT * FROM label")}
    large = dict(state.execute("SELECT * FROM large").fetchall())
    for key, label, created, mark, body in state.execute("SELECT * FROM item"):
        slot, kind, owner, _ = labels[abs(label)]
        shard, rest = _varint(key)
        if shard & 1:
            _, rest = _varint(rest)
        if isinstance(body, int):
            last, count = divmod(body, 16)
            body = b"".join(large[number] for number in range(last - count, last + 1))
        version, payload = _varint(body)
        if mark > 1:
            head = _seal(labels[mark >> 1][2], version >> 1)
            version, payload = _varint(payload) if version & 1 else (0, payload)
            payload = head + payload
        name = _name(rest[1:])
        yield StoredRow(slot, kind, name, owner.decode(), created, version, mark & 1, payload, key)
    if not state.execute("SELECT 1 FROM sqlite_schema WHERE name = 'bundle'").fetchall():
        return
    for number, first, bundle in state.execute("SELECT number, first, bytes FROM bundle"):
        shard, rest = _varint(first)
        if shard & 1:
            _, rest = _varint(rest)
        # The others have the lines of lists.
        if rest[1] != 0:
            continue
        for place, (key, note, is_open, payload) in enumerate(entries(bundle)):
            label, note = _varint(note)
            created, note = _varint(note)
            version, note = _varint(note)
            life, note = _varint(note)
            if life:
                payload = _seal(labels[life][2], _varint(note)[0]) + payload
            slot, kind, owner, _ = labels[label >> 1]
            columns = slot, kind, _name(key), owner.decode(), created, version, is_open
            yield StoredRow(*columns, payload, place=(number, place))
