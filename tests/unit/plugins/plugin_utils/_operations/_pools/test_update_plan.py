"""The order in which a run changes the nodes of pools."""

from __future__ import annotations

from ansible_collections.quorate.kubernetes.plugins.module_utils._pools import _model
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._pools import _update_plan

POOL = {"names": "*", "network": "10.0.0.0/8", "maximum": 9}


def node(name, revision="old", **fields):
    labels = {_model.POOL: name.partition("-")[0]} if "-" in name else {}
    return {
        "name": name,
        "labels": labels,
        "annotations": {_model.REVISION: revision},
        "taints": [],
        "ready": True,
        "cordoned_by": "",
        **fields,
    }


def test_cordoned_nodes_come_first_and_each_pool_begins_with_one():
    nodes = [
        *(node(f"web-{number}") for number in range(1, 5)),
        node("web-5", "new", cordoned_by="quorate"),
        node("web-6", "new"),
        node("web-7", ready=False),
        node("db-1"),
        node("former-1"),
        node("m1"),
    ]
    plan = _update_plan.plan(nodes, pools={"web": POOL, "db": POOL}, revisions={"web": "new", "db": "new"}, batch="2")
    assert plan["batches"] == [["web-5"], ["web-1"], ["web-2", "web-3"], ["web-4"], ["db-1"]]
    assert (plan["not_ready"], plan["without_pool"]) == (["web-7"], ["former-1"])


def plan_canaries(nodes, **options):
    revisions = {"web": "new", "db": "new"}
    plan = _update_plan.plan(nodes, pools={"web": POOL, "db": POOL}, revisions=revisions, batch="2", **options)
    return plan["canaries"], plan["batches"]


def test_each_pool_gets_a_canary_and_a_drained_node_is_preferred():
    nodes = [node("web-1"), node("web-2"), node("web-3", cordoned_by="quorate"), node("db-1"), node("db-2")]
    canaries, batches = plan_canaries(nodes, tests_canaries=True, new_canaries=True)
    assert canaries == ["web-3", "db-1"]
    assert batches == [["web-3"], ["db-1"], ["web-1", "web-2"], ["db-2"]]


def test_canary_of_an_earlier_run_comes_first_even_if_it_is_not_ready():
    annotations = {_model.REVISION: "new", "quorate.io/canary": "pending"}
    nodes = [node("web-1"), node("web-2", annotations=annotations, ready=False)]
    assert plan_canaries(nodes, tests_canaries=True) == (["web-2"], [["web-2"], ["web-1"]])
    assert plan_canaries(nodes, tests_canaries=True, new_canaries=True) == (["web-2"], [["web-2"], ["web-1"]])
    assert plan_canaries(nodes) == ([], [["web-1"]])


def test_nodes_that_the_autoscaler_will_delete_come_last():
    deleted = node("web-1", taints=[{"key": "ToBeDeletedByClusterAutoscaler", "effect": "NoSchedule"}])
    idle = node("web-2", taints=[{"key": "DeletionCandidateOfClusterAutoscaler", "effect": "PreferNoSchedule"}])
    nodes = [deleted, idle, node("web-3")]
    assert plan_canaries(nodes) == ([], [["web-3"], ["web-1", "web-2"]])
    assert plan_canaries(nodes, tests_canaries=True, new_canaries=True)[0] == ["web-3"]
