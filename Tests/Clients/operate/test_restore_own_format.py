"""A copy guesses nothing from the rows of a host's own format."""

import time
from pathlib import Path
from typing import Any

import pytest
from support.restores import lost_after, opened
from support.site import Site, SiteCluster, must, refused
from support.waiting import eventually

pytestmark = pytest.mark.long

COLUMNS = {"date": "Date", "kind": "Type", "reference": "RRN", "gross": "Amount", "merchant": "MID"}


class Host:
    """Its files have neither a batch nor a time of day."""

    def __init__(self, site: Site, folder: Path, numbered: str = "", **settings: Any):
        self.inbox, self.day = folder / "in", time.strftime("%Y-%m-%d", time.gmtime())
        self.inbox.mkdir(parents=True)
        kinds = {"sale": "Sale", "refund": "Refund"}
        link = {"name": "host", "mode": "test", "address": f"127.0.0.1:{site.port}", **settings}
        link |= {"echo_interval": "500ms", "quiet_period": "1s", "folder": str(folder)}
        link["settlement"] = {"currency": "usd", "kinds": kinds, "columns": COLUMNS}
        cluster = SiteCluster(site, links=[link], banks=None)
        if numbered:
            [link], [shop] = cluster.sections["links"], cluster.sections["merchants"]
            own = [{"id": shop["id"], "merchant_number": numbered}]
            link["identity"] = {"category": "5999", "terminals": ["T1"], "merchants": own}
            cluster.configure(cluster.files[0], **cluster.sections)
        self.original = cluster.start()

    def row(self, kind: str, sale: int, amount: str, merchant: str = "") -> str:
        reference = self.original.journal.movement(sale)["rrn"]
        return f"{self.day},{kind},{reference},{amount},{merchant}"

    def deliver(self, cluster: SiteCluster, name: str, *rows: str) -> None:
        (self.inbox / name).write_text("\n".join([",".join(COLUMNS.values()), *rows, ""]))
        eventually(
            lambda: any(
                it.get("name") == name and it["is_read"]
                for it in must("settlement", "list", *cluster.asked)["files"]
            )
        )


def breaks(cluster: SiteCluster) -> list[tuple[str, int, str]]:
    found = must("settlement", "breaks", *cluster.asked)
    return [(it["kind"], it["difference"], it["actions"][0]) for it in found]


def test_a_lost_refund_that_equals_an_earlier_row_is_named(site: Site, tmp_path: Path) -> None:
    host = Host(site, tmp_path / "exports")
    original = host.original
    sale = {amount: original.pay(amount).id for amount in (5000, 6000, 7000)}[5000]
    refund = {"payment_intent": sale, "amount": 100}
    assert original.v1.refunds.create(refund).status == "succeeded"
    row, first = host.row("Refund", 5000, "-1.00"), host.row("Sale", 5000, "50.00")
    host.deliver(original, "sales.csv", first)
    host.deliver(original, "a.csv", row)
    copy = lost_after(original, lambda: [original.v1.refunds.create(refund) for _ in range(3)])
    opened(copy)
    copy.await_all_ready()

    host.deliver(copy, "sales-again.csv", first)
    assert breaks(copy) == []
    # As a copy of the earlier file, as its longer version, and as an overlap with it.
    longer, other = host.row("Sale", 6000, "60.00"), host.row("Sale", 7000, "70.00")
    for count, rows in enumerate([[row], [row, longer], [other, row]], start=1):
        host.deliver(copy, f"b{count}.csv", *rows)
        assert breaks(copy) == [("duplicate", -100, "charge")] * count


def test_a_merchant_number_moves_only_with_the_archive(site: Site, tmp_path: Path) -> None:
    host = Host(site, tmp_path / "exports", identity={"category": "5999", "terminals": ["T1"]})
    original = host.original
    [shop] = original.sections["merchants"]
    assign = ["merchants", "assign", shop["id"], "--link", "host", "--merchant-number"]
    eventually(lambda: must(*assign, "77", *original.asked))

    def unarchived() -> None:
        assert "backup.destination" in refused(75, *assign, "88", *original.asked)
        original.pay(7000)
        original.pay(8000)

    copy = lost_after(original, unarchived)
    report = eventually(lambda: must("reconcile", *copy.asked, "--adopt", "--original-is-off"))
    assert report["identities_to_confirm"] == ["host"]
    copy.await_all_ready()
    # The original's file may have given the assigned number to a lost merchant too.
    host.deliver(copy, "a.csv", host.row("Sale", 7000, "70.00", "77"))
    assert (list(copy.payments()), breaks(copy)) == ([], [("missing_with_us", 7000, "adopt")])
    must("backup", "confirm-identity", "host", "--note", "the file is the last", *copy.asked)
    eventually(lambda: (list(copy.payments()), breaks(copy)) == ([7000], []))
    # A number that has moved since the window began may have been another merchant's.
    for number in ("88", "77"):
        eventually(lambda number=number: must(*assign, number, *copy.asked))
    host.deliver(copy, "b.csv", host.row("Sale", 8000, "80.00", "77"))
    assert (list(copy.payments()), breaks(copy)) == ([7000], [("missing_with_us", 8000, "adopt")])


def test_a_merchant_number_of_the_node_file_needs_a_confirmation(
    site: Site, tmp_path: Path
) -> None:
    host = Host(site, tmp_path / "exports", numbered="77")
    original = host.original
    copy = lost_after(original, lambda: [original.pay(7000), original.pay(8000)])
    opened(copy)
    copy.await_all_ready()
    # The original's file may have given the number to another merchant.
    host.deliver(copy, "a.csv", host.row("Sale", 7000, "70.00", "77"))
    assert (list(copy.payments()), breaks(copy)) == ([], [("missing_with_us", 7000, "adopt")])
    [found] = must("settlement", "breaks", *copy.asked)
    assert "sunny backup confirm-identity host" in found["detail"]

    must("backup", "confirm-identity", "host", "--note", "the file is the last", *copy.asked)
    eventually(lambda: (list(copy.payments()), breaks(copy)) == ([7000], []))
    host.deliver(copy, "b.csv", host.row("Sale", 8000, "80.00", "77"))
    assert (sorted(copy.payments()), breaks(copy)) == ([7000, 8000], [])


def test_a_lost_merchant_of_the_node_file_may_share_an_assigned_number(
    site: Site, tmp_path: Path
) -> None:
    identity = {"category": "5999", "terminals": ["T1"]}
    host = Host(site, tmp_path / "exports", identity=identity)
    original = host.original
    [shop] = original.sections["merchants"]
    assign = ["merchants", "assign", shop["id"], "--link", "host", "--merchant-number", "77"]
    eventually(lambda: must(*assign, *original.asked))
    copy = lost_after(original, lambda: original.pay(7000))
    # An id begins with its slot, so this merchant is of the same shard.
    lost = shop["id"][:-1] + ("b" if shop["id"].endswith("a") else "a")
    [link] = original.sections["links"]
    own = [{"id": lost, "merchant_number": "77"}]
    copy.kill(*copy.names)
    copy.configure(copy.files[0], links=[link | {"identity": identity | {"merchants": own}}])
    copy.start(until="restored, and closed")
    opened(copy)
    copy.await_all_ready()
    must("backup", "confirm-identity", "host", "--note", "the file is the last", *copy.asked)
    host.deliver(copy, "a.csv", host.row("Sale", 7000, "70.00", "77"))
    assert (list(copy.payments()), breaks(copy)) == ([], [("missing_with_us", 7000, "adopt")])
