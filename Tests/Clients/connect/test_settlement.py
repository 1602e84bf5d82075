"""Settlement files as they really arrive, and the sales that they decide."""

import os
import sqlite3
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from support.demo import Demo, run
from support.money import Merchant, advance, breaks, file_of, operate
from support.settlement import Clerk
from support.waiting import eventually


@pytest.fixture
def demo(tmp_path):
    """Its books are made to differ from the acquirer's."""
    demo = Demo(tmp_path / "demo", acquirers=2).start()
    yield demo
    demo.stop()


@pytest.mark.long
def test_a_file_is_read_once_it_is_whole(demo):
    shop = Merchant(demo, "manual")
    sales = [shop.pay(1030) for _ in range(3)]
    fourth = shop.pay(1030, currency="eur")
    clerk = Clerk(demo)
    text = clerk.text(clerk.line(sales[0]))
    for wrong, words in [
        (text[:-20], "truncated"),
        (text + text, "doubled"),
        (file_of(demo, 1).read_text(), "copy of file 1"),
        (text.replace("acquirer-1", "acquirer-2"), "another source"),
        (text.replace(text.split(",")[4], "2999-01-01"), "in the future"),
        (text.replace("1030,usd", "10.30,usd"), "line 2: the amount"),
        (text.replace("1030,usd", "1031,usd"), "trailer does not match"),
    ]:
        clerk.put(wrong)
        eventually(lambda words=words: any(words in it["detail"] for it in breaks(demo)))
        assert shop.balance() == (3000, 0)
    eventually(lambda: demo.metric("sunny_settlement_files_refused"))
    assert clerk.deliver("\ufeff" + text.replace("\n", ",,\r\n"))["file"]["applied"] == 1

    lost = clerk.text(clerk.line(sales[1]), days=-1)
    clerk.put(clerk.text(clerk.line(sales[2])))
    assert "missing" in eventually(lambda: breaks(demo))[0]["detail"]
    clerk.deliver(lost, clerk.count - 1)
    assert (shop.balance(), breaks(demo)) == ((0, 3000), [])

    # As a spreadsheet saves a line that has DE 11 and DE 49 as on the wire.
    _, reference, item, *_ = clerk.line(fourth).split(",")
    terminal, stan = item.split("-")
    text = clerk.text(f"sale,{reference.lstrip('0')},{terminal}-{int(stan):06},1030,978")
    path = file_of(demo, clerk.count).with_suffix(".CSV")
    path.write_text(text.replace(",", "\t"), encoding="utf-16")
    eventually(lambda: shop.balance("eur") == (0, 1000))


@pytest.mark.long
def test_a_large_file_goes_on_at_its_line_after_a_crash(new_demo):
    demo, count = new_demo, 5000
    sale = {"amount": 1000, "currency": "usd", "payment_method": "pm_card_visa", "confirm": "true"}
    with ThreadPoolExecutor(8) as pool:
        answers = pool.map(lambda _: demo.post("/v1/payment_intents", sale), range(count))
        assert {answer.status for answer in answers} == {200}

    def total(field):
        files = operate(demo, "settlement", "list")["files"]
        return sum(it[field] for it in files if it["source"] == "acquirer-1")

    operate(demo, "clock", "advance", "1d", "--wait", 0)
    eventually(lambda: total("applied"))
    demo.kill_node()
    demo.restart_node()
    advance(demo, 0)
    assert (total("applied"), breaks(demo)) == (count, [])


@pytest.mark.long
def test_the_largest_values_of_a_line_are_taken_or_become_breaks(demo):
    shop = Merchant(demo, "manual")
    sale = shop.pay(1030)
    clerk = Clerk(demo)
    reference = clerk.line(sale).split(",")[1]
    lines = [
        f"{kind},{reference},{'C' * length},{amount},usd,{'é' * 400},9999-12-31"
        for kind in ("sale", "refund", "inquiry", "dispute", "chargeback", "fraud_warning")
        for length, amount in [(64, 1), (1, 2**60 - 1), (2, 99_999_999)]
    ]
    assert clerk.deliver(clerk.text(*lines))["file"]["applied"]
    demo.kill_node()
    demo.restart_node()
    assert shop.v1.disputes.list().data
    assert sum(it.net for it in shop.transactions()) == sum(shop.balance())


@pytest.mark.long
def test_wrong_lines_become_breaks_and_move_nothing(demo):
    shop = Merchant(demo, "manual")
    good, wrong = shop.pay(1030), shop.pay(2030)
    clerk = Clerk(demo)
    eventually(lambda: demo.metric("sunny_link_up", link="acquirer-1") == 0)
    foreign = shop.pay(4030)
    lines = {
        "duplicate": clerk.line(good),
        "amount": clerk.line(wrong, amount=2031),
        "currency": clerk.line(wrong, currency="eur"),
        "other_acquirer": clerk.line(foreign),
        "missing_with_us": "sale,ZZZ000000001,T-1,5,usd",
    }
    found = clerk.deliver(clerk.text(clerk.line(good), *lines.values()))["breaks"]
    assert [it["kind"] for it in sorted(found, key=lambda it: it["id"])] == list(lines)
    assert {it["owner"] for it in found} == {"acquirer-1", "operator"}
    assert shop.balance() == (6000, 1000)
    eventually(lambda: demo.metric("sunny_settlement_breaks") == 5)
    assert demo.reconcile("--wait", 0).returncode == 1
    for it in found:
        operate(demo, "settlement", "resolve", it["id"], "--note", "asked for a new line")

    done = run("clock", "advance", "2d", "--wait", 1, "--dir", demo.folder)
    assert (done.returncode, "acquirer-1" in done.stderr) == (75, True)
    clerk.deliver(clerk.text(days=1, cut_over=int(time.time()) + 1))
    (missing,) = eventually(lambda: breaks(demo))
    assert (missing["kind"], missing["subject"]) == ("missing_with_them", wrong.id)
    clerk.deliver(clerk.text(clerk.line(wrong), days=2))
    assert breaks(demo) == []
    ages = {it["kind"]: it["age_seconds"] // 86_400 for it in breaks(demo, "--all")}
    assert (ages["late"], ages["amount"]) == (0, 2)
    eventually(lambda: shop.balance() == (0, 7000))


def begin_unknown_sale(demo, shop, pool, moment):
    demo.control("refuse reversal 96")
    demo.control(f"disconnect {moment} authorization count 1")
    answer = pool.submit(shop.pay, 1030)
    eventually(lambda: '"reversing"' in demo.page("/admin/payments")[2])
    return answer


def test_an_unknown_sale_that_the_file_has_succeeds(new_demo):
    shop = Merchant(new_demo, "manual")
    with ThreadPoolExecutor() as pool:
        answer = begin_unknown_sale(new_demo, shop, pool, "after")
        advance(new_demo, 1)
        assert answer.result().status == "succeeded"
    assert shop.balance() == (0, 1000)
    assert shop.events("payment_intent.*")[-1] == "payment_intent.succeeded"


@pytest.mark.long
def test_an_unknown_sale_that_the_file_lacks_fails(demo):
    shop = Merchant(demo)
    with ThreadPoolExecutor() as pool:
        answer = begin_unknown_sale(demo, shop, pool, "before")
        clerk = Clerk(demo)
        # The request may still be on its way at this cut-over, and not at the next.
        clerk.deliver(clerk.text(cut_over=int(time.time())))
        advance(demo, 0)
        assert shop.v1.payment_intents.list().data[0].status == "processing"
        clerk.deliver(clerk.text(days=1, cut_over=int(time.time()) + 86_400))
        assert answer.exception().code == "processing_error"


@pytest.mark.long
def test_reconcile_finds_a_bank_that_differs(demo, tmp_path):
    Merchant(demo).pay(5030)
    advance(demo, 2)
    (flow,) = operate(demo, "reconcile")["flows"]
    assert flow["settled_in_ledger"] == flow["received_by_bank"] == 5030
    assert flow["paid_out_in_ledger"] == flow["paid_out_by_bank"] == 5000

    with sqlite3.connect(demo.description["bank"]["journal"]) as journal:
        journal.execute("UPDATE lines SET text = replace(text, ',50', ',40')")
    metrics = tmp_path / "sunny.prom"
    done = demo.reconcile("--wait", 0, "--metrics-file", metrics)
    assert done.returncode == 1
    assert "the bank received 4030" in done.stdout and "4000 with them" in done.stdout
    assert "\nsunny_reconcile_breaks 2\n" in metrics.read_text()
    assert "\nsunny_reconcile_unexplained 0\n" in metrics.read_text()

    os.remove(file_of(demo, 2))
    demo.control("resend 2")
    eventually(file_of(demo, 2).exists)
