"""`sunny demo --sample`, and a visitor's browser."""

import re

import requests
from playwright.sync_api import Page

from support.demo import Demo, run

# A start, and the minute in which an interrupted payment is reversed.
SLOW_SECONDS = 150


class SampleDemo(Demo):
    link: str
    warnings: str

    def start(self) -> "SampleDemo":
        done = run("demo", "--sample", "--dir", self.folder, "--detach", timeout=SLOW_SECONDS)
        assert done.returncode == 0, done.stderr
        assert len((done.stderr + done.stdout).splitlines()) <= 25
        [self.link] = re.findall(r"http://\S+#\S+", done.stdout)
        self.warnings = done.stderr
        return self

    @property
    def origin(self) -> str:
        return self.link.partition("/start")[0]

    def signed_in(self) -> requests.Session:
        session = requests.Session()
        session.headers["Origin"] = self.origin
        answer = session.post(f"{self.origin}/api/sign-in", json={"code": self.link.split("=")[1]})
        session.headers["Sunny-Console-Proof"] = answer.json()["proof"]
        return session


def press(page: Page, name: str) -> None:
    page.get_by_role("button", name=name, exact=True).click()


def new_tab(page: Page, name: str) -> Page:
    with page.context.expect_page() as opened:
        page.get_by_text(name, exact=True).click()
    return opened.value
