"""The machines of pools, as the tests boot and watch them."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest
import testinfra
import yaml
from testinfra.host import Host

from ansible_collections.quorate.kubernetes.plugins.module_utils._pools import _model
from lab import paths
from lab.cloud import Cloud

from .api import KubeconfigApi
from .hosts import run_command
from .ssh import SSH_OPTIONS
from .wait import wait_until


class Pools:
    """The pools of the inventory in a folder, and their machines in the cloud of the lab."""

    def __init__(self, folder: Path, *, cloud: Cloud) -> None:
        self.folder, self.cloud = folder, cloud
        self.api = KubeconfigApi(folder / "admin.kubeconfig")

    def user_data_file(self, pool: str = "web", kind: str = "cloud-init") -> Path:
        return self.folder / f"user_data/{pool}.{kind}.txt"

    def user_data(self, pool: str = "web", kind: str = "cloud-init") -> str:
        return self.user_data_file(pool, kind).read_text(encoding="utf-8")

    def join_file(self, pool: str = "web") -> dict[str, Any]:
        return dict(json.loads(yaml.safe_load(self.user_data(pool))["write_files"][0]["content"]))

    def boot(self, name: str, **options: str) -> None:
        self.cloud.ensure(name, user_data=self.user_data(**options))

    def addresses(self) -> dict[str, str]:
        return {one["name"]: one["address"] for one in self.cloud.machines()}

    def host(self, name: str) -> Host:
        return testinfra.get_host(
            f"ssh://root@{self.addresses()[name]}",
            ssh_identity_file=str(paths.cache().key),
            ssh_extra_args=SSH_OPTIONS,
            controlpersist=0,
        )

    def journal(self, name: str) -> str:
        return run_command(self.host(name), "journalctl --unit=pool-agent --output=cat")

    def nodes(self) -> dict[str, Any]:
        return {
            node["metadata"]["name"]: node
            for node in self.api.get("/api/v1/nodes", query={"labelSelector": _model.POOL})["items"]
        }

    def wait_for(self, name: str) -> None:
        """Wait until a node is ready, and its agent has reported its revision."""

        def is_ready() -> bool:
            node = self.nodes()[name]
            ready = any(one["type"] == "Ready" and one["status"] == "True" for one in node["status"]["conditions"])
            return ready and bool(_model.get_annotation(node, _model.REVISION))

        try:
            wait_until(f"the node {name}", is_ready, within=180)
        except AssertionError:
            pytest.fail(f"{name} has not joined:\n{self.journal(name)}")
