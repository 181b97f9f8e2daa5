"""The hardened host, which has been reset, becomes the only master of a new cluster."""

from __future__ import annotations

import json

import pytest
import yaml

from tests.cluster import openscap
from tests.cluster.api import connect
from tests.cluster.hosts import run_command
from tests.cluster.lab_command import run_lab_command
from tests.cluster.playbook import assert_ok, run_playbook, smoke_test_results
from tests.cluster.workload import is_ready
from tests.manual.reader import blocks


@pytest.fixture(scope="module")
def of_master(inventory, addresses, final_inventory):
    """Its inventory has the settings of the manual for slow machines, because the processor is emulated."""
    folder, address = final_inventory, addresses["w1"]
    folder.mkdir()
    for name in ("group_vars", "host_vars"):
        (folder / name).symlink_to(inventory / name)
    settings = {name: value for block in blocks("slow-machines") for name, value in yaml.safe_load(block.text).items()}
    groups = {"masters": {"hosts": {"w1": {"ansible_host": address, **settings}}}, "workers": {"hosts": {"w1": None}}}
    (folder / "hosts.yml").write_text(yaml.safe_dump(groups), encoding="utf-8")
    return folder


def test_master_is_built_and_stays_hardened(of_master, hosts, fresh_state_file):
    run_lab_command("kill", "m1")
    assert_ok(run_playbook("site", inventory=of_master))
    assert is_ready(connect(of_master / "admin.kubeconfig").get("/api/v1/nodes/w1"))
    before = json.loads(fresh_state_file.read_text())
    assert openscap.list_new_failures(before, openscap.scan(hosts["w1"])) == openscap.list_explained_rules("masters")


def test_site_repairs_a_node_on_which_a_remediation_starts_nftables(of_master, hosts):
    """The unit deletes all rules of the host, also those of the cluster."""
    run_command(hosts["w1"], "systemctl disable --now nftables")
    openscap.remediate(hosts["w1"], ["service_nftables_enabled", "sysctl_net_ipv4_ip_forward"])
    assert hosts["w1"].service("nftables").is_running
    assert_ok(run_playbook("site", inventory=of_master))
    run = assert_ok(run_playbook("smoke_test", inventory=of_master))
    assert "FAILED" not in smoke_test_results(run)
