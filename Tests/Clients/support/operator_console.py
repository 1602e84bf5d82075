"""A running `sunny console`, and a session of it without a browser."""

import json
import subprocess
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from typing import Any

from playwright.sync_api import Page

from support import wire
from support.demo import binary
from support.waiting import eventually

PROOF = "Sunny-Console-Proof"


class OperatorConsole:
    def __init__(self, process: subprocess.Popen[str]):
        assert process.stdin and process.stdout
        self.pid, self._input, self._output = process.pid, process.stdin, process.stdout
        self.base = self._output.readline().rpartition("/")[0]
        assert self.base, f"sunny console ended with {process.wait()}"

    def invite(self) -> str:
        """A new address that signs in."""
        print(file=self._input, flush=True)
        return self._output.readline().strip()

    def send(self, path: str, body: Any, headers: Mapping[str, str]) -> wire.Answer:
        """A GET without a body, or a POST as the page sends it."""
        if body is None:
            return wire.send(self.base, "GET", path, None, headers)
        sent = {"Origin": self.base, **headers}
        return wire.send(self.base, "POST", path, json.dumps(body), sent)

    def sign_in(self) -> "Session":
        code = self.invite().partition("=")[2]
        return self.session(self.send("/api/sign-in", {"code": code}, {}))

    def session(self, answer: wire.Answer) -> "Session":
        assert answer.status == 200, answer.body
        cookie = answer.headers["set-cookie"].partition(";")[0]
        return Session(self, {"Cookie": cookie, PROOF: answer.json["proof"]})


class Session:
    def __init__(self, console: OperatorConsole, headers: dict[str, str]):
        self.console, self.headers = console, headers

    def send(self, path: str, body: Any = None, **headers: str) -> wire.Answer:
        named = {name.replace("_", "-"): value for name, value in headers.items()}
        return self.console.send(f"/api/{path}", body, self.headers | named)

    def call(self, path: str, body: Any = None) -> Any:
        answer = self.send(path, body)
        assert answer.status == 200, answer.body
        return answer.json


@contextmanager
def running_console(
    *arguments: object, environment: Mapping[str, str] | None = None
) -> Iterator[OperatorConsole]:
    command = [binary(), "console", *map(str, arguments)]
    pipe = subprocess.PIPE
    with subprocess.Popen(command, stdin=pipe, stdout=pipe, text=True, env=environment) as process:
        try:
            yield OperatorConsole(process)
        finally:
            process.terminate()
    assert process.returncode == 0


def first_view(page: Page, console: OperatorConsole) -> tuple[int, float]:
    """Signs in. Returns the bytes transferred, and the seconds until the map was drawn."""
    page.add_init_script(
        """new MutationObserver(() => {
          if (document.querySelector(".tile")) requestAnimationFrame(() => {
            window.drawnAt ??= performance.now();
          });
        }).observe(document, { childList: true, subtree: true })"""
    )
    page.goto(console.invite())
    page.locator(".tile").first.wait_for()
    milliseconds = eventually(lambda: page.evaluate("window.drawnAt"))
    sizes = page.evaluate("performance.getEntries().map((entry) => entry.transferSize ?? 0)")
    return sum(sizes), milliseconds / 1000
