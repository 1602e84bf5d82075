"""Traces on their way to a collector that wants headers, and is busy or broken."""

import time
from email.utils import formatdate

import pytest
from support.collector import Collector
from support.site import Site, SiteCluster, refused
from support.waiting import eventually

pytestmark = pytest.mark.long


def test_headers_are_sent_and_only_the_answers_that_otlp_names_are_retried(site: Site) -> None:
    file = site.folder / "headers"
    file.write_text("# Honeycomb\r\nX-Honeycomb-Team: key \r\n\r\nAuthorization: Basic YTpi\r\n")
    with Collector() as collector:
        traces = {"endpoint": collector.url, "percent": 100, "headers_file": str(file)}
        cluster = SiteCluster(site, backup=None, traces=traces).start()
        later = int(time.time()) + 3
        collector.answers = iter([(503, formatdate(later, usegmt=True)), (429, "1"), (500, "")])
        cluster.pay(1000)
        eventually(lambda: 'sunny_traces_total{outcome="dropped"} 1' in cluster.read("/metrics"))
        collector.shutdown()
    assert collector.bodies[:3] == [collector.bodies[0]] * 3
    assert collector.bodies.count(collector.bodies[0]) == 3
    (_, headers), (second, _), (third, _) = collector.arrivals[:3]
    assert (headers["x-honeycomb-team"], headers["authorization"]) == ("key", "Basic YTpi")
    assert second >= later and third >= second + 1


@pytest.mark.parametrize("line", ["key=secret", "Content-Length: secret", "Key: secret\x7f"])
def test_a_bad_header_is_named_by_its_line(site: Site, line: str) -> None:
    file = site.folder / "headers"
    file.write_text(f"Good: one\n{line}\n")
    with Collector() as collector:
        cluster = SiteCluster(site, traces={"endpoint": collector.url, "headers_file": str(file)})
        said = refused(78, "node", "--config", *cluster.files)
        collector.shutdown()
    assert f"{file}:2" in said and "secret" not in said
