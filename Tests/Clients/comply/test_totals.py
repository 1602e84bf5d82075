"""Totals of three jurisdictions: two of a real cluster, and one that `phe` encrypts."""

import hashlib
import json
import math
import secrets
import shutil
from collections import Counter
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from itertools import combinations, count
from pathlib import Path
from typing import Any

import phe
import pytest
import stripe
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from support import wire
from support.amounts import next_amount
from support.demo import read_page, run
from support.jurisdictions import TwoJurisdictions
from support.signed_reads import signed
from support.site import must, refused
from support.waiting import eventually

NODES = {"eu": "eu-1", "world": "us-1"}
SLOTS = ["charges", "refunds", "disputes", "charged", "refunded", "disputed"]
SLOTS += ["adjusted", "payouts", "fees"]
BIAS = 1 << 58
BRAZIL = Counter(charges=70, charged=10**15, refunded=-3, payouts=-(10**14), fees=9)


def read(file: Path) -> Any:
    return json.loads(file.read_text())


def field(value: bytes | str | int) -> bytes:
    if isinstance(value, int):
        value = value.to_bytes((value.bit_length() + 7) // 8)
    raw = value.encode() if isinstance(value, str) else value
    size = len(raw)
    return bytes([size] if size < 128 else [size & 127 | 128, size >> 7]) + raw


def digest(purpose: str, *parts: bytes | int) -> bytes:
    head = field(f"sunny totals 1 {purpose}") + bytes([len(parts)])
    return hashlib.sha256(head + b"".join(map(field, parts))).digest()


def packed(counters: Counter[str]) -> int:
    return sum((counters[name] + BIAS) << (64 * place) for place, name in enumerate(SLOTS))


class Group:
    """One ceremony, one day of business, and its contributions."""

    def __init__(self, cluster: TwoJurisdictions, folder: Path):
        self.cluster, self.folder, self.numbers = cluster, folder, count()
        terms = ["--currency", "usd", "--period", "day", "--charges-min", 2]
        must("totals", "ceremony", folder, "--jurisdictions", *NODES, "br", *terms)
        self.key = ["--key", folder / "key.json"]
        self.public = phe.PaillierPublicKey(
            int(read(folder / "key.json")["paillier"]["modulus"], 16)
        )
        self.merchants: dict[str, str] = {}
        self.clients = {law: self.make_merchant(law) for law in NODES}
        self.install_rates()
        self.pay("eu")
        self.day = self.begin_day()
        self.ledgers = {law: self.trade(law, size) for law, size in (("eu", 103), ("world", 2))}
        self.next_day = self.begin_day()
        self.foreign = [self.pay("eu", "eur").amount for _ in range(2)]
        self.today = self.begin_day()
        self.sent = [self.contribute(law, self.day) for law in NODES]
        self.sent.append(self.of_brazil(BRAZIL))
        self.sum = self.add(*self.sent)
        self.parts = [self.made(*self.part(self.sum, number)) for number in (1, 2, 3)]

    def asked(self, law: str) -> list[object]:
        admin = self.cluster.node_called(NODES[law])["admin"]
        return ["--admin", admin, "--operator", self.cluster.reader()]

    def make_merchant(self, law: str) -> stripe.StripeClient:
        command = ["merchants", "create", "--name", law, "--jurisdiction", law, *self.asked(law)]
        made = eventually(lambda: must(*command), within=60)
        key, self.merchants[law] = made["secret_key"], made["merchant"]["id"]
        return stripe.StripeClient(key, base_addresses={"api": self.cluster.base(NODES[law])})

    def install_rates(self) -> None:
        table, pack, asked = self.folder / "rates.csv", self.folder / "rates.pack", self.asked("eu")
        table.write_text(f"Date,USD\n{datetime.now(UTC).date()},1.25\n")
        must("rates", "pack", table, "--to", pack, "--operator", self.cluster.reader())
        eventually(lambda: must("packs", "install", pack, *asked), within=60)
        eventually(lambda: '"pack"' in read_page(f"http://{asked[1]}/admin/rates")[2], within=60)

    def portion(self, law: str, currency: str) -> Any:
        """The answer of the node in `eu` about a merchant's day of business."""
        target = (
            f"/admin/totals?mode=test&merchant={self.merchants[law]}&currency={currency}"
            f"&from={self.day}&until={self.next_day}"
        )
        cluster: Any = self.cluster
        headers = signed(cluster, f"GET {target}")
        return json.loads(
            wire.send(f"http://{self.asked('eu')[1]}", "GET", target, None, headers).body
        )

    def begin_day(self) -> str:
        """Moves the test clock to the next day's noon, far from a midnight."""
        lead = eventually(lambda: must("clock", "show", *self.asked("eu")), within=60)
        now = datetime.now(UTC) + timedelta(seconds=lead["lead_seconds"])
        noon = now.replace(hour=12) + timedelta(days=1)
        seconds = round((noon - now).total_seconds())
        must("clock", "advance", f"{seconds}s", "--wait", 0, *self.asked("eu"))
        return str(noon.date())

    def pay(self, law: str, currency: str = "usd") -> stripe.PaymentIntent:
        return self.clients[law].v1.payment_intents.create(
            {
                "amount": next_amount(),
                "currency": currency,
                "payment_method": "pm_card_visa",
                "confirm": True,
            }
        )

    def trade(self, law: str, size: int) -> Counter[str]:
        """Charges and a refund; returns their counters."""
        api = self.clients[law].v1
        paid = [self.pay(law) for _ in range(size)]
        api.refunds.create({"payment_intent": paid[0].id, "amount": 17})

        def fees() -> int:
            page = api.balance_transactions.list({"created": {"gte": paid[0].created}, "limit": 99})
            posted = list(page.auto_paging_iter())
            assert len(posted) == size + 1
            return sum(one.fee for one in posted)

        charged = sum(one.amount for one in paid)
        return Counter(
            charges=size, charged=charged, refunds=1, refunded=-17, fees=eventually(fees)
        )

    def file(self, content: Any = None) -> Path:
        file = self.folder / f"{next(self.numbers)}.json"
        if content is not None:
            file.write_text(json.dumps(content))
        return file

    def made(self, *command: object) -> Path:
        return Path(must(*command)["file"])

    def contribution(self, law: str, period: str, at: str = "") -> list[object]:
        own = ["--folder", self.folder / f"jurisdiction-{law}", "--into", self.file()]
        return ["totals", "contribute", period, *own, *self.asked(at or law)]

    def contribute(self, law: str, period: str) -> Path:
        return self.made(*self.contribution(law, period))

    def addition(self, *files: Path, at: str = "world") -> list[object]:
        return ["totals", "add", *files, *self.key, "--into", self.file(), *self.asked(at)]

    def add(self, *files: Path, at: str = "world") -> Path:
        return self.made(*self.addition(*files, at=at))

    def part(self, total: Path, holder: int | Path) -> list[object]:
        own = self.folder / f"holder-{holder}" if isinstance(holder, int) else holder
        return ["totals", "part", total, "--folder", own, "--into", self.file()]

    def fresh_holder(self) -> Path:
        """The first holder, before any period."""
        folder = self.folder / f"fresh-{next(self.numbers)}"
        folder.mkdir()
        shutil.copy(self.folder / "holder-1/secret.json", folder)
        return folder

    def of_brazil(self, counters: Counter[str], day: str = "", value: int = 0) -> Path:
        """A signed contribution by `phe`; with `value`, that ciphertext in place of its own."""
        label = read(self.sent[0])["label"] | {"jurisdiction": "br", "is_small": not counters}
        label["period"]["name"] = day or self.day
        named = [bytes.fromhex(label["key"]), "br", f"test-{day or self.day}"]
        context = b"".join(map(field, named)) + bytes([label["is_small"]])
        n, plain = self.public.n, packed(counters)
        random, plain_mask, random_mask = (secrets.randbelow(n) for _ in range(3))
        value = value or self.public.raw_encrypt(plain, random)
        commitment = self.public.raw_encrypt(plain_mask, random_mask)
        challenge = int.from_bytes(digest("plaintext", context, n, value, commitment))
        numbers = {
            "value": value,
            "challenge": challenge,
            "plain_response": (plain_mask + challenge * plain) % n,
            "random_response": random_mask * pow(random, challenge, n) % n,
        }
        secret = read(self.folder / "jurisdiction-br/secret.json")["signing_key"]
        signature = Ed25519PrivateKey.from_private_bytes(bytes.fromhex(secret)).sign(
            digest("contribution", context, *numbers.values())
        )
        ciphertext = {name: f"{number:x}" for name, number in numbers.items()}
        return self.file({"label": label, "ciphertext": ciphertext, "signature": signature.hex()})


@pytest.fixture(scope="module")
def group(module_path: Path) -> Iterator[Group]:
    (module_path / "cluster").mkdir()
    cluster = TwoJurisdictions(module_path / "cluster")
    try:
        cluster.start()
        yield Group(cluster, module_path / "totals")
    finally:
        cluster.stop()


@pytest.fixture(scope="module")
def judge(group: Group) -> phe.PaillierPrivateKey:
    """Joins two shares, as Sunny never does: they give a multiple of the squares' order."""
    first, second = (
        int(read(group.folder / f"holder-{number}/secret.json")["share"], 16) for number in (1, 2)
    )
    n, multiple = group.public.n, abs(2 * first - second)
    odd = multiple // (multiple & -multiple)
    factors = (math.gcd(pow(secrets.randbelow(n), odd, n) - 1, n) for _ in range(64))
    prime = next(one for one in factors if 1 < one < n)
    return phe.PaillierPrivateKey(group.public, prime, n // prime)


def ciphertext(file: Path) -> int:
    return int(read(file)["ciphertext"]["value"], 16)


def test_any_two_holders_open_the_sum_of_the_ledgers(group: Group) -> None:
    wanted = {name: sum(one[name] for one in [*group.ledgers.values(), BRAZIL]) for name in SLOTS}
    for pair in combinations(group.parts, 2):
        assert must("totals", "open", group.sum, *pair, *group.key)["totals"] == wanted
    assert read(group.add(*reversed(group.sent), at="eu")) == read(group.sum)
    log = run("audit", *group.asked("eu")).stdout
    assert f"of eu for test-{group.day}" in log
    assert f"sum {read(group.parts[0])['sum'][:16]}" in log


def test_phe_reads_each_contribution_and_adds_alike(
    group: Group, judge: phe.PaillierPrivateKey
) -> None:
    assert group.public.n.bit_length() == 3072
    assert all(phe.util.miller_rabin(prime // 2, 4) for prime in (judge.p, judge.q))
    for file, ledger in zip(group.sent[:2], group.ledgers.values(), strict=True):
        assert judge.raw_decrypt(ciphertext(file)) == packed(ledger)
    eu, world, br = (phe.EncryptedNumber(group.public, ciphertext(one)) for one in group.sent)
    assert (eu + world + br).ciphertext(be_secure=False) == int(read(group.sum)["ciphertext"], 16)


def test_other_currencies_are_converted(group: Group, judge: phe.PaillierPrivateKey) -> None:
    plain = judge.raw_decrypt(ciphertext(group.contribute("eu", group.next_day)))
    charged = (plain >> (64 * SLOTS.index("charged"))) % (1 << 64) - BIAS
    assert charged == sum(round(amount * 1.25) for amount in group.foreign)
    assert group.portion("eu", "gbp")["refusal"] == "there is no current rate from usd to gbp"


def test_a_node_counts_no_merchant_of_another_jurisdiction(group: Group) -> None:
    assert group.portion("eu", "usd")["counters"] == [group.ledgers["eu"][name] for name in SLOTS]
    refusal = f"{group.merchants['world']} is of another jurisdiction"
    assert group.portion("world", "usd") == {"counters": [], "transactions": 0, "refusal": refusal}


def test_a_wrong_part_is_refused_by_name(group: Group) -> None:
    first, second, third = group.parts
    part = read(second)
    shifted = int(part["decryption"]["value"], 16) * group.public.g % group.public.nsquare
    part["decryption"]["value"] = f"{shifted:x}"
    wrong, command = group.file(part), ["totals", "open", *group.key, group.sum]
    assert "the part of holder 2 is wrong" in refused(78, *command, first, wrong)
    assert "holder 1 is given twice" in refused(78, *command, first, first)
    assert "this is not a holder's part" in refused(78, *command, first, group.sum)
    opened = must(*command, wrong, first, third)
    assert (opened["holders"], len(opened["refused"])) == ([1, 3], 1)
    assert opened["totals"]["charges"] == 175


def test_a_total_of_one_contributor_or_of_some_is_refused(group: Group, tmp_path: Path) -> None:
    alone = ["totals", "ceremony", tmp_path, "--jurisdictions", "eu", "--currency", "eur"]
    assert "one contributor" in refused(64, *alone)
    eu, world, br = group.sent
    later = [group.contribute(law, group.next_day) for law in NODES]
    forged = group.file(read(world) | {"ciphertext": read(eu)["ciphertext"]})
    for files, said in [
        ([eu], "one contributor"),
        ([eu, world], "the contribution of br is missing"),
        ([eu, eu, br], '"eu" is given twice'),
        ([eu, later[1], br], '"world" is of another period'),
        ([eu, forged, br], '"world" has a wrong signature'),
        ([*later, group.of_brazil(Counter(), group.next_day)], "figures of one contributor"),
    ]:
        assert said in refused(64, *group.addition(*files))


def test_a_holder_opens_nothing_but_one_sum_of_a_period(group: Group) -> None:
    total, holder = read(group.sum), group.fresh_holder()
    single = total | {"ciphertext": f"{ciphertext(group.sent[0]):x}"}
    cancelling = pow(ciphertext(group.sent[1]), -1, group.public.nsquare)
    other = group.add(*group.sent[:2], group.of_brazil(BRAZIL, value=cancelling))
    for file, said in [
        (group.file(single), "not that of its contributions"),
        (group.file(single | {"contributions": total["contributions"][:1]}), "one contributor"),
        (other, '"br" does not prove'),
    ]:
        assert said in refused(78, *group.part(file, holder))
    assert not list(holder.glob("periods/*"))

    assert "was used for another total" in refused(78, *group.part(other, 1))
    assert read(group.made(*group.part(group.sum, 1))) == read(group.parts[0])
    # As after a key for months.
    shutil.copy(group.parts[0], holder / f"periods/test-{group.day[:7]}.json")
    assert "was used for another total" in refused(78, *group.part(group.sum, holder))


def test_a_jurisdiction_counts_a_past_period_at_home_and_once(group: Group) -> None:
    assert read(group.contribute("eu", group.day)) == read(group.sent[0])
    assert "is not over" in refused(75, *group.contribution("eu", group.today))
    assert "is not a day" in refused(64, *group.contribution("eu", group.day[:7]))
    assert "node is in world" in refused(64, *group.contribution("eu", "2020-01-01", at="world"))
    assert read_page(f"http://{group.asked('eu')[1]}/admin/totals")[0] == 401


def test_a_report_to_an_authority_stays_in_its_jurisdiction(group: Group) -> None:
    own, other = group.merchants["eu"], group.merchants["world"]
    form = ["compliance", "report", "1099-k", group.day[:4], "--test", "--so-far"]
    text = refused(78, *form, "--into", group.file(), *group.asked("eu"))
    assert "no country" in text and own in text and other not in text
    target = f"/admin/filings?mode=test&merchant={other}&from=0.&until={group.today}"
    cluster: Any = group.cluster
    headers = signed(cluster, f"GET {target}")
    answer = wire.send(f"http://{group.asked('eu')[1]}", "GET", target, None, headers)
    assert json.loads(answer.body)["content"] == "" and b"another jurisdiction" in answer.body
