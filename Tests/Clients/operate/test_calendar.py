"""Keys and certificates grow old, and the cluster still starts, pays and restores."""

import json
import os
import signal
import socket
import subprocess
from pathlib import Path

import pytest
from support.demo import binary
from support.go_live import PREPARATION, rehearsed_on_one_machine
from support.machines import Network, commands, write_package
from support.site import THREE, Site, SiteCluster, must, refused
from support.waiting import eventually

pytestmark = pytest.mark.long

# Every process of the machine takes all its clocks from the file, as if the days had passed.
CLOCK = """
echo +0 > /srv/lead
# faketime waits for all that this shell has started.
trap 'systemctl stop sunny; kill -9 $(jobs -p) || true' EXIT
unset FAKETIME
export FAKETIME_TIMESTAMP_FILE=/srv/lead FAKETIME_CACHE_DURATION=1 NO_FAKE_STAT=1
"""

# Gives no command. Each month lasts until the node has logged its own rotation and backup.
AGING = """
lead=0
pass() { echo +$((lead += $1)) > /srv/lead.new && mv /srv/lead{.new,}; }
logged() {
    until tail -n +$line sunny.log | grep -q "$1"; do
        # A connection wakes the loop, whose wait does not end after such a leap of its clock.
        : <> /dev/tcp/127.0.0.1/7001
        sleep 0.25
        pass 6
    done
}
for month in {1..13}; do
    line=$(($(wc -l < sunny.log) + 1))
    pass $((31 * 86400))
    logged "backup completed"
    logged "key retired version=$month$"
done
logged "key destroyed version=11"
"""

# The folder `shop` is the safe, as `sunny setup` left it on the first day.
DISASTER = """
card=$(grep -oE 'pm_\\w+' printed | tail -1)
pay() {
    until sunny cluster status > /dev/null; do sleep 0.3; done
    sunny pay --amount $1 --currency eur --card $card --off-session
}
systemctl restart sunny
pay 700
sunny cluster renew ./shop --install
sunny backup create
systemctl stop sunny
rm -r /var/lib/sunny/* /etc/sunny/*
pass 3600

sunny cluster init copy --like shop/eu-1/node.yaml --node eu-1@eu=127.0.0.1:7001
sunny cluster operator create anna --folder copy/authority --into anna
export SUNNY_OPERATOR=$PWD/anna
sunny backup restore --latest copy/eu-1/node.yaml
sunny node --config copy/eu-1/node.yaml > copy.log 2>&1 &
until sunny cluster version --raise && sunny merchants list; do sleep 0.3; done
sunny reconcile --adopt --original-is-off
pay 800
curl -sS $SUNNY_API/v1/payment_intents -u $SUNNY_API_KEY: > payments.json
"""


def test_an_untouched_machine_restarts_pays_and_restores_after_400_days(tmp_path: Path) -> None:
    if os.geteuid() != 0:
        pytest.skip("needs root")
    # The API's certificate is a public authority's to renew.
    preparation = PREPARATION.replace("10.0.0.10", "10.0.0.1").replace("-x509", "-x509 -days 500")
    guide = rehearsed_on_one_machine().replace(" --url", " --keyring /srv/sunny/keyring --url")
    network, home = Network(tmp_path), tmp_path / "shop/root"
    try:
        network.add("shop", 1)
        write_package(home / "sunny.deb")
        (home / "page.sh").write_text(preparation + CLOCK + guide + AGING + DISASTER)
        network.run("""
            ssh shop 'timeout 400 faketime -m -f +0d bash -eu page.sh > printed 2>&1' ||
                { tail -n 6 srv/lead shop/root/{sunny.log,printed}; false; }
        """)
    finally:
        network.close()
    payments = json.loads((home / "payments.json").read_text())["data"]
    assert [it["amount"] for it in payments if it["status"] == "succeeded"] == [800, 700, 500, 1099]
    assert len(list(tmp_path.glob("srv/sunny/keyring/sunny/*.keyring"))) == 1


def test_the_shares_alone_restore_behind_a_rotation(site: Site, tmp_path: Path) -> None:
    original = SiteCluster(site, vault={"pkcs11": {"folder": "vault"}})
    original.copy_keyring_to(keyrings := tmp_path / "keyrings")
    config = ["--config", *original.files]
    must("vault", "init", *config)
    must("vault", "custodians", tmp_path / "shares", *config)
    original.start().back_up()
    eventually(lambda: must("backup", "verify", *config)["is_keyring_kept"])

    def erase() -> dict[str, object]:
        return must("vault", "erase", original.v1.customers.create({}).id, *original.asked)

    assert "keyring_copy_due" not in erase()
    volume = keyrings.rename(tmp_path / "unmounted")
    refused(75, "vault", "rotate", "--timeout", 0, *original.asked)
    eventually(lambda: "\nsunny_keyring_copy_awaited 1\n" in original.read("/metrics"))
    assert "\nsunny_keyring_destination_failing 1\n" in original.read("/metrics")
    assert "keyring_copy_due" in erase()
    assert not keyrings.exists() and "key activated" not in original.log("eu-1")
    volume.rename(keyrings)
    eventually(lambda: "key activated" in original.log("eu-1"), within=60)
    original.pay(1100)
    backup = original.back_up()
    original.kill("eu-1")

    copy = SiteCluster(site, like=original)
    shares = [f"--share={tmp_path}/shares/share-{number}.txt" for number in (1, 2, 3)]
    must("vault", "enroll", "--config", *copy.files, *shares)
    [kept] = keyrings.glob("*/*.keyring")
    kept.unlink()
    assert list(copy.restore("--backup", backup).payments()) == [1100]
    eventually(lambda: "key activated" in copy.log("eu-1"))
    assert not kept.exists(), "a closed copy leaves the original's destination alone"


def test_a_new_cluster_waits_for_the_copy_of_its_first_key(site: Site) -> None:
    cluster = SiteCluster(site, vault={"pkcs11": {"folder": "vault"}})
    cluster.copy_keyring_to(no_folder := site.folder / "keyrings")
    no_folder.touch()
    config = ["--config", *cluster.files]
    must("vault", "init", *config)

    def start_and_see_it_wait() -> None:
        cluster.start_node("eu-1")
        eventually(lambda: "repair backup.keyring.destination" in cluster.read("/readyz"))

    start_and_see_it_wait()
    assert "\nsunny_keyring_destination_failing 1\n" in cluster.read("/metrics")
    cluster.processes["eu-1"].terminate()
    assert cluster.processes["eu-1"].wait(30) == 0
    start_and_see_it_wait()
    must("backup", "keyring", site.folder / "safe", *config)
    cluster.await_all_ready()
    assert cluster.pay(1000).status == "succeeded"


def test_a_destination_that_hangs_is_reported_and_an_operator_steps_in(site: Site) -> None:
    cluster, keys = SiteCluster(site), site.folder / "credentials"
    keys.write_text("aws_access_key_id=a\naws_secret_access_key=b\n")
    with socket.create_server(("127.0.0.1", 0)) as mute:
        bucket = {"destination": "s3://keys", "credentials_file": str(keys)}
        bucket["endpoint"] = f"http://127.0.0.1:{mute.getsockname()[1]}"
        cluster.configure(*cluster.files, backup=cluster.sections["backup"] | {"keyring": bucket})
        refused(75, "vault", "rotate", "--timeout", 0, *cluster.start().asked)
        eventually(lambda: "key rotation waits" in cluster.log("eu-1"), within=60)
        assert "does not answer" in must("vault", "status", *cluster.asked)["keyring_copy_failure"]
        must("backup", "keyring", site.folder / "safe", "--config", *cluster.files)
        eventually(lambda: "key activated" in cluster.log("eu-1"), within=60)


def test_the_authority_is_replaced_as_the_manual_says(site: Site) -> None:
    cluster = SiteCluster(site, *THREE[:2]).start()
    trusted = cluster.shop / "eu-1/tls/authority.crt"
    old = trusted.read_text()
    script = commands("reference/cluster/certificates.md", "Replacing the authority")
    *rounds, _ = script.split(renew := "sunny cluster renew ./shop\n")
    assert len(rounds) == 3
    for number, lines in enumerate(rounds, 1):
        shell = ["bash", "-ec", f'sunny() {{ "$0" "$@"; }}\n{lines}{renew}', binary()]
        subprocess.run(shell, cwd=cluster.folder, check=True)
        # A new handshake between a node of this round and one of the round before.
        cluster.kill("us-1")
        cluster.start_node("us-1")
        cluster.await_all_ready()
        cluster.processes["eu-1"].send_signal(signal.SIGHUP)
        eventually(lambda n=number: cluster.log("eu-1").count("certificate reloaded") == n)
    assert old not in trusted.read_text()
    eventually(lambda: must("merchants", "list", *cluster.asked[:3], cluster.folder / "anna.new"))
    assert cluster.pay(1000).status == "succeeded"
