"""The library of offline devices in Node.js, and the example till in Chromium."""

import json
import os
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from functools import cache
from pathlib import Path
from typing import Any

import stripe
from playwright.sync_api import Locator, Page, expect

from support.cards import VISA
from support.paths import ROOT
from support.waiting import eventually


@cache
def built() -> Path:
    """The folder of the bundles, brought up to date."""
    folder = ROOT / os.environ.get("SUNNY_SCRATCH", ".build") / "till"
    subprocess.run([ROOT / "Till/build", folder], check=True)
    return folder


def sale(amount: object, number: str = VISA, **changes: object) -> dict[str, Any]:
    card = {"number": number, "exp_month": 12, "exp_year": 2034}
    return {"amount": amount, "currency": "usd", "card": card, **changes}


def payments_of(client: stripe.StripeClient, device: str) -> list[stripe.PaymentIntent]:
    """By their numbers, once none of them waits."""

    def ended() -> list[stripe.PaymentIntent]:
        listed = client.v1.payment_intents.list({"limit": 100}).auto_paging_iter()
        own = [one for one in listed if "offline" in one and one["offline"]["device"] == device]
        assert all(one.status != "processing" for one in own)
        return sorted(own, key=lambda one: one["offline"]["number"])

    return eventually(ended, within=120)


class NodeTill:
    """Each script is a process of its own, with `till`, `given`, and `codeOf` for a refusal."""

    def __init__(self, folder: Path, addresses: list[str]):
        self.folder, self.addresses = folder, addresses
        self.device = ""

    def start(self, script: str, given: object = None, **options: object) -> subprocess.Popen[str]:
        options = {"folder": str(self.folder), "addresses": self.addresses, **options}
        program = f"""
            import {{ openTill }} from {json.dumps((built() / "sunny-till.node.mjs").as_uri())};
            const till = await openTill({json.dumps(options)}), given = {json.dumps(given)};
            const codeOf = (work) => work.then(() => null, (error) => error.code ?? `${{error}}`);
            console.log(JSON.stringify(await (async () => {{ {script} }})() ?? null));
        """
        command = ["node", "--input-type=module", "--eval", program]
        return subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)

    def run(self, script: str, given: object = None, **options: object) -> Any:
        return result_of(self.start(script, given, **options))

    def sell(self, *sales: object) -> list[str | None]:
        """The code of each refusal."""
        return self.run("return Promise.all(given.map((one) => codeOf(till.sell(one))))", sales)

    def upload(self, **options: object) -> dict[str, Any]:
        return self.run("return { ...await till.upload(), ...await till.status() }", **options)


def result_of(process: subprocess.Popen[str]) -> Any:
    try:
        output, errors = process.communicate(timeout=120)
    finally:
        process.kill()
    assert process.returncode == 0, errors[-1000:]
    return json.loads(output)


@contextmanager
def example_shop(key: str, gateway: str) -> Iterator[str]:
    """The address of the example's page, served as by `make till`."""
    command = [sys.executable, str(ROOT / "Till/example/shop.py"), str(built()), "--port", "0"]
    command += ["--key", key, "--gateway", gateway]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as shop:
        try:
            assert shop.stdout
            yield next(line for line in shop.stdout if "is at" in line).split()[-1]
        finally:
            shop.terminate()


class Cashier:
    def __init__(self, page: Page, address: str):
        self.page = page
        page.goto(address)
        self.device = page.locator("code").inner_text()

    @property
    def queued(self) -> Locator:
        return self.page.locator(".stat-value").first

    def enter(self, amount: int, number: str = VISA) -> None:
        self.page.get_by_label("Amount").fill(f"{amount / 100:.2f}")
        self.page.get_by_label("Card number").fill(number)
        self.page.get_by_label("Expiry").fill("12/34")

    def sell(self, amount: int, number: str = VISA) -> None:
        self.enter(amount, number)
        self.page.keyboard.press("Enter")
        expect(self.page.locator(".notice.tone-good")).to_contain_text(f"${amount / 100:.2f} is")
