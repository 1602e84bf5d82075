"""Backups with a web identity token, which `moto` exchanges for keys."""

import threading
from collections.abc import Iterator
from datetime import timedelta
from pathlib import Path

import botocore.serialize
import botocore.session
import pytest
import requests
from support.bucket import bucket_server
from support.site import Site, SiteCluster, must, refused
from support.waiting import eventually
from support.web_identity import ROLE, TokenService

pytestmark = pytest.mark.long


@pytest.fixture
def service(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[TokenService]:
    with bucket_server("books") as front, TokenService(front, tmp_path / "token") as service:
        threading.Thread(target=service.serve_forever, daemon=True).start()
        service.file.write_text("\ufeffthe.first.signed+token\r\n")
        monkeypatch.delenv("AWS_ACCESS_KEY_ID", raising=False)
        monkeypatch.setenv("AWS_WEB_IDENTITY_TOKEN_FILE", str(service.file))
        monkeypatch.setenv("AWS_ROLE_ARN", ROLE)
        monkeypatch.setenv("AWS_ENDPOINT_URL_STS", f"http://127.0.0.1:{service.server_port}")
        yield service
        service.shutdown()
        requests.post(f"{front.behind}/moto-api/reset", timeout=60)


def form_of_the_sdk(token: str) -> dict[str, str]:
    model = botocore.session.Session().get_service_model("sts")
    return botocore.serialize.create_serializer("query").serialize_to_request(
        {"RoleArn": ROLE, "RoleSessionName": "sunny", "WebIdentityToken": token},
        model.operation_model("AssumeRoleWithWebIdentity"),
    )["body"]


def test_a_node_renews_its_keys_by_the_newest_token(site: Site, service: TokenService) -> None:
    service.life = timedelta(seconds=2)
    cluster = SiteCluster(site, backup=service.backup).start()
    cluster.back_up()
    assert service.forms[0] == form_of_the_sdk("the.first.signed+token")

    service.file.write_text("an.expired.signed.token")
    eventually(lambda: cluster.pay(1000) and "ExpiredTokenException" in cluster.log("eu-1"))

    service.life = None
    service.file.write_text("the.second.signed.token")
    eventually(lambda: "\nsunny_backup_destination_up 1\n" in cluster.read("/metrics"))
    made = cluster.back_up()
    assert service.forms.count(form_of_the_sdk("the.second.signed.token")) == 1
    must("backup", "verify", made, "--config", *cluster.files)
    assert not service.front.wrong_signatures
    for secret in ("the.second.signed.token", *service.front.keys):
        assert secret not in cluster.log("eu-1")


def test_a_failed_exchange_is_named(
    site: Site, service: TokenService, monkeypatch: pytest.MonkeyPatch
) -> None:
    listing = ["backup", "list", "--config", *SiteCluster(site, backup=service.backup).files]
    service.answers = [(400, "<Code>IDPCommunicationError</Code>"), (403, "<Code>AccessDenied</")]
    assert "403 AccessDenied" in refused(69, *listing)
    for text in ("<html>Sign in</html>", "<AccessKeyId>a\r\nb: c</AccessKeyId>"):
        service.answers = [(200, text)]
        assert "without a valid AccessKeyId" in refused(69, *listing)
    service.life = timedelta(hours=-1)
    assert "without a future Expiration" in refused(69, *listing)

    service.file.unlink()
    assert str(service.file) in refused(78, *listing)
    for name in ("AWS_ENDPOINT_URL_STS", "AWS_ROLE_ARN"):
        monkeypatch.delenv(name)
        assert f"set {name}" in refused(78, *listing)
