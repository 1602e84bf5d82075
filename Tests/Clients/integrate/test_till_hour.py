"""A till sells for an hour without a network, and uploads through an edge during a release.

The hour passes on the browser's clock; with SUNNY_REAL_HOUR (`make till-hour`) on every clock.
"""

import os
import time
from collections.abc import Iterator
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Route, expect
from support.amounts import next_amount
from support.browser import visitor
from support.cards import BRANDS
from support.edges import EdgeCluster
from support.releases import GreenSet
from support.till import Cashier, example_shop, payments_of
from support.waiting import eventually

pytestmark = pytest.mark.long

IS_REAL = bool(os.environ.get("SUNNY_REAL_HOUR"))
# More than the 50 of one upload.
SALE_COUNT = 360 if IS_REAL else 60
HOUR = 3600


@pytest.fixture
def cluster(tmp_path: Path) -> Iterator[EdgeCluster]:
    cluster = EdgeCluster(tmp_path / "demo")
    try:
        cluster.start()
        terms = {"limits": {"usd": {"max_amount": 90_000, "max_sum": 20_000_000}}}
        cluster.client_at(cluster.edge.base, retries=5).raw_request(
            "post", "/v1/offline_settings", enabled=True, accept_liability=True, **terms
        )
        yield cluster
    finally:
        cluster.stop()


def sell_for_an_hour(cashier: Cashier, amounts: list[int]) -> None:
    page, begun, cards = cashier.page, time.time(), list(BRANDS.values())
    for place, amount in enumerate(amounts):
        due = begun + HOUR * place / (len(amounts) - 1)
        if IS_REAL:
            page.wait_for_timeout(max(0, due - time.time()) * 1000)
        else:
            page.clock.set_system_time(due)
        if place == len(amounts) // 2:
            page.reload()
        cashier.sell(amount, cards[place % len(cards)])
    expect(cashier.queued).to_have_text(str(len(amounts)))


def test_an_hour_offline_is_charged_once_while_blue_becomes_green(
    cluster: EdgeCluster, browser: Browser
) -> None:
    amounts = [next_amount() for _ in range(SALE_COUNT)]
    client = cluster.client_at(cluster.edge.base, retries=5)
    with example_shop(cluster.key, cluster.edge.base) as address, visitor(browser) as page:
        if not IS_REAL:
            # Installing it shows 1970 for a moment, which an open till would store as its offset.
            page.clock.install()
        cashier = Cashier(page, address)
        page.context.set_offline(True)
        sell_for_an_hour(cashier, amounts)
        assert not client.v1.payment_intents.list().data

        def is_empty_after_a_try() -> bool:
            page.evaluate("dispatchEvent(new Event('online'))")
            return cashier.queued.inner_text() == "0"

        with GreenSet(cluster) as green:
            # The first upload begins the switch. Until that is over the till loses every answer, so
            # green gets again what was sent while the shards moved.
            tries: list[int] = []
            moving: list[int] = []

            def lose_the_answer(route: Route) -> None:
                if not moving:
                    moving.append(green.release("switch", "--no-wait")["pending"])
                tries.append(route.fetch(timeout=0).status)
                route.abort()

            def has_switched() -> bool:
                assert not is_empty_after_a_try()
                return 200 in tries and green.release("status")["pending"] == 0

            page.route("**/sales", lose_the_answer)
            page.context.set_offline(False)
            eventually(has_switched, within=180)
            page.unroute_all(behavior="wait")
            # The rest arrives while blue is removed.
            is_empty_after_a_try()
            green.finish()
            eventually(is_empty_after_a_try, within=120)

            payments = payments_of(client, cashier.device)
            assert [one.amount_received for one in payments] == amounts
            device = client.raw_request("get", f"/v1/devices/{cashier.device}").data
            assert (device["gaps"], device["conflict_count"]) == ([], 0)
            green.assert_reconciled()

    # A request whose answer was lost with its link is reversed before it is sent again.
    movements = [row for amount in amounts for row in cluster.movements(amount)]
    charged = [row["captured_amount"] for row in movements if row["state"] == "captured"]
    assert charged == amounts
    assert moving[0] > 0, "the switch was over before the upload began"
    if IS_REAL:
        assert payments[0].created - payments[0]["offline"]["stored_at"] >= HOUR
    print(f"{len(charged)} charges, {len(movements)} authorizations, lost answers: {tries}")
