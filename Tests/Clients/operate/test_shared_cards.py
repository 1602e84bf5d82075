"""A card's history across merchants, shards and nodes."""

from collections.abc import Iterator
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import pytest
import stripe
import yaml
from support.demo import Demo, address, run
from support.money import Merchant
from support.shared_cards import FRAUD, attempt
from support.site import THREE, Site, SiteCluster, must, refused, running_site
from support.waiting import eventually

STOLEN, GOOD, ERASED = "4111111111111111", "4012888888881881", "5431111111111111"


class Shop:
    """A merchant in live mode."""

    def __init__(self, cluster: SiteCluster):
        self.cluster = cluster
        # The wait for a block's end tries the card again and again, as a card tester would.
        create = ["merchants", "create", "--name", "Shop", "--card-declines", 1000]
        self.id = must(*create, *cluster.asked)["merchant"]["id"]
        self.key = must("keys", "create", self.id, "--live", *cluster.asked)["secret_key"]
        self.slot = int(self.id.removeprefix("acct_")[:3], 32)
        bases = {"api": address(cluster.nodes[0]["http"])}
        self.v1 = stripe.StripeClient(self.key, base_addresses=bases, max_network_retries=5).v1

    @property
    def shard(self) -> dict[str, Any]:
        def has(slots: str) -> bool:
            first, last = map(int, slots.split("-"))
            return first <= self.slot <= last

        shards = self.cluster.page(self.cluster.names[0])["shards"]
        return next(it for it in shards if has(it["slots"]))

    def move_to(self, node: str) -> None:
        def is_there() -> bool:
            run("cluster", "transfer", self.shard["shard"], "--to", node, *self.cluster.asked)
            return self.shard.get("leader") == node

        eventually(is_there, within=30)

    def stopped(self, number: str) -> stripe.Charge:
        return eventually(lambda: not (it := attempt(self.v1, number)).paid and it)

    def explain(self, charge: stripe.Charge) -> str:
        return eventually(lambda: run("payments", "explain", charge.id, *self.cluster.asked).stdout)


def keep_histories(file: Path, count: int) -> None:
    node = yaml.safe_load(file.read_text())["node"]
    SiteCluster.configure(file, node=node | {"card_histories": count})


@pytest.fixture
def cluster(tmp_path: Path) -> Iterator[SiteCluster]:
    with running_site(tmp_path) as site:
        link = {"name": "live", "mode": "live", "address": f"127.0.0.1:{site.port}"}
        links = [link | {"quiet_period": "1s"}]
        cluster = SiteCluster(site, *THREE, links=links, banks=None, merchants=[], backup=None)
        # The nodes' tables may differ.
        keep_histories(cluster.files[2], 1_048_576)
        yield cluster.start()


def test_the_count_of_histories_has_bounds(tmp_path: Path) -> None:
    with running_site(tmp_path) as site:
        (file,) = SiteCluster(site).files
        keep_histories(file, 100_000)
        assert must("config", "show", file)["node"]["card_histories"] == 100_000
        for count in (65_535, 1_048_577):
            keep_histories(file, count)
            assert "from 65536 to 1048576" in refused(78, "config", "show", file)


@pytest.mark.long
def test_a_card_that_was_caught_at_one_merchant_is_stopped_at_the_next(
    cluster: SiteCluster,
) -> None:
    first, second = Shop(cluster), Shop(cluster)
    while second.shard["shard"] == first.shard["shard"]:
        second = Shop(cluster)
    first.move_to(cluster.names[1])
    second.move_to(cluster.names[2])
    first.v1.refunds.create({"charge": attempt(first.v1, STOLEN).id, "reason": "fraudulent"})
    # No link can challenge, so the other merchant reviews the payment.
    eventually(lambda: attempt(second.v1, STOLEN).outcome.type == "manual_review")
    assert "one of your payments" in first.stopped(STOLEN).outcome.seller_message
    must("features", "set", "reported_cards", "off", *cluster.asked)
    stopped = second.stopped(STOLEN)
    assert (stopped.outcome.reason, stopped.outcome.risk_score) == ("highest_risk_level", 90)
    assert stopped.outcome.network_status == "not_sent_to_network"
    eventually(lambda: "reported as fraud at another merchant" in second.explain(stopped))
    assert attempt(second.v1, GOOD).paid

    # Its rules learn nothing of it.
    asked = ["--key", second.key, "--api", cluster.nodes[0]["http"].removeprefix("http://")]
    tally = must("rules", "test", "Block if :card_frauds: > 0", *asked)
    assert tally["tested"]["blocked"] >= 1 and not any(tally["matched"].values())

    customer = first.v1.customers.create().id
    first.v1.charges.update(attempt(first.v1, ERASED, customer=customer).id, FRAUD)
    second.stopped(ERASED)
    must("vault", "erase", customer, *cluster.asked)
    eventually(lambda: attempt(second.v1, ERASED).paid)

    must("rules", "add", "Review if :ring_size: >= 6", *asked)

    def join_ring() -> stripe.Charge:
        return attempt(second.v1, GOOD, customer=second.v1.customers.create().id)

    for _ in range(5):
        join_ring()
    shard = second.shard
    if not shard["slots"].startswith(f"{second.slot}-"):
        must("cluster", "split", shard["shard"], "--at", second.slot, *cluster.asked)
    cluster.kill(*cluster.names)
    cluster.start()
    second.stopped(STOLEN)
    assert attempt(second.v1, ERASED).paid
    assert join_ring().outcome.type == "manual_review"


def test_a_report_blocks_at_its_merchant_and_asks_the_cardholder_elsewhere(demo: Demo) -> None:
    first, second = Merchant(demo), Merchant(demo)
    eventually(lambda: "anomaly_score" in attempt(first.v1, "pm_card_amex").outcome)
    attempt(second.v1, "pm_card_amex")
    for card in ("visa", "sk"):
        charge = attempt(first.v1, f"pm_card_{card}")
        first.v1.charges.update(charge.id, FRAUD)
    blocked = eventually(lambda: not (it := attempt(first.v1, "pm_card_sk")).paid and it)
    story = run("payments", "explain", blocked.id, "--dir", demo.folder).stdout
    assert "reported as fraud at this merchant" in story
    assert not attempt(first.v1, "pm_card_sk", off_session=True).paid
    # Of the test cards only those of countries have a history.
    assert attempt(first.v1, "pm_card_visa").paid and attempt(second.v1, "pm_card_visa").paid

    eventually(lambda: second.pay(2000, "sk").status == "requires_action")
    unasked = attempt(second.v1, "pm_card_sk", error_on_requires_action=True).outcome
    assert (unasked.type, unasked.risk_level) == ("manual_review", "elevated")
    assert attempt(second.v1, "pm_card_sk", off_session=True).outcome.type == "authorized"
    asked = ["--key", second.key, "--dir", demo.folder]
    must("rules", "add", "Block if :is_card_reported_elsewhere: and :amount_in_usd: > 50", *asked)
    assert attempt(second.v1, "pm_card_sk", amount=6000).outcome.reason == "rule"
    must("rules", "add", "Allow if :is_card_reported_elsewhere: and :amount_in_usd: < 10", *asked)
    assert attempt(second.v1, "pm_card_sk", amount=900).paid
    flag = ["reported_cards", "off", "--merchant", second.id, "--dir", demo.folder]
    must("features", "set", *flag)
    assert attempt(second.v1, "pm_card_sk").outcome.risk_score == 90

    first.v1.charges.update(charge.id, {"fraud_details": {"user_report": "safe"}})
    eventually(lambda: attempt(first.v1, "pm_card_sk").paid)
    eventually(lambda: attempt(second.v1, "pm_card_sk").outcome.type == "authorized")


@pytest.mark.long
def test_a_won_dispute_ends_its_report(site: Site) -> None:
    inbox = site.folder / "live.files/in"
    inbox.mkdir(parents=True)
    link = {"name": "live", "mode": "live", "address": f"127.0.0.1:{site.port}"}
    link |= {"quiet_period": "1s", "folder": str(inbox.parent)}
    shop = Shop(SiteCluster(site, links=[link], banks=None, merchants=[], backup=None).start())
    attempt(shop.v1, GOOD)
    attempt(shop.v1, STOLEN, amount=5000)
    reference = site.journal.movement(5000)["rrn"]

    def notify(number: int, kind: str) -> None:
        line = f"{kind},{reference},1,5000,usd,fraudulent,2099-01-01"
        header = f"header,1,live,{number},{datetime.now(UTC).date()},"
        (site.folder / "draft").write_text(f"{header}\n{line}\ntrailer,1,5000\n")
        (site.folder / "draft").rename(inbox / f"{number:08}.csv")

    notify(1, "dispute")
    shop.stopped(STOLEN)
    notify(2, "dispute_closed")
    eventually(lambda: attempt(shop.v1, STOLEN).paid)
