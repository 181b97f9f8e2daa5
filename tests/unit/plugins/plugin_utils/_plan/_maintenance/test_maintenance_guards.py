"""Which hosts a run works on while one is out for maintenance, and what it may not do."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._maintenance import _maintenance_guards
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._rollout import _rollout_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._rollout._rollout_plan import HostPlan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._run import _decide
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._playbook import Playbook
from tests import observations

SINCE = "2026-11-21T12:00:00Z"
MEMBERS = ["e1", "e2", "e3", "e4", "e5"]
MASTERS = ["m1", "m2"]
KINDS = {
    **dict.fromkeys(MEMBERS, ("etcd",)),
    **dict.fromkeys(MASTERS, ("master", "node")),
    "w1": ("node",),
    "w2": ("node",),
}
HEALTHY = {"etcd": {"quorum": True}, "components": {"kube-apiserver": {"unit": {"active": "active"}}}}
DOWN = {"etcd": {"quorum": False}, "components": {}}
RESTART_API = HostPlan(control_plane={"kube-apiserver": "restart"})


def build_topology(*out):
    return {
        "hosts": {name: {"kinds": kinds} for name, kinds in KINDS.items()},
        "in_use": list(KINDS),
        "etcd": MEMBERS,
        "masters": MASTERS,
        "nodes": [*MASTERS, "w1", "w2"],
        "etcd_spares": [],
        "hooks": {},
        "has_cloud_provider": False,
        "network": observations.NETWORK,
        "pools": {"web": {}},
        "components": [],
        "versions": {"kubernetes": "1.37.1"},
        "maintenance": dict.fromkeys(out, SINCE),
    }


def group_hosts(*out, **playbook):
    return _decide.group_hosts(build_topology(*out), {}, Playbook(**playbook))


def test_host_that_is_out_is_in_no_play_but_counts_for_the_lock():
    cluster = group_hosts("m1", "e1", "w1")
    assert (cluster.masters, cluster.etcd, cluster.nodes) == (["m2"], MEMBERS[1:], ["m2", "w2"])
    assert set(cluster.hosts) == set(KINDS) - {"m1", "e1", "w1"}
    assert cluster.lock == group_hosts().lock
    assert cluster.witnesses[0] == "m2"


def test_playbook_may_ignore_the_maintenance():
    assert group_hosts("m1", ignores_maintenance=True).hosts == list(KINDS)


def test_playbook_maintenance_observes_its_host_and_no_other_worker():
    cluster = group_hosts("m1", "w1", brings_back="w1")
    assert (cluster.hosts, cluster.in_maintenance) == ([*MEMBERS, "m2", "w1"], ["m1"])


def test_master_that_is_out_does_no_work_for_the_run_and_does_not_hold_up_pools():
    observed = {"m2": {**observations.ordinary(), "components": {}}}
    survey = _decide.survey_hosts(build_topology("m1"), observed, connected=["m1"], in_maintenance=["m1"])
    assert (survey.masters, survey.pool_master) == (["m2"], ["m2"])


@pytest.mark.parametrize(
    ("out", "playbook", "needed", "conflict"),
    [
        (["w1"], {}, ["w1", "w2"], ""),
        (["w1"], {}, ["w1"], "no other host"),
        (["w1"], {"needs_all_hosts": True}, ["m1"], "needs all hosts"),
        (["m1"], {"needs_all_members": True}, ["e1"], ""),
        (["e2"], {"needs_all_members": True}, ["e1"], "needs all etcd members"),
        (MASTERS, {}, ["w1"], "no other master"),
    ],
)
def test_playbook(out, playbook, needed, conflict):
    problem = _maintenance_guards.check_playbook(build_topology(*out), group_hosts(*out, **playbook), needed=needed)
    assert conflict in problem
    assert bool(problem) == bool(conflict)


@pytest.mark.parametrize(
    ("out", "host", "plan", "observation", "is_refused"),
    [
        pytest.param("e1", "e2", HostPlan(etcd="restart"), HEALTHY, True, id="although four of five would do"),
        pytest.param("e1", "e2", HostPlan(events="restart"), HEALTHY, True, id="etcd for Events"),
        pytest.param("e1", "e2", HostPlan(reboot="a kernel"), HEALTHY, True, id="reboot of a member"),
        pytest.param("e1", "e2", HostPlan(etcd="restart"), DOWN, False, id="member that is down"),
        pytest.param("e1", "m2", RESTART_API, HEALTHY, False, id="API server while a member is out"),
        pytest.param("m1", "e2", HostPlan(etcd="restart"), HEALTHY, False, id="member while a master is out"),
        pytest.param("m1", "m2", RESTART_API, HEALTHY, True, id="other API server"),
        pytest.param("m1", "m2", HostPlan(reboot="a kernel"), HEALTHY, True, id="reboot of a master"),
        pytest.param("m1", "m2", RESTART_API, DOWN, False, id="API server that is down"),
        pytest.param("m1", "m2", HostPlan(node={"kubelet": "restart"}), HEALTHY, False, id="kubelet of a master"),
        pytest.param("w1", "m2", HostPlan(reboot="a kernel"), HEALTHY, False, id="while a worker is out"),
    ],
)
def test_order(out, host, plan, observation, is_refused):
    steps = _rollout_plan.plan_steps({host: plan}, _rollout_plan.RolloutContext(masters=MASTERS, members=MEMBERS))
    order = _decide.plan_order(steps, nodes=[], starts_masters=False)
    problem = _maintenance_guards.check_order(build_topology(out), order, {host: observation}, out=[out])
    assert bool(problem) == is_refused
    assert not problem or problem.endswith(f"-e maintenance_bring_back={out}")
