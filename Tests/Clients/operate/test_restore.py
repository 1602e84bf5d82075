"""A cluster is lost, restored, and taken back to work."""

import shutil
import signal
import sqlite3
from contextlib import closing
from datetime import UTC, datetime

import pytest
import requests
import stripe
import yaml
from support.hooks import hook_server
from support.load import Load, expectation
from support.site import THREE, Site, SiteCluster, must, refused
from support.state_file import replace_payload, stored_rows
from support.vault import begin_rotation
from support.waiting import eventually


def now():
    return datetime.now(UTC).isoformat()


@pytest.mark.long
def test_yesterday_is_restored_beside_its_original_and_opens_once_that_is_gone(site):
    original = SiteCluster(site, *THREE).start()
    load = Load(original, thread_count=4)
    load.await_answers(40)
    original.back_up()
    load.await_answers(40)
    before, moment = original.pay(701), now()
    load.await_answers(150)
    after = original.pay(702)
    load.stop()

    copy = SiteCluster(site, "a@north", "b@south", "c@west", like=original).restore("--at", moment)
    assert copy.v1.payment_intents.retrieve(before.id).status == "succeeded"
    with pytest.raises(stripe.InvalidRequestError):
        copy.v1.payment_intents.retrieve(after.id)
    with pytest.raises(stripe.APIError, match="being restored"):
        copy.pay(703)
    assert "the original still runs" in refused(75, *copy.reconcile, "--adopt")
    # An acquirer that hears nothing proves nothing.
    site.processes[0].send_signal(signal.SIGSTOP)
    assert "written to the archive" in refused(75, *copy.reconcile, "--adopt")
    site.processes[0].send_signal(signal.SIGCONT)
    assert not any("acquirer link up" in copy.log(name) for name in copy.names)

    original.kill(*original.names)
    copy.kill(*copy.names)
    copy.start(until="restored, and closed").adopt()

    found = copy.payments()
    for payment in load.payments:
        expected, ours = expectation(payment), found[payment.amount]
        assert (ours.status, ours.amount_received) == (expected.status, expected.captured)
        if ours.status == "requires_capture":
            copy.v1.payment_intents.cancel(ours.id)
    assert copy.pay(703).status == "succeeded"
    copy.assert_reconciled()
    # A lost disk gets the restored state from its peers.
    copy.lose_disk("c")
    copy.start_node("c")
    copy.await_all_ready()
    assert copy.clients()[2].v1.payment_intents.retrieve(before.id).amount == 701


def test_a_restore_undoes_no_money_no_revocation_and_no_erasure(site):
    original = SiteCluster(site).start()
    v1, merchant = original.v1, original.sections["merchants"][0]["id"]
    leaked = eventually(lambda: must("keys", "create", merchant, *original.asked))["secret_key"]
    person = v1.customers.create({"name": "Erika Mustermann"})
    create = ["oauth", "create", merchant, "--name", "Till", "--scope", "read_only"]
    apps = [eventually(lambda: must(*create, *original.asked)) for _ in range(2)]
    sale, hold = original.pay(5000, key="known"), original.pay(6000, capture_method="manual")
    backup = original.back_up()

    later = original.pay(7000, key="later")
    v1.refunds.create({"payment_intent": sale.id, "amount": 100})
    v1.payment_intents.capture(hold.id, {"amount_to_capture": 4000})
    with pytest.raises(stripe.CardError):
        original.pay(7500, "chargeDeclined")
    site.tell_acquirer("disconnect after authorization count 1")
    with pytest.raises(stripe.CardError):
        original.pay(7600)
    must("keys", "revoke", merchant, 2, *original.asked)
    must("oauth", "revoke", apps[0]["client"]["id"], *original.asked)
    must("vault", "erase", person.id, *original.asked)
    newcomer = must("merchants", "create", "--name", "New", *original.asked)["secret_key"]
    v1.charges.create(
        {"amount": 900, "currency": "eur", "source": "tok_visa"}, {"api_key": newcomer}
    )
    must("clock", "advance", "1d", *original.asked)
    [payout] = eventually(lambda: v1.payouts.list().data)
    seen = {event.id for event in v1.events.list().auto_paging_iter()}

    with hook_server() as hooks:
        secret = v1.webhook_endpoints.create(
            {"url": hooks.url, "enabled_events": ["charge.succeeded"]}
        ).secret
        original.back_up()
        original.kill("eu-1")
        copy = SiteCluster(site, like=original).restore("--backup", backup)
        assert "closed" in refused(75, "clock", "advance", "9d", *copy.asked)
        # An archive that is not mounted hides the revocations.
        volume = (site.backups / "sunny").rename(site.folder / "volume")
        assert "has vanished" in refused(75, *copy.reconcile, "--adopt")
        volume.rename(site.backups / "sunny")
        report = copy.adopt()
        assert (report["payments"], report["payouts"], report["conflicts"]) == (6, 2, [])
        copy.assert_reconciled()
        copy.pay(1000)
        assert eventually(lambda: hooks.events(secret))[-1].id not in seen

    with pytest.raises(stripe.AuthenticationError):
        copy.v1.balance.retrieve(options={"api_key": leaked})
    assert must("oauth", "list", merchant, *copy.asked)["clients"] == [apps[1]["client"]]
    assert "Mustermann" not in str(copy.v1.customers.retrieve(person.id))
    assert "Mustermann" not in str(copy.v1.events.list({"limit": 100}))
    assert [it.amount for it in copy.v1.charges.list(options={"api_key": newcomer})] == [900]
    assert copy.pay(5000, key="known").id == sale.id
    assert copy.pay(7000, key="later").id == later.id
    copy.v1.refunds.create({"payment_intent": later.id, "amount": 41})
    must("clock", "advance", "3d", *copy.asked)
    assert [it.amount for it in copy.v1.payouts.list()] == [1000 - 59 - 41, payout.amount]
    copy.assert_reconciled()

    original.start_node("eu-1")
    assert original.processes["eu-1"].wait(30) == 70
    assert "a restored copy has taken over" in original.log("eu-1")


@pytest.mark.long
def test_the_log_goes_on_under_the_next_leader_and_behind_a_rotation(site):
    original = SiteCluster(site, *THREE).copy_keyring_to(site.folder / "keyrings").start()
    original.back_up()
    for amount, name in enumerate(original.names, 800):
        original.pay(amount)
        original.kill(name)
        original.start_node(name)
        original.await_all_ready()
    original.pay(900)
    begin_rotation(*original.asked)
    eventually(lambda: all("key activated" in original.log(name) for name in original.names))
    original.pay(901)
    for process in original.processes.values():
        process.terminate()
        assert process.wait(30) == 0
    copy = SiteCluster(site, like=original).restore("--latest")
    assert sorted(copy.payments()) == [800, 801, 802, 900, 901]
    assert copy.adopt()["payments"] == 0
    must("backup", "verify", copy.back_up(), "--config", copy.files[0])


@pytest.mark.long
def test_latest_follows_copies_and_an_earlier_moment_names_what_it_drops(site: Site) -> None:
    original = SiteCluster(site).start()

    def call(method: str, path: str, fields: dict[str, object]) -> str:
        url, key = f"{original.base}/v1/{path}", (original.key, "")
        answer = requests.request(method, url, data=fields, auth=key, timeout=30)
        assert answer.ok, answer.text
        return answer.json()["id"]

    old = call("POST", "radar/rules", {"rule": "Block if :amount_in_usd: > 900"})
    call("POST", "radar/rules", {"rule": "Review if :amount_in_usd: > 800"})
    cap = {"currency": "usd", "unit_amount": 500, "product_data[name]": "Cap", "lookup_key": "cap"}
    kept = call("POST", "prices", cap)
    call("POST", "products", {"id": "gone", "name": "Scarf"})
    methods = f"payment_method_configurations/pmc_{call('GET', 'account', {})[5:]}"
    call("POST", methods, {"pix[display_preference][preference]": "on"})
    first = original.pay(1000)
    backup = original.back_up()
    call("POST", f"prices/{kept}", {"active": "false"})
    call("POST", methods, {"upi[display_preference][preference]": "on"})
    call("DELETE", "products/gone", {})
    call("POST", "products", {"id": "late", "name": "Glove"})
    call("DELETE", f"radar/rules/{old}", {})
    call("POST", "radar/rules", {"rule": "Block if :amount_in_usd: > 500"})
    must("rules", "thresholds", "--block", "90", "--key", original.key, "--api", original.base)
    price = {"[currency]": "usd", "[unit_amount]": 700, "[product_data][name]": "Hat"}
    item = {f"line_items[0][price_data]{key}": it for key, it in price.items()}
    link = call("POST", "payment_links", item | {"line_items[0][quantity]": 1})
    original.processes["eu-1"].terminate()
    assert original.processes["eu-1"].wait(30) == 0

    copy = SiteCluster(site, like=original)
    [restored] = must("backup", "restore", "--backup", backup, *copy.files)
    assert sorted(it.split(" test mode: ")[1] for it in restored["dropped"]) == [
        "changes of the payment methods, which were card, pix, upi",
        f"changes of the price {kept}, which was archived",
        "the fraud rule block if :amount_in_usd: > 500",
        f"the payment link {link}",
        "the product late",
        "the removal of the fraud rule block if :amount_in_usd: > 900",
        "the risk thresholds review from 65, block from 90",
    ]
    assert copy.start(until="restored, and closed").adopt()["dropped"] == restored["dropped"]
    for path, name, value in ("products", "name", "Cap"), ("prices?lookup_keys[]=cap", "id", kept):
        listed = requests.get(f"{copy.base}/v1/{path}", auth=(original.key, ""), timeout=30)
        assert [it[name] for it in listed.json()["data"]] == [value]
    switches = requests.get(f"{copy.base}/v1/{methods}", auth=(original.key, ""), timeout=30).json()
    assert [switches[it]["display_preference"]["value"] for it in ("pix", "upi")] == ["on", "off"]

    # Neither copy makes a backup, and each has a payment that no other cluster knew.
    expected = {1000: first.id}
    for amount in (2000, 3000):
        expected[amount] = copy.pay(amount).id
        copy.processes["eu-1"].terminate()
        assert copy.processes["eu-1"].wait(30) == 0
        copy = SiteCluster(site, like=original).restore("--latest")
        assert {amount: it.id for amount, it in copy.payments().items()} == expected
        if amount == 2000:
            report = copy.adopt()
            assert (report["payments"], report["dropped"]) == (0, [])
            moment = now()
    copy.kill("eu-1")
    between = SiteCluster(site, like=original).restore("--at", moment)
    assert sorted(between.payments()) == [1000, 2000]


@pytest.mark.long
def test_nodes_that_were_restored_differently_do_not_start(site):
    original = SiteCluster(site).start()
    backups = [original.back_up() for _ in range(2)]
    copy = SiteCluster(site, *THREE, like=original)
    for file, backup in zip(copy.files, backups, strict=False):
        must("backup", "restore", "--backup", backup, file)
    copy.start_node("eu-1")
    eventually(lambda: "waiting for us-1" in copy.read("/readyz"))
    copy.start_node("us-1")
    eventually(lambda: "not restored to the same moment" in copy.log("eu-1") + copy.log("us-1"))


@pytest.mark.long
def test_a_lost_majority_is_recovered_from_a_survivor_that_was_behind(site):
    original = SiteCluster(site, *THREE, backup=None).start()
    kept = original.pay(1100)
    copy = SiteCluster(site, like=original)
    recover = ["cluster", "recover", "--from", original.shop / "ap-1/data", *copy.files]
    assert "stop all surviving nodes" in refused(75, *recover)
    eventually(lambda: kept.id in original.read("/admin/payments", node=2))
    original.kill("ap-1")
    eventually(lambda: original.read("/readyz") == "ready\n")
    original.pay(1200)
    stranger = must("merchants", "create", "--name", "New", *original.asked)["secret_key"]
    original.v1.charges.create(
        {"amount": 900, "currency": "eur", "source": "tok_visa"}, {"api_key": stranger}
    )
    original.kill(*original.names)

    assert "MAY BE LOST" in refused(1, *recover)
    assert not (copy.shop / "eu-1/data/state.sqlite").exists()
    must(*recover, "--accept-loss")
    copy.start(until="restored, and closed")
    assert "its merchant is unknown" in refused(1, *copy.reconcile, "--adopt")
    assert "closed" in copy.read("/readyz")
    assert must(*copy.reconcile, "--adopt", "--accept-conflicts")["payments"] == 0
    found = copy.payments()
    assert found[1100].id == kept.id
    assert found[1200].metadata["sunny_adopted"]


@pytest.mark.long
def test_each_jurisdiction_is_restored_from_its_own_destination_with_its_own_hsm(site):
    original = SiteCluster(site, *THREE[:2])
    copy = SiteCluster(site, *THREE[:2], like=original)
    for cluster in (original, copy):
        for law, file in zip(("eu", "us"), cluster.files, strict=True):
            found = yaml.load(file.read_text(), yaml.BaseLoader)
            [merchant] = found["merchants"]
            cluster.configure(
                file,
                cluster=found["cluster"]
                | {
                    "replicas": 1,
                    "regions": [{"name": it, "jurisdiction": it} for it in ("eu", "us")],
                    "placements": [
                        {"shards": 2, "jurisdiction": it, "home": it} for it in ("eu", "us")
                    ],
                    "nodes": [it | {"url": "http://127.0.0.1"} for it in found["cluster"]["nodes"]],
                },
                node=found["node"] | {"jurisdiction": law},
                merchants=[merchant | {"id": "acct_0" + merchant["id"][6:], "jurisdiction": "eu"}],
                vault={"pkcs11": {"folder": "vault"}},
                backup=found["backup"] | {"destination": f"{site.backups}/{law}"},
            )
    for old, new in zip(original.files, copy.files, strict=True):
        must("vault", "init", "--config", old)
        shutil.copytree(old.parent / "vault", new.parent / "vault")
    original.start().pay(1000)
    backup = original.back_up()
    original.pay(2000)
    original.kill(*original.names)
    assert sorted(it.name for it in site.backups.glob("us/sunny/*")) == ["shard-2", "shard-3"]
    copy.restore("--backup", backup)
    assert must(*copy.reconcile, "--admin", copy.nodes[1]["admin"], "--adopt")["payments"] == 1
    copy.await_all_ready()
    copy.pay(3000)
    assert sorted(copy.payments()) == [1000, 2000, 3000]


@pytest.mark.long
def test_latest_never_guesses_the_first_state_of_a_recovered_cluster(site: Site) -> None:
    original = SiteCluster(site).start()
    original.back_up()
    # Only the survivor gets the payment.
    volume = site.backups.rename(site.folder / "volume")
    original.pay(1100)
    original.kill("eu-1")
    volume.rename(site.backups)
    copy = SiteCluster(site, like=original)
    must("cluster", "recover", "--from", original.shop / "eu-1/data", "--accept-loss", *copy.files)
    copy.start(until="restored, and closed")
    must(*copy.reconcile, "--adopt", "--accept-conflicts")
    copy.await_all_ready()
    copy.processes["eu-1"].terminate()
    assert copy.processes["eu-1"].wait(30) == 0
    files = SiteCluster(site, like=original).files
    assert "a copy has taken over" in refused(1, "backup", "restore", "--latest", *files)


@pytest.mark.long
def test_a_damaged_row_gets_into_no_copy_and_no_backup(site: Site) -> None:
    original = SiteCluster(site).start()
    stem = original.v1.customers.create({}).id.removeprefix("cus_")
    original.processes["eu-1"].terminate()
    assert original.processes["eu-1"].wait(30) == 0
    data = original.shop / "eu-1/data"
    with closing(sqlite3.connect(data / "state.sqlite")) as state, state:
        [row] = [it for it in stored_rows(state) if it.id == stem]
        replace_payload(state, row, bytes(64))
    files = SiteCluster(site, like=original).files
    said = refused(78, "cluster", "recover", "--from", data, "--accept-loss", *files)
    assert "is damaged" in said
    assert "is damaged" in refused(75, "backup", "create", "--full", *original.start().asked)
