"""The package on a bare Debian 12 without Swift, the image, and the manifests for Kubernetes."""

import base64
import configparser
import io
import json
import os
import shutil
import subprocess
import sys
import tarfile
import zlib
from collections.abc import Iterator
from pathlib import Path

import kubernetes_validate
import pytest
import stripe
import yaml
from support import cards
from support.demo import binary, run
from support.made_cluster import free_ports
from support.paths import ROOT
from support.waiting import eventually

pytestmark = pytest.mark.long

MIRROR = os.environ.get("DEBIAN_MIRROR", "http://deb.debian.org/debian")
# A worker's own network has no way to the mirror.
ONLINE = ["nsenter", "--net", f"--target={os.getppid()}"]


class Machine:
    """A Debian in a folder, with this machine's network."""

    def __init__(self, root: Path):
        self.root = root

    def run(self, *command: str) -> str:
        done = subprocess.run(
            ["chroot", str(self.root), *command], capture_output=True, text=True, check=False
        )
        assert done.returncode == 0, f"{command}: {done.stdout}{done.stderr}"
        return done.stdout


def unpack_debian(root: Path) -> None:
    """A bare Debian with today's list of packages. It is made once, and kept with the Python."""
    kept = Path(sys.prefix) / f"bookworm-{zlib.crc32(MIRROR.encode()):08x}.tar"
    if kept.exists():
        root.mkdir()
        subprocess.run(["tar", "--numeric-owner", "-xf", kept, "-C", root], check=True)
        subprocess.run([*ONLINE, "chroot", root, "apt-get", "update", "-qq"], check=True)
        return
    options = ["--variant=minbase", "--include=ca-certificates", "bookworm", root, MIRROR]
    subprocess.run([*ONLINE, "debootstrap", *options], check=True, capture_output=True)
    unfinished = kept.with_suffix(f".{os.getpid()}")
    subprocess.run(["tar", "--numeric-owner", "-cf", unfinished, "-C", root, "."], check=True)
    unfinished.rename(kept)


@pytest.fixture(scope="module")
def machine(module_path: Path) -> Iterator[Machine]:
    if os.geteuid() != 0 or not shutil.which("debootstrap"):
        pytest.skip("needs root and debootstrap")
    root = module_path / "debian"
    unpack_debian(root)
    # Fast instead of small.
    package = [ROOT / "Packaging" / "deb", binary(), root / "packages", "none"]
    subprocess.run(package, check=True, capture_output=True)
    machine = Machine(root)
    # A program looks itself up in /proc when it starts another of its kind.
    subprocess.run(["mount", "-t", "proc", "proc", root / "proc"], check=True)
    try:
        files = sorted(path.name for path in (root / "packages").iterdir())
        install = ["apt-get", "install", "-y", "-qq", *[f"/packages/{name}" for name in files]]
        subprocess.run([*ONLINE, "chroot", root, *install], check=True)
        yield machine
    finally:
        subprocess.run(["umount", root / "proc"], check=True)


def test_a_payment_is_taken_where_no_swift_is(machine: Machine) -> None:
    assert not shutil.which("swift", path=str(machine.root / "usr/bin"))
    machine.run("sunny", "demo", "--nodes", "1", "--acquirers", "1", "--dir", "/shop", "--detach")
    try:
        demo = json.loads((machine.root / "shop/demo.json").read_text())
        client = stripe.StripeClient(
            demo["api_key"], base_addresses={"api": demo["nodes"][0]["http"]}
        )
        payment = client.v1.payment_intents.create(
            {"amount": 1099, "currency": "usd", "payment_method": "pm_card_visa", "confirm": True}
        )
        assert payment.status == "succeeded"
    finally:
        machine.run("sunny", "demo", "stop", "--dir", "/shop")


def test_the_service_has_a_user_of_its_own(machine: Machine) -> None:
    assert machine.run("stat", "-c", "%U %a", "/var/lib/sunny", "/etc/sunny").split("\n") == [
        "sunny 700",
        "sunny 700",
        "",
    ]
    unit = (machine.root / "lib/systemd/system/sunny.service").read_text()
    assert "User=sunny" in unit
    # What ExecReload runs, and what webhooks and buckets are verified with.
    machine.run("/bin/kill", "--version")
    assert "ca-certificates" in machine.run("dpkg-query", "-Wf", "${Depends}", "sunny")
    example = (machine.root / "usr/share/doc/sunny/examples/single.yaml").read_text()
    (machine.root / "etc/sunny/node.yaml").write_text(
        example.replace("../data/", "/var/lib/sunny/")
    )
    machine.run("chown", "sunny", "/etc/sunny/node.yaml")
    as_sunny = ["setpriv", "--reuid=sunny", "--regid=sunny", "--clear-groups"]
    machine.run(*as_sunny, "sunny", "config", "check", "/etc/sunny/node.yaml")


def test_each_node_of_a_machine_has_its_own_folders(machine: Machine) -> None:
    unit = configparser.ConfigParser(interpolation=None)
    unit.read(machine.root / "lib/systemd/system/sunny@.service")
    service = unit["Service"]
    assert unit["Unit"]["ConditionPathExists"] == "/etc/sunny/%i/node.yaml"
    assert "--config /etc/sunny/%i/node.yaml" in service["ExecStart"]
    assert service["WorkingDirectory"] == "/var/lib/" + service["StateDirectory"]
    assert service["StateDirectory"] == "sunny/%i"
    assert service["ReadWritePaths"] == "/etc/sunny/%i -/srv/sunny"


def test_production_starts_as_the_service_user(machine: Machine) -> None:
    peers, http, admin, acquirer = free_ports(4)
    sunny = ["setpriv", "--reuid=sunny", "--regid=sunny", "--clear-groups", "sunny"]
    made = machine.run(
        *(*sunny, "cluster", "init", "/var/lib/sunny/shop", "--production", "--output", "json"),
        *(f"--node=eu-1@eu=127.0.0.1:{peers}", f"--http-port={http}", f"--admin-port={admin}"),
        f"--acquirer=absent=127.0.0.1:{acquirer}",
    )
    file = ["--config", "/var/lib/sunny/shop/eu-1/node.yaml"]
    machine.run(*sunny, "vault", "init", *file)
    client = stripe.StripeClient(
        json.loads(made)["secret_key"],
        base_addresses={"api": f"http://127.0.0.1:{http}"},
        max_network_retries=6,
    )
    with subprocess.Popen(["chroot", machine.root, *sunny, "node", *file]) as node:
        try:
            method = client.v1.payment_methods.create({"type": "card", "card": cards.card()})
            assert method.card.last4 == "4242"
            assert "pkcs11, available" in machine.run(*sunny, "vault", "status", *file)
        finally:
            node.terminate()


def test_manual_and_completions_are_there(machine: Machine) -> None:
    share = machine.root / "usr/share"
    assert (share / "man/man1/sunny-cluster.1.gz").exists()
    completions = (share / "bash-completion/completions/sunny").read_text()
    assert "--config" in completions and "--backend" in completions
    assert "CHAOS RUN" in machine.run("zcat", "/usr/share/man/man1/sunny-chaos.1.gz")
    assert (share / "sunny/monitoring/alerts.yaml").exists()
    for page in ("docs/README.md", "CHANGELOG.md", "ClusterConfigs/single.yaml"):
        assert (share / "doc/sunny" / page).is_file()
    for bill in ("materials", "ciphers"):
        assert json.loads((share / f"sunny/{bill}.cdx.json").read_text())["components"]


def test_the_laboratory_is_there_with_its_scenarios(machine: Machine) -> None:
    assert "leader-killed" in machine.run("sunny", "chaos", "list")


@pytest.fixture
def manifests(tmp_path):
    nodes = [f"--node={it}@{it[:2]}={it}.peers.sunny.svc:7001" for it in ("eu-0", "eu-1", "us-0")]
    assert run("cluster", "init", tmp_path / "shop", "--production", *nodes).returncode == 0
    assert run("vault", "init", "--config", tmp_path / "shop/eu-0/node.yaml").returncode == 0
    render = [ROOT / "Packaging/kubernetes/render.py", tmp_path / "shop", "example.com/sunny:1"]
    return list(yaml.safe_load_all(subprocess.check_output(render)))


def test_the_manifests_fit_the_schemas_of_kubernetes(manifests):
    for manifest in manifests:
        kubernetes_validate.validate(manifest, "1.35", strict=True)
    assert [it["spec"]["replicas"] for it in manifests if it["kind"] == "StatefulSet"] == [2, 1]


def test_pods_are_probed_for_their_own_faults_and_see_the_offer_of_a_first_start(
    manifests: list[dict],
) -> None:
    stateful = next(it for it in manifests if it["kind"] == "StatefulSet")
    [container] = stateful["spec"]["template"]["spec"]["containers"]
    assert container["readinessProbe"]["httpGet"]["path"] == "/healthz"
    variables = {it["name"]: it["value"] for it in container["env"]}
    mounts = {it["name"]: it["mountPath"] for it in container["volumeMounts"]}
    assert variables["SUNNY_FIRST_START_OFFER"] == mounts["first-start"] + "/yes"


def test_a_pod_has_its_own_listeners_and_keeps_how_clients_connect(tmp_path: Path) -> None:
    assert run("cluster", "init", tmp_path / "shop", "--node=eu-0@eu=eu-0:7001").returncode == 0
    file = tmp_path / "shop/eu-0/node.yaml"
    https = "\nlisten:\n  https: 10.0.0.1:443\n  certificate: a\n  key: b\n  minimum_tls: 1.2\n"
    monitoring = "monitoring:\n  listen: 10.0.0.1:9000\n  token_file: token\n"
    file.write_text(file.read_text().replace("\nlisten:\n", https) + monitoring)
    rendered = subprocess.check_output(
        [ROOT / "Packaging/kubernetes/render.py", file.parents[1], "i"]
    )
    secret = next(it for it in yaml.safe_load_all(rendered) if it["kind"] == "Secret")
    with tarfile.open(fileobj=io.BytesIO(base64.b64decode(secret["data"]["eu-0"]))) as files:
        assert "data/first-start" not in files.getnames()
        file.write_bytes(files.extractfile("node.yaml").read())
    shown = json.loads(run("config", "show", file, "--output", "json").stdout)
    assert (shown["listen"]["https"], shown["listen"]["minimum_tls"]) == ("0.0.0.0:8443", "1.2")
    assert shown["monitoring"]["listen"] == "0.0.0.0:9464"


def test_systemd_gives_up_only_where_a_restart_cannot_help() -> None:
    unit = configparser.ConfigParser(interpolation=None)
    unit.read(ROOT / "Packaging/sunny.service")
    assert unit["Unit"]["StartLimitIntervalSec"] == "0"
    final = unit["Service"]["RestartPreventExitStatus"].split()
    assert unit["Service"]["ExecStart"].split("--removed-exit-code ")[1] in final
    # A missing HSM, and a halt.
    assert "69" not in final and "70" not in final


def test_a_pod_of_the_image_starts_read_only_and_without_root(
    machine, manifests, tmp_path, monkeypatch
):
    """As a kubelet would start it, in namespaces of its own."""
    (tmp_path / "storage.conf").write_text(
        f'[storage]\ndriver = "vfs"\ngraphroot = "{tmp_path}/images"\nrunroot = "{tmp_path}/run"\n'
    )
    monkeypatch.setenv("CONTAINERS_STORAGE_CONF", f"{tmp_path}/storage.conf")

    def output(*words):
        return subprocess.check_output(words, text=True, cwd=tmp_path).strip()

    output(ROOT / "Packaging/image", binary(), "sunny", machine.root)
    image = json.loads(output("buildah", "inspect", "--type=image", "sunny"))["OCIv1"]["config"]
    root = Path(output("buildah", "mount", output("buildah", "from", "--pull-never", "sunny")))
    assert (root / "usr/share/doc/sunny/docs/README.md").is_file()
    secret, stateful = (
        next(it for it in manifests if it["kind"] == kind) for kind in ("Secret", "StatefulSet")
    )
    pod = stateful["spec"]["template"]["spec"]
    assert image["User"] == "{runAsUser}:{runAsGroup}".format(**pod["securityContext"]) != "0:0"

    output(
        *[
            "openssl",
            "req",
            "-x509",
            "-newkey",
            "rsa:2048",
            "-nodes",
            "-subj",
            "/CN=a",
            "-keyout",
            "key",
            "-out",
            "crt",
        ]
    )
    volumes = {
        "nodes/eu-0": base64.b64decode(secret["data"]["eu-0"]),
        "first-start/yes": b"",
        "monitoring/token": b"x" * 32,
    }
    volumes |= {f"https/tls.{it}": (tmp_path / it).read_bytes() for it in ("key", "crt")}
    for name, content in volumes.items():
        (root / "run/sunny" / name).parent.mkdir(parents=True, exist_ok=True)
        (root / "run/sunny" / name).write_bytes(content)
    script = f"""
        cd {root}; mkdir -p proc dev; ip link set lo up
        mount --bind . .; cd {root}; mount --bind .{image["WorkingDir"]} .{image["WorkingDir"]}
        mount -t proc proc proc; mount --bind /dev dev; mount -o remount,bind,ro {root}
        POD=eu-0 exec chroot --userspec={image["User"]} . \
          sh -c 'cd {image["WorkingDir"]}; exec "$@"' sh "$@"
    """
    inside = ["unshare", "--mount", "--net", "sh", "-ec", script, "sh"]
    assert "partition" in output(*inside, *image["Entrypoint"], "chaos", "list", "--faults")
    for _ in ("first start", "restart"):
        output(*inside, *pod["initContainers"][0]["command"])
        log = tmp_path / "log"
        with (
            log.open("w") as file,
            subprocess.Popen(
                inside + image["Entrypoint"] + pod["containers"][0]["args"], stderr=file
            ) as node,
        ):
            try:
                eventually(
                    lambda log=log: "http://0.0.0.0:9464" in log.read_text(), what=f"see {log}"
                )
            finally:
                node.terminate()
        assert node.returncode == 0, log.read_text()
