"""Pix through a bank's own API: codes, refunds, money that does not fit, and the books."""

import binascii
import json
import os
import subprocess
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest
from support import wire
from support.demo import binary
from support.links import check, files_with, give, listed
from support.money import Merchant, advance, breaks, operate
from support.paths import ROOT
from support.pix import FEE, Code, close_the_day
from support.pix_spec import PixSpecification
from support.processor_tls import behind_tls
from support.processors import Exchange, Processor, ProcessorDemo, running_demo
from support.waiting import eventually

LINK = "acquirer-1"


def messages(bank: Processor) -> list[Exchange]:
    """Those of the Pix API."""
    return [it for it in bank.traffic() if not it.target.startswith(("/payer", "/oauth"))]


@pytest.fixture(scope="module")
def own_demo(module_path: Path) -> Iterator[ProcessorDemo]:
    with running_demo(ProcessorDemo(module_path / "demo", "pix")) as demo:
        yield demo
        advance(demo, 1)
        sent = messages(demo.processor("pix"))
    if "SUNNY_OUTSIDE_DATA" in os.environ:
        specification = PixSpecification()
        for exchange in sent:
            specification.check(exchange)


@pytest.fixture
def bank(own_demo: ProcessorDemo) -> Iterator[Processor]:
    yield own_demo.processor("pix")
    own_demo.processor("pix").control("reset")


@pytest.fixture
def shop(own_demo: ProcessorDemo) -> Merchant:
    return Merchant(own_demo, "manual")


def test_a_code_is_paid_refunded_and_settled(
    own_demo: ProcessorDemo, shop: Merchant, bank: Processor
) -> None:
    code = Code(shop, bank, name="Zé Lima", tax_id="529.982.247-25")
    text = code.intent.next_action.pix_display_qr_code.data
    assert text[-4:] == f"{binascii.crc_hqx(text[:-4].encode(), 0xFFFF):04X}"
    assert code.txid.encode() in wire.send(bank.base, "GET", "/payer").body
    (sent,) = (
        it for it in bank.traffic() if (it.method, it.target) == ("PUT", f"/cob/{code.txid}")
    )
    assert json.loads(sent.request)["devedor"] == {"cpf": "0" * 11, "nome": "Zé Lima"}
    assert files_with("52998224725", own_demo.folder) == []
    bank.control("502 advice count 1")
    code.paid().refund(500, "succeeded")
    bank.control("return")
    code.refund(600, "failed")
    assert [amount for _, amount in code.moved("refund")] == [500, 600]
    close_the_day(own_demo)
    eventually(lambda: shop.balance("brl") == (0, code.amount - FEE - 500))


def test_money_that_does_not_fit_goes_back(
    own_demo: ProcessorDemo, shop: Merchant, bank: Processor
) -> None:
    twice, more, less, canceled, expired = (Code(shop, bank) for _ in range(5))
    twice.act("pay_twice")
    more.act("pay_more")
    less.act("pay_less")
    shop.v1.payment_intents.cancel(canceled.intent.id)
    twice.reaches("succeeded")
    operate(own_demo, "clock", "advance", "5h")
    for late in canceled, expired:
        eventually(lambda late=late: late.moved("cancel"), what="the removal")
        late.act("pay")
    others = (more, less, canceled, expired)
    eventually(lambda: all(it.moved("refund") for it in (twice, *others)), what="the refunds")
    close_the_day(own_demo)
    assert twice.moved("refund") == twice.moved("credit")[1:]
    for code in others:
        assert code.moved("refund") == code.moved("credit")
        code.reaches("canceled" if code is canceled else "requires_payment_method")
    assert sum(shop.balance("brl")) == twice.amount - FEE


def test_without_callbacks_the_close_and_the_books_find_the_money(
    own_demo: ProcessorDemo, shop: Merchant, bank: Processor
) -> None:
    bank.control("notices never")
    punctual, late = Code(shop, bank), Code(shop, bank)
    shop.v1.payment_intents.cancel(late.intent.id)
    eventually(lambda: late.moved("cancel"))
    punctual.act("pay")
    late.act("pay")
    advance(own_demo, 1)
    punctual.reaches("succeeded")
    assert eventually(lambda: late.moved("refund")) == late.moved("credit")
    close_the_day(own_demo)


def test_a_failed_way_back_is_a_break_until_an_operator_repeats_it(
    own_demo: ProcessorDemo, shop: Merchant, bank: Processor
) -> None:
    code = Code(shop, bank).paid()
    bank.control("return")
    code.act("pay")
    (found,) = eventually(lambda: breaks(own_demo))
    operate(own_demo, "settlement", "return", found["id"], "--note", "the account is funded")
    eventually(lambda: code.moved("refund") == code.moved("credit")[1:] * 2)
    assert breaks(own_demo) == []


def test_a_return_for_fraud_is_a_lost_dispute(
    own_demo: ProcessorDemo, shop: Merchant, bank: Processor
) -> None:
    code = Code(shop, bank, email="a+succeed_immediately@example.com")
    code.reaches("succeeded")
    advance(own_demo, 1)
    eventually(lambda: shop.balance("brl") == (0, code.amount - FEE))
    bank.control("dispute")
    (dispute,) = eventually(lambda: shop.v1.disputes.list().data)
    assert (dispute.status, dispute.reason, dispute.amount) == ("lost", "fraudulent", code.amount)
    close_the_day(own_demo)
    assert len(shop.v1.disputes.list().data) == 1


def test_a_refund_in_the_banks_app_is_adopted(
    own_demo: ProcessorDemo, shop: Merchant, bank: Processor
) -> None:
    code = Code(shop, bank).paid()
    bank.control("refund 300")
    eventually(lambda: [it.status for it in shop.v1.refunds.list().data] == ["succeeded"])
    bank.control("notices never")
    bank.control("refund 300")
    eventually(lambda: [it.status for it in shop.v1.refunds.list().data] == ["succeeded"] * 2)
    close_the_day(own_demo)
    eventually(lambda: shop.balance("brl") == (0, code.amount - FEE - 600))


def test_the_manual_has_every_callback_and_return_of_the_specification() -> None:
    document = PixSpecification().document
    schemas = document["components"]["schemas"]
    names = {
        name for it in document["paths"].values() for name in it.get("put", {}).get("callbacks", ())
    }
    names |= {
        *schemas["DevolucaoNatureza"]["enum"],
        *schemas["Devolucao"]["properties"]["status"]["enum"],
    }
    manual = (ROOT / "docs/reference/links/pix.md").read_text()
    rows = manual.partition("## Callback and return types")[2].partition("\n## ")[0].splitlines()
    listed = {
        name for it in rows if it.startswith("|") for name in it.split("|")[1].split("`")[1::2]
    }
    assert listed == names


def test_a_callback_proves_nothing(
    own_demo: ProcessorDemo, shop: Merchant, bank: Processor
) -> None:
    code = Code(shop, bank)
    claim = {"endToEndId": "E" * 32, "txid": code.txid, "valor": f"{code.amount / 100:.2f}"}
    other = claim | {"txid": code.txid[:-5] + "other"}
    for pix in claim, other:
        body, headers = json.dumps({"pix": [pix]}), {"Content-Type": "application/json"}
        assert wire.send(own_demo.base, "POST", f"/notices/{LINK}/pix", body, headers).status == 200
    asked = [it.target for it in bank.traffic() if it.method == "GET"]
    assert f"/cob/{code.txid}" in asked
    assert f"/cob/{other['txid']}" not in asked
    assert shop.v1.payment_intents.retrieve(code.intent.id).status == "requires_action"
    code.paid()


def test_a_check_passes_and_keeps_no_money(own_demo: ProcessorDemo, bank: Processor) -> None:
    status, cases = check(own_demo, LINK, "--wait", 20)
    assert {name: case["result"] for name, case in cases.items()} == dict.fromkeys(
        ["credentials", "pix", "pix_cancel", "reports", "notification"], "passed"
    )
    own = [it for it in bank.lines() if it.reference[:12] == cases["pix"]["references"][0][:12]]
    assert (status, [it.amount for it in own]) == (0, [2000, 2000, 1000, 1000])
    bank.control("refuse advice 05")
    status, cases = check(own_demo, LINK, "--wait", 20)
    assert (status, cases["pix"]["result"]) == (1, "failed")
    assert f"refund {cases['pix']['references'][0]} at the processor" in cases["pix"]["detail"]


def test_messages_are_those_of_the_specification(own_demo: ProcessorDemo, bank: Processor) -> None:
    specification = PixSpecification()
    check(own_demo, LINK, "--wait", 20)
    seen = {specification.check(it): it for it in messages(bank)}
    charge, refund = "/cob/{txid}", "/pix/{e2eid}/devolucao/{id}"
    assert seen.keys() >= {
        *(f"PUT {charge} 201", f"GET {charge} 200", f"PATCH {charge} 200", "GET /pix 200"),
        *(f"PUT {refund} 201", f"PUT {refund} 400", f"GET {refund} 200", "POST callback 200"),
    }
    for wrong in '{"valor":"1.005"}', '{"valor":"1.00","value":1}':
        with pytest.raises(AssertionError):
            specification.check(replace(seen[f"PUT {refund} 201"], request=wrong))


@pytest.mark.long
def test_a_bank_that_demands_a_client_certificate(tmp_path: Path) -> None:
    for name in "known", "other":
        words = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2"
        words += f" -subj /CN={name} -keyout {name}.key -out {name}.crt"
        subprocess.run(words.split(), cwd=tmp_path, check=True, capture_output=True)
    demo = ProcessorDemo(tmp_path / "demo", "pix").start()
    bank, file = demo.processor("pix"), demo.folder / f"{demo.node['id']}.yaml"

    def roll(certificate: str, key: str) -> str:
        files = ["--certificate", tmp_path / certificate, "--certificate-key", tmp_path / key]
        return give("", "roll", LINK, *files, "--dir", demo.folder).stderr.decode()

    try:
        assert "does not belong to its key" in roll("known.crt", "other.key")
        assert "has no key" in roll("known.crt", "known.crt")
        assert roll("other.crt", "other.key") == ""
        demo.kill_node()
        log = tmp_path / "node.log"
        with (
            behind_tls(bank, "127.0.0.1", demo.folder / "https", tmp_path / "known.crt") as url,
            log.open("w") as output,
        ):
            secure = f"address: {url}\n    authority: authority/authority.crt"
            file.write_text(file.read_text().replace(f"address: {bank.base}", secure))
            node = subprocess.Popen([binary(), "node", "--config", file], stderr=output)
            try:
                demo.await_ready()
                eventually(lambda: demo.metric("sunny_link_up", link=LINK), what="the link")
                assert check(demo, LINK, "--wait", 0)[1]["credentials"]["result"] == "failed"
                eventually(lambda: "client certificate" in log.read_text(), what="the reason")
                assert roll("known.crt", "known.key") == ""
                Code(Merchant(demo), bank).paid()
                assert listed("--dir", demo.folder)[0]["certificate_valid_until"]
            finally:
                node.kill()
                node.wait()
    finally:
        demo.stop()
