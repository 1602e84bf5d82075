"""A value list, a report, a saved chart and a reported card through a split and a restore."""

import requests
from support.console import Person, Visitor
from support.demo import address
from support.shared_cards import FRAUD, attempt
from support.site import Site, SiteCluster, must
from support.splits import client, movable_merchant
from support.waiting import eventually

EVE = "eve@example.com"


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
