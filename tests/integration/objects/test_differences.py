"""Objects that cannot return as they were. One namespace has them all, and is deleted and restored once."""

from __future__ import annotations

import pytest

from tests.integration.api.harness import wait_for

from .control_node import ControlNode
from .test_namespace import build

pytestmark = pytest.mark.long

NAMESPACE = "held"
PATH = f"/api/v1/namespaces/{NAMESPACE}"


def define(cluster, group, kind, *, scope="Namespaced"):
    """The kind of an operator that does not run here."""
    plural = f"{kind.lower()}s"
    schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
    spec = {
        "group": group,
        "names": {"kind": kind, "plural": plural},
        "scope": scope,
        "versions": [{"name": "v1", "served": True, "storage": True, "schema": schema}],
    }
    metadata = {"annotations": {"api-approved.kubernetes.io": "unapproved, a test"}}
    name = f"{plural}.{group}"
    cluster.create(build("apiextensions.k8s.io/v1", "CustomResourceDefinition", name, metadata=metadata, spec=spec))
    cluster.kubectl("wait", "--for=condition=Established", f"crd/{name}")


def create(cluster, api_version, kind, name, *, namespace=NAMESPACE, owner=None, **fields):
    """Create an object, and return a reference to it."""
    metadata = {"namespace": namespace, "ownerReferences": [owner] if owner else []}
    cluster.create(build(api_version, kind, name, metadata=metadata, **fields))
    uid = cluster.get(f"{kind}/{name}", f"--namespace={namespace}")["metadata"]["uid"]
    return {"apiVersion": api_version, "kind": kind, "name": name, "uid": uid}


def read_images(cluster):
    pods = cluster.api.get(f"{PATH}/pods")["items"]
    return {pod["metadata"]["name"]: pod["spec"]["containers"][0]["image"] for pod in pods}


def hold_rollout(cluster):
    template = {"metadata": {"labels": {"app": "db"}}, "spec": {"containers": [{"name": "db", "image": "old"}]}}
    spec = {
        "replicas": 2,
        "podManagementPolicy": "Parallel",
        "updateStrategy": {"rollingUpdate": {"partition": 1}},
        "selector": {"matchLabels": {"app": "db"}},
        "template": template,
    }
    create(cluster, "apps/v1", "StatefulSet", "db", spec=spec)
    wait_for(lambda: len(read_images(cluster)) == 2, description="the pods")
    for name in read_images(cluster):
        cluster.set_pod_running(name, NAMESPACE)
    cluster.kubectl("set", "image", f"--namespace={NAMESPACE}", "statefulset/db", "db=new")
    wait_for(lambda: read_images(cluster) == {"db-0": "old", "db-1": "new"}, description="the held rollout")
    cluster.kubectl("wait", f"--namespace={NAMESPACE}", "--for=jsonpath={.status.updatedReplicas}=1", "statefulset/db")


def create_claim(cluster, name, *, owner=None, **more):
    spec = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Mi"}}, **more}
    create(cluster, "v1", "PersistentVolumeClaim", name, owner=owner, spec=spec)


@pytest.fixture(scope="module")
def preview(cluster):
    """The preview of the restore, which is then confirmed."""
    define(cluster, "snapshot.storage.k8s.io", "VolumeSnapshot")
    define(cluster, "postgresql.cnpg.io", "Cluster")
    cluster.create(build("v1", "Namespace", NAMESPACE))
    hold_rollout(cluster)

    database = create(cluster, "postgresql.cnpg.io/v1", "Cluster", "orders", spec={"instances": 1})
    create_claim(cluster, "orders-1", owner=database)
    create(cluster, "v1", "ConfigMap", "orders", owner=database, data={"a": "b"})

    fields = {
        "spec": {"source": {"persistentVolumeClaimName": "orders-1"}},
        "status": {"boundVolumeSnapshotContentName": "content-1"},
    }
    create(cluster, "snapshot.storage.k8s.io/v1", "VolumeSnapshot", "monday", **fields)
    source = {"apiGroup": "snapshot.storage.k8s.io", "kind": "VolumeSnapshot", "name": "monday"}
    create_claim(cluster, "copy", volumeName="gone", dataSource=source)

    control = ControlNode(cluster)
    control.back_up()
    cluster.kubectl("delete", f"namespace/{NAMESPACE}", "--wait=false")
    wait_for(lambda: cluster.api.request(PATH).status == 404, description="the deletion", timeout=180)
    run = control.run(namespace=NAMESPACE)
    confirmed = control.run(namespace=NAMESPACE, confirmed=run.checksum)
    assert confirmed.code == 0, confirmed.message
    return run.message


def test_preview_says_that_a_held_rollout_completes_and_where_the_former_template_is(cluster, control, preview):
    wait_for(lambda: read_images(cluster) == {"db-0": "new", "db-1": "new"}, description="the new pods")
    [note] = [line for line in preview.splitlines() if "statefulset/db had an unfinished rollout" in line]
    run = control.run(namespace=NAMESPACE, names=note.split()[-1].removesuffix("."))
    [manifest] = run.directory.glob("controllerrevision*")
    assert "image: old" in manifest.read_text()


def test_volume_snapshot_is_not_taken_anew(cluster, preview):
    assert cluster.get("volumesnapshot/monday", f"--namespace={NAMESPACE}") is None
    assert "volumesnapshotcontent/content-1" in preview
    assert "It is filled from volumesnapshot/monday" in preview


@pytest.mark.usefixtures("preview")
def test_only_the_claims_of_cloudnative_pg_stay_without_their_owner(cluster):
    assert "ownerReferences" not in cluster.api.get(f"{PATH}/persistentvolumeclaims/orders-1")["metadata"]
    assert cluster.api.get(f"{PATH}/configmaps/orders")["metadata"]["ownerReferences"][0]["name"] == "orders"


def test_cluster_scoped_object_returns_with_what_it_owned(cluster, control):
    define(cluster, "example.com", "Tenant", scope="Cluster")
    tenant = create(cluster, "example.com/v1", "Tenant", "sales", spec={"size": 1})
    role = create(cluster, "rbac.authorization.k8s.io/v1", "ClusterRole", "seller", owner=tenant, rules=[])
    create(cluster, "storage.k8s.io/v1", "StorageClass", "shelf", owner=role, provisioner="example.com/shelf")
    create(cluster, "v1", "Namespace", "counter", owner=tenant)
    create(cluster, "v1", "ConfigMap", "prices", namespace="default", owner=role, data={"a": "b"})
    control.back_up()
    cluster.kubectl("delete", "tenant/sales")
    owned = ("clusterrole/seller", "storageclass/shelf", "namespace/counter", "configmap/prices")
    wait_for(lambda: not cluster.get(*owned), description="the garbage collector", timeout=180)

    run = control.restore(names="tenant/sales")
    assert {step.split()[1] for step in run.result["plan"]} == {"tenant/sales", *owned[:3]}
    notes = " ".join(run.result["notes"])
    assert ("tenant/sales owned in default" in notes, "namespace/counter returns EMPTY" in notes) == (True, True)
    assert control.restore(names="tenant/sales", namespace="default").result["plan"] == ["create configmap/prices"]
    [owner] = cluster.get("configmap/prices")["metadata"]["ownerReferences"]
    assert owner["uid"] == cluster.get("clusterrole/seller")["metadata"]["uid"]
