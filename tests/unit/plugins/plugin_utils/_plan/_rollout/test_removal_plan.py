"""Plans for the removal of hosts and etcd members, and the problems that prevent it."""

from __future__ import annotations

import dataclasses
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._pools._model import POOL
from ansible_collections.quorate.kubernetes.plugins.module_utils._witness._peers import MASTER_LABEL
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._rollout._removal_plan import (
    ClusterState,
    RemovalPlan,
    RemovalRequest,
    plan_removal,
)

MASTER, WORKER = ("etcd", "master"), ("worker",)


def cluster_state(
    leaving: dict[str, tuple[str, ...]],
    *,
    down: str = "",
    dead: str = "",
    members: str = "m1 m2 m3",
    nodes: str = "m1 m2 m3 w1 w2",
) -> ClusterState:
    """Three masters with stacked etcd and two workers. Nodes of hosts that are down are not ready."""
    etcd: list[dict[str, Any]] = [
        {"name": name, "id": name, "learner": False, "healthy": name not in down.split(), "cause": "no answer"}
        for name in members.split()
    ]
    node_states = [{"name": name, "ready": name not in down.split()} for name in nodes.split()]
    return ClusterState(
        leaving=leaving, inventory=("m1", "m2", "m3", "w1", "w2"), dead=dead.split(), etcd=etcd, nodes=node_states
    )


def summary(removal: RemovalPlan) -> str:
    return f"{' '.join(removal.drained)} | {' '.join(removal.members)} | {' '.join(removal.deleted)}".strip()


@pytest.mark.parametrize(
    ("hosts", "members", "state", "expected"),
    [
        pytest.param("w2", "", cluster_state({"w2": WORKER}), "w2 |  | w2", id="worker"),
        pytest.param("m3", "", cluster_state({"m3": MASTER}), "m3 | m3 | m3", id="master"),
        pytest.param(
            "w2", "", cluster_state({"w2": WORKER}, down="w2", dead="w2"), "|  | w2", id="dead worker is not drained"
        ),
        pytest.param(
            "w2",
            "",
            cluster_state({"w2": WORKER}, down="w2"),
            "|  | w2",
            id="worker without a running kubelet is not drained",
        ),
        pytest.param("w2", "", cluster_state({"w2": WORKER}, dead="w2"), "w2 |  | w2", id="only SSH fails"),
        pytest.param("m3", "", cluster_state({"m3": MASTER}, down="m3", dead="m3"), "| m3 | m3", id="dead master"),
        pytest.param("", "m3", cluster_state({"m3": ("etcd",)}), "| m3 |", id="only the etcd member"),
        pytest.param(
            "",
            "m3 m2",
            cluster_state({"m2": ("etcd",), "m3": ("etcd",)}, members="m1 m2 m3 e1 e2 e3"),
            "| m2 m3 |",
            id="two of six members",
        ),
        pytest.param(
            "m1 m3",
            "",
            cluster_state({"m1": MASTER, "m3": MASTER}, down="m3", members="m1 m2 m3 m4 m5"),
            "m1 | m3 m1 | m1 m3",
            id="dead member first",
        ),
        pytest.param(
            "x9",
            "",
            cluster_state({}, members="m1 m2 m3 x9", nodes="m1 x9"),
            "x9 | x9 | x9",
            id="host no longer in the inventory",
        ),
        pytest.param(
            "m3",
            "",
            cluster_state({"m3": MASTER}, members="m1 m2", nodes="m1 m2"),
            "| m3 |",
            id="interrupted removal, possibly with an unnamed member",
        ),
    ],
)
def test_plan(hosts: str, members: str, state: ClusterState, expected: str) -> None:
    removal = plan_removal(RemovalRequest(tuple(hosts.split()), tuple(members.split())), state)
    assert removal.problems == ()
    assert summary(removal) == expected
    assert len(removal.sentences) == len([*hosts.split(), *members.split()])


@pytest.mark.parametrize(
    ("hosts", "members", "state", "words"),
    [
        pytest.param("w9", "", cluster_state({}), "w9 is neither in the inventory", id="unknown host"),
        pytest.param("m3", "", cluster_state({"m3": MASTER}, dead="m3"), "is Ready", id="running master without SSH"),
        pytest.param("w2", "", cluster_state({}), "Leave out --limit", id="host excluded by a limit"),
        pytest.param("", "w2", cluster_state({}), "w2 is not among the etcd nodes", id="host without an etcd member"),
        pytest.param(
            "m3",
            "",
            cluster_state({"m3": MASTER}, down="m2"),
            "of the 2 left 1 would be healthy, and their quorum is 2. Bring back m2",
            id="no quorum after the removal",
        ),
        pytest.param(
            "m2 m3",
            "",
            cluster_state({"m2": MASTER, "m3": MASTER}),
            "fails during the change",
            id="one of two members would remain",
        ),
        pytest.param(
            "m2 m3",
            "",
            cluster_state({"m2": MASTER, "m3": MASTER}),
            "remove_force=true",
            id="refusal names the variable that forces it",
        ),
    ],
)
def test_problems(hosts: str, members: str, state: ClusterState, words: str) -> None:
    request = RemovalRequest(tuple(hosts.split()), tuple(members.split()))
    (problem,) = plan_removal(request, state).problems
    assert words in problem


@pytest.mark.parametrize(
    ("name", "state", "is_banned"),
    [
        pytest.param("w2", cluster_state({"w2": WORKER}), True, id="it is reset"),
        pytest.param("m3", cluster_state({"m3": MASTER}), True, id="master"),
        pytest.param("w2", cluster_state({"w2": WORKER}, down="w2", dead="w2"), True, id="dead"),
        pytest.param("w2", cluster_state({"w2": WORKER}, dead="w2", nodes="m1"), True, id="its Node is deleted"),
        pytest.param("x9", cluster_state({}, nodes="x9"), True, id="no longer in the inventory"),
        pytest.param("e1", cluster_state({"e1": ("etcd",)}, dead="e1"), False, id="no node"),
        pytest.param(
            "web-1",
            dataclasses.replace(cluster_state({}), nodes=[{"name": "web-1", "ready": False, "labels": {POOL: "web"}}]),
            False,
            id="node of a pool",
        ),
    ],
)
def test_node_of_the_inventory_is_banned(name: str, state: ClusterState, *, is_banned: bool) -> None:
    assert plan_removal(RemovalRequest((name,)), state).banned == (name,) * is_banned


@pytest.mark.parametrize(
    ("name", "state", "keys"),
    [
        pytest.param("w2", cluster_state({"w2": WORKER}), "", id="worker"),
        pytest.param("m3", cluster_state({"m3": MASTER}), "signing key", id="master"),
        pytest.param("m3", cluster_state({"m3": ("master",)}, members="e1"), "signing key", id="master without etcd"),
        pytest.param("e1", cluster_state({"e1": ("etcd",)}, members="e1 e2 e3"), "all of etcd", id="member"),
        pytest.param(
            "x9",
            dataclasses.replace(
                cluster_state({}), nodes=[{"name": "x9", "ready": False, "labels": {MASTER_LABEL: ""}}]
            ),
            "signing key",
            id="master that the inventory lacks",
        ),
    ],
)
def test_keys_that_stay_valid_are_named(name: str, state: ClusterState, keys: str) -> None:
    lines = plan_removal(RemovalRequest((name,)), state).valid_keys
    assert [name in line and keys in line for line in lines] == [True] * bool(keys)


def test_compromised_host_is_not_contacted() -> None:
    removal = plan_removal(RemovalRequest(("w2",), compromised=True), cluster_state({"w2": WORKER}, dead="w2"))
    assert summary(removal) == "|  | w2"
    assert removal.sentences == (
        "w2: the API servers refuse its certificates; its pods are deleted at once; the host itself is not contacted: switch it off; "
        "its Node object is deleted.",
    )


def test_compromised_host_outside_the_inventory_is_not_drained() -> None:
    assert plan_removal(RemovalRequest(("x9",), compromised=True), cluster_state({}, nodes="m1 x9")).drained == ()


def test_force_ignores_problems() -> None:
    state = cluster_state({"m2": MASTER, "m3": MASTER})
    assert plan_removal(RemovalRequest(("m2", "m3")), state, force=True).problems == ()


@pytest.mark.parametrize(
    ("state", "words"),
    [
        pytest.param(
            cluster_state({"m3": MASTER}),
            "the node is drained; the other API servers and load balancers no longer use it",
            id="running host",
        ),
        pytest.param(
            cluster_state({"m3": MASTER}, down="m3", dead="m3"),
            "the host itself is not reachable, and is not changed",
            id="dead host",
        ),
    ],
)
def test_planned_steps_of_a_host(state: ClusterState, words: str) -> None:
    assert words in plan_removal(RemovalRequest(("m3",)), state).sentences[0]


def test_node_has_another_name_than_its_host() -> None:
    state = dataclasses.replace(cluster_state({"W_2": WORKER}, nodes="m1 w-2"), inventory=("m1", "W_2"))
    removal = plan_removal(RemovalRequest(hosts=("W_2",)), state)
    assert (summary(removal), removal.problems) == ("W_2 |  | W_2", ())
    assert plan_removal(RemovalRequest(hosts=("w-2",)), dataclasses.replace(state, leaving={})).problems == (
        "w-2 is W_2 in the inventory. Use that name.",
    )


@pytest.mark.parametrize(
    "known",
    [{"volumes": {"web-1": [{"name": "the-cause"}]}}, {"volumes_problem": "the-cause"}],
    ids=["known", "unknown"],
)
@pytest.mark.parametrize(
    ("wanted", "names", "asks"),
    [
        pytest.param({"hosts": ("web-1",)}, True, True, id="node of a pool"),
        pytest.param({"hosts": ("web-1",), "abandon_volumes": True}, True, False, id="confirmed"),
        pytest.param({"hosts": ("web-1",), "compromised": True}, True, False, id="compromised"),
        pytest.param({"members": ("web-1",)}, False, False, id="only the member"),
    ],
)
def test_volumes(known, wanted, names, asks):
    state = ClusterState(leaving={}, inventory=[], dead=[], etcd=[], nodes=[{"name": "web-1", "ready": True}], **known)
    removal = plan_removal(RemovalRequest(**wanted), state)
    assert ("the-cause" in str(removal.sentences), "the-cause" in str(removal.problems), bool(removal.problems)) == (
        names,
        asks,
        asks,
    )
