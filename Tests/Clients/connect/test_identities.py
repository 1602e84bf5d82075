"""Merchant numbers, terminals and references that an acquirer assigns, and merchants' addresses."""

import json
import subprocess
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pytest
import requests
import stripe
import yaml
from support.demo import run
from support.site import Site, SiteCluster, must, refused
from support.waiting import eventually

# Its requests have no reference, and its host answers with one of its own.
DIALECT = "iso1987-bcd"
IDENTITY = {"category": "5999", "terminals": ["0042"], "stan_max": 400}
PROFILE = {
    "country": "de",
    "address": {"city": "Köln", "postal_code": "01067"},
    "tax_id": "DE 1234",
}


class StrictSite(Site):
    """Its acquirer refuses other terminals, and a STAN that one has sent within a day."""

    def _start(self, name: str, *options: str | Path) -> subprocess.Popen[bytes]:
        if name == "acquirer":
            options += ("--dialect", DIALECT, "--terminals", "0042,T1..T3,00000000")
        return super()._start(name, *options)


def strict_cluster(folder: Path) -> Iterator[SiteCluster]:
    site = StrictSite(folder)
    try:
        cluster = SiteCluster(site)
        [link], [merchant] = cluster.sections["links"], cluster.sections["merchants"]
        own = [{"id": merchant["id"], "merchant_number": "000123"}]
        link |= {"dialect": DIALECT, "identity": IDENTITY | {"merchants": own}}
        merchant |= PROFILE
        cluster.configure(cluster.files[0], **cluster.sections)
        yield cluster.start()
        codes = site.journal.query("SELECT DISTINCT response_code FROM messages")
        assert not {"03", "58", "94"} & {row[0] for row in codes}
    finally:
        for cluster in site.clusters:
            cluster.kill(*cluster.names)
        for process in site.processes:
            process.kill()
            process.wait()


@pytest.fixture(scope="module")
def cluster(module_path: Path) -> Iterator[SiteCluster]:
    yield from strict_cluster(module_path)


@pytest.fixture
def original(tmp_path: Path) -> Iterator[SiteCluster]:
    yield from strict_cluster(tmp_path)


class Shop:
    """A merchant that is made at run time."""

    def __init__(self, cluster: SiteCluster, *options: str):
        made = must("merchants", "create", "--name", "Shop", *options, *cluster.asked)
        self.cluster, self.id, self.key = cluster, made["merchant"]["id"], made["secret_key"]

    @property
    def v1(self) -> Any:
        bases = {"api": self.cluster.base}
        return stripe.StripeClient(self.key, base_addresses=bases, max_network_retries=0).v1

    def assign(self, *options: str) -> dict[str, Any]:
        arguments = ["merchants", "assign", self.id, "--link", "acquirer", *options]
        return must(*arguments, *self.cluster.asked)["identities"][0]

    def pay(self, amount: int, card: str = "visa", **changes: Any) -> stripe.PaymentIntent:
        sale = {"amount": amount, "currency": "usd", "payment_method": f"pm_card_{card}"}
        return self.v1.payment_intents.create(
            {**sale, "confirm": True, "expand": ["latest_charge"], **changes}
        )


def received(cluster: SiteCluster, reference: str) -> list[tuple[str, str, str]]:
    """Type, merchant number and terminal of each message about a payment."""
    rows = cluster.journal.query(
        "SELECT mti, merchant, terminal FROM messages JOIN particulars USING (sequence) "
        "WHERE direction = 'in' AND rrn = ? ORDER BY sequence",
        reference,
    )
    return [tuple(row) for row in rows]


def reference_of(payment: stripe.PaymentIntent) -> str:
    return payment.latest_charge.payment_method_details.card["acquirer_reference"]


def test_a_merchant_pays_once_it_has_a_number_and_keeps_it_for_that_payment(cluster):
    shop = Shop(cluster)
    with pytest.raises(stripe.InvalidRequestError, match="sunny merchants assign"):
        shop.pay(1101)
    assert not cluster.journal.movements(1101)
    assign = ["merchants", "assign", shop.id, *cluster.asked, "--link"]
    assert "these have it: acquirer" in refused(64, *assign, "other", "--category", "5942")
    assert "1 to 8 letters" in refused(64, *assign, "acquirer", "--terminals", "T00000001")

    shown = shop.assign("--merchant-number", "77")
    assert (shown["category"], shown["terminals"], shown["is_in_use"]) == ("5999", "0042", True)
    hold = shop.pay(1102, capture_method="manual")
    shop.assign("--merchant-number", "88", "--terminals", "T1")
    shop.v1.payment_intents.capture(hold.id)
    shop.v1.refunds.create({"payment_intent": hold.id, "amount": 2})
    assert reference_of(hold) == cluster.journal.movement(1102)["rrn"]
    assert [it[1:] for it in received(cluster, reference_of(hold))] == [("77", "0042")] * 3
    assert received(cluster, reference_of(shop.pay(1103))) == [("0200", "88", "T1")]

    story = run("payments", "explain", hold.id, *cluster.asked[:2]).stdout
    assert "merchant 77, terminal 0042" in story and reference_of(hold) in story
    assert "terminals at acquirer 0042 -> T1" in json.dumps(must("audit", *cluster.asked[:2]))


def test_a_pool_that_runs_out_takes_captures_and_no_new_payment(cluster):
    shop = Shop(cluster)
    shop.assign("--merchant-number", "99", "--terminals", "T2")
    # A quarter of the STANs is this shard's, and half of that is for new payments.
    holds = [shop.pay(1200 + number, capture_method="manual") for number in range(50)]
    with pytest.raises(stripe.RateLimitError, match="Nothing was charged"):
        shop.pay(1299)
    assert not cluster.journal.movements(1299)
    assert 'sunny_terminals_used_percent{link="acquirer"} 100' in cluster.read("/metrics")
    eventually(lambda: "terminals have no STAN left" in cluster.log(cluster.names[0]))
    shop.v1.payment_intents.cancel(holds.pop().id)
    for hold in holds:
        shop.v1.payment_intents.capture(hold.id)
    cluster.assert_reconciled()
    shop.assign("--terminals", "T2..T3")
    assert received(cluster, reference_of(shop.pay(1298)))[0][2] == "T3"


def test_lines_with_the_hosts_references_reach_their_shards(cluster):
    shops = [Shop(cluster, "--basis-points", "0") for _ in range(5)]
    for number, shop in enumerate(shops):
        shop.assign("--merchant-number", f"5{number}", "--terminals", "00000000")
        shop.v1.refunds.create({"payment_intent": shop.pay(1330).id, "amount": 300})
        shop.pay(1331, "createDispute")
    for shop in shops:
        eventually(lambda shop=shop: shop.v1.disputes.list().data)
    must("clock", "advance", "1d", *cluster.asked)
    for shop in shops:
        assert [funds.amount for funds in shop.v1.balance.retrieve().pending] == [0]
    assert must("settlement", "breaks", *cluster.asked[:2]) == []
    cluster.assert_reconciled()


def test_a_sale_whose_approval_is_lost_learns_its_reference_from_the_file(cluster):
    shop = Shop(cluster)
    shop.assign("--merchant-number", "44", "--terminals", "00000000")
    cluster.site.tell_acquirer("refuse reversal 96")
    cluster.site.tell_acquirer("disconnect after authorization count 1")
    with ThreadPoolExecutor() as pool:
        answer = pool.submit(shop.pay, 1350)
        eventually(lambda: '"reversing"' in cluster.read("/admin/payments"))
        must("clock", "advance", "1d", *cluster.asked)
        sale = answer.result()
    cluster.site.tell_acquirer("reset")
    assert reference_of(sale) == cluster.journal.movement(1350)["rrn"]
    assert shop.v1.refunds.create({"payment_intent": sale.id}).status == "succeeded"


def test_a_merchant_has_a_country_an_address_and_a_tax_id(cluster):
    def of_the_file() -> bool:
        account = cluster.v1.accounts.retrieve_current().to_dict()
        return account.get("country") == "DE" and account["company"]["tax_id_provided"]

    eventually(of_the_file, within=20)
    shop = Shop(cluster, "--country", "fra", "--line1", " 1  <Rue> ", "--city", "Lyon")
    update = ["merchants", "update", shop.id, *cluster.asked]
    assert "ISO 3166" in refused(64, *update, "--country", "Gaul")
    changed = must(*update, "--tax-id", "fr 40 303-265-045", "--postal-code", "69001")
    assert (changed["country"], changed["tax_id"]) == ("FR", "FR40303265045")
    address = shop.v1.accounts.retrieve_current().company.address
    assert (address.line1, address.postal_code, address.state) == ("1 <Rue>", "69001", None)
    shop.assign("--merchant-number", "66")
    receipt = requests.get(shop.pay(1400).latest_charge.receipt_url, timeout=10).text
    assert "1 &lt;Rue&gt;, 69001 Lyon, FR" in receipt and "40303265045" not in receipt
    assert "tax_id" not in must(*update, "--tax-id", "")


@pytest.mark.long
def test_a_restored_cluster_finds_its_payments_and_repeats_no_stan(original):
    shop = Shop(original)
    shop.assign("--merchant-number", "77")
    hold = original.pay(1500, capture_method="manual")
    backup = original.back_up()
    original.v1.payment_intents.capture(hold.id, {"amount_to_capture": 1400})
    logged = original.pay(1501)
    original.v1.refunds.create({"payment_intent": logged.id, "amount": 1})
    original.back_up()
    with original.site.without_archive():
        # The log and the journal each have a part of this payment, which the report counts once.
        original.v1.refunds.create({"payment_intent": logged.id, "amount": 2})
        shop.pay(1502, capture_method="manual")
        with pytest.raises(stripe.CardError):
            shop.pay(1503, "chargeDeclined")
        original.kill(*original.names)

    copy = shop.cluster = SiteCluster(original.site, like=original).restore("--backup", backup)
    report = copy.adopt()
    assert (report["payments"], report["conflicts"]) == (4, [])
    assert copy.payments()[1500].amount_received == 1400
    copy.v1.refunds.create({"payment_intent": logged.id})
    with pytest.raises(stripe.StripeError, match="pi_") as retry:
        shop.pay(1502, capture_method="manual")
    assert retry.value.http_status == 409
    [adopted] = [it for it in shop.v1.payment_intents.list() if it.amount == 1502]
    shop.v1.payment_intents.capture(adopted.id)
    assert {copy.pay(1504).status, shop.pay(1505).status} == {"succeeded"}
    must("clock", "advance", "1d", *copy.asked)
    copy.assert_reconciled()


@pytest.mark.parametrize(
    ("identity", "words"),
    [
        ({"terminals": "T1, T1"}, "identity.terminals: the terminal T1 is named twice"),
        ({"terminals": []}, "at least one terminal"),
        ({"merchant_number": "1" * 16}, "1 to 15 letters and digits"),
        ({"category": "books"}, "four digits"),
        ({"stan_max": 7}, "stan_max must be"),
        ({"terminal": "T1"}, "did you mean terminals?"),
    ],
)
def test_a_mistake_in_an_identity_is_named_with_its_line(cluster, identity, words):
    whole = yaml.load(cluster.files[0].read_text(), yaml.BaseLoader)
    whole["links"][0]["identity"] = identity
    file = cluster.files[0].with_name("mistaken.yaml")
    file.write_text(yaml.safe_dump(whole))
    text = refused(78, "config", "check", file)
    assert words in text and "mistaken.yaml:" in text
