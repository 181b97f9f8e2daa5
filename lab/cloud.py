# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The lab as a cloud: an HTTP API that lists the hosts of an inventory as machines, and makes new ones.

GET /machines returns all. PUT /machines/NAME makes one, unless it exists. Each request needs the token.
GET /artifacts/PATH is a mirror of the programs of the lab, and needs none.
"""

from __future__ import annotations

import contextlib
import functools
import http.server
import json
import secrets
import threading
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from .hosts import Container
from .inventory import CLOUD, CONTAINER, NAME, Host
from .podman import Lab, existing
from .process import LabError

REGION, ZONES = "lab", "ab"
MIRROR = "/artifacts/"
NEW_ADDRESSES = range(200, 255)


class Cloud:
    """The machines of one inventory.

    Attributes:
        url: where the API listens, while it is served.
        hidden: names of machines that the API leaves out, like those of another account.
    """

    def __init__(self, lab: Lab, *, inventory: Path) -> None:
        self._lab = lab
        self._inventory = inventory.resolve()
        self._creating = threading.Lock()
        self.token = secrets.token_hex(16)
        self.url = ""
        self.artifacts = lab.cache.artifacts
        self.hidden: set[str] = set()

    def _containers(self) -> list[Container]:
        return [one for one in existing() if one.inventory == str(self._inventory)]

    @property
    def mirror(self) -> str:
        return f"{self.url}{MIRROR}"

    def machines(self) -> list[dict[str, Any]]:
        return [_machine(one) for one in self._containers() if one.name not in self.hidden]

    def ensure(self, name: str, *, user_data: str = "") -> dict[str, Any]:
        """The machine with this name. It is made if there is none, and cloud-init runs its user data."""
        if not NAME.fullmatch(name):
            raise LabError(f"{name!r} is not a host name")
        with self._creating:
            if name not in {one.name for one in existing()}:
                network, used = self._containers()[0].address.rpartition(".")[0], {one.address for one in existing()}
                free = [address for number in NEW_ADDRESSES if (address := f"{network}.{number}") not in used]
                if not free:
                    raise LabError(f"the network {network}.0/24 has no address left for new machines")
                host = Host(name=name, address=free[0], kind=CLOUD if user_data else CONTAINER)
                self._lab.add(host, inventory=self._inventory, user_data=user_data)
        found = [_machine(one) for one in self._containers() if one.name == name]
        if not found:
            raise LabError(f"{name} is a container of something else")
        return found[0]

    @contextlib.contextmanager
    def served(self, *, port: int = 0) -> Iterator[Cloud]:
        """Answer requests at the address of this machine in the network of the hosts. By default on any free port."""
        gateway = self._containers()[0].host.gateway
        with http.server.ThreadingHTTPServer((gateway, port), functools.partial(_Handler, cloud=self)) as server:
            self.url = f"http://{gateway}:{server.server_port}"
            threading.Thread(target=server.serve_forever, daemon=True).start()
            try:
                yield self
            finally:
                server.shutdown()


def _machine(container: Container) -> dict[str, Any]:
    zone = ZONES[int(container.address.rpartition(".")[2]) % len(ZONES)]
    place = {"address": container.address, "region": REGION, "zone": f"{REGION}-{zone}"}
    return {"id": container.identity, "name": container.name, "running": container.running, **place}


class _Handler(http.server.BaseHTTPRequestHandler):
    def __init__(self, *arguments: Any, cloud: Cloud) -> None:
        self._cloud = cloud
        super().__init__(*arguments)

    def do_GET(self) -> None:
        if self.path.startswith(MIRROR):
            self._send_file(self._cloud.artifacts / self.path.removeprefix(MIRROR))
        else:
            self._answer(*self._result())

    def _send_file(self, path: Path) -> None:
        if ".." in path.parts or not path.is_relative_to(self._cloud.artifacts) or not path.is_file():
            self._answer(404, "there is no such file")
            return
        with contextlib.suppress(ConnectionError), path.open("rb") as file:
            self.send_response(200)
            self.send_header("Content-Length", str(path.stat().st_size))
            self.end_headers()
            self.connection.sendfile(file)

    def do_PUT(self) -> None:
        self._answer(*self._result())

    def _result(self) -> tuple[int, Any]:
        if not secrets.compare_digest(
            self.headers.get("Authorization", "").encode(), f"Bearer {self._cloud.token}".encode()
        ):
            return 401, "the token is missing or wrong"
        folder, _slash, name = self.path.rpartition("/")
        try:
            if (self.command, self.path) == ("GET", "/machines"):
                return 200, self._cloud.machines()
            if (self.command, folder) == ("PUT", "/machines"):
                return 200, self._cloud.ensure(name)
        except LabError as error:
            return 500, str(error)
        return 404, "there are GET /machines and PUT /machines/NAME"

    def _answer(self, status: int, content: Any) -> None:
        body = json.dumps(content).encode()
        # The client may have been killed while its machine was made.
        with contextlib.suppress(ConnectionError):
            self.send_response(status)
            self.send_header("Content-Type", "application/json")
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

    def log_request(self, code: int | str = "-", size: int | str = "-") -> None:
        """Log nothing: a cloud controller manager asks all the time."""
