"""`sunny restore`, from the safe to an empty list. test_manual.py runs it over SSH."""

import json
import os
import pty
import shutil
import signal
import subprocess
from collections.abc import Callable, Iterator
from contextlib import suppress
from pathlib import Path
from typing import Any

import pytest
from playwright.sync_api import expect
from support.browser import running_browser, visitor
from support.demo import address, binary, read_page, run
from support.operator_console import running_console
from support.site import Site, SiteCluster, must, refused
from support.splits import client
from support.waiting import eventually

ANSWERS = ("--same-nodes", "--latest", "--original-is-off")


class Disaster:
    """An original with its safe. The copy gets the original's ports."""

    def __init__(self, site: Site):
        self.original = SiteCluster(site).start()
        self.safe, self.copy = site.folder / "the safe", site.folder / "anna's copy"
        self.safe.mkdir()
        for name in ("node.yaml", "vault.key"):
            shutil.copy(self.original.files[0].parent / name, self.safe)
        self.node = self.original.nodes[0]
        self.command = ["restore", "--safe", self.safe, "--into", self.copy]
        self.asked = ["--admin", self.node["admin"], "--operator", self.copy / "operator"]

    def shop(self, name: str) -> Any:
        """The client of a new merchant with a subscription."""
        made = eventually(lambda: must("merchants", "create", "--name", name, *self.original.asked))
        v1 = client(self.original, made["secret_key"])
        terms = {"currency": "usd", "unit_amount": 500, "recurring": {"interval": "month"}}
        price = v1.prices.create(terms | {"product_data": {"name": "News"}}).id
        payer = v1.customers.create({"source": "tok_visa"}).id
        v1.subscriptions.create({"customer": payer, "items": [{"price": price}]})
        return v1

    def tasks(self, kind: str = "") -> list[dict[str, str]]:
        done = run("restore", "status", *self.asked, "-o", "json")
        assert done.stdout, done.stderr
        found = json.loads(done.stdout)["tasks"]
        assert done.returncode == (1 if found else 0)
        return [it for it in found if kind in ("", it["kind"])]

    def doctor(self) -> dict[str, Any]:
        checks = json.loads(run("doctor", *self.asked, "-o", "json").stdout)["checks"]
        return {it["check"]: it for it in checks}["restore"]

    def interrupt_at(self, step: str) -> None:
        command = [binary(), *self.command, *ANSWERS]
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as process:
            reached = any(line.startswith(step) for line in process.stdout)
            process.kill()
        assert reached

    def kill_when(self, has_begun: Callable[[], object]) -> None:
        """Kills the command with its scripts. A step's files may last only milliseconds."""
        command = [binary(), *self.command, *ANSWERS]
        with subprocess.Popen(command, start_new_session=True) as process:
            while process.poll() is None:
                if has_begun():
                    os.killpg(process.pid, signal.SIGKILL)
                with suppress(subprocess.TimeoutExpired):
                    process.wait(0.001)
        assert process.returncode in (0, -signal.SIGKILL)


@pytest.fixture
def disaster(site: Site) -> Iterator[Disaster]:
    made = Disaster(site)
    yield made
    for file in made.copy.glob("*/node.pid"):
        with suppress(ProcessLookupError):
            os.kill(int(file.read_text()), signal.SIGKILL)


def typed(lines: list[str], *arguments: object) -> tuple[int, str]:
    """The exit code and the output of a command at a terminal."""
    keyboard, terminal = pty.openpty()
    with open(keyboard, "w") as keys, open(terminal) as stdin:
        print(*lines, "\x04", sep="\n", file=keys, flush=True)
        command = [binary(), *map(str, arguments)]
        done = subprocess.run(command, stdin=stdin, capture_output=True, text=True, check=False)
    return done.returncode, done.stdout + done.stderr


def test_it_goes_on_after_each_interruption_and_assumes_no_answer(disaster: Disaster) -> None:
    original, command = disaster.original, disaster.command
    v1, paid = original.v1, original.pay(1099).id
    assert "was not restored" in refused(0, "restore", "status", *original.asked)
    original.back_up()
    original.kill(*original.names)

    assert "add --same-nodes" in refused(64, *command)
    disaster.interrupt_at("1/4")
    assert "add --latest" in refused(64, *command, "--same-nodes")
    assert "the archive ends" in refused(1, *command, "--at", "2099-01-01 00:00")
    for step in ("2/4", "3/4", "4/4"):
        disaster.interrupt_at(step)
    assert "has begun with --latest" in refused(64, *command, "--backup", "other")
    assert "has begun with eu-1@" in refused(64, *command, "--node", "b@eu=127.0.0.1:1")
    # The interrupted runs have all had the word.
    assert "add --original-is-off" in refused(64, *command)
    assert [typed(lines, *command)[0] for lines in (["", "y"], ["no"])] == [64, 75]
    assert read_page(address(disaster.node["admin"]) + "/admin/links")[0] == 200
    assert disaster.tasks("closed") and disaster.doctor()["verdict"] == "failed"

    assert must(*command, "--original-is-off")["is_ready"]
    assert v1.payment_intents.retrieve(paid).status == "succeeded"
    assert "window acquirer" in refused(0, *command)


@pytest.mark.long
def test_it_goes_on_after_a_kill_within_each_step(disaster: Disaster) -> None:
    original, copy = disaster.original, disaster.copy
    v1, paid = original.v1, original.pay(1099).id
    original.back_up()
    original.kill(*original.names)
    draft, node = copy.with_suffix(".unfinished-restore"), copy / "eu-1"

    # On a busy machine the kill may come only after its step.
    for signs in (
        [draft / "eu-1", copy],
        [node / "data/restoring/state.sqlite", node / "data/state.sqlite"],
    ):
        disaster.kill_when(lambda signs=signs: any(it.exists() for it in signs))
    assert not (copy / "env").exists()
    disaster.kill_when((copy / "env").exists)
    # The opening's first write to the archive fences the original.
    archive = original.site.backups
    archived = list(os.walk(archive))
    disaster.kill_when(lambda: list(os.walk(archive)) != archived)

    assert must(*disaster.command, *ANSWERS)["is_ready"]
    assert v1.payment_intents.retrieve(paid).status == "succeeded"
    assert not draft.exists() and not disaster.tasks("closed")


def test_a_wrong_folder_is_left_alone(tmp_path: Path) -> None:
    command = ["restore", *ANSWERS, "--safe", tmp_path, "--into"]
    assert "has no node.yaml" in refused(64, *command, tmp_path / "copy")
    assert "nothing is overwritten" in refused(64, *command, tmp_path)
    assert not list(tmp_path.iterdir())


@pytest.mark.long
def test_two_merchants_with_subscriptions_end_with_an_empty_list(disaster: Disaster) -> None:
    original, asked = disaster.original, disaster.asked
    shops = {7000: disaster.shop("Paper"), 8000: disaster.shop("Gym")}
    original.back_up()
    with original.site.without_archive():
        for amount, v1 in shops.items():
            sale = {"amount": amount, "currency": "usd", "payment_method": "pm_card_visa"}
            v1.payment_intents.create(sale | {"confirm": True})
        original.kill(*original.names)
    code, said = typed(["same", "yesterday", "latest", "off"], *disaster.command)
    assert code == 0 and "both clusters move the same money" in said, said
    assert said.index("a hold of payouts") < said.index("4/4")

    waits = {it["merchant_name"]: it for it in disaster.tasks("renewals")}
    assert waits.keys() == {"Paper", "Gym"}
    assert waits["Gym"]["remedy"] in [it["remedy"] for it in disaster.doctor()["findings"]]
    must("restore", "resume-renewals", "--merchant", "Paper", "--note", "asked", *asked)
    with running_console(*asked) as console, running_browser() as browser, visitor(browser) as page:
        page.goto(console.invite())
        page.get_by_role("link", name="Breaks").click()
        expect(page.get_by_role("main")).to_contain_text("sunny backup close-window acquirer")
        page.get_by_role("button", name=f"Resume {waits['Gym']['id']}").click()
        page.get_by_role("dialog").get_by_role("button", name="Resume").click()
        eventually(lambda: not disaster.tasks("renewals"))

    must("clock", "advance", "2d", "--timeout", "0s", *asked)
    eventually(lambda: len(disaster.tasks("lost_sale")) == 2 and not disaster.tasks("window"))
    assign = ["restore", "assign", *asked]
    assert "--merchant" in refused(64, *assign)
    [sale] = [it["reference"] for it in disaster.tasks("lost_sale") if "70.00" in it["what"]]
    must(*assign, sale, "--merchant", "Paper")
    assert "no single open lost sale" in refused(1, *assign, sale, "--merchant", "Gym")
    assert typed(["Nobody", "Gym"], *assign)[0] == 0
    for amount, v1 in shops.items():
        assert sorted(it.amount for it in v1.payment_intents.list()) == [500, amount]

    def questions() -> list[dict[str, str]]:
        must("clock", "advance", "1h", "--timeout", "0s", *asked)
        assert not disaster.tasks("matching")
        return disaster.tasks()

    assert disaster.tasks("matching")
    left = eventually(questions)
    assert sorted(it["merchant_name"] for it in left) == ["Gym", "Paper"]
    for task in left:
        must(*task["remedy"].split("run sunny ")[1].split(), *asked)
    assert (disaster.tasks(), disaster.doctor()["verdict"]) == ([], "ok")
