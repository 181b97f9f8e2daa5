"""The configuration of the log shipper, and an endpoint that receives its logs."""

from __future__ import annotations

import gzip
import json
import threading
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any, Self

from ansible.parsing.dataloader import DataLoader

from tests.templating import templar_with

ROLE = Path(__file__).resolve().parents[2] / "roles/log_shipper"


def role_variables(kinds: list[str], **settings: Any) -> dict[str, Any]:
    """The variables of the role on a host m1 of these kinds."""
    loader = DataLoader()
    return {
        **loader.load_from_file(str(ROLE / "defaults/main.yml"), trusted_as_template=True),
        **loader.load_from_file(str(ROLE / "vars/main.yml"), trusted_as_template=True),
        "inventory_hostname": "m1",
        "cluster_topology": {
            "name": "production",
            "label": "",
            "hosts": {"m1": {"name": "m1", "kinds": kinds}},
            "binaries": {"otelcol_contrib": "/opt/quorate/otelcol_contrib/1.2.3/amd64"},
        },
        **settings,
    }


def config(kinds: list[str], **settings: Any) -> Any:
    """The configuration of the log shipper on a host of these kinds."""
    variables = role_variables(kinds, **settings)
    return templar_with(variables).template(variables["__log_shipper_config"])


def secrets(**settings: Any) -> str:
    """The content of the file with headers and TLS settings."""
    variables = role_variables(["node"], **settings)
    return str(templar_with(variables).template(variables["__log_shipper_files"][1]["secret"]))


@dataclass(frozen=True)
class Entry:
    """A log entry."""

    body: Any
    resource: Mapping[str, Any]
    attributes: Mapping[str, Any]


def _value(value: Mapping[str, Any]) -> Any:
    """A value of OTLP as plain data."""
    if "kvlistValue" in value:
        return _mapping(value["kvlistValue"].get("values", ()))
    if "arrayValue" in value:
        return [_value(item) for item in value["arrayValue"].get("values", ())]
    return int(value["intValue"]) if "intValue" in value else next(iter(value.values()), None)


def _mapping(pairs: Any) -> dict[str, Any]:
    return {pair["key"]: _value(pair.get("value", {})) for pair in pairs}


def _entries(request: Mapping[str, Any]) -> Iterator[Entry]:
    for group in request["resourceLogs"]:
        resource = _mapping(group.get("resource", {}).get("attributes", ()))
        for scope in group["scopeLogs"]:
            for record in scope["logRecords"]:
                yield Entry(
                    body=_value(record.get("body", {})),
                    resource=resource,
                    attributes=_mapping(record.get("attributes", ())),
                )


class LogSink:
    """An OTLP endpoint, which listens during a `with` block. It can be used again, and then keeps its port and entries.

    It understands JSON only, so the exporter needs C(encoding: json).
    """

    def __init__(self, address: str = "127.0.0.1", port: int = 0) -> None:
        self.address = address
        self.port = port
        self.entries: list[Entry] = []
        self.headers: Mapping[str, str] = {}

    @property
    def url(self) -> str:
        return f"http://{self.address}:{self.port}"

    def with_text(self, text: str) -> list[Entry]:
        """The entries with this text in their body."""
        return [entry for entry in list(self.entries) if text in json.dumps(entry.body)]

    def __enter__(self) -> Self:
        sink = self

        class Handler(BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"

            def do_POST(self) -> None:
                data = self.rfile.read(int(self.headers["Content-Length"]))
                text = gzip.decompress(data) if self.headers["Content-Encoding"] == "gzip" else data
                sink.headers = dict(self.headers)
                sink.entries.extend(_entries(json.loads(text)))
                self.send_response(200)
                self.send_header("Content-Type", "application/json")
                self.send_header("Content-Length", "2")
                self.end_headers()
                self.wfile.write(b"{}")

            def log_message(self, *_arguments: Any) -> None:
                """Print nothing."""

        self._server = ThreadingHTTPServer((self.address, self.port), Handler)
        self.port = self._server.server_port
        threading.Thread(target=self._server.serve_forever, daemon=True).start()
        return self

    def __exit__(self, *_error: object) -> None:
        self._server.shutdown()
        self._server.server_close()
