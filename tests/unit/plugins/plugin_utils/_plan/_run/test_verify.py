"""Which planned steps a host does not show."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._rollout._rollout_plan import HostPlan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._run import _verify

KUBELET = {"kubelet": "restart"}
REBOOT = HostPlan(reboot="a new kernel", boot="1")


@pytest.mark.parametrize(
    ("planned", "left", "missing"),
    [
        pytest.param(HostPlan(etcd="join", node=KUBELET), HostPlan(), [], id="done"),
        pytest.param(HostPlan(etcd="join"), HostPlan(etcd="start"), ["join etcd"], id="member does not run"),
        pytest.param(
            HostPlan(node={**KUBELET, "flanneld": "start"}),
            HostPlan(node=KUBELET),
            ["restart kubelet"],
            id="one of two",
        ),
        pytest.param(HostPlan(node=KUBELET), HostPlan(etcd="start", node={"flanneld": "start"}), [], id="not planned"),
        pytest.param(
            HostPlan(control_plane={"kube-apiserver": "restart"}),
            HostPlan(control_plane={"kube-apiserver": "start"}),
            ["restart kube-apiserver"],
            id="down after its restart",
        ),
        pytest.param(
            HostPlan(options={"node-exporter": "stop"}),
            HostPlan(options={"node-exporter": "stop"}),
            ["stop node-exporter"],
            id="option",
        ),
        pytest.param(
            HostPlan(snapshot_timer=True), HostPlan(snapshot_timer=True), ["change the snapshot timer"], id="timer"
        ),
        pytest.param(
            HostPlan(node=KUBELET, drain=True), HostPlan(cordoned=True), ["uncordon the node"], id="left cordoned"
        ),
        pytest.param(HostPlan(node=KUBELET), HostPlan(cordoned=True), [], id="cordoned by another run"),
        pytest.param(REBOOT, HostPlan(boot="2"), [], id="rebooted"),
        pytest.param(REBOOT, HostPlan(boot="1"), ["reboot"], id="same boot"),
        pytest.param(REBOOT, HostPlan(), ["reboot"], id="boot unknown"),
        pytest.param(REBOOT, HostPlan(boot="2", rebooted=True), ["finish the reboot"], id="record left"),
    ],
)
def test_missing(planned, left, missing):
    assert _verify.find_missing_steps(planned, left) == missing


def test_hosts_with_the_same_steps_share_a_line():
    lines = _verify.format_report({"m1": ["restart etcd", "reboot"], "w1": ["reboot"], "w2": ["reboot"]}).splitlines()
    assert lines[1:-1] == ["m1: restart etcd, reboot", "w1, w2: reboot"]
