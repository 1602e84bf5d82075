"""Models as an operator meets them: generated data, replays, files, learning and rollback."""

import json
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import stripe
from support.cluster import Cluster
from support.console import join
from support.demo import Demo, binary, run
from support.money import Merchant, operate
from support.waiting import eventually

SHORT = ["--train-days", 4, "--delay-days", 1, "--test-days", 2]


@pytest.fixture(scope="module")
def payments(module_path: Path) -> Path:
    done = run("risk", "generate", "--cards", 1000, "--days", 14)
    assert done.returncode == 0, done.stderr
    (module_path / "payments.csv").write_text(done.stdout)
    return module_path / "payments.csv"


def replay(path: Path) -> dict[str, Any]:
    done = run("risk", "replay", path, *SHORT, "--folds", 1, "-o", "json")
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout)


@pytest.mark.long
def test_a_replay_finds_fraud_however_the_file_was_saved(payments, tmp_path):
    expected = replay(payments)
    assert expected["mean"]["auc"] > 0.75 and expected["mean"]["card_precision_at_100"] > 0
    assert expected["policy"]["frauds"]["blocked"] > expected["policy"]["goods"]["blocked"]
    # A spreadsheet's export, the newest first, in which only a thirteenth day shows the order.
    header, *rows = (line.split(",") for line in payments.read_text().splitlines())
    rows.sort(key=lambda row: row[1], reverse=True)
    for row in rows:
        year, month, day = row[1][:10].split("-")
        row[1], row[4] = f"{day}/{month}/{year}{row[1][10:]}", row[4].replace(".", ",")
    lines = ["Payments", *(";".join(row) for row in [header, *rows])]
    (tmp_path / "saved.csv").write_text("\r\n".join(lines), encoding="utf-8-sig")
    assert replay(tmp_path / "saved.csv") == expected


@pytest.mark.parametrize(
    ("rows", "message"),
    [
        ("", "the file has no transactions"),
        ("1,01/02/2026 10:00,1,1,5.00,0", "--dates day-first"),
        ("1,2026-02-01 10:00,1,1,five,0", 'bad.csv:2: TX_AMOUNT "five" is not an amount'),
        ("1,2026-02-01 10:00,1,1,#DIV/0!,0", 'bad.csv:2: TX_AMOUNT "#DIV/0!" is not an amount'),
        ("1,2026-02-01 10:00,1,1,5.00,0", "a fold takes 21 days"),
    ],
)
def test_a_bad_file_is_explained(tmp_path, rows, message):
    header = "TRANSACTION_ID,TX_DATETIME,CUSTOMER_ID,TERMINAL_ID,TX_AMOUNT,TX_FRAUD"
    (tmp_path / "bad.csv").write_text(f"{header}\n{rows}\n")
    done = run("risk", "replay", tmp_path / "bad.csv")
    assert done.returncode == 78 and message in done.stderr, done.stderr


def test_only_training_needs_the_library(payments, monkeypatch):
    linked = subprocess.run(["ldd", binary()], capture_output=True, text=True, check=True).stdout
    assert "libc.so" in linked and "xgboost" not in linked
    monkeypatch.setenv("SUNNY_XGBOOST", "libnothing.so")
    done = run("risk", "replay", payments)
    assert done.returncode == 69 and "apt install libxgboost0" in done.stderr


def roles(demo: Demo) -> tuple[str | None, ...]:
    """The champion, the challenger and the previous model, which all shards agree on."""
    page = operate(demo, "risk", "models")
    assert not page["silent_shards"]
    (found,) = {
        tuple(shard.get(role, {}).get("id") for role in ("champion", "challenger", "previous"))
        for shard in page["shards"]
    }
    return found


def charge(v1: Any, amount: int, card: str = "visa") -> stripe.Charge:
    sale = {"amount": amount, "currency": "usd", "payment_method": f"pm_card_{card}"}
    try:
        made = v1.payment_intents.create({**sale, "confirm": True}).latest_charge
    except stripe.CardError as error:
        made = error.error.charge
    return v1.charges.retrieve(made)


@pytest.mark.long
def test_a_bad_model_file_is_refused_and_payments_go_on(new_demo, payments, tmp_path):
    shop, model = Merchant(new_demo), tmp_path / "fraud.model"
    eventually(lambda: run("risk", "models", "--dir", new_demo.folder).returncode == 0)

    def refusal(content: bytes) -> str:
        (tmp_path / "bad.model").write_bytes(content)
        done = run("risk", "install", tmp_path / "bad.model", "--dir", new_demo.folder)
        assert done.returncode != 0
        return done.stderr

    done = run("risk", "train", payments, "--to", model, "--train-days", 5)
    assert done.returncode == 0 and "until it is signed" in done.stderr
    assert "not signed" in refusal(model.read_bytes())
    name = operate(new_demo, "risk", "sign", model)["id"]
    signed = model.read_bytes()
    assert "truncated" in refusal(signed[:-10])
    assert "unsupported version 2" in refusal(signed[:9] + b"\2" + signed[10:])
    assert "damaged" in refusal(signed[:900] + bytes([signed[900] ^ 1]) + signed[901:])
    assert "signature is refused" in refusal(signed[:-1] + bytes([signed[-1] ^ 1]))
    assert roles(new_demo) == (None, None, None)
    assert charge(shop.v1, 1000).outcome.risk_level == "not_assessed"

    operate(new_demo, "risk", "install", model, "--champion")
    assert roles(new_demo) == (name, None, None)
    story = run("payments", "explain", charge(shop.v1, 1000).id, "--dir", new_demo.folder).stdout
    assert f"model {name} scored" in story and "amount left out" not in story
    scored = charge(shop.v1, 1000)
    shown = join(new_demo, shop.id).must("GET", f"/payment_risk/{scored.payment_intent}")
    story = run("payments", "explain", scored.id, "--dir", new_demo.folder).stdout
    assert shown["decision"]["score"] == scored.outcome.risk_score and shown["decision"]["reasons"]
    for reason in shown["decision"]["reasons"]:
        assert f"{reason['feature']} {reason['weight'] / 1000:+}" in story
    rule = ["rules", "test", "Block if :risk_score: > 50", "--key", shop.key]
    assert operate(new_demo, *rule)["warnings"] == []

    # A model of won compares no dollars.
    won = ["--to", model, "--train-days", 5, "--currency", "krw"]
    assert operate(new_demo, "risk", "train", payments, *won)["currencies"] == ["krw"]
    operate(new_demo, "risk", "install", model, "--champion")
    story = run("payments", "explain", charge(shop.v1, 1000).id, "--dir", new_demo.folder).stdout
    assert "amount left out" in story


@pytest.fixture
def cluster(tmp_path: Path) -> Iterator[Cluster]:
    cluster = Cluster(tmp_path / "cluster")
    cluster.shape = ["--nodes", 3, "--acquirers", 1]
    try:
        yield cluster.start()
        cluster.assert_reconciled()
    finally:
        cluster.stop()


@pytest.mark.long
def test_a_cluster_learns_from_its_labels_and_goes_back(cluster):
    def shop() -> Any:
        return cluster.client_at(cluster.base, 5).v1

    def trade() -> None:
        """The large payments are fraud, as each source tells in turn."""
        v1 = shop()
        for number in range(24):
            charge(v1, 1000 + 37 * number)
            charge(v1, 3000 - 41 * number)
            large = charge(v1, 90_000 + number, "createDispute" if number == 0 else "visa")
            assert large.paid
            if number == 0:
                eventually(lambda large=large: v1.charges.retrieve(large.id).disputed)
            elif number % 2:
                v1.refunds.create({"charge": large.id, "reason": "fraudulent"})
            else:
                v1.charges.update(large.id, {"fraud_details": {"user_report": "fraudulent"}})

    def learn(*options: str) -> dict[str, Any]:
        return operate(cluster, "risk", "learn", *(options or ("--test-mode", "--maturity", "0s")))

    eventually(lambda: run("risk", "models", "--dir", cluster.folder).returncode == 0)
    trade()
    assert learn("--test-mode")["payments"] == learn("--maturity", "0s")["payments"] == 0
    first = learn()
    used = {source: labels["used"] for source, labels in first["labels"].items()}
    assert (first["payments"], used) == (72, {"dispute": 1, "refund": 12, "review": 11})
    assert learn()["shadow"]["verdict"] == "undecided"
    assert roles(cluster) == (None, first["installed"], None)

    # In the shadow it decides nothing.
    trade()
    second = learn()
    assert (second["shadow"]["verdict"], second["shadow"]["payments"]) == ("better", 72)
    assert roles(cluster) == (first["installed"], second["installed"], None)
    assert charge(shop(), 2000).outcome.risk_level == "normal"
    assert charge(shop(), 90_500).outcome.type == "blocked"

    cluster.kill(*cluster.names)
    cluster.restart_all(*cluster.names)
    cluster.await_all_ready()
    eventually(lambda: charge(shop(), 2000).outcome.risk_level == "normal")
    assert charge(shop(), 90_500).outcome.type == "blocked"

    assert operate(cluster, "risk", "rollback") == {"rolled_back": first["installed"]}
    assert roles(cluster) == (None, None, None)
    assert charge(shop(), 90_500).outcome.risk_level == "not_assessed"
    log = json.dumps(operate(cluster, "audit"))
    for change in ("install", "promote", "rollback"):
        assert f"risk {change} model={first['installed']}" in log
