"""Money and debts of 0.4.0 under the controls and in the books of version 26: `make upgrade`."""

import os
from pathlib import Path

import pytest
from support.demo import Demo, run
from support.money import Merchant, advance, operate
from support.waiting import eventually

pytestmark = pytest.mark.long

RELEASED = os.environ.get("SUNNY_RELEASED")


@pytest.mark.skipif(RELEASED is None, reason="make upgrade RELEASE=0.4.0 builds the release")
def test_controls_reach_the_releases_money(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def control(verb: str, name: str, shop: Merchant, *terms: str) -> list[str]:
        return ["controls", verb, name, "--merchant", shop.id, "--reason", "a review", *terms]

    def paid(shop: Merchant, currency: str = "usd") -> int:
        return sum(it.amount for it in shop.payouts(status="paid") if it.currency == currency)

    monkeypatch.setenv("SUNNY_BIN", str(RELEASED))
    demo = Demo(tmp_path / "demo", nodes=3)
    try:
        demo.start()
        eventually(lambda: demo.metric("sunny_cluster_version") == 25)
        held = Merchant(demo, "manual")
        debtor, reserved, plain = (Merchant(demo) for _ in range(3))
        sale = debtor.pay(50_030)
        held.pay(9030)
        advance(demo, 4)
        eventually(lambda: paid(debtor) == 50_000)
        debtor.v1.refunds.create({"payment_intent": sale.id})
        debtor.pay(10_030, currency="eur")
        for shop in (reserved, plain):
            shop.pay(7030)
        held.v1.payouts.create({"amount": 9000, "currency": "usd"})

        monkeypatch.undo()
        first, *others = demo.nodes
        demo.restart(first)
        # An older leader would ignore it.
        early = run(*control("set", "hold", held), "--dir", demo.folder)
        assert early.returncode != 0
        assert "runs an older release" in early.stderr
        for node in others:
            demo.restart(node)
        eventually(lambda: demo.metric("sunny_cluster_version") == 26, within=60)
        operate(demo, *control("set", "hold", held))
        operate(demo, *control("set", "fixed-reserve", reserved, "--amount", "usd:3000"))
        operate(demo, "controls", "set", "hold", "--defaults", "--reason", "new merchants")
        advance(demo, 4)
        eventually(lambda: (paid(plain), paid(reserved)) == (7000, 4000))
        assert [it.status for it in held.payouts()] == ["pending"]
        assert debtor.balance("eur") == (0, 10_000)
        [debt] = operate(demo, "debts", "list")["debts"]
        assert (debt["merchant"], debt["amount"]) == (debtor.id, 50_030)

        operate(demo, *control("lift", "hold", held))
        operate(demo, *control("lift", "fixed-reserve", reserved))
        debtor.pay(50_060)
        advance(demo, 4)
        eventually(lambda: (paid(held), paid(reserved)) == (9000, 7000))
        eventually(lambda: paid(debtor, "eur") == 10_000)
        demo.assert_reconciled()
    finally:
        demo.stop()
