"""The stand-in for upstream beside the hosts. /etc/hosts leads upstream's names to it, so no tool needs a setting to find it."""

from __future__ import annotations

import contextlib
import multiprocessing
import os
from collections.abc import Callable, Iterator
from multiprocessing.connection import Connection
from pathlib import Path
from typing import Any

from lab import podman
from tests.cluster import registry, upstream
from tests.cluster.ssh import pipe_file

PACKAGES = ("docker-registry", "skopeo")
DEBIAN_PACKAGES = "pkgs.k8s.io"
ETC_HOSTS = f"{registry.ADDRESS} {' '.join(upstream.NAMES)} {DEBIAN_PACKAGES}\n"
CERTIFICATES = "stand-in.crt"

Publish = Callable[[upstream.Upstream, registry.Registry], Any]
"""Fills the web server and the registry."""


class DirectUpstream(upstream.Upstream):
    """It answers on the port of HTTPS, and not as a proxy."""

    request_queue_size = 128

    def server_bind(self) -> None:
        self.server_address = (registry.ADDRESS, 443)
        super().server_bind()

    def finish_request(self, request: Any, client_address: Any) -> None:
        with contextlib.suppress(OSError), self.context.wrap_socket(request, server_side=True) as connection:
            super().finish_request(connection, client_address)


@contextlib.contextmanager
def serving(folder: Path, publish: Publish) -> Iterator[Any]:
    """Run the servers, and yield the result of `publish`. Clients have to trust the file CERTIFICATES in the folder.

    They have a process of their own, which gets the priority of the hosts. Otherwise busy hosts would find upstream slow.
    """
    context = multiprocessing.get_context("spawn")
    ours, theirs = context.Pipe()
    process = context.Process(target=_serve, args=(folder, publish, theirs))
    process.start()
    theirs.close()
    try:
        yield ours.recv()
    finally:
        ours.close()
        process.join()


def introduce(address: str, *, folder: Path) -> None:
    """Let a host find and trust the servers."""
    command = (
        f"cat >/usr/local/share/ca-certificates/{CERTIFICATES}; printf '{ETC_HOSTS}' >>/etc/hosts; "
        "update-ca-certificates"
    )
    pipe_file(address, file=folder / CERTIFICATES, command=f"set -e; {command}")


def _serve(folder: Path, publish: Publish, parent: Connection) -> None:
    podman.give_priority_of_hosts(os.getpid())
    # skopeo would take the key of the web server in the same folder for its own.
    (folder / "registry").mkdir()
    with registry.run_registry(folder / "registry", login=False) as images:
        server = DirectUpstream(folder, further_names=(DEBIAN_PACKAGES,))
        certificates = (server.certificate, images.folder / "registry.crt")
        (folder / CERTIFICATES).write_bytes(b"".join(file.read_bytes() for file in certificates))
        parent.send(publish(server, images))
        # It returns when the parent closes the pipe.
        parent.poll(None)
