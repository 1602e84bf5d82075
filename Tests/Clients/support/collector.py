"""A collector of OTLP over HTTP, which reads requests with OpenTelemetry's own message types."""

import json
import threading
import time
from collections.abc import Iterator
from email.message import Message
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

from google.protobuf.json_format import Parse
from opentelemetry.proto.collector.trace.v1.trace_service_pb2 import ExportTraceServiceRequest


class Collector(ThreadingHTTPServer):
    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), _Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.bodies: list[bytes] = []
        self.arrivals: list[tuple[float, Message]] = []
        # A status and a `Retry-After` for each request; then 200.
        self.answers: Iterator[tuple[int, str]] = iter(())
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def spans(self, trace: str) -> list[dict[str, Any]]:
        """With their attributes, and their node's, as further keys."""
        found = []
        for body in [it for it in self.bodies if trace.encode() in it]:
            Parse(body, ExportTraceServiceRequest())
            for resource in json.loads(body)["resourceSpans"]:
                for span in resource["scopeSpans"][0]["spans"]:
                    for fact in span["attributes"] + resource["resource"]["attributes"]:
                        [span[fact["key"]]] = fact["value"].values()
                    span["seconds"] = (
                        int(span["endTimeUnixNano"]) - int(span["startTimeUnixNano"])
                    ) / 1e9
                    found.append(span)
        return [span for span in found if span["traceId"] == trace]


class _Handler(BaseHTTPRequestHandler):
    server: Collector

    def do_POST(self) -> None:
        assert (self.path, self.headers["content-type"]) == ("/v1/traces", "application/json")
        self.server.bodies.append(self.rfile.read(int(self.headers["content-length"])))
        self.server.arrivals.append((time.time(), self.headers))
        status, pause = next(self.server.answers, (200, ""))
        self.send_response(status)
        if pause:
            self.send_header("Retry-After", pause)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, *_: object) -> None:
        pass
