"""`sunny demo --sample`: a visitor's first minutes, from the printed link."""

import json
import os
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from unittest.mock import patch

import pytest
import requests
from playwright.sync_api import Browser, Page, expect
from support.browser import inspect, visitor
from support.charts import DUCKDB
from support.checkout import submit
from support.sample import check_sample, interrupt_sample
from support.sample_demo import SLOW_SECONDS, SampleDemo, new_tab, press

pytestmark = pytest.mark.long

LAPTOP, PHONE = (1366, 768), (390, 844)


@pytest.fixture(scope="module")
def sample(module_path: Path) -> Iterator[SampleDemo]:
    demo = SampleDemo(module_path / "demo")
    with patch.dict(os.environ, SUNNY_DUCKDB=str(DUCKDB)):
        interrupt_sample(demo.folder)
        try:
            yield demo.start()
        finally:
            demo.stop()


def review(page: Page, name: str) -> None:
    for width, height in (PHONE, LAPTOP):
        page.set_viewport_size({"width": width, "height": height})
        inspect(page, f"demo-{name}-{width}")
        assert page.evaluate("document.documentElement.scrollWidth") <= width


def test_the_merchant_has_a_month_of_business(sample: SampleDemo) -> None:
    check_sample(sample)
    own = sample.signed_in()
    own.post(f"{sample.origin}/api/demo/console").raise_for_status()
    url = f"{sample.base}/console/api/overview?period=month"
    days = own.get(url, headers={"Sunny-Console": "test"}).json()["buckets"]
    assert sum(day["approved"] > 0 for day in days) >= 29


def test_a_visitor_pays_refunds_and_kills_a_region(sample: SampleDemo, browser: Browser) -> None:
    with visitor(browser) as page:
        page.goto(sample.link)
        expect(page.get_by_role("main")).to_contain_text("30 days of sample business")
        review(page, "start")
        press(page, "Pay on Checkout")
        submit(page)

        console = new_tab(page, "Open the payment")
        expect(console.get_by_role("heading", level=1)).to_have_text("$24.00")
        press(console, "Refund")
        console.locator("dialog button[type=submit]").click()
        expect(console.locator(".page-title")).to_contain_text("Refunded")
        console.close()

        page.get_by_role("link", name="Open the cluster").click()
        press(page, "Kill region eu")
        expect(page.get_by_role("listitem", name="eu-1")).to_contain_text("Down")
        expect(page.get_by_text(re.compile(r"^([3-9]|\d\d+) payments succeeded"))).to_be_visible()
        expect(page.get_by_role("button", name="Kill region us")).to_be_disabled()
        assert not sample.is_ready()
        review(page, "killed")

        # The start page leads to a node that runs.
        page.get_by_role("link", name="Start page").click()
        console = new_tab(page, "Open the merchant’s console")
        expect(console.get_by_role("banner")).to_contain_text("sample data")
        console.close()
        docs = new_tab(page, "Read the API reference")
        expect(docs.get_by_role("heading", level=1)).to_be_visible()
        docs.close()

        page.go_back()
        press(page, "Bring it back")
        verdict = page.locator(".verdict")
        verdict.wait_for(timeout=1000 * SLOW_SECONDS)
        expect(verdict).to_contain_text("No money was lost")
        page.get_by_role("switch", checked=True).click()
        expect(page.get_by_role("switch")).not_to_be_checked()
        review(page, "verdict")


def test_the_page_needs_the_secret_and_its_own_origin(sample: SampleDemo) -> None:
    api, own = f"{sample.origin}/api", sample.signed_in()
    stranger = {"headers": {"Origin": sample.origin}, "timeout": 30}
    for code in ("", "x" * 24):
        assert requests.post(f"{api}/sign-in", json={"code": code}, **stranger).status_code == 401
    assert requests.get(f"{api}/demo", **stranger).status_code == 401
    rebound = {"Host": "shop.example", "Origin": "http://shop.example"}
    for action in ("console", "checkout", "traffic", "kill", "restart", "check"):
        url = f"{api}/demo/{action}"
        assert requests.post(url, **stranger).status_code == 401
        assert own.post(url, headers={"Origin": sample.base}).status_code == 403
        assert own.post(url, headers=rebound).status_code == 403
        assert own.get(url).status_code == 404
    for action, region in (("kill", "moon"), ("kill", None), ("restart", "us")):
        assert own.post(f"{api}/demo/{action}", json={"region": region}).status_code == 409


def test_the_sign_in_outlasts_its_recovery_codes_and_its_owner(sample: SampleDemo) -> None:
    own, file = sample.signed_in(), sample.folder / "owner.json"

    def sign_in() -> dict[str, Any]:
        assert "sunny_session" in own.post(f"{sample.origin}/api/demo/console").cookies
        return json.loads(file.read_text())

    first = sign_in()
    file.write_text(json.dumps(first | {"recovery_codes": first["recovery_codes"][:1]}))
    renewed = sign_in()
    assert (renewed["email"], len(renewed["recovery_codes"])) == (first["email"], 10)
    file.write_text(json.dumps(renewed | {"password": "changed by the visitor"}))
    assert sign_in()["email"] != first["email"]


def test_a_second_start_adds_no_second_sample_and_needs_no_duckdb(
    sample: SampleDemo, monkeypatch: pytest.MonkeyPatch
) -> None:
    def newest() -> list[str]:
        lists = ("customers", "subscriptions", "refunds", "disputes")
        return [sample.get(f"/v1/{name}?limit=1").json["data"][0]["id"] for name in lists]

    before, link = newest(), sample.link
    sample.stop()
    monkeypatch.setenv("SUNNY_DUCKDB", str(sample.folder / "missing"))
    assert "DuckDB is missing" in sample.start().warnings
    assert newest() == before
    assert sample.link != link
