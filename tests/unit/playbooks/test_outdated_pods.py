"""Runs on played hosts whose pods are outdated: they are named until a run may drain their nodes."""

from __future__ import annotations

import copy
import json

import pytest

from tests.bench.played.cluster import Cluster

REASON = "use runc 1.5.1 instead of 1.5.2"
NAMED = f"pods on w0001, w0003 still {REASON}: logs/agent-w0001, logs/agent-w0003"


@pytest.fixture(scope="module")
def built(tmp_path_factory):
    found = Cluster(tmp_path_factory.mktemp("played") / "cluster", masters=1)
    found.build(3)
    return found


@pytest.fixture
def cluster(built):
    found = copy.copy(built)
    found.groups = copy.deepcopy(built.groups)
    for name in ("w0001", "w0003"):
        host = found.host(name)
        host.state["outdated_pods"] = {REASON: [f"logs/agent-{name}"]}
        host.save()
    return found


def changes(run):
    """The calls that take the pods of a node away and bring them back, in their order."""
    steps = [
        (given.get("name"), given.get("state")) if module == "node" else (host, module)
        for host, module, given in run.calls
    ]
    return [step for step in steps if step[1] in ("drained", "host_reset", "components", "uncordoned")]


def renewal(name):
    return [(name, step) for step in ("drained", "host_reset", "components", "uncordoned")]


@pytest.mark.long
def test_site_names_them_and_its_command_replaces_them_one_node_at_a_time(cluster, tmp_path):
    run = cluster.playbook("site").ok()
    assert (run.changed, [call[:2] for call in run.calls if call[0] == "w0001"]) == ([], [("w0001", "host_facts")])
    assert f"Not in effect yet: {NAMED}" in run.output
    option = run.output.partition("quorate.kubernetes.site -e ")[2].split()[0]

    plan = tmp_path / "plan.json"
    check = cluster.playbook("site", "-e", option, "--check", "-e", f"cluster_plan_json={plan}").ok()
    planned = [(one["action"], one["hosts"]) for one in json.loads(plan.read_text())["changes"]]
    assert planned == [("drain", ["w0001", "w0003"]), ("end_pods", ["w0001", "w0003"])]

    run = cluster.playbook("site", "-e", option, "-e", f"cluster_plan_approved={plan}").ok()
    assert changes(run) == [*renewal("w0001"), *renewal("w0003")]
    assert "Not in effect" not in check.output + run.output


@pytest.mark.long
def test_upgrade_replaces_them_where_it_may_drain_and_names_the_others(cluster):
    cluster.groups["workers"]["w0003"]["upgrade_drain"] = False
    run = cluster.playbook("upgrade").ok()
    assert changes(run) == renewal("w0001")
    left = f"pods on w0003 still {REASON}: logs/agent-w0003"
    assert left in run.output


@pytest.mark.long
def test_run_fails_if_the_new_pods_are_outdated_too(cluster):
    def stay(name, module, _arguments, answer):
        if (name, module) == ("w0001", "host_facts"):
            answer["ansible_facts"]["host_observation"]["outdated_pods"] = {REASON: []}

    cluster.watch = stay
    run = cluster.playbook("site", "-e", "workers_drain=true", "--limit=w0001")
    assert (run.code, f"w0001: replace the pods that still {REASON}" in run.output) == (2, True), run.output[-3000:]


@pytest.mark.long
def test_rebuild_of_a_runtime_is_in_the_plan_and_does_not_drain(cluster, tmp_path):
    cluster.groups["workers"]["w0002"]["workers_drain"] = True
    option = "--extra-vars=container_runtime_rebuild=w0002"
    plan = tmp_path / "plan.json"
    cluster.playbook("site", option, "--check", "-e", f"cluster_plan_json={plan}").ok()
    planned = sorted((change["action"], change["hosts"]) for change in json.loads(plan.read_text())["changes"])
    assert planned == [("end_pods", ["w0002"]), ("rebuild", ["w0002"])]
    run = cluster.playbook("site", option, "-e", f"cluster_plan_approved={plan}").ok()
    assert changes(run) == renewal("w0002")[1:]
    assert [given["rebuild_runtime"] for _host, module, given in run.calls if module == "host_reset"] == [True]
