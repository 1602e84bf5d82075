"""`sunny config check` fails where a start does, and a path that is `null` is none."""

from pathlib import Path

import pytest
from support.demo import run
from support.node import write_configuration
from support.site import must, refused

BUCKET = "{destination: 's3://books', endpoint: 'https://127.0.0.1:1', credentials_file: absent}"
SECTIONS = [
    "monitoring: {listen: '127.0.0.1:0', token_file: absent}",
    "monitoring: {listen: '127.0.0.1:0', certificate: a, key: b, client_authorities: absent}",
    "traces: {endpoint: 'http://127.0.0.1:1', headers_file: absent}",
    "proxy: {address: 'http://127.0.0.1:1', credentials_file: absent}",
    "webhooks: {authorities: absent}",
    "firewall: {countries: absent}",
    "firewall: {crowdsec: {url: 'http://127.0.0.1:1', key_file: absent}}",
    f"backup: {BUCKET}",
    f"lake: {BUCKET}",
]


@pytest.mark.parametrize("section", SECTIONS)
def test_a_missing_file_is_told_as_the_start_tells_it(tmp_path: Path, section: str) -> None:
    file = write_configuration(tmp_path, further=section)
    must("config", "check", file, "--without-certificate")
    checked = refused(78, "config", "check", file)
    assert list(tmp_path.iterdir()) == [file], "nothing was made"
    assert checked in refused(78, "node", "--config", file)


def test_the_certificate_for_merchants_is_read_for_members_and_edges(tmp_path: Path) -> None:
    must("cluster", "init", tmp_path / "shop", "--node=eu-1@eu=127.0.0.1:7001")
    member, places = tmp_path / "shop/eu-1/node.yaml", ("--folder", tmp_path / "shop/authority")
    must("edge", "issue", "front", "--config", member, *places, "--into", tmp_path / "front")
    https = "\nlisten:\n  https: 127.0.0.1:8443\n  certificate: node.yaml\n  key: node.yaml\n"
    for file in (member, tmp_path / "front/node.yaml"):
        must("config", "check", file)
        file.write_text(file.read_text().replace("\nlisten:\n", https))
        assert "listen.certificate" in refused(78, "config", "check", file)


def test_a_vault_without_keys_and_a_file_in_place_of_the_data_are_found(tmp_path: Path) -> None:
    must("cluster", "init", tmp_path / "shop", "--production", "--node=eu-1@eu=127.0.0.1:7001")
    file = tmp_path / "shop/eu-1/node.yaml"
    assert "sunny vault" in refused(78, "config", "check", file)
    must("vault", "init", "--config", file)
    must("config", "check", file)
    file.write_text(file.read_text().replace("directory: data", "directory: node.yaml"))
    assert "not a folder" in refused(78, "config", "check", file)


def test_keys_that_only_the_service_has_are_a_warning(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    for name in ("AWS_ACCESS_KEY_ID", "AWS_WEB_IDENTITY_TOKEN_FILE"):
        monkeypatch.delenv(name, raising=False)
    section = "backup: {destination: 's3://books', endpoint: 'https://127.0.0.1:1'}"
    done = run("config", "check", write_configuration(tmp_path, further=section))
    assert done.returncode == 0 and "keys of backup.destination" in done.stderr


def test_a_node_whose_data_is_in_a_folder_named_null_keeps_it(tmp_path: Path) -> None:
    must("cluster", "init", tmp_path / "shop", "--node=eu-1@eu=127.0.0.1:7001")
    file = tmp_path / "shop/eu-1/node.yaml"
    file.write_text(file.read_text().replace("directory: data", "directory: null"))
    assert "null is no path" in refused(78, "config", "check", file)
    (file.parent / "null").mkdir()
    must("config", "check", file)
    file.write_text(file.read_text() + "\nbackup: {destination: null}\n")
    assert "backup.destination: null is no path" in refused(78, "config", "check", file)
