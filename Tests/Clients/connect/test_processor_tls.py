"""A node reaches processors over TLS, and only under a certificate of the dialled name."""

import subprocess
from pathlib import Path

from support.cluster import pay
from support.demo import binary
from support.processor_tls import behind_tls
from support.processors import ProcessorDemo
from support.waiting import eventually


def test_a_certificate_of_another_name_gets_no_call(tmp_path: Path) -> None:
    demo = ProcessorDemo(tmp_path / "demo", "stripe,adyen,iso8583").start()
    impostor, genuine = demo.processors
    name, certificate = demo.node["id"], demo.folder / "https"
    file, log = demo.folder / f"{name}.yaml", tmp_path / "node.log"
    try:
        demo.kill_node()
        before = impostor.traffic()
        # The demo's certificate names only 127.0.0.1 and localhost.
        with (
            behind_tls(impostor, "127.0.0.2", certificate) as wrong,
            behind_tls(genuine, "127.0.0.1", certificate) as right,
            log.open("w") as output,
        ):
            text, authority = file.read_text(), "\n    authority: authority/authority.crt"
            text = text.replace(impostor.base, wrong + authority)
            file.write_text(text.replace(genuine.base, right + authority))
            node = subprocess.Popen([binary(), "node", "--config", file], stderr=output)
            try:
                demo.await_ready()
                eventually(lambda: "IP address mismatch" in log.read_text(), what="the reason")
                eventually(lambda: demo.metric("sunny_link_up", link=genuine.id), what="the link")
                amount = pay(demo.client).amount
                eventually(lambda: genuine.story(amount) == [("hold", amount), ("capture", amount)])
            finally:
                node.kill()
                node.wait()
        assert impostor.traffic() == before
    finally:
        demo.stop()
