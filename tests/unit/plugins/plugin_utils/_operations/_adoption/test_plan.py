"""The order of an adoption, and what stops it."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._adoption._model import PARTS
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._adoption import _plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._records._document import Document
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._witness import _adoption_findings
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._witness._categories import Category

OWNERS = {"k": "kubeadm", "m": "moving", "c": "collection"}
DRILLED = Document(backup={"time": 110, "keys": True}, drill={"time": 120, "begun": 115})


def cluster(owners, stage="begun", *, absent=(), lost=(), **observed):
    """A word for each of m1, m2, m3, a1 and w2, with a letter for each part. Without a record, - is kubeadm's and + is ours."""
    hosts = {}
    for name, word in zip(("m1", "m2", "m3", "a1", "w2"), owners.split(), strict=False):
        parts = dict(zip(PARTS[-len(word) :], map(OWNERS.get, word), strict=True))
        record = (
            {"stage": stage, "since": 100, "owners": parts, "daemon_sets": [f"of/{name}"]} if word.isalpha() else None
        )
        hosts[name] = {
            "record": record,
            "has_components": bool(set(word) - set("k-")),
            "down": [],
            "expired": [],
            "missing": [],
        } | observed.get(name, {})
    return _plan.AdoptionState(dict(sorted(hosts.items())), ["m1", "m2", "m3"], absent, lost)


@pytest.mark.parametrize(
    ("goal", "owners", "masters", "nodes"),
    [
        (_plan.plan_adoption, "- - - - -", "m1 m2 m3", "m1 m2 m3 a1 w2"),
        (_plan.plan_adoption, "cck kkk cmk k k", "m3 m2", "m1 m2 m3 a1 w2"),
        (_plan.plan_adoption, "cck ccc ccc k m", "", "w2 m1 a1"),
        (_plan.plan_adoption, "ccc ccc ccc c c", "", ""),
        (_plan.plan_rollback, "cck mkk kkk k k", "m2 m1", ""),
        (_plan.plan_rollback, "ccc ccm cck k k", "m1 m2 m3", "m2 m1"),
        (_plan.plan_rollback, "- - - - -", "", ""),
    ],
)
def test_interrupted_move_comes_first(goal, owners, masters, nodes):
    plan = goal(cluster(owners))
    assert (plan.masters, plan.nodes) == (masters.split(), nodes.split())
    assert not {"m1", "m2", "m3"} & set(plan.nodes[plan.alone :])


def test_api_server_of_kubeadm_always_has_its_own_member():
    assert _plan.plan_adoption(cluster("kkk kkk kkk")).parts["m1"] == ["control_plane", "etcd"]
    assert _plan.plan_rollback(cluster("ccc ccc ccc")).parts["m1"] == ["etcd", "control_plane"]


def test_only_what_is_down_moves_without_a_guard():
    plan = _plan.plan_rollback(cluster("cck cmk cck", m3={"down": ["etcd"]}))
    assert (plan.masters, plan.down) == (["m3", "m2", "m1"], {"m1": [], "m2": [], "m3": ["etcd"]})


@pytest.mark.parametrize(
    ("owners", "surveys"), [("- - - -", True), ("kkk - kkk k", True), ("kkk kkk kkk k", True), ("mkk kkk kkk k", False)]
)
def test_cluster_is_surveyed_until_a_part_moves(owners, surveys):
    assert _plan.plan_adoption(cluster(owners)).needs_survey is surveys


@pytest.mark.parametrize(
    ("goal", "given", "words"),
    [
        (_plan.plan_adoption, cluster("kkk kkk kkk", absent=["w9"]), "lacks w9"),
        (_plan.plan_rollback, cluster("ccc ccc ccc", absent=["w9"]), "lacks w9"),
        (_plan.plan_adoption, cluster("+ + +"), "playbook site"),
        (_plan.plan_adoption, cluster("ccc ccc ccc", "finishing"), "playbook adopt_finish"),
        (_plan.plan_adoption, cluster("cck kkk kkk -"), "without a1"),
        (_plan.plan_adoption, cluster("kkk kkk kkk -", "returning"), "adopt_rollback"),
        (_plan.plan_rollback, cluster("ccc ccc ccc", "finishing"), "no rollback is possible"),
        (_plan.plan_rollback, cluster("+ + ccc", "adopted"), "no rollback is possible for m1, m2"),
        (_plan.plan_rollback, cluster("ccc ccc ccc", m2={"expired": ["/a.crt"]}), "/a.crt on m2"),
        (_plan.plan_rollback, cluster("ccc ccc ccc", m2={"missing": ["/a.toml"]}), "/a.toml on m2"),
        (
            lambda given: _plan.plan_finish(given, DRILLED),
            cluster("ccc ccc", "adopted", absent=["m3"]),
            "m3 would keep",
        ),
    ],
)
def test_refusal(goal, given, words):
    with pytest.raises(_plan.AdoptionError, match=words):
        goal(given)


@pytest.mark.parametrize(
    ("stage", "records", "words"),
    [
        ("begun", DRILLED, "not complete"),
        ("returning", DRILLED, "not complete"),
        ("adopted", Document(), "no backup"),
        pytest.param(
            "adopted",
            Document(backup={"time": 90, "keys": True}, drill=DRILLED.drill),
            "no backup",
            id="earlier adoption",
        ),
        ("adopted", Document(backup={"time": 110, "keys": False}, drill=DRILLED.drill), "no keys"),
        pytest.param(
            "adopted",
            Document(backup={"time": 130, "keys": True}, drill=DRILLED.drill),
            "not passed",
            id="later backup",
        ),
        pytest.param(
            "adopted",
            Document(backup=DRILLED.backup, drill={"time": 120, "begun": 125}),
            "not passed",
            id="failed drill",
        ),
    ],
)
def test_keys_stay_without_a_proven_backup(stage, records, words):
    with pytest.raises(_plan.AdoptionError, match=words):
        _plan.plan_finish(cluster("ccc ccc ccc c", stage), records)


def test_worker_neither_skips_the_drill_nor_names_what_is_deleted():
    with pytest.raises(_plan.AdoptionError, match="no backup"):
        _plan.plan_finish(cluster("ccc ccc ccc +", "adopted"), Document())
    assert _plan.plan_finish(cluster("ccc ccc ccc c", "adopted"), DRILLED).daemon_sets == ["of/m1"]


def test_last_step_goes_on_without_a_lost_master_and_reaches_it_later():
    assert _plan.plan_finish(cluster("ccc ccc", "adopted", absent=["m3"], lost=["m3"]), DRILLED).recorded == [
        "m1",
        "m2",
    ]
    assert _plan.plan_finish(cluster("+ + ccc", "adopted"), Document()).recorded == ["m3"]


@pytest.mark.parametrize(
    ("records", "kinds"),
    [
        ([""], []),
        (['{"stage": "adopted"}', ""], [Category.ON_TRIAL]),
        (['{"stage": "adopted"}', '{"stage": "returning"}'], [Category.HALF_ADOPTED]),
        (['{"stage": "finishing"}'], [Category.UNFINISHED_ADOPTION]),
        *(([text], [Category.HALF_ADOPTED]) for text in ("{", "[]", '{"stage": []}')),
    ],
)
def test_witness_tells_of_the_earliest_stage(records, kinds):
    assert [one.category for one in _adoption_findings.check_adoption(records)] == kinds
