"""A cluster in production mode over three zones. It begins with the last release, is upgraded,
and gets edges. Every test leaves it whole."""

import json
import shutil
import threading
from typing import Any

import pytest
from cloud import ADDRESS, CERTIFICATE, NEW_IMAGE, OLD_IMAGE, Cloud, old_program
from gateway import CHART, Gateway, Region
from kubernetes import PATIENCE_SECONDS, Kubernetes
from metrics_api import serve_metrics
from sandbox import run
from support.bucket import REGION, bucket_server
from support.demo import binary
from support.waiting import eventually
from support.web_identity import ROLE, TokenService

ZONES = ["zone-1", "zone-2", "zone-3"]
BLUE = dict(zip(["eu-1", "eu-2", "eu-3"], ZONES, strict=True))
GREEN = dict(zip(["eu-4", "eu-5", "eu-6"], ZONES, strict=True))
BACKUP = f"""
backup:
  destination: s3://books
  endpoint: https://{ADDRESS}:9000
  region: {REGION}
  authorities: /run/sunny/https/tls.crt
"""


def node(name: str, zone: str) -> str:
    return f"--node={name}@eu/{zone}={name}.sunny.svc:7001"


@pytest.fixture(scope="module")
def tokens(cloud: Cloud) -> TokenService:
    front = cloud.enter_context(bucket_server("books"))
    service = cloud.enter_context(TokenService(front, cloud.folder))
    threading.Thread(target=service.serve_forever, daemon=True).start()
    cloud.callback(service.shutdown)
    for port, server in ((9000, front), (9001, service)):
        listener = f"{ADDRESS}:{port} ssl crt {CERTIFICATE}"
        cloud.proxy(listener, f"server mock 127.0.0.1:{server.server_port}")
    return service


@pytest.fixture(scope="module")
def gateway(cloud: Cloud) -> Gateway:
    nodes = (node(*it) for it in BLUE.items())
    gateway = Gateway(cloud, old_program(), "--production", "--replicas=3", *nodes)
    run(old_program(), "vault", "init", "--config", gateway.shop / "eu-1/node.yaml")
    return gateway


@pytest.fixture(scope="module")
def founded(cloud: Cloud, gateway: Gateway) -> Region:
    kubernetes = Kubernetes(cloud, 1, machines=3)
    kubernetes.add_disks("local", each=3)
    serve_metrics(kubernetes)
    values = {
        "image": OLD_IMAGE,
        "members": {name: {"zone": zone} for name, zone in BLUE.items()},
        "member": {"storage": {"className": "local"}, "readinessPath": "/readyz"},
    }
    region = Region(kubernetes, values)
    region.found(gateway.shop)
    region.await_members()
    region.kubectl("delete", "configmap", "first-start")
    first = f"--config={gateway.shop}/eu-1/node.yaml"
    run(old_program(), "vault", "custodians", cloud.folder / "safe", first)
    shutil.rmtree(gateway.shop / "eu-1/vault")
    region.pack(gateway.shop / "eu-1")
    gateway.enter_at(region)
    return region


def replace_members(region: Region, gateway: Gateway, former_image: str) -> dict[str, Any]:
    """By `sunny cluster upgrade`; returns its report."""
    to = (
        f"{' '.join(region.helm)} upgrade sunny {CHART} --reuse-values"
        " --set members.$SUNNY_NODE.image=$IMAGE >&2"
        f" && kubectl --kubeconfig={region.kubernetes.kubeconfig} delete pod $SUNNY_NODE-0 >&2"
    )
    admin = region.admin(min(region.values["members"]))
    upgrade = (binary(), "cluster", "upgrade", admin, gateway.operator, "--output=json")
    run(
        *(*upgrade, f"--install=IMAGE={NEW_IMAGE}; {to}", f"--revert=IMAGE={former_image}; {to}"),
        # Latency on a shared host says nothing about a release.
        *("--observe=3s", "--max-slowdown=255"),
    )
    return json.loads(run(*upgrade, "--confirm"))


@pytest.fixture(scope="module")
def upgraded(founded: Region, gateway: Gateway) -> Region:
    with gateway.paying(founded, across_releases=True):
        assert replace_members(founded, gateway, OLD_IMAGE)["state"] == "confirmed"
    founded.values["image"] = NEW_IMAGE
    del founded.values["member"]["readinessPath"]
    return founded


@pytest.fixture(scope="module")
def region(upgraded: Region, gateway: Gateway) -> Region:
    upgraded.pack(gateway.issue_edge("front", "eu-1"))
    upgraded.values["edges"] = {"name": "front", "maxReplicas": 2}
    upgraded.apply()
    eventually(lambda: len(upgraded.pods("edge")) == 2, PATIENCE_SECONDS)
    upgraded.await_edges()
    upgraded.values["api"] = {"target": "edges"}
    upgraded.apply()
    return upgraded


def members(region: Region) -> dict[str, Any]:
    """As Sunny knows them."""
    pod = f"{max(region.values['members'])}-0"
    page = region.kubectl("exec", pod, "--", "sunny", "cluster", "status", "--output=json")
    return {it["name"]: it for it in json.loads(page)["members"]}


def test_each_member_runs_in_the_zone_that_its_replicas_are_placed_by(founded: Region) -> None:
    known = eventually(lambda: members(founded), PATIENCE_SECONDS)
    for name, pod in founded.pods("member").items():
        labels = founded.kubernetes.get("node", pod["spec"]["nodeName"])["metadata"]["labels"]
        assert labels["topology.kubernetes.io/zone"] == known[name.removesuffix("-0")]["zone"]
    assert sorted(it["zone"] for it in known.values()) == ZONES


def test_an_upgrade_replaces_every_member_under_payments(upgraded: Region) -> None:
    versions = [
        upgraded.kubectl("exec", pod, "--", "sunny", "--version") for pod in upgraded.pods("member")
    ]
    assert versions == [run(binary(), "--version")] * 3
    images = {it["spec"]["containers"][0]["image"] for it in upgraded.pods("member").values()}
    assert images == {NEW_IMAGE}


def test_the_api_leads_to_edges_in_different_zones(region: Region) -> None:
    edges = region.pods("edge")
    assert len({it["spec"]["nodeName"] for it in edges.values()}) == 2

    def targets() -> set[str]:
        slices = region.kubernetes.get("endpointslices", "-lkubernetes.io/service-name=api")
        return {end["targetRef"]["name"] for it in slices["items"] for end in it["endpoints"] or []}

    eventually(lambda: targets() == set(edges), PATIENCE_SECONDS)


def test_payments_go_on_through_deleted_pods(region: Region, gateway: Gateway) -> None:
    before = {name: it["id"] for name, it in members(region).items()}
    with gateway.paying(region):
        doomed = min(region.pods("member")), min(region.pods("edge"))
        region.kubectl("delete", "pod", *doomed, "--now")
        region.await_members()
        region.await_edges()
    assert {name: it["id"] for name, it in members(region).items()} == before


def test_the_budget_allows_one_eviction_at_a_time(region: Region, gateway: Gateway) -> None:
    (first, pod), (second, _), _ = region.pods("member").items()
    machine = pod["spec"]["nodeName"]
    with gateway.paying(region) as load:
        region.kubectl("drain", machine, "--delete-emptydir-data", f"--timeout={PATIENCE_SECONDS}s")
        try:
            with pytest.raises(AssertionError, match="disruption budget"):
                region.kubernetes.evict(second)
            load.await_answers(20)
            assert region.pods("member")[first]["status"]["phase"] == "Pending"
        finally:
            region.kubectl("uncordon", machine)
        region.await_members()


def test_a_member_that_loses_its_volume_joins_anew(region: Region, gateway: Gateway) -> None:
    name = min(region.values["members"])
    before = members(region)[name]["id"]
    with gateway.paying(region):
        region.kubectl("delete", f"pvc/data-{name}-0", f"pod/{name}-0")
        region.await_members()
        run(binary(), "cluster", "wait", region.admin(name))
    assert members(region)[name]["id"] != before


def test_edges_are_replaced_without_a_lost_connection(region: Region, gateway: Gateway) -> None:
    before = region.pods("edge")
    with gateway.paying(region) as load:
        region.kubectl("rollout", "restart", "deployment/edges")
        region.await_edges()
        region.kubectl("wait", "--for=delete", "pod", *before, f"--timeout={PATIENCE_SECONDS}s")
    assert all(outcome.isdigit() for outcome in load.outcomes), load.outcomes


def test_the_autoscaler_follows_the_load(region: Region, gateway: Gateway) -> None:
    usual = region.values["edges"]
    # A goal of a hundredth of a core, which the two merchants exceed.
    region.values["edges"] = usual | {"minReplicas": 1, "cpuPercent": 2}
    region.apply()

    def await_replicas(count: int) -> None:
        eventually(lambda: len(region.pods("edge")) == count, PATIENCE_SECONDS, f"{count} edges")
        region.await_edges()

    await_replicas(1)
    with gateway.paying(region):
        await_replicas(2)
    region.values["edges"] = usual
    region.apply()


def test_backups_use_the_token_of_the_service_account(
    region: Region, gateway: Gateway, tokens: TokenService
) -> None:
    """The members take the new settings by an upgrade behind the edges."""
    folders = [gateway.shop / name for name in region.values["members"]]
    for folder in folders:
        with (folder / "node.yaml").open("a") as file:
            file.write(BACKUP)
    region.pack(*folders)
    region.values["webIdentity"] = {"role": ROLE, "endpoint": f"https://{ADDRESS}:9001"}
    region.apply()
    with gateway.paying(region):
        replace_members(region, gateway, NEW_IMAGE)
    run(binary(), "backup", "create", region.admin(folders[0].name), gateway.operator)
    pod, safe = f"{folders[0].name}-0", gateway.cloud.folder / "safe"
    for words in (["keyring", "/dev/shm/safe"], ["verify"]):
        region.kubectl("exec", pod, "--", "sunny", "backup", *words, "--config=node.yaml")
    region.kubectl("cp", f"{pod}:/dev/shm/safe", safe)
    assert (safe / "keyring").stat().st_size > 0
    assert "PUT" in tokens.front.methods and not tokens.front.wrong_signatures
    asked = {"token": tokens.forms[-1]["WebIdentityToken"], "audiences": ["sts.amazonaws.com"]}
    review = region.kubernetes.create("authentication.k8s.io/v1", "TokenReview", "", spec=asked)
    assert review["status"]["user"]["username"] == "system:serviceaccount:sunny:member"


def test_a_green_set_takes_over_behind_the_edges(region: Region, gateway: Gateway) -> None:
    def release(step: str, member: str) -> None:
        run(binary(), "release", step, region.admin(member), gateway.operator)

    green = {name: {"zone": zone, "set": "green"} for name, zone in GREEN.items()}
    with gateway.paying(region):
        release("begin", "eu-1")
        for name, zone in GREEN.items():
            run(binary(), "cluster", "join", gateway.shop, node(name, zone))
        region.pack(*(gateway.shop / name for name in GREEN), gateway.issue_edge("next", "eu-4"))
        region.values["members"] |= green
        region.values["edges"]["name"] = "next"
        region.apply()
        region.await_members()
        region.await_edges()
        release("switch", "eu-4")
        release("finish", "eu-4")
        region.values["members"] = green
        region.apply()
        region.kubectl("delete", "pvc", *(f"data-{name}-0" for name in BLUE))
        region.kubectl("rollout", "restart", "deployment/edges")
        region.await_edges()
    eventually(lambda: set(members(region)) == set(GREEN))
