# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A read-only container registry on the loopback address. Importing images is not enough, because some tests use the pull policy Always."""

from __future__ import annotations

import contextlib
import functools
import hashlib
import json
import socket
import threading
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

PATH = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
CONFIG = "application/vnd.oci.image.config.v1+json"
LAYER = "application/vnd.oci.image.layer.v1.tar"
MANIFEST = "application/vnd.oci.image.manifest.v1+json"
TLS_HANDSHAKE = b"\x16"


@dataclass(frozen=True)
class Image:
    layers: tuple[Path, ...]
    entrypoint: tuple[str, ...] = ()
    command: tuple[str, ...] = ()
    user: str = ""


@dataclass(frozen=True)
class Blob:
    media_type: str
    content: bytes

    @functools.cached_property
    def digest(self) -> str:
        return f"sha256:{hashlib.sha256(self.content).hexdigest()}"

    @property
    def descriptor(self) -> dict[str, str | int]:
        return {"mediaType": self.media_type, "digest": self.digest, "size": len(self.content)}


def catalog(images: Mapping[str, Image], *, architecture: str) -> dict[str, Blob]:
    """The response for each URL path. The keys of `images` are NAME:TAG."""
    responses = {"/v2/": Blob("application/json", b"{}")}
    blobs = {
        path: Blob(LAYER, path.read_bytes()) for path in {path for image in images.values() for path in image.layers}
    }
    for reference, image in images.items():
        name, tag = reference.split(":")
        layers = [blobs[path] for path in image.layers]
        # The label gives each tag its own image ID. Otherwise the status of a pod could name another tag.
        process = {
            "Entrypoint": image.entrypoint,
            "Cmd": image.command,
            "User": image.user,
            "Env": [PATH],
            "Labels": {"name": reference},
        }
        root = {"type": "layers", "diff_ids": [layer.digest for layer in layers]}
        config = Blob(
            CONFIG,
            json.dumps({"architecture": architecture, "os": "linux", "config": process, "rootfs": root}).encode(),
        )
        parts = {"config": config.descriptor, "layers": [layer.descriptor for layer in layers]}
        manifest = Blob(MANIFEST, json.dumps({"schemaVersion": 2, "mediaType": MANIFEST, **parts}).encode())
        responses |= {f"/v2/{name}/manifests/{version}": manifest for version in (tag, manifest.digest)}
        responses |= {f"/v2/{name}/blobs/{blob.digest}": blob for blob in (config, *layers)}
    return responses


@contextlib.contextmanager
def serving(responses: Mapping[str, Blob]) -> Iterator[int]:
    """Serve a catalog on a free port, which is the result."""

    class Handler(BaseHTTPRequestHandler):
        def handle(self) -> None:
            # A runtime closes the connection if the pod is deleted during a pull.
            with contextlib.suppress(ConnectionError):
                if self.connection.recv(1, socket.MSG_PEEK) == TLS_HANDSHAKE:
                    # A runtime tries HTTPS first. It falls back to HTTP only after an HTTP response.
                    self.connection.recv(65536)
                    self.wfile.write(b"HTTP/1.0 400 Bad Request\r\n\r\n")
                else:
                    super().handle()

        def do_GET(self) -> None:
            blob = responses.get(self.path.partition("?")[0])
            if blob is None:
                self.send_error(HTTPStatus.NOT_FOUND)
                return
            self.send_response(HTTPStatus.OK)
            self.send_header("Content-Type", blob.media_type)
            self.send_header("Content-Length", str(len(blob.content)))
            self.send_header("Docker-Content-Digest", blob.digest)
            self.end_headers()
            if self.command == "GET":
                self.wfile.write(blob.content)

        def do_HEAD(self) -> None:
            self.do_GET()

        def log_message(self, *_arguments: object) -> None:
            """Keep requests out of the progress lines."""

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.1,), daemon=True).start()
        try:
            yield server.server_port
        finally:
            server.shutdown()
