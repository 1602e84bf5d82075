"""A cluster at a simulated processor, and the settlement of its books."""

from typing import Any

from support.money import operate
from support.processors import ACCOUNTS, Processor, ProcessorDemo
from support.site import Site, SiteCluster, must
from support.waiting import eventually


def account(demo: ProcessorDemo, name: str) -> dict[str, Any]:
    listed = operate(demo, "settlement", "list").get("accounts", [])
    return next((it for it in listed if it["name"] == name), {"read_through": 0})


def settle(demo: ProcessorDemo, processor: Processor, name: str | None = None) -> dict[str, Any]:
    """Has the processor close a batch, and returns its account once that is read."""
    name = name or processor.id
    count = account(demo, name)["read_through"]
    processor.control("settle")
    eventually(lambda: account(demo, name)["read_through"] > count, what="the batch is read")
    return account(demo, name)


def cluster_at(
    site: Site, processor: Processor, sections: dict[str, Any] | None = None, **settings: Any
) -> SiteCluster:
    """One node whose only link is the processor. It gets no notifications."""
    kind, account = processor.kind, ACCOUNTS[processor.kind]
    link = {"name": kind, "kind": kind, "mode": "test", "address": processor.base, **settings}
    link |= {"card_numbers": "true", "echo_interval": "500ms"}
    cluster = SiteCluster(site, links=[link], banks=None, **(sections or {})).start()
    lines = [f"{name}={account[name]}" for name in ("api_key", "notice_secret")]
    lines += [f"account={account['name']}"] if kind == "adyen" else []
    secrets = site.folder / f"{kind}.env"
    secrets.write_text("\n".join(lines))
    must("links", "credentials", "set", kind, "--file", secrets, *cluster.asked)
    return cluster
