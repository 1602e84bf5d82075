"""Takes the pictures of the README and the manual, from the demo with its sample business."""

import argparse
import os
import re
import tempfile
from pathlib import Path

from playwright.sync_api import Page, expect
from support import cards
from support.browser import running_browser, visitor
from support.lake_engines import DUCKDB
from support.sample_demo import SampleDemo, new_tab, press

WINDOW = {"width": 1280, "height": 860}
# The repository keeps every version of a picture.
BYTES_MAX = 150_000
# Several polls of the map, between which it measures the traffic.
TRAFFIC_MILLISECONDS = 60_000


def save(page: Page, path: Path) -> None:
    picture = page.screenshot(caret="initial")
    assert len(picture) < BYTES_MAX, f"{path.name} would have {len(picture)} bytes"
    path.write_bytes(picture)
    print(f"{path}: {len(picture) // 1000} kB")


def photograph(page: Page, link: str, into: Path) -> None:
    page.goto(link)
    console = new_tab(page, "Open the merchant’s console")
    console.get_by_text("30 days", exact=True).click()
    # A day of the sample has far fewer.
    expect(console.get_by_role("main")).to_contain_text(re.compile(r"of ([3-9]|\d\d)\d attempts"))
    save(console, into / "console.png")
    console.close()

    press(page, "Pay on Checkout")
    entries = {"number": cards.VISA, "expiry": "12/34", "code": "123", "name": "Amara Okafor"}
    for field, text in {"email": "amara@example.com", **entries}.items():
        page.fill(f"#{field}", text)
    page.locator("#name").blur()
    save(page, into / "checkout.png")

    page.goto(link)
    page.get_by_role("link", name="Open the cluster").click()
    press(page, "Kill region eu")
    paid = page.get_by_text(re.compile(r"^[3-9]\d payments succeeded"))
    paid.wait_for(timeout=TRAFFIC_MILLISECONDS)
    save(page, into / "cluster.png")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("into", type=Path, help="the folder of the pictures")
    into = parser.parse_args().into
    into.mkdir(parents=True, exist_ok=True)
    os.environ["SUNNY_DUCKDB"] = str(DUCKDB)
    with tempfile.TemporaryDirectory() as folder, running_browser() as browser:
        demo = SampleDemo(Path(folder) / "demo").start()
        try:
            with visitor(browser, viewport=WINDOW, locale="en-US") as page:
                photograph(page, demo.link, into)
        finally:
            demo.stop()


if __name__ == "__main__":
    main()
