"""One cluster in two jurisdictions."""

from pathlib import Path

import stripe

from support.made_cluster import MadeCluster
from support.vault import must

PLACES = {"eu-1@eu": "eu", "us-1@us": "world"}


class TwoJurisdictions(MadeCluster):
    """A node in each of two jurisdictions, and a merchant at home in one of them."""

    def __init__(self, folder: Path):
        super().__init__(folder, *PLACES, replicas=1, options=["--production"])
        for name in self.ports:
            self._split(name)
            must("vault", "init", "--config", self.shop / name / "node.yaml")

    def _split(self, name: str) -> None:
        """Half of the shards to each jurisdiction, as ClusterConfigs/three-regions.yaml has it."""
        file = self.shop / name / "node.yaml"
        lines = []
        for line in file.read_text().splitlines():
            words = line.split()
            if words[:1] == ["nodes:"]:
                lines.append("  regions:")
                for place, law in PLACES.items():
                    lines.append(f"    - {{name: {place.split('@')[1]}, jurisdiction: {law}}}")
                lines.append("  placements:")
                for place, law in PLACES.items():
                    home = place.split("@")[1]
                    lines.append(f"    - {{shards: 2, jurisdiction: {law}, home: {home}}}")
            if words[:1] == ["jurisdiction:"]:
                continue
            lines.append(line)
            if words[:1] == ["address:"] and line.startswith("      "):
                owner = [other for other, ports in self.ports.items() if str(ports[0]) in line]
                if owner:
                    lines.append(f"      url: {self.base(owner[0])}")
            if words[:2] == ["-", "id:"] and words[2].startswith("acct_"):
                # The account's first character, in base 32, says in which half of the shards it is.
                half = int(words[2][5], 32) < 16
                self.home, self.abroad = ("eu-1", "us-1") if half else ("us-1", "eu-1")
                lines.append(f"    jurisdiction: {'eu' if half else 'world'}")
        file.write_text("\n".join(lines) + "\n")

    def base(self, name: str) -> str:
        return f"http://127.0.0.1:{self.ports[name][1]}"

    def client(self, name: str) -> stripe.StripeClient:
        return self.client_at(self.base(name), retries=0)
