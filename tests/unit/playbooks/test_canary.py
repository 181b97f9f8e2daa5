"""A minor upgrade of played hosts with a canary, and the way back by a snapshot.

Each test continues from the state that the previous one left.
"""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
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
