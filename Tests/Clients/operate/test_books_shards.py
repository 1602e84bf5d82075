"""The provider's books through a split, a restore, a wrong clock, and a silent shard."""

import subprocess
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime, timedelta

import pytest
from support.demo import Demo, binary
from support.site import THREE, Site, SiteCluster, must, refused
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


@pytest.mark.long
def test_a_cluster_that_is_ahead_of_the_command_closes_no_live_day(demo: Demo) -> None:
    def report(days_ago: int) -> subprocess.CompletedProcess[str]:
        last = datetime.now(UTC).date() - timedelta(days=days_ago)
        command = f"books balance --mode live --from 2020-01-01 --through {last}".split()
        slow = ["faketime", "-m", "--exclude-monotonic", "-f", "-3d", binary()]
        command += ["--admin", demo.node["admin"]]
        return subprocess.run(
            slow + command, capture_output=True, text=True, timeout=60, check=False
        )

    # The shared demo may be new, and has its version after a moment.
    eventually(lambda: demo.metric("sunny_cluster_version") >= 26)
    early = report(1)
    assert early.returncode == 75 and "correct the wrong clock" in early.stderr
    assert "final." in report(5).stdout


@pytest.mark.long
def test_silent_shards_give_no_list_of_debts_or_exposure(site: Site) -> None:
    cluster = SiteCluster(site, *THREE).start()
    cluster.kill(*cluster.names[1:])
    lists = (["debts", "list"], ["merchants", "exposure"])
    with ThreadPoolExecutor() as threads:
        # A leader answers until its lease ends.
        errors = eventually(
            lambda: list(threads.map(lambda it: refused(69, *it, *cluster.asked), lists)), within=60
        )
    assert all("a shard does not answer" in it for it in errors)
