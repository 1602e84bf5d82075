"""Loses a cluster, opens its copy, and adopts the counterparts' records."""

import time
from collections.abc import Callable

from support.site import SiteCluster, must
from support.waiting import eventually


def lost_after(
    original: SiteCluster, unarchived: Callable[[], object], earlier: str | None = None
) -> SiteCluster:
    """A closed copy whose archive lacks the last requests of its original.

    It returns to the backup `earlier`, or else to the archive's end.
    """
    site = original.site
    backup = original.back_up()
    volume = site.backups.rename(site.folder / "volume")
    unarchived()
    original.kill(*original.names)
    volume.rename(site.backups)
    return SiteCluster(site, like=original).restore("--backup", earlier or backup)


def opened(copy: SiteCluster) -> list[str]:
    """Adopts without any journal, and returns the sources in doubt."""
    report = eventually(lambda: must("reconcile", *copy.asked, "--adopt", "--original-is-off"))
    # Adyen dates a capture by the second, and only a later one closes its window.
    second = int(time.time())
    eventually(lambda: int(time.time()) > second)
    return [it["source"] for it in report["doubts"]]


def adopt_line(copy: SiteCluster, amount: int) -> None:
    """Gives the only merchant a lost sale, whose line names none."""

    def lines() -> list[str]:
        found = must("settlement", "breaks", *copy.asked)
        return [it["id"] for it in found if "adopt" in it["actions"] and it["difference"] == amount]

    [line], [shop] = eventually(lines), copy.sections["merchants"]
    must("settlement", "adopt", line, "--merchant", shop["id"], "--note", "by MID", *copy.asked)
