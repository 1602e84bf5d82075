"""Takes the pictures of the README and the manual, from a demo with a tea shop's payments."""

import argparse
import tempfile
import time
from pathlib import Path
from typing import Any

import stripe
from playwright.sync_api import Page, expect
from support import cards
from support.browser import running_browser, visitor
from support.checkout import line, new_session
from support.console import await_console, join
from support.console_pages import Tab
from support.demo import Demo
from support.money import operate
from support.operator_console import running_console
from support.waiting import eventually

WINDOW = {"width": 1280, "height": 860}
# The repository keeps every version of a picture.
BYTES_MAX = 150_000
# Several polls of the map.
TRAFFIC_SECONDS = 12

# Buyer, cents, test card and goods; the oldest first.
ORDERS = [
    ("Amara Okafor", 3480, "visa", "Assam, 500 g"),
    ("Jonas Weber", 8900, "mastercard", "Cast iron teapot"),
    ("Mei Tanaka", 2650, "jcb", "Sencha, 200 g"),
    ("Lucía Romero", 12450, "visa_debit", "Tea set for four"),
    ("Daniel Brooks", 1990, "discover", "Earl Grey, 250 g"),
    ("Priya Nair", 5600, "amex", "Darjeeling first flush"),
    ("Tom Lindqvist", 7425, "chargeDeclinedInsufficientFunds", "Glass kettle"),
    ("Chen Wei", 4320, "unionpay", "Oolong sampler"),
    ("Sofia Rossi", 16800, "mastercard", "Matcha set, made to order"),
    ("Noor Haddad", 2875, "visa", "Mint tea, two tins"),
    ("Grace Miller", 6400, "amex", "Gift box"),
]
REFUNDED, HELD = "Daniel Brooks", "Sofia Rossi"


def email_of(name: str) -> str:
    return f"{name.split()[-1].lower()}@example.com"


def sell(v1: Any) -> None:
    for number, (name, amount, card, goods) in enumerate(ORDERS, 1041):
        order = {
            "amount": amount,
            "currency": "usd",
            "customer": v1.customers.create({"name": name, "email": email_of(name)}).id,
            "description": f"Order {number}: {goods}",
            "payment_method": f"pm_card_{card}",
            "capture_method": "manual" if name == HELD else "automatic",
            "confirm": True,
        }
        try:
            payment = v1.payment_intents.create(order)
        except stripe.CardError:
            assert "Declined" in card, f"the payment of {name} was declined"
            continue
        if name == REFUNDED:
            v1.refunds.create({"payment_intent": payment.id})


def show_console(page: Page, demo: Demo, merchant: str) -> None:
    tab = Tab(page, demo)
    tab.adopt(join(demo, merchant))
    tab.open("payments")
    expect(tab.row(REFUNDED)).to_contain_text("Refunded")


def show_checkout(page: Page, v1: Any) -> None:
    items = [line(1325, quantity=2, name="Sencha, 100 g"), line(8900, name="Cast iron teapot")]
    page.goto(new_session(v1, 0, line_items=items).url)
    name = ORDERS[0][0]
    entries = {"email": email_of(name), "number": cards.VISA, "expiry": "12/34", "code": "123"}
    for field, text in {**entries, "name": name}.items():
        page.fill(f"#{field}", text)
    page.locator("#name").blur()


def show_map(page: Page, address: str, v1: Any) -> None:
    """The map measures the traffic between its polls, so the shop sells meanwhile."""
    page.goto(address)
    page.locator(".tile").first.wait_for()
    sale = {"amount": 2650, "currency": "usd", "payment_method": "pm_card_visa", "confirm": True}
    end = time.monotonic() + TRAFFIC_SECONDS
    while time.monotonic() < end:
        v1.payment_intents.create(sale)
        page.wait_for_timeout(100)
    expect(page.get_by_role("main")).not_to_contain_text("not measured yet")


def save(page: Page, path: Path) -> None:
    picture = page.screenshot(caret="initial")
    assert len(picture) < BYTES_MAX, f"{path.name} would have {len(picture)} bytes"
    path.write_bytes(picture)
    print(f"{path}: {len(picture) // 1000} kB")


def photograph(demo: Demo, into: Path) -> None:
    await_console(demo)
    eventually(lambda: demo.get("/v1/balance").status == 200)
    made = operate(demo, "merchants", "create", "--name", "Juniper Tea")
    v1 = stripe.StripeClient(made["secret_key"], base_addresses={"api": demo.base}).v1
    sell(v1)
    with running_browser() as browser, visitor(browser, viewport=WINDOW, locale="en-US") as page:
        show_console(page, demo, made["merchant"]["id"])
        save(page, into / "console.png")
        show_checkout(page, v1)
        save(page, into / "checkout.png")
        with running_console("--dir", demo.folder) as console:
            show_map(page, console.invite(), v1)
            save(page, into / "cluster.png")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("into", type=Path, help="the folder of the pictures")
    into = parser.parse_args().into
    into.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory() as folder:
        demo = Demo(Path(folder), nodes=3, acquirers=2).start()
        try:
            photograph(demo, into)
        finally:
            demo.stop()


if __name__ == "__main__":
    main()
