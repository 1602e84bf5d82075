"""A value list, a report, a saved chart and a reported card through a split and a restore."""

from typing import Any

import requests
import stripe
from support.console import Person, Visitor
from support.demo import address
from support.site import Site, SiteCluster, must
from support.waiting import eventually
from test_shared_cards import FRAUD, attempt

EVE = "eve@example.com"


def client(cluster: SiteCluster, key: str) -> Any:
    bases = {"api": address(cluster.nodes[0]["http"])}
    return stripe.StripeClient(key, base_addresses=bases, max_network_retries=5).v1


def movable_merchant(cluster: SiteCluster) -> tuple[str, str, list[object]]:
    """Its id, its key, and the arguments of a split that takes it to a new shard."""
    while True:
        made = must("merchants", "create", "--name", "Shop", *cluster.asked)
        slot = int(made["merchant"]["id"].removeprefix("acct_")[:3], 32)
        for shard in cluster.page(cluster.names[0])["shards"]:
            first, last = map(int, shard["slots"].split("-"))
            if first < slot <= last:
                return made["merchant"]["id"], made["secret_key"], [shard["shard"], "--at", slot]


def test_they_move_with_their_merchant_and_come_back_from_a_backup(site: Site) -> None:
    original = SiteCluster(site).start()
    merchant, key, split = eventually(lambda: movable_merchant(original), within=60)
    v1, api = client(original, key), original.nodes[0]["http"].removeprefix("http://")
    types = f"http://{api}/v1/reporting/report_types"
    eventually(lambda: requests.get(types, auth=(key, ""), timeout=60).ok, within=60)

    listed = v1.radar.value_lists.create({"alias": "bad", "name": "Bad", "item_type": "email"}).id
    v1.radar.value_list_items.create({"value_list": listed, "value": EVE})
    must("rules", "add", "Block if :email: in @bad", "--key", key, "--api", api)
    v1.charges.update(attempt(v1, "pm_card_nz").id, FRAUD)
    member = ["a@shop.example", "--role", "owner", "--url", f"http://{api}"]
    invited = must("team", "invite", merchant, *member, *original.asked)
    owner = Person(original, invited["invitation_url"])
    charts = owner.must("POST", "/charts", {"name": "Fees", "measure": "fees"})["data"]
    person = v1.customers.create({"name": "Ada Quill"}).id
    attempt(v1, "pm_card_amex", customer=person)
    # `attempt` pays again after a payment that was not screened.
    sales = v1.balance_transactions.list({"limit": 100}).data
    end, expected = sales[0].created + 1, '"gross"\r\n' + "20.00\r\n" * len(sales)

    def begin(column: str, later: int = 0) -> str:
        chosen = {"interval_start": 0, "interval_end": end + later, "columns": [column]}
        order = {"report_type": "balance_change_from_activity.itemized.3", "parameters": chosen}
        return v1.reporting.report_runs.create(order).id

    def result(cluster: SiteCluster, run: str) -> str | None:
        runs = client(cluster, key).reporting.report_runs
        eventually(lambda: runs.retrieve(run).status == "succeeded", within=60)
        if not (file := runs.retrieve(run).result):
            return None
        url = f"{address(cluster.nodes[0]['http'])}/v1/files/{file.id}/contents"
        return requests.get(url, auth=(key, ""), timeout=60).text

    plain, named = begin("gross"), begin("customer_name")
    assert "Ada Quill" in str(result(original, named))
    # Waits for its interval's end, and so usually for the new shard.
    late = begin("gross", later=3)

    def check(cluster: SiteCluster) -> None:
        assert {result(cluster, run) for run in (plain, late)} == {expected}
        own, visitor = client(cluster, key), Visitor(cluster)
        assert [it.value for it in own.radar.value_list_items.list({"value_list": listed})] == [EVE]
        assert not attempt(own, "pm_card_visa", receipt_email=EVE).paid
        assert attempt(own, "pm_card_visa").paid
        visitor.cookie = owner.cookie
        assert visitor.must("GET", "/charts")["data"] == charts != []
        unasked = {"method": "pm_card_nz", "error_on_requires_action": True}
        eventually(lambda: attempt(cluster.v1, **unasked).outcome.type == "manual_review")

    must("cluster", "split", *split, *original.asked)
    check(original)

    backup = original.back_up()
    must("vault", "erase", person, *original.asked)
    original.back_up()
    original.kill(*original.names)
    copy = SiteCluster(site, like=original).restore("--backup", backup)
    copy.adopt()
    check(copy)
    assert result(copy, named) is None, "the restore has undone an erasure"
