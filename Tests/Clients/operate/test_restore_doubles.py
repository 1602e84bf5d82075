"""An open copy adopts the money of its window from the counterparts' records, and names doubles."""

from pathlib import Path
from typing import Any

import pytest
from support.processor_books import cluster_at
from support.processors import running_processor
from support.restores import adopt_line, lost_after, opened
from support.site import Site, SiteCluster, must, refused
from support.waiting import eventually

pytestmark = pytest.mark.long


def breaks(copy: SiteCluster) -> list[dict[str, Any]]:
    return sorted(must("settlement", "breaks", *copy.asked), key=lambda it: it["amount"])


def test_a_hosts_file_brings_lost_money_and_one_command_refunds_a_double(site: Site) -> None:
    original = SiteCluster(site).start()
    original.pay(9000)
    hold = original.pay(6000, capture_method="manual")
    payouts: list[Any] = []

    def unarchived() -> None:
        must("clock", "advance", "1d", *original.asked)
        payouts.extend(eventually(lambda: original.v1.payouts.list().data))
        original.pay(7000, key="order")
        original.v1.payment_intents.capture(hold.id, {"amount_to_capture": 4000})
        original.v1.refunds.create({"payment_intent": original.pay(8000).id, "amount": 100})

    copy = lost_after(original, unarchived)
    opened(copy)
    copy.await_all_ready()
    retry = copy.pay(7000, key="order")
    must("clock", "advance", "2d", *copy.asked)
    adopt_line(copy, 7000)
    adopt_line(copy, 8000)

    eventually(lambda: [it["id"].endswith(":double") for it in breaks(copy)] == [True])
    [double] = breaks(copy)
    assert (double["kind"], double["actions"]) == ("double", ["refund", "resolve"])
    assert retry.id in double["detail"]
    assert copy.v1.payment_intents.retrieve(hold.id).amount_received == 4000
    assert copy.v1.payouts.retrieve(payouts[0].id).status == "paid"
    assert [it.amount for it in copy.v1.refunds.list()] == [100]
    for _ in range(2):
        must("settlement", "refund", double["id"], "--note", "one order", *copy.asked)
    [refund] = copy.v1.refunds.list({"payment_intent": double["subject"]})
    eventually(lambda: copy.v1.refunds.retrieve(refund.id).status == "succeeded")
    assert (refund.amount, refund.reason, breaks(copy)) == (7000, "duplicate", [])
    assert "one order" in str(must("audit", *copy.asked))


def test_a_line_that_names_no_merchant_waits_for_an_operator(site: Site) -> None:
    """Also where the copy has only one merchant: the archive may lack another."""
    original = SiteCluster(site)
    [file], [link] = original.files, original.sections["links"]
    link["card_in_advices"] = "true"
    original.configure(file, links=[link])
    original.start()
    shop = original.sections["merchants"][0]["id"]

    def unarchived() -> None:
        original.pay(7000)
        original.v1.refunds.create({"payment_intent": original.pay(8000).id, "amount": 100})

    copy = lost_after(original, unarchived)
    opened(copy)
    copy.await_all_ready()
    retry = copy.pay(7000)
    must("clock", "advance", "2d", *copy.asked)
    eventually(lambda: [it["kind"] for it in breaks(copy)][1:] == ["double", "missing_with_us"])
    refund, double, sale = breaks(copy)
    assert (sale["difference"], sale["actions"][0]) == (8000, "adopt")

    adopt = ["settlement", "adopt", "--note", "by the portal", *copy.asked, "--merchant"]
    assert "adopt the line of the charge first" in refused(75, *adopt, shop, refund["id"])
    must(*adopt, shop, sale["id"])
    assert copy.payments()[8000].status == "succeeded"
    # The twin's amount does not tell whose line it is.
    assert "refund" not in double["actions"]
    must(*adopt, shop, double["id"])
    [name] = eventually(lambda: [it["id"] for it in breaks(copy) if it["id"].endswith(":double")])
    # The lost card is unknown, and this host needs it.
    told = must("settlement", "refund", name, "--note", "one order", *copy.asked)
    assert f"{retry.id} in place of" in str(told)
    eventually(lambda: not breaks(copy))
    eventually(
        lambda: (
            sorted((it.amount, it.status) for it in copy.v1.refunds.list())
            == [(100, "succeeded"), (7000, "succeeded")]
        )
    )


def notify(site: Site, line: str) -> None:
    """Adds a file with one line to those of the stopped host."""
    folder = site.folder / "acquirer.files/in"
    _, _, source, number, day, *_ = max(folder.glob("*.csv")).read_text().split("\n")[0].split(",")
    following = int(number) + 1
    text = f"header,1,{source},{following},{day},\n{line}\ntrailer,1,{line.split(',')[3]}\n"
    (site.folder / "draft").write_text(text)
    (site.folder / "draft").rename(folder / f"{following:08}.csv")


@pytest.mark.parametrize("disputed", [0, 1], ids=["adopted", "twin"])
def test_the_late_win_of_a_dispute_names_its_double_again(site: Site, disputed: int) -> None:
    original = SiteCluster(site).start()
    copy = lost_after(original, lambda: original.pay(7000))
    opened(copy)
    copy.await_all_ready()
    retry = copy.pay(7000)
    must("clock", "advance", "2d", *copy.asked)
    adopt_line(copy, 7000)
    [double] = eventually(lambda: [it for it in breaks(copy) if it["id"].endswith(":double")])
    charges = [double["subject"], retry.id]
    site.processes[0].kill()
    site.processes[0].wait()
    files = sorted((site.folder / "acquirer.files/in").glob("*.csv"))
    sales = [it for file in files for it in file.read_text().splitlines() if it.startswith("sale,")]
    case = f"{sales[disputed].split(',')[1]},CASE-1,7000,usd,fraudulent,2099-01-01"
    notify(site, f"dispute,{case}")
    [dispute] = eventually(lambda: copy.v1.disputes.list().data)
    assert copy.v1.disputes.close(dispute.id).payment_intent == charges[disputed]
    must("settlement", "resolve", double["id"], "--note", "its dispute is lost", *copy.asked)

    notify(site, f"dispute_closed,{case}")
    [win] = eventually(lambda: breaks(copy))
    must("settlement", "charge", win["id"], "--note", "withdrawn", *copy.asked)
    [again] = eventually(lambda: breaks(copy))
    assert again["id"] == double["id"]
    for _ in range(2):
        must("settlement", "refund", again["id"], "--note", "one order", *copy.asked)
    [refund] = copy.v1.refunds.list().data
    assert (refund.payment_intent, refund.amount) == (charges[0], 7000)
    assert breaks(copy) == []


def test_a_restored_cluster_knows_that_a_late_win_is_credited(site: Site) -> None:
    original = SiteCluster(site).start()
    original.pay(7000)
    must("clock", "advance", "1d", *original.asked)
    site.processes[0].kill()
    site.processes[0].wait()
    files = sorted((site.folder / "acquirer.files/in").glob("*.csv"))
    [sale] = [it for file in files for it in file.read_text().split() if it.startswith("sale,")]
    case = f"{sale.split(',')[1]},CASE-1,7000,usd,fraudulent,2099-01-01"
    notify(site, f"dispute,{case}")
    [dispute] = eventually(lambda: original.v1.disputes.list().data)
    original.v1.disputes.close(dispute.id)
    notify(site, f"dispute_closed,{case}")
    [win] = eventually(lambda: breaks(original))
    by_hand = ("--amount", 7000, "--currency", "usd", "--note", "withdrawn")
    must("settlement", "charge", win["id"], *by_hand, *original.asked)

    copy = lost_after(original, lambda: None)
    opened(copy)
    notify(site, f"dispute_closed,{case}")
    [repeated] = eventually(lambda: breaks(copy))
    for options in (by_hand, ("--note", "withdrawn")):
        answer = refused(75, "settlement", "charge", repeated["id"], *options, *copy.asked)
        assert "has got money back" in answer


def test_adyens_notifications_and_report_bring_each_act_once(site: Site, tmp_path: Path) -> None:
    with running_processor("adyen", tmp_path / "adyen") as adyen:
        original = cluster_at(site, adyen)
        # No route takes them, so Adyen repeats them until the copy does.
        [account] = adyen.accounts
        adyen.set_accounts([account | {"notice_urls": [f"{original.base}/notices/none"]}])
        lost: list[str] = []

        def unarchived() -> None:
            lost.append(original.pay(7000).id)
            lost.append(original.pay(8000, capture_method="manual").id)
            eventually(lambda: len(adyen.story(7000)) == 2)

        copy = lost_after(original, unarchived)
        opened(copy)
        copy.await_all_ready()
        retry = copy.pay(7000)
        adyen.set_accounts([account | {"notice_urls": [f"{copy.base}/notices/adyen"]}])
        adyen.await_notices()
        found = [copy.v1.payment_intents.retrieve(it) for it in lost]
        assert [it.status for it in found] == ["succeeded", "requires_capture"]

        adyen.control("settle")
        eventually(lambda: copy.v1.balance.retrieve().available[0].amount == 2 * (7000 - 233))
        [double] = eventually(lambda: breaks(copy))
        assert double["subject"] == lost[0] and retry.id in double["detail"]
        must("settlement", "refund", double["id"], "--note", "one order", *copy.asked)
        eventually(lambda: ("refund", 7000) in adyen.story(7000))


def test_the_double_of_two_lost_renewals_ends_once_invoices_take_them(site: Site) -> None:
    cluster = SiteCluster(site).start()
    v1, shop = cluster.v1, cluster.sections["merchants"][0]["id"]
    terms = {"currency": "usd", "unit_amount": 500, "recurring": {"interval": "week"}}
    price = v1.prices.create(terms | {"product_data": {"name": "News"}}).id
    payer = v1.customers.create({"source": "tok_visa"}).id
    v1.subscriptions.create({"customer": payer, "items": [{"price": price}]})

    def await_paid(count: int) -> None:
        def paid() -> bool:
            must("clock", "advance", "2h", "--wait", 0, *cluster.asked)
            return len(cluster.v1.invoices.list({"status": "paid"}).data) == count

        eventually(paid)

    def renew(count: int) -> None:
        must("clock", "advance", "7d", *cluster.asked)
        await_paid(count)

    cluster = lost_after(cluster, lambda: renew(2))
    cluster.adopt()
    await_paid(2)
    cluster = lost_after(cluster, lambda: renew(3))
    must("work", "pause", "--merchant", shop, *cluster.asked)
    cluster.adopt()

    def has_double() -> bool:
        """The weeks' equal payouts are lost too, and have their own breaks."""
        found = must("settlement", "breaks", *cluster.asked)
        return any(it["kind"] == "double" and it["subject"].startswith("pi_") for it in found)

    # The chores open and end it, and their rounds are 30 s apart.
    eventually(has_double, within=60)
    must("work", "resume", "--merchant", shop, *cluster.asked)
    await_paid(3)
    eventually(lambda: not has_double(), within=60)
    assert len(cluster.v1.charges.list().data) == 3
