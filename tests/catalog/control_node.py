"""Runs the steps of site that concern add-ons: the check of the inventory, the download, and the installation."""

from __future__ import annotations

import dataclasses
import os
import re
import subprocess
import sys
from pathlib import Path
from typing import Any

import yaml

from tests.integration.api import harness

from .cluster import NODE


@dataclasses.dataclass(frozen=True)
class Run:
    has_failed: bool
    output: str

    @property
    def has_changed(self) -> bool:
        return bool(re.search(r" changed=[1-9]", self.output))

    @property
    def release_changes(self) -> set[str]:
        return set(re.findall(r"^\w+ release \S+: chart .*", self.output, re.MULTILINE))

    @property
    def text(self) -> str:
        """The output without the line breaks that Ansible puts into warnings."""
        return " ".join(self.output.split())


class ControlNode:
    """This machine is also the only master."""

    def __init__(self, cluster: harness.Cluster, *, helm: Path) -> None:
        self._cluster = cluster
        self._helm = helm
        self._folder = cluster.folder / "control"

    def run(self, variables: dict[str, Any], *flags: str, log: Path) -> Run:
        self._write("inventory/hosts.yml", self._build_inventory(variables))
        self._write("play.yml", [{"hosts": NODE, "gather_facts": False, "tasks": self._build_tasks()}])
        # A master keeps its state in /var/lib.
        isolated = [
            "unshare",
            "--mount",
            "sh",
            "-c",
            'mkdir -p state && mount --bind state /var/lib && exec "$@"',
            "sh",
        ]
        with log.open("w", encoding="utf-8") as output:
            done = subprocess.run(
                [*isolated, "ansible-playbook", "--inventory=inventory/hosts.yml", "--diff", *flags, "play.yml"],
                cwd=self._folder,
                env={**os.environ, "ANSIBLE_CONFIG": str(harness.ROOT / "ansible.cfg")},
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=output,
                check=False,
            )
        return Run(done.returncode != 0, log.read_text(encoding="utf-8"))

    def run_helm(self, *arguments: str) -> str:
        """Run Helm as a user would, to check the work of the collection."""
        command = [str(self._helm), f"--kubeconfig={self._cluster.kubeconfig}", *arguments]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        assert done.returncode == 0, done.stderr
        return done.stdout

    def _write(self, name: str, content: Any) -> None:
        path = self._folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(yaml.safe_dump(content, sort_keys=False), encoding="utf-8")

    def _build_inventory(self, variables: dict[str, Any]) -> dict[str, Any]:
        common = {
            "addons_coredns": False,
            "addons_helm": str(self._helm),
            "addons_pki_directory": str(self._cluster.folder / "pki"),
        }
        host = {
            "ansible_connection": "local",
            "ansible_python_interpreter": sys.executable,
            "node_address": "192.0.2.10",
        }
        groups = {group: {"hosts": {NODE: dict(host)}} for group in ("masters", "workers")}
        return {"all": {"vars": {**common, **variables}, "children": groups}}

    def _build_tasks(self) -> list[dict[str, Any]]:
        server = self._cluster.server
        as_site = {"__cluster_manifests": True, "__cluster_playbook": {"manages_addons": True}}
        running = {
            "api": {"endpoint": server, "port": self._cluster.api.port, "servers": {NODE: server}},
            "hosts": {NODE: {"outside": ""}},
            "is_new": False,
        }
        records = {"server": server, "pki_directory": "{{ addons_pki_directory }}"}
        # Without the section objects, a preview would take the cluster for a new one.
        observation = {"run": "{{ cluster_topology.run }}", "addons": "{{ records.observation.addons }}", "objects": {}}
        facts = {
            "host_observation": observation,
            "pki_authorities": {"kubernetes": {"chain_digest": "unchanged"}},
        }
        return [
            {**_import_role("cluster", "check"), "vars": as_site},
            {
                "name": "Use the API server on this machine",
                "set_fact": {"cluster_topology": "{{ cluster_topology | combine(running, recursive=true) }}"},
                "vars": {"running": running},
            },
            {"name": "Observe the add-ons", "quorate.kubernetes.addon_records": records, "register": "records"},
            {"name": "Set the facts of a master", "set_fact": {**facts, "cacheable": True}},
            _import_role("addons", "fetch"),
            _import_role("addons", "apply"),
        ]


def _import_role(role: str, tasks: str) -> dict[str, Any]:
    return {"import_role": {"name": f"quorate.kubernetes.{role}", "tasks_from": tasks}}
