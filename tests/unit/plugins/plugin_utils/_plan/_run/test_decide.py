"""The parts of the plan of a run."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._rollout import _rollout_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._rollout._rollout_plan import HostPlan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._run import _decide
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._playbook import Playbook
from tests import observations
from tests.observations import NETWORK

KINDS = {"e1": ["etcd"], "m1": ["etcd", "master", "node"], "m2": ["etcd", "master", "node"], "w1": ["worker", "node"]}
TOPOLOGY = {
    "hosts": {name: {"kinds": kinds} for name, kinds in KINDS.items()},
    "in_use": list(KINDS),
    "etcd": ["e1", "m1", "m2"],
    "masters": ["m1", "m2"],
    "nodes": ["m1", "m2", "w1"],
    "etcd_spares": ["s1"],
    "etcd_replaced": {},
    "hooks": {"before_run": "/hook.yml"},
    "has_cloud_provider": False,
    "network": NETWORK,
    "pools": {},
    "components": ["etcd", "kubelet", "node-exporter"],
    "versions": {"kubernetes": "1.37.1"},
}
RESTART, START = {"kubelet": "restart"}, {"kubelet": "start"}


def filled(part):
    return {name: value for name, value in vars(part).items() if value and name != "hosts"}


def test_reset_also_finds_hosts_that_are_not_in_use():
    cluster = _decide.group_hosts(
        TOPOLOGY,
        {"masters": ["m2", "m1"], "etcd": ["m1", "replaced"], "etcd_spares": ["s1"], "web": ["web1"]},
        Playbook(),
    )
    assert (cluster.inventory, cluster.hosts, cluster.hooks) == (
        ["m2", "m1", "replaced", "s1"],
        list(KINDS),
        ["before_run"],
    )


def test_survey():
    old = {"kubelet": {"unit": {"program": "/opt/quorate/kubernetes/1.36.4/kubelet", "active": "active"}}}
    observed = {
        "e1": {"components": {"etcd": {}, "node-exporter": {}}, "commands": {"openssl": None}},
        "m2": {"components": old, "etcd": {"quorum": True}},
        # A worker that claims to be a member.
        "w1": {
            "components": {},
            "etcd": {"quorum": True},
            "reboot": {"planned": True},
            "unmanaged_services": ["firewalld"],
        },
    }
    assert filled(
        _decide.survey_hosts(TOPOLOGY, {name: {**observations.ordinary(), **one} for name, one in observed.items()})
    ) == {
        "has_network": True,
        "to_compare": ["e1", "m2", "w1"],
        "binaries_to_compare": ["e1", "m2", "w1"],
        "certificates_to_compare": ["e1", "m2", "w1"],
        "nodes": ["m2", "w1"],
        "members_to_compare": ["e1", "m2"],
        "masters_to_compare": ["m2"],
        "nodes_to_compare": ["m2", "w1"],
        "absent_masters": ["m1"],
        "masters": ["m2"],
        "etcd": ["m2", "e1", "m1"],
        "with_quorum": ["m2"],
        "other_version": ["m2"],
        "prepare_system": ["e1", "w1"],
        "with_options": ["e1"],
        "reboot_interrupted": ["w1"],
    }


@pytest.mark.parametrize(
    ("host", "plan", "plays"),
    [
        pytest.param("m1", HostPlan(), [], id="no change"),
        pytest.param("m1", HostPlan(etcd="bootstrap"), ["bootstrap_etcd"], id="bootstrap"),
        pytest.param("m1", HostPlan(etcd="start"), ["start_etcd"], id="stopped member"),
        pytest.param("m1", HostPlan(etcd="join"), ["need_order"], id="new member"),
        pytest.param("m1", HostPlan(etcd="restart"), ["interrupt_etcd", "need_order"], id="changed member"),
        pytest.param(
            "e1",
            HostPlan(snapshot_timer=True, options=START),
            ["change_snapshot_timer", "change_options"],
            id="options",
        ),
        pytest.param(
            "m1", HostPlan(control_plane={"kube-scheduler": "update"}), ["start_control_plane"], id="only files"
        ),
        pytest.param(
            "m1",
            HostPlan(control_plane={"kube-scheduler": "restart"}),
            ["interrupt_controllers", "need_order"],
            id="master",
        ),
        pytest.param("m1", HostPlan(control_plane={"kube-apiserver": "restart"}), ["need_order"], id="API server"),
        pytest.param(
            "w1",
            HostPlan(node=START, cordoned=True),
            ["change_nodes", "start_nodes", "start_kubelet", "uncordon_nodes"],
            id="stopped node",
        ),
        pytest.param(
            "w1",
            HostPlan(node=RESTART, cordoned=True),
            ["change_nodes", "need_order"],
            id="uncordoned after its restart",
        ),
        pytest.param(
            "w1", HostPlan(reboot="kernel", rebooted=True), ["stop_pods", "need_order"], id="worker reboots again"
        ),
        pytest.param(
            "m1",
            HostPlan(reboot="kernel"),
            ["interrupt_etcd", "interrupt_controllers", "stop_pods", "need_order"],
            id="master reboots",
        ),
        pytest.param("w1", HostPlan(rebooted=True), ["resume_reboot"], id="interrupted after the reboot"),
    ],
)
def test_changes(host, plan, plays):
    changes = _decide.plan_changes(TOPOLOGY, {host: plan, "m2": HostPlan()})
    assert filled(changes) == {play: [host] for play in plays}
    assert list(changes.hosts) == ([host] if plays else [])


@pytest.mark.parametrize(("starts_masters", "add_masters"), [(False, []), (True, ["m1", "w1"])])
def test_order_has_the_hosts_and_batches_of_each_play(starts_masters, add_masters):
    plans = {name: HostPlan(node=RESTART, drain=True) for name in ("w1", "w2", "w3", "w4")}
    plans["m1"] = HostPlan(control_plane={"kube-apiserver": "restart", "kube-scheduler": "restart"}, node=RESTART)
    steps = _rollout_plan.plan_steps(
        plans, _rollout_plan.RolloutContext(masters=["m1"], leaders={"kube-scheduler": "m1"}, batch="2")
    )
    order = _decide.plan_order(steps, nodes=["m1", "w1"], starts_masters=starts_masters)
    assert (order.restart_nodes.hosts, order.restart_nodes.batches) == (["m1", "w1", "w2", "w3", "w4"], [1, 1, 2, 1])
    assert (order.restart_etcd.hosts, order.leading, order.add_masters) == ([], {"m1": ["kube-scheduler"]}, add_masters)
    assert [name for name, step in order.node_steps.items() if not step["drained"]] == ["m1"]


@pytest.mark.parametrize(
    ("action", "hosts"),
    [("heal", {"take_part": ["m1", "m2", "s1"]}), ("cancel", {"ask_again": ["m1", "m2"]}), ("wait", {})],
)
def test_healing(action, hosts):
    assert filled(_decide.plan_healing(TOPOLOGY, action=action, unreachable=["e1"])) == hosts


@pytest.mark.parametrize(
    ("control_planes", "resumes", "restarted"),
    [
        pytest.param({"m1": {}, "m2": {}}, False, ["m1", "m2"], id="all match"),
        pytest.param({"m1": {}}, False, [], id="a master is unreachable"),
        pytest.param({"m1": {}, "m2": {"kube-apiserver": "restart"}}, False, ["m1"], id="a master has other changes"),
        pytest.param(
            {"m1": {"kube-scheduler": "restart"}, "m2": {"kube-apiserver": "restart"}}, True, ["m2"], id="interrupted"
        ),
    ],
)
def test_replacement(control_planes, resumes, restarted):
    topology = {**TOPOLOGY, "etcd": ["m1", "s1", "s2"], "etcd_replaced": {"e1": "s1", "e2": "s2"}}
    replacement = _decide.plan_replacement(topology, control_planes, voters=["m1", "s2"], resumes=resumes)
    assert (replacement.spares, replacement.masters) == (["s1"], restarted)
    assert list(_decide.plan_replacement_changes(replacement).hosts) == ["s1", *restarted]


@pytest.mark.parametrize(("failed", "left_out"), [(["w1"], ["w1"]), (["m1", "w1"], ["w1"]), (["w1", "w2", "w3"], [])])
def test_only_a_few_workers_are_left_out(failed, left_out):
    assert _decide.select_left_out(failed, only_workers={"w1", "w2", "w3"}, most=2) == left_out


def test_long_order_is_shortened():
    lines = _decide.format_order([{"host": f"w{number:04}", "text": str(number)} for number in range(2000)])
    assert lines[:-1] == [str(number) for number in range(50)]
    assert "1950 more, on w0050" in lines[-1]
