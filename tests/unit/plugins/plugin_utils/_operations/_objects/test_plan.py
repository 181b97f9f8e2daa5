"""The plan for states of the cluster that tests/integration/objects does not reach."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._objects import _apply, _model
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._objects import _plan

UNFINISHED = {"managedFields": [{"manager": _model.MANAGER}]}


def build(kind, name, *, version="v1", metadata=None, **fields):
    return {
        "apiVersion": version,
        "kind": kind,
        "metadata": {"name": name, "namespace": "shop", **(metadata or {})},
        **fields,
    }


def plan(manifests, live, **state):
    return _plan.Planner(manifests, _plan.ClusterState({_model.get_key(one): one for one in live}, **state)).plan()


def claim(volume_name="disk", **metadata):
    return build("PersistentVolumeClaim", "data", metadata=metadata, spec={"volumeName": volume_name})


def volume(**reference):
    return build("PersistentVolume", "disk", spec={"claimRef": {"namespace": "shop", "name": "data", **reference}})


@pytest.mark.parametrize(
    ("live", "verbs", "is_noted"),
    [
        pytest.param([build("PersistentVolume", "disk", spec={})], ["rebind", "create"], False, id="available"),
        pytest.param([volume()], ["create"], False, id="reserved by a killed run"),
        pytest.param([volume(uid="a"), claim(uid="a")], [], False, id="bound"),
        pytest.param([volume(uid="a"), claim(uid="b")], ["rebind"], False, id="a new claim waits for it"),
        pytest.param([volume(uid="a"), claim("empty", uid="b")], [], True, id="a new claim has another volume"),
        pytest.param([claim(uid="a")], ["create"], True, id="the claim has lost it"),
    ],
)
def test_volume(live, verbs, is_noted):
    result = plan([claim(), volume()], live)
    assert [step.split()[0] for step in result.list_steps()] == verbs
    assert (bool(result.notes), result.problems) == (is_noted, [])


def test_lost_volumes_stay_the_same_while_the_restore_goes_on():
    """They are a part of the confirmation, which has to outlast a kill."""
    assert plan([claim()], [volume(uid="a")]).lost_volumes == []
    assert [plan([claim()], live).lost_volumes for live in ([], [claim("")], [claim("empty")])] == [["disk"]] * 3


@pytest.mark.parametrize(("policy", "count"), [("Retain", 1), ("Delete", 0)])
def test_deleted_volume_without_its_claim_returns_only_if_it_was_retained(policy, count):
    result = plan([build("PersistentVolume", "disk", spec={"persistentVolumeReclaimPolicy": policy})], [])
    assert (len(result.create), len(result.notes)) == (count, 1)


def test_claim_with_a_source_is_not_said_to_be_empty():
    cloned = claim()
    cloned["spec"]["dataSource"] = {"kind": "VolumeSnapshot", "name": "monday"}
    [note] = plan([cloned], []).notes
    assert ("volumesnapshot/monday" in note, "EMPTY" in note) == (True, False)
    assert plan([cloned], [volume()]).create == [cloned]


@pytest.mark.parametrize(
    ("group", "live_owner", "has_owner"),
    [
        pytest.param("postgresql.cnpg.io", None, False, id="restored too"),
        pytest.param("postgresql.cnpg.io", UNFINISHED, False, id="created by a killed run"),
        pytest.param("postgresql.cnpg.io", {"uid": "a"}, True, id="still running"),
        pytest.param("example.com", None, True, id="another operator"),
    ],
)
def test_claim_is_left_to_an_operator_that_takes_over_only_orphans(group, live_owner, has_owner):
    owner = build("Cluster", "db", version=f"{group}/v1", metadata=live_owner)
    owned = claim(ownerReferences=[{"apiVersion": f"{group}/v1", "kind": "Cluster", "name": "db"}])
    result = plan([owned, owner], [volume(), owner] if live_owner else [volume()])
    assert bool(_model.list_owners(result.create[0])) == has_owner


def revision(name, content="saved"):
    return build(
        "Secret",
        name,
        metadata={"labels": {"name": name.partition(".")[0]}},
        type="helm.sh/release.v1",
        data={"release": content},
    )


@pytest.mark.parametrize(
    ("live", "created"),
    [
        pytest.param(revision("web.v1"), ["web.v2"], id="half restored"),
        pytest.param(revision("web.v1", "new"), [], id="installed again"),
        pytest.param(revision("web.v13"), [], id="history pruned"),
        pytest.param(revision("other.v1"), ["web.v1", "web.v2"], id="another release"),
    ],
)
def test_helm_history_is_not_mixed_with_another_one(live, created):
    result = plan([revision("web.v1"), revision("web.v2")], [live], releases=[live | {"data": None}])
    assert [one["metadata"]["name"] for one in result.create] == created


@pytest.mark.parametrize(
    ("namespace", "fields", "is_filled"),
    [(UNFINISHED, {}, True), ({}, {}, False), (UNFINISHED, {"secrets": [{}]}, False)],
)
def test_default_account_is_filled_only_if_it_is_empty_and_the_namespace_is_ours(namespace, fields, is_filled):
    live = [build("Namespace", "shop", metadata=namespace), build("ServiceAccount", "default", **fields)]
    assert bool(plan([build("ServiceAccount", "default", imagePullSecrets=[{}])], live).create) == is_filled


def test_headless_service_stays_headless():
    spec = {"clusterIP": "None", "clusterIPs": ["None"]}
    service = build("Service", "web", spec=spec)
    assert plan([service], [], services=[build("Service", "other", spec=spec)]).create == [service]


def test_dependents_come_before_their_owners_also_beside_a_cycle():
    def owned(name, owner):
        reference = {"apiVersion": "example.com/v1", "kind": "Secret", "name": owner}
        return build("Secret", name, version="example.com/v1", metadata={"ownerReferences": [reference]})

    result = plan([owned("top", "top"), owned("leaf", "branch"), owned("branch", "gone"), claim("")], [])
    assert [one["metadata"]["name"] for one in result.create] == ["data", "leaf", "top", "branch"]
    assert result.notes == ["secret/branch returns without its owner secret/gone."]


def test_controller_that_has_adopted_an_object_stays_the_only_one():
    live = build("Secret", "a", metadata={"ownerReferences": [{"uid": "new", "controller": True}]})
    owners = _apply.merge_owners(live, [{"uid": "old", "controller": True}, {"uid": "other"}, {"uid": "new"}])
    assert [owner["uid"] for owner in owners] == ["new", "other"]


@pytest.mark.parametrize(
    ("path", "parts"),
    [
        ("/registry/services/specs/shop/web", ("", "services", "shop", "web")),
        ("/registry/example.com/services/shop/web", ("example.com", "services", "shop", "web")),
        ("/registry/example.com/controllers/shop", ("example.com", "controllers", "", "shop")),
        ("/registry/minions/w1.example.com", ("", "nodes", "", "w1.example.com")),
        ("/registry/health", None),
        ("/coreos.com/network/config", None),
    ],
)
def test_stored_name(path, parts):
    assert _model.StoredName.parse(path) == (parts and _model.StoredName(*parts))
