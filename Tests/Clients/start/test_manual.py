"""The commands of the manual's pages, read from there and run."""

import json
import os
import re
import shutil
from collections.abc import Iterator
from pathlib import Path

import pytest
from support.machines import PREPARATION, Network, commands, write_package
from support.paths import ROOT
from support.waiting import eventually

pytestmark = pytest.mark.long

NODES = {"eu-1": 1, "eu-2": 2, "eu-3": 3}

# Additions to the pages' commands. A restore waits for three rounds of the archive, and adoption
# for one and a half of the links' echo: by default half a minute each. The host gets the folder
# that the setup leaves for later.
ARCHIVE_SECONDS = 0.4
HOST_FOLDER = "/srv/sunny/acquirer"
# The host's files can be read by their group.
SHARE = f"ssh eu-1 install -d -m 2770 -g sunny {HOST_FOLDER}{{,/in,/out}}\n"
SETTINGS = f"""
sed -i -e '/^backup:/a \\  archive_interval: {ARCHIVE_SECONDS * 1000:.0f}ms' \\
    -e '/^    mode: live/a \\    folder: {HOST_FOLDER}' \\
    -e '/^    mode: live/a \\    echo_interval: 500ms' shop/*/node.yaml
"""


@pytest.fixture
def network(tmp_path: Path) -> Iterator[Network]:
    if os.geteuid() != 0:
        pytest.skip("needs root")
    network = Network(tmp_path)
    try:
        for name, number in (NODES | {"balancer": 10}).items():
            network.add(name, number)
        yield network
    finally:
        network.close()


def test_three_machines_take_a_live_payment_and_are_restored_from_the_safe(
    network: Network, tmp_path: Path
) -> None:
    before, after = tmp_path / "before", tmp_path / "after"
    before.mkdir()
    write_package(before / "sunny.deb")
    setup = commands("operate/production.md") + commands("operate/restore.md", "Fill the safe")
    setup = setup.replace("for node in", SETTINGS + "for node in", 1)
    setup = setup.replace("sunny acquirer ", f"{SHARE}sunny acquirer --folder {HOST_FOLDER} ", 1)
    printed = network.run(PREPARATION + setup, before)
    [key] = re.findall(r"(?m)^sk_live_\w+$", printed)
    [payment] = [json.loads(line) for line in printed.splitlines() if line.startswith("{")]
    assert (payment["status"], payment["livemode"]) == ("succeeded", True)

    # As the service's user, whose keys open the backup.
    evidence = "sunny compliance evidence --config /etc/sunny/node.yaml || true"
    table = network.run(f"ssh eu-1 runuser -u sunny -- {evidence}", before)
    found = dict(line.split()[:2] for line in table.splitlines() if line)
    assert found["restorable"] == "passed", table
    assert {found[it] for it in ("signed-changes", "monitoring-tls", "link-tls")} == {"failed"}

    # The archive is away for the original's last payment, so only the host knows that.
    backups = tmp_path / "srv/sunny/backups"
    away = backups.rename(tmp_path / "srv/away")
    pay = commands("operate/production.md", "7. Pay").replace("amount=1099", "amount=2099")
    lost = network.run(f"export CURL_CA_BUNDLE=api.crt; key={key}\n{pay}", before)
    assert json.loads(lost)["status"] == "succeeded"
    for name, number in NODES.items():
        network.destroy(name)
        network.add(name, number)
    shutil.rmtree(backups, ignore_errors=True)
    away.rename(backups)
    after.mkdir()
    safe = (before / "safe").rename(after / "safe")
    for number in (4, 5):
        (safe / f"share-{number}.txt").unlink()
    listed = re.findall(r"(?m)^\|([^|]*)", (ROOT / "docs/operate/restore.md").read_text())
    for file in safe.iterdir():
        assert file.name.startswith("share-") or f"`{file.name}`" in "".join(listed)

    def follow(step: str, *answers: str) -> str:
        """Types the answers into the last command of a step."""
        *first, last = commands("operate/restore.md", step).splitlines()
        typed = "".join(f"{it}\n" for it in answers)
        last = f"printf '{typed}' | script -qec '{last}' /dev/null" if answers else last
        return network.run("\n".join(["[ ! -e copy/env ] || . copy/env", *first, last]), after)

    def stopped_by(folder: str) -> str:
        """The output of a restore while this folder is in the second node's way."""
        attempt = "! sunny restore --same-nodes --latest 2>&1"
        return network.run(
            f"ssh eu-2 mkdir -p {folder}/x; {attempt}; ssh eu-2 rm -r {folder}", after
        )

    assert "/var/lib/sunny is not empty" in stopped_by("/var/lib/sunny")
    network.run("ssh eu-1 test ! -e /etc/sunny")
    assert "eu-2: cannot install the package" in stopped_by("/run/postinst")
    printed = stopped_by("/run/sunny.pid")
    assert "eu-2: cannot start" in printed and "installing eu-1" not in printed
    assert "The cluster is open" in follow("1. Restore", "off")
    assert "share" not in network.run("ssh eu-1 ls /dev/shm /etc/sunny")
    status = commands("operate/restore.md", "2. See what is open").rstrip()
    assert "window acquirer" in network.run(f"{status} || [ $? = 1 ]", after)
    explained = network.run(". copy/env; sunny payments explain --amount 1099", after)
    assert f"{payment['id']}  1099 eur  succeeded" in explained
    assert "no such renewals wait" in follow("3. Resume subscriptions")

    def received() -> list[int]:
        url = "https://pay.example.com/v1/payment_intents"
        listed = network.run(f"curl -fsS --cacert safe/https.crt -u {key}: {url}", after)
        return sorted(it["amount_received"] for it in json.loads(listed)["data"])

    assert eventually(received) == [1099]

    # The host's day ends. The second day is for an opening just before midnight.
    (tmp_path / HOST_FOLDER[1:] / "clock").write_text(f"{2 * 86_400_000}\n")
    eventually(lambda: network.run(f"{status} || true", after).startswith("lost_sale"), within=120)
    printed = follow("4. Give lost sales to their merchants", "Corner Shop")
    assert "Nothing is open" in eventually(lambda: follow("2. See what is open"))
    printed += follow("5. Check the copy")
    assert "a sale of €20.99" in printed and "it is now pi_" in printed
    assert "No break" in printed and "with an operator's booking" in printed
    assert received() == [1099, 2099]

    # The doctor's commands: a start leaves a running node alone, and a restart replaces it.
    pid = "cat /run/sunny.pid"
    service = f"{pid}; systemctl start sunny; {pid}; systemctl restart sunny; {pid}"
    running, started, restarted = network.run(f"ssh eu-3 'set -e; {service}'", after).split()
    assert running == started != restarted


SANDBOX = """
echo api_key=sk_test_sandbox > stripe.env
echo '[{"name": "acct_sandbox", "api_key": "sk_test_sandbox", "notice_secret": "whsec_sandbox",
    "card_numbers": false}]' > accounts.json
sunny acquirer --kind stripe --journal stripe.sqlite --accounts accounts.json \\
    --ports-file ports.json > stripe.log 2>&1 &
until [ -e ports.json ]; do sleep 0.1; done
"""


def test_a_sandbox_key_leads_to_a_first_payment(tmp_path: Path) -> None:
    if os.geteuid() != 0:
        pytest.skip("needs root")
    page = commands(
        "connect/stripe.md",
        "1. Start a node with a link to Stripe",
        "2. Store the Stripe key",
        "3. Check the link",
        "4. Take a payment",
    )
    assert page.count("stripe=stripe ") == 1
    page = page.replace("stripe=stripe ", "stripe=stripe@http://127.0.0.1:8583 ")
    network = Network(tmp_path)
    try:
        printed = network.run(SANDBOX + page)
    finally:
        network.close()
    assert json.loads(printed.splitlines()[-1])["status"] == "succeeded"
