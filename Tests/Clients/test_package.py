"""The Debian package on a bare Debian 12, where neither Swift nor a checkout is."""

import json
import os
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
import stripe
from support import cards
from support.demo import binary
from support.made_cluster import free_ports

ROOT = Path(__file__).resolve().parents[2]
MIRROR = os.environ.get("DEBIAN_MIRROR", "http://deb.debian.org/debian")


class Machine:
    """A Debian in a folder, with this machine's network."""

    def __init__(self, root: Path):
        self.root = root

    def run(self, *command: str) -> str:
        done = subprocess.run(
            ["chroot", str(self.root), *command], capture_output=True, text=True, check=False
        )
        assert done.returncode == 0, f"{command}: {done.stdout}{done.stderr}"
        return done.stdout


@pytest.fixture(scope="module")
def machine(module_path: Path) -> Iterator[Machine]:
    if os.geteuid() != 0 or not shutil.which("debootstrap"):
        pytest.skip("needs root and debootstrap")
    root = module_path / "debian"
    subprocess.run(
        ["debootstrap", "--variant=minbase", "--include=ca-certificates", "bookworm", root, MIRROR],
        check=True,
        capture_output=True,
    )
    # Fast instead of small.
    package = [ROOT / "Packaging" / "deb", binary(), root / "packages", "gzip"]
    subprocess.run(package, check=True, capture_output=True)
    machine = Machine(root)
    # A program looks itself up in /proc when it starts another of its kind.
    subprocess.run(["mount", "-t", "proc", "proc", root / "proc"], check=True)
    try:
        files = sorted(path.name for path in (root / "packages").iterdir())
        machine.run("apt-get", "install", "-y", "-qq", *[f"/packages/{name}" for name in files])
        yield machine
    finally:
        subprocess.run(["umount", root / "proc"], check=True)


def test_a_payment_is_taken_where_no_swift_is(machine: Machine) -> None:
    assert not shutil.which("swift", path=str(machine.root / "usr/bin"))
    machine.run("sunny", "demo", "--nodes", "1", "--acquirers", "1", "--dir", "/shop", "--detach")
    try:
        demo = json.loads((machine.root / "shop/demo.json").read_text())
        client = stripe.StripeClient(
            demo["api_key"], base_addresses={"api": demo["nodes"][0]["http"]}
        )
        payment = client.v1.payment_intents.create(
            {"amount": 1099, "currency": "usd", "payment_method": "pm_card_visa", "confirm": True}
        )
        assert payment.status == "succeeded"
    finally:
        machine.run("sunny", "demo", "stop", "--dir", "/shop")


def test_the_service_has_a_user_of_its_own(machine: Machine) -> None:
    assert machine.run("stat", "-c", "%U %a", "/var/lib/sunny", "/etc/sunny").split("\n") == [
        "sunny 700",
        "sunny 700",
        "",
    ]
    unit = (machine.root / "lib/systemd/system/sunny.service").read_text()
    assert "User=sunny" in unit
    example = (machine.root / "usr/share/doc/sunny/examples/single.yaml").read_text()
    (machine.root / "etc/sunny/node.yaml").write_text(
        example.replace("../data/", "/var/lib/sunny/")
    )
    machine.run("chown", "sunny", "/etc/sunny/node.yaml")
    as_sunny = ["setpriv", "--reuid=sunny", "--regid=sunny", "--clear-groups"]
    machine.run(*as_sunny, "sunny", "config", "check", "/etc/sunny/node.yaml")


def test_production_starts_as_the_service_user(machine: Machine) -> None:
    peers, http, admin, acquirer = free_ports(4)
    sunny = ["setpriv", "--reuid=sunny", "--regid=sunny", "--clear-groups", "sunny"]
    made = machine.run(
        *(*sunny, "cluster", "init", "/var/lib/sunny/shop", "--production", "--output", "json"),
        *(f"--node=eu-1@eu=127.0.0.1:{peers}", f"--http-port={http}", f"--admin-port={admin}"),
        f"--acquirer=absent=127.0.0.1:{acquirer}",
    )
    file = ["--config", "/var/lib/sunny/shop/eu-1/node.yaml"]
    machine.run(*sunny, "vault", "init", *file)
    client = stripe.StripeClient(
        json.loads(made)["secret_key"],
        base_addresses={"api": f"http://127.0.0.1:{http}"},
        max_network_retries=6,
    )
    with subprocess.Popen(["chroot", machine.root, *sunny, "node", *file]) as node:
        try:
            method = client.v1.payment_methods.create({"type": "card", "card": cards.card()})
            assert method.card.last4 == "4242"
            assert "pkcs11, available" in machine.run(*sunny, "vault", "status", *file)
        finally:
            node.terminate()


def test_manual_and_completions_are_there(machine: Machine) -> None:
    share = machine.root / "usr/share"
    assert (share / "man/man1/sunny-cluster.1.gz").exists()
    completions = (share / "bash-completion/completions/sunny").read_text()
    assert "--config" in completions and "sunny" in completions
