"""The provider's books through a split, a restore, and a shard that does not answer."""

from datetime import UTC, datetime

import pytest
from support.site import Site, SiteCluster, must, refused
from support.splits import client, movable_merchant
from support.waiting import eventually


@pytest.mark.long
def test_an_ended_period_outlasts_a_split_and_a_restore(site: Site) -> None:
    original = SiteCluster(site).start()
    _, key, split = eventually(lambda: movable_merchant(original), within=60)
    sale = {"currency": "usd", "payment_method": "pm_card_visa", "confirm": True}
    intents = client(original, key).payment_intents
    intents.create({**sale, "amount": 1000})
    backup = original.back_up()
    # The copy splits first, and so has this sale in another shard than the original.
    intents.create({**sale, "amount": 200})
    must("cluster", "split", *split, *original.asked)
    last = intents.create({**sale, "amount": 70})
    must("clock", "advance", "1d", *original.asked)
    period = ["--from", "2020-01-01", "--through", datetime.fromtimestamp(last.created, UTC).date()]
    file = site.folder / "journal.csv"
    journal = ["books", "journal", *period, "--into", file]

    books = must("books", "balance", *period, *original.asked)
    [owed] = [it for it in books["rows"] if it["account"].endswith("Receivable")]
    assert books["has_ended"] and owed["debits"] == 1270
    must(*journal, *original.asked)
    written = file.read_bytes()
    original.kill(*original.names)

    copy = SiteCluster(site, like=original).restore("--backup", backup)
    assert "shard 0 does not answer" in refused(69, *journal, *copy.asked)
    assert file.read_bytes() == written
    copy.adopt()
    assert must("books", "balance", *period, *copy.asked) == books
    must(*journal, *copy.asked)
    assert file.read_bytes() == written
