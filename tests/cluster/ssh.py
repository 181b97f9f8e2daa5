"""SSH connections to lab hosts for what testinfra cannot do: send a file and forward a port."""

from __future__ import annotations

import contextlib
import socket
import subprocess
from collections.abc import Iterator
from pathlib import Path

from lab import paths, podman, ssh

from .wait import wait_until

SSH_OPTIONS = " ".join(ssh.OPTIONS)


def ssh_command(address: str, *options: str) -> list[str]:
    """The ssh command line for a host, with its own connection. Append the remote command."""
    return ssh.build_command(address, key=paths.cache().key, options=options)


def pipe_file(address: str, *, file: Path, command: str) -> None:
    """Run a command on a host with a local file as its standard input."""
    with file.open("rb") as content:
        done = subprocess.run(
            [*ssh_command(address), command], stdin=content, capture_output=True, text=True, check=False, timeout=300
        )
    assert done.returncode == 0, f"{command} on {address}: {done.stderr}"


def free_port() -> int:
    with socket.socket() as listener:
        listener.bind(("127.0.0.1", 0))
        return int(listener.getsockname()[1])


def is_listening(port: int, address: str = "127.0.0.1") -> bool:
    with socket.create_connection((address, port), timeout=1):
        return True


@contextlib.contextmanager
def forward_port(address: str, *, port: int) -> Iterator[int]:
    """Forward a free local port to a loopback port of the host, and yield the local port."""
    local = free_port()
    with subprocess.Popen(
        ssh_command(address, "-N", "-o", "ExitOnForwardFailure=yes", "-L", f"127.0.0.1:{local}:127.0.0.1:{port}"),
        stdin=subprocess.DEVNULL,
    ) as tunnel:
        try:
            wait_until(f"a tunnel to {address}", lambda: is_listening(local), within=60)
            podman.give_priority_of_hosts(tunnel.pid)
            yield local
        finally:
            tunnel.terminate()
