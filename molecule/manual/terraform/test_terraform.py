"""docs/terraform.md with OpenTofu. Each test continues from the state that the previous one left.

The last one destroys all machines, so the other tests of the scenario find empty hosts.
"""

from __future__ import annotations

import json
import os
import shlex
import shutil
import sys
from pathlib import Path

import pytest
import yaml

from lab import inventory as lab_inventory
from lab import tools
from tests.cluster.api import connect
from tests.cluster.etcd import all_voters, member_roles
from tests.cluster.playbook import assert_no_warning
from tests.cluster.workload import is_ready
from tests.manual.pages import ROOT
from tests.manual.reader import VARIABLES, Reader

SCENARIO = Path(__file__).resolve().parents[1]
WORK = Path(os.environ["MOLECULE_EPHEMERAL_DIRECTORY"], "terraform")
MACHINES = "machine/machines.json"
MASTERS = ["m1", "m2", "m3"]


@pytest.fixture(scope="module")
def reader(find_program):
    tofu = tools.find("tofu", package="opentofu")
    path = [tofu.parent, find_program("kubernetes", "kubectl").parent, os.environ["PATH"]]
    shell = {
        "PATH": os.pathsep.join(map(str, path)),
        "KUBECONFIG": str(WORK / "inventory/admin.kubeconfig"),
        "TF_CLI_ARGS_apply": "-auto-approve",
        "no_proxy": "*",
    }
    return Reader(WORK, {"aws_instance": "terraform_data"}, shell)


@pytest.fixture
def offer(reader, addresses):
    """A function that tells the cloud which host of the lab the machine of this name gets."""

    def write(name, *, host, has_address=True):
        machines = json.loads((WORK / MACHINES).read_text(encoding="utf-8"))
        wipe = shlex.join([sys.executable, "-m", "lab", "replace", host])
        machines[name] = {"address": addresses[host], "has_address": has_address, "wipe": wipe, "project": str(ROOT)}
        reader.write(MACHINES, json.dumps(machines))

    return write


def list_working_nodes():
    """The address of each node that is Ready and not cordoned. It is None for any other."""
    nodes = connect(WORK / "inventory/admin.kubeconfig").get("/api/v1/nodes")["items"]
    return {
        node["metadata"]["name"]: node["status"]["addresses"][0]["address"]
        if is_ready(node) and not node["spec"].get("unschedulable")
        else None
        for node in nodes
    }


def test_build(reader, offer, addresses):
    shutil.rmtree(WORK, ignore_errors=True)
    reader.write("machine/main.tf", (SCENARIO / "files/machine.tf").read_text(encoding="utf-8"))
    reader.write(MACHINES, "{}")
    reader.write(VARIABLES, lab_inventory.SETTINGS.read_text(encoding="utf-8"))
    for name in (*MASTERS, "w1"):
        offer(name, host=name)
    assert_no_warning(reader.follow("terraform-build"))
    assert list_working_nodes() == {name: addresses[name] for name in (*MASTERS, "w1")}


def test_machine_without_its_private_address_is_refused(reader, offer, hosts):
    offer("w2", host="w2", has_address=False)
    run = reader.follow("terraform-add", fails=True)
    assert "w2: Its node_address is empty" in run.flat_output, run.last_lines
    assert not hosts["w2"].file("/opt/quorate").exists


def test_add(reader, offer, addresses):
    offer("w2", host="w2")
    reader.follow("terraform-add")
    assert list_working_nodes() == {name: addresses[name] for name in (*MASTERS, "w1", "w2")}


def test_replace_with_another_address(reader, offer, addresses, etcdctl):
    """A master is a node too, so it takes all steps that the worker of the page takes."""
    name, host = "m2", "m5"
    before = list_working_nodes()
    offer(name, host=host)
    reader.replacing({"w2": name}).follow("terraform-replace")
    assert list_working_nodes() == {**before, name: addresses[host]}
    assert member_roles(etcdctl, "m1") == all_voters(MASTERS)
    findings = json.loads((WORK / "inventory/status/status.json").read_text(encoding="utf-8"))["findings"]
    # Nobody has made a backup of this cluster.
    assert [finding for finding in findings if finding["check"] != "backups"] == []


def test_remove_before_destroy(reader):
    reader.follow("terraform-remove")
    inventory = yaml.safe_load((WORK / "inventory/hosts.yml").read_text(encoding="utf-8"))
    assert sorted(inventory["workers"]["hosts"]) == ["w1"]
    assert sorted(list_working_nodes()) == [*MASTERS, "w1"]


def test_destroy(reader, hosts):
    # The lab replaces one host at a time.
    reader.type("tofu destroy -auto-approve -parallelism=1")
    assert [name for name, host in hosts.items() if host.file("/opt/quorate").exists] == []
