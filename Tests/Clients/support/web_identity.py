"""A token service that exchanges web identity tokens for keys."""

import re
from datetime import UTC, datetime, timedelta
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import parse_qsl

import requests
from botocore.credentials import Credentials

from support.bucket import REGION, Front

ROLE = "arn:aws:iam::123456789012:role/books"


class TokenService(ThreadingHTTPServer):
    """Relays to `moto`, and tells the bucket's front the keys."""

    def __init__(self, front: Front, file: Path) -> None:
        super().__init__(("127.0.0.1", 0), _Handler)
        self.front, self.file = front, file
        self.backup = {"destination": "s3://books", "endpoint": front.url, "region": REGION}
        self.backup |= {"every_hours": 0}
        self.forms: list[dict[str, str]] = []
        self.life: timedelta | None = None
        self.answers: list[tuple[int, str]] = []

    def answer(self, form: dict[str, str]) -> tuple[int, str]:
        self.forms.append(form)
        if self.answers:
            return self.answers.pop(0)
        if form["WebIdentityToken"] == "an.expired.signed.token":
            return 400, "<Error><Code>ExpiredTokenException</Code></Error>"
        text = requests.post(self.front.behind, form, timeout=60).text
        found = dict(re.findall(r"<(\w+)>([^<]+)</", text))
        keys = Credentials(found["AccessKeyId"], found["SecretAccessKey"], found["SessionToken"])
        self.front.keys[keys.token] = keys
        if self.life is not None:
            text = text.replace(found["Expiration"], f"{datetime.now(UTC) + self.life:%FT%TZ}")
        return 200, text


class _Handler(BaseHTTPRequestHandler):
    server: TokenService

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["content-length"]))
        status, text = self.server.answer(dict(parse_qsl(body.decode())))
        self.send_response(status)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())

    def log_message(self, *_: object) -> None:
        pass
