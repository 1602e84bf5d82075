"""People of a merchant's team, as their browsers and authenticators speak to the console."""

import base64
import hashlib
import itertools
import json
import os
import time
from collections.abc import Mapping
from typing import Any

from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, ed25519, padding, rsa
from cryptography.hazmat.primitives.twofactor.totp import TOTP

from support import wire
from support.demo import Demo, address
from support.money import operate
from support.waiting import eventually

PASSWORD = "correct horse battery staple"
ROLES = ["owner", "admin", "developer", "support", "viewer"]

_numbers = itertools.count(1)


def base64url(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def totp(secret: str, steps_ahead: int = 0) -> str:
    """The code of an authenticator app. Each works once; the next step's is accepted too."""
    generator = TOTP(base64.b32decode(secret), 6, hashes.SHA1(), 30)
    return generator.generate(time.time() + 30 * steps_ahead).decode()


def console_origin(demo: Demo, node: int = 0) -> str:
    """A node under the name at which passkeys work."""
    return address(demo.nodes[node]["http"]).replace("127.0.0.1", "localhost")


def await_console(demo: Demo) -> None:
    """A new cluster has its version after a moment."""
    for place in range(len(demo.nodes)):
        visitor = Visitor(demo, place)
        eventually(lambda visitor=visitor: visitor.get("/config").status == 200, within=60)


def invite(demo: Demo, merchant: str, role: str = "owner", email: str = "") -> str:
    """The link of an operator's invitation."""
    await_console(demo)
    email = email or f"{role}{next(_numbers)}@shop.example"
    return operate(demo, "team", "invite", merchant, email, "--role", role)["invitation_url"]


class Visitor:
    """A browser at one node, with its cookie."""

    def __init__(self, demo: Demo, node: int = 0):
        self.demo, self.node, self.cookie, self.mode = demo, node, "", "test"

    def send(
        self,
        method: str,
        target: str,
        parameters: Mapping[str, Any] | bytes | None = None,
        headers: Mapping[str, str] | None = None,
    ) -> wire.Answer:
        sent = {"Sunny-Console": self.mode, "Cookie": self.cookie, **(headers or {})}
        base = address(self.demo.nodes[self.node]["http"])
        answer = wire.send(base, method, f"/console/api{target}", parameters, sent)
        if cookie := answer.headers.get("set-cookie"):
            self.cookie = cookie.split(";")[0]
        return answer

    def get(self, target: str) -> wire.Answer:
        return self.send("GET", target)

    def post(self, target: str, parameters: Mapping[str, Any] | None = None) -> wire.Answer:
        return self.send("POST", target, parameters or {})

    def must(self, method: str, target: str, parameters: Mapping[str, Any] | None = None) -> Any:
        answer = self.send(method, target, parameters)
        assert answer.status == 200, answer.body
        return answer.json


class Authenticator:
    """A passkey in software, of one of COSE's algorithms ES256, EdDSA and RS256."""

    def __init__(self, algorithm: str = "ES256"):
        self.id, self.algorithm, self.counter = base64url(os.urandom(16)), algorithm, 0
        self.key: Any = {
            "ES256": lambda: ec.generate_private_key(ec.SECP256R1()),
            "EdDSA": ed25519.Ed25519PrivateKey.generate,
            "RS256": lambda: rsa.generate_private_key(65537, 2048),
        }[algorithm]()

    def _parts(
        self, visitor: Visitor, kind: str, domain: str = "localhost", flags: int = 5, **client: str
    ) -> tuple[bytes, bytes]:
        challenge = visitor.must("POST", "/challenges")["challenge"]
        fields = {"type": kind, "challenge": challenge, "origin": console_origin(visitor.demo)}
        data = hashlib.sha256(domain.encode()).digest() + bytes([flags])
        # With escaped slashes, as Chrome on Android has sent them.
        text = json.dumps(fields | client).replace("/", "\\/")
        return text.encode(), data + self.counter.to_bytes(4, "big")

    def _form(self, **parts: bytes) -> dict[str, str]:
        form = {f"passkey[{name}]": base64url(value) for name, value in parts.items()}
        return {"passkey[id]": self.id, **form}

    def create(self, visitor: Visitor) -> dict[str, str]:
        client, data = self._parts(visitor, "webauthn.create")
        public = self.key.public_key().public_bytes(
            serialization.Encoding.DER, serialization.PublicFormat.SubjectPublicKeyInfo
        )
        return self._form(client_data=client, authenticator_data=data, public_key=public)

    def get(self, visitor: Visitor, person: "Person", **changes: Any) -> dict[str, str]:
        client, data = self._parts(visitor, "webauthn.get", **changes)
        scheme = {
            "ES256": [ec.ECDSA(hashes.SHA256())],
            "EdDSA": [],
            "RS256": [padding.PKCS1v15(), hashes.SHA256()],
        }[self.algorithm]
        return self._form(
            client_data=client,
            authenticator_data=data,
            signature=self.key.sign(data + hashlib.sha256(client).digest(), *scheme),
            user=f"{person.merchant}/{person.id}".encode(),
        )


class Person(Visitor):
    """Has joined by a link, with a passkey or else with a password, and is signed in."""

    def __init__(self, demo: Demo, link: str, passkey: Authenticator | None = None, node: int = 0):
        super().__init__(demo, node)
        token = link.split("#")[1]
        invitation = self.must("POST", "/invitation", {"token": token})
        self.merchant, self.secret = invitation["account"]["id"], invitation["totp_secret"]
        self.id, self.email = invitation["member"]["id"], invitation["member"]["email"]
        credential = (
            passkey.create(self)
            if passkey
            else {"password": PASSWORD, "totp_secret": self.secret, "code": totp(self.secret)}
        )
        joined = self.must("POST", "/join", {"token": token, "name": "Ada", **credential})
        self.recovery_codes: list[str] = joined["recovery_codes"]

    def credentials(self, **changes: str) -> dict[str, str]:
        """For a sign-in with the password."""
        form = {"account": self.merchant, "email": self.email, "password": PASSWORD}
        return form | {"code": totp(self.secret, 1)} | changes


def join(demo: Demo, merchant: str, role: str = "owner") -> Person:
    """A new team member with a password."""
    return Person(demo, invite(demo, merchant, role))
