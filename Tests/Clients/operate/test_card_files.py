"""Cards leave a cluster only with three approvals, and pay at the next."""

import fcntl
import hashlib
import json
import os
import secrets
import select
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest
from support import wire
from support.card_files import Shop, exports_on, rows
from support.cards import MASTERCARD, VISA, find_card_numbers
from support.demo import Demo, address, binary
from support.files import without_zeros
from support.memory import find_in_memory
from support.money import Merchant, operate
from support.openpgp import CARD_HEADER, Gpg, stripe_cards
from support.waiting import eventually

IBAN = "FR1420041010050500013M02606"
USAGE, NOT_NOW, BAD_INPUT = 64, 75, 78


@pytest.fixture(scope="module")
def gpg() -> Iterator[Gpg]:
    with Gpg() as found:
        yield found


def test_an_export_needs_its_flag_and_three_people_and_runs_once(demo, gpg, tmp_path):
    shop = Shop(demo, tmp_path)
    (fingerprint, key), (other, other_key) = gpg.new_key(), gpg.new_key()
    customer, method = shop.customer_with(VISA)
    Shop.customer_with(Merchant(demo), MASTERCARD)
    export, typed = shop.exporting(key), {"fingerprint": fingerprint}
    assert "exports are off" in shop.refuses(NOT_NOW, *export)
    with exports_on(demo):
        assert "no approval" in shop.refuses(NOT_NOW, *export)
        shop.refuses(USAGE, "approve", "--fingerprint", fingerprint[-16:])
        shop.cards("approve", "--fingerprint", fingerprint.lower())
        shop.cards("approve", "--fingerprint", fingerprint)
        assert shop.member("admin").post("/card_export", typed).status == 403
        assert shop.owner.post("/card_export", {"fingerprint": other}).status == 400
        shop.owner.must("POST", "/card_export", typed)
        assert "two operators" in shop.refuses(NOT_NOW, *export)
        page = shop.cards("approve", "--fingerprint", fingerprint, *shop.anna)
        assert (page["approval"]["status"], page["approval"]["operators"]) == (
            "approved",
            ["demo", "anna"],
        )
        # None of these spends the approval.
        assert "no approval" in shop.refuses(NOT_NOW, *export, "--mode", "live")
        assert "another fingerprint" in shop.refuses(NOT_NOW, *shop.exporting(other_key))
        assert "not an OpenPGP key" in shop.refuses(BAD_INPUT, *shop.exporting(b"a key"))
        assert list((shop.folder / "out").iterdir()) == []

        report = shop.cards(*export)
        assert "earlier export" in shop.refuses(USAGE, *export)
        assert "its one run" in shop.refuses(NOT_NOW, *shop.exporting(key, "again"))

    message = (shop.folder / "out/cards.csv.gpg").read_bytes()
    content = gpg.decrypt(message)
    assert content.decode().splitlines()[0] == CARD_HEADER
    assert [(it["id"], it["name"], it["card.id"], it["card.number"]) for it in rows(content)] == [
        (customer, "Zoë, of Köln", method, VISA)
    ]
    assert rows(gpg.decrypt((shop.folder / "out/mandates.csv.gpg").read_bytes())) == []
    assert (report["cards"], report["digests"][0]) == (1, hashlib.sha256(message).hexdigest())
    shown = shop.owner.must("GET", "/card_export")["approval"]
    assert (shown["status"], shown["cards"]) == ("exported", 1)
    log = shop.owner.must("GET", "/audit?limit=100")["data"]
    done = [(it["action"], it["actor"]) for it in log if it["outcome"] == "done"]
    assert done[:4] == [
        ("cards.end", "demo"),
        ("cards.export", "demo"),
        ("cards.approve", "anna"),
        ("card_export.approve", shop.owner.email),
    ]
    assert not find_card_numbers(shop.folder)


def test_a_call_without_its_runs_token_gets_nothing(demo):
    Merchant(demo)
    for body, status in [(b"guess 1", 404), (b"guess 1 AAAA", 404), (b"", 400), (b"a 1 ?", 400)]:
        answer = wire.send(address(demo.node["admin"]), "POST", "/admin/cards/piece", body)
        assert answer.status == status, body


@pytest.mark.long
def test_an_approval_ends_with_a_withdrawal_or_an_approvers_rights(demo, gpg, tmp_path):
    shop, (fingerprint, key) = Shop(demo, tmp_path), gpg.new_key()
    export = shop.exporting(key)
    with exports_on(demo):
        shop.approve(fingerprint)
        shop.owner.must("DELETE", "/card_export")
        assert "withdrawn" in shop.refuses(NOT_NOW, *export)

        shop.approve(fingerprint)
        successor = shop.member("owner")
        successor.must("POST", f"/members/{shop.owner.id}", {"role": "admin"})
        assert "no owner" in shop.refuses(NOT_NOW, *export)

        assert shop.cards("withdraw")["approval"]["status"] == "withdrawn"
        shop.owner, shop.anna = successor, shop.operator("card-leaver")
        shop.approve(fingerprint)
        operate(demo, "cluster", "operator", "revoke", "card-leaver")
        assert "revoked operator" in shop.refuses(NOT_NOW, *export)


@contextmanager
def half_way(shop: Shop, draft: Path, *arguments: object) -> Iterator[list[str]]:
    """Holds a command by a full pipe in the place of a file; gives its complaint afterwards."""
    draft.parent.mkdir(exist_ok=True)
    os.mkfifo(draft)
    reader = os.open(draft, os.O_RDONLY | os.O_NONBLOCK)
    fcntl.fcntl(reader, fcntl.F_SETPIPE_SZ, 4096)
    words = [binary(), "cards", *map(str, [*arguments, *shop.place])]
    said: list[str] = []
    with subprocess.Popen(words, stderr=subprocess.PIPE, text=True) as command:
        with os.fdopen(reader, "rb", buffering=0) as pipe:
            assert select.select([pipe], [], [], 120)[0]
            os.set_blocking(reader, True)
            # More than a header.
            assert all(pipe.read(1) for _ in range(200))
            yield said
            pipe.readall()
        said.append(command.communicate()[1])
    assert command.returncode != 0
    draft.unlink(missing_ok=True)


@pytest.mark.long
def test_a_run_stops_with_its_key_its_node_or_its_approval(new_demo, gpg, tmp_path):
    shop, count = Shop(new_demo, tmp_path), 2000
    content = stripe_cards(
        {
            "id": f"cus_Half{number:010}",
            "card.id": f"card_Half{number:020}x",
            "card.number": VISA,
            "description": secrets.token_urlsafe(250),
        }
        for number in range(count)
    )
    key = shop.cards("key", "create")
    assert "revoke it first" in shop.refuses(NOT_NOW, "key", "create")
    draft, mapping = shop.folder / "half.part", ["--mapping", shop.folder / "half"]
    file = shop.file(gpg.encrypt(content, key["public_key"]))
    assert shop.cards("import", file, "--dry-run")["rows"] == count
    assert shop.v1.customers.list().data == []

    with half_way(shop, draft, "import", file, *mapping) as said:
        shop.cards("key", "revoke", "--fingerprint", key["fingerprint"])
    assert "no such import key" in said[0]

    file = shop.file(gpg.encrypt(content, shop.cards("key", "create")["public_key"]))
    operate(new_demo, "vault", "rotate")
    with half_way(shop, draft, "import", file, *mapping) as said:
        new_demo.kill_node()
    assert "Rows that were stored stay" in said[0]
    new_demo.restart_node()
    outcomes = [it["outcome"] for it in shop.imported(file)]
    assert len(outcomes) == count and set(outcomes) == {"unchanged", "created"}
    assert shop.cards("import", file, *mapping)["unchanged"] == count

    fingerprint, receiver = gpg.new_key()
    with exports_on(new_demo):
        shop.approve(fingerprint)
        draft = shop.folder / "out/cards.csv.gpg.part"
        with half_way(shop, draft, *shop.exporting(receiver)) as said:
            shop.owner.must("DELETE", "/card_export")
        assert "withdrawn" in said[0] and list(draft.parent.iterdir()) == []
        shop.approve(fingerprint)
        shop.cards(*shop.exporting(receiver))
    exported = rows(gpg.decrypt(draft.with_suffix("").read_bytes()))
    assert sorted(exported, key=lambda it: it["id"]) == rows(content)
    line = {"a line of a file": f",{VISA},".encode()}
    eventually(lambda: not find_in_memory(new_demo.node["pid"], line), what="the text is wiped")


@pytest.fixture
def two_demos(tmp_path: Path) -> Iterator[list[Demo]]:
    demos: list[Demo] = []
    try:
        for name in ("old", "new"):
            demos.append(Demo(tmp_path / name, methods=True))
            demos[-1].start()
        yield demos
    finally:
        for demo in demos:
            demo.stop()
    files = [it for it in tmp_path.rglob("*") if it.is_file()]
    assert [it for it in files if IBAN.encode() in without_zeros(it)] == []


@pytest.mark.long
def test_exported_cards_and_mandates_pay_at_a_second_cluster(two_demos, tmp_path):
    old, new = (Shop(demo, tmp_path) for demo in two_demos)
    customer, visa = old.customer_with(VISA)
    _, mastercard = old.customer_with(MASTERCARD)
    account = {"type": "sepa_debit", "sepa_debit": {"iban": IBAN}}
    account["billing_details"] = {"name": "Zoë Müller", "email": "zoe@example.com"}
    debit = old.v1.setup_intents.create(
        {
            "customer": customer,
            "confirm": True,
            "payment_method_types": ["sepa_debit"],
            "payment_method_data": account,
            "mandate_data": {"customer_acceptance": {"type": "offline"}},
        }
    ).payment_method

    key = new.cards("key", "create")
    with exports_on(old.demo):
        old.approve(key["fingerprint"])
        report = old.cards(*old.exporting(key["public_key"].encode()))
    assert (report["cards"], report["mandates"], report["left_out"]) == (2, 1, 0)
    files = [old.folder / f"out/{name}.csv.gpg" for name in ("cards", "mandates")]
    moved = {it["old_method"]: it for file in files for it in new.imported(file)}
    assert {id: it["last4"] for id, it in moved.items()} == {
        visa: "4242",
        mastercard: "4444",
        debit: IBAN[-4:],
    }
    assert moved[visa]["customer"] == moved[debit]["customer"] != moved[mastercard]["customer"]

    for id, line in moved.items():
        payment = new.v1.payment_intents.create(
            {
                "amount": 1050,
                "currency": "eur",
                "customer": line["customer"],
                "payment_method": line["payment_method"],
                "payment_method_types": ["sepa_debit" if id == debit else "card"],
                "off_session": True,
                "confirm": True,
            }
        )
        assert payment.status == ("processing" if id == debit else "succeeded")
    log = json.dumps(operate(new.demo, "audit"))
    assert hashlib.sha256(files[0].read_bytes()).hexdigest() in log and "2 created" in log
    assert not find_card_numbers(tmp_path)
