"""An acquirer that demands a client certificate and a retail MAC: Python's ssl, pyiso8583, psec."""

import select
import socket
import ssl
import threading
from contextlib import suppress
from datetime import UTC, datetime, timedelta
from pathlib import Path
from queue import SimpleQueue

import iso8583
import psec
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from iso8583.specs import default_ascii as SPECIFICATION

Message = dict[str, str]

DIALECT = """
frame: { length: binary2, header_text: ISO, trailer: "03" }
encoding: { type: ascii, bitmap: hex, digits: ascii, text: ascii, bytes: hex, prefix: ascii }
fields:
  2: n..19
  3: n6
  4: n12
  7: n10
  11: n6
  14: n4
  37: an12
  38: an6
  39: an2
  41: ans8
  49: n3
  64: b8
  70: n3
  90: { format: n42, positional: { type: n4, stan: n6, rest: n32 } }
  128: b8
messages:
  common: { 3: "000000", 4: $amount, 11: $stan, 37: $reference, 41: $terminal, 49: $currency }
  authorize: { type: "0100", fields: { 2: $card_number, 14: $expiry.YYMM } }
  sale: { like: authorize, type: "0200" }
  capture: { type: "0220", repeat: "0221" }
  refund: { like: capture, fields: { 3: "200000" } }
  reverse:
    type: "0420"
    repeat: "0421"
    fields: { 90.type: $original.type, 90.stan: $original.stan }
  release: { like: reverse, fields: { 4: $released_amount } }
  sign_on: { type: "0800", fields: { 7: $time.MMDDhhmmss, 11: $stan, 70: "001" } }
  sign_off: { like: sign_on, fields: { 70: "002" } }
  key_change: { like: sign_on, fields: { 70: "161" } }
  cut_over: { like: sign_on, fields: { 70: "201" } }
  echo: { like: sign_on, fields: { 70: "301" } }
answers:
  match: [11, 41]
  echoed: [3, 4, 7, 11, 37, 41, 49, 70]
  confirm: [4, 37, 49]
  code: 39
  approval_code: 38
codes: { approved: ["00"], declined: { "05": "05", "40": "40" } }
reversals: { host_remembers: true }
mac: { algorithm: retail, covers: message, network: true }
"""


class Authority:
    def __init__(self, folder: Path, name: str):
        self.folder = folder
        self.key = ec.generate_private_key(ec.SECP256R1())
        self.name = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, name)])
        self.file = folder / f"{name}.crt"
        self.file.write_bytes(self._sign(self.name, self.key, x509.BasicConstraints(True, None), 9))

    def issue(self, stem: str, name: str, days: int = 9) -> tuple[Path, Path]:
        """The files of a certificate that ends in so many days, and of its key."""
        key = ec.generate_private_key(ec.SECP256R1())
        subject = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, name)])
        files = self.folder / f"{stem}.crt", self.folder / f"{stem}.key"
        names = x509.SubjectAlternativeName([x509.DNSName(name)])
        files[0].write_bytes(self._sign(subject, key, names, days))
        files[1].touch(0o600)
        form = serialization.PrivateFormat.PKCS8
        files[1].write_bytes(
            key.private_bytes(serialization.Encoding.PEM, form, serialization.NoEncryption())
        )
        return files

    def _sign(
        self,
        subject: x509.Name,
        key: ec.EllipticCurvePrivateKey,
        extension: x509.ExtensionType,
        days: int,
    ) -> bytes:
        now = datetime.now(UTC)
        draft = x509.CertificateBuilder(
            self.name,
            subject,
            key.public_key(),
            x509.random_serial_number(),
            now - timedelta(days=2),
            now + timedelta(days=days),
        ).add_extension(extension, critical=False)
        return draft.sign(self.key, hashes.SHA256()).public_bytes(serialization.Encoding.PEM)


def context_of(files: tuple[Path, Path], clients: Authority) -> ssl.SSLContext:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(*files)
    context.load_verify_locations(clients.file)
    context.verify_mode = ssl.CERT_REQUIRED
    return context


def mac_of(key: bytes, covered: bytes) -> bytes:
    return psec.mac.generate_retail_mac(key[:8], key[8:], covered, 1).hex().upper().encode()


def encode(message: Message, key: bytes | None) -> bytes:
    """A frame; without a key, one that has no MAC."""
    field = "128" if "70" in message else "64"
    content = bytes(iso8583.encode(message | ({field: "0" * 16} if key else {}), SPECIFICATION)[0])
    if key:
        content = content[:-16] + mac_of(key, content[:-16])
    return (len(content) + 4).to_bytes(2, "big") + b"ISO" + content + b"\x03"


class GuardedHost:
    """Approves everything, in one connection at a time."""

    def __init__(self, context: ssl.SSLContext, key: bytes):
        self.context = context
        # The MAC keys of received and of sent messages.
        self.key = self.answer_key = key
        # The keys, or none, of the next answers to 0200.
        self.twists: list[bytes | None] = []
        self.received: list[Message] = []
        self.complaints: list[str] = []
        self.dial_count = 0
        # The common names of the clients whose handshakes succeeded.
        self.clients: list[str] = []
        # Frames to send; None ends the connection.
        self.orders: SimpleQueue[bytes | None] = SimpleQueue()
        self._listener = socket.create_server(("127.0.0.1", 0))
        self.address = f"127.0.0.1:{self._listener.getsockname()[1]}"
        threading.Thread(target=self._accept, daemon=True).start()

    def close(self) -> None:
        self._listener.close()

    def types_of(self, amount: int) -> list[str]:
        return [message["t"] for message in self.received if int(message.get("4", 0)) == amount]

    def _accept(self) -> None:
        with suppress(OSError):
            while True:
                plain, _ = self._listener.accept()
                self.dial_count += 1
                connection = self.context.wrap_socket(
                    plain, server_side=True, do_handshake_on_connect=False
                )
                with suppress(OSError), connection:
                    self._serve(connection)

    def _serve(self, connection: ssl.SSLSocket) -> None:
        try:
            connection.do_handshake()
        except ssl.SSLError:
            # A close with unread bytes would be a reset, which can overtake the alert.
            while socket.socket.recv(connection, 4096):
                pass
            return
        names = (connection.getpeercert() or {})["subjectAltName"]
        self.clients.append(str(names[0][1]))
        rest = b""
        while True:
            while not self.orders.empty():
                if (order := self.orders.get()) is None:
                    return
                connection.sendall(order)
            if not select.select([connection], [], [], 0.01)[0]:
                continue
            if not (part := connection.recv(1 << 16)):
                return
            rest += part
            while len(rest) >= (end := 2 + int.from_bytes(rest[:2], "big")):
                frame, rest = rest[2:end], rest[end:]
                connection.sendall(self._answer(frame))

    def _answer(self, frame: bytes) -> bytes:
        content = frame[3:-1]
        if frame[:3] + frame[-1:] != b"ISO\x03" or content[-16:] != mac_of(self.key, content[:-16]):
            self.complaints.append(f"a wrong frame or MAC of {content[:4]!r}")
        message = dict(iso8583.decode(content, SPECIFICATION)[0])
        self.received.append(message)
        if message["t"] == "0810":
            return b""
        echoed = ("3", "4", "7", "11", "37", "41", "49", "70")
        answer = {key: message[key] for key in echoed if key in message}
        answer |= {"t": f"{message['t'][:2]}{int(message['t'][2]) + 1}0", "39": "00"}
        if message["t"] == "0200":
            answer["38"] = "123456"
            if self.twists:
                return encode(answer, self.twists.pop())
        return encode(answer, self.answer_key)
