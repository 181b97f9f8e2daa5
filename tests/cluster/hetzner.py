"""A stand-in for the API of Hetzner Cloud. Its servers are the machines of the lab's cloud.

It answers what the cluster autoscaler and Hetzner's cloud controller manager ask, as far as nodes need it.
"""

from __future__ import annotations

import contextlib
import functools
import http.server
import json
import threading
import time
import urllib.parse
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from lab import platform
from lab.cloud import Cloud
from lab.podman import Lab

# Not TEST_SECRET, which no process may have: both charts put the token into the environment of their program.
TOKEN = "token-of-the-stand-in"
LOCATION = {"id": 1, "name": "fsn1", "network_zone": "eu-central"}
NETWORK = {"id": 1, "name": "kubernetes", "ip_range": "192.168.77.0/24"}
ARCHITECTURE = {"amd64": "x86", "arm64": "arm"}[platform.architecture()]
IMAGE = {"id": 1, "name": "debian-12", "type": "system", "status": "available", "architecture": ARCHITECTURE}
SERVER_TYPE = {
    "id": 1,
    "name": "cx33",
    "cores": 4,
    "memory": 8,
    "disk": 80,
    "architecture": ARCHITECTURE,
    "prices": [{"location": LOCATION["name"]}],
}
CATALOG = {"locations": [LOCATION], "networks": [NETWORK], "images": [IMAGE], "server_types": [SERVER_TYPE]}
# A request returns when its work is done, so no client has to poll.
FINISHED_ACTION = {"id": 1, "status": "success", "progress": 100}

Server = dict[str, Any]
Answer = tuple[int, Mapping[str, Any]]


class Hetzner:
    """One project with one network.

    Attributes:
        url: the endpoint, while it is served.
        ordered_at: when each server was asked for, by name, in seconds since the epoch.
        unknown_requests: those for which the stand-in has no answer.
    """

    def __init__(self, cloud: Cloud, *, lab: Lab, labels: Path) -> None:
        """The labels of servers are kept in a directory, so that they last as long as kept hosts."""
        self._cloud = cloud
        self._lab = lab
        self._labels = labels
        self.url = ""
        self.ordered_at: dict[str, float] = {}
        self.unknown_requests: list[str] = []

    @contextlib.contextmanager
    def served(self, address: str, port: int) -> Iterator[Hetzner]:
        self._labels.mkdir(parents=True, exist_ok=True)
        with http.server.ThreadingHTTPServer((address, port), functools.partial(_Handler, hetzner=self)) as server:
            self.url = f"http://{address}:{server.server_port}/v1"
            threading.Thread(target=server.serve_forever, daemon=True).start()
            try:
                yield self
            finally:
                server.shutdown()

    def list_servers(self) -> dict[str, Server]:
        return {machine["name"]: self._describe(machine) for machine in self._cloud.machines()}

    def delete_server(self, name: str) -> None:
        self._lab.delete(name)

    def answer(self, method: str, target: str, body: Mapping[str, Any]) -> Answer:
        url = urllib.parse.urlsplit(target)
        name = dict(urllib.parse.parse_qsl(url.query)).get("name")
        kind, _slash, item = url.path.removeprefix("/v1/").partition("/")
        if method == "GET" and kind in ("servers", *CATALOG) and not item:
            entries = self.list_servers().values() if kind == "servers" else CATALOG[kind]
            return 200, {kind: [entry for entry in entries if name in (None, entry["name"])]}
        if (method, kind, item) == ("POST", "servers", ""):
            return 201, {"server": self._create_server(body), "action": FINISHED_ACTION, "next_actions": []}
        if (method, kind) == ("DELETE", "servers") and item.isdigit():
            return self._delete_by_id(int(item))
        self.unknown_requests.append(f"{method} {target}")
        return _build_error(404, "not_found")

    def _create_server(self, order: Mapping[str, Any]) -> Server:
        name = order["name"]
        # The machines of the lab have no other network, and cannot wait for their start.
        assert (order["networks"], order["start_after_create"]) == ([NETWORK["id"]], True)
        self.ordered_at[name] = time.time()
        (self._labels / name).write_text(json.dumps(order["labels"]), encoding="utf-8")
        return self._describe(self._cloud.ensure(name, user_data=order["user_data"]))

    def _delete_by_id(self, server_id: int) -> Answer:
        for name, server in self.list_servers().items():
            if server["id"] == server_id:
                self.delete_server(name)
                return 200, {"action": FINISHED_ACTION}
        return _build_error(404, "not_found")

    def _describe(self, machine: Mapping[str, Any]) -> Server:
        labels = self._labels / machine["name"]
        # Nodes get it as their ExternalIP. It is on loopback, so that nothing leaves the lab if a client tries it.
        public_address = f"127.77.0.{machine['address'].rpartition('.')[2]}"
        return {
            "id": int(machine["id"][:12], 16),
            "name": machine["name"],
            "status": "running" if machine["running"] else "off",
            "labels": json.loads(labels.read_text(encoding="utf-8")) if labels.exists() else {},
            "location": LOCATION,
            "server_type": SERVER_TYPE,
            "public_net": {"ipv4": {"id": 1, "ip": public_address}},
            "private_net": [{"network": NETWORK["id"], "ip": machine["address"]}],
        }


def _build_error(status: int, code: str) -> Answer:
    return status, {"error": {"code": code, "message": code}}


class _Handler(http.server.BaseHTTPRequestHandler):
    def __init__(self, *arguments: Any, hetzner: Hetzner) -> None:
        self._hetzner = hetzner
        super().__init__(*arguments)

    def _handle(self) -> None:
        body = json.loads(self.rfile.read(int(self.headers.get("Content-Length", 0))) or "{}")
        if self.headers.get("Authorization") == f"Bearer {TOKEN}":
            status, answer = self._hetzner.answer(self.command, self.path, body)
        else:
            status, answer = _build_error(401, "unauthorized")
        content = json.dumps(answer).encode()
        # The pod of the client may have been evicted meanwhile.
        with contextlib.suppress(ConnectionError):
            self.send_response(status)
            self.send_header("Content-Type", "application/json")
            self.send_header("Content-Length", str(len(content)))
            self.end_headers()
            self.wfile.write(content)

    do_GET = do_POST = do_PUT = do_DELETE = _handle  # noqa: N815 - the names are those of http.server

    def log_request(self, code: int | str = "-", size: int | str = "-") -> None:
        """Log nothing: both programs ask all the time."""
