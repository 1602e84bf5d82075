"""Debian's CrowdSec with its local API alone: no agent, no hub and no central service."""

import socket
import subprocess
import sys
from pathlib import Path

import yaml

from support.made_cluster import free_ports
from support.waiting import eventually

UNPACKED = Path(sys.prefix) / "debian"


class CrowdSec:
    def __init__(self, folder: Path):
        folder.mkdir()
        self.folder, self.file, self.key_file = folder, folder / "config.yaml", folder / "key"
        [self.port] = free_ports(1)
        self.url = f"http://127.0.0.1:{self.port}"
        (folder / "index.json").write_text("{}")
        (folder / "machine.yaml").write_text(f"url: {self.url}\n")
        paths = dict.fromkeys(["config_dir", "data_dir", "hub_dir"], str(folder))
        server = {
            "listen_uri": f"127.0.0.1:{self.port}",
            "profiles_path": str(UNPACKED / "etc/crowdsec/profiles.yaml"),
            "console_path": f"{folder}/console.yaml",
        }
        settings = {
            "common": {"log_media": "stdout", "log_level": "info"},
            "config_paths": paths | {"index_path": f"{folder}/index.json"},
            "db_config": {"type": "sqlite", "db_path": f"{folder}/db", "use_wal": True},
            "api": {"client": {"credentials_path": f"{folder}/machine.yaml"}, "server": server},
            "prometheus": {"enabled": False},
        }
        self.file.write_text(yaml.safe_dump(settings))
        self.tell("machines", "add", "tests", "--auto", "--url", self.url)
        self.key_file.write_text(self.tell("bouncers", "add", "sunny", "-o", "raw"))

    def tell(self, *arguments: str) -> str:
        command = [UNPACKED / "usr/bin/cscli", "-c", self.file, *arguments]
        done = subprocess.run(command, capture_output=True, text=True, timeout=60, check=False)
        assert done.returncode == 0, done.stderr
        return done.stdout

    def start(self) -> None:
        with (self.folder / "log").open("a") as log:
            command = [UNPACKED / "usr/bin/crowdsec", "-c", self.file, "-no-cs"]
            self.process = subprocess.Popen(command, stdout=log, stderr=log)

        def listens() -> bool:
            with socket.socket() as probe:
                return probe.connect_ex(("127.0.0.1", self.port)) == 0

        eventually(listens)

    def stop(self) -> None:
        self.process.kill()
        self.process.wait()
