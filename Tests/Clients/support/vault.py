"""Nodes with their keys in SoftHSM2."""

import json
import re
import signal
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from support.demo import START_SECONDS, read_page, run
from support.formats import SOFTHSM
from support.iso8583_host import Host
from support.made_cluster import MadeCluster, free_ports
from support.node import Gateway, write_configuration
from support.waiting import eventually

# Passes all calls to SoftHSM2, and misbehaves while the vault's folder has a file of such a name.
FAULTY_MODULE = f"""
#include <dlfcn.h>
#include <softhsm/cryptoki.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static CK_FUNCTION_LIST *real, own;

static void note(const char *call) {{
    FILE *file = access("calls", F_OK) ? NULL : fopen("calls", "a");
    if (file) fputs(call, file), fclose(file);
}}

static CK_RV create(CK_SESSION_HANDLE session, CK_ATTRIBUTE *list, CK_ULONG count,
                    CK_OBJECT_HANDLE *made) {{
    note("create ");
    return real->C_CreateObject(session, list, count, made);
}}

static CK_RV log_in(CK_SESSION_HANDLE session, CK_USER_TYPE user, CK_BYTE *pin, CK_ULONG count) {{
    if (!access("logs in slowly", F_OK)) sleep(4);
    return real->C_Login(session, user, pin, count);
}}

static CK_RV wrap(CK_SESSION_HANDLE session, CK_MECHANISM *how, CK_OBJECT_HANDLE outer,
                  CK_OBJECT_HANDLE key, CK_BYTE *bytes, CK_ULONG *count) {{
    if (!access("crashes", F_OK)) abort();
    if (!access("hangs", F_OK)) sleep(1000);
    if (!access("fails", F_OK)) return CKR_DEVICE_ERROR;
    note("wrap ");
    return real->C_WrapKey(session, how, outer, key, bytes, count);
}}

CK_RV C_GetFunctionList(CK_FUNCTION_LIST **list) {{
    ((CK_C_GetFunctionList)dlsym(dlopen("{SOFTHSM}", RTLD_NOW), "C_GetFunctionList"))(&real);
    own = *real;
    own.C_CreateObject = create;
    own.C_Login = log_in;
    own.C_WrapKey = wrap;
    *list = &own;
    return CKR_OK;
}}
"""


def must(*arguments: object, timeout: float = START_SECONDS) -> str:
    done = run(*arguments, timeout=timeout)
    assert done.returncode == 0, f"{done.stdout}{done.stderr}"
    return done.stdout


def edit(file: Path, old: str, new: str) -> None:
    text = file.read_text()
    assert old in text, text
    file.write_text(text.replace(old, new, 1))


def use_hsm(file: Path) -> Path:
    """Changes a node's file from the software vault to production."""
    text = re.sub(
        r"  software:\n(    .*\n)+", "  pkcs11:\n    folder: vault\n", file.read_text(), count=1
    )
    file.write_text(text.replace("environment: development", "environment: production"))
    return file


def initialized(folder: Path) -> Path:
    """The file of a single node whose token has its key."""
    folder.mkdir(exist_ok=True)
    file = use_hsm(write_configuration(folder))
    must("vault", "init", "--config", file)
    return file


def use_faulty_module(file: Path) -> None:
    command = ["cc", "-shared", "-fPIC", "-xc", "-o", file.parent / "faulty.so", "-"]
    subprocess.run(command, input=FAULTY_MODULE, text=True, check=True)
    edit(file, "  pkcs11:\n", "  pkcs11:\n    module: faulty.so\n")


def make_operator(authority: Path, folder: Path) -> None:
    must("cluster", "operator", "create", "alice", "--folder", authority, "--into", folder)


class HardwareGateway(Gateway):
    """A single node in production, and its operator."""

    def __init__(self, folder: Path, link: str = ""):
        must("cluster", "init", folder / "ca", "--name", "clients", "--node", "n@r=127.0.0.1:1")
        make_operator(folder / "ca/authority", folder / "alice")
        super().__init__(folder, Host(), "operators: {authorities: alice/authority.crt}\n", link)
        self.vault, self.data = folder / "vault", folder / "data"
        must("vault", "init", "--config", use_hsm(self.configuration))

    def start(self) -> None:
        super().start()
        eventually(lambda: json.loads(read_page(self.admin + "/admin/cluster")[2])["version"] >= 4)

    def stop(self) -> None:
        self.process.send_signal(signal.SIGTERM)
        assert self.process.wait(START_SECONDS) == 0

    @property
    def asked(self) -> list[object]:
        return ["--admin", self.admin.removeprefix("http://"), "--operator", self.folder / "alice"]

    @property
    def log(self) -> str:
        return (self.folder / "node.log").read_text()


@contextmanager
def hardware_gateway(
    folder: Path, link: str = "", is_faulty: bool = False
) -> Iterator[HardwareGateway]:
    gateway = HardwareGateway(folder, link)
    if is_faulty:
        use_faulty_module(gateway.configuration)
    try:
        gateway.start()
        yield gateway
    finally:
        gateway.process.kill()
        gateway.process.wait()
        gateway.host.close()


class OperatedCluster(MadeCluster):
    """A cluster with an operator, who gives each HSM its key before its node's first start."""

    def file(self, name: str) -> Path:
        return self.shop / name / "node.yaml"

    def start_node(self, name: str) -> None:
        file = self.file(name)
        if "pkcs11:" in file.read_text() and not (file.parent / "vault").exists():
            command = "enroll" if self.processes else "init"
            eventually(lambda: must("vault", command, "--config", file), within=START_SECONDS)
        super().start_node(name)

    def asked(self, name: str) -> list[object]:
        if not (self.folder / "alice").exists():
            make_operator(self.shop / "authority", self.folder / "alice")
        return ["--admin", self.node_called(name)["admin"], "--operator", self.folder / "alice"]

    def vault(self, name: str) -> dict[str, Any]:
        return json.loads(run("vault", "status", *self.asked(name), "--output", "json").stdout)

    def await_all_ready(self) -> None:
        super().await_all_ready()
        eventually(lambda: all(self.page(name)["version"] >= 4 for name in self.names))


def add_https(cluster: OperatedCluster, name: str) -> str:
    """Gives a node a listener with TLS, and returns its URL."""
    [port], own = free_ports(1), cluster.shop / name
    command = (
        "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost"
        " -addext subjectAltName=DNS:localhost -keyout https.key -out https.crt"
    )
    subprocess.run(command.split(), cwd=own, check=True, capture_output=True)
    lines = f"  https: 127.0.0.1:{port}\n  certificate: https.crt\n  key: https.key\n"
    edit(cluster.file(name), "\nlisten:\n", "\nlisten:\n" + lines)
    return f"https://localhost:{port}"
