"""Machines on one network, each in namespaces of its own, and a workstation that runs a page.

They see this machine's programs, and have their own users, processes, `/etc` and `/var/lib`.
`ssh`, `apt-get`, `dpkg` and `systemctl` are the scripts in `stand_ins`.
"""

import os
import re
import shutil
import signal
import subprocess
import tarfile
from contextlib import suppress
from pathlib import Path

from support.demo import binary
from support.paths import ROOT

PATH = "/run/bin:/usr/sbin:/usr/bin:/sbin:/bin"
# Ends the loops of a page that wait for something.
SCRIPT_SECONDS = 600

# The production guide's "Before you begin".
PREPARATION = """
echo 10.0.0.10 pay.example.com > /etc/hosts
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=pay.example.com \\
    -addext subjectAltName=DNS:pay.example.com -keyout api.key -out api.crt
export CURL_CA_BUNDLE=api.crt
"""

BOOT = """
mkdir -p etc work lib root
mount -t overlay -o lowerdir=/etc,upperdir=etc,workdir=work overlay /etc
mount --bind lib /var/lib
mount --bind ../srv /srv
for path in /run /dev/shm /var/log; do mount -t tmpfs -o mode=1777 tmpfs $path; done
# The test's own folder may lie below one of these.
mkdir -p "${PWD%/*}"
mount --no-canonicalize --bind .. "${PWD%/*}"
cp -R "$STAND_INS" /run/bin
touch /run/bin/sunny /run/bin/sunny-lab
mount --bind "$PROGRAM-lab" /run/bin/sunny-lab
mount --bind "$PROGRAM" /run/bin/sunny
ip link set lo up
read -r pid _ < /proc/self/stat
[ $$ != 1 ] || mount -t proc proc /proc
echo $pid
cat
"""


def commands(page: str, *headings: str) -> str:
    """The `sh` blocks of a page of the manual: all, or those under these headings."""
    sections = re.split(r"(?m)^## (.*)\n", (ROOT / "docs" / page).read_text())
    texts = dict(zip(sections[1::2], sections[2::2], strict=True))
    chosen = "".join(texts[heading] for heading in headings or texts)
    return "".join(re.findall(r"(?ms)^```sh\n(.*?)^```", chosen))


class Machine:
    """Its first process waits for the end of its input, and all others end with it."""

    def __init__(self, folder: Path, *namespaces: str):
        self.folder = folder
        folder.mkdir()
        stand_ins = Path(__file__).with_name("stand_ins")
        self._first = subprocess.Popen(
            ["unshare", "--net", "--mount", *namespaces, "bash", "-ec", BOOT],
            cwd=folder,
            env={"PATH": PATH, "STAND_INS": str(stand_ins), "PROGRAM": str(binary())},
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
        )
        self.pid = int(self._first.stdout.readline())
        (folder / "pid").write_text(str(self.pid))

    def stop(self) -> None:
        self._first.communicate()


class Network:
    """The workstation at 10.0.0.100, whose bridge joins the machines, and their shared `/srv`."""

    def __init__(self, folder: Path):
        self._folder = folder
        self._machines: dict[str, Machine] = {}
        self._running_groups: list[int] = []
        (folder / "srv/sunny").mkdir(parents=True)
        self._workstation = Machine(folder / "workstation")
        self.run("ip link add name lan up type bridge; ip address add 10.0.0.100/24 dev lan")

    def add(self, name: str, number: int) -> None:
        """An empty machine at 10.0.0.`number`."""
        machine = Machine(self._folder / name, "--pid", "--fork")
        self._machines[name] = machine
        # A successor has the same hardware address, as the others remember that.
        self.run(f"""
            ip link add name {name} up master lan type veth \\
                peer name eth0 address 02:00:00:00:00:{number:02} netns {machine.pid}
            ssh {name} 'ip address add 10.0.0.{number}/24 dev eth0 && ip link set eth0 up'
        """)

    def destroy(self, name: str) -> None:
        """Ends its processes at once, and leaves nothing of its disk."""
        machine = self._machines.pop(name)
        self.run(f"ip link delete {name}")
        machine.stop()
        shutil.rmtree(machine.folder)

    def run(self, script: str, folder: Path | None = None) -> str:
        """Runs a script on the workstation up to its first failure, and returns its output."""
        enter = ["nsenter", f"--target={self._workstation.pid}", "--net", "--mount"]
        # Files, as what the script leaves running would hold pipes open.
        output, trace = self._folder / "output", self._folder / "trace"
        with output.open("w") as stdout, trace.open("a") as stderr:
            shell = subprocess.Popen(
                [*enter, "env", "-C", folder or self._folder, "bash", "-euo", "pipefail"]
                + ["-c", "PS4='+ $SECONDS s: '; set -x\n" + script],
                env={"PATH": PATH, "MACHINES": str(self._folder)},
                stdin=subprocess.DEVNULL,
                stdout=stdout,
                stderr=stderr,
                start_new_session=True,
            )
        with suppress(subprocess.TimeoutExpired):
            shell.wait(SCRIPT_SECONDS)
        # The id of a group that has ended may be given to another.
        with suppress(ProcessLookupError):
            os.killpg(shell.pid, 0)
            self._running_groups.append(shell.pid)
        assert shell.returncode == 0, output.read_text()[-1500:] + trace.read_text()[-1500:]
        return output.read_text()

    def close(self) -> None:
        for group in self._running_groups:
            with suppress(ProcessLookupError):
                os.killpg(group, signal.SIGKILL)
        for machine in [*self._machines.values(), self._workstation]:
            machine.stop()


def write_package(path: Path) -> None:
    """The parts of the Debian package that the stand-in for `apt-get` installs."""
    with tarfile.open(path, "w") as package:
        for part in ("sunny.service", "debian/postinst"):
            package.add(ROOT / "Packaging" / part, Path(part).name)
