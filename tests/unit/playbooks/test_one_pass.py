"""The module compare_host repeats what Ansible does with the tasks that compare. The preview of a plan file lets Ansible do it, so both have to agree."""

from __future__ import annotations

import json
import re

import pytest

from tests.bench.played.cluster import Cluster


@pytest.fixture(scope="module")
def built(tmp_path_factory):
    cluster = Cluster(tmp_path_factory.mktemp("played"), masters=1)
    # With a setting of its own, no worker is like another.
    for seconds, name in enumerate(cluster.add_workers(3), 200):
        cluster.groups["workers"][name]["workers_drain_timeout"] = seconds
    cluster.playbook("site").ok()
    return cluster


def differences(cluster, folder):
    """The step in which compare_host finds the first difference of each host, and the hosts that the preview has changes for."""
    run = cluster.playbook("site", "--check", "-v", f"--extra-vars=cluster_plan_json={folder}/plan.json").ok()
    found = dict(re.findall(r"ok: \[(\w+)\] => \n +changed: false\n +differs: '?([^'\n]*)", run.output))
    return found, {
        host for change in json.loads((folder / "plan.json").read_text())["changes"] for host in change["hosts"]
    }


def test_hosts_are_left_alone_only_if_the_preview_has_nothing_for_them(built, tmp_path):
    cluster = built.copy(tmp_path / "cluster")
    workers = cluster.groups["workers"]
    cluster.variables["etcd_snapshot_schedule"] = "weekly"
    workers["w0001"] |= {"workers_kubelet_flags": {"v": "{{ own }}"}, "own": 3}
    workers["w0002"]["pki_key_type"] = "rsa-2048"
    found, previewed = differences(cluster, tmp_path)
    assert found == {
        "m1": "Compare the etcd member",
        "w0001": "Compare the node",
        "w0002": "Install the certificates",
        "w0003": "",
    }
    assert previewed == {"m1", "w0001", "w0002"}


def test_last_check_needs_one_pass_for_a_host_that_took_its_change(built, tmp_path):
    cluster = built.copy(tmp_path / "cluster")
    cluster.groups["workers"]["w0001"]["workers_kubelet_flags"] = {"v": 3}
    run = cluster.playbook("site", "-v", "--limit=w0001").ok()
    assert re.findall(r"^ +differs: '?([^'\n]*)", run.output, re.MULTILINE) == ["Compare the node", ""]


@pytest.mark.long
@pytest.mark.parametrize(
    ("variables", "differs"),
    [
        ({}, False),
        ({"masters_scheduler_flags": {"v": 3}}, True),
        ({"cluster_events_store": "separate"}, True),
        ({"node_metrics": True}, True),
    ],
    ids=["nothing", "flag", "events", "option"],
)
def test_master_is_left_alone_only_if_the_preview_has_nothing_for_it(built, tmp_path, variables, differs):
    cluster = built.copy(tmp_path / "cluster")
    cluster.variables |= variables
    found, previewed = differences(cluster, tmp_path)
    assert (bool(found["m1"]), "m1" in previewed) == (differs, differs), found
