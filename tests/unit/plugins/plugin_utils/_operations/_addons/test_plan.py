"""What leaves the cluster, and what the records say meanwhile."""

from __future__ import annotations

import math

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._addons import _model
from ansible_collections.quorate.kubernetes.plugins.module_utils._addons._model import AddonRecord
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _readiness
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes._manifests_plan import ObjectIdentity
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._addons import _plan, _wanted
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._addon_table import Addon

A, B, C = (ObjectIdentity("apps/v1", "Deployment", "default", name) for name in "abc")


def plan(wanted, recorded, *, others=(), allowed=None):
    applied = [*others, *(one for record in wanted.values() for one in record.objects)]
    return _plan.plan_addons(wanted, recorded, applied=applied, allowed=recorded if allowed is None else allowed)


@pytest.mark.parametrize(
    ("wanted", "others", "deleted"),
    [
        pytest.param({"x": AddonRecord((A, B))}, [], [], id="unchanged"),
        pytest.param({"x": AddonRecord((A,))}, [], [B], id="object leaves"),
        pytest.param({}, [], [A, B], id="add-on leaves"),
        pytest.param({"y": AddonRecord((A, B))}, [], [], id="renamed"),
        pytest.param({}, [A], [B], id="moved to addons_files"),
        pytest.param({"x": AddonRecord((A,), prune=False)}, [], [], id="without prune"),
        pytest.param(
            {"x": AddonRecord((A, ObjectIdentity("apps/v2", "Deployment", "", "b")))},
            [],
            [],
            id="other version, default namespace",
        ),
    ],
)
def test_deleted_objects(wanted, others, deleted):
    assert [
        one for removal in plan(wanted, {"x": AddonRecord((A, B))}, others=others).removals for one in removal.objects
    ] == deleted


@pytest.mark.parametrize("kind", ["CustomResourceDefinition", "Namespace", "PersistentVolume", "PersistentVolumeClaim"])
def test_kinds_with_data_are_not_recorded(kind):
    assert _plan.build_record(Addon("x"), [ObjectIdentity("v1", kind, "", "data"), A], origin="").objects == (A,)


def test_record_has_old_and_new_objects_until_the_old_ones_are_deleted():
    found = plan({"x": AddonRecord((A, C))}, {"x": AddonRecord((A, B))})
    assert found.records == {"x": AddonRecord((A, B, C))}
    assert [(one.record, one.is_early) for one in found.removals] == [(AddonRecord((A, C)), False)]


def test_checkouts_that_each_lack_something_may_both_not_delete():
    found = plan({"x": AddonRecord((A, C), origin="bert")}, {"x": AddonRecord((A, B), origin="anna")}, allowed=())
    assert (found.removals, [one.objects for one in found.withheld]) == ([], [(B,)])
    assert (
        _plan.find_own_addons(found.records, origin="anna")
        == _plan.find_own_addons(found.records, origin="bert")
        == set()
    )


def test_another_checkout_rewrites_no_record():
    assert plan({"x": AddonRecord((A,), origin="bert")}, {"x": AddonRecord((A,), origin="anna")}).records == {}


def test_add_ons_leave_before_those_that_they_need():
    recorded = {
        "issuer": AddonRecord((A,), needs=("operator",)),
        "operator": AddonRecord(releases=("a/b",)),
        "plain": AddonRecord((B,)),
        "storage": AddonRecord((C,)),
    }
    assert [one.name for one in plan({}, recorded).removals] == ["issuer", "operator", "plain", "storage"]


@pytest.mark.parametrize(
    ("wanted", "uninstalled"),
    [({"x": AddonRecord(releases=("b/x",))}, ("a/x",)), ({"y": AddonRecord(releases=("a/x",))}, ())],
)
def test_release_is_uninstalled_first_unless_another_add_on_has_it(wanted, uninstalled):
    assert [(one.releases, one.is_early) for one in plan(wanted, {"x": AddonRecord(releases=("a/x",))}).removals] == [
        (uninstalled, True)
    ]


def test_object_leaves_before_its_operator():
    recorded = {"app": AddonRecord((A, B), needs=("operator",)), "operator": AddonRecord(releases=("a/b",))}
    assert [(one.name, one.is_early) for one in plan({"app": AddonRecord((A,))}, recorded).removals] == [
        ("app", True),
        ("operator", True),
    ]


@pytest.mark.parametrize(
    ("version", "allowed", "withheld"), [("1.9.0", [], 1), ("1.9.0", ["x"], 0), ("v1.11.0", [], 0), ("", [], 0)]
)
def test_downgrade_of_a_chart_needs_a_confirmation(version, allowed, withheld):
    wanted, recorded = ({"x": AddonRecord(releases=("a/x",), version=one)} for one in (version, "1.10.0"))
    found = plan(wanted, recorded, allowed=allowed)
    assert (len(found.withheld), found.removals) == (withheld, [])


def test_playbooks_without_a_preview_only_name_the_add_ons_of_users():
    found = _plan.plan_built_in_addons(
        {"new": AddonRecord((A,)), "storage": AddonRecord((C,))}, {"old": AddonRecord((B,))}, applied=[A, C]
    )
    assert ([*found.records], found.removals, found.left_alone) == (["storage"], (), ["new", "old"])


def test_namespace_in_two_places_keeps_its_labels():
    one, two = (
        _wanted.Manifest(apiVersion="v1", kind="Namespace", metadata={"name": "a", "labels": {key: "1"}})
        for key in "xy"
    )
    (found,) = _wanted.arrange_objects([Addon("x", definitions=("x",))], {"x": [one]}, [two]).definitions
    assert found["metadata"]["labels"] == {"x": "1", "y": "1"}


@pytest.mark.parametrize(
    ("kind", "status", "lacking"),
    [
        ("Deployment", {"replicas": 2, "updatedReplicas": 2, "availableReplicas": 1}, 1),
        ("Deployment", {"replicas": 2, "updatedReplicas": 1, "availableReplicas": 1}, math.inf),
        (
            "DaemonSet",
            {
                "desiredNumberScheduled": 3,
                "currentNumberScheduled": 3,
                "updatedNumberScheduled": 3,
                "numberAvailable": 2,
            },
            1,
        ),
        (
            "DaemonSet",
            {
                "desiredNumberScheduled": 3,
                "currentNumberScheduled": 3,
                "updatedNumberScheduled": 1,
                "numberAvailable": 2,
            },
            math.inf,
        ),
        ("Job", {}, math.inf),
    ],
)
def test_lost_node_explains_a_missing_pod_but_no_stuck_rollout(kind, status, lacking):
    assert (
        _readiness.count_lacking_pods(
            {"kind": kind, "metadata": {}, "spec": {"replicas": 2}, "status": {"observedGeneration": 1, **status}}
        )
        == lacking
    )


def test_stored_record_opens():
    name = '{"api_version": "apps/v1", "kind": "Deployment", "name": "a", "namespace": "default"}'
    text = (
        f'{{"health": [{{"condition": "Up", "identity": {name}}}], "needs": ["y"], "objects": [{name}], '
        '"origin": "pc:/a", "prune": true, "releases": ["a/b"], "version": ""}'
    )
    assert _model.parse_record(text) == AddonRecord((A,), ("a/b",), (_model.HealthCondition(A, "Up"),), ("y",))
    assert _model.serialize_record(_model.parse_record(text)) == text


@pytest.mark.parametrize("text", ["", "[]", "null", '{"objects": [1]}', "[" * 100_000], ids=len)
def test_damaged_record(text):
    assert _model.parse_record(text) is None


@pytest.mark.parametrize(("name", "other", "conflicts"), [("x", 2, 1), ("x", 1, 0), ("coredns", 2, 0)])
def test_object_in_two_places(name, other, conflicts):
    one, two = (
        _wanted.Manifest(apiVersion="v1", kind="ConfigMap", metadata={"name": "a"}, data=value) for value in (1, other)
    )
    assert len([*_wanted.find_conflicts(_wanted.WantedAddons([], [], {name: [one]}, [two]))]) == conflicts


@pytest.mark.parametrize(
    ("is_own", "network_addons", "expected"), [(True, [], {"cilium"}), (True, ["shop"], set()), (False, [], set())]
)
def test_add_on_that_may_be_the_last_cni_needs_a_confirmation(is_own, network_addons, expected):
    network = {"is_own": is_own, "addons": network_addons}
    assert _plan.find_possible_networks(["shop"], ["cilium", "ingress", "shop"], network) == expected
