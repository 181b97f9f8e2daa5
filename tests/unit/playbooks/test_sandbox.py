"""A cluster with the basic sandbox gets the strict one without a drain. The scenarios show its effect."""

import json

import pytest

from tests.bench.played.cluster import Cluster

pytestmark = pytest.mark.long

SETTING = "cluster_unit_sandbox"


def list_advised_settings(cluster):
    cluster.playbook("status").ok()
    report = json.loads((cluster.inventory / "status/status.json").read_text())
    return [note.get("setting") for note in report["notes"]]


def find_sandboxed_units(run):
    sent = [(host, given["components"]) for host, module, given in run.calls if module == "components"]
    units = {(host, entry["name"]): entry.get("unit") or "" for host, entries in sent for entry in entries}
    return {place: unit for place, unit in units.items() if "SystemCallFilter=" in unit}


def test_basic_sandbox_gets_a_note_and_can_become_strict(tmp_path):
    cluster = Cluster(tmp_path, masters=1)
    [worker] = cluster.add_workers(1)
    cluster.groups["workers"][worker]["workers_kube_proxy_config"] = {"mode": "ipvs"}
    cluster.variables[SETTING] = "basic"
    assert find_sandboxed_units(cluster.playbook("site").ok()) == {}
    assert SETTING in list_advised_settings(cluster)

    del cluster.variables[SETTING]
    run = cluster.playbook("site").ok()
    units = find_sandboxed_units(run)
    of_nodes = {"api-load-balancer", "flanneld", "kube-proxy", "pod-firewall", "pod-source-check"}
    of_masters = {"etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"}
    assert {name for host, name in units if host == worker} == of_nodes
    assert {name for host, name in units if host == "m1"} == of_nodes | of_masters
    assert [place for place, unit in units.items() if "modprobe ip_vs" in unit] == [(worker, "kube-proxy")]
    assert [given for _host, module, given in run.calls if module == "node" and given.get("state") == "drained"] == []
    assert SETTING not in list_advised_settings(cluster)
