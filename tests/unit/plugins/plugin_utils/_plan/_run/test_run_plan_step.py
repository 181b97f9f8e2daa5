"""The steps run_plan and run_check, with the results that the tasks of a run register."""

from __future__ import annotations

from unittest import mock

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._run import (
    _decide,
    _run_check_step,
    _run_plan,
    _run_plan_step,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._playbook import Playbook
from tests import observations, tasks
from tests.observations import NETWORK

TOPOLOGY = {
    "run": "7",
    "hosts": {
        "m1": {"kinds": ["etcd", "master", "node", "containerd"], "expects": observations.EXPECTS},
        "w1": {"kinds": ["worker", "node", "containerd"], "expects": observations.EXPECTS},
    },
    "in_use": ["m1", "w1"],
    "etcd": ["m1"],
    "masters": ["m1"],
    "nodes": ["m1", "w1"],
    "etcd_spares": [],
    "hooks": {},
    "pipeline": {},
    "has_cloud_provider": False,
    "network": NETWORK,
    "pools": {},
    "api": {"virtual_address": "", "port": 6443},
    "components": [],
    "versions": {},
}
UNCHANGED = {"action": "unchanged", "actions": {}, "also": {"store_network": False}}


class Run:
    """A run whose hosts have no changes, until a test gives them other results."""

    def __init__(self, *, check_mode=False):
        self.check_mode = check_mode
        facts = {
            "ansible_facts": {
                "host_observation": {
                    "run": "7",
                    **observations.ordinary(),
                    "components": {},
                    "platform": {"hostname": "x"},
                }
            }
        }
        node = {**facts, "__artifacts_result": {"plan": []}, "workers_plan": UNCHANGED}
        self.hosts = {"localhost": {}, "m1": {**node, "etcd_plan": UNCHANGED, "masters_plan": UNCHANGED}, "w1": node}

    def call(self, step, **arguments):
        task = mock.MagicMock(check_mode=self.check_mode, async_val=0, diff=False, args=arguments)
        variables = {
            "cluster_topology": TOPOLOGY,
            "hostvars": self.hosts,
            "groups": {},
            "ansible_play_hosts": ["m1", "w1"],
        }
        variables["ansible_play_hosts_all"] = variables["ansible_play_hosts"]
        return tasks.load_step(step, task).run(None, variables)

    def plan(self):
        _run_plan.save(_decide.begin_plan(TOPOLOGY, {}, Playbook()))
        for part in ("survey", "programs", "changes", "order"):
            result = self.call(_run_plan_step, part=part)
            if result.get("failed"):
                break
        return result


@pytest.mark.parametrize("result", [None, {"skipped": True}, {"failed": True}], ids=["not run", "skipped", "failed"])
@pytest.mark.parametrize(
    ("host", "name"),
    [("w1", "workers_plan"), ("m1", "etcd_plan"), ("m1", "masters_plan"), ("w1", "__artifacts_result")],
)
def test_missing_result_never_means_unchanged(host, name, result):
    run = Run()
    run.hosts[host][name] = result
    assert f"cannot plan the changes of {host}: the task that registers {name}" in run.plan()["msg"]


def test_run_fails_until_the_hosts_show_its_steps():
    run = Run()
    run.hosts["m1"]["masters_plan"] = {"actions": {"kube-apiserver": "restart"}}
    run.hosts["w1"]["__artifacts_result"] = {"plan": ["install kubelet"]}
    assert run.plan()["run_plan"]["order"]["restart_api_servers"]["hosts"] == ["m1"]
    assert sorted(run.call(_run_check_step)["msg"].splitlines()[1:-1]) == [
        "m1: restart kube-apiserver",
        "w1: install the binaries",
    ]
    run.hosts["m1"]["masters_plan"] = UNCHANGED
    run.hosts["w1"]["__artifacts_result"] = {"plan": []}
    assert sorted(run.call(_run_check_step)["verified"]) == ["m1", "w1"]


@pytest.mark.parametrize("result", [None, {"skipped": True}, {"failed": True}], ids=["not run", "skipped", "failed"])
@pytest.mark.parametrize(
    ("name", "planned", "step"),
    [
        ("etcd_plan", {**UNCHANGED, "action": "restart"}, "restart etcd"),
        ("masters_plan", {"actions": {"kube-apiserver": "restart"}}, "restart kube-apiserver"),
        ("workers_plan", {"actions": {"kubelet": "restart"}}, "restart kubelet"),
    ],
)
def test_missing_result_never_means_done(name, planned, step, result):
    run = Run()
    run.hosts["m1"][name] = planned
    run.plan()
    run.hosts["m1"][name] = result
    assert run.call(_run_check_step)["msg"].splitlines()[1:-1] == [f"m1: {step}"]


BOTH_STEPS = ["w1: install the certificates, restart kubelet"]


@pytest.mark.parametrize(
    ("differing", "phase", "survey", "missing"),
    [
        pytest.param([], "verify", 1, [], id="no difference"),
        pytest.param(["node"], "verify", 1, ["w1: restart kubelet"], id="one part differs"),
        pytest.param(["certificates", "node"], "verify", 1, BOTH_STEPS, id="both parts differ"),
        pytest.param([], "apply", 1, BOTH_STEPS, id="from before the changes"),
        pytest.param([], "verify", 0, BOTH_STEPS, id="from an earlier stage of a rotation"),
    ],
)
def test_one_comparison_shows_all_steps_only_if_it_is_the_latest(differing, phase, survey, missing):
    run = Run()
    run.hosts["w1"]["workers_plan"] = {"actions": {"kubelet": "restart"}}
    run.hosts["w1"]["__pki_installed"] = {"plan": ["sign kubelet"]}
    run.plan()
    run.hosts["w1"]["__cluster_comparison"] = {"differing": differing, "phase": phase, "survey": survey}
    assert run.call(_run_check_step).get("msg", "").splitlines()[1:-1] == missing


def test_hosts_without_changes_are_not_observed_again():
    assert Run().plan()["run_plan"]["changes"]["verify"] == []


def test_check_mode_expects_no_step():
    run = Run(check_mode=True)
    run.hosts["w1"]["workers_plan"] = {"actions": {"kubelet": "start"}}
    assert run.plan()["run_plan"]["changes"]["start_nodes"] == ["w1"]
    assert run.call(_run_check_step)["verified"] == []


def test_run_without_a_plan_fails():
    assert "ended before it had a plan" in Run().call(_run_check_step)["msg"]
    assert Run().call(_run_check_step, required=False)["verified"] == []


def test_node_with_a_stale_subnet_ends_its_pods_without_a_drain_also_if_it_is_stopped():
    run = Run()
    observation = run.hosts["w1"]["ansible_facts"]["host_observation"]
    stale = {**observation, "pod_network": {"stale": "its Node was deleted"}}
    run.hosts["w1"] = {**run.hosts["w1"], "ansible_facts": {"host_observation": stale}, "workers_drain": True}
    run.hosts["w1"]["workers_plan"] = {"actions": {"kubelet": "start"}}
    [step] = run.plan()["run_plan"]["order"]["steps"]
    assert (step["host"], step["renumbers"], step["drained"]) == ("w1", "its Node was deleted", False)
    run.hosts["w1"]["workers_plan"] = UNCHANGED
    assert "w1: restart kubelet, restart flanneld" in run.call(_run_check_step)["msg"]
