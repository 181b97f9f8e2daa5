"""An API server, and a control node with the real Helm. Each test has its own namespace."""

from __future__ import annotations

import json
import os
import subprocess
import uuid

import pytest
import yaml

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _vault
from lab import helm, paths
from tests.cluster.secrets import TEST_SECRET
from tests.integration.api import harness

from . import shop

CONTROLLERS = "deployment-controller,replicaset-controller,persistentvolume-binder-controller"


class ControlNode:
    """An inventory with the chart shop. The variable vault_word and the file vault.yml are encrypted."""

    def __init__(self, folder, cluster=None):
        self.folder, self.cluster, self.namespace = folder, cluster, f"shop-{uuid.uuid4().hex[:8]}"
        self.binary = helm.install(paths.cache())
        self.servers = [cluster.server] if cluster else []
        self.variables = {"artifacts_cache": str(folder / "cache")}
        self.environment = {name: value for name, value in os.environ.items() if not name.lower().endswith("_proxy")}
        self.environment |= {f"HELM_{name}_HOME": str(folder / "home") for name in ("CACHE", "CONFIG", "DATA")}
        shop.write(folder / "shop")
        (folder / "group_vars/all").mkdir(parents=True)
        (folder / "hosts").write_text("master ansible_connection=local\n")
        (folder / "vault-password").write_text("vault")
        (folder / "group_vars/all/vault.yml").write_bytes(
            _vault.encrypt(f"vault_word: {TEST_SECRET}".encode(), "vault")
        )
        (folder / "vault.yml").write_bytes(_vault.encrypt(f"word: {TEST_SECRET}".encode(), "vault"))
        (folder / "helm").write_text(f'#!/bin/sh\necho "$$ $*" >>{folder}/calls\nexec {self.binary} "$@"\n')
        (folder / "helm").chmod(0o755)

    def start(self, values=None, *, row=None, check=False, then=(), **arguments):
        api = {"endpoint": "".join(self.servers[:1]), "servers": {"master": "".join(self.servers[-1:])}}
        topology = {
            "api": api,
            "masters": ["master"],
            "hosts": {"master": {"outside": ""}},
            "versions": dict(harness.VERSIONS),
        }
        row = {"chart": "shop", "namespace": self.namespace, "values": values or {}, **(row or {})}
        (self.folder / "group_vars/all/main.yml").write_text(
            yaml.safe_dump({"cluster_topology": topology, "row": row, **self.variables})
        )
        given = {
            "name": "shop",
            "chart": "{{ row }}",
            "helm": "./helm",
            "relative_to": str(self.folder),
            "pki_directory": str((self.cluster or self).folder / "pki"),
        }
        task = {
            "quorate.kubernetes.step": {
                "run": "_operations/_charts/_chart_step.py",
                **given,
                "wait_timeout": 120,
                **arguments,
            }
        }
        (self.folder / "play.yml").write_text(
            yaml.safe_dump([{"hosts": "master", "gather_facts": False, "tasks": [task, *then]}])
        )
        for name in ("calls", "result"):
            (self.folder / name).write_text("")
        own = {
            "ANSIBLE_CONFIG": harness.ROOT / "ansible.cfg",
            "ANSIBLE_CALLBACK_PLUGINS": harness.ROOT / "tests/callbacks",
        }
        own |= {"RECORD_RESULTS": self.folder / "result", "ANSIBLE_LOCAL_TEMP": self.folder / "tmp"}
        command = [
            "ansible-playbook",
            "-i",
            "hosts",
            "--vault-password-file=vault-password",
            "--diff",
            "-vvv",
            "play.yml",
            *["--check"] * check,
        ]
        with (self.folder / "output").open("w") as output:
            return subprocess.Popen(
                command,
                cwd=self.folder,
                env=self.environment | own,
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=output,
            )

    def run(self, values=None, *, fails=False, **arguments):
        """The result of the task, with its output."""
        code, output = self.start(values, **arguments).wait(400), (self.folder / "output").read_text()
        assert code == (2 if fails else 0), output[-3000:]
        assert TEST_SECRET not in output + str(self.calls())
        return {**json.loads((self.folder / "result").read_text().splitlines()[0]), "output": output}

    def refusal(self, values=None, **arguments):
        return self.run(values, fails=True, **arguments)["msg"]

    def is_unchanged(self, values=None, **arguments):
        return not self.run(values, **arguments)["changed"] and not self.calls()

    def calls(self):
        """Process ID and arguments of each Helm of the last run."""
        return [line.split() for line in (self.folder / "calls").read_text().splitlines()]

    def command(self, *words):
        """The Helm of a user."""
        return [
            self.binary,
            *words,
            f"--namespace={self.namespace}",
            f"--kubeconfig={self.cluster.kubeconfig if self.cluster else os.devnull}",
        ]

    def helm(self, *words):
        done = subprocess.run(
            self.command(*words), cwd=self.folder, env=self.environment, capture_output=True, text=True, check=False
        )
        assert done.returncode == 0, done.stderr
        return done.stdout

    def objects(self, plural, query=""):
        """Those in the namespace that are not being deleted, by name."""
        items = self.cluster.api.get(f"/api/v1/namespaces/{self.namespace}/{plural}{query}")["items"]
        return {one["metadata"]["name"]: one for one in items if not one["metadata"].get("deletionTimestamp")}

    def statuses(self):
        return [
            one["metadata"]["labels"]["status"]
            for one in self.objects("secrets", "?labelSelector=owner%3Dhelm").values()
        ]

    def settings(self):
        return self.objects("configmaps")["shop"]["data"]


@pytest.fixture(scope="package")
def cluster(tmp_path_factory):
    with harness.start_cluster(
        tmp_path_factory.mktemp("charts"),
        controller_flags=[f"--controllers={CONTROLLERS}", "--pvclaimbinder-sync-period=1s"],
    ) as running:
        yield running


@pytest.fixture
def node(tmp_path, cluster):
    return ControlNode(tmp_path, cluster)


@pytest.fixture
def new(tmp_path):
    """A control node whose cluster does not exist yet."""
    return ControlNode(tmp_path)
