"""Servers that tests run on this machine, beside the cluster."""

from __future__ import annotations

import contextlib
import json
import subprocess
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any
from urllib.parse import urlencode
from urllib.request import urlopen

from .ssh import free_port
from .wait import wait_until, wait_until_empty


@contextlib.contextmanager
def run_server(command: str, *, directory: Path) -> Iterator[None]:
    """Run one command of the shell until the block ends. Its output is in servers.log."""
    with (
        (directory / "servers.log").open("a", encoding="utf-8") as log,
        subprocess.Popen(["bash", "-c", f"exec {command}"], cwd=directory, stdout=log, stderr=log) as process,
    ):
        try:
            yield
        finally:
            process.terminate()


@dataclass(frozen=True)
class Prometheus:
    """A client of its API."""

    port: int

    def get(self, path: str, **parameters: str) -> Any:
        with urlopen(f"http://127.0.0.1:{self.port}/api/v1/{path}?{urlencode(parameters)}", timeout=60) as response:
            return json.load(response)["data"]

    def query(self, expression: str) -> Any:
        return self.get("query", query=expression)["result"]

    def list_targets(self) -> Any:
        return self.get("targets", state="active")["activeTargets"]

    def list_errors(self) -> list[str]:
        return [f"{one['scrapeUrl']} {one['lastError']}" for one in self.list_targets() if one["health"] != "up"]


@contextlib.contextmanager
def run_prometheus(command: str, *, directory: Path) -> Iterator[Prometheus]:
    """Start Prometheus on the loopback address, and wait until all its targets are up."""
    client = Prometheus(free_port())
    options = f"--web.listen-address=127.0.0.1:{client.port} --storage.tsdb.path=data"
    with run_server(f"{command.strip()} {options}", directory=directory):
        wait_until(f"Prometheus in {directory} has targets", client.list_targets, within=90, every=2)
        wait_until_empty("all targets are up", client.list_errors, within=120, every=2)
        yield client
