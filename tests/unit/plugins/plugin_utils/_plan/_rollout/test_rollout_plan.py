"""Order and batches of the steps of a rolling restart."""

from __future__ import annotations

import dataclasses

import pytest
from ansible.utils.helpers import pct_to_int

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._rollout import _rollout_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._rollout._rollout_plan import (
    HostPlan,
    RolloutContext,
)

CONTROLLERS = {"kube-controller-manager": "restart", "kube-scheduler": "restart"}
NODE = {"kubelet": "restart", "kube-proxy": "restart"}
MASTER = HostPlan(etcd="restart", control_plane={"kube-apiserver": "restart", **CONTROLLERS}, node=NODE)
MASTERS = ("m1", "m2", "m3")
HOSTS = {**dict.fromkeys(MASTERS, MASTER), **dict.fromkeys(("w1", "w2", "w3", "w4"), HostPlan(node=NODE))}


def order(plans: dict[str, HostPlan], cluster: RolloutContext, stage: str) -> list[str]:
    return [step.host for step in _rollout_plan.plan_steps(plans, cluster) if step.stage == stage]


def test_leaders_come_last() -> None:
    cluster = RolloutContext(
        masters=MASTERS, leader="m1", leaders={"kube-controller-manager": "m1", "kube-scheduler": "m2"}
    )
    assert order(HOSTS, cluster, "restart_etcd") == ["m2", "m3", "m1"]
    assert order(HOSTS, cluster, "restart_api_servers") == ["m1", "m2", "m3"]
    steps = [
        (step.stage, step.host, list(step.actions))
        for step in _rollout_plan.plan_steps(HOSTS, cluster)
        if "controllers" in step.stage
    ]
    assert steps == [
        ("restart_controllers", "m1", ["kube-scheduler"]),
        ("restart_controllers", "m2", ["kube-controller-manager"]),
        ("restart_controllers", "m3", ["kube-controller-manager", "kube-scheduler"]),
        ("restart_leading_controllers", "m1", ["kube-controller-manager"]),
        ("restart_leading_controllers", "m2", ["kube-scheduler"]),
    ]


def test_components_that_are_down_come_first() -> None:
    cluster = RolloutContext(
        masters=MASTERS, leader="m1", down={("m3", "kube-apiserver"), ("m2", "etcd"), ("m1", "kubelet")}
    )
    assert order(HOSTS, cluster, "restart_etcd") == ["m2", "m3", "m1"]
    assert order(HOSTS, cluster, "restart_api_servers") == ["m3", "m1", "m2"]


def test_returning_members_join_before_new_ones() -> None:
    plans = dict.fromkeys(MASTERS, HostPlan(etcd="join"))
    assert order(plans, RolloutContext(masters=MASTERS, returning={"m3"}), "join_etcd") == ["m3", "m1", "m2"]


def test_order_of_the_stages() -> None:
    stages = list(
        dict.fromkeys(step.stage for step in _rollout_plan.plan_steps(HOSTS, RolloutContext(masters=MASTERS)))
    )
    assert stages == ["restart_etcd", "restart_api_servers", "restart_controllers", "restart_nodes"]
    assert order(HOSTS, RolloutContext(masters=MASTERS), "restart_nodes") == ["m1", "m2", "m3", "w1", "w2", "w3", "w4"]


@pytest.mark.parametrize(
    ("plan", "steps"),
    [
        pytest.param(HostPlan(), [], id="no change"),
        pytest.param(
            HostPlan(etcd="start", control_plane={"kube-apiserver": "start"}, node={"kubelet": "start"}),
            [],
            id="first start",
        ),
        pytest.param(
            HostPlan(control_plane={"kube-scheduler": "restart"}),
            [("restart_controllers", {"kube-scheduler": "restart"})],
            id="restart of a scheduler",
        ),
        pytest.param(
            HostPlan(control_plane={"kube-apiserver": "update", "kube-scheduler": "restart"}),
            [
                ("restart_api_servers", {"kube-apiserver": "update"}),
                ("restart_controllers", {"kube-scheduler": "restart"}),
            ],
            id="files of an API server, and a restart",
        ),
        pytest.param(HostPlan(control_plane={"kube-apiserver": "update"}), [], id="only files of an API server"),
        pytest.param(
            HostPlan(node={"containerd": "restart", "new": "start"}),
            [("restart_nodes", {"containerd": "restart", "new": "start"})],
            id="restart of a node",
        ),
    ],
)
def test_only_hosts_with_a_restart_have_steps(plan: HostPlan, steps: list[tuple[str, dict[str, str]]]) -> None:
    assert [
        (step.stage, step.actions) for step in _rollout_plan.plan_steps({"m1": plan}, RolloutContext(masters=["m1"]))
    ] == steps


@pytest.mark.parametrize(
    ("hosts", "size", "batches"),
    [
        pytest.param([], "1", [], id="none"),
        pytest.param(["a"], "5", [["a"]], id="one"),
        pytest.param(["a", "b", "c"], "1", [["a"], ["b"], ["c"]], id="one at a time"),
        pytest.param(["a", "b", "c", "d"], "2", [["a"], ["b", "c"], ["d"]], id="a number"),
        pytest.param(["a", "b", "c", "d"], "50%", [["a"], ["b", "c"], ["d"]], id="a percentage of all"),
        pytest.param(["a", "b", "c"], "10%", [["a"], ["b"], ["c"]], id="a percentage below one"),
    ],
)
def test_batches(hosts: list[str], size: str, batches: list[list[str]]) -> None:
    assert _rollout_plan.split_into_batches(hosts, size) == batches


def test_a_percentage_is_rounded_as_ansible_does() -> None:
    hosts = [str(number) for number in range(200)]
    different = [
        (count, share)
        for count in range(1, len(hosts) + 1)
        for share in range(1, 101)
        for result in [_rollout_plan.split_into_batches(hosts[:count], f"{share}%")]
        if len(result) > 1 and len(result[1]) != min(pct_to_int(f"{share}%", count), count - 1)
    ]
    assert different == []


def test_batches_of_nodes() -> None:
    steps = _rollout_plan.plan_steps(HOSTS, RolloutContext(masters=MASTERS, batch="2"))
    assert _rollout_plan.count_batch_sizes(steps, "restart_nodes") == [1, 1, 1, 1, 2, 1]
    assert _rollout_plan.count_batch_sizes([], "restart_nodes") == []


@pytest.mark.parametrize(
    ("variables", "size"),
    [
        pytest.param([{}, {}], "auto", id="default"),
        pytest.param([{"workers_batch": 2}, {}], "2", id="workers_batch"),
        pytest.param([{"workers_batch": 2}, {"upgrade_batch": "25%"}], "25%", id="upgrade_batch overrides it"),
        pytest.param([{"upgrade_batch": 3}, {"upgrade_batch": 2}], "3", id="first host by name"),
    ],
)
def test_batch_setting(variables: list[dict[str, object]], size: str) -> None:
    assert _rollout_plan.read_batch_size(variables) == size


def test_text_of_a_step() -> None:
    step = _rollout_plan.RolloutStep("restart_nodes", 0, "w1", {**NODE, "flanneld": "start"})
    after = "after, kubelet reports the wanted version and the node is ready"
    assert _rollout_plan.describe_step(step) == f"w1: restart kubelet, kube-proxy and start flanneld; {after}"
    drained = dataclasses.replace(step, drained=True)
    assert (
        _rollout_plan.describe_step(drained)
        == f"w1: restart kubelet, kube-proxy and start flanneld; before, its pods have moved; {after}"
    )


@pytest.mark.parametrize(
    ("plan", "drained", "replaces_runtime"),
    [
        pytest.param(HostPlan(node=NODE), False, False, id="restart"),
        pytest.param(HostPlan(node=NODE, drain=True), True, False, id="restart of a node to drain"),
        pytest.param(HostPlan(node=NODE, replaces_runtime=True), True, True, id="new runtime"),
        pytest.param(HostPlan(reboot="a new kernel"), False, False, id="reboot"),
        pytest.param(HostPlan(reboot="a new kernel", drain=True), True, False, id="reboot of a node to drain"),
    ],
)
def test_drained_nodes(plan: HostPlan, drained: bool, replaces_runtime: bool) -> None:
    [step] = _rollout_plan.plan_steps({"w1": plan}, RolloutContext(masters=["m1"]))
    assert (step.drained, step.replaces_runtime) == (drained, replaces_runtime)


def test_only_steps_of_nodes_drain() -> None:
    plan = dataclasses.replace(MASTER, drain=True)
    assert {
        step.stage for step in _rollout_plan.plan_steps({"m1": plan}, RolloutContext(masters=["m1"])) if step.drained
    } == {"restart_nodes"}


REBOOT = HostPlan(reboot="a new kernel")


def test_masters_and_hosts_of_etcd_reboot_alone_before_the_workers() -> None:
    hosts = ("e1", "m1", "m2", "w1", "w2", "w3", "w4")
    cluster = RolloutContext(masters=("m1", "m2"), members=("e1", "w1"), batch="2")
    steps = _rollout_plan.plan_steps({**dict.fromkeys(hosts, REBOOT), "w5": HostPlan()}, cluster)
    assert [(step.stage, step.actions, step.reason) for step in steps] == [
        ("reboot_hosts", {"host": "reboot"}, "a new kernel")
    ] * 7
    assert [step.host for step in steps] == ["e1", "m1", "m2", "w1", "w2", "w3", "w4"]
    assert _rollout_plan.count_batch_sizes(steps, "reboot_hosts") == [1, 1, 1, 1, 1, 2]


def test_reboots_begin_where_etcd_or_the_api_server_is_down_and_end_with_the_leaders() -> None:
    plans = dict.fromkeys(("m1", "m2", "m3", "m4", "m5"), REBOOT)
    leaders = {"kube-scheduler": "m2"}
    down = {("m4", "kube-apiserver"), ("m5", "etcd"), ("m1", "node-exporter")}
    cluster = RolloutContext(masters=tuple(plans), members=tuple(plans), leader="m1", leaders=leaders, down=down)
    assert order(plans, cluster, "reboot_hosts") == ["m4", "m5", "m3", "m2", "m1"]


def test_text_of_a_reboot() -> None:
    [step] = _rollout_plan.plan_steps({"w1": REBOOT}, RolloutContext(masters=["m1"]))
    conditions = "etcd and the API have to work without it; after, all its components are ready"
    assert _rollout_plan.describe_step(step) == f"w1: reboot host (a new kernel); {conditions}"


@pytest.mark.parametrize(
    ("changed", "down", "hosts"),
    [
        pytest.param({"w3": {"cordoned": True}}, [], "w3 m1 m2 m3 w1 w2 w4", id="cordoned worker"),
        pytest.param({"m3": {"cordoned": True}}, [], "m3 m1 m2 w1 w2 w3 w4", id="cordoned master"),
        pytest.param({}, [("w4", "kubelet")], "w4 m1 m2 m3 w1 w2 w3", id="stopped kubelet"),
        pytest.param({"w2": {"canary": True}, "w4": {"cordoned": True}}, [], "m1 m2 m3 w2 w4 w1 w3", id="canary"),
    ],
)
def test_nodes_that_take_no_pods_have_their_turn_first(changed, down, hosts):
    plans = {host: dataclasses.replace(plan, **changed.get(host, {})) for host, plan in HOSTS.items()}
    assert order(plans, RolloutContext(masters=MASTERS, down=down), _rollout_plan.RESTART_NODES) == hosts.split()


@pytest.mark.parametrize(("drain", "hosts"), [(True, ["w2", "w3", "w4", "w1"]), (False, ["w1"])])
def test_order_shows_what_makes_room_before_a_drain(drain, hosts):
    plans = {
        "w1": HostPlan(node=NODE, drain=drain),
        "w2": HostPlan(node={"kubelet": "start"}),
        "w3": HostPlan(cordoned=True),
    }
    cluster = RolloutContext(masters=MASTERS, node_changes={"w4": ["add the label a"], "w5": []})
    assert [step.host for step in _rollout_plan.plan_steps(plans, cluster)] == hosts
