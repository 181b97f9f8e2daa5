"""A minor upgrade of played hosts with a canary, and the way back by a snapshot.

Each test continues from the state that the previous one left.
"""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from ansible_collections.quorate.kubernetes.plugins.module_utils._pools._model import POOL
from tests.bench.played.cluster import MINORS, Cluster

pytestmark = pytest.mark.long

OLD, NEW = (_component_table.versions(minor) for minor in MINORS)
OTHER, CANARY = "w0001", "w0002"


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    cluster = Cluster(tmp_path_factory.mktemp("played"), masters=1)
    cluster.add_workers(2)
    del cluster.variables["etcd_snapshot_destination"]
    cluster.playbook("site").ok()
    cluster.variables |= {"cluster_version": NEW["kubernetes"], "upgrade_batch": "100%", "upgrade_max_failures": 5}
    return cluster


def read_node(cluster, name):
    host = cluster.host(name)
    return host.version("kubelet"), "cordoned" if host.state["node"]["spec"]["unschedulable"] else "schedulable"


def list_tests_and_drains(run):
    steps = []
    for _host, module, given in run.calls:
        if module == "smoke_test" and given["check"] == "nodes":
            steps.append(("test", *given["nodes"]))
        elif module == "node" and given.get("state") == "drained":
            steps.append(("drain", given["name"]))
    return steps


def test_failed_canary_stops_the_upgrade_although_failures_are_allowed(cluster):
    cluster.groups["workers"][CANARY]["upgrade_canary"] = True
    cluster.change(CANARY, fails_smoke_test=True)
    run = cluster.playbook("upgrade", "-e", "upgrade_uncordon_failed=true")
    assert run.code == 2, run.output[-3000:]
    assert list_tests_and_drains(run) == [("drain", "m1"), ("drain", CANARY), ("test", "m1", CANARY)]
    assert read_node(cluster, CANARY) == (NEW["kubernetes"], "cordoned")
    assert read_node(cluster, OTHER) == (OLD["kubernetes"], "schedulable")


def test_unreachable_canary_stops_the_next_run_unless_the_limit_leaves_it_out(cluster, tmp_path):
    cluster = cluster.copy(tmp_path / "dead")
    cluster.change(CANARY, dead=True)
    run = cluster.playbook("upgrade")
    assert run.code != 0
    assert f"the canary {CANARY}" in run.output, run.output[-3000:]
    assert read_node(cluster, OTHER) == (OLD["kubernetes"], "schedulable")
    cluster.playbook("upgrade", f"--limit=all:!{CANARY}").ok()
    assert read_node(cluster, OTHER) == (NEW["kubernetes"], "schedulable")


def test_canary_that_cannot_read_its_node_stops_the_next_run_but_can_be_repaired(cluster, tmp_path):
    cluster = cluster.copy(tmp_path / "cut-off")
    cluster.change(CANARY, cannot_read_node=True)
    cluster.groups["workers"][CANARY] |= {"upgrade_canary": False, "workers_kubelet_config": {"maxPods": 50}}
    for limit, steps in (("all", []), (CANARY, [("drain", CANARY)])):
        run = cluster.playbook("upgrade", f"--limit={limit}")
        assert (run.code, list_tests_and_drains(run)) == (2, steps), run.output[-3000:]
        assert f"the canary {CANARY}" in run.output, run.output[-3000:]


@pytest.mark.parametrize("state", [{"cannot_read_node": True}, {"components": {}}], ids=["unchanged", "reinstalled"])
def test_run_that_leaves_the_canary_cordoned_fails(cluster, tmp_path, state):
    cluster = cluster.copy(tmp_path / "untested")
    cluster.change(CANARY, **state)
    run = cluster.playbook("upgrade", f"--limit={CANARY}")
    assert run.code == 2, run.output[-3000:]
    assert f"the canary {CANARY}" in run.output, run.output[-3000:]
    assert read_node(cluster, CANARY) == (NEW["kubernetes"], "cordoned")


def test_next_run_plans_the_test_unasked_and_goes_on_after_it(cluster, tmp_path):
    del cluster.groups["workers"][CANARY]["upgrade_canary"]
    plan = tmp_path / "plan.json"
    check = cluster.playbook("upgrade", "--check", "-e", f"cluster_plan_json={plan}").ok()
    assert list_tests_and_drains(check) == [("drain", OTHER)]
    assert read_node(cluster, CANARY) == (NEW["kubernetes"], "cordoned")

    cluster.change(CANARY, fails_smoke_test=False)
    run = cluster.playbook("upgrade", "-e", f"cluster_plan_approved={plan}").ok()
    assert list_tests_and_drains(run) == [("test", "m1", CANARY), ("drain", OTHER)]
    assert {read_node(cluster, name) for name in (CANARY, OTHER)} == {(NEW["kubernetes"], "schedulable")}


def test_reset_and_restore_bring_the_old_versions_back(cluster):
    snapshot = min((cluster.inventory / "snapshots").glob("*.db"))
    cluster.variables["cluster_version"] = OLD["kubernetes"]
    cluster.playbook("reset", "-e", "reset_confirmed=true").ok()
    cluster.playbook("restore", "-e", f"restore_snapshot={snapshot} restore_confirmed=kubernetes").ok()
    assert cluster.host("m1").version("etcd") == OLD["etcd"]
    assert {read_node(cluster, name) for name in ("m1", CANARY, OTHER)} == {(OLD["kubernetes"], "schedulable")}
    record = (cluster.inventory / "cluster_versions.txt").read_text().splitlines()
    assert {f"{package} {OLD[package]}" for package in ("kubernetes", "etcd", "coredns")} <= set(record)


def add_pool_node(cluster, name, *, address):
    """A ready Node with an outdated revision. It has no agent."""
    del cluster.groups["workers"][cluster.add("workers", name, address)]
    model = cluster.host(OTHER).state
    metadata = {"name": name, "labels": {POOL: "web"}, "annotations": {}}
    cluster.change(name, components=model["components"], node={**model["node"], "metadata": metadata})


def list_releases(run):
    return [name for _host, module, given in run.calls if module == "pool_nodes" for name in given["names"]]


def test_deleted_canary_of_a_pool_stops_the_run(cluster):
    cluster.variables["cluster_pools"] = {"web": {"network": "10.0.1.0/24", "maximum": 5}}
    cluster.variables["artifacts_mirror"] = "https://mirror.example.com"
    for number in (1, 2, 3):
        add_pool_node(cluster, f"web-{number}", address=f"10.0.1.{number}")

    def scale_down(_host, module, given, _answer):
        if module == "node" and given.get("state") == "drained" and "web-1" in str(given.get("nodes")):
            cluster.change("web-1", node=None)

    cluster.watch = scale_down
    run = cluster.playbook("upgrade", "-e", "upgrade_canary=true")
    assert (run.code, list_releases(run)) == (2, []), run.output[-3000:]
    assert "web-1 was deleted" in run.output.partition("SUMMARY")[2], run.output[-3000:]


def test_next_run_tests_another_node_of_the_pool(cluster):
    cluster.change("web-2", fails_smoke_test=True)
    run = cluster.playbook("upgrade", "-e", "upgrade_canary=true")
    assert (run.code, list_releases(run)) == (2, ["web-2"]), run.output[-3000:]
    assert "The canary web-2" in run.output.partition("SUMMARY")[2], run.output[-3000:]
    cluster.change("web-2", fails_smoke_test=False)
    assert list_releases(cluster.playbook("upgrade").ok()) == ["web-2", "web-3"]


def test_unreachable_canary_of_the_inventory_stops_the_pools(cluster):
    node = cluster.host(CANARY).state["node"]
    node["metadata"].setdefault("annotations", {})["quorate.io/canary"] = "pending"
    cluster.change(CANARY, node=node, dead=True)
    run = cluster.playbook("upgrade")
    assert list_releases(run) == []
    assert f"the canary {CANARY}" in run.output, run.output[-3000:]
