"""Which objects of a snapshot become manifests, and that their files say the same."""

from __future__ import annotations

import json
from unittest import mock

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._objects._model import (
    RestoreError,
    StoredName,
    describe,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._backup import _snapshot
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._objects import (
    _catalog,
    _directory,
    _selection,
)

NAMESPACE = "kube-system"
SNAPSHOTS = "snapshot.storage.k8s.io/v1"
DELETING = {"deletionTimestamp": "2026-01-01T00:00:00Z"}


def build(kind, name="a", *, version="v1", metadata=None, **fields):
    return {
        "apiVersion": version,
        "kind": kind,
        "metadata": {"name": name, "namespace": NAMESPACE, **(metadata or {})},
        **fields,
    }


def owned_by(version, kind):
    return {"ownerReferences": [{"apiVersion": version, "kind": kind, "name": "owner", "controller": True}]}


def export(*objects, names=()):
    stored = {}
    for saved in objects:
        group = saved["apiVersion"].rpartition("/")[0]
        namespace = "" if saved["kind"] == "Namespace" else NAMESPACE
        stored[
            StoredName(group if "." in group else "", f"{saved['kind'].lower()}s", namespace, saved["metadata"]["name"])
        ] = saved
    return _selection.Selection(NAMESPACE, names).export(stored, _catalog.Catalog())


@pytest.mark.parametrize(
    ("saved", "is_noted"),
    [
        (build("Secret", "bootstrap-token-abcdef"), True),
        (build("ConfigMap", metadata=DELETING), True),
        (build("Pod", spec={"restartPolicy": "Never"}), True),
        (build("CiliumEndpoint", version="cilium.io/v2", metadata=owned_by("v1", "Pod")), False),
        (
            build("Job", version="batch/v1", metadata=owned_by("batch/v1", "CronJob"), spec={"manualSelector": True}),
            False,
        ),
        (build("Lease", version="coordination.k8s.io/v1"), False),
        (build("Service", metadata=owned_by("postgresql.cnpg.io/v1", "Cluster")), False),
        (build("VolumeSnapshot", version=SNAPSHOTS, spec={"source": {"persistentVolumeClaimName": "data"}}), True),
        (build("VolumeGroupSnapshot", version=f"group{SNAPSHOTS}", spec={"source": {"selector": {}}}), True),
    ],
)
def test_object_is_left_out_unless_it_is_named(saved, is_noted):
    manifests, notes = export(saved)
    assert (manifests, bool(notes)) == ([], is_noted)
    [manifest], _notes = export(saved, names=[describe(saved)])
    assert "deletionTimestamp" not in manifest["metadata"]


PARTITION = {"updateStrategy": {"rollingUpdate": {"partition": 1}}}
TWO_REVISIONS = {"currentRevision": "a-1", "updateRevision": "a-2"}


@pytest.mark.parametrize(
    ("kind", "spec", "status", "is_noted"),
    [
        pytest.param("StatefulSet", {}, {"replicas": 2, "updatedReplicas": 1}, True, id="stuck"),
        pytest.param("StatefulSet", PARTITION, TWO_REVISIONS, True, id="held back without pods"),
        pytest.param("StatefulSet", PARTITION, {"replicas": 2, "updatedReplicas": 2}, False, id="idle partition"),
        pytest.param("StatefulSet", {}, {**TWO_REVISIONS, "replicas": 2, "updatedReplicas": 2}, False, id="OnDelete"),
        pytest.param("DaemonSet", {}, {"currentNumberScheduled": 2}, True, id="no daemon is updated"),
        pytest.param("DaemonSet", {}, {"currentNumberScheduled": 2, "updatedNumberScheduled": 2}, False, id="daemons"),
        pytest.param("Deployment", {"paused": True}, {"replicas": 3, "updatedReplicas": 1}, True, id="paused"),
        pytest.param("Deployment", {}, {"replicas": 2, "updatedReplicas": 2}, False, id="deployed"),
    ],
)
def test_unfinished_rollout_is_noted(kind, spec, status, is_noted):
    _manifests, notes = export(build(kind, version="apps/v1", spec=spec, status=status))
    assert ["rollout" in note for note in notes] == [True] * is_noted


def test_volume_snapshot_of_a_content_returns_with_a_note():
    saved = build("VolumeSnapshot", version=SNAPSHOTS, spec={"source": {"volumeSnapshotContentName": "old"}})
    manifests, [note] = export(saved)
    assert (manifests, "volumesnapshotcontent/old" in note) == ([saved], True)


def export_custom(names, *objects):
    """Each object is its path below /registry, its kind, the UID of its owner, and further fields."""
    saved = {}
    for path, kind, owner, fields in objects:
        stored = StoredName.parse(f"/registry/{path}")
        metadata = {"name": stored.name, "uid": stored.name}
        if owner:
            reference = {"apiVersion": "example.com/v1", "kind": "Tenant", "name": owner, "uid": owner}
            metadata["ownerReferences"] = [reference]
        saved[f"/registry/{path}"] = {"apiVersion": f"{stored.group}/v1", "kind": kind, "metadata": metadata, **fields}
    values = [_snapshot.StoredValue(path, json.dumps(one).encode()) for path, one in saved.items()]
    selection = _selection.Selection("", names)
    selected, catalog = selection.select_values(lambda: values)
    manifests, notes = selection.export({StoredName.parse(one.path): saved[one.path] for one in selected}, catalog)
    return [describe(manifest) for manifest in manifests], " ".join(notes)


TENANTS = [
    ("example.com/tenants/top", "Tenant", "leaf", {}),
    ("example.com/tenants/branch", "Tenant", "top", {}),
    ("example.com/tenants/leaf", "Tenant", "branch", {}),
    ("example.com/tenants/other", "Tenant", "", {}),
    ("example.com/carts/shop/one", "Cart", "leaf", {}),
    ("example.com/carts/mall/two", "Cart", "other", {}),
    (
        "apiextensions.k8s.io/customresourcedefinitions/tenants.example.com",
        "CustomResourceDefinition",
        "",
        {"spec": {"group": "example.com", "names": {"kind": "Tenant"}}},
    ),
]


def test_cluster_scoped_dependents_return_and_the_namespaces_of_others_are_named():
    restored, notes = export_custom(["tenant/top"], *TENANTS)
    assert restored == ["tenant/branch", "tenant/leaf", "tenant/top"]
    assert ("owned in shop." in notes, "mall" in notes) == (True, False)


@pytest.mark.parametrize("name", ["tenants.example.com", "Tenant.example.com"])
def test_definition_names_the_command_for_its_cluster_scoped_objects(name):
    restored, notes = export_custom([f"crd/{name}"], *TENANTS)
    assert restored == ["customresourcedefinition/tenants.example.com"]
    restored, _notes = export_custom(notes.partition("restore_objects_names=")[2].split(","), *TENANTS)
    assert restored == ["tenant/branch", "tenant/leaf", "tenant/other", "tenant/top"]


@pytest.mark.parametrize(
    ("names", "expected"),
    [
        (["cart/a"], ["a", "b", "c"]),
        (["cart/c"], ["c"]),
        (["cart/typo"], ["a", "b", "c", *"defghijk"]),
        ([], [*"abcdefghijklm"]),
    ],
)
def test_only_values_that_can_belong_to_a_named_object_are_decoded(names, expected):
    owners = {"b": [{"uid": "a"}], "c": [{"uid": "b"}]}
    values = [
        _snapshot.StoredValue(
            f"/registry/example.com/carts/shop/{name}",
            json.dumps({"metadata": {"uid": name, "ownerReferences": owners.get(name)}}).encode(),
        )
        for name in "abcdefghijklm"
    ]
    encrypted = _snapshot.StoredValue("/registry/secrets/shop/z", b"k8s:enc:kms:v2:a:b")
    kept = _selection.Selection("shop", names).narrow([*values, encrypted])
    assert [value.path[-1] for value in kept] == [*expected, "z"]


def test_export_of_a_named_object_reads_each_other_one_equally_often(monkeypatch):
    get_key = mock.Mock(wraps=_selection.get_key)
    monkeypatch.setattr(_selection, "get_key", get_key)

    def count_reads(size):
        owner = build("Deployment", "owner", version="apps/v1", spec={"template": {"spec": {}}})
        owned = owned_by("apps/v1", "Deployment")
        pods = [build("Pod", f"pod-{number}", metadata=owned, spec={}) for number in range(size)]
        others = [build("ConfigMap", f"other-{number}") for number in range(size)]
        get_key.reset_mock()
        export(owner, *pods, *others, names=["deployment/owner"])
        return get_key.call_count

    assert count_reads(300) <= 10 * count_reads(30)


WITH_CLAIM = {"template": {"spec": {"volumes": [{"emptyDir": {}}, {"persistentVolumeClaim": {"claimName": "files"}}]}}}


@pytest.mark.parametrize(
    ("saved", "needed"),
    [
        (build("Deployment", version="apps/v1", spec=WITH_CLAIM), "files"),
        (build("CronJob", version="batch/v1", spec={"jobTemplate": {"spec": WITH_CLAIM}}), "files"),
        (
            build("StatefulSet", version="apps/v1", spec={"volumeClaimTemplates": [{"metadata": {"name": "data"}}]}),
            "data-a-0",
        ),
        (build("Secret", metadata={"annotations": {"kubernetes.io/service-account.name": "robot"}}), "robot"),
    ],
)
def test_named_object_brings_what_it_needs(saved, needed):
    claims = [build("PersistentVolumeClaim", name, spec={}) for name in ("files", "data-a-0", "data-a-b-0")]
    manifests, _notes = export(saved, *claims, build("ServiceAccount", "robot"), names=[describe(saved)])
    assert {manifest["metadata"]["name"] for manifest in manifests} == {"a", needed}


def test_snapshot_from_the_middle_of_the_deletion_is_refused():
    with pytest.raises(_selection.NotInSnapshotError, match="incomplete"):
        export(build("Namespace", NAMESPACE, metadata=DELETING))


@pytest.mark.parametrize(("fields", "node"), [({"f:nodeName": {}}, "w1"), ({}, None)])
def test_pod_keeps_only_a_node_that_its_author_chose(fields, node):
    metadata = {"managedFields": [{"fieldsV1": {"f:spec": fields}}]}
    [pod], _notes = export(build("Pod", metadata=metadata, spec={"restartPolicy": "Always", "nodeName": "w1"}))
    assert pod["spec"].get("nodeName") == node


@pytest.mark.parametrize(
    ("name", "message"),
    [
        ("gateway/a", "ambiguous.*gateway.one.io/a, gateway.two.io/a"),
        ("config/b", "has configmap/b"),
        ("configmap/c", "has configmap/b"),
    ],
)
def test_wrong_name_gets_suggestions(name, message):
    with pytest.raises(RestoreError, match=message):
        export(
            build("Gateway", version="one.io/v1"),
            build("Gateway", version="two.io/v1"),
            build("ConfigMap", "b"),
            names=[name],
        )


def test_files_give_the_same_objects_back(tmp_path):
    texts = [
        "y",
        "No",
        "null",
        "1e3",
        "0o7",
        "1_0",
        "2026-01-01",
        "=",
        "<<",
        "a:",
        "",
        " a\n",
        "\ta\nb",
        "a \nb",
        "a\r\n",
        "a\n\n",
        "\n",
        "a\n---\nb",
        "\0\x85\u2028\ufeff🙂\n",
        "{{ a }}",
    ]
    spec = {"texts": {text: text for text in texts}, "numbers": [2**63 - 1, 1e-9, 0.5, None, True]}
    manifests = [build("Role", name, spec=spec, last="a\n\n") for name in ("A:b", "a-b", "a:b", "x" * 253)]
    _directory.write(tmp_path / "shop", manifests, [])
    found = _directory.read_manifests(tmp_path / "shop", namespace=NAMESPACE)
    assert sorted(found, key=describe) == manifests


@pytest.mark.parametrize("metadata", [{"namespace": "other"}, {"ownerReferences": [{"name": "a"}]}])
def test_wrong_edit_names_its_file(tmp_path, metadata):
    _directory.write(tmp_path / "shop", [build("Secret", metadata=metadata)], [])
    with pytest.raises(RestoreError, match=r"secret_a\.yml"):
        _directory.read_manifests(tmp_path / "shop", namespace=NAMESPACE)


@pytest.mark.parametrize(
    ("kind", "version", "written"),
    [
        ("ConfigMap", "v1", "cm"),
        ("PersistentVolumeClaim", "v1", "PVC"),
        ("Deployment", "apps/v1", "deploy"),
        ("Deployment", "apps/v1", "deploy.apps"),
        ("Deployment", "apps/v1", "deployments.v1.apps"),
        ("NetworkPolicy", "networking.k8s.io/v1", "netpol"),
    ],
)
def test_kind_is_named_as_for_kubectl(kind, version, written):
    saved = build(kind, "web", version=version, spec={})
    [manifest], _notes = export(saved, build("Secret", "web"), names=[f"{written}/web"])
    assert manifest["kind"] == kind


def test_short_name_of_a_custom_resource_does_not_blame_the_snapshot():
    with pytest.raises(_selection.RestoreError, match=r"certificate\.cert-manager\.io/web") as caught:
        export(build("Certificate", "web", version="cert-manager.io/v1"), names=["cert/web"])
    assert not isinstance(caught.value, _selection.NotInSnapshotError)


def test_notes_say_whose_access_returns_and_which_tokens_end():
    own = {"kind": "ServiceAccount", "name": "web", "namespace": NAMESPACE}
    others = [{"kind": "User", "name": "carl"}, {**own, "name": "deployer", "namespace": "ci"}]
    bindings = [
        build("RoleBinding", name, version="rbac.authorization.k8s.io/v1", subjects=subjects, roleRef={"name": "edit"})
        for name, subjects in (("own", [own]), ("people", [own, *others]))
    ]
    _manifests, [access, tokens] = export(*bindings, build("ServiceAccount", "web"), build("ServiceAccount", "default"))
    assert "to user carl, serviceaccount deployer, with the role edit" in access
    assert tokens.startswith("serviceaccount/web ")
