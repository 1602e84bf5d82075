"""Merchants and keys as data of the cluster: operators' commands, and what merchants see."""

import json
import shutil
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import stripe
from support import wire
from support.amounts import next_amount
from support.demo import Demo, address, run
from support.waiting import eventually


@pytest.fixture(scope="module")
def cluster(module_path: Path) -> Iterator[Demo]:
    """Three nodes, as a key has to work at each."""
    demo = Demo(module_path / "cluster", nodes=3)
    try:
        demo.start()
        eventually(lambda: tell(demo, "merchants", "list"), within=30)
        yield demo
        demo.assert_reconciled()
    finally:
        demo.stop()


def tell(demo: Demo, *arguments: object) -> Any:
    """The answer of a command, in JSON."""
    done = run(*arguments, "--dir", demo.folder, "--output", "json")
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout)


def test_a_named_demo_ignores_the_operator_of_a_sourced_one(
    cluster: Demo, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    merchant = tell(cluster, "merchants", "list")[0]["id"]
    command = ["merchants", "exempt", "--merchant", merchant, "--field", "metadata[gift]"]
    command += ["--dir", cluster.folder]
    monkeypatch.setenv("SUNNY_OPERATOR", str(tmp_path / "operator"))
    assert str(tmp_path) in run(*command).stderr
    monkeypatch.setenv("SUNNY_DEMO", str(tmp_path))
    assert run(*command).returncode == 0


def make(demo: Demo, name: str = "Corner Shop") -> tuple[str, str]:
    made = tell(demo, "merchants", "create", "--name", name)
    return made["merchant"]["id"], made["secret_key"]


def statuses(demo: Demo, key: str, target: str = "/v1/payment_intents") -> list[int]:
    """What each node answers to a key."""
    headers = {"Authorization": f"Bearer {key}"}
    return [
        wire.send(address(node["http"]), "GET", target, None, headers).status for node in demo.nodes
    ]


def test_a_new_merchant_is_paid_at_every_node(cluster: Demo) -> None:
    merchant, key = make(cluster)
    for node in cluster.nodes:
        client = stripe.StripeClient(key, base_addresses={"api": address(node["http"])})
        payment = client.v1.payment_intents.create(
            {
                "amount": next_amount(),
                "currency": "usd",
                "payment_method": "pm_card_visa",
                "confirm": True,
            }
        )
        assert payment.status == "succeeded"
        assert client.v1.accounts.retrieve_current().id == merchant
    assert statuses(cluster, cluster.key) == [200, 200, 200]


def test_a_key_works_at_every_node_until_it_is_revoked(cluster: Demo) -> None:
    merchant, first = make(cluster)
    second = tell(cluster, "keys", "create", merchant, "--name", "till")
    assert statuses(cluster, second["secret_key"]) == [200, 200, 200]
    tell(cluster, "keys", "revoke", merchant, second["number"])
    assert statuses(cluster, second["secret_key"]) == [401, 401, 401]
    rolled = tell(cluster, "keys", "roll", merchant, 1, "--keep", "1h")
    assert statuses(cluster, first) == statuses(cluster, rolled["secret_key"]) == [200] * 3
    keys = tell(cluster, "keys", "list", merchant)
    assert [key["is_valid"] for key in keys] == [True, False, True]


def test_a_restricted_key_does_what_it_names(cluster: Demo) -> None:
    merchant, _ = make(cluster)
    made = tell(cluster, "keys", "create", merchant, "--access", "charges:read")
    assert made["secret_key"].startswith("rk_test_")
    assert statuses(cluster, made["secret_key"], "/v1/charges") == [200, 200, 200]
    assert statuses(cluster, made["secret_key"]) == [403, 403, 403]


def test_live_keys_and_test_keys_see_different_objects(cluster: Demo) -> None:
    merchant, key = make(cluster)
    live = tell(cluster, "keys", "create", merchant, "--live")["secret_key"]
    url = address(cluster.nodes[0]["http"])
    made = wire.send(url, "POST", "/v1/customers", {}, {"Authorization": f"Bearer {key}"}).json
    assert statuses(cluster, key, f"/v1/customers/{made['id']}") == [200, 200, 200]
    assert statuses(cluster, live, f"/v1/customers/{made['id']}") == [404, 404, 404]


def test_the_merchant_of_the_files_becomes_an_account(cluster: Demo) -> None:
    def followers() -> list[Any]:
        merchants = tell(cluster, "merchants", "list")
        return [merchant for merchant in merchants if merchant["follows_files"]]

    eventually(followers, within=30, what="the nodes have agreed on their files")
    [own] = followers()
    assert (own["basis_points"], own["fixed_minor_units"]) == (290, 30)
    changed = tell(cluster, "merchants", "update", own["id"], "--basis-points", 100)
    assert (changed["basis_points"], changed["follows_files"]) == (100, False)
    payment = cluster.client.v1.payment_intents.create(
        {
            "amount": 10_000,
            "currency": "usd",
            "payment_method": "pm_card_visa",
            "confirm": True,
            "expand": ["latest_charge.balance_transaction"],
        }
    )
    assert payment.latest_charge.balance_transaction.fee == 130


def test_changes_are_logged_with_their_operator(cluster: Demo) -> None:
    merchant, _ = make(cluster, "Söhne & Co")
    tell(cluster, "merchants", "update", merchant, "--fixed-minor-units", 7)
    log = tell(cluster, "audit", "--verify")
    assert log["is_verified"]
    request, result = log["lines"][-2:]
    assert request["operator"] == "demo"
    assert request["request"] == f"merchants update merchant={merchant} fixed_minor_units=7"
    assert result["of_line"] == request["number"]
    assert result["result"] == "fixed fee 30 -> 7"


def test_a_change_without_a_certificate_is_refused(cluster: Demo, tmp_path: Path) -> None:
    admin = cluster.nodes[0]["admin"].removeprefix("http://")
    create = ["merchants", "create", "--name", "Nobody's", "--admin", admin]
    before = tell(cluster, "merchants", "list")
    unsigned = run(*create)
    assert unsigned.returncode == 78
    assert "operator's certificate" in unsigned.stderr
    # One of another cluster with the same name.
    other = tmp_path / "other"
    made = run("cluster", "init", other, "--name", "demo", "--node", "a@eu=127.0.0.1:7001")
    assert made.returncode == 0, made.stderr
    folder = tmp_path / "eve"
    made = run(
        "cluster", "operator", "create", "eve", "--folder", other / "authority", "--into", folder
    )
    assert made.returncode == 0, made.stderr
    foreign = run(*create, "--operator", folder)
    assert foreign.returncode == 78
    assert "not issued by this cluster's authority" in foreign.stderr
    # The key of one, and the certificate of another.
    shutil.copy(cluster.folder / "operator" / "operator.crt", folder / "operator.crt")
    mixed = run(*create, "--operator", folder)
    assert mixed.returncode == 78
    assert tell(cluster, "merchants", "list") == before


def test_changes_of_the_cluster_are_logged_too(cluster: Demo) -> None:
    done = run("cluster", "flags", "set", "rebalancing", "on", "--dir", cluster.folder)
    assert done.returncode == 0, done.stderr
    [request] = [
        line
        for line in tell(cluster, "audit")["lines"]
        if "cluster flag" in line.get("request", "")
    ]
    assert request["operator"] == "demo"


@pytest.mark.parametrize(
    "arguments",
    [
        ("merchants", "update", "acct_00000000000000001", "--name", "a"),
        ("merchants", "show", "acct_x"),
        ("keys", "create", "acct_x"),
        ("keys", "create", "acct_00000000000000001"),
        ("keys", "revoke", "acct_00000000000000001", 1),
        ("keys", "create", "acct_00000000000000001", "--access", "everything"),
        ("merchants", "create", "--name", "a\x1b[2Jb"),
        ("merchants", "create", "--name", ""),
    ],
)
def test_what_cannot_be_is_refused(cluster: Demo, arguments: tuple[object, ...]) -> None:
    done = run(*arguments, "--dir", cluster.folder)
    assert done.returncode == 64, (done.stdout, done.stderr)


def test_a_key_number_beyond_any_is_refused_at_every_node(cluster: Demo) -> None:
    merchant = tell(cluster, "merchants", "create", "--name", "Shop")["merchant"]["id"]
    for node in cluster.nodes:
        asked = ["--admin", node["admin"], "--operator", cluster.folder / "operator"]
        done = run("keys", "revoke", merchant, 2**31, *asked)
        assert done.returncode == 64, (done.stdout, done.stderr)


def test_a_card_that_was_declined_too_often_is_not_tried_again(cluster: Demo) -> None:
    made = tell(cluster, "merchants", "create", "--name", "Tried Shop", "--card-declines", "3")
    client = stripe.StripeClient(
        made["secret_key"], base_addresses={"api": cluster.base}, max_network_retries=0
    )

    def charge(token: str) -> None:
        client.v1.charges.create({"amount": 500, "currency": "usd", "source": token})

    for _ in range(3):
        with pytest.raises(stripe.CardError):
            charge("tok_chargeDeclined")
    with pytest.raises(stripe.RateLimitError) as caught:
        charge("tok_chargeDeclined")
    assert caught.value.error.code == "card_decline_rate_limit_exceeded"
    with pytest.raises(stripe.RateLimitError) as caught:
        client.v1.setup_intents.create(
            {"payment_method": "pm_card_visa_chargeDeclined", "confirm": True}
        )
    assert caught.value.error.code == "card_decline_rate_limit_exceeded"
    charge("tok_visa")


def test_an_address_with_too_many_declines_still_gets_old_answers(cluster: Demo) -> None:
    made = tell(cluster, "merchants", "create", "--name", "Far Shop", "--address-declines", "2")
    client = stripe.StripeClient(
        made["secret_key"], base_addresses={"api": cluster.base}, max_network_retries=0
    )

    def charge(token: str, key: str) -> stripe.Charge:
        return client.v1.charges.create(
            {"amount": 500, "currency": "usd", "source": token}, {"idempotency_key": key}
        )

    paid = charge("tok_visa", "first")
    for number in range(2):
        with pytest.raises(stripe.CardError):
            charge("tok_chargeDeclined", f"declined {number}")
    with pytest.raises(stripe.RateLimitError) as caught:
        charge("tok_visa", "second")
    assert caught.value.error.code == "rate_limit"
    assert charge("tok_visa", "first").id == paid.id
    with pytest.raises(stripe.CardError):
        charge("tok_chargeDeclined", "declined 1")


def test_the_largest_settings_are_stored(cluster: Demo) -> None:
    largest = {"card_declines": 10**9, "address_declines": 10**9, "key_requests": 10**9}
    options = [f"--{name.replace('_', '-')}={value}" for name, value in largest.items()]
    options += ["--basis-points=10000", "--fixed-minor-units=100000"]
    options += ["--dispute-minor-units=10000000"]
    made = tell(cluster, "merchants", "create", "--name", "Large Shop", *options)
    assert largest.items() <= made["merchant"].items()
    v1 = stripe.StripeClient(made["secret_key"], base_addresses={"api": cluster.base}).v1
    sale = {"amount": 99_999_999, "currency": "usd", "payment_method": "pm_card_visa"}
    assert v1.payment_intents.create({**sale, "confirm": True}).status == "succeeded"


def test_a_key_is_used_as_often_as_its_merchant_may(cluster: Demo) -> None:
    made = tell(cluster, "merchants", "create", "--name", "Quick Shop", "--key-requests", "1")
    client = stripe.StripeClient(
        made["secret_key"], base_addresses={"api": cluster.base}, max_network_retries=0
    )
    with pytest.raises(stripe.RateLimitError):
        for _ in range(200):
            client.v1.customers.list({"limit": 1})
