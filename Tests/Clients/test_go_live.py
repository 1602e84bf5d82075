"""The commands of the page Go live and of its rehearsal, read from there and run."""

import json
import os
import re
from pathlib import Path

import pytest
from support.machines import ROOT, Network, commands, write_package

pytestmark = pytest.mark.long

PAGE = "operate/go-live.md"
REHEARSAL = "reference/cluster/rehearsal.md"

# The pages' "Before you begin".
PREPARATION = """
echo 10.0.0.10 pay.example.com > /etc/hosts
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=pay.example.com \\
    -addext subjectAltName=DNS:pay.example.com -keyout api.key -out api.crt
export CURL_CA_BUNDLE=$PWD/api.crt SSL_CERT_FILE=$PWD/api.crt
"""


def headings(page: str) -> list[str]:
    return re.findall(r"(?m)^## (.*)", (ROOT / "docs" / page).read_text())


def rehearsed() -> str:
    """Each step with the rehearsal's addition, and then the step of the payout again."""
    steps = {it.split(".")[0]: commands(PAGE, it) for it in headings(PAGE) if it[0].isdigit()}
    assert steps["1"].count("stripe=stripe ") == 1
    steps["1"] = steps["1"].replace("stripe=stripe ", "stripe=stripe@http://127.0.0.1:8583 ")
    # A reader is slower than the nodes, which notice the copy of the keyring within ten seconds.
    steps["10"] = "until sunny doctor >&2; do sleep 1; done\n" + steps["10"]
    for heading in headings(REHEARSAL):
        if heading.startswith("After step "):
            steps[heading.split()[-1]] += commands(REHEARSAL, heading)
    return "".join(steps.values()) + steps["9"]


def test_empty_machines_reach_a_paid_live_payout(tmp_path: Path) -> None:
    if os.geteuid() != 0:
        pytest.skip("needs root")
    write_package(tmp_path / "sunny.deb")
    network = Network(tmp_path)
    try:
        for name, number in {"eu-1": 1, "eu-2": 2, "eu-3": 3, "balancer": 10}.items():
            network.add(name, number)
        printed = network.run(PREPARATION + rehearsed())
        [invitation] = re.findall(r"https://pay\.example\.com/console\S+", printed)
        network.run(f"curl -fsS --cacert api.crt -o /dev/null '{invitation}'")
    finally:
        network.close()

    assert "Payouts in live mode are daily." in printed
    assert json.loads(printed.splitlines()[-1]) == {"amount": 937, "status": "paid"}
    blocks = re.findall(r"(?ms)^```(\w*)\n(.*?)^```", (ROOT / "docs" / PAGE).read_text())
    # The first block without a language is the reader's own file.
    _, *outputs = (text for language, text in blocks if not language)
    for line in "".join(outputs).splitlines():
        assert line == "…" or line in printed.splitlines()
    assert re.findall(r"(?m)^warning +(\S+)", printed) == ["vault", "link"]
    [order] = (tmp_path / "srv/sunny/bank/sent").iterdir()
    assert "po_" in order.name or "po_" in order.read_text()
