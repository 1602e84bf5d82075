"""A device after docs/reference/api/devices.md, built on `cryptography`. It checks nothing."""

import base64
import time
from collections.abc import Mapping, Sequence
from typing import Any
from urllib.parse import urlencode

from cryptography.hazmat.bindings._rust import openssl
from cryptography.hazmat.primitives import hashes, hpke
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.asymmetric.utils import decode_dss_signature
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

from support import wire
from support.amounts import next_amount
from support.waiting import eventually

SUITE = hpke.Suite(hpke.KEM.P256, hpke.KDF.HKDF_SHA256, hpke.AEAD.AES_256_GCM)
CARD = {"card[number]": "4242424242424242", "card[exp_month]": 12, "card[exp_year]": 2050}


def encoded(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def decoded(text: str) -> bytes:
    return base64.urlsafe_b64decode(text + "==")


def varint(value: int) -> bytes:
    return bytes([value]) if value < 128 else bytes([value & 127 | 128]) + varint(value >> 7)


def counted(data: bytes) -> bytes:
    return varint(len(data)) + data


class Device:
    """Registers itself with its merchant's key, which its uploads never use."""

    def __init__(self, base: str, key: str, label: str = "Stall"):
        self.base, self.key, self.number = base, key, 0
        self.signer = ec.generate_private_key(ec.SECP256R1())
        point = self.signer.public_key().public_bytes(Encoding.X962, PublicFormat.UncompressedPoint)
        self.public_key = encoded(point)
        made = self.api("POST", "/v1/devices", {"public_key": self.public_key, "label": label})
        self.id: str = made["id"]
        self.path: str = made["upload_path"]
        self.intake_key: dict[str, Any] = self.upload([])["intake_key"]

    # Its merchant's server

    def api(self, method: str, target: str, form: Mapping[str, Any] | None = None) -> Any:
        headers = {"Authorization": f"Bearer {self.key}", "Idempotency-Key": f"k{time.time_ns():x}"}

        def definite() -> wire.Answer | None:
            answer = wire.send(self.base, method, target, form, headers)
            return None if answer.status in (409, 503) else answer

        answer = eventually(definite, within=60)
        assert answer and answer.status == 200, answer
        return answer.json

    def allow(self, amount: int = 10**6, total: int = 10**9, age: int = 72 * 3600) -> "Device":
        """Sets the merchant's offline terms, in dollars' cents and seconds."""
        terms = {"enabled": "true", "accept_liability": "true", "max_age_seconds": age}
        terms |= {"limits[usd][max_amount]": amount, "limits[usd][max_sum]": total}
        self.api("POST", "/v1/offline_settings", terms)
        return self

    def shown(self) -> Any:
        return self.api("GET", f"/v1/devices/{self.id}")

    def events(self, kind: str) -> list[Any]:
        """Their objects, the oldest first."""
        found = self.api("GET", f"/v1/events?limit=100&type={kind}")["data"]
        return [event["data"]["object"] for event in reversed(found)]

    def payment(self, result: Mapping[str, Any]) -> Any:
        """Of an accepted sale, once it has its outcome."""
        assert result["status"] == "accepted", result
        target = f"/v1/payment_intents/{result['payment_intent']}"
        eventually(lambda: self.api("GET", target)["status"] != "processing", within=90)
        return self.api("GET", target)

    # The device itself

    def signature(self, data: bytes) -> bytes:
        r, s = decode_dss_signature(self.signer.sign(data, ec.ECDSA(hashes.SHA256())))
        return r.to_bytes(32) + s.to_bytes(32)

    def sale(
        self,
        amount: int | None = None,
        form: Mapping[str, Any] | bytes = CARD,
        number: int | None = None,
        queue_start: int = 1,
        hours: float = 0,
        currency: str = "usd",
    ) -> bytes:
        """The bytes to sign. `hours` is the lead of its clock."""
        self.number = self.number + 1 if number is None else number
        stored_at = int((time.time() + hours * 3600) * 1000)
        numbers = (self.number, queue_start, 2 * stored_at, 2 * (amount or next_amount()))
        header = b"\x01" + self.id.removeprefix("dev_").encode()
        header += b"".join(map(varint, numbers)) + counted(currency.encode())
        point = decoded(self.intake_key["public_key"])
        key = ec.EllipticCurvePublicKey.from_encoded_point(ec.SECP256R1(), point)
        plain = form if isinstance(form, bytes) else urlencode(form).encode()
        # The public `Suite.encrypt` takes no associated data.
        sealed = openssl.hpke._encrypt_with_aad(SUITE, plain, key, b"sunny device 1", header)
        return header + counted(decoded(self.intake_key["id"]) + sealed)

    def send(self, sales: Sequence[bytes | str], base: str = "") -> wire.Answer:
        """Signs bytes anew each time; a text goes as it is."""
        texts = [it if isinstance(it, str) else encoded(it + self.signature(it)) for it in sales]
        form = {"proof": encoded(self.signature(self.path.encode())), "sales[]": texts}
        return wire.send(base or self.base, "POST", self.path, urlencode(form, doseq=True))

    def upload(self, sales: Sequence[bytes | str], base: str = "") -> Any:
        """Repeats while the shard is away."""

        def attempt() -> Any:
            answer = self.send(sales, base)
            assert answer.status == 200, answer.body
            codes = {result["code"] for result in answer.json["results"]}
            assert not codes & {"unavailable", "not_attempted"}, codes
            return answer.json

        return eventually(attempt, within=60)

    def results(self, *sales: bytes | str, base: str = "") -> list[dict[str, Any]]:
        return list(self.upload(sales, base)["results"])

    def codes(self, *sales: bytes | str) -> list[str]:
        return [result["code"] or result["status"] for result in self.results(*sales)]
