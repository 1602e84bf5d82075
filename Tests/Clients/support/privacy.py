"""A merchant's redaction jobs and exports, through the SDK's raw requests."""

import json
from typing import Any

import stripe

from support.demo import address
from support.money import Merchant
from support.site import SiteCluster
from support.waiting import eventually


class Privacy:
    def __init__(self, shop: Merchant | SiteCluster, key: str | None = None, node: int = 0):
        nodes = shop.demo.nodes if isinstance(shop, Merchant) else shop.nodes
        bases = {"api": address(nodes[node]["http"])}
        self.client = stripe.StripeClient(
            key or shop.key, base_addresses=bases, max_network_retries=5
        )

    def send(self, method: str, path: str, **parameters: Any) -> Any:
        return json.loads(self.client.raw_request(method, f"/v1/privacy/{path}", **parameters).body)

    def at_rest(self, path: str) -> Any:
        def look() -> Any:
            job = self.send("get", path)
            return job["status"] not in ("pending", "validating", "redacting") and job

        return eventually(look, within=60)

    def create(self, kind: str = "redaction_jobs", **objects: str) -> Any:
        made = self.send("post", kind, objects={name: [it] for name, it in objects.items()})
        return self.at_rest(f"{kind}/{made['id']}")

    def step(self, job: dict[str, Any], step: str) -> Any:
        self.send("post", f"redaction_jobs/{job['id']}/{step}")
        return self.at_rest(f"redaction_jobs/{job['id']}")

    def erase(self, **objects: str) -> None:
        assert self.step(self.create(**objects), "run")["status"] == "succeeded"

    def objects_of(self, export: dict[str, Any]) -> list[dict[str, Any]]:
        found, cursor = [], {}
        while True:
            page = self.send("get", f"exports/{export['id']}/items", limit=7, **cursor)
            found += [it for item in page["data"] for it in item["objects"]]
            if not page["has_more"]:
                return found
            cursor = {"starting_after": page["data"][-1]["id"]}
