"""`sunny doctor`, and the options of `sunny cluster init` that live money needs."""

import json
import re
import shlex
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from support.demo import START_SECONDS, Demo, binary, run
from support.made_cluster import free_ports
from support.paths import ROOT
from support.processors import notify, running_processor
from support.site import THREE, SiteCluster, must, refused, running_site
from support.waiting import eventually

IBAN = "DE89370400440532013000"
NODE = ("--node", "eu-1@eu=127.0.0.1:7001")
ACCOUNT = {"name": "acct_live", "api_key": "sk_live_1", "notice_secret": "whsec_1", "live": True}


def examine(*options: object) -> dict[str, Any]:
    """The checks by their names."""
    done = run("doctor", *options, "-o", "json", timeout=300)
    report = json.loads(done.stdout)
    checks = {it["check"]: it for it in report["checks"]}
    assert report["ready"] == all(it["verdict"] in ("ok", "warning") for it in checks.values())
    assert done.returncode == (0 if report["ready"] else 1)
    return checks


def test_init_writes_banks_folders_and_card_numbers(tmp_path: Path) -> None:
    holder = 'Müller: "Pay" #1'
    must(
        *("cluster", "init", tmp_path / "shop", *NODE, "--card-numbers"),
        *("--live-acquirer", "stripe=stripe", "--acquirer", "host=127.0.0.1:8583"),
        *("--acquirer-folder", "host=/srv/a: b", "--live-bank", "bank=/srv/bank"),
        *("--bank", "trial=/srv/trial", "--bank-account", "de89 3704 0044 0532 0130 00"),
        *("--bank-holder", holder, "--bank-bic", "COBADEFFXXX"),
    )
    shown = must("config", "show", tmp_path / "shop/eu-1/node.yaml")
    host, processor = shown["links"]
    assert (host["folder"], processor["card_numbers"]) == ("/srv/a: b", True)
    assert [(it["name"], it["mode"], it["folder"], it["format"]) for it in shown["banks"]] == [
        ("trial", "test", "/srv/trial", "iso20022"),
        ("bank", "live", "/srv/bank", "iso20022"),
    ]
    assert shown["banks"][1]["account"]["iban"] == IBAN


@pytest.mark.parametrize(
    ("options", "message"),
    [
        ("--card-numbers", "needs a link to Stripe or Adyen"),
        ("--live-bank bank=files", "an absolute path"),
        ("--live-bank acquirer=/srv/bank", "is called acquirer already"),
        (f"--live-bank bank=/srv/bank --bank-account {IBAN}", "--bank-holder"),
        (f"--bank-account {IBAN} --bank-holder Shop", "needs --live-bank"),
        ("--bank bank=/srv/bank --bank-account DE00 --bank-holder Shop", "iban"),
        ("--acquirer s=stripe --acquirer-folder s=/srv/s", "need no folder"),
        ("--like node.yaml --bank bank=/srv/bank", "leave the others out"),
    ],
)
def test_init_refuses_what_cannot_work(tmp_path: Path, options: str, message: str) -> None:
    assert message in refused(64, "cluster", "init", tmp_path / "shop", *NODE, *options.split())
    assert not (tmp_path / "shop").exists()


def test_a_demo_is_not_ready_for_live_money(demo: Demo) -> None:
    checks = examine("--dir", demo.folder)
    assert {checks[it]["verdict"] for it in ("link", "bank", "backups")} == {"failed"}
    assert {checks[it]["verdict"] for it in ("credential", "key-copy")} == {"unknown"}
    assert checks["bank"]["findings"][0]["nodes"] == sorted(it["id"] for it in demo.nodes)

    merchant = must("merchants", "create", "--name", "Shop", "--dir", demo.folder)["merchant"]
    payouts = ["payouts", "--merchant", merchant["id"], "--dir", demo.folder, "--mode"]
    assert "has no bank" in refused(0, *payouts, "live")
    assert "are daily" in refused(0, *payouts, "test")


def test_nothing_passes_without_a_node() -> None:
    checks = examine("--admin", f"127.0.0.1:{free_ports(1)[0]}")
    assert checks.pop("nodes")["verdict"] == "failed"
    assert {it["verdict"] for it in checks.values()} == {"unknown"}


def test_the_troubleshooting_page_quotes_real_messages() -> None:
    page = (ROOT / "docs/operate/troubleshooting.md").read_text()
    sources = "".join(it.read_text() for it in (ROOT / "Sources").rglob("*.swift"))
    sources = re.sub(r'"\s+\+ "', "", sources)
    cells = re.findall(r"(?m)^\|([^|]*)", page)
    quoted = [text for cell in cells for text in re.findall("`([^`]*)`", cell)]
    # Its mode is filled in.
    quoted.remove("the cluster has no link in test mode")
    assert len(quoted) > 40
    assert [text for text in quoted if text not in sources] == []


@pytest.mark.long
def test_a_node_with_its_own_destination_or_without_an_answer_is_named(tmp_path: Path) -> None:
    with running_site(tmp_path) as site:
        cluster = SiteCluster(site, *THREE)
        first, second, stray = cluster.ports
        own = cluster.sections["backup"] | {"destination": str(tmp_path / "own")}
        cluster.configure(cluster.files[2], backup=own)
        cluster.start()

        def is_split() -> bool:
            checks = examine(*cluster.asked)
            split = [it for it in checks["backups"]["findings"] if "not shared" in it["text"]]
            assert [(it["verdict"], it["nodes"]) for it in split] == [("failed", [stray])]
            assert f"backup.destination is not shared with {first}, {second}" in split[0]["text"]
            assert "ok" not in [it["verdict"] for it in checks["backups"]["findings"]]
            [copy] = [it for it in checks["key-copy"]["findings"] if stray in it["nodes"]]
            assert copy["remedy"] == "mend backups first"
            assert "all nodes: running and ready" in run("doctor", *cluster.asked).stdout
            return True

        eventually(is_split, within=START_SECONDS)
        eventually(lambda: must("cluster", "drain", stray, *cluster.asked), within=START_SECONDS)

        def remedy_of_drain() -> str:
            worst = examine(*cluster.asked)["nodes"]["findings"][0]
            assert (worst["verdict"], worst["nodes"]) == ("warning", [stray])
            return worst["remedy"]

        undo = eventually(remedy_of_drain, within=START_SECONDS)
        assert undo.endswith(f"sunny cluster drain {stray} --undo")
        cluster.kill(stray)

        def is_named_once() -> bool:
            text = run("doctor", *cluster.asked, timeout=300).stdout
            assert f"{stray}: does not answer" in text
            assert f"{first}, {second}: running and ready" in text
            assert "not shared" not in text
            checks = examine(*cluster.asked)
            found = [(name, it) for name, check in checks.items() for it in check["findings"]]
            assert [name for name, it in found if stray in it["nodes"]] == ["nodes"]
            return True

        eventually(is_named_once, within=START_SECONDS)


class LiveNode:
    """A production node with a live link to the simulated Stripe."""

    def __init__(self, folder: Path, stripe_address: str):
        self.folder = folder
        peers, self.http, admin = free_ports(3)
        must(
            *("cluster", "init", folder / "shop", "--node", f"eu-1@eu=127.0.0.1:{peers}"),
            *("--http-port", self.http, "--admin-port", admin, "--production"),
            *("--live-acquirer", f"stripe=stripe@{stripe_address}"),
            *("--live-bank", f"bank={folder}/bank", "--backup", folder / "backups"),
        )
        places = ["--folder", folder / "shop/authority", "--into", folder / "anna"]
        must("cluster", "operator", "create", "anna", *places)
        self.file = folder / "shop/eu-1/node.yaml"
        self.asked = ["--config", self.file, "--operator", folder / "anna"]
        self.edit("\nbackup:", "\nbackup:\n  archive_interval: 400ms")
        must("vault", "init", "--config", self.file)
        self.process: subprocess.Popen[bytes] | None = None

    def edit(self, old: str, new: str) -> None:
        text = self.file.read_text()
        assert text.count(old) == 1
        self.file.write_text(text.replace(old, new))

    def stop(self) -> None:
        if self.process:
            self.process.kill()
            self.process.wait()

    def restart(self) -> None:
        self.stop()
        with (self.folder / "node.log").open("a") as log:
            self.process = subprocess.Popen([binary(), "node", "--config", self.file], stderr=log)
        eventually(lambda: must("cluster", "version", "--raise", *self.asked), within=START_SECONDS)

    def remedy(self, check: str, text: str, verdict: str = "failed") -> str:
        """Waits until the doctor reports this fault."""

        def find() -> str:
            worst = examine(*self.asked)[check]["findings"][0]
            assert (worst["verdict"], text in worst["text"]) == (verdict, True), worst
            return worst["remedy"]

        return eventually(find, within=START_SECONDS)

    def follow(self, remedy: str, **blanks: object) -> None:
        """Runs the command at the end of a remedy."""
        words = shlex.split(remedy[remedy.rindex("sunny ") :])[1:]
        must(*(blanks.get(it.replace(".", "_"), it) for it in words), *self.asked)

    def notify(self) -> None:
        event = {"id": "evt_1", "object": "event", "type": "customer.created", "livemode": True}
        body = json.dumps(event | {"data": {"object": {"id": "cus_1", "object": "customer"}}})
        notify({"http": f"127.0.0.1:{self.http}"}, body.encode(), "whsec_1", "stripe")


@pytest.fixture
def live(tmp_path: Path) -> Iterator[tuple[LiveNode, str]]:
    with running_processor("stripe", tmp_path / "stripe", [ACCOUNT]) as processor:
        node = LiveNode(tmp_path, processor.base)
        try:
            yield node, processor.base
        finally:
            node.stop()


@pytest.mark.long
def test_its_remedies_lead_from_a_faulty_file_to_ready(live: tuple[LiveNode, str]) -> None:
    node, stripe_address = live
    folder, wrong_address = node.folder, f"127.0.0.1:{free_ports(1)[0]}"
    node.edit("\nfees:", "\nfeez:")
    node.edit(stripe_address, f"http://{wrong_address}")
    node.edit("name: bank\n    mode: live", "name: bank\n    mode: test")

    assert node.remedy("configuration", "unknown key feez") == (
        "did you mean fees? (restart the node after a change of its file)"
    )
    node.edit("\nfeez:", "\nfees:")
    assert "journalctl" in node.remedy("nodes", "no node answers")
    node.restart()

    secrets = folder / "stripe.env"
    secrets.write_text("api_key=sk_live_wrong")
    node.follow(node.remedy("credential", "has no credential"), stripe_env=secrets)
    reach = node.remedy("link", "stripe in eu is down")
    assert "owner eu-1" in reach and wrong_address in reach
    assert "mode: live" in node.remedy("bank", "no bank in live mode")
    node.edit(f"http://{wrong_address}", stripe_address)
    node.edit("name: bank\n    mode: test", "name: bank\n    mode: live")
    node.restart()

    assert f"{folder}/bank" in node.remedy("bank", "No such file or directory")
    (folder / "bank").mkdir()
    secrets.write_text("api_key=sk_live_1")
    node.follow(node.remedy("credential", "fails the check credentials"), stripe_env=secrets)
    secrets.write_text("notice_secret=whsec_wrong")
    node.follow(node.remedy("notifications", "no notice secret"), stripe_env=secrets)
    assert "/notices/stripe" in node.remedy("notifications", "no webhook of stripe", "unknown")
    node.notify()
    secrets.write_text("notice_secret=whsec_1")
    node.follow(node.remedy("notifications", "refused as forged"), stripe_env=secrets)
    node.notify()

    merchant = must("merchants", "create", "--name", "Shop", *node.asked)["merchant"]["id"]
    node.follow(node.remedy("payout-account", "no merchant has"), **{"acct_…": merchant})
    node.follow(node.remedy("payout-account", f"{merchant} has no bank account"), IBAN=IBAN)
    assert "sunny backup keyring FOLDER" in node.remedy("key-copy", "no copy")
    must("backup", "keyring", folder / "safe", "--config", node.file)
    eventually(lambda: must("backup", "create", *node.asked), within=START_SECONDS)
    eventually(lambda: must("doctor", *node.asked), within=START_SECONDS)

    # Without an operator the key cannot be tried, so the cluster is not called ready.
    assert examine("--config", node.file)["credential"]["verdict"] == "unknown"
