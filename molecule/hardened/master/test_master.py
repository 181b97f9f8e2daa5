"""The hardened host, which has been reset, becomes the only master of a new cluster."""

from __future__ import annotations

import json

import yaml

from tests.cluster import openscap
from tests.cluster.api import connect
from tests.cluster.lab_command import run_lab_command
from tests.cluster.playbook import assert_ok, run_playbook
from tests.cluster.workload import is_ready
from tests.manual.reader import blocks


def create_inventory(folder, *, of_worker, address):
    """With the settings of the manual for slow machines, because the processor is emulated."""
    folder.mkdir()
    for name in ("group_vars", "host_vars"):
        (folder / name).symlink_to(of_worker / name)
    settings = {name: value for block in blocks("slow-machines") for name, value in yaml.safe_load(block.text).items()}
    groups = {"masters": {"hosts": {"w1": {"ansible_host": address, **settings}}}, "workers": {"hosts": {"w1": None}}}
    (folder / "hosts.yml").write_text(yaml.safe_dump(groups), encoding="utf-8")
    return folder


def test_master_is_built_and_stays_hardened(inventory, hosts, addresses, fresh_state_file, tmp_path):
    run_lab_command("kill", "m1")
    new = create_inventory(tmp_path / "inventory", of_worker=inventory, address=addresses["w1"])
    assert_ok(run_playbook("site", inventory=new))
    assert is_ready(connect(new / "admin.kubeconfig").get("/api/v1/nodes/w1"))
    before = json.loads(fresh_state_file.read_text())
    assert openscap.list_new_failures(before, openscap.scan(hosts["w1"])) == openscap.list_explained_rules()
