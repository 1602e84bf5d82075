"""Decoys, scores and limits at three nodes. Public addresses are only named in a header."""

from collections.abc import Iterator
from typing import Any

import pytest
from support import cards, checkout, wire
from support.demo import address
from support.site import THREE, SiteCluster, must, refused, running_site
from support.waiting import eventually

PROXY = "198.51.100.1"


@pytest.fixture(scope="module")
def nodes(tmp_path_factory: pytest.TempPathFactory) -> Iterator[SiteCluster]:
    with running_site(tmp_path_factory.mktemp("reputation")) as site:
        yield SiteCluster(site, *THREE, trusted_proxies=["127.0.0.1", PROXY]).start()


def firewall(nodes: SiteCluster, *arguments: object) -> Any:
    return must("firewall", *arguments, *nodes.asked)


def send(
    nodes: SiteCluster,
    source: str,
    path: str = "/v1/charges",
    key: str = "",
    form: dict[str, Any] | str | None = None,
    node: int = 0,
) -> wire.Answer:
    headers = {"X-Forwarded-For": source, "Sunny-Console": "test"}
    headers |= {"Authorization": f"Bearer {key}"} if key else {}
    base = address(nodes.nodes[node]["http"])
    return wire.send(base, "POST" if form else "GET", path, form, headers)


def statuses(nodes: SiteCluster, source: str, key: str = "") -> set[int]:
    return {send(nodes, source, key=key, node=node).status for node in range(3)}


def new_shop(nodes: SiteCluster, *options: object) -> tuple[str, str, str]:
    """Its id, its secret key and its publishable key."""
    made = must("merchants", "create", "--name", "Shop", *options, *nodes.asked)
    merchant = made["merchant"]["id"]
    public = must("keys", "create", merchant, "--publishable", *nodes.asked)
    return merchant, made["secret_key"], public["publishable_key"]


def test_a_decoy_key_answers_as_an_unknown_one_and_names_its_place(nodes: SiteCluster) -> None:
    key = firewall(nodes, "decoys", "plant", "key", "--place", 'the "old" wiki')["text"]
    unknown = send(nodes, "203.0.113.1", key=key[:-12] + "x" * 8 + key[-4:], node=1)
    decoy = send(nodes, "2001:db8:0:7::1", key=key, node=1)
    assert (decoy.status, decoy.body) == (401, unknown.body)
    assert decoy.headers.keys() == unknown.headers.keys()

    eventually(lambda: statuses(nodes, "2001:db8:0:7::2") == {403})
    assert statuses(nodes, "2001:db8:0:7::1", nodes.key) == {200}
    assert statuses(nodes, "2001:db8:0:8::1") == statuses(nodes, "203.0.113.1") == {401}
    assert 'sunny_decoy_touches_total{place="the \\"old\\" wiki"} 1\n' in nodes.read("/metrics", 1)
    eventually(lambda: "decoy touched" in nodes.log(nodes.names[1]))
    assert all(key not in nodes.log(name) for name in nodes.names)

    firewall(nodes, "lift", "2001:db8:0:7::/64")
    eventually(lambda: statuses(nodes, "2001:db8:0:7::2") == {401})


def test_a_decoy_card_bans_a_payer_and_no_shop(nodes: SiteCluster) -> None:
    _, secret, public = new_shop(nodes)
    planted = firewall(nodes, "decoys", "plant", "card", "--place", "backup")
    number = planted["text"]
    for source, key, blank in [("203.0.113.3", secret, "+"), ("203.0.113.4", public, "%20")]:
        typed = blank.join(number[start : start + 4] for start in range(0, 16, 4))
        form = f"card[exp_month]=12&card[exp_year]=2040&card%5Bnumber%5D={typed}"
        unknown = send(nodes, "203.0.113.2", "/v1/tokens", key, cards.flat_card("4500000000000007"))
        decoy = send(nodes, source, "/v1/tokens", key, form, node=2)
        assert (decoy.status, decoy.body) == (unknown.status, unknown.body)

    eventually(lambda: statuses(nodes, "203.0.113.4") == {403})
    assert statuses(nodes, "203.0.113.2") == statuses(nodes, "203.0.113.3") == {401}
    [listed] = [it for it in firewall(nodes, "decoys", "list") if it["id"] == planted["id"]]
    assert (listed["touches"], listed["shown"]) == (2, number[-4:])
    assert all(number not in nodes.log(name) for name in nodes.names)


def test_proxies_private_addresses_and_misled_browsers_are_not_banned(nodes: SiteCluster) -> None:
    misled = {"X-Forwarded-For": "203.0.113.5", "Sec-Fetch-Site": "cross-site"}
    for _ in range(6):
        wire.send(nodes.base, "GET", "/.env", None, misled)
    for source in (PROXY, "10.1.2.3", "fd00::1", "203.0.113.6, 203.0.113.7"):
        send(nodes, source, "/.env")
    eventually(lambda: statuses(nodes, "203.0.113.7") == {403})
    for source in (PROXY, "10.1.2.3", "fd00::1", "203.0.113.5", "203.0.113.6"):
        assert statuses(nodes, source) == {401}, source


def test_a_served_path_is_no_decoy(nodes: SiteCluster) -> None:
    for path in ("/", "/v1/charges", "/pay/x", "/console/", "/oauth/token"):
        planting = ["firewall", "decoys", "plant", "path", path, "--place", "wiki"]
        assert "choose an unused path" in refused(64, *planting, *nodes.asked)


def test_wrong_keys_and_sign_ins_add_up_and_declines_of_test_mode_do_not(
    nodes: SiteCluster,
) -> None:
    merchant, secret, public = new_shop(nodes, "--address-declines", 1)
    source, sale = "203.0.113.8", {"amount": 900, "currency": "usd"}
    guess = {"account": merchant, "email": "a@example.com", "password": "x" * 12, "code": "123456"}
    assert send(nodes, source, "/console/api/sign_in", form=guess, node=1).status == 401
    assert send(nodes, source, key="sk_test_typo", node=1).status == 401
    intent = send(nodes, source, "/v1/payment_intents", secret, sale).json
    form = {"client_secret": intent["client_secret"], "payment_method_data[type]": "card"}
    form |= cards.flat_card(checkout.DECLINED, "payment_method_data[card]")
    path = f"/v1/payment_intents/{intent['id']}/confirm"
    seen = [send(nodes, source, path, public, form, node=1).status for _ in range(45)]
    assert seen == [402] + [429] * 44
    for _ in range(55):
        last = send(nodes, source, "/console/api/invitation", form={"token": "x"}, node=1)
    assert last.status == 403
    eventually(lambda: statuses(nodes, source) == {403})
    [found] = firewall(nodes, "addresses", source)
    assert found["causes"] == ["unknown_key", "failed_sign_in"]


def test_limits_refuse_only_their_subjects(nodes: SiteCluster) -> None:
    merchant, secret, _ = new_shop(nodes)
    for name, key, status in [(merchant, secret, 200), ("address", "", 401)]:
        firewall(nodes, "limits", "set", name, 1)
        try:
            answers = [send(nodes, "203.0.113.9", key=key) for _ in range(20)]
            assert {it.status for it in answers} == {status, 429}
            limited = next(it for it in answers if it.status == 429)
            assert limited.headers["stripe-should-retry"] == "true"
            assert statuses(nodes, "203.0.113.9", nodes.key) == {200}
            assert send(nodes, "203.0.113.10").status == 401
        finally:
            firewall(nodes, "limits", "unset", name)
        assert statuses(nodes, "203.0.113.9", key) == {status}
