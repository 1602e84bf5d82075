"""Card ranges as an operator installs them and a merchant meets them. All tables are made up."""

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import stripe
import yaml
from support.live_cards import card, live_cluster, pay
from support.site import SiteCluster, must, refused, running_site
from support.waiting import eventually

TABLE = """Range low;Range high;Country;Funding;Product
412345000;412345999;276;D;Visa Classic
41234567800;41234567899;FRA;C;Visa Premier
512345;;BR;prepaid;
"""
# Enough for three pieces.
FILLING = "".join(f"{52_000_000 + 2 * row};;US;credit;\n" for row in range(17_000))


def facts(shown: Any) -> tuple[str | None, str, str | None]:
    return shown.country, shown.funding, getattr(shown, "description", None)


def method(v1: Any, prefix: str) -> stripe.PaymentMethod:
    return v1.payment_methods.create({"type": "card", "card": card(prefix)})


def make_pack(cluster: SiteCluster, name: str, table: str, *options: str) -> tuple[Path, str]:
    source, file = cluster.folder / f"{name}.csv", cluster.folder / f"{name}.pack"
    source.write_text(table)
    made = must("ranges", "pack", source, "--to", file, "--operator", cluster.operator, *options)
    return file, made["pack"]["id"]


@pytest.fixture(scope="module")
def shop(module_path: Path) -> Iterator[tuple[SiteCluster, str]]:
    """With a pack, and its id."""
    with running_site(module_path) as site:
        cluster = live_cluster(site)
        assert facts(method(cluster.v1, "412345").card) == (None, "unknown", None)
        file, name = make_pack(cluster, "first", TABLE + FILLING, "--date", "2026-01-05")
        installed = must("packs", "install", file, *cluster.asked)
        assert installed["nodes_behind"] == installed["silent_nodes"] == []
        yield cluster, name


def test_every_node_gives_a_card_its_range(shop: tuple[SiteCluster, str]) -> None:
    cluster, _ = shop
    for client in cluster.clients():
        assert facts(method(client.v1, "412345").card) == ("DE", "debit", "Visa Classic")
        assert facts(method(client.v1, "412345678").card) == ("FR", "credit", "Visa Premier")
        assert facts(method(client.v1, "412346").card) == (None, "unknown", None)
    v1 = cluster.v1
    assert facts(v1.tokens.create({"card": card("512345")}).card) == ("BR", "prepaid", None)
    charge = pay(cluster, "412345").latest_charge
    events = v1.events.list({"type": "charge.succeeded"}).data
    [told] = [it.data.object for it in events if it.data.object.id == charge.id]
    for shown in (charge, told):
        assert facts(shown.payment_method_details.card) == ("DE", "debit", "Visa Classic")
    [found] = must("ranges", "lookup", "52033998", *cluster.asked)["ranges"]
    assert (found["low"], found["country"]) == ("52033998000", "US")
    assert "never give a card's number" in refused(64, "ranges", "lookup", "4" * 16, *cluster.asked)


def test_prices_follow_the_border_and_the_explanation_names_the_pack(
    shop: tuple[SiteCluster, str],
) -> None:
    cluster, name = shop
    for prefix, origin, cost in [
        ("412345", "domestic", 20),
        ("412345678", "regional", 100),
        ("512345", "international", 300),
        ("412346", None, 150),
    ]:
        [story] = must("payments", "explain", pay(cluster, prefix).id, *cluster.asked)
        [step] = [step for step in story["steps"] if "route" in step]
        assert (step["card"].get("origin"), step["card"]["pack"]) == (origin, name)
        assert [it["cost"] for it in step["route"]["candidates"]] == [cost, 200]
        assert name in step["details"][0]

    free = [{"origin": ["domestic", "regional", "international"], "basis_points": 0}]
    costs = [{"link": link, "basis_points": 10_000, "cards": free} for link in ("home", "abroad")]
    (cluster.folder / "free.yaml").write_text(yaml.safe_dump({"routing": {"costs": costs}}))
    [replay] = must("routing", "replay", cluster.folder / "free.yaml", *cluster.asked)["estimated"]
    # Only the card outside all ranges has a price.
    assert replay["cost"] == pytest.approx(1 / replay["attempts"], abs=0.001)


def test_rules_read_the_range(shop: tuple[SiteCluster, str]) -> None:
    cluster, _ = shop
    client = cluster.clients()[0]
    rule = "Block if :card_country: = 'br' and :card_funding: = 'prepaid' and :amount_in_eur: = 7"
    assert client.raw_request("post", "/v1/radar/rules", rule=rule).data["warnings"] == []
    with pytest.raises(stripe.CardError):
        pay(cluster, "512345", amount=700)
    assert pay(cluster, "412345", amount=700).status == "succeeded"
    with pytest.raises(stripe.InvalidRequestError, match="expected one of"):
        client.raw_request("post", "/v1/radar/rules", rule="Block if :card_country: = 'UK'")


def test_erasure_leaves_country_and_funding(shop: tuple[SiteCluster, str]) -> None:
    cluster, _ = shop
    person = cluster.v1.customers.create({"name": "Erika Mustermann"})
    charge = pay(cluster, "412345", customer=person.id).latest_charge
    must("vault", "erase", person.id, *cluster.asked)
    shown = cluster.v1.charges.retrieve(charge.id).payment_method_details.card
    assert facts(shown) == ("DE", "debit", None)


def test_a_bad_pack_is_refused(shop: tuple[SiteCluster, str], tmp_path: Path) -> None:
    cluster, name = shop

    def refusal(code: int, content: bytes) -> str:
        (tmp_path / "bad.pack").write_bytes(content)
        return refused(code, "packs", "install", tmp_path / "bad.pack", *cluster.asked)

    short = make_pack(cluster, "short", TABLE)[0].read_bytes()
    assert "--force" in refusal(64, short)
    assert "truncated" in refusal(78, short[:-1])
    assert "damaged" in refusal(78, short[:-1] + b"!")
    assert "not a pack" in refusal(78, TABLE.encode())
    # Another day, under the same signature.
    assert "does not match the file" in refusal(
        64, short[:11] + bytes([short[11] ^ 2]) + short[12:]
    )
    late = make_pack(cluster, "late", TABLE, "--date", "2999-01-01")[0]
    assert "in the future" in refusal(64, late.read_bytes())
    must("ranges", "pack", cluster.folder / "short.csv", "--to", tmp_path / "unsigned.pack")
    assert "not signed" in refusal(78, (tmp_path / "unsigned.pack").read_bytes())
    (tmp_path / "bad.csv").write_text(TABLE + "4,12346E+15;;DE;;\n")
    told = refused(78, "ranges", "pack", tmp_path / "bad.csv", "--to", tmp_path / "bad.pack")
    assert "bad.csv:5" in told and "import the column as text" in told
    assert must("packs", "list", *cluster.asked)["kinds"][0]["current"]["id"] == name


@pytest.mark.long
def test_a_pack_outlives_disks_and_a_restore_and_is_rolled_back(
    shop: tuple[SiteCluster, str],
) -> None:
    original, first_name = shop
    second, second_name = make_pack(original, "second", TABLE.replace("276", "AT"))
    stored = method(original.v1, "412345")
    backup = original.back_up()
    must("packs", "install", second, "--force", *original.asked)
    original.lose_disk("ap-1")
    original.start_node("ap-1")
    original.await_all_ready()
    assert method(original.clients()[2].v1, "412345").card.country == "AT"
    assert original.v1.payment_methods.retrieve(stored.id).card.country == "DE"
    log = json.dumps(must("audit", *original.asked))
    assert f"{second_name} installed" in log and "piece" not in log
    original.back_up()
    copy = SiteCluster(original.site, like=original)
    [restored] = must("backup", "restore", "--backup", backup, *copy.files)
    [dropped] = restored["dropped"]
    assert f"the card-ranges pack from {first_name} to {second_name}" in dropped

    must("packs", "rollback", "card-ranges", *original.asked)
    assert [method(it.v1, "412345").card.country for it in original.clients()] == ["DE"] * 3
    assert "nor a pack in use" in refused(64, "packs", "rollback", second_name, *original.asked)

    copy.start(until="restored, and closed")
    found = eventually(lambda: must("ranges", "lookup", "52033998", *copy.asked))
    assert found["pack"] == first_name
