"""Stands in for the servers of webhooks and aggregated APIs, on the loopback addresses of their Services."""

from __future__ import annotations

import http.server
import json
import socketserver
import ssl
import threading
from typing import Any

from tests.integration.api import harness


class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        """Admit every request."""
        review = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        request = review.pop("request")
        self._answer({**review, "response": {"uid": request["uid"], "allowed": True}})

    def do_GET(self) -> None:
        """Answer the discovery of an aggregated API."""
        path = self.path.partition("?")[0]
        if not path.startswith("/apis/"):
            self.send_error(404)
            return
        resources = [{"name": "values", "kind": "Value", "namespaced": True, "verbs": ["get"]}]
        version = path.removeprefix("/apis/")
        self._answer({"apiVersion": "v1", "kind": "APIResourceList", "groupVersion": version, "resources": resources})

    def _answer(self, body: dict[str, Any]) -> None:
        data = json.dumps(body).encode()
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(data)))
        self.end_headers()
        self.wfile.write(data)

    def log_message(self, *_arguments: Any) -> None:
        """Print no requests."""


class Backend(socketserver.ThreadingTCPServer):
    """Serves one port of a Service."""

    allow_reuse_address = True
    daemon_threads = True

    def __init__(self, address: str, port: int, *, name: str, authority: harness.Authority) -> None:
        super().__init__((address, port), Handler)
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(*authority.issue(name, common_name="backend", host=name))
        self.socket = context.wrap_socket(self.socket, server_side=True, do_handshake_on_connect=False)
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def handle_error(self, *_arguments: Any) -> None:
        """Clients may hang up: status only shakes hands, and the API server may not have the CA yet."""

    def stop(self) -> None:
        self.shutdown()
        self.server_close()
