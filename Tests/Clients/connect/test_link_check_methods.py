"""The check of a link with regional methods runs the same cases for every connector."""

from collections.abc import Iterator
from pathlib import Path

import pytest
from support.links import check
from support.processors import ProcessorDemo, running_demo

SHARED = ["sepa_debit", "ideal", "alipay", "wechat_pay", "upi"]
METHODS = {"paystack": ["mobile_money"], "stripe": ["pix", *SHARED], "adyen": SHARED}


@pytest.fixture(scope="module")
def own_demo(module_path: Path) -> Iterator[ProcessorDemo]:
    links = ",".join(f"{kind}:methods" for kind in METHODS)
    with running_demo(ProcessorDemo(module_path / "demo", links)) as demo:
        yield demo


@pytest.mark.parametrize("kind", METHODS)
def test_each_method_is_paid_and_refunded(own_demo: ProcessorDemo, kind: str) -> None:
    processor = own_demo.processor(kind)
    status, cases = check(own_demo, processor.id, "--wait", 20)
    # Adyen's first report may not be there yet.
    allowed = ["passed", "skipped"] if kind == "adyen" else ["passed"]
    assert cases.pop("reports")["result"] in allowed
    assert (status, [it for it in cases.values() if it["result"] != "passed"]) == (0, [])
    assert ("sale" in cases, "ideal_cancel" in cases) == (kind != "paystack",) * 2
    for method in METHODS[kind]:
        own = [
            it for it in processor.lines() if it.reference[:12] in cases[method]["references"][0]
        ]
        moved = [(it.kind, it.amount) for it in own if it.kind in ("credit", "refund")]
        assert moved == [("credit", 2000), ("refund", 1000), ("refund", 1000)], method
