"""The Core Rule Set, MaxMind's files and CrowdSec, each with the real library or server."""

import os
import shutil
import signal
from collections.abc import Iterator
from pathlib import Path
from urllib.parse import quote

import pytest
import stripe
from mmdb_writer import MMDBWriter
from netaddr import IPSet
from support import wire
from support.checkout import fetch, new_form, new_session
from support.crowdsec import CrowdSec
from support.portal import Club, Member, Visitor
from support.site import Site, must, refused, running_site
from support.traffic import CLASSES, GuardedNode, Sample, attacks, ordinary
from support.waiting import eventually

SCRIPT = "<script>alert(1)</script>"


def write_places(file: Path, country: str) -> None:
    writer = MMDBWriter(ip_version=6, ipv4_compatible=True)
    record = {"country": {"iso_code": country}, "autonomous_system_number": 64500}
    for network in ("203.0.113.0/24", "2001:db8::/32"):
        writer.insert_network(IPSet([network]), record)
    writer.insert_network(IPSet(["192.0.2.0/24"]), {"country": "no map"})
    writer.to_db_file(str(file))


@pytest.fixture(scope="module")
def node(module_path: Path) -> Iterator[GuardedNode]:
    places = module_path / "places.mmdb"
    write_places(places, "FR")
    with running_site(module_path) as site:
        yield GuardedNode(site, countries=str(places), networks=str(places)).open_shop()


def with_notes(*texts: str) -> Sample:
    card = {name: it for name, it in next(ordinary(1)).body.items() if name.startswith("card")}
    notes = {f"metadata[n{place}]": text for place, text in enumerate(texts)}
    return Sample(body={"type": "card"} | card | notes)


def is_refused(node: GuardedNode, address: str) -> bool:
    return node.send(Sample("GET", "/v1/account", {"X-Forwarded-For": address}))[0] == 403


def test_awkward_texts_are_inspected_and_stored(node: GuardedNode) -> None:
    before = node.inspections("clean")
    for sample in ordinary(100):
        status, _, answer = node.send(sample)
        assert status == 200, (sample, answer)
        node.assert_stored_as_sent(sample, answer)
    assert node.inspections("clean") - before > 50


def send_inspected(node: GuardedNode, sample: Sample) -> tuple[int, str | None, bytes]:
    """Repeats a request that passed because a slow machine used up the inspection's budget."""

    def missed() -> int:
        return node.inspections("unfinished") + node.inspections("busy")

    def attempt() -> tuple[int, str | None, bytes]:
        before, result = missed(), node.send(sample)
        assert result[0] != 200 or missed() == before, "it was not inspected to its end"
        return result

    return eventually(attempt)


@pytest.mark.parametrize("kind", CLASSES)
def test_attacks_are_refused_or_stay_text(node: GuardedNode, kind: int) -> None:
    refusals = 0
    for sample in attacks(kind, 8):
        status, refusal, answer = send_inspected(node, sample)
        if status == 200:
            node.assert_stored_as_sent(sample, answer)
        # The API's own parser refuses multipart bodies.
        refusals += bool(refusal) or (kind, status) == (922, 400)
    assert refusals >= 4


def test_a_match_in_a_small_request_is_decided_at_any_speed(node: GuardedNode) -> None:
    before = node.inspections("unfinished")
    for _ in range(5):
        assert send_inspected(node, with_notes(*["a; b"] * 7, SCRIPT))[0] == 403
    assert node.inspections("unfinished") == before


def test_a_refusal_names_its_rule_and_no_log_has_the_text(node: GuardedNode) -> None:
    _, refusal, _ = send_inspected(node, with_notes("canary' or '1'='1"))
    explained = str(must("firewall", "explain", refusal, *node.asked))
    assert "942100" in explained and "SQL injection" in explained
    assert "canary" not in explained + node.log("eu-1")


def test_a_second_sign_counts_only_in_its_own_field(node: GuardedNode) -> None:
    assert node.send(with_notes("Lamp; cat food", "App\\Order"))[0] == 200
    assert send_inspected(node, with_notes("Lamp; cat -n food"))[0] == 403


def test_long_texts_hide_nothing_within_the_budget_and_end_at_it(node: GuardedNode) -> None:
    assert send_inspected(node, with_notes("a " * 126 + SCRIPT))[0] == 403
    assert send_inspected(node, with_notes(*["a; " * 160] * 7, SCRIPT))[0] == 403
    before = node.inspections("unfinished")
    assert node.send(Sample(body="&".join(f"a{number}=b;c" for number in range(900))))[0] == 400
    assert node.inspections("unfinished") == before + 1


def post_form(node: GuardedNode, url: str, form: dict[str, str]) -> int:
    return fetch(url, form, X_Forwarded_For=next(node.addresses)).status


def test_a_payers_comment_is_spared_only_in_its_own_form_and_session(node: GuardedNode) -> None:
    member = Member(Club(node.v1))
    home = node.v1.billing_portal.sessions.create({"customer": member.id}).url
    url, form = Visitor(f"{home}/cancel/{member.subscription_id}").form(comment=SCRIPT)
    guessed = url.replace(home, home[:-8] + "a" * 8)
    eventually(lambda: post_form(node, guessed, form) == 403)
    eventually(lambda: post_form(node, home, form) == 403)
    eventually(lambda: post_form(node, url, {"reason": SCRIPT}) == 403)
    eventually(lambda: post_form(node, f"{url}?comment={quote(SCRIPT)}", {"a": "b"}) == 403)
    assert post_form(node, url, form) == 303
    assert node.v1.subscriptions.retrieve(member.subscription_id).cancel_at


def test_a_payers_name_is_spared_until_the_session_expires(node: GuardedNode) -> None:
    paid, expired = new_session(node.v1, 700), new_session(node.v1, 700)
    form = new_form(paid.url) | {"name": SCRIPT}
    node.v1.checkout.sessions.expire(expired.id)
    eventually(lambda: post_form(node, expired.url, form) == 403)
    assert [post_form(node, paid.url, form) for _ in range(2)] == [303, 303]
    assert node.v1.checkout.sessions.retrieve(paid.id).payment_status == "paid"


def test_doubtful_numbers_pass_and_are_counted(node: GuardedNode) -> None:
    text, series = "45395787-63621486", 'sunny_card_like_texts_total{outcome="doubtful"}'
    before = node.metric(series)
    assert node.v1.customers.create({"description": text}).description == text
    session = new_session(node.v1, 700)
    assert post_form(node, session.url, new_form(session.url) | {"name": f"Ann {text}"}) == 303
    assert node.v1.checkout.sessions.retrieve(session.id).payment_status == "paid"
    assert node.metric(series) == before + 2

    def is_refused_uncounted() -> bool:
        count = node.metric(series)
        status = post_form(node, session.url, {"name": text, "other": SCRIPT})
        return (status, node.metric(series)) == (403, count)

    eventually(is_refused_uncounted)


def test_fraud_rules_know_the_country_and_follow_the_file(node: GuardedNode) -> None:
    def post(path: str) -> dict:
        rule, key = {"rule": "Block if :ip_country: = 'FR'"}, f"Bearer {node.key}"
        return wire.send(node.base, "POST", path, rule, {"Authorization": key}).json

    def pays(address: str) -> bool:
        try:
            return node.pay(1000, radar_options={"ip_address": address}).status == "succeeded"
        except stripe.CardError:
            return False

    def reload(line: str) -> None:
        node.processes["eu-1"].send_signal(signal.SIGHUP)
        eventually(lambda: f"countries and networks {line}" in node.log("eu-1"))

    assert pays("203.0.113.1")
    assert post("/v1/radar/rules/test")["matched"]["succeeded"] == 1
    assert post("/v1/radar/rules")["warnings"] == []
    assert not pays("2001:db8::1") and pays("198.51.100.1") and pays("192.0.2.1")
    file = node.site.folder / "places.mmdb"
    file.write_bytes(b"")
    reload("rejected")
    assert not pays("203.0.113.1")
    write_places(file, "DE")
    reload("reloaded")
    assert pays("203.0.113.1")


def test_the_files_of_maxmind_are_read(site: Site) -> None:
    if "SUNNY_OUTSIDE_DATA" not in os.environ:
        pytest.skip("SUNNY_OUTSIDE_DATA is not set")
    data = Path(os.environ["SUNNY_OUTSIDE_DATA"]) / "maxmind"
    countries, networks = (
        shutil.copy(data / f"GeoLite2-{kind}-Test.mmdb", site.folder) for kind in ("Country", "ASN")
    )
    node = GuardedNode(site, countries=countries, networks=networks)
    node.start()
    rule = "Block if :ip_country: in ('GB', 'JP') or :ip_network: = 1221"
    must("firewall", "rules", "add", rule, *node.asked)
    must("firewall", "rules", "enforce", "fwr_1", *node.asked)
    assert all(is_refused(node, it) for it in ("81.2.69.142", "2001:218::1", "1.128.0.1"))
    assert not is_refused(node, "89.160.20.112")


def test_a_node_names_a_file_that_it_cannot_read(site: Site) -> None:
    file = site.folder / "places.mmdb"
    start = ("node", "--config", GuardedNode(site, countries=str(file)).files[0])
    assert f"{file}: No such file" in refused(78, *start)
    write_places(file, "FR")
    whole = file.read_bytes()
    for content in (b"", whole[: len(whole) // 2], whole[len(whole) // 2 :]):
        file.write_bytes(content)
        assert str(file) in refused(78, *start)


def test_without_rules_payers_go_on(site: Site) -> None:
    node = GuardedNode(site, core_rule_set=str(site.folder)).open_shop()
    assert [node.send(with_notes(SCRIPT))[0] for _ in range(2)] == [200, 200]
    assert node.inspections("unavailable") == 2
    assert eventually(lambda: node.log("eu-1").count("Core Rule Set not loaded")) == 1
    assert "has no rules" in str(must("firewall", "status", *node.asked))


@pytest.mark.long
def test_the_bans_of_crowdsec_hold_for_strangers(site: Site) -> None:
    crowd = CrowdSec(site.folder / "crowdsec")
    crowd.start()
    try:
        crowd.tell("decisions", "add", "--ip", "203.0.113.1")
        crowd.tell("decisions", "add", "--ip", "203.0.113.2", "--type", "captcha")
        node = GuardedNode(site, crowdsec={"url": crowd.url, "key_file": str(crowd.key_file)})
        node.start()
        eventually(lambda: node.metric("sunny_crowdsec_bans") == 1)
        assert is_refused(node, "203.0.113.1") and not is_refused(node, "203.0.113.2")
        shop = {"X-Forwarded-For": "203.0.113.1", "Authorization": f"Bearer {node.key}"}
        assert node.send(Sample("GET", "/v1/account", shop))[0] == 200

        crowd.tell("decisions", "add", "--range", "2001:db8::/32")
        eventually(lambda: node.metric("sunny_crowdsec_bans") == 2)
        crowd.tell("decisions", "delete", "--ip", "203.0.113.1")
        eventually(lambda: not is_refused(node, "203.0.113.1"))

        crowd.tell("bouncers", "delete", "sunny")
        eventually(lambda: node.metric("sunny_crowdsec_up") == 0)
        eventually(lambda: "decisions not read" in node.log("eu-1"))
        assert is_refused(node, "2001:db8:7::1")
    finally:
        crowd.stop()
