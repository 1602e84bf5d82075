"""`sunny reconcile` at a host and a bank that give only files."""

import json
from typing import Any

import pytest
from support.demo import run
from support.restores import adopt_line, lost_after, opened
from support.site import Site, SiteCluster, must, refused
from support.waiting import eventually

pytestmark = pytest.mark.long


def compared(cluster: SiteCluster, code: int, *options: object) -> dict[str, Any]:
    done = run("reconcile", *cluster.asked, "--wait", 0, *options, "-o", "json")
    assert done.returncode == code, done.stdout + done.stderr
    return dict(json.loads(done.stdout))


def counts(report: dict[str, Any]) -> dict[str, tuple[int, int, int]]:
    return {
        it["name"]: (it["confirmed"], it["awaited"], it["holds"]) for it in report["file_sources"]
    }


def test_files_confirm_money_and_show_a_restores_window_and_double(site: Site) -> None:
    original = SiteCluster(site).start()
    original.pay(9000)
    original.pay(600, capture_method="manual")
    original.v1.refunds.create({"payment_intent": original.pay(700).id})
    report = eventually(lambda: compared(original, 0))
    assert counts(report)["acquirer"] == (0, 2, 1)
    [totals] = report["totals"]
    assert totals["ours"] == {"held": 600, "captured": 9700, "refunded": 700}
    assert totals["theirs"] == {"held": 0, "captured": 0, "refunded": 0}
    said = refused(0, "reconcile", *original.asked)
    assert "Not compared" in said and "2 await a file" in said

    must("clock", "advance", "4d", *original.asked)
    eventually(lambda: counts(compared(original, 0)) == {"acquirer": (2, 0, 1), "bank": (1, 0, 0)})
    # The bank's journal has transfers, whose files only the nodes have seen.
    report = compared(original, 0, "--bank", f"bank={site.folder}/bank.sqlite")
    assert report["totals"][0]["theirs"] == {"held": 0, "captured": 9700, "refunded": 700}

    copy = lost_after(original, lambda: original.pay(7000, key="order"))
    opened(copy)
    copy.await_all_ready()
    copy.pay(7000, key="order")
    report = compared(copy, 75)
    assert (report["status"], report["doubts"]) == ("in_flight", ["acquirer", "bank"])

    must("clock", "advance", "2d", *copy.asked)
    adopt_line(copy, 7000)
    [double] = eventually(lambda: compared(copy, 1)["breaks"])
    assert double["kind"] == "double"
    must("settlement", "refund", double["reference"], "--note", "one order", *copy.asked)
    assert counts(eventually(lambda: compared(copy, 0)))["acquirer"] == (3, 1, 1)
