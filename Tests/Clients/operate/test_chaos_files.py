"""Scenarios in virtual time with an operator's node files and routing policy."""

import os
import re
from pathlib import Path

import pytest
from support.chaos import VIRTUAL_SECONDS_MAX, broken, play
from support.demo import run

POLICY = "\nrouting: {{strategy: ordered, rules: [{{name: all, links: [{}]}}]}}\n"
DIALECT = "    mac_key: first\n    dialect: iso1993\n    insecure_plaintext: true\n"
NODES = "nodes: [shop/eu-1/node.yaml, shop/us-1/node.yaml]"


@pytest.fixture(scope="module")
def folder(module_path: Path) -> Path:
    """Files for production with two live hosts, of which they prefer the second."""
    places = ["eu-1@eu/a", "eu-2@eu/b", "us-1@us/a"]
    done = run(
        *("cluster", "init", module_path / "shop", "--production"),
        *(f"--node={place}=127.0.0.1:{7001 + number}" for number, place in enumerate(places)),
        *("--live-acquirer=first=127.0.0.1:1", "--live-acquirer=second=127.0.0.1:2"),
        "--acquirer=sandbox=127.0.0.1:3",
    )
    assert done.returncode == 0, done.stderr
    for file in module_path.glob("shop/*/node.yaml"):
        text = file.read_text().replace("name: first\n", "name: first\n" + DIALECT)
        text = text.replace("\ncluster:\n", "\ncluster:\n  placements: [{shards: 2, home: us}]\n")
        text = re.sub(r"(?m)^  shards: .*\n", "", text)
        file.write_text(text + POLICY.format("second, first, sandbox"))
    return module_path


def scenario(folder: Path, files: str, rest: str = "") -> Path:
    path = folder / "mine.yml"
    path.write_text(
        f"about: a\nexpect: b\ncluster: {{files: {{{files}}}}}\n"
        f"load: {{rate: 1/s, duration: 20s, webhooks: false}}\n{rest}\n"
    )
    return path


@pytest.mark.long
def test_the_files_give_nodes_placements_links_and_routes(folder: Path) -> None:
    steps = "recovery: 1min\nsteps: [{fault: acquirer-declining, link: first, at: 1ms, for: 19s}]"
    [verdict] = play(scenario(folder, NODES, steps))
    assert (broken(verdict), verdict["availability"]) == (["step 1 had no effect"], 100)
    assert verdict["leaders"][-1]["node"] == "node3"

    (folder / "next.yaml").write_text(POLICY.format("first"))
    path = scenario(folder, NODES + ", routing: next.yaml", steps)
    [verdict] = play(path)
    assert broken(verdict) == []
    assert verdict["availability"] < 70
    told = run("chaos", "explain", path).stdout
    for words in ("node3 is us-1", "Only the live links", "A simulated Adyen plays second"):
        assert words in told


@pytest.mark.parametrize("value", ["true", "false", None])
def test_a_link_keeps_its_external_settlement(folder: Path, value: str | None) -> None:
    setting = f" external_settlement: {value}," if value else ""
    link = f"  - {{name: amex, kind: adyen, mode: live,{setting}\n"
    link += "     address: 'https://127.0.0.1:4'}\n"
    text = (folder / "shop/eu-1/node.yaml").read_text()
    (folder / "shop/eu-1/amex.yaml").write_text(text.replace("\nlinks:\n", "\nlinks:\n" + link))
    told = run("chaos", "explain", scenario(folder, "nodes: [shop/eu-1/amex.yaml]"))
    assert told.returncode == 0, told.stderr
    assert ("amex awaits its accounting reports" in told.stdout) == (value != "false")


@pytest.mark.long
@pytest.mark.virtual
def test_a_failure_shrinks_and_keeps_its_files(folder: Path, tmp_path: Path) -> None:
    path, small = folder / "flawed.yaml", tmp_path / "small.yaml"
    # The clients repeat the requests that the kill cuts off, wrongly with new keys.
    path.write_text(
        f"about: a\nexpect: b\ncluster: {{files: {{{NODES}}}}}\n"
        "load: {rate: 0/s, duration: 5s, webhooks: false,\n"
        "  workloads: [{kind: contention, size: 2, flaw: fresh-keys}]}\n"
        "steps: [{fault: acquirer-slow, link: second, by: 3s, at: 0s, for: 4s},\n"
        "  {fault: kill, target: every node, at: 2s, for: 1s}, {fault: backup, at: 4s}]\n"
    )
    words = [os.path.relpath(path), "--into", small]
    done = run("chaos", "shrink", *words, timeout=VIRTUAL_SECONDS_MAX)
    assert done.returncode == 0, done.stderr
    assert "fault: backup" not in small.read_text()
    assert "node3 is us-1" in run("chaos", "explain", small, timeout=VIRTUAL_SECONDS_MAX).stdout
    assert broken(*play(small))


@pytest.mark.parametrize(
    ("files", "words"),
    [
        ("nodes: [nowhere.yaml]", "mine.yml:3: cluster.files"),
        ("nodes: [wrong.yaml]", "wrong.yaml:2"),
        ("nodes: [shop/eu-1/node.yaml, shop/eu-1/node.yaml]", "named twice"),
        (NODES + ", routing: wrong.yaml", "wrong.yaml:2"),
    ],
)
def test_a_wrong_file_is_named_before_the_run(folder: Path, files: str, words: str) -> None:
    (folder / "wrong.yaml").write_text(POLICY.format("third"))
    done = run("chaos", "run", scenario(folder, files))
    assert (done.returncode > 1, done.stdout) == (True, "")
    assert words in done.stderr
