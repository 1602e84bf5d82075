"""A node's links to processors: their credentials, accounts and checks."""

import json
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from support.customer import RETURN, act
from support.demo import binary, run
from support.processor_pages import ENTRIES
from support.processors import ProcessorDemo
from support.site import must
from support.stripe_account import StripeAccount
from support.waiting import eventually

STRIPE, ADYEN = "acquirer-1", "acquirer-2"


class Link:
    """A demo's only link, whose processor has a second account."""

    def __init__(self, demo: ProcessorDemo):
        self.demo, self.api = demo, StripeAccount(demo.base, demo.key)
        [self.processor] = demo.processors
        [self.own] = self.processor.accounts
        self.other = self.own | {"name": "acct_other", "api_key": self.own["api_key"] + "2"}
        self.processor.set_accounts([self.own, self.other])

    def set(self, account: dict[str, Any], *flags: str, code: int = 0) -> str:
        """The command's warnings or error."""
        file = self.demo.folder.parent / "secrets"
        lines = [f"{name}={account[name]}" for name in ("api_key", "notice_secret")]
        lines += [f"account={account['name']}"] if self.processor.kind == "adyen" else []
        file.write_text("\n".join(lines))
        where = [self.processor.id, "--file", file, "--dir", self.demo.folder]
        done = run("links", "credentials", "set", *where, *flags)
        assert done.returncode == code, done.stderr
        return done.stderr

    def listed(self) -> dict[str, Any]:
        return must("links", "credentials", "list", "--dir", self.demo.folder)["credentials"][0]

    def open_page(self) -> Any:
        terms: Any = {"amount": 900, "currency": "usd", "confirm": True, "return_url": RETURN}
        terms |= {"payment_method_data": {"type": "processor_page"}}
        terms |= {"customer": self.api.post("customers")["id"], "setup_future_usage": "off_session"}
        return self.demo.client.v1.payment_intents.create(terms)

    def subscribe(self, page: Any) -> str:
        """The path of a yearly subscription with the card that the page saves."""
        act(page, **ENTRIES, result="pay")
        [card] = eventually(lambda: self.api.all(f"customers/{page.customer}/payment_methods"))
        yearly = {"recurring": {"interval": "year"}, "product_data": {"name": "Tea"}}
        price = self.api.post("prices", currency="usd", unit_amount=700, **yearly)
        terms = {"customer": page.customer, "default_payment_method": card["id"]}
        made = self.api.post(
            "subscriptions", items=[{"price": price["id"]}], trial_period_days=1, **terms
        )
        return f"subscriptions/{made['id']}"

    def advance(self, subscription: str, time: str, status: str) -> dict[str, Any]:
        """The latest invoice, once the subscription has this status."""
        self.demo.tell("clock", "advance", time)
        eventually(lambda: self.api.get(subscription)["status"] == status, what=status)
        return self.api.get(f"invoices/{self.api.get(subscription)['latest_invoice']}")


def give(text: str | bytes, *arguments: object) -> subprocess.CompletedProcess[bytes]:
    """Runs `sunny links credentials` with this standard input."""
    return subprocess.run(
        [binary(), "links", "credentials", *map(str, arguments)],
        input=text.encode() if isinstance(text, str) else text,
        capture_output=True,
        timeout=60,
        check=False,
    )


def listed(*arguments: object) -> list[dict[str, Any]]:
    return must("links", "credentials", "list", *arguments)["credentials"]


def files_with(secret: str, folder: Path) -> list[str]:
    return [
        path.name
        for path in folder.rglob("*")
        if path.is_file() and secret.encode() in path.read_bytes()
    ]


def check(shop: ProcessorDemo, link: str, *options: object) -> tuple[int, dict[str, Any]]:
    """The exit code, and the cases by name."""
    done = run("links", "check", link, *options, "--dir", shop.folder, "-o", "json", timeout=120)
    assert done.stdout, done.stderr
    return done.returncode, {case["name"]: case for case in json.loads(done.stdout)["cases"]}


def node_log(demo: ProcessorDemo) -> str:
    return (demo.folder / "logs" / f"{demo.node['id']}.log").read_text()


@contextmanager
def node_with(demo: ProcessorDemo, old: str, new: str) -> Iterator[Path]:
    """Runs the demo's node with a changed file; gives its log."""
    text = (demo.folder / f"{demo.node['id']}.yaml").read_text()
    assert old in text
    file, log = demo.folder / "changed.yaml", demo.folder / "changed.log"
    file.write_text(text.replace(old, new))
    with log.open("w") as output:
        process = subprocess.Popen([binary(), "node", "--config", file], stderr=output)
    try:
        yield log
    finally:
        process.kill()
        process.wait()
