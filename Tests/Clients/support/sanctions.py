"""Invented sanctions lists, their hits, and an operator's decisions."""

from pathlib import Path
from typing import Any

from support.site import SiteCluster, must
from support.waiting import eventually

SANCTIONS = ["compliance", "sanctions"]
# Invented.
VORTAN, ORVEK = '1,"VORTAN SHIPPING CORP.",-0- ', '2,"ORVEK, Talin","individual"'


def ofac_files(folder: Path, *entries: str) -> list[Path]:
    lines = "".join(f'{entry},"TEST"{8 * ",-0- "}\r\n' for entry in entries)
    (folder / "sdn.csv").write_bytes(f"{lines}\x1a".encode())
    (folder / "alt.csv").write_bytes(b'1,1,"aka","KELBRICK LINES",-0- \r\n\x1a')
    return [folder / "sdn.csv", folder / "alt.csv"]


def install(cluster: SiteCluster, *entries: str) -> None:
    files, pack = ofac_files(cluster.folder, *entries), cluster.folder / "ofac.pack"
    must(*SANCTIONS, "pack", *files, "--to", pack, "--operator", cluster.operator)
    # A new cluster has its version after a moment.
    eventually(lambda: '"sanctions"' in cluster.read("/admin/packs"))
    must("packs", "install", pack, *cluster.asked)


def hits(cluster: SiteCluster, *options: str) -> list[dict[str, Any]]:
    def whole() -> Any:
        page = must(*SANCTIONS, "hits", *options, *cluster.asked)
        return page if page["is_screened"] or not page.get("list") else None

    return eventually(whole)["hits"]


def decide(cluster: SiteCluster, decision: str, hit: str) -> str:
    return must(*SANCTIONS, decision, hit, "--note", "compared", *cluster.asked)["result"]


def create(cluster: SiteCluster, name: str) -> str:
    return must("merchants", "create", "--name", name, *cluster.asked)["merchant"]["id"]
