"""Metrics, traces and logs of three nodes, as Prometheus, a collector and an operator read them."""

import json
import subprocess
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime

import pytest
import requests
from support.amounts import next_amount
from support.collector import Collector
from support.demo import binary, run
from support.made_cluster import free_ports
from support.paths import ROOT
from support.site import THREE, SiteCluster, must, refused, running_site
from support.waiting import eventually

TOKEN = "the-token-of-prometheus"


@pytest.fixture(scope="module")
def cluster(module_path):
    with running_site(module_path) as site, Collector() as collector:
        rules = [{"route": "POST /v1/refunds", "percent": 100}]
        traces = {"endpoint": collector.url, "percent": 0, "slower_than": "2s", "rules": rules}
        cluster = SiteCluster(site, *THREE, traces=traces)
        (module_path / "token").write_text(TOKEN + "\n")
        cluster.collector = collector
        cluster.monitored = [f"127.0.0.1:{port}" for port in free_ports(3)]
        for file, listen in zip(cluster.files, cluster.monitored, strict=True):
            cluster.configure(
                file, monitoring={"listen": listen, "token_file": f"{module_path}/token"}
            )
        yield cluster.start()
        collector.shutdown()


def pay(cluster, node=0, **headers):
    """The payment's id, its trace, and whether that is kept."""
    sale = {
        "amount": next_amount(),
        "currency": "usd",
        "confirm": "true",
        "payment_method": "pm_card_visa",
        "description": "a wheelbarrow",
    }
    answer = requests.post(
        f"http://{cluster.nodes[node]['http']}/v1/payment_intents",
        sale,
        auth=(cluster.key, ""),
        headers=headers,
        timeout=30,
    )
    _, trace, _, flags = answer.headers["traceparent"].split("-")
    return answer.json().get("id"), trace, flags == "01"


def test_one_trace_says_why_a_payment_was_slow(cluster):
    cluster.site.tell_acquirer("delay authorization 2200 count 1")
    payment, trace, _ = pay(cluster)

    spans = eventually(lambda: cluster.collector.spans(trace))
    span = next(it for it in spans if it["name"] == "acquirer 0200")
    assert span["seconds"] > 2 and span["sunny.response_code"] == "00"
    [story] = must("payments", "explain", payment, *cluster.asked)[0]["traces"]
    assert story["trace_id"] == trace
    assert sorted((it["name"], it["node"]) for it in story["spans"]) == sorted(
        (it["name"], it["service.instance.id"]) for it in spans
    )
    assert (
        "acquirer 0200 link=acquirer" in run("payments", "explain", payment, *cluster.asked).stdout
    )

    cluster.v1.refunds.create({"payment_intent": payment})
    eventually(lambda: "acquirer 0220" in [it["name"] for it in cluster.collector.spans(trace)])
    assert b"wheelbarrow" not in b"".join(cluster.collector.bodies)


def test_a_trace_of_the_caller_is_continued_over_the_nodes(cluster):
    ways = []
    for node in range(3):
        trace = f"{node + 1:032x}"
        assert pay(cluster, node, traceparent=f"00-{trace}-00f067aa0ba902b7-01")[1:] == (
            trace,
            True,
        )
        spans = {
            it["spanId"]: it
            for it in eventually(lambda trace=trace: cluster.collector.spans(trace))
        }
        way = [next(it for it in spans.values() if it["name"] == "acquirer 0200")]
        while way[-1]["parentSpanId"] != "00f067aa0ba902b7":
            way.append(spans[way[-1]["parentSpanId"]])
        ways.append(way)
    way = max(ways, key=len)
    assert [it["name"] for it in way[1:]] == [
        "serve as leader",
        "forward to the leader",
        "POST /v1/payment_intents",
    ]
    assert way[0]["service.instance.id"] != way[-1]["service.instance.id"]


def test_errors_are_always_kept_and_the_rest_by_rule(cluster):
    eventually(lambda: not pay(cluster, traceparent="00-nonsense")[2])
    cluster.site.tell_acquirer("disconnect after authorization count 1")
    _, trace, _ = pay(cluster)
    spans = eventually(lambda: cluster.collector.spans(trace))
    assert any(
        it.get("status") == {"code": 2} and it["sunny.outcome"] == "unanswered" for it in spans
    )


@pytest.mark.long
def test_the_network_gets_health_and_with_a_token_metrics(cluster):
    def get(path, token="wrong"):
        answer = requests.get(
            f"http://{cluster.monitored[0]}{path}",
            headers={"Authorization": f"Bearer {token}"},
            timeout=10,
        )
        return answer.status_code, answer.text

    pay(cluster)
    assert (get("/livez"), get("/livez", TOKEN)) == ((200, ""), (200, "live\n"))
    assert (get("/metrics")[0], get("/admin/payments", TOKEN)[0]) == (401, 404)
    assert {get(f"/admin/{it}", TOKEN)[0] for it in ("changes", "chart", "totals")} == {404}
    text = get("/metrics", TOKEN)[1]
    subprocess.run(["promtool", "check", "metrics"], input=text, text=True, check=True)
    manual = (ROOT / "docs/reference/metrics.md").read_text()
    assert [
        line
        for line in text.splitlines()
        if line.startswith("# TYPE") and line.split()[2] not in manual
    ] == []


def test_a_client_certificate_can_take_the_place_of_the_token(site):
    for name in ("server", "client", "stranger"):
        words = (
            f"openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN={name}"
        )
        words += f" -addext subjectAltName=IP:127.0.0.1 -keyout {name}.key -out {name}.crt"
        subprocess.run(words.split(), cwd=site.folder, check=True, capture_output=True)
    listen, folder = f"127.0.0.1:{free_ports(1)[0]}", site.folder
    open_to_all = SiteCluster(site, monitoring={"listen": listen})
    assert "token_file or client_authorities" in refused(78, "config", "check", *open_to_all.files)
    files = {"certificate": "server.crt", "key": "server.key", "client_authorities": "client.crt"}
    SiteCluster(
        site, monitoring={"listen": listen} | {key: f"{folder}/{it}" for key, it in files.items()}
    ).start()

    def get(name):
        pair = name and (f"{folder}/{name}.crt", f"{folder}/{name}.key")
        return requests.get(
            f"https://{listen}/metrics", verify=f"{folder}/server.crt", cert=pair, timeout=10
        )

    assert "sunny_ready 1" in get("client").text
    for name in (None, "stranger"):
        with pytest.raises(requests.ConnectionError):
            get(name)


@pytest.mark.long
def test_every_query_of_the_dashboard_has_data_in_prometheus(cluster, tmp_path):
    job = {
        "job_name": "sunny",
        "scrape_interval": "1s",
        "authorization": {"credentials": TOKEN},
        "static_configs": [{"targets": cluster.monitored}],
    }
    (tmp_path / "prometheus.yml").write_text(
        json.dumps(
            {"scrape_configs": [job], "rule_files": [f"{ROOT}/Packaging/monitoring/alerts.yaml"]}
        )
    )
    listen = f"127.0.0.1:{free_ports(1)[0]}"
    pay(cluster)

    def has_data(query):
        query = query.replace("$job", "sunny").replace("$__rate_interval", "1m")
        try:
            answer = requests.get(f"http://{listen}/api/v1/query", {"query": query}, timeout=10)
        except requests.ConnectionError:
            return False
        return answer.ok and answer.json()["data"]["result"]

    options = [
        "--config.file=prometheus.yml",
        "--storage.tsdb.path=data",
        f"--web.listen-address={listen}",
    ]
    with subprocess.Popen(["prometheus", *options], cwd=tmp_path) as prometheus:
        try:
            for panel in json.loads((ROOT / "Packaging/monitoring/dashboard.json").read_text())[
                "panels"
            ]:
                query = panel["targets"][0]["expr"]
                eventually(lambda query=query: has_data(query), within=40, what=query)
        finally:
            prometheus.kill()


def test_top_logs_and_watch_reach_all_nodes_through_one(cluster, monkeypatch):
    monkeypatch.setenv("SUNNY_ADMIN", cluster.nodes[0]["admin"])
    loads = must("top")
    assert sorted(loads) == sorted(cluster.names)
    assert all(load["memory_bytes"] > 1 << 20 for load in loads.values())
    lines = [
        json.loads(line) for line in run("logs", "--tail", 500, "-o", "json").stdout.splitlines()
    ]
    assert {it["process"] for it in lines if it["message"] == "ready"} == set(cluster.names)
    assert "no node moon" in refused(64, "logs", "moon")

    def follow(*words):
        return subprocess.Popen(
            ["timeout", "30", binary(), *words], stdout=subprocess.PIPE, text=True
        )

    with follow("logs", "-f") as logs, follow("cluster", "members", "--watch") as members:
        assert logs.stdout.readline()
        backup = cluster.back_up()
        assert any(backup in line for line in logs.stdout)
        for _ in range(2):
            assert any(line.startswith("NODE") for line in members.stdout)
        logs.terminate()
        members.terminate()


def test_configurations_pass_through_pipes(cluster, tmp_path):
    example = run("config", "example").stdout
    assert example == (ROOT / "ClusterConfigs/single.yaml").read_text()
    shown = run("config", "show", cluster.files[0]).stdout.replace('"***"', "ab" * 32)
    assert "POST /v1/refunds" in shown
    for text, code in [
        (example, 0),
        (shown, 0),
        ("", 78),
        (example + "backup: {destination: 'ftp://x'}", 78),
    ]:
        done = subprocess.run(
            [binary(), "config", "check", "-"], input=text, text=True, cwd=tmp_path, check=False
        )
        assert done.returncode == code


@pytest.mark.long
def test_a_flood_of_log_lines_is_cut(new_demo):
    """A broken connection has all its payments reversed at once, each with a line."""
    demo, count = new_demo, 400
    sale = {"currency": "usd", "confirm": "true", "payment_method": "pm_card_visa"}
    demo.control(f"silence authorization count {count}")
    sent = demo.metric("sunny_link_messages_sent_total")
    with ThreadPoolExecutor(count) as threads:
        for _ in range(count):
            threads.submit(demo.post, "/v1/payment_intents", sale | {"amount": next_amount()})
        eventually(lambda: demo.metric("sunny_link_messages_sent_total") >= sent + count)
        demo.control("disconnect")
    logs = run("logs", "--tail", 1000, "--admin", demo.node["admin"], "-o", "json").stdout
    lines = [json.loads(line) for line in logs.splitlines()]
    flood = [it for it in lines if it["message"] == "reversal started"]
    times = [datetime.fromisoformat(it["time"]) for it in flood]
    assert sum((time - times[0]).total_seconds() < 0.95 for time in times) <= 200 <= len(times)
    assert any(it["message"] == "acquirer link lost" for it in lines)
