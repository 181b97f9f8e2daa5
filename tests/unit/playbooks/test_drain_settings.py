"""Which settings the drains of remove and of pools get, on a played cluster."""

from __future__ import annotations

import pytest
import yaml

from tests.bench.played.cluster import Cluster

from .test_canary import NEW, add_pool_node

pytestmark = pytest.mark.long

CAREFUL = {"last_replica": "stop", "surge": True, "delete_emptydir_data": False, "force": False, "leaving": True}


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    found = Cluster(tmp_path_factory.mktemp("played"), masters=1)
    found.add_workers(2)
    found.variables["cluster_pools"] = {"web": {"network": "10.0.1.0/24", "maximum": 5}}
    found.variables["artifacts_mirror"] = "https://mirror.example.com"
    found.playbook("site").ok()
    add_pool_node(found, "web-1", address="10.0.1.1")
    found.watch = report_pool_nodes
    return found


def report_pool_nodes(_host, module, given, answer):
    """Played pools have no machines."""
    if module == "pool_nodes":
        answer["nodes"] = [{"name": name} for name in given["names"]]


def write_variables(cluster, group, **variables):
    path = cluster.inventory / "group_vars" / f"{group}.yml"
    path.parent.mkdir(exist_ok=True)
    path.write_text(yaml.safe_dump(variables))


def list_drains(run):
    calls = [given for _host, module, given in run.calls if module == "node" and given.get("state") == "drained"]
    return [(given["nodes"], int(given["wait_timeout"])) for given in calls]


def list_revisions(run):
    return [given["revisions"] for _host, module, given in run.calls if module == "pool_nodes"]


def test_preview_of_downtime_takes_the_names_of_nodes(cluster, tmp_path):
    arguments = {"drained_nodes": [["w0000", "w0001"]], "pki_directory": str(cluster.inventory / "pki")}
    play = {"hosts": "masters", "gather_facts": False, "tasks": [{"quorate.kubernetes.applications_info": arguments}]}
    playbook = tmp_path / "preview.yml"
    playbook.write_text(yaml.safe_dump([{"import_playbook": "quorate.kubernetes.site"}, play]))
    run = cluster.own_playbook(playbook, "--check", "--extra-vars=workers_drain_last_replica=stop").ok()
    [[batch]] = [given["batches"] for _host, module, given in run.calls if module == "applications_info"]
    assert {name: node["last_replica"] for name, node in batch.items()} == {"w0000": "stop", "w0001": "stop"}


def test_pool_gets_its_own_settings_and_the_guards_of_the_workers(cluster):
    revisions = list_revisions(cluster.playbook("site", "--check").ok())
    guards = {"workers_drain_last_replica": "stop", "workers_drain_surge": "yes", "workers_drain_emptydir": False}
    write_variables(cluster, "workers", workers_drain=True, workers_drain_unmanaged=True, **guards)
    write_variables(cluster, "masters", workers_drain_last_replica="evict")
    cluster.variables["cluster_pools"]["web"]["settings"] = {"workers_drain_timeout": 900}
    run = cluster.playbook("site", "--check").ok()
    assert list_drains(run) == [([{"name": "web-1", **CAREFUL, "leaving": False}], 900)]
    assert "workers_drain_unmanaged is False for nodes outside" in run.output
    assert list_revisions(run)[0] == revisions[0]


def test_upgrade_looks_for_obstacles_on_the_nodes_of_pools(cluster):
    version = f"--extra-vars=cluster_version={NEW['kubernetes']}"
    run = cluster.playbook("upgrade", "--check", version).ok()
    [drains] = [given["drains"] for _host, module, given in run.calls if module == "upgrade_info"]
    assert drains["web-1"] == {"force": False, "delete_emptydir_data": False}
    assert drains["w0001"] == {"force": True, "delete_emptydir_data": False}


def test_remove_drains_each_node_with_its_settings(cluster):
    cluster.groups["workers"]["w0002"] |= {"workers_drain_last_replica": "wait", "workers_drain_timeout": 600}
    run = cluster.playbook("remove", "--check", "--extra-vars=remove_hosts=w0001,w0002").ok()
    first = {"name": "w0001", **CAREFUL, "force": True}
    assert list_drains(run)[0] == ([first, {**first, "name": "w0002", "last_replica": "wait"}], 600)


def test_guard_of_only_some_workers_is_named(cluster):
    run = cluster.playbook("remove", "--check", "--extra-vars=remove_hosts=web-1").ok()
    assert list_drains(run)[0] == ([{"name": "web-1", **CAREFUL, "last_replica": "wait"}], 900)
    assert "workers_drain_last_replica is wait for nodes outside" in run.output


def test_variables_of_a_playbook_and_of_remove_win(cluster, tmp_path):
    playbook = tmp_path / "leave.yml"
    variables = {"remove_hosts": ["w0001", "web-1"], "workers_drain_last_replica": "wait", "remove_drain_timeout": 50}
    playbook.write_text(yaml.safe_dump([{"import_playbook": "quorate.kubernetes.remove", "vars": variables}]))
    write_variables(cluster, "masters", remove_drain_unmanaged="")
    run = cluster._run("playbook", str(playbook), "--check").ok()
    nodes = [{"name": name, **CAREFUL, "last_replica": "wait"} for name in ("w0001", "web-1")]
    assert list_drains(run)[0] == (nodes, 50)


def test_variables_of_workers_are_not_ignored_silently_without_workers(cluster):
    cluster.groups["workers"] = {}
    assert "workers_drain_last_replica" in cluster.playbook("site", "--check").output
