"""The way to the operator's SMTP relay: TLS, the login, and refusals."""

import json
import ssl
import subprocess
from pathlib import Path
from typing import Any, cast

import pytest
from support.console import Person
from support.demo import Demo, run
from support.live_cards import pay
from support.relay import Relay
from support.site import THREE, Site, SiteCluster, must, refused
from support.waiting import eventually

pytestmark = pytest.mark.long

LOGIN = "sunny:pa%41ss: wörd"
NAME = 'Zoë "<b>" & =?utf-8?q?x?='
SECTION = {"from": "billing@pay.example", "origin": "https://pay.example"}


def certified(file: Path, name: str = "IP:127.0.0.1") -> ssl.SSLContext:
    """Writes a certificate that is its own authority."""
    key = file.with_suffix(".key")
    command = "openssl req -x509 -newkey ed25519 -nodes -subj /CN=relay -addext"
    subprocess.run(
        [*command.split(), f"subjectAltName={name}", "-out", file, "-keyout", key],
        check=True,
        capture_output=True,
    )
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(file, key)
    return context


class Office:
    """A node for each relay, and an owner whose invitations are its mails."""

    def __init__(self, site: Site, relay: Relay, *others: Relay, **keys: Path) -> None:
        section = SECTION | {"relay": relay.url} | {key: str(it) for key, it in keys.items()}
        self.cluster = SiteCluster(site, *THREE[: 1 + len(others)], mail=section)
        for file, other in zip(self.cluster.files[1:], others, strict=True):
            SiteCluster.configure(file, mail=section | {"relay": other.url})
        self.cluster.start()
        asked = self.cluster.asked
        merchant = must("merchants", "create", "--name", NAME, *asked)["merchant"]["id"]
        asked += ["--url", self.cluster.base]
        made = must("team", "invite", merchant, "owner@shop.example", "--role", "owner", *asked)
        self.owner = Person(cast(Demo, self.cluster), made["invitation_url"])

    def invite(self, address: str) -> None:
        self.owner.must("POST", "/members", {"email": address, "role": "viewer"})

    def finding(self) -> Any:
        checks = json.loads(run("doctor", "-o", "json", *self.cluster.asked).stdout)["checks"]
        return next(it["findings"][0]["text"] for it in checks if it["check"] == "mail")


def test_mail_waits_for_verified_tls_and_the_right_login(site: Site, tmp_path: Path) -> None:
    right, misnamed = certified(tmp_path / "a.crt"), certified(tmp_path / "b.crt", "DNS:b.example")
    trusted, login = tmp_path / "trusted.crt", tmp_path / "login"
    trusted.write_text((tmp_path / "a.crt").read_text() + (tmp_path / "b.crt").read_text())
    login.write_text(f"\ufeff{LOGIN}\r\n")
    with Relay(login="sunny:another") as relay:
        office = Office(site, relay, authorities=trusted, credentials_file=login)
        office.invite("ada@shop.example")
        for relay.tls, fault in (
            (misnamed, "certificate is not trusted"),
            (None, "offers no STARTTLS"),
            (certified(tmp_path / "c.crt"), "certificate is not trusted"),
            (right, "refuses the login"),
        ):
            eventually(lambda fault=fault: fault in office.finding(), within=120)
        assert relay.attempts == []
        relay.login = LOGIN
        mail = relay.wait("ada@shop.example", seconds=120)
        eventually(lambda: office.finding() == f"mail goes to {relay.url}")
    (sender,) = mail["From"].addresses
    assert (sender.display_name, sender.addr_spec) == (NAME, SECTION["from"])
    assert NAME in mail["Subject"] and mail["Message-ID"].endswith("@pay.example>")
    assert [it.defects for it in mail.walk()] == [[], [], []]
    text, html = (it.get_content() for it in mail.iter_parts())
    assert NAME in text and "https://pay.example/console/" in text and "&lt;b&gt;" in html
    log = office.cluster.log(office.cluster.names[0])
    assert "mail relay unavailable" in log and "ada@" not in log and "wörd" not in log


def test_a_refusal_concerns_one_mail_and_connections_are_reused(site: Site, tmp_path: Path) -> None:
    with Relay(certified(tmp_path / "a.crt"), implicit=True) as relay:
        office = Office(site, relay, authorities=tmp_path / "a.crt")
        for number in range(6):
            office.invite(f"o'n+{number}@shop.example")
            relay.wait(f"o'n+{number}@shop.example")
        assert len(relay.connections) <= 4
        relay.stop()
        relay.start()
        relay.refusals = {"gone@a.example": "550 5.1.1 No", "far@a.example": "554 5.7.1 No relay"}
        relay.message_refusals = {"spam@a.example": "554 Spam"}
        wanted = {"gone": "failed", "far": "queued", "spam": "failed", "jörg": "sent"}
        for name in wanted:
            office.invite(f"{name}@a.example")

        def states() -> dict[str, str]:
            mails = office.owner.must("GET", "/v1/mails?limit=100")["data"]
            return {it["to"].split("@")[0]: it["status"] for it in mails if "@a." in it["to"]}

        eventually(lambda: states() == wanted and "far@a.example" in relay.attempts, within=60)
        assert "mail relay unavailable" not in office.cluster.log(office.cluster.names[0])


def test_waiting_mail_moves_to_a_node_that_reaches_the_relay(site: Site, tmp_path: Path) -> None:
    tls = certified(tmp_path / "a.crt")
    with Relay() as first, Relay() as second, Relay() as third:
        relays = [first, second, third]
        office = Office(site, *relays, authorities=tmp_path / "a.crt")
        cluster, owner = office.cluster, office.owner
        office.invite("ada@shop.example")
        gone = owner.must("POST", "/members", {"email": "gone@shop.example", "role": "viewer"})
        owner.must("DELETE", f"/members/{gone['member']['id']}")

        def logged(text: str) -> list[bool]:
            return [text in cluster.log(name) for name in cluster.names]

        eventually(lambda: any(logged("mail relay unavailable")))
        relays.pop(logged("mail relay unavailable").index(True))
        working, spare = relays
        working.tls = tls
        working.wait("ada@shop.example")
        eventually(lambda: owner.must("GET", "/v1/mails")["data"][0]["reason"] == "obsolete")
        assert "gone@shop.example" not in working.attempts
        # A new cluster balances its shards, which may have moved this one by chance.
        if not any(logged("outbox of mail")):
            working.stop()
            spare.tls = tls
            office.invite("bob@shop.example")
            spare.wait("bob@shop.example")
        assert any(logged("outbox of mail"))


def test_a_live_payer_gets_no_mail_about_the_time_before_the_relay(site: Site) -> None:
    link = {"name": "home", "mode": "live", "address": f"127.0.0.1:{site.port}"}
    cluster = SiteCluster(site, links=[link], banks=None, merchants=[]).start()
    merchant = must("merchants", "create", "--name", "Shop", *cluster.asked)["merchant"]["id"]
    cluster.key = must("keys", "create", merchant, "--live", *cluster.asked)["secret_key"]
    ask = cluster.clients()[0].raw_request
    pay(cluster, "400000", receipt_email="first@a.example")
    ask("post", "/v1/mail_settings", enabled=True)
    pay(cluster, "400000", receipt_email="second@a.example")
    eventually(lambda: ask("get", "/v1/mails").data["data"])
    with Relay() as relay:
        cluster.kill(*cluster.names)
        cluster.configure(cluster.files[0], mail=SECTION | {"relay": relay.url, "tls": False})
        pay(cluster.start(), "400000", receipt_email="third@a.example")
        text = next(relay.wait("third@a.example").iter_parts()).get_content()
        assert "100.00" in text and "https://pay.example/" in text
        assert relay.attempts == ["third@a.example"]


def test_a_wrong_section_is_refused_by_its_key(site: Site) -> None:
    (file,) = SiteCluster(site).files
    for change, words in (
        ({"relay": "smtp://me:hunter2@127.0.0.1"}, "belong in credentials_file"),
        ({"tls": False}, "on the loopback"),
        ({"from": "Pay <a@pay.example>"}, "mail.from"),
        ({"origin": "http://pay.example"}, "mail.origin"),
        ({"credentials_file": "missing"}, "USER:PASSWORD"),
        ({"authorities": "node.yaml"}, "certificates in PEM"),
    ):
        SiteCluster.configure(file, mail=SECTION | {"relay": "smtps://127.0.0.1"} | change)
        told = refused(78, "config", "check", file)
        assert words in told and "hunter2" not in told
