"""Objects that no update can repair, with a real API server."""

from __future__ import annotations

import json
import uuid

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _client, _replacement
from ansible_collections.quorate.kubernetes.plugins.modules.manifests import Manifests

from . import harness

RBAC = "rbac.authorization.k8s.io"


def manifest(version, kind, **fields):
    return {"apiVersion": version, "kind": kind, **fields}


def service(address, port=53):
    return manifest("v1", "Service", spec={"clusterIP": address, "ports": [{"name": "dns", "port": port}]})


def binding(role):
    return manifest(f"{RBAC}/v1", "RoleBinding", roleRef={"apiGroup": RBAC, "kind": "ClusterRole", "name": role})


def deployment(app):
    template = {
        "metadata": {"labels": {"app": app}},
        "spec": {"containers": [{"name": "web", "image": "example.com/web:1"}]},
    }
    return manifest(
        "apps/v1", "Deployment", spec={"replicas": 0, "selector": {"matchLabels": {"app": app}}, "template": template}
    )


def storage_class(**fields):
    return manifest("storage.k8s.io/v1", "StorageClass", provisioner="example.com/disks", **fields)


def claim(mode):
    return manifest(
        "v1", "PersistentVolumeClaim", spec={"accessModes": [mode], "resources": {"requests": {"storage": "1Gi"}}}
    )


class Objects:
    """One object that the collection has applied, and one that somebody else has created again."""

    def __init__(self, client):
        self.client = client
        self.name = f"replace-{uuid.uuid4().hex[:8]}"
        self.namespace = manifest("v1", "Namespace", metadata={"name": self.name, "labels": {"app": "web"}})
        client.apply(_client.NAMESPACES.path(name=self.name), self.namespace, manager="quorate")
        self.path = None

    def name_object(self, body):
        return {**body, "metadata": {"name": self.name, "namespace": self.name, **body.get("metadata", {})}}

    def create(self, body):
        self.path = self.client.find_resource(body["apiVersion"], body["kind"]).path(
            name=self.name, namespace=self.name
        )
        return self.client.apply(self.path, self.name_object(body), manager="somebody")["metadata"]["uid"]

    def read_uid(self):
        return self.client.get(self.path)["metadata"]["uid"]

    def want(self, body, *, manager="quorate", replace=True):
        return Manifests(
            self.client, manager=manager, objects=[self.namespace, self.name_object(body)], replace=replace
        )


@pytest.fixture
def objects(cluster, tmp_path, monkeypatch):
    monkeypatch.setattr(_replacement, "COPIES", str(tmp_path))
    found = Objects(cluster.client())
    yield found
    found.client.delete(found.path)
    found.client.close()


@pytest.mark.parametrize(
    ("existing", "wanted"),
    [
        pytest.param(service("10.96.0.41"), service("10.96.0.42"), id="address"),
        pytest.param(service("None"), service("10.96.0.43"), id="headless"),
        pytest.param(service("10.96.0.44", port=54), service("10.96.0.44"), id="port"),
        pytest.param(
            manifest("v1", "Service", spec={"type": "ExternalName", "externalName": "example.com"}),
            service("10.96.0.45"),
            id="type",
        ),
        pytest.param(binding("edit"), binding("view"), id="roleRef"),
        pytest.param(deployment("other"), deployment("web"), id="selector"),
        pytest.param(storage_class(parameters={"a": "1"}), storage_class(parameters={"a": "2"}), id="parameters"),
        pytest.param(storage_class(reclaimPolicy="Delete"), storage_class(reclaimPolicy="Retain"), id="reclaimPolicy"),
        pytest.param(
            manifest("v1", "ConfigMap", immutable=True, data={"a": "1"}),
            manifest("v1", "ConfigMap", data={"a": "2"}),
            id="data",
        ),
    ],
)
def test_object_is_replaced_once_and_a_copy_is_kept(objects, existing, wanted, tmp_path):
    uid = objects.create(existing)
    manifests = objects.want(wanted)
    steps = manifests.plan_present()
    assert [step.action for step in steps] == ["unchanged", "replaced"]
    assert objects.read_uid() == uid
    assert not list(tmp_path.iterdir())

    manifests.apply(steps)
    assert objects.read_uid() != uid
    assert [json.loads(copy.read_text()) for copy in tmp_path.iterdir()] == [steps[1].before]
    assert {step.action for step in objects.want(wanted).plan_present()} == {"unchanged"}


@pytest.mark.parametrize(
    ("existing", "wanted", "options", "reason"),
    [
        pytest.param(
            binding("edit"), binding("view"), {"replace": False}, "roleRef.*delete rolebinding", id="of the user"
        ),
        pytest.param(
            binding("edit"), binding("view"), {"manager": "new"}, "roleRef.*delete rolebinding", id="never applied"
        ),
        pytest.param(
            {**binding("edit"), "metadata": {"labels": {_replacement.MANAGED_BY: "Helm"}}},
            binding("view"),
            {},
            "Helm",
            id="Helm",
        ),
        pytest.param(
            {**binding("edit"), "metadata": {"finalizers": ["example.com/a"]}},
            binding("view"),
            {},
            "example.com/a",
            id="finalizer",
        ),
        pytest.param(claim("ReadWriteOnce"), claim("ReadWriteMany"), {}, "hold data", id="data"),
        pytest.param(service("10.96.0.46"), service("10.96.0.1"), {}, "default/kubernetes", id="address is taken"),
        pytest.param(service("10.96.0.47"), service("192.0.2.1"), {}, "dry run", id="address is out of range"),
        pytest.param(
            service("10.96.0.48"), service("10.96.0.49", port=99999), {}, "dry run", id="replacement is invalid"
        ),
    ],
)
def test_object_stays(objects, existing, wanted, options, reason):
    uid = objects.create(existing)
    with pytest.raises(_client.KubernetesError, match=reason):
        objects.want(wanted, **options).plan_present()
    assert objects.read_uid() == uid


@pytest.mark.parametrize("operation", ["CREATE", "DELETE"])
def test_object_stays_if_a_policy_forbids_a_step(cluster, objects, operation):
    uid = objects.create(binding("edit"))
    rule = {"apiGroups": [RBAC], "apiVersions": ["v1"], "operations": [operation], "resources": ["rolebindings"]}
    validation = {"expression": f"request.namespace != '{objects.name}'", "message": "frozen"}
    specs = {
        "ValidatingAdmissionPolicy": {"matchConstraints": {"resourceRules": [rule]}, "validations": [validation]},
        "ValidatingAdmissionPolicyBinding": {"policyName": objects.name, "validationActions": ["Deny"]},
    }
    cluster.create(
        *(
            manifest("admissionregistration.k8s.io/v1", kind, metadata={"name": objects.name}, spec=specs[kind])
            for kind in specs
        )
    )

    def is_refused():
        try:
            objects.want(binding("view")).plan_present()
        except _client.KubernetesError as error:
            return "frozen" in str(error)
        return False

    try:
        harness.wait_for(is_refused, description="the refusal")
        assert objects.read_uid() == uid
    finally:
        cluster.kubectl("delete", ",".join(specs), objects.name)
        harness.wait_for(lambda: not is_refused(), description="the end of the policy")


def test_write_of_a_controller_during_the_plan_is_no_change(objects, monkeypatch):
    wanted = manifest("v1", "ConfigMap", data={"a": "1"})
    objects.create(wanted)
    manifests = objects.want(wanted)
    manifests.apply(manifests.plan_present())
    read = objects.client.get

    def read_and_annotate(path, **options):
        live = read(path, **options)
        if path == objects.path:
            objects.client.merge(path, {"metadata": {"annotations": {"revision": "1"}}}, manager="controller")
        return live

    monkeypatch.setattr(objects.client, "get", read_and_annotate)
    assert {step.action for step in objects.want(wanted).plan_present()} == {"unchanged"}
    assert read(objects.path)["metadata"]["annotations"] == {"revision": "1"}
