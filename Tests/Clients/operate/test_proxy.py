"""Links, webhooks and backups go out through an HTTP proxy."""

import subprocess
from dataclasses import replace
from pathlib import Path

import pytest
import stripe
from support.bucket import CREDENTIALS as KEYS
from support.bucket import REGION, bucket_server
from support.cluster import pay
from support.demo import binary, run
from support.hooks import hook_server
from support.node import running_gateway, write_configuration
from support.processor_tls import behind_tls
from support.processors import ProcessorDemo
from support.proxy import CREDENTIALS, running_proxy
from support.waiting import eventually

pytestmark = pytest.mark.long


def section(folder: Path, url: str) -> str:
    (folder / "proxy.credentials").write_text(CREDENTIALS + "\r\n")
    return f"proxy: {{address: '{url}', credentials_file: proxy.credentials}}\n"


def test_a_link_and_a_webhook_with_tls(tmp_path: Path, request: pytest.FixtureRequest) -> None:
    demo = ProcessorDemo(tmp_path / "demo", "stripe").start()
    request.addfinalizer(demo.stop)
    (processor,), certificate = demo.processors, demo.folder / "https"
    file, log = demo.folder / f"{demo.node['id']}.yaml", tmp_path / "node.log"
    demo.kill_node()
    with (
        running_proxy() as proxy,
        hook_server() as hooks,
        behind_tls(processor, "127.0.0.1", certificate) as link,
        behind_tls(replace(processor, base=hooks.url), "127.0.0.1", certificate) as hook,
        log.open("w") as output,
    ):
        authority = "authority/authority.crt"
        text = file.read_text().replace(processor.base, f"{link}\n    authority: {authority}")
        text = text.replace("\nwebhooks:\n", f"\nwebhooks:\n  authorities: {authority}\n")
        file.write_text(text + section(demo.folder, proxy.url))
        proxy.credentials = "another:password"
        node = subprocess.Popen([binary(), "node", "--config", file], stderr=output)
        request.addfinalizer(node.wait)
        request.addfinalizer(node.kill)
        eventually(lambda: "answers 407" in log.read_text(), what="the reason")
        proxy.credentials = CREDENTIALS
        demo.await_ready()
        url = hook.replace("127.0.0.1", "localhost")
        endpoint = demo.client.v1.webhook_endpoints.create({"url": url, "enabled_events": ["*"]})
        assert pay(demo.client).status == "succeeded"
        eventually(lambda: "payment_intent.succeeded" in hooks.types(endpoint.secret))
        # The webhook's tunnel leads to the address that was checked, and not to its name.
        assert set(proxy.opened) == {it.removeprefix("https://") for it in (link, hook)}
    assert "sesame" not in log.read_text()


def test_a_host_and_a_bucket(tmp_path: Path) -> None:
    (tmp_path / "keys").write_text(
        f"aws_access_key_id={KEYS.access_key}\naws_secret_access_key={KEYS.secret_key}\n"
        f"aws_session_token={KEYS.token}\n"
    )
    with running_proxy() as proxy, bucket_server("books") as front:
        bucket = f"s3.invalid:{front.server_port}"
        backup = f"destination: 's3://books', endpoint: 'http://{bucket}', region: {REGION}"
        further = f"backup: {{{backup}, credentials_file: keys}}\n" + section(tmp_path, proxy.url)
        with running_gateway(tmp_path, further) as gateway:
            assert gateway.pay().status == "succeeded"
            eventually(lambda: "PUT" in front.methods, what="the archive")
            with pytest.raises(stripe.InvalidRequestError, match="private address"):
                gateway.client.v1.webhook_endpoints.create(
                    {"url": f"http://localhost:{front.server_port}", "enabled_events": ["*"]}
                )
            assert (set(proxy.opened), front.wrong_signatures) == (
                {gateway.host.address, bucket},
                [],
            )


def test_a_password_in_the_address_is_refused_and_not_shown(tmp_path: Path) -> None:
    file = write_configuration(tmp_path, further=section(tmp_path, "http://a:sesame@127.0.0.1:1"))
    done = run("node", "--config", file)
    assert done.returncode == 78 and "credentials_file" in done.stderr
    assert "sesame" not in done.stdout + done.stderr
