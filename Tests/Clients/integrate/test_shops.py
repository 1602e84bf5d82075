"""Runs the cases of `shops` where only the loopback exists, so that no client can reach Stripe."""

import os
import subprocess
import sys

import pytest
from support.paths import CLIENTS

CASES = {name: ["shops/cases.py", "-k", name] for name in ("tryton", "djstripe", "month")}
CASES["customers"] = ["shops/customers.py"]
CASES["moving"] = ["shops/moving.py"]
CASES["saved_cards"] = ["shops/saved_cards.py"]
CASES["subscriptions"] = ["shops/subscriptions.py"]


@pytest.mark.parametrize(
    "case", [it if it == "djstripe" else pytest.param(it, marks=pytest.mark.long) for it in CASES]
)
def test_shops(case, tmp_path):
    as_root = ["--map-root-user"] if os.geteuid() else []
    isolated = ["unshare", *as_root, "--net", "sh", "-c"]
    script = 'PATH="$PATH:/usr/sbin:/sbin" ip link set lo up && exec "$@"'
    pytest_line = [sys.executable, "-m", "pytest", "-q", "--tb=short", *CASES[case]]
    done = subprocess.run(
        [*isolated, script, "sh", *pytest_line, "--basetemp", tmp_path / "inner"],
        cwd=CLIENTS,
        capture_output=True,
        text=True,
        timeout=2400,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr
