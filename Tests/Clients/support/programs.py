"""A program that calls the API with a key or a token."""

from dataclasses import dataclass
from typing import Any

from support import wire
from support.demo import Demo

ENDPOINTS, DEVICES, LINKS = "/v1/webhook_endpoints", "/v1/devices", "/v1/payment_links"


@dataclass
class Program:
    """Calls the API with a key or an access token."""

    demo: Demo
    key: str

    def send(self, method: str, target: str, form: Any = None, **headers: str) -> wire.Answer:
        headers = {name.replace("_", "-"): value for name, value in headers.items()}
        headers["Authorization"] = f"Bearer {self.key}"
        return wire.send(self.demo.base, method, target, form, headers)

    def must(self, method: str, target: str, form: Any = None) -> Any:
        answer = self.send(method, target, form)
        assert answer.status == 200, answer.body
        return answer.json

    def ids(self, target: str) -> list[str]:
        return [it["id"] for it in self.must("GET", target)["data"]]
