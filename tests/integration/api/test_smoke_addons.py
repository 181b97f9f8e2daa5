"""The smoke test of add-ons with a real API server, scheduler and volume controllers. The add-ons and the kubelet are simulated."""

from __future__ import annotations

import contextlib
import secrets
import subprocess

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _client
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes._volumes import VOLUMES
from ansible_collections.quorate.kubernetes.plugins.module_utils._smoke import _addon_checks, _cluster, _objects, _web

from . import harness

NODE, ADDRESS = "smoke-volumes", "192.0.2.240"
PROVISIONER = "rancher.io/local-path"
CONTROLLERS = ",".join(f"persistentvolume{name}-controller" for name in ("-binder", "-protection", "claim-protection"))
FULL = {"AllocationFailed": 'Failed to allocate IP for "balanced": no available IPs'}


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    """A cluster of its own, because these objects have the names of the real add-ons."""
    with harness.start_cluster(tmp_path_factory.mktemp("addons")) as running, contextlib.ExitStack() as stack:
        for name, *flags in (["kube-scheduler"], ["kube-controller-manager", f"--controllers={CONTROLLERS}"]):
            flags += [f"--kubeconfig={running.kubeconfig}", "--leader-elect=false", "--secure-port=0"]
            process = stack.enter_context(
                subprocess.Popen([harness.program("kubernetes", name), *flags], stderr=subprocess.DEVNULL)
            )
            stack.callback(process.kill)
        running.create_node(NODE)
        running.patch(f"/api/v1/nodes/{NODE}", {"metadata": {"labels": {_objects.HOSTNAME: NODE}}})
        running.patch(
            f"/api/v1/nodes/{NODE}/status", {"status": {"allocatable": {"cpu": "2", "memory": "1Gi", "pods": "110"}}}
        )
        storage = {
            "apiVersion": "storage.k8s.io/v1",
            "kind": "StorageClass",
            "metadata": {"name": _objects.STORAGE_CLASS},
        }
        running.create(
            {**storage, "provisioner": PROVISIONER, "volumeBindingMode": "WaitForFirstConsumer"},
            {"apiVersion": "v1", "kind": "Service", "metadata": _objects.TRAEFIK, "spec": {"ports": [{"port": 80}]}},
            definition("gateway.networking.k8s.io", "v1", "HTTPRoute"),
            definition("metallb.io", "v1beta1", "IPAddressPool"),
        )
        running.kubectl("wait", "--for=condition=Established", "crd", "--all")
        yield running


def definition(group, version, kind):
    schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
    versions = [{"name": version, "served": True, "storage": True, "schema": schema}]
    return {
        "apiVersion": "apiextensions.k8s.io/v1",
        "kind": "CustomResourceDefinition",
        "metadata": {
            "name": f"{kind.lower()}s.{group}",
            "annotations": {"api-approved.kubernetes.io": "unapproved, a test"},
        },
        "spec": {
            "group": group,
            "scope": "Namespaced",
            "names": {"kind": kind, "plural": f"{kind.lower()}s"},
            "versions": versions,
        },
    }


@pytest.fixture
def begin(cluster, monkeypatch):
    """Creates the namespace of a test. C(meanwhile) acts for the add-on whenever a check waits."""
    wait = _cluster.wait

    def create(meanwhile=lambda: None, *, seconds=0):
        objects = _objects.SmokeTestObjects(_objects.PREFIX + secrets.token_hex(3), "example.com/coredns", lifetime=600)
        api = _cluster.SmokeTestClient(cluster.client(), objects.namespace)
        for thing in objects.build_prerequisites():
            api.apply(thing)
        monkeypatch.setattr(
            _cluster, "wait", lambda done, seconds: wait(lambda: meanwhile() or done(), seconds=seconds)
        )
        return _addon_checks.AddonChecks(api, objects, [NODE], seconds=seconds)

    return create


def provision(cluster, name, claim):
    spec = {
        "accessModes": ["ReadWriteOnce"],
        "capacity": {"storage": "1Mi"},
        "claimRef": {key: claim[key] for key in ("name", "namespace", "uid")},
        "local": {"path": f"/srv/{name}"},
        "nodeAffinity": {
            "required": _objects.build_hostname_affinity(NODE)["nodeAffinity"][
                "requiredDuringSchedulingIgnoredDuringExecution"
            ]
        },
        "persistentVolumeReclaimPolicy": "Retain",
        "storageClassName": _objects.STORAGE_CLASS,
    }
    metadata = {"name": name, "annotations": {"pv.kubernetes.io/provisioned-by": PROVISIONER}}
    cluster.create({"apiVersion": "v1", "kind": "PersistentVolume", "metadata": metadata, "spec": spec})


def act_as_provisioner(cluster, namespace):
    volumes = {one["metadata"]["name"]: one for one in cluster.api.get(VOLUMES.path())["items"]}
    for claim in cluster.api.get(f"/api/v1/namespaces/{namespace}/persistentvolumeclaims")["items"]:
        if (
            "volume.kubernetes.io/selected-node" in claim["metadata"].get("annotations", {})
            and namespace not in volumes
        ):
            provision(cluster, namespace, claim["metadata"])
    for name, volume in volumes.items():
        if (volume["status"]["phase"], volume["spec"]["persistentVolumeReclaimPolicy"]) == ("Released", "Delete"):
            cluster.client().delete(VOLUMES.path(name=name))


def act_as_kubelet(cluster, namespace, folder):
    pods = f"/api/v1/namespaces/{namespace}/pods"
    for pod in cluster.api.get(pods)["items"]:
        if pod["spec"].get("nodeName") and pod["status"]["phase"] == "Pending":
            (container,) = pod["spec"]["containers"]
            code = subprocess.run([*container["command"], *container["args"]], cwd=folder, check=False).returncode
            ended = {"name": container["name"], "state": {"terminated": {"exitCode": code}}}
            status = {"phase": "Failed" if code else "Succeeded", "containerStatuses": [ended]}
            cluster.patch(f"{pods}/{pod['metadata']['name']}/status", {"status": status})


def said(outcome):
    return f"{outcome.state}: {'; '.join(finding.what for finding in outcome.findings) or outcome.summary}"


@pytest.mark.parametrize(
    ("is_corrupt", "expected"),
    [
        pytest.param(False, f"passed: a PVC is bound, written and read on {NODE}", id="sound"),
        pytest.param(
            True,
            "failed: a pod cannot read what another pod has written: exit code 1",
            id="corrupt",
            marks=pytest.mark.long,
        ),
    ],
)
def test_volume_is_used_and_deleted(cluster, begin, tmp_path, is_corrupt, expected):
    def meanwhile():
        if is_corrupt:
            (tmp_path / "proof").write_text("something else\n")
        act_as_provisioner(cluster, namespace)
        act_as_kubelet(cluster, namespace, tmp_path)

    checks = begin(meanwhile, seconds=120)
    namespace = checks.objects.namespace
    assert said(checks.check_storage(image="example.com/busybox", masters=[])) == expected
    checks.cluster.remove(namespace)
    harness.wait_for(
        lambda: namespace not in checks.cluster.list_tests(_client.NAMESPACES), description="the end of the namespace"
    )
    assert checks.await_volume_deletion() == []
    assert namespace not in cluster.kubectl("get", "persistentvolumes")


def test_claim_without_a_provisioner(begin):
    assert said(begin().check_storage(image="example.com/busybox", masters=[NODE])).startswith(
        "failed: a PVC is not bound"
    )


def test_only_volumes_of_tests_are_discarded(cluster, begin):
    killed, similar = f"{_objects.PREFIX}0123ab", f"{_objects.PREFIX}mine"
    claims = {
        "killed": (killed, killed),
        "other-claim": (killed, "data"),
        "other-namespace": ("shop", killed),
        "similar": (similar, similar),
    }
    for volume, (namespace, name) in claims.items():
        provision(cluster, volume, {"namespace": namespace, "name": name, "uid": "1"})
    assert [finding.what for finding in begin().await_volume_deletion()] == [
        "the PersistentVolume killed of a test is not deleted"
    ]
    policies = [
        one["spec"]["persistentVolumeReclaimPolicy"] for one in cluster.get("persistentvolumes", *claims)["items"]
    ]
    assert policies == ["Delete", "Retain", "Retain", "Retain"]


@pytest.mark.parametrize(
    ("events", "has_pool", "error", "expected"),
    [
        pytest.param({"IPAllocated": "", "nodeAssigned": ""}, True, "", f"passed: a Service at {ADDRESS}", id="works"),
        pytest.param(
            {"IPAllocated": "", "nodeAssigned": ""}, True, "no answer", f"failed: a request to {ADDRESS}", id="silent"
        ),
        pytest.param({"IPAllocated": ""}, True, "", "failed: no node announces", id="no speaker"),
        pytest.param({}, True, "", "failed: a Service gets no address", id="no controller"),
        pytest.param(FULL, True, "", "skipped", id="exhausted"),
        pytest.param(FULL, False, "", "failed: a Service gets no address", id="no pool"),
    ],
)
def test_load_balancer(cluster, begin, events, has_pool, error, expected):
    def allocate():
        if "IPAllocated" in events:
            cluster.patch(f"{service}/status", {"status": {"loadBalancer": {"ingress": [{"ip": ADDRESS}]}}})

    checks, client = begin(allocate), cluster.client()
    service, pool = (
        checks.cluster.build_path("Service", _objects.BALANCED),
        _cluster.ADDRESS_POOLS.path(name="a", namespace="default"),
    )
    client.delete(pool)
    if has_pool:
        client.apply(
            pool,
            {"apiVersion": "metallb.io/v1beta1", "kind": "IPAddressPool", "metadata": {"name": "a"}},
            manager="test",
        )
    event = {"apiVersion": "v1", "kind": "Event", "involvedObject": checks.objects.build_load_balancer()["metadata"]}
    for reason, message in events.items():
        checks.cluster.apply({**event, "metadata": {"name": reason.lower()}, "reason": reason, "message": message})
    assert said(checks.check_load_balancer(lambda _query: error)).startswith(expected)
    assert client.get(service) is None


@pytest.mark.parametrize(
    ("served", "expected"),
    [
        ("ingresses,httproutes", "passed"),
        ("ingresses", "failed: a request to an HTTPRoute"),
        ("httproutes", "failed: a request to an Ingress"),
    ],
)
def test_each_kind_of_route_has_to_answer(cluster, begin, monkeypatch, served, expected):
    checks = begin()
    monkeypatch.setattr(
        _web,
        "check_request",
        lambda _address, host: "" if host in str(cluster.get(served, "--all-namespaces")) else "HTTP 404",
    )
    assert said(checks.check_ingress()).startswith(expected)
