"""Sets retention periods, and lets data outlive them."""

from typing import Any

from support.site import Site, SiteCluster, must
from support.waiting import eventually

RETENTION, HOLDS = ("compliance", "retention"), ("compliance", "holds")


def swept(*asked: object) -> dict[str, Any]:
    """The jurisdiction, once no pass is due."""

    def at_rest() -> dict[str, Any] | None:
        (found,) = must(*RETENTION, "show", *asked)["jurisdictions"]
        return None if found["is_sweeping"] else found

    return eventually(at_rest, within=60)


def keep(cluster: SiteCluster, kind: str, days: int) -> dict[str, int]:
    must(*RETENTION, "set", kind, days, "--yes", *cluster.asked)
    return swept(*cluster.asked)["last_pass"]


def age(*asked: object) -> None:
    for _ in range(2):
        must("clock", "advance", "300d", "--wait", 0, *asked)


def stop_files(site: Site) -> None:
    """Acquirer and bank would write a file for each day that passes."""
    for process in site.processes:
        process.kill()
        process.wait()
