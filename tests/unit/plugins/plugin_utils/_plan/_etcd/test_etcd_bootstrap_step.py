"""Decisions of the step etcd_bootstrap, made from the observations of all hosts."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action._base import Refused
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._etcd._etcd_bootstrap_step import (
    BOOTSTRAP_FILE,
    decide_for_hosts,
)

LOG = "/var/lib/etcd/member/wal"
TOPOLOGY: dict[str, Any] = {"run": "now", "etcd": ["m1", "m2"], "masters": ["m1", "m2"], "hosts": {"m1": {}, "m2": {}}}
STOPPED, RUNNING, CRASHING = "inactive", "active", "activating"


def host(active: str, *, cluster: str | None = "a", quorum: bool = False, etcd: bool = True) -> dict[str, Any]:
    observation: dict[str, Any] = {
        "run": "now",
        "probes": {LOG: "filled"},
        "contents": {BOOTSTRAP_FILE: "ETCD_INITIAL_CLUSTER_STATE=existing\n"},
        "components": {"etcd": {"unit": {"active": active}}},
        "etcd": {"free": 1, "quorum": quorum, "member": "1" if cluster else None, "cluster": cluster} if etcd else None,
    }
    return {"ansible_facts": {"host_observation": observation}}


@pytest.mark.parametrize(
    ("first", "second", "actions"),
    [
        pytest.param(host(RUNNING, quorum=True), host(RUNNING, quorum=True), "keep keep", id="healthy"),
        pytest.param(host(RUNNING, quorum=True), host(STOPPED), "keep join", id="stopped while the others have quorum"),
        pytest.param(
            host(RUNNING, quorum=True), host(CRASHING), "keep join", id="crashing while the others have quorum"
        ),
        pytest.param(
            host(RUNNING, quorum=False), host(STOPPED), "keep keep", id="stopped, so the other one has no quorum"
        ),
        pytest.param(host(RUNNING), host(STOPPED), "keep keep", id="no member reachable"),
        pytest.param(host(RUNNING, quorum=True), host(STOPPED, cluster=None), "keep keep", id="cluster ID unknown"),
        pytest.param(host(RUNNING, etcd=False), host(STOPPED, etcd=False), "keep keep", id="etcd was not observed"),
        pytest.param(
            host(RUNNING, quorum=True), host(RUNNING, cluster="b", quorum=True), "refuse refuse", id="two clusters"
        ),
    ],
)
def test_decisions(first: dict[str, Any], second: dict[str, Any], actions: str) -> None:
    decided = decide_for_hosts(TOPOLOGY, {"m1": first, "m2": second}, data=LOG, cluster="", token="t")
    assert " ".join(one.action for one in decided.values()) == actions
    # All hosts have data, so a host that joins returns.
    assert [one.returns for one in decided.values()] == [action == "join" for action in actions.split()]


@pytest.mark.parametrize(
    ("component", "action"),
    [("kube-apiserver", "refuse"), ("kubelet", "refuse"), ("containerd", "bootstrap"), ("haproxy", "bootstrap")],
)
def test_no_bootstrap_if_a_master_runs_kubernetes_components(component: str, action: str) -> None:
    topology = {"run": "now", "etcd": ["e1"], "masters": ["m1"], "hosts": {"e1": {}, "m1": {}}}
    fresh = {"run": "now", "probes": {LOG: "absent"}, "contents": {}, "components": {}, "etcd": None}
    observations = {"e1": fresh, "m1": {**fresh, "components": {component: {}}}}
    hostvars = {name: {"ansible_facts": {"host_observation": one}} for name, one in observations.items()}
    assert decide_for_hosts(topology, hostvars, data=LOG, cluster="", token="t")["e1"].action == action
    # The master is excluded by --limit, or unreachable.
    del hostvars["m1"]["ansible_facts"]
    decision = decide_for_hosts(topology, hostvars, data=LOG, cluster="", token="t")["e1"]
    assert decision.action == "refuse"
    assert "m1 could not be observed" in decision.reason


@pytest.mark.parametrize(
    ("probes", "action"),
    [
        pytest.param({"/srv/etcd/member/wal": "filled"}, "keep", id="its own directory"),
        pytest.param({"/srv/etcd/member/wal": "absent", "/srv/etcd/member": "filled"}, "join", id="files, but no log"),
        pytest.param({LOG: "absent", "/srv/log/wal": "filled"}, "keep", id="one of two"),
    ],
)
def test_member_may_have_its_log_in_another_directory(probes: dict[str, str], action: str) -> None:
    second = host(RUNNING, quorum=True)
    second["ansible_facts"]["host_observation"]["probes"] = probes
    assert (
        decide_for_hosts(TOPOLOGY, {"m1": host(RUNNING, quorum=True), "m2": second}, data=LOG, cluster="", token="t")[
            "m2"
        ].action
        == action
    )


def test_host_whose_log_was_not_checked_does_not_count_as_empty() -> None:
    unchecked = host(RUNNING)
    unchecked["ansible_facts"]["host_observation"]["probes"] = {}
    with pytest.raises(Refused, match="has not checked"):
        decide_for_hosts(TOPOLOGY, {"m1": unchecked}, data=LOG, cluster="", token="t")
