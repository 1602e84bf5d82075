"""Hosts' dialects in Python, with pyiso8583 and psec. Nothing here reads a dialect's file.

Formats of fields are those of pyiso8583 and of jPOS's packagers (iso87binary, iso93ascii, base24,
postpack), frames those of jPOS's channels. Private fields are as each host's specification has
them. One method gives the message of each operation: a gateway has to send exactly that, and
`sunny acquirer` has to understand it.
"""

import warnings
from collections.abc import Callable
from dataclasses import dataclass
from datetime import datetime
from typing import Any, ClassVar
from zoneinfo import ZoneInfo

import iso8583
import psec
from cryptography.hazmat.primitives.ciphers.algorithms import AES
from cryptography.hazmat.primitives.cmac import CMAC
from iso8583.specs import default_ascii

# Data elements by number, as text; "t" is the message type.
Message = dict[str, str]
Field = dict[str, Any]

# The classes of ISO 8583:1987. Everything else is text.
SIGNED = {28, 29, 30, 31, 97}
TRACK = {35, 36}
ALPHANUMERIC = {37, 38, 39, 40, 49, 50, 51, 91, 92, 93, 94, 95}
BINARY = {52, 55, 64, 96, 128}
TEXT = {34, *range(41, 49), 54, *range(56, 64), 98, *range(101, 128)}
NUMBERS = [number for number in range(2, 129) if number != 65]
NUMERIC = set(NUMBERS) - SIGNED - TRACK - ALPHANUMERIC - BINARY - TEXT


def packed(number: int, field: Field) -> Field:
    """The element in binary, where it is made of digits or bytes, and its length in BCD."""
    lengths = {0: 0, 2: 1, 3: 2}
    field = {**field, "len_enc": "bcd", "len_type": lengths[field["len_type"]]}
    if number in NUMERIC:
        return {**field, "data_enc": "b", "len_count": "nibbles", "left_pad": "0"}
    if number in TRACK:
        return {**field, "data_enc": "b", "len_count": "nibbles", "right_pad": "F"}
    if number in BINARY:
        return {**field, "data_enc": "b", "max_len": field["max_len"] // 2}
    return field


def text(length: int, prefix: int = 0) -> Field:
    return {"data_enc": "ascii", "len_enc": "ascii", "len_type": prefix, "max_len": length}


def binary(length: int, prefix: int = 0) -> Field:
    return {**text(length, prefix), "data_enc": "b"}


BINARY_BITMAPS = {"p": binary(8), "1": binary(8)}
PACKED = {
    "h": default_ascii["h"],
    "t": binary(2),
    **BINARY_BITMAPS,
    **{str(number): packed(number, default_ascii[str(number)]) for number in NUMBERS},
}


def elements(decoded: Message) -> Message:
    return {key: value for key, value in decoded.items() if key not in ("h", "p", "1")}


def bitmapped(values: dict[str, str | None], fields: dict[str, Field]) -> str | None:
    """Subfields behind a bitmap, in hexadecimal; None without any."""
    present = {key: value for key, value in values.items() if value is not None}
    specification = {"h": text(0), "t": text(4), **BINARY_BITMAPS, **fields}
    content = iso8583.encode({"t": "0000", **present}, specification)[0][4:]
    return content.hex().upper() if present else None


@dataclass(frozen=True)
class Facts:
    """One message of a gateway, in no dialect."""

    operation: str
    stan: str
    time: datetime
    amount: int = 0
    card: str = ""
    expiry: str = ""
    cvc: str | None = None
    terminal: str = "TERM0001"
    # The gateway's name of the payment.
    reference: str = ""
    original: "Facts | None" = None
    # The host's answer to the original, if the gateway has one.
    approval: Message | None = None
    # The part of the amount that a release leaves.
    remaining: int = 0
    is_repeat: bool = False

    @property
    def has_card(self) -> bool:
        return self.operation in ("hold", "sale", "verify", "increment")

    @property
    def currency(self) -> str:
        return "999" if self.operation == "verify" else "840"

    def answered(self, field: str) -> str | None:
        return (self.approval or {}).get(field)


class FrameError(Exception):
    """Bytes that are no frame of the dialect, or a message without its MAC."""


MERCHANT, CATEGORY, ACQUIRER = "445566778899001", "5732", "12345"
NAME = "First shop"
# The key of ANSI X9.19's example.
KEY = bytes.fromhex("0123456789ABCDEFFEDCBA9876543210")


def retail_mac(key: bytes, covered: bytes) -> bytes:
    with warnings.catch_warnings(action="ignore"):
        return psec.mac.generate_retail_mac(key[:8], key[8:], covered, padding=1)


class Dialect:
    """ISO 8583:1987 as pyiso8583 has it by default."""

    name = "sunny"
    specification: ClassVar[dict[str, Field]] = default_ascii
    types: ClassVar[dict[str, str]] = {
        **dict.fromkeys(("hold", "increment", "verify"), "0100"),
        "sale": "0200",
        **dict.fromkeys(("capture", "refund"), "0220"),
        **dict.fromkeys(("reverse", "release"), "0420"),
        **dict.fromkeys(("sign_on", "echo"), "0800"),
    }
    echoed: tuple[str, ...] = ("3", "4", "7", "11", "12", "13", "37", "41", "42", "49", "70")
    echoed += ("90", "95")
    insufficient_funds = "51"
    # A code that the host's specification does not explain; None where all others decline.
    unlisted: str | None = None
    has_mac = False
    assigns_references = False
    wants_card_in_advices = False
    terminal = "TERM0001"

    # Frames

    def frame(self, content: bytes, is_answer: bool) -> bytes:
        return len(content).to_bytes(2, "big") + content

    def read_frame(self, read: Callable[[int], bytes], is_answer: bool) -> bytes:
        return read(int.from_bytes(read(2), "big"))

    def mac(self, key: bytes, content: bytes, parts: dict[str, Any]) -> bytes:
        """For the last field of `content`, whose fields' bytes are `parts`."""
        raise NotImplementedError

    def encode(self, message: Message, key: bytes = KEY) -> bytes:
        """With its MAC."""
        if not self.has_mac or not self.needs_mac(message):
            return bytes(iso8583.encode(dict(message), self.specification)[0])
        field = "128" if any(name.isdigit() and int(name) > 64 for name in message) else "64"
        content, parts = iso8583.encode({**message, field: "0" * 16}, self.specification)
        mac = self.mac(key, bytes(content[: -len(parts[field]["data"])]), parts)
        signed = {**message, field: mac.hex().upper().ljust(16, "0")}
        return bytes(iso8583.encode(signed, self.specification)[0])

    def decode(self, content: bytes) -> Message:
        """Without its MAC. Only a message that this side would write alike is taken."""
        message = elements(iso8583.decode(content, self.specification)[0])
        if self.has_mac:
            message = {key: value for key, value in message.items() if key not in ("64", "128")}
        if self.encode(message) != content:
            raise FrameError(f"{message['t']} has a wrong MAC, or is written in another way")
        return message

    def needs_mac(self, message: Message) -> bool:
        return message["t"][1] != "8"

    # Messages

    def request(self, facts: Facts) -> Message:
        is_network = facts.operation in ("sign_on", "echo")
        fields = self.network(facts) if is_network else self.payment(facts)
        kind = self.types[facts.operation]
        fields |= {"7": f"{facts.time:%m%d%H%M%S}", "11": facts.stan}
        return {
            "t": kind[:3] + "1" if facts.is_repeat else kind,
            **{key: value for key, value in fields.items() if value is not None},
        }

    def network(self, facts: Facts) -> dict[str, str | None]:
        if facts.operation == "echo":
            return {"41": "CONTROL ", "70": "301"}
        return {"41": "CONTROL ", "48": "9104eu-1", "70": "001"}

    def payment(self, facts: Facts) -> dict[str, str | None]:
        return self.payment_of_1987(facts) | {
            "43": None if facts.operation == "verify" else NAME.ljust(40),
            "48": facts.cvc and f"920{len(facts.cvc)}{facts.cvc}",
        }

    def payment_of_1987(self, facts: Facts) -> dict[str, str | None]:
        fields = self.common(facts) | {
            "12": f"{facts.time:%H%M%S}",
            "13": f"{facts.time:%m%d}",
            "18": CATEGORY,
            "22": "012",
            "25": "51" if facts.operation == "verify" else "59",
        }
        if original := facts.original:
            named = f"{self.types[original.operation]}{original.stan}{original.time:%m%d%H%M%S}"
            fields["90"] = named + ACQUIRER.zfill(11) + "0" * 11
        if facts.operation == "release":
            fields["95"] = f"{facts.remaining:012}" + "0" * 30
        return fields

    def common(self, facts: Facts) -> dict[str, str | None]:
        return {
            "2": facts.card if facts.has_card or self.wants_card_in_advices else None,
            "3": "200000" if facts.operation == "refund" else "000000",
            "4": f"{facts.amount:012}",
            "14": facts.expiry if facts.has_card else None,
            "32": ACQUIRER,
            "37": facts.reference,
            "41": facts.terminal,
            "42": MERCHANT,
            "49": facts.currency,
        }

    def reference(self, message: Message) -> str:
        """The gateway's reference in a request."""
        return message.get("37", "")

    def approved(self, message_type: str) -> str:
        return "00"

    def answer_type(self, message_type: str) -> str:
        """A repeat is answered like what it repeats."""
        origin = "4" if message_type[3] == "4" else "0"
        return message_type[:2] + {"0": "1", "2": "3"}[message_type[2]] + origin

    def approve(self, message: Message, serial: int) -> Message:
        answer = {key: message[key] for key in self.echoed if key in message}
        answer |= {"t": self.answer_type(message["t"]), "39": self.approved(message["t"])}
        if message["t"] in (self.types["hold"], self.types["sale"]):
            answer["38"] = f"{serial:06}"
            if {"48", "127"} & set(message):
                answer["44"] = "M"
            if self.assigns_references:
                answer.setdefault("37", f"9{serial:011}")
        return answer


class BinaryBitmap(Dialect):
    """1987 with binary bitmaps, and a retail MAC over the fields that move money."""

    name = "iso1987"
    specification: ClassVar = {
        **default_ascii,
        **BINARY_BITMAPS,
        "64": binary(8),
        "127": binary(999_999, prefix=6),
        "128": binary(8),
    }
    unlisted = "Q7"
    wants_card_in_advices = True
    has_mac = True

    def mac(self, key: bytes, content: bytes, parts: dict[str, Any]) -> bytes:
        covered = (2, 3, 4, 7, 11, 37, 38, 39, 41, 42, 49, 90, 95)
        return retail_mac(key, b"".join(parts[f"{n}"]["data"] for n in covered if f"{n}" in parts))

    def network(self, facts: Facts) -> dict[str, str | None]:
        return {"70": "301" if facts.operation == "echo" else "001"}

    def payment(self, facts: Facts) -> dict[str, str | None]:
        fields = self.payment_of_1987(facts)
        if facts.original is None:
            fields["43"] = NAME.ljust(40)
            fields["127"] = bitmapped({"2": facts.cvc}, {"2": text(4, prefix=2)})
        elif facts.operation != "increment":
            fields["38"] = facts.answered("38")
        if facts.operation in ("reverse", "release"):
            # Completed in part, cancelled by the customer, or answered too late.
            fields["39"] = "32" if facts.remaining else "17" if facts.approval else "68"
        return fields


class PackedBehindTPDU(BinaryBitmap):
    """1987 in BCD and EBCDIC. The host assigns DE 37."""

    name = "iso1987-bcd"
    specification: ClassVar = {
        **{
            key: {**field, "data_enc": "cp037"} if field["data_enc"] == "ascii" else field
            for key, field in PACKED.items()
        },
        "2": {**binary(19, 1), "len_enc": "bcd", "len_count": "nibbles", "right_pad": "F"},
        "49": {**PACKED["3"], "max_len": 3},
    }
    types: ClassVar = Dialect.types | {"reverse": "0400", "release": "0400"}
    has_mac = False
    assigns_references = True

    def tpdu(self, is_answer: bool) -> bytes:
        """60, destination and source."""
        return bytes.fromhex("60 0000 0001" if is_answer else "60 0001 0000")

    def frame(self, content: bytes, is_answer: bool) -> bytes:
        return super().frame(self.tpdu(is_answer) + content, is_answer)

    def read_frame(self, read: Callable[[int], bytes], is_answer: bool) -> bytes:
        content = super().read_frame(read, is_answer)
        if content[:5] != self.tpdu(is_answer):
            raise FrameError(f"the TPDU is {content[:5].hex()}")
        return content[5:]

    def payment(self, facts: Facts) -> dict[str, str | None]:
        return super().payment(facts) | {
            "37": facts.answered("37"),
            "39": None,
            "48": facts.cvc and f"CV{len(facts.cvc):03}{facts.cvc}",
            "127": None,
        }


class Of1993(Dialect):
    """1993: function codes, action codes of three digits, the original in DE 56; an AES-CMAC."""

    name = "iso1993"
    specification: ClassVar = {
        **default_ascii,
        **BINARY_BITMAPS,
        "12": text(12),
        "22": text(12),
        "24": text(3),
        "25": text(4),
        "26": text(4),
        "30": text(24),
        "39": text(3),
        "43": text(99, 2),
        "44": text(99, 2),
        "56": text(35, 2),
        "64": binary(8),
        "128": binary(8),
    }
    types: ClassVar = {
        operation: "1804" if kind == "0800" else "1" + kind[1:]
        for operation, kind in Dialect.types.items()
    }
    functions: ClassVar = {
        "hold": "101",
        "increment": "107",
        "verify": "108",
        "sale": "200",
        "refund": "200",
        "capture": "202",
        "reverse": "400",
        "release": "401",
        "sign_on": "801",
        "echo": "831",
    }
    echoed = ("3", "4", "7", "11", "12", "32", "37", "41", "42", "49", "56")
    insufficient_funds = "116"
    unlisted = "199"
    wants_card_in_advices = True
    has_mac = True

    def frame(self, content: bytes, is_answer: bool) -> bytes:
        return b"%04d" % len(content) + content

    def read_frame(self, read: Callable[[int], bytes], is_answer: bool) -> bytes:
        return read(int(read(4)))

    def mac(self, key: bytes, content: bytes, parts: dict[str, Any]) -> bytes:
        mac = CMAC(AES(key))
        mac.update(content)
        return mac.finalize()[:8]

    def network(self, facts: Facts) -> dict[str, str | None]:
        return {"12": f"{facts.time:%y%m%d%H%M%S}", "24": self.functions[facts.operation]}

    def payment(self, facts: Facts) -> dict[str, str | None]:
        fields = self.common(facts) | self.network(facts) | {"22": "100010100000", "26": CATEGORY}
        if original := facts.original:
            time = f"{original.time:%y%m%d%H%M%S}"
            # The acquirer's id ends the field, with a length of its own.
            institution = f"{len(ACQUIRER):02}{ACQUIRER}"
            fields["56"] = self.types[original.operation] + original.stan + time + institution
            fields["38"] = None if facts.operation == "increment" else facts.answered("38")
        else:
            fields["43"] = NAME + "\\" * 3
            fields["48"] = facts.cvc and f"001{len(facts.cvc):03}{facts.cvc}"
        match facts.operation:
            case "verify":
                fields["3"] = "330000"
            case "reverse":
                fields["25"] = "4000" if facts.approval else "4021"
            case "release":
                fields["4"] = f"{facts.amount - facts.remaining:012}"
                fields |= {"25": "4004", "30": f"{facts.amount:012}" + "0" * 12}
        return fields

    def approved(self, message_type: str) -> str:
        return {"22": "900", "42": "400", "80": "800"}.get(message_type[1:3], "000")


class Switch(Dialect):
    """An invented host that Sunny does not ship, with peculiarities of Base24 and Postilion.

    Its frames have a text header and a trailer, its terminals 16 characters, and its clock is in
    São Paulo. The card is in DE 35. DE 127 has a bitmap, and in it a key for each message, by which
    later ones name it. It has no increments, takes refunds as requests, assigns DE 37, and has
    codes of its own. Every message ends in four bytes of a retail MAC.
    """

    name = "switch.yaml"
    specification: ClassVar = {**default_ascii, "41": text(16), "127": binary(999_999, prefix=6)}
    private: ClassVar = {"2": text(32, 2), "9": text(255, 3), "10": text(4), "11": text(32, 2)}
    types: ClassVar = {
        **{
            operation: kind for operation, kind in Dialect.types.items() if operation != "increment"
        },
        "refund": "0200",
    }
    insufficient_funds = "76"
    unlisted = "51"
    has_mac = True
    assigns_references = True
    terminal = "SAOPAULO00000017"

    def header(self, is_answer: bool) -> bytes:
        """The last digit says who has answered."""
        return b"ISO026000055" if is_answer else b"ISO026000050"

    def frame(self, content: bytes, is_answer: bool) -> bytes:
        return super().frame(self.header(is_answer) + content + b"\x03", is_answer)

    def read_frame(self, read: Callable[[int], bytes], is_answer: bool) -> bytes:
        content = super().read_frame(read, is_answer)
        if not content.startswith(self.header(is_answer)[:-1]) or content[-1] != 3:
            raise FrameError(f"the frame is {content[:12]!r} … {content[-1:]!r}")
        return content[12:-1]

    def needs_mac(self, message: Message) -> bool:
        return True

    def mac(self, key: bytes, content: bytes, parts: dict[str, Any]) -> bytes:
        return retail_mac(key, content)[:4]

    def network(self, facts: Facts) -> dict[str, str | None]:
        return {"70": "301" if facts.operation == "echo" else "001"}

    def key(self, facts: Facts) -> str:
        return f"{self.types[facts.operation]}{facts.stan}{facts.time:%m%d%H%M%S}"

    def payment(self, facts: Facts) -> dict[str, str | None]:
        local = facts.time.astimezone(ZoneInfo("America/Sao_Paulo"))
        private = {
            "2": self.key(facts),
            "9": f"REF={facts.reference};",
            "10": facts.cvc and facts.cvc.ljust(4),
            "11": facts.original and self.key(facts.original),
        }
        return self.common(facts) | {
            "2": None,
            "14": None,
            "12": f"{local:%H%M%S}",
            "13": f"{local:%m%d}",
            "3": {"refund": "200000", "verify": "380000"}.get(facts.operation, "000000"),
            "35": f"{facts.card}={facts.expiry}" if facts.has_card else None,
            "37": facts.answered("37"),
            "95": f"{facts.remaining:012}".ljust(42) if facts.operation == "release" else None,
            "127": bitmapped(private, self.private),
        }

    def reference(self, message: Message) -> str:
        return bytes.fromhex(message["127"]).partition(b"REF=")[2][:12].decode()


SHIPPED = [Dialect(), BinaryBitmap(), PackedBehindTPDU(), Of1993()]
