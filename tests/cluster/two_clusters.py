"""The directories of production and staging in the scenario clusters."""

from __future__ import annotations

import os
import shutil
from pathlib import Path

import yaml

from tests.cluster.api import KubeconfigApi
from tests.cluster.secrets import TEST_SECRET
from tests.manual.reader import EXAMPLE, VARIABLES, Reader

LAB_INVENTORY = Path(os.environ["MOLECULE_SCENARIO_DIRECTORY"], "inventory")
WORK = Path(os.environ["MOLECULE_EPHEMERAL_DIRECTORY"], "clusters")
ADDRESSES = {"production": "192.168.77.11", "staging": "192.168.77.12"}
PRODUCTION = Reader(WORK / "production", {}, {})
IN_THE_LAB = {
    "replace this with the passphrase of production": TEST_SECRET,
    "monitoring": "shop",
    "node-exporter": "monitor",
}
STAGING = Reader(WORK / "staging", IN_THE_LAB, {})
REPOSITORY = Reader(WORK, {}, {})


def run(reader, command, *, fails=False):
    return reader.type(f"ansible-playbook quorate.kubernetes.{command}", fails=fails)


def connect(reader):
    return KubeconfigApi(reader.directory / "inventory/admin.kubeconfig")


def write_inventory(reader):
    """Both hosts are called m1, so that pods of one cluster would find their node in the other."""
    shutil.rmtree(reader.directory, ignore_errors=True)
    host = {"m1": {"ansible_host": ADDRESSES[reader.directory.name]}}
    reader.write(
        "inventory/hosts.yml", yaml.safe_dump({"masters": {"hosts": host}, "workers": {"hosts": {"m1": None}}})
    )
    reader.write(VARIABLES, (LAB_INVENTORY / "group_vars/all/lab.yml").read_text())
    shutil.copy(EXAMPLE / "site.yml", reader.directory)


def add_kubectl(kubectl):
    for reader in (PRODUCTION, STAGING, REPOSITORY):
        reader.environment["PATH"] = f"{kubectl.parent}:{os.environ['PATH']}"
