"""A Sunny cluster in Kubernetes, made and operated by the commands of
docs/operate/kubernetes.md and docs/reference/cluster/kubernetes.md."""

import json
import secrets
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from cloud import ADDRESS, CERTIFICATE, KEY, ROOT, Cloud
from kubernetes import PATIENCE_SECONDS, Kubernetes
from sandbox import run
from support.demo import binary
from support.journal import AcquirerJournal
from support.load import Load, Request
from support.made_cluster import free_ports
from support.waiting import eventually
from support.wire import Answer

PACKAGING = ROOT / "Packaging/kubernetes"
CHART = PACKAGING / "chart"
# No registry, and all machines share the host's processors.
SMALL = [
    "--set=imagePullPolicy=Never,api.drainSeconds=5",
    "--set=member.resources.requests.cpu=500m,member.resources.requests.memory=256Mi",
]


class Region:
    """A release of the chart, whose values are a file."""

    def __init__(self, kubernetes: Kubernetes, values: dict[str, Any], *files: Path):
        self.kubernetes, self.kubectl = kubernetes, kubernetes.kubectl
        self.values, self.files = values, files
        self._ports: dict[str, int] = {}
        self.helm = ["helm", f"--kubeconfig={kubernetes.kubeconfig}"]
        self.kubectl("create", "secret", "tls", "https", "--cert", CERTIFICATE, "--key", KEY)
        token = f"--from-literal=token={secrets.token_hex()}"
        self.kubectl("create", "secret", "generic", "monitoring", token)
        kubernetes.cloud.callback(self._keep_description)

    def _keep_description(self) -> None:
        text = self.kubectl("get", "pods,hpa,pdb,events", "--output=wide")
        self.kubernetes.cloud.write(f"{self.kubernetes.name}/objects.txt", text)

    def pack(self, *folders: Path) -> None:
        self.kubectl("apply", "--server-side", "-f-", stdin=run(PACKAGING / "pack.py", *folders))

    def apply(self) -> None:
        options = [*(f"--values={it}" for it in (*self.files, "-")), *SMALL]
        command = (*self.helm, "upgrade", "--install", "sunny", CHART, *options)
        run(*command, stdin=json.dumps(self.values))

    def found(self, shop: Path) -> None:
        self.pack(*(shop / name for name in self.values["members"]))
        self.kubectl("create", "configmap", "first-start", "--from-literal=yes=")
        self.apply()

    def await_members(self) -> None:
        self.kubernetes.await_ready(*(f"pod/{name}-0" for name in self.values["members"]))

    def await_edges(self) -> None:
        self.kubectl("rollout", "status", "deployment/edges", f"--timeout={PATIENCE_SECONDS}s")

    def pods(self, component: str) -> dict[str, Any]:
        """By name, without those that are ending."""
        found = self.kubernetes.get("pods", f"--selector=app.kubernetes.io/component={component}")
        pods = (it for it in found["items"] if "deletionTimestamp" not in it["metadata"])
        return {it["metadata"]["name"]: it for it in pods}

    def admin(self, member: str) -> str:
        """The option for a port that leads to the member's admin port, also behind a restart."""
        if member not in self._ports:
            self._ports[member] = self._forward(member)
        option = f"--admin=127.0.0.1:{self._ports[member]}"
        eventually(lambda: run(binary(), "cluster", "members", option), PATIENCE_SECONDS)
        return option

    def _forward(self, member: str) -> int:
        [port] = free_ports(1)
        self.kubernetes.cloud.start(
            f"forward-{member}",
            *("sh", "-c", 'while :; do setpriv --pdeathsig=KILL "$@"; sleep 1; done', "sh"),
            *("kubectl", f"--kubeconfig={self.kubernetes.kubeconfig}", "port-forward"),
            *(f"{member}-0", f"{port}:8081"),
        )
        return port


class PacedLoad(Load):
    """Leaves the processors to Kubernetes."""

    def _try(self, request: Request) -> Answer | None:
        self._stopping.wait(0.25)
        return super()._try(request)


class Gateway:
    """The operator's folder, the acquirer, and the merchant's side."""

    def __init__(self, cloud: Cloud, program: str, *options: str):
        self.cloud, self.shop, self.base = cloud, cloud.folder / "shop", ""
        self.journal = AcquirerJournal(cloud.folder / "acquirer.sqlite")
        link, control = (f"127.0.0.1:{port}" for port in free_ports(2))
        listeners = ("--listen", link, "--control", control)
        cloud.start("acquirer", binary(), "acquirer", *listeners, "--journal", self.journal.path)
        cloud.proxy(f"{ADDRESS}:8583", f"server acquirer {link}")
        acquirer = f"--acquirer=acquirer={ADDRESS}:8583"
        made = run(program, "cluster", "init", self.shop, acquirer, *options, "--output=json")
        self.key: str = json.loads(made)["secret_key"]
        self.authority = f"--folder={self.shop}/authority"
        anna = cloud.folder / "anna"
        run(binary(), "cluster", "operator", "create", "anna", self.authority, "--into", anna)
        self.operator = f"--operator={anna}"

    def issue_edge(self, name: str, member: str) -> Path:
        folder = self.cloud.folder / name
        like = f"--config={self.shop}/{member}/node.yaml"
        run(binary(), "edge", "issue", name, self.authority, like, "--into", folder)
        return folder

    def enter_at(self, region: Region) -> None:
        """Merchants use this region's Service. They speak plain HTTP, to which TLS is added."""
        [port] = free_ports(1)
        balancer = region.kubernetes.balance("api")
        self.cloud.proxy(f"127.0.0.1:{port}", f"server api {balancer} ssl ca-file {CERTIFICATE}")
        self.base = f"http://127.0.0.1:{port}"

    def reconcile(self, admin: str) -> None:
        journal = f"--journal=acquirer={self.journal.path}"
        run(binary(), "reconcile", admin, self.operator, journal, "--timeout=120s")

    @contextmanager
    def paying(self, region: Region, across_releases: bool = False) -> Iterator[Load]:
        """Merchants pay before, during and after; then each answer is held against the acquirer."""
        begun = time.monotonic()
        load = PacedLoad(self, thread_count=2)
        try:
            load.await_answers(10)
            load.outcomes.clear()
            yield load
            load.await_answers(20)
        finally:
            load.stop()
        seconds = time.monotonic() - begun
        print(f"{len(load.payments)} payments in {seconds:.0f} s; attempts: {dict(load.outcomes)}")
        self.reconcile(region.admin(min(region.values["members"])))
        # The check retries nothing, and leaders may still move. A wrong answer stays wrong.
        eventually(lambda: [load.check(across_releases=across_releases)], within=60)
        assert any(it.told[0][1].json.get("status") == "succeeded" for it in load.payments[-10:])
