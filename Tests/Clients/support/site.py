"""An acquirer, a bank and a destination for backups, which outlive the clusters around them."""

import json
import shutil
import socket
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import stripe
import yaml

from support.demo import START_SECONDS, address, binary, read_page, run
from support.journal import AcquirerJournal
from support.made_cluster import MadeCluster, free_ports
from support.waiting import eventually

THREE = ("eu-1@eu", "us-1@us", "ap-1@ap")


def must(*arguments: object) -> Any:
    """The JSON of a command that has to succeed."""
    done = run(*arguments, "-o", "json", timeout=3600)
    assert done.returncode == 0, f"{done.stdout}\n{done.stderr}"
    return json.loads(done.stdout)


def refused(code: int, *arguments: object) -> str:
    """All output of a command that has to end with this code."""
    done = run(*arguments, timeout=120)
    assert done.returncode == code, f"{done.returncode}: {done.stdout}\n{done.stderr}"
    return done.stdout + done.stderr


class Site:
    def __init__(self, folder: Path):
        self.folder = folder
        self.backups = folder / "backups"
        self.port, self.control = free_ports(2)
        self.clusters: list[SiteCluster] = []
        self.journal = AcquirerJournal(folder / "acquirer.sqlite")
        listen = ["--listen", f"127.0.0.1:{self.port}", "--control", f"127.0.0.1:{self.control}"]
        self.processes = [
            self._start("acquirer", *listen, "--bank-folder", folder / "bank.files"),
            self._start("bank"),
        ]

    def _start(self, name: str, *options: str | Path) -> subprocess.Popen[bytes]:
        files = ["--journal", f"{name}.sqlite", "--folder", f"{name}.files"]
        with (self.folder / f"{name}.log").open("a") as log:
            return subprocess.Popen([binary(), name, *files, *options], stderr=log, cwd=self.folder)

    @contextmanager
    def without_archive(self) -> Iterator[None]:
        """The destination's volume is not mounted meanwhile."""
        volume = self.backups.rename(self.folder / "volume")
        yield
        volume.rename(self.backups)

    def tell_acquirer(self, line: str) -> None:
        with socket.create_connection(("127.0.0.1", self.control)) as connection:
            connection.sendall(line.encode() + b"\n")
            answer = connection.makefile().readline()
        assert answer.startswith("ok"), answer


class SiteCluster(MadeCluster):
    """With `like`, a cluster for the backups of that one: it has its settings and its keys."""

    def __init__(
        self, site: Site, *places: str, like: "SiteCluster | None" = None, **sections: Any
    ):
        folder = site.folder / f"cluster-{len(site.clusters)}"
        folder.mkdir()
        super().__init__(folder, *(places or THREE[:1]))
        site.clusters.append(self)
        self.site = site
        self.operator = folder / "operator"
        must(
            "cluster",
            "operator",
            "create",
            "anna",
            "--folder",
            self.shop / "authority",
            "--into",
            self.operator,
        )
        link = {"name": "acquirer", "mode": "test", "folder": f"{site.folder}/acquirer.files"}
        link |= {
            "address": f"127.0.0.1:{site.port}",
            "echo_interval": "500ms",
            "quiet_period": "1s",
        }
        self.sections: dict[str, Any] = (
            like.sections
            if like
            else {
                "links": [link],
                "banks": [{"name": "bank", "mode": "test", "folder": f"{site.folder}/bank.files"}],
                "merchants": yaml.safe_load(self.files[0].read_text())["merchants"],
                "webhooks": {"allow_private_addresses": True},
                "backup": {
                    "destination": str(site.backups),
                    "archive_interval": "400ms",
                    "every_hours": 0,
                },
            }
        ) | sections
        for file in self.files:
            self.configure(file, **self.sections)
            for name in ("vault.key", "data/keyring") if like else ():
                if (like.files[0].parent / name).exists():
                    shutil.copy(like.files[0].parent / name, file.parent / name)
        if like:
            self.key = like.key

    @staticmethod
    def configure(file: Path, **sections: Any) -> None:
        """Replaces sections of a node's file; None removes one."""
        whole = yaml.load(file.read_text(), yaml.BaseLoader) | sections
        file.write_text(yaml.safe_dump({key: it for key, it in whole.items() if it is not None}))

    def copy_keyring_to(self, folder: Path) -> "SiteCluster":
        """Before the start. Rotations then wait for no operator."""
        backup = self.sections["backup"] | {"keyring": {"destination": str(folder)}}
        self.sections["backup"] = backup
        for file in self.files:
            self.configure(file, backup=backup)
        return self

    @property
    def files(self) -> list[Path]:
        return [self.shop / name / "node.yaml" for name in self.ports]

    @property
    def asked(self) -> list[object]:
        return ["--admin", self.nodes[0]["admin"], "--operator", self.operator]

    @property
    def base(self) -> str:
        return address(self.nodes[0]["http"])

    @property
    def v1(self) -> Any:
        return self.clients()[0].v1

    @property
    def journal(self) -> AcquirerJournal:
        return self.site.journal

    def read(self, path: str, node: int = 0) -> str:
        """An admin page; empty while the node does not listen."""
        try:
            return read_page(address(self.nodes[node]["admin"]) + path)[2]
        except OSError:
            return ""

    def start(self, until: str = "ready") -> "SiteCluster":
        for name in self.ports:
            self.start_node(name)
        newest = must("version")["cluster_versions"].split()[-1]

        def is_there() -> bool:
            for node in range(len(self.nodes)):
                assert self.read("/readyz", node).removeprefix("not ready\n").startswith(until)
                assert f"\nsunny_cluster_version {newest}\n" in self.read("/metrics", node)
            return True

        eventually(is_there, within=START_SECONDS)
        return self

    def pay(
        self, amount: int, card: str = "visa", key: str | None = None, **changes: Any
    ) -> stripe.PaymentIntent:
        sale = {"amount": amount, "currency": "usd", "payment_method": f"pm_card_{card}"}
        return self.v1.payment_intents.create(
            {**sale, "confirm": True, **changes}, {"idempotency_key": key} if key else {}
        )

    def payments(self) -> dict[int, stripe.PaymentIntent]:
        """By their amounts."""
        return {
            it.amount: it for it in self.v1.payment_intents.list({"limit": 100}).auto_paging_iter()
        }

    def back_up(self, *options: str) -> str:
        def attempt() -> subprocess.CompletedProcess[str]:
            done = run("backup", "create", *options, *self.asked, "-o", "json", timeout=3600)
            # A backup fails with its first shard, while the others still work on it.
            assert "another backup is being made" not in done.stderr
            return done

        done = eventually(attempt, within=60)
        assert done.returncode == 0, f"{done.stdout}\n{done.stderr}"
        return json.loads(done.stdout)["id"]

    def restore(self, *options: object) -> "SiteCluster":
        """Waits until the archive has the moment, and starts closed."""
        eventually(lambda: must("backup", "restore", *options, *self.files), within=10)
        return self.start(until="restored, and closed")

    @property
    def reconcile(self) -> list[object]:
        folder = self.site.folder
        return [
            "reconcile",
            *self.asked,
            "--journal",
            f"acquirer={folder}/acquirer.sqlite",
            "--bank",
            f"bank={folder}/bank.sqlite",
        ]

    def adopt(self) -> dict[str, Any]:
        report = must(*self.reconcile, "--adopt")
        self.await_all_ready()
        return report

    def assert_reconciled(self) -> None:
        must(*self.reconcile)


@contextmanager
def running_site(folder: Path) -> Iterator[Site]:
    site = Site(folder)
    try:
        yield site
    finally:
        for cluster in site.clusters:
            cluster.kill(*cluster.names)
        for process in site.processes:
            process.kill()
            process.wait()
